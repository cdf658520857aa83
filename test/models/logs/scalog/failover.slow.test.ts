import { expect, test } from "vitest";
import { runScenario } from "../../../../experiments/run/run.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";

/** Slow CPUs stand in for a high rate: they keep the storage servers two thirds busy. */
const SCENARIO = `name: failover
system: scalog
warmup: 200ms
duration: 3500ms
check: on
settings: { durable: off, reportEvery: 1ms, cutEvery: 1ms }
workload: [{ name: writers, arrival: { poisson: { rate: 2k/s } }, mix: { append: 100% } }]
faults:
  - { at: 0s, slowCpu: { of: storages, factor: 20x } }
  - { at: 500ms, crash: leader }
expect: [append.recovery < 2500ms]
`;

test("busy storage servers work off the overdue appends soon after the election of an ordering leader", async () => {
  const result = await runScenario(loadAny(SCENARIO, "failover.yaml"), { jobs: 1 });
  expect(result.variants[0]!.expectations).toMatchObject([{ held: true }]);
  expect(result.variants[0]!.violations).toEqual([]);
});
