/**
 * Writes traces whose work is known, and of which the import loses some. The oracle adds up the times in the written
 * application, so it does not know which rules lose work.
 */

import fc from "fast-check";
import { expect, test } from "vitest";
import { recordingWarnings } from "../../../scenarios/import/recording-checks.ts";
import { importFiles, jaeger, otlp, query, records, server, span, zipkin } from "./fixture.ts";
import { XRayWriter } from "./x-ray-fixture.ts";

const ROUNDS = 6;
const pick = (...values) => fc.constantFrom(...values);

/** Times are in ms. */
const handlers = fc.record({
  self: fc.integer({ min: 10, max: 60 }),
  query: pick(0, 5, 30),
  /** Wrappers that overlap each other, as middleware does. */
  layers: pick(0, 0, 3),
  after: pick("none", "none", "none", "none", "thread", "query", "wrappedCall", "bareCall", "message"),
  afterTime: pick(2, 20, 400),
  skew: pick(0, 0, -300, 300),
});

const cases = fc.record({
  /** Each request is a chain of handlers. */
  requests: fc.array(
    fc.record({
      chain: fc.array(handlers, { minLength: 1, maxLength: 3 }),
      isBroken: pick(false, false, true),
    }),
    { minLength: 1, maxLength: 3 },
  ),
  /** The rounds in which every trace is broken. */
  brokenRounds: pick(0, 0, 2, 4),
  damage: pick("orphan", "unfinishedRoot"),
  format: pick("otlp", "jaeger", "zipkin", "xRay"),
  isRepeated: fc.boolean(),
});

function treeOf(chain, name, start) {
  const [{ self, query: queryTime, layers, after, afterTime }, ...rest] = chain;
  const service = `tier${chain.length}`;
  const children = Array.from({ length: layers }, () => span(service, "layer", "internal", start, self));
  let at = start + self;
  if (queryTime > 0) children.push(query(at, queryTime));
  at += queryTime;
  if (rest.length > 0) {
    const callee = treeOf(rest, name, at + rest[0].skew);
    children.push(span(service, "call", "client", at, callee.duration, [callee]));
    at += callee.duration;
  }
  const later = at + 1;
  const worker = (kind) => span("worker", `${name}${"abc"[rest.length]}`, kind, later, afterTime);
  const background = {
    thread: span(service, "flush", "internal", later, afterTime),
    query: query(later, afterTime),
    wrappedCall: span(service, "task", "internal", later, afterTime, [
      span(service, "call", "client", later, afterTime, [worker("server")]),
    ]),
    bareCall: span(service, "task", "internal", later, afterTime, [
      { ...worker("server"), duration: afterTime / 2 },
    ]),
    message: span(service, "send", "producer", later, 1, [worker("consumer")]),
  }[after];
  return server(service, name, start, at - start, [...children, ...(background ? [background] : [])]);
}

const trueWork = ({ chain }) =>
  chain.reduce((sum, each) => sum + each.self + each.query + (each.after === "none" ? 0 : each.afterTime), 0);

function xRay(all) {
  const writer = new XRayWriter();
  const isSegment = ({ kind }) => kind === "server" || kind === "consumer";
  const write = (each) => ({
    id: each.id,
    name: isSegment(each) ? each.service : each.name,
    start_time: each.micros / 1e6,
    end_time: (each.micros + each.durationMicros) / 1e6,
    ...(isSegment(each) && { http: { request: { method: "GET", url: `/${each.name}` } } }),
    ...(each.kind === "client" && { namespace: "remote" }),
    ...(each.kind === "producer" && { aws: { operation: "Publish" } }),
    ...(each.tags["db.system"] && { sql: {} }),
    subsegments: all.filter((child) => child.parent === each.id && !isSegment(child)).map(write),
  });
  for (const each of all.filter(isSegment))
    writer.documents.push({ ...write(each), trace_id: each.trace, parent_id: each.parent });
  return writer.traces();
}

