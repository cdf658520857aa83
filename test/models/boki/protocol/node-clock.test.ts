import { expect, test } from "vitest";
import { byClock, driftOf } from "../../../../models/boki/protocol/node-clock.ts";
import type { WorkloadConfig } from "../../../../models/boki/workload/config.ts";
import { MICROSECOND, MILLISECOND, type Nanos, SECOND } from "../../../../sim/units.ts";
import { run } from "../deployment.ts";

const INTERVAL = 300 * MICROSECOND;

test("node clocks drift by up to 0.1%, deterministically for a seed", () => {
  const drifts = Array.from({ length: 1_000 }, (_, i) => driftOf(7, `storage-${i}`));
  expect(Math.min(...drifts)).toBeGreaterThanOrEqual(-1_000);
  expect(Math.max(...drifts)).toBeLessThanOrEqual(1_000);
  expect(Math.abs(drifts.reduce((sum, drift) => sum + drift, 0) / drifts.length)).toBeLessThan(60);
  expect(drifts[3]).toBe(driftOf("7", "storage-3"));
  expect(byClock(-500, INTERVAL)).toBe(INTERVAL - 150);
});

test("the mean wait for cuts does not depend on the timers' initial phases", () => {
  const writers: WorkloadConfig = {
    name: "writers",
    arrival: { kind: "closedLoop", clients: 4, think: { kind: "exponential", mean: 2 * MILLISECOND } },
    mix: { append: 1 },
    logBooks: { count: 1, zipfExponent: 0 },
    tags: { count: 1, zipfExponent: 0 },
    tagsPerRecord: 1,
    recordBytes: { kind: "constant", value: 100 },
    auxBytes: { kind: "constant", value: 10 },
    readPosition: { kind: "anywhere" },
    keepRecords: 10,
    nestedShare: 0,
    startNanos: 0,
  };
  const means = [1, 2, 3, 4, 5, 6, 7, 8].map((seed): Nanos => {
    const { deployment } = run({
      seed,
      free: false,
      check: false,
      workloads: [writers],
      boki: { localCutNanos: INTERVAL, globalCutNanos: INTERVAL },
      nanos: SECOND,
    });
    const { sumNanos, count } = deployment.simulation.recorder
      .results()
      .find(({ name }) => name === "append")!;
    expect(count).toBeGreaterThan(1_000);
    return sumNanos / count;
  });
  expect(Math.max(...means) / Math.min(...means)).toBeLessThan(1.06);
});
