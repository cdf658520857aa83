/** The section `collection` of a scenario, the size of the live log, and the switch for aux data. */

import { join } from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import { runReplication, startReplication } from "../../experiments/replication/replication.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const TEXT = `
name: collected
system: nightcore-boki
application: apps/accounts.yaml
warmup: 0s
duration: 2s
check: on
cluster: { nodes: 3 }
boki: { engineCache: on }
collection:
  { objects: on, every: 20ms, checkpointAfter: 100ms, reportEvery: 20ms, snapshotLifetime: 50ms, executionLifetime: 50ms }
workload: [{ name: people, arrival: { poisson: { rate: 200/s } } }]
`;
const FEW = "variables.accounts=10";
const TRAVEL = [
  "application=apps/travel.yaml",
  "workload.0.mix=bookings",
  "workload.0.arrival.poisson.rate=20/s",
];

const load = (set) => loadAny(TEXT, join(import.meta.dirname, "../../scenarios/collected.yaml"), { set });
const specOf = (set, mode = "fast") => ({ scenario: load(set), seed: 1, replication: 0, mode });
const run = (set, mode) => runReplication(specOf(set, mode));
const operationOf = ({ operations }, name) => operations.find(({ operation }) => operation === name);
const finalSize = ({ series }) => series.logSize.bytes.at(-1);

test.each([
  ["objects", [FEW], []],
  [
    "objects, with crashes of the collector",
    [FEW],
    ["faults=[{ every: 37ms, for: 5ms, until: 1s, crash: worker-1.Collector.1 }]"],
  ],
  ["workflows", TRAVEL, ["collection.workflows=on", "collection.collectors=3"]],
])("collection shrinks the log of %s, and fails no request", (_, common, own) => {
  const result = run([...common, ...own]);
  expect([result.violations, result.warnings, operationOf(result, "request").failed]).toEqual([[], [], 0]);
  expect(finalSize(result)).toBeLessThan(finalSize(run([...common, "collection.objects=off"])) / 2);
});

test("the live size equals that of the records on the disks", () => {
  const varied = fc.tuple(
    fc.integer({ min: 1, max: 3 }),
    fc.integer({ min: 3, max: 5 }),
    fc.constantFrom("on", "off"),
    fc.integer({ min: 200, max: 700 }),
  );
  fc.assert(
    fc.property(varied, ([replicas, storages, objects, millis]) => {
      const started = startReplication(
        specOf([
          FEW,
          `boki.userlogReplicas=${replicas}`,
          `log.storages=${storages}`,
          `collection.objects=${objects}`,
          `duration=${millis}ms`,
        ]),
      );
      const { measured } = started.finish();
      const stored = started.running.simulation.processes
        .filter(({ role }) => role === "storage")
        .flatMap(({ host }) => host.disk.entries())
        .reduce((sum, [, , { dataBytes, tags }]) => sum + (dataBytes ? dataBytes + 8 * tags.length : 0), 0);
      expect(finalSize(measured)).toBe(Math.round(stored / replicas));
    }),
    { numRuns: 8 },
  );
});

test("after crashes of storage nodes, the live size is that of the distinct records that no disk has trimmed", () => {
  const crash = fc.record({
    at: fc.integer({ min: 50, max: 700 }),
    length: fc.constantFrom("", "for: 10ms,", "for: 300ms,"),
    host: fc.constantFrom("", ", host: off"),
  });
  const varied = fc.tuple(
    fc.array(crash, { minLength: 1, maxLength: 2 }),
    fc.integer({ min: 2, max: 3 }),
    fc.constantFrom("on", "off"),
  );
  fc.assert(
    fc.property(varied, ([crashes, replicas, objects]) => {
      const faults = crashes.map(
        ({ at, length, host }, i) => `{ at: ${at}ms, ${length} crash: { of: storage-${i + 1}${host} } }`,
      );
      const set = [`boki.userlogReplicas=${replicas}`, `collection.objects=${objects}`, `faults=[${faults}]`];
      const started = startReplication(
        specOf([FEW, "check=off", "duration=1500ms", "log.storages=5", ...set]),
      );
      const { measured } = started.finish();
      const rows = started.running.simulation.processes
        .filter(({ role }) => role === "storage")
        .flatMap(({ host }) => host.disk.entries())
        .filter(([table, , row]) => table.startsWith("log ") && row !== undefined);
      const live = new Map(rows.map(([table, key, row]) => [`${table} ${key}`, row]));
      for (const [table, key, { kind }] of rows) if (kind === "collected") live.delete(`${table} ${key}`);
      const bytes = [...live.values()].reduce(
        (sum, { dataBytes, tags }) => sum + dataBytes + 8 * tags.length,
        0,
      );
      expect(measured.series.logSize.bytes).not.toContain(null);
      expect(finalSize(measured)).toBe(bytes);
    }),
    { seed: 1, numRuns: 10 },
  );
});

const kindsOf = ({ warnings }) => warnings.map(({ kind }) => kind);
const peakIn = ({ series }, from, to) => Math.max(...series.logSize.bytes.slice(from, to));

test("the log stays bounded if rounds fail more often than its records become old enough", () => {
  const failure = fc.constantFrom(
    "for: 150ms, pause: service Collector",
    "for: 40ms, crash: worker-1.Collector.1",
    "for: 40ms, crash: clients",
  );
  const waiting = fc.constantFrom(
    [FEW, "workload.0.arrival.poisson.rate=20/s", "collection.checkpointAfter=1s"],
    [FEW, "workload.0.arrival.poisson.rate=50/s", "collection.snapshotLifetime=1s"],
    [
      ...TRAVEL,
      "workload.0.arrival.poisson.rate=8/s",
      "collection.workflows=on",
      "collection.executionLifetime=1s",
    ],
  );
  fc.assert(
    fc.property(failure, waiting, fc.integer({ min: 500, max: 800 }), (fault, own, millis) => {
      const set = [...own, "check=off", "duration=8s", "nightcore.callTimeout=100ms"];
      const result = run([...set, `faults=[{ every: ${millis}ms, ${fault} }]`]);
      expect([operationOf(result, "request").failed, kindsOf(result)]).toEqual([0, []]);
      // Without trims, the log would be twice as large as in the first half.
      expect(peakIn(result, 180)).toBeLessThan(1.5 * peakIn(result, 0, 100));
    }),
    { seed: 1, numRuns: 9, endOnFailure: true },
  );
});

test("a controller recovers although it cannot read the live log within one call", () => {
  const set = [
    "check=off",
    "duration=7s",
    "collection.snapshotLifetime=2s",
    "collection.checkpointAfter=1s",
    FEW,
  ];
  const fault = "faults=[{ at: 3s, for: 100ms, pause: service Collector }]";
  const result = run([...set, "nightcore.callTimeout=15ms", fault]);
  // A controller that read it all at once would time out in every later round.
  expect(operationOf(result, "collection round").unknown).toBeLessThan(20);
  expect(peakIn(result, 190)).toBeLessThan(peakIn(result, 0, 160));
});

test("a run warns if, and only if, the live log has not shrunk for long", () => {
  const stop = fc.constantFrom("pause: service Collector", "crash: service Collector");
  const outage = fc.constantFrom(
    "at: 0s",
    "at: 1s",
    "at: 2800ms",
    "at: 500ms, for: 1500ms",
    "at: 1s, for: 10ms",
  );
  fc.assert(
    fc.property(stop, outage, fc.constantFrom("0s", "100ms"), (fault, when, timeout) => {
      const set = [
        FEW,
        "duration=3s",
        "workload.0.arrival.poisson.rate=50/s",
        `nightcore.callTimeout=${timeout}`,
      ];
      const result = run([...set, "check=off", `faults=[{ ${when}, ${fault} }]`]);
      const { bytes } = result.series.logSize;
      const hasShrunkLately = bytes.some((each, i) => i > bytes.length / 2 && each < bytes[i - 1]);
      expect(kindsOf(result)).toEqual(hasShrunkLately ? [] : ["stalledTrim"]);
    }),
    { seed: 1, numRuns: 12, endOnFailure: true },
  );
});

test("an empty log is no stall", () => {
  expect(kindsOf(run([FEW, "duration=3s", "workload.0.arrival.poisson.rate=0.001/s"]))).toEqual([]);
});

test("checked mode has the same digest", () => {
  const set = [FEW, "duration=400ms", "workload.0.arrival.poisson.rate=100/s"];
  expect(run(set, "checked").digest).toBe(run(set).digest);
});

test("a run warns if the records of a library that is not collected block the trim", () => {
  expect(run([...TRAVEL, "duration=500ms"]).warnings).toMatchObject([
    { kind: "uncollectedRecord", text: expect.stringMatching(/could not trim past a record/) },
  ]);
});

test.each([
  ["profile=published", /released code/],
  ["workload.0.name=collector-1", /rename the workload/],
  ["collection.collectors=0", /collectors/],
])("%s is rejected", (set, message) => {
  expect(() => load([set])).toThrow(message);
});

test("without aux data, readers replay more, and still find the records in the cache", () => {
  const [kept, dropped] = ["on", "off"].map((each) =>
    run([FEW, "duration=500ms", "collection.objects=off", `boki.auxData=${each}`]),
  );
  expect(operationOf(dropped, "readPrev").count).toBeGreaterThan(2 * operationOf(kept, "readPrev").count);
  expect(dropped.counters["engineCache.hit"]).toBeGreaterThan(5 * dropped.counters["engineCache.miss"]);
});

test("without collection, only the settings that were changed get a warning", () => {
  const { remarks } = load(["collection={ every: 20ms }"]);
  expect(remarks.map(({ path }) => path)).toEqual(["collection.every"]);
});
