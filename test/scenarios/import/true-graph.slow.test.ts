/** Writes a known call graph in a random format. The import must find that graph, with its times. */

import { gzipSync, zstdCompressSync } from "node:zlib";
import fc from "fast-check";
import { expect, test } from "vitest";
import { importFiles, jaeger, otlp, records, span, zipkin } from "./fixture.ts";
import { computing, link, XRayWriter } from "./x-ray-fixture.ts";

const TRACES = 3;
const pick = (...values) => fc.constantFrom(...values);

/** Method i is called by an earlier method, or consumes its message. Times are in ms. */
const cases = fc.record({
  methods: fc.array(
    fc.record({
      caller: fc.nat(),
      service: pick("cart", "stock", "mail"),
      self: fc.integer({ min: 2, max: 40 }),
      isConsumer: pick(false, false, true),
      hasQuery: fc.boolean(),
      // The remaining fields apply only to X-Ray, where every method is a Lambda function.
      trigger: pick("call", "call", "invoke", "s3", "events", "sns", "activeSns", "sqs", "untracedSend"),
      attempts: pick(["ok"], ["ok"], ["throttled", "ok"], ["failed", "ok"]),
      style: pick("old", "new", "enclosing", "snapStart"),
      start: pick("warm", "cold", "cold", "provisioned"),
      cold: pick(300, 1500),
    }),
    { minLength: 2, maxLength: 7 },
  ),
  format: pick("otlp", "jaeger", "zipkin", "zipkinV1", "xRay", "xRay"),
  entry: pick("call", "untracedCaller", "event", "untracedEvent"),
  isBelowInferred: fc.boolean(),
  consumers: pick("child", "linkedRoot", "underReceive", "linkOnReceive", "underServer"),
  quirks: fc.subarray(["shortIds", "lateTags", "unfinished"]),
  layout: pick("document", "lines", "indented", "list", "leadingNul"),
  compression: pick("none", "gzip", "zstd", "collector"),
  isReversed: fc.boolean(),
});

const calleesOf = (methods, index) =>
  [...methods.keys()].filter((i) => i > 0 && methods[i].caller % i === index);

function treesOf({ methods, format, consumers }, trace) {
  const style = format.startsWith("zipkin") ? "child" : consumers;
  const roots = [];
  function build(index, start, kind) {
    const { service, self, hasQuery } = methods[index];
    const children = [];
    let at = start + self;
    if (hasQuery)
      children.push(span(service, "q", "client", (at += 3) - 3, 3, [], { tags: { "db.system": "redis" } }));
    for (const callee of calleesOf(methods, index)) {
      if (!methods[callee].isConsumer) {
        const server = build(callee, at + 0.5, "server");
        children.push(span(service, "call", "client", at, server.duration + 1, [server]));
        at += server.duration + 1;
        continue;
      }
      const id = `f${trace}${callee}`.padEnd(16, "0");
      const consumer = build(callee, at + 5, "consumer");
      const tags = { "messaging.destination.name": `queue-${"abcdefg"[callee]}` };
      children.push(
        span(service, "send", "producer", at++, 1, style === "child" ? [consumer] : [], { id, tags }),
      );
      const links = [{ spanId: id }];
      const receive = (child, rest) => span(child.service, "receive", "consumer", at, 2, [child], rest);
      const linked = { ...consumer, links };
      if (style === "linkedRoot") roots.push(linked);
      if (style === "underReceive") roots.push(receive(linked, {}));
      if (style === "linkOnReceive") roots.push(receive(consumer, { links }));
      if (style === "underServer") roots.push({ ...consumer, kind: "server", children: [linked] });
    }
    // Every method is called Get, so only the RPC service tells them apart.
    const tags = { "rpc.service": `shop.Api${index}`, "rpc.method": "Get" };
    return span(service, "Get", kind, start, at - start, children, { tags });
  }
  return [build(0, 0, "server"), ...roots];
}

function jaegerWithLinks(all) {
  const document = jaeger(all);
  for (const each of document.data.flatMap(({ spans }) => spans)) {
    for (const { traceId, spanId } of all.find(({ id }) => id === each.spanID).links ?? [])
      each.references.push({ refType: "FOLLOWS_FROM", traceID: traceId, spanID: spanId });
  }
  return document;
}

function zipkinWithQuirks(all, quirks) {
  return zipkin(all).flatMap((each) => {
    const isShort = quirks.includes("shortIds") && each.localEndpoint.serviceName === "stock";
    const record = { ...each, traceId: isShort ? each.traceId : `${"a".repeat(16)}${each.traceId}` };
    const { traceId, id, tags, localEndpoint, timestamp } = record;
    if (quirks.includes("lateTags") && tags["db.system"])
      return [
        { traceId, id, tags },
        { ...record, tags: {} },
      ];
    if (quirks.includes("unfinished") && record.parentId === undefined)
      return [record, { traceId, id: "e1", parentId: id, kind: "CLIENT", timestamp, localEndpoint }];
    return [record];
  });
}

