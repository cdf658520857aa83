/** Tests what the page's worker reports, against uninterrupted runs and against loads that are known. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { runReplication } from "../../experiments/replication/replication.ts";
import { withFault, withFields } from "../../play/edits.ts";
import { EXAMPLES } from "../../play/examples.ts";
import { createSession } from "../../play/worker/session.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { FOREVER, MILLISECOND, SECOND } from "../../sim/units.ts";
import { FILE, started, textOf, VIEW } from "./sessions.ts";

/** ZooKeeper is modelled as a fault-tolerant ensemble, so the loader rejects its crash. */
const canCrash = ({ isPool, role }) => !isPool && role !== "zookeeper";

const FAULTS = [
  (name) => ({ crash: name }),
  (name) => ({ pause: name }),
  (of) => ({ slowCpu: { of, factor: "50x" } }),
  (of) => ({ partition: { of } }),
];

describe.each(EXAMPLES.map(({ id }) => id))("the example %s", (id) => {
  test("has the digest of an uninterrupted run after any faults, seeks, steps and followed operations", () => {
    const millis = fc.integer({ min: 1, max: 1_900 });
    const fault = fc.tuple(millis, fc.nat(), fc.constantFrom(...FAULTS), fc.option(millis));
    const action = fc.oneof(millis, fc.constantFrom("step", "follow"));
    fc.assert(
      fc.property(
        fc.nat(999),
        fc.constantFrom("0s", "300ms"),
        fc.array(fault, { maxLength: 3 }),
        fc.array(action, { maxLength: 5 }),
        (seed, warmup, faults, actions) => {
          let text = textOf(id, { seed, warmup, duration: "2s" });
          const nodes = started(text).info.nodes.filter(({ isPool }) => !isPool);
          for (const [at, node, entry, length] of faults) {
            const until = length === null ? {} : { for: `${length}ms` };
            text = withFault(text, at * MILLISECOND, { ...entry(nodes[node % nodes.length].name), ...until });
          }
          const { session, info, seek } = started(text);
          for (const each of actions) {
            if (each === "step") session.nextArrival();
            else if (each === "follow") session.follow(info.operations[0]);
            else seek(each * MILLISECOND);
          }
          const { digest } = runReplication({
            scenario: loadAny(text, FILE),
            seed,
            replication: 0,
            mode: "fast",
          });
          expect(seek(FOREVER).ending).toEqual({ kind: "finished", digest });
        },
      ),
      { numRuns: 10 },
    );
  });

  test("continues after a click without a replay, and shows what the edited scenario shows", () => {
    const click = fc.record({
      afterMicros: fc.integer({ min: 1, max: 500_000 }),
      node: fc.nat(),
      entry: fc.constantFrom(...FAULTS),
      heals: fc.boolean(),
      idleSlices: fc.constantFrom(0, 0, 1, Number.POSITIVE_INFINITY),
    });
    const shown = ({ nodes, faults, picture }) => ({ up: nodes.map(({ up }) => up), faults, picture });
    fc.assert(
      fc.property(
        fc.nat(999),
        fc.constantFrom("0s", "300ms"),
        fc.constantFrom("on", "off"),
        fc.array(click, { minLength: 1, maxLength: 3 }),
        (seed, warmup, check, clicks) => {
          let text = textOf(id, { seed, warmup, check, duration: "2s" });
          const { session, info, seek } = started(text);
          const nodes = info.nodes.filter(canCrash);
          let frame = seek(400 * MILLISECOND);
          for (const { afterMicros, node, entry, heals, idleSlices } of clicks) {
            const atNanos = frame.nowNanos + 1_000;
            const active = frame.faults.find(({ untilNanos }) => untilNanos === undefined);
            text =
              heals && active
                ? withFields(text, [[["faults", active.entry, "for"], `${atNanos - active.fromNanos}ns`]])
                : withFault(text, atNanos, entry(nodes[node % nodes.length].name));
            expect(session.load(text, FILE, true).error).toBeUndefined();
            expect(session.advance(atNanos, VIEW).nowNanos).toBe(atNanos);
            for (let slice = 0; slice < idleSlices && session.idle(); slice++);
            frame = seek(atNanos + afterMicros * 1_000);
            expect(shown(frame)).toEqual(shown(started(text).seek(frame.nowNanos)));
          }
          const { digest } = runReplication({
            scenario: loadAny(text, FILE),
            seed,
            replication: 0,
            mode: "fast",
          });
          expect(seek(FOREVER).ending).toEqual({ kind: "finished", digest });
        },
      ),
      { numRuns: 8, seed: 1, endOnFailure: true },
    );
  });

  test("runs to its end whichever node stays down", () => {
    const text = textOf(id, { duration: "2s" });
    for (const { name } of started(text).info.nodes.filter(canCrash)) {
      const { ending } = started(withFault(text, 100 * MILLISECOND, { crash: name })).seek(FOREVER);
      expect(ending, name).toMatchObject({ kind: "finished" });
    }
  });

  test("accepts both ends of every slider, or rejects them with a message", () => {
    const text = textOf(id, {});
    const { sliders } = started(text).info;
    expect(sliders.length).toBeGreaterThan(2);
    for (const { path, values } of sliders) {
      for (const value of [values[0], values.at(-1)]) {
        const { info, problems } = createSession().load(withFields(text, [[path, value]]), FILE);
        if (info === undefined) expect(problems, `${path}: ${value}`).not.toEqual([]);
        else expect(info.sliders.find((each) => `${each.path}` === `${path}`).value).toBe(value);
      }
    }
  });
});

