import fc from "fast-check";
import { expect, test } from "vitest";
import { load } from "../../../experiments/library.ts";
import { hasMissedBound, isNeverMissed } from "../../../experiments/replication/early-stop.ts";
import { runReplication, startReplication } from "../../../experiments/replication/replication.ts";
import { asReplication, taskOf } from "../../../experiments/reuse/run-task.ts";
import { REPLICATION } from "../../../experiments/run/replications.ts";
import { idOf } from "../../../experiments/runner/queue/serialize.ts";
import { catalogue } from "../../../scenarios/format/catalogue.ts";
import { variantsOf } from "../../../scenarios/format/variants.ts";

const LOG = `duration: 60ms
warmup: 10ms
cluster: { engines: 3, workersPerEngine: 4, spareSequencers: 1 }
workload: [{ name: a, arrival: { poisson: { rate: 3k/s } }, mix: { append: 70%, readPrev: 30% } }]
`;
const APPLICATION = `system: nightcore
application: apps/guestbook.yaml
duration: 60ms
warmup: 10ms
workload: [{ name: a, arrival: { poisson: { rate: 2k/s } } }]
`;
const loaded = (text, file = "scenarios/kept.yaml") =>
  load({ text: /^name/m.test(text) ? text : `name: kept\n${text}`, file });
const idWith = (text, spec = {}, file?) =>
  idOf(REPLICATION, taskOf({ scenario: loaded(text, file), seed: 1, replication: 0, mode: "fast", ...spec }));

test("the key ignores everything that does not affect the run", () => {
  const id = idWith(LOG);
  for (const more of [
    "# a comment",
    "name: other\nsummary: Later",
    "expect: [append.p99 < 2ms]",
    "replications: 9\nseed: 7",
    "variants: [{ name: other, set: { duration: 1s } }]",
  ])
    expect(idWith(LOG + more), more).toBe(id);
  expect(idWith(LOG, { replication: 3, history: false, stopAtMiss: [] }, "/else/where.yaml")).toBe(id);
});

test("the key covers the seed, the settings and whatever is recorded", () => {
  const ids = [
    idWith(LOG),
    idWith(LOG, { seed: 2 }),
    idWith(LOG, { points: 10 }),
    idWith(LOG, { findsBlocked: true }),
    idWith(`${LOG}check: on`),
    idWith(APPLICATION),
    idWith(`${APPLICATION}expect: [handler Feed.p50 < 1ms]`),
  ];
  expect(new Set(ids).size).toBe(ids.length);
});

test("every built-in scenario is plain data, so its JSON identifies it", () => {
  const kinds = new Set();
  const visit = (value) => {
    kinds.add(value?.constructor?.name ?? "none");
    if (typeof value === "object" && value !== null) Object.values(value).forEach(visit);
  };
  for (const { name } of catalogue())
    visit(
      taskOf({ scenario: variantsOf(load(name)).at(-1).scenario, seed: 1, replication: 0, mode: "fast" }),
    );
  expect([...kinds].sort()).toEqual(["Array", "Boolean", "Number", "Object", "String", "none"]);
});

test("a task gives the same result as the whole scenario, as any replication", () => {
  const TEXTS = [
    LOG,
    `${LOG}faults: [{ at: 30ms, for: 10ms, pause: primary }]`,
    `${LOG}boki: { zookeeperSessionTimeout: 5ms }\nfaults: [{ at: 20ms, crash: primary }]`,
    `${LOG}check: on\nmutation: propagatesOnCreation`,
    `${APPLICATION}expect: [handler Feed.p50 < 1ms]`,
    `${APPLICATION}measured: { handler Notes.p99: 1ms }\nfaults: [{ at: 30ms, for: 5ms, pause: gateway }]`,
    "system: raft\nduration: 1s\nworkload: [{ name: a, arrival: { poisson: { rate: 100/s } } }]",
  ];
  const seen = new Set();
  fc.assert(
    fc.property(fc.constantFrom(...TEXTS), fc.nat(99), fc.nat(3), (text, seed, replication) => {
      const spec = { scenario: loaded(text), seed, replication, mode: "fast" };
      const whole = runReplication(spec);
      expect(asReplication(runReplication(taskOf(spec)), replication)).toStrictEqual(whole);
      if (replication > 0 && whole.violations.length > 0) seen.add("violation");
      if (replication > 0 && whole.faults?.viewChanges.length > 0) seen.add("view change");
    }),
    { numRuns: 12, endOnFailure: true, examples: TEXTS.map((text) => [text, 1, 1]) },
  );
  expect([...seen].sort()).toEqual(["view change", "violation"]);
});

test("a finished run stands in for a probe only if the probe would never have stopped", () => {
  const spec = { scenario: loaded(LOG), seed: 1, replication: 0, mode: "fast" };
  const run = runReplication(spec);
  const append = run.operations.find(({ operation }) => operation === "append");
  const total = append.count + run.completedInWarmup.append;
  const bound = fc
    .tuple(
      fc.constantFrom("mean", 50, 90, 99),
      fc.integer({ min: 80, max: 130 }),
      fc.integer({ min: 40, max: 150 }),
    )
    .map(([of, latencyPercent, arrivalsPercent]) => ({
      operation: "append",
      of,
      latencyNanos: (append[of === "mean" ? "meanNanos" : `p${of}Nanos`] * latencyPercent) / 100,
      arrivalsMax: (total * arrivalsPercent) / 100,
    }));
  const bounds = fc.sample(bound, { numRuns: 2_000, seed: 1 });
  const missed = new Set();
  const again = startReplication(spec);
  for (let millis = 11; millis <= 70; millis++) {
    again.advance(millis * 1e6);
    const results = again.running.simulation.recorder.results();
    for (const each of bounds) if (hasMissedBound([each], results)) missed.add(each);
  }
  const accepted = bounds.filter((each) => isNeverMissed([each], run));
  expect(accepted.filter((each) => missed.has(each))).toEqual([]);
  expect(Math.min(accepted.length, missed.size)).toBeGreaterThan(400);
});
