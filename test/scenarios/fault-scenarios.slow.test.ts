/**
 * Checks that the shipped fault scenarios show what they claim. They are scaled down to 200 ms sessions and
 * 25% of the load, with invariants checked.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { runReplication } from "../../experiments/replication/replication.ts";
import type { ReplicationResult } from "../../experiments/replication/replication-result.ts";
import type { BokiScenario } from "../../models/boki/scenario.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const MILLISECOND = 1_000_000;

const SHORT = [
  "check=on",
  "warmup=100ms",
  "duration=700ms",
  "boki.zookeeperSessionTimeout=200ms",
  "boki.indexReplicas=4",
  "cluster.engines=4",
  "cluster.workersPerEngine=16",
  "workload.producers.arrival.paced.clients=24",
  "workload.readers.arrival.paced.clients=8",
];

function shortened(name: string, set: readonly string[]): BokiScenario {
  const text = readFileSync(join(import.meta.dirname, `../../scenarios/${name}.yaml`), "utf8");
  return loadAny(text, name, { set: [...SHORT, ...set] });
}

const run = (scenario: BokiScenario): ReplicationResult =>
  runReplication({ scenario, seed: 1, replication: 0, mode: "fast" });

const outageOf = ({ faults }: ReplicationResult, operation: string): number =>
  faults!.outages.find((each) => each.operation === operation)!.longestNanos / MILLISECOND;

const countOf = ({ operations }: ReplicationResult, operation: string) =>
  operations.find((each) => each.operation === operation)!;

/** Returns the phases of the run's only view change, in milliseconds. */
function phasesOf({ faults }: ReplicationResult): { detection: number; seal: number; nextView: number } {
  expect(faults!.viewChanges).toHaveLength(1);
  const { causeNanos, frozenNanos, sealedNanos, firstAppendNanos } = faults!.viewChanges[0]!;
  return {
    detection: (frozenNanos - causeNanos!) / MILLISECOND,
    seal: (sealedNanos! - frozenNanos) / MILLISECOND,
    nextView: (firstAppendNanos! - sealedNanos!) / MILLISECOND,
  };
}

describe("primary-crash", () => {
  const result = run(shortened("primary-crash", ["faults.0.at=250ms"]));

  test("stops appends until the session has expired and the view has changed, and no longer", () => {
    const { detection, seal, nextView } = phasesOf(result);
    expect(detection).toBeGreaterThan(130);
    expect(detection).toBeLessThan(320);
    expect(seal + nextView).toBeLessThan(40);
    expect(Math.abs(outageOf(result, "append") - (detection + seal + nextView))).toBeLessThan(15);
  });

  test("loses no records and keeps serving reads", () => {
    expect(result.violations).toEqual([]);
    expect(countOf(result, "append")).toMatchObject({ failed: 0, unknown: 0 });
    expect(outageOf(result, "readPrev")).toBeLessThan(30);
  });

  test("gives the same digest with and without instrumentation", () => {
    expect(run(shortened("primary-crash", ["faults.0.at=250ms", "check=off"])).digest).toBe(result.digest);
  });
});

test("primary-crash is the same run in checked mode", () => {
  const set = ["faults.0.at=100ms", "duration=300ms", "boki.zookeeperSessionTimeout=100ms", "check=off"];
  const scenario = shortened("primary-crash", [...set, "workload.producers.arrival.paced.clients=4"]);
  const [fast, checked] = (["fast", "checked"] as const).map((mode) =>
    runReplication({ scenario, seed: 1, replication: 0, mode }),
  );
  expect(fast!.faults!.viewChanges).toHaveLength(1);
  expect(checked!.digest).toBe(fast!.digest);
});

test("storage-crash stops appends until the view has changed, and loses nothing", () => {
  const result = run(shortened("storage-crash", ["faults.0.at=250ms"]));
  const { detection, seal, nextView } = phasesOf(result);
  expect(Math.abs(outageOf(result, "append") - (detection + seal + nextView))).toBeLessThan(15);
  expect(result.violations).toEqual([]);
  expect(countOf(result, "append").failed).toBe(0);
});

test("backup-crash stops appends only during the view change", () => {
  const result = run(shortened("backup-crash", ["faults.0.at=250ms"]));
  const { detection, seal, nextView } = phasesOf(result);
  expect(detection).toBeGreaterThan(130);
  expect(outageOf(result, "append")).toBeLessThan(seal + nextView + 10);
  expect(result.violations).toEqual([]);
  expect(countOf(result, "append")).toMatchObject({ failed: 0, unknown: 0 });
});