test("traffic, utilisation and throughput follow from a constant load", () => {
  // A replica receives two messages per write. Its utilisation is steady, so it is that of the report.
  fc.assert(
    fc.property(
      fc.integer({ min: 1_000, max: 4_000 }),
      fc.constantFrom("0s", "1s"),
      fc.integer({ min: 500, max: 2_000 }),
      (rate, warmup, atMillis) => {
        const text = `
name: load
system: abd
warmup: ${warmup}
duration: 3s
workload: [{ name: users, arrival: { constantRate: { rate: ${rate}/s } }, mix: { write: 100% } }]
`;
        const { seek, nodeOf } = started(text);
        const { links, nodes, series } = seek(atMillis * MILLISECOND);
        const [client, replica] = [nodeOf("client-users"), nodeOf("replica-1")];
        const link = links.find(({ from, to }) => from === client && to === replica);
        expect(link.perSecond / (2 * rate)).toBeCloseTo(1, 1);
        expect(link.lostPerSecond).toBe(0);
        expect(links.some(({ from, to }) => from === replica && to !== client)).toBe(false);
        const { stations } = runReplication({
          scenario: loadAny(text, FILE),
          seed: 1,
          replication: 0,
          mode: "fast",
        });
        const reported = stations.find(({ station }) => station === "replica-1/io");
        expect(Math.abs(nodes[replica].utilisation / reported.utilisation - 1)).toBeLessThan(0.2);
        expect(series.write.at(-1).perSecond / rate).toBeCloseTo(1, 1);
      },
    ),
    { numRuns: 10, examples: [1_000, 1_010, 1_030, 1_050].map((atMillis) => [1_000, "1s", atMillis]) },
  );
});