const MARKS = { CLIENT: ["cs", "cr"], SERVER: ["sr", "ss"], PRODUCER: ["ms", "ws"], CONSUMER: ["mr"] };
const zipkinV1 = (all) =>
  zipkin(all).map(({ kind, localEndpoint: endpoint, tags, shared, ...rest }) => ({
    ...rest,
    annotations: MARKS[kind].map((value, i) => ({
      value,
      endpoint,
      timestamp: rest.timestamp + i * rest.duration,
    })),
    binaryAnnotations: Object.entries(tags).map(([key, value]) => ({ key, value, endpoint })),
  }));

const SEND = 4;
const CLIENTS = {
  call: ["Lambda", { operation: "Invoke" }],
  invoke: ["Lambda", { operation: "Invoke" }],
  s3: ["S3", { operation: "PutObject" }],
  events: ["Events", { operation: "PutEvents" }],
  sns: ["SNS", { operation: "Publish" }],
  activeSns: ["SNS", { operation: "Publish" }],
  sqs: ["SQS", { operation: "SendMessage" }],
};

/** A function that starts cold does so in one of the traces. */
function xRay({ methods, entry, isBelowInferred, isReversed }) {
  const writer = new XRayWriter();
  const runOf = (index, round) => {
    const { style, start, cold } = methods[index];
    return {
      name: `fn${index}`,
      style,
      cold: start === "cold" && round === index % TRACES ? cold : 0,
      isProvisioned: start === "provisioned" && round === 0,
      body: (trace_id, begin, handlerId) => handler(index, round, trace_id, begin, handlerId),
    };
  };
  function handler(index, round, trace_id, begin, handlerId) {
    const subsegments = [];
    let at = computing(methods[index].self)(trace_id, begin).end;
    if (methods[index].hasQuery) {
      subsegments.push(
        writer.timed("DynamoDB", at, (at += 3), { namespace: "aws", aws: { operation: "Query" } }),
      );
    }
    for (const callee of calleesOf(methods, index)) {
      const { trigger, attempts } = methods[callee];
      const run = runOf(callee, round);
      const id = trigger === "untracedSend" ? handlerId : writer.newId();
      const below = { trace_id, parent_id: id };
      const [name, aws] = CLIENTS[trigger] ?? [];
      const links = [];
      let [place, end] = [below, at + SEND];
      if (trigger === "activeSns") {
        const delivery = writer.timed("Lambda", at + 20, at + 25, { namespace: "aws" });
        writer.segment(below, "topic", at + 1, at + 3, { origin: "AWS::SNS", subsegments: [delivery] });
        place = { trace_id, parent_id: delivery.id };
      } else if (name !== undefined && name !== "Lambda") {
        const inferred = writer.segment(below, name, at, end, { origin: `AWS::${name}`, inferred: true });
        if (isBelowInferred) place = { trace_id, parent_id: inferred.id };
      }
      if (trigger === "call") end = writer.invoke(below, at + 0.5, run) + 0.5;
      else if (trigger === "sqs" || trigger === "untracedSend") {
        const own = { trace_id: writer.newTrace() };
        writer.invoke(own, trigger === "sqs" ? at + 50 : begin + 2e4 + callee, run, {
          links: [link(trace_id, place.parent_id, "parent")],
        });
        links.push(link(own.trace_id, writer.documents.at(-1).id, "child"));
      } else writer.invokeAsync(place, at + (trigger === "invoke" ? 1 : 200), run, attempts);
      if (name === undefined) continue;
      const destination = `arn:aws:x:eu-north-1:1:queue-${"abcdefg"[callee]}`;
      const rest = { id, namespace: "aws", aws: { ...aws, topic_arn: destination }, links };
      subsegments.push(writer.timed(name, at, end, rest));
      at = end;
    }
    return { subsegments, end: at };
  }
  for (let round = 0; round < TRACES; round++) {
    const place = {
      trace_id: writer.newTrace(),
      ...(entry.startsWith("untraced") && { parent_id: writer.newId() }),
    };
    if (/event/i.test(entry)) writer.invokeAsync(place, round * 1e6, runOf(0, round), ["throttled", "ok"]);
    else writer.invoke(place, round * 1e6, runOf(0, round));
  }
  if (isReversed) writer.documents.reverse();
  return writer.traces();
}