function filesOf({ requests, brokenRounds, damage, format, isRepeated }) {
  const trees = Array.from({ length: ROUNDS }, (_, round) =>
    requests.map(({ chain, isBroken }, i) => {
      const tree = treeOf(chain, `op${"xyz"[i]}`, 0);
      // The first request stays usable, so that there is something to import.
      if (round >= brokenRounds && !(isBroken && i > 0)) return tree;
      const extra = server("proxy", "ping", 0, 0.001, [], { parent: "dead" });
      return damage === "orphan"
        ? { ...tree, children: [...tree.children, extra] }
        : { ...tree, children: [...tree.children, { ...extra, parent: undefined, duration: -5 }] };
    }),
  );
  const document = { otlp, jaeger, zipkin, xRay }[format](records(trees.flat()));
  return { "a.json": document, ...(isRepeated && { "b.json": document }) };
}

const millisOf = (text) => Number.parseFloat(text) * { us: 1e-3, ms: 1, s: 1e3 }[/[a-z]+$/.exec(text)[0]];

/** Returns the work of one request of each kind in the application. */
function importedWork(app) {
  const ofMethod = (target) =>
    ofSteps(app.functions[target.split(".")[0]].methods[target.split(".")[1]].steps);
  const ofSteps = (steps) => steps.reduce((sum, step) => sum + ofStep(step), 0);
  function ofStep(step) {
    if (step.cpu) return millisOf(step.cpu);
    if (step.store) return millisOf(step.store.latency);
    if (step.publish) return ofSteps(app.queues[step.publish.to].consumer.steps);
    if (step.branch) {
      const share = Number.parseFloat(step.branch.share) / 100;
      return share * ofSteps(step.branch.steps) + (1 - share) * ofSteps(step.branch.otherwise ?? []);
    }
    return ofMethod(step.call ?? step.callAsync);
  }
  return Object.values(app.requests).reduce((sum, { call }) => sum + ofMethod(call), 0);
}

test("an import reports the work that its application lacks, and is silent if it lacks none", async () => {
  const seen = { silent: 0, reported: 0 };
  const property = fc.asyncProperty(cases, async (form) => {
    // On `rpc`, the self times would lose the model's own overhead.
    const { app, recordings } = await importFiles(filesOf(form), { system: "lambda" });
    const recorded = form.requests.reduce((sum, request) => sum + trueWork(request), 0);
    const share = 1 - importedWork(app) / recorded;
    expect(recordings[0].missingWork.share).toBeCloseTo(share, 2);
    const isReported = recordingWarnings(recordings).some((text) => text.includes("recorded work"));
    if (Math.abs(share - 0.1) > 0.005) expect(isReported).toBe(share > 0.1);
    seen[isReported ? "reported" : "silent"]++;
  });
  await fc.assert(property, { seed: 74, numRuns: 200, endOnFailure: true });
  expect(Math.min(seen.silent, seen.reported)).toBeGreaterThan(50);
});

test.each([
  [
    "a write after its messages",
    (consumers) => server("sink", "batch", 10, 80, [...consumers, query(30, 60)]),
    60,
  ],
  ["a long poll", (consumers) => span("sink", "receive", "consumer", -900, 930, consumers), 0],
])("the span around a batch with %s loses that much work", async (_, around, lost) => {
  const send = (id, at) => span(undefined, "send", "producer", at, 0, [], { id });
  const consume = (spanId, at) =>
    span("sink", "handle", "consumer", at, 10, [], { links: [{ traceId: "1", spanId }] });
  const trees = [
    server("source", "Put", 0, 20, [send("71", 1), send("72", 2)]),
    around([consume("71", 10), consume("72", 20)]),
  ];
  const { recordings } = await importFiles({ "a.json": otlp(records(trees)) });
  expect(recordings[0].missingWork.share).toBeCloseTo(lost / (40 + lost), 5);
});
