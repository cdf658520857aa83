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

test("the live size is unknown after the crash of a storage node", () => {
  const { bytes } = run([FEW, "duration=400ms", "faults=[{ at: 200ms, for: 10ms, crash: storage-1 }]"]).series
    .logSize;
  expect([bytes[90] > 0, bytes.at(-1)]).toEqual([true, null]);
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