test("engine-crash loses its part of the load until its functions restart", () => {
  const result = run(shortened("engine-crash", ["faults.0.at=250ms", "duration=1s"]));
  const { seal, nextView } = phasesOf(result);
  expect(outageOf(result, "append")).toBeLessThan(seal + nextView + 10);
  expect(result.violations).toEqual([]);
  const { before, during, after } = result.faults!.periods[0]!.operations.find(
    ({ operation }) => operation === "append",
  )!;
  const level = before!.throughputPerSecond;
  expect(during.throughputPerSecond / level).toBeGreaterThan(0.65);
  expect(during.throughputPerSecond / level).toBeLessThan(0.85);
  expect(after!.throughputPerSecond / level).toBeGreaterThan(0.93);
});

test("lossy-network slows the intended protocol and stalls the released one", () => {
  const scenario = shortened("lossy-network", ["faults.0.at=200ms", "faults.0.for=200ms"]);
  const [designed, released] = scenario.variants.map((variant) => run(variant.scenario));
  expect(designed!.violations).toEqual([]);
  expect(outageOf(designed!, "append")).toBeLessThan(100);
  expect(countOf(designed!, "append").p99Nanos).toBeGreaterThan(15 * MILLISECOND);
  expect(outageOf(released!, "append")).toBeGreaterThan(300);
});

test("slow-disk affects appends only with a storage journal", () => {
  const scenario = shortened("slow-disk", ["faults.0.at=250ms", "faults.0.for=300ms"]);
  const [without, withJournal] = scenario.variants.map((variant) => run(variant.scenario));
  const p50 = ({ faults }: ReplicationResult) =>
    faults!.periods[0]!.operations.find(({ operation }) => operation === "append")!.during.p50Nanos!;
  expect(p50(without!)).toBeLessThan(2 * MILLISECOND);
  expect(p50(withJournal!)).toBeGreaterThan(4 * MILLISECOND);
  expect([...without!.violations, ...withJournal!.violations]).toEqual([]);
});

test("power-loss loses acknowledged records without a journal, and none with it", () => {
  const set = ["faults.0.at=250ms", "faults.0.for=100ms", "duration=900ms"];
  const [without, withJournal] = shortened("power-loss", set).variants.map((variant) =>
    run(variant.scenario),
  );
  expect(without!.violationCounts.D1).toBeGreaterThan(100);
  expect(without!.violations.find(({ invariant }) => invariant === "D1")?.rule).toMatch(
    /acknowledged record/,
  );
  expect(withJournal!.violations).toEqual([]);
  expect(countOf(withJournal!, "append").count).toBeGreaterThan(countOf(without!, "append").count / 2);
});

test("partition-from-zookeeper causes an unnecessary view change and an outage of milliseconds", () => {
  const result = run(shortened("partition-from-zookeeper", ["faults.0.at=250ms", "faults.0.for=400ms"]));
  const { detection, seal, nextView } = phasesOf(result);
  expect(detection).toBeGreaterThan(130);
  expect(outageOf(result, "append")).toBeLessThan(seal + nextView + 10);
  expect(result.violations).toEqual([]);
});

test("published-primary-crash stops appends until the operator acts", () => {
  const set = ["faults.0.at=200ms", "reconfigure.0.at=600ms", "check=off"];
  const result = run(shortened("published-primary-crash", set));
  expect(outageOf(result, "append")).toBeGreaterThan(390);
  expect(outageOf(result, "append")).toBeLessThan(450);
  expect(result.faults!.viewChanges).toMatchObject([
    { cause: "reconfiguration", causeNanos: 600 * MILLISECOND },
  ]);
});

describe("rolling-restart", () => {
  const text = readFileSync(join(import.meta.dirname, "../../scenarios/rolling-restart.yaml"), "utf8");
  const faults = Array.from({ length: 9 }, (_, i) => [
    `faults.${i}.at=${200 + 120 * i}ms`,
    `faults.${i}.for=10ms`,
  ]).flat();
  const runWith = (...set: string[]) =>
    run(loadAny(text, "rolling-restart", { set: ["warmup=50ms", "duration=1700ms", ...faults, ...set] }));

  test("loses nothing, and leaves every record readable", () => {
    const result = runWith();
    expect(result.faults!.viewChanges).toHaveLength(9);
    expect(result.violations).toEqual([]);
    expect(countOf(result, "readNext").failed).toBe(0);
    expect(outageOf(result, "append")).toBeLessThan(100);
  });

  test("violates L3 if indexes are not rebuilt", () => {
    expect(runWith("boki.indexRebuild=off").violationCounts.L3).toBeGreaterThan(0);
  });

  test("stops appends for a second with the released delay of the first cut", () => {
    const result = runWith("boki.restartCutDelay=1s", "check=off");
    expect(outageOf(result, "append")).toBeGreaterThan(900);
  });
});