function documentOf(form) {
  if (form.format === "xRay") return xRay(form);
  const trees = Array.from({ length: TRACES }, (_, trace) => treesOf(form, trace));
  const all = records([...trees.map(([request]) => request), ...trees.flatMap((each) => each.slice(1))]);
  for (const link of all.flatMap(({ links = [] }) => links))
    link.traceId = all.find(({ id }) => id === link.spanId).trace;
  if (form.isReversed) all.reverse();
  const encode = {
    otlp,
    jaeger: jaegerWithLinks,
    zipkin: () => zipkinWithQuirks(all, form.quirks),
    zipkinV1,
  };
  return encode[form.format](all);
}

function fileOf(form) {
  const whole = documentOf(form);
  const field = Array.isArray(whole) ? undefined : Object.keys(whole)[0];
  const documents = (field ? whole[field] : whole).map((each) => (field ? { [field]: [each] } : [each]));
  const lines = documents.map((each) => JSON.stringify(each));
  if (form.compression === "collector") {
    const frames = lines.map((line) => zstdCompressSync(line));
    return Buffer.concat(
      frames.flatMap((frame) => [Buffer.from(frame.length.toString(16).padStart(8, "0"), "hex"), frame]),
    );
  }
  const text = {
    document: JSON.stringify(whole, undefined, 1),
    lines: lines.join("\n"),
    indented: documents.map((each) => JSON.stringify(each, undefined, 2)).join("\n"),
    list: JSON.stringify(documents, undefined, 2),
    leadingNul: `${"\0".repeat(100)}${lines.join("\n")}`,
  }[form.layout];
  return { none: Buffer.from, gzip: gzipSync, zstd: zstdCompressSync }[form.compression](text);
}

/** Describes a method and everything below it, without the names that the import chooses. */
function trueShape(methods, index) {
  const { service, self, hasQuery } = methods[index];
  const calls = calleesOf(methods, index).map((i) => ({
    [methods[i].isConsumer ? "publish" : "call"]: trueShape(methods, i),
  }));
  return { service, self: `${self}ms`, steps: [...(hasQuery ? [{ store: "3ms" }] : []), ...calls] };
}

function trueLambdaShape(methods, index) {
  const { self, hasQuery, start, cold } = methods[index];
  const stepsOf = (callee) => {
    const { trigger, attempts } = methods[callee];
    const shape = trueLambdaShape(methods, callee);
    if (trigger === "call") return [{ call: shape }];
    if (trigger === "sqs") return [{ publish: shape }];
    if (trigger === "untracedSend") return [{ callAsync: shape }];
    const runs = attempts.filter((outcome) => outcome !== "throttled");
    if (/sns/i.test(trigger)) return runs.map(() => ({ publish: shape }));
    return [
      ...(trigger === "invoke" ? [] : [{ sleep: `${SEND}ms` }]),
      ...runs.map(() => ({ callAsync: shape })),
    ];
  };
  // A link to the handler does not say when the message was sent, so that call comes last.
  const isLast = (callee) => Number(methods[callee].trigger === "untracedSend");
  const callees = calleesOf(methods, index).sort((a, b) => isLast(a) - isLast(b));
  return {
    service: `fn${index}`,
    self: `${self}ms`,
    coldStart: start === "cold" ? { 300: "300ms", 1500: "1.5s" }[cold] : undefined,
    steps: [...(hasQuery ? [{ store: "3ms" }] : []), ...callees.flatMap(stepsOf)],
  };
}

function importedShape(app, target) {
  const [service, method] = target.split(".");
  const { coldStart, methods } = app.functions[service];
  const [{ cpu }, ...rest] = methods[method].steps;
  const shapesOf = (step) => {
    if (step.repeat) return Array(step.repeat.times).fill(step.repeat.steps.flatMap(shapesOf)).flat();
    if (step.sleep) return step.sleep[1] === "transport" ? [] : [step];
    if (step.store) return [{ store: step.store.latency }];
    if (step.publish) {
      const [first] = app.queues[step.publish.to].consumer.steps;
      return (first.parallel?.flat() ?? [first]).map(({ call }) => ({ publish: importedShape(app, call) }));
    }
    return Object.entries(step).map(([kind, callee]) => ({ [kind]: importedShape(app, callee) }));
  };
  return { service, self: cpu, coldStart, steps: rest.flatMap(shapesOf) };
}

test("an import finds the true call graph", async () => {
  const property = fc.asyncProperty(cases, async (form) => {
    const { app, application, skippedFiles, skippedTraces } = await importFiles({ "a.json": fileOf(form) });
    expect([application.traces, skippedFiles, skippedTraces]).toEqual([TRACES, [], []]);
    expect(Object.values(app.requests).map(({ call }) => importedShape(app, call))).toEqual([
      (form.format === "xRay" ? trueLambdaShape : trueShape)(form.methods, 0),
    ]);
  });
  await fc.assert(property, { seed: 54, numRuns: 400, endOnFailure: true });
});