test("a node is down and its fault is active exactly while the scenario says so", () => {
  const millis = fc.integer({ min: 1, max: 1_000 });
  fc.assert(
    fc.property(
      fc.constantFrom("0s", "400ms"),
      millis,
      millis,
      fc.array(fc.integer({ min: 0, max: 2_000 }), { minLength: 3 }),
      (warmup, from, length, times) => {
        const faults = [
          { at: "2500ms", pause: "node-1" },
          { at: `${from}ms`, for: `${length}ms`, crash: "node-3" },
        ];
        const { seek, nodeOf } = started(textOf("raft", { warmup, faults }));
        for (const time of [...times, from - 1, from, from + length - 1, from + length]) {
          const frame = seek(time * MILLISECOND);
          const isDown = from <= time && time < from + length;
          expect(frame.nodes[nodeOf("node-3")].up, `at ${time}`).toBe(isDown ? 0 : 1);
          const active = frame.faults.filter(({ untilNanos }) => untilNanos === undefined);
          expect(active).toMatchObject(isDown ? [{ entry: 1, nodes: [nodeOf("node-3")] }] : []);
        }
      },
    ),
    { numRuns: 10 },
  );
});

test("a click late in a run costs no replay, even if it extends the run", () => {
  const text = textOf("boki", { duration: "21s" });
  const { session, seek, nodeOf } = started(text);
  const atNanos = seek(20 * SECOND).nowNanos + MILLISECOND;
  const edited = withFields(withFault(text, atNanos, { crash: "sequencer-1" }), [[["duration"], "31s"]]);
  expect(session.load(edited, FILE, true).info.endNanos).toBe(31 * SECOND);
  expect(session.advance(atNanos, VIEW).nodes[nodeOf("sequencer-1")].up).toBe(0);
  expect(session.idle()).toBe(true);
  const { viewChangesNanos, costs, ending } = seek(28 * SECOND);
  expect({ ending, views: viewChangesNanos.length, costs: costs.sentences.length }).toEqual({
    views: 1,
    costs: 1,
  });
});

test("a click replays a run that has a recurring fault, whose times the new entry changes", () => {
  const text = textOf("raft", { faults: [{ every: "200ms", for: "10ms", pause: "node-2" }] });
  const { session, seek } = started(text);
  seek(SECOND);
  expect(
    session.load(withFault(text, SECOND + 1_000, { crash: "node-3" }), FILE, true).error,
  ).toBeUndefined();
  expect(session.idle()).toBe(false);
});

test("a message has the content that its receiver gets", () => {
  const { session, seek, info } = started(textOf("raft", { duration: "100ms" }));
  const { steps, processes } = session.stepLog();
  const sentNanos = ({ cause }) => steps.find(({ number }) => number === cause)?.atNanos;
  const received = steps
    .filter(({ input }) => input.kind === "message" && sentNanos(input) > 0)
    .slice(0, 100);
  const seen = new Set();
  for (let nanos = seek(0).nowNanos; nanos < received.at(-1).atNanos; nanos = session.nextArrival()) {
    for (const { kind, to, content } of seek(nanos).messages)
      seen.add(JSON.stringify([kind, info.nodes[to].name, content]));
  }
  expect(received).toHaveLength(100);
  for (const { input, process } of received)
    expect(seen).toContain(JSON.stringify([input.name, processes[process].name, input.payload]));
});

test("a step shows the message that has just arrived", () => {
  const { session, seek } = started(textOf("raft", {}));
  let { nowNanos } = seek(2 * SECOND);
  for (let step = 0; step < 30; step++) {
    const next = session.nextArrival();
    expect(next).toBeGreaterThan(nowNanos);
    expect(seek(next).messages.map(({ arrivedNanos }) => arrivedNanos)).toContain(next);
    nowNanos = next;
  }
});

test.each([
  ["too many requests", { duration: "10h" }],
  ["too many nodes", { "cluster.engines": 90 }],
  ["variants", { variants: [{ name: "a", set: { seed: 2 } }] }],
])("a scenario with %s points to bokisim run, and the current run continues", (_, fields) => {
  const { session, seek } = started(textOf("raft", { duration: "1s" }));
  expect(session.load(textOf("boki", fields), FILE).error).toContain("bokisim run");
  expect(seek(FOREVER)).toMatchObject({ nowNanos: SECOND, ending: { kind: "finished" } });
});
