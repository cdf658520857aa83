/** Estimates over several replications. */

import { expect, test } from "vitest";
import { runScenario } from "../../experiments/run/run.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const TEXT = `
name: seldom
warmup: 10ms
duration: 200ms
replications: 2
workload:
  - { name: seldom, arrival: { poisson: { rate: 20/s } } }
  - { name: often, arrival: { poisson: { rate: 2k/s } }, mix: { append: 1 } }
`;

test("the confidence interval of a non-negative metric does not go below zero", async () => {
  const result = await runScenario(loadAny(TEXT, "seldom.yaml"), { jobs: 1, checked: false });
  const [{ operations, stations }] = result.variants as [(typeof result.variants)[number]];
  const seldom = operations.find(({ operation }) => operation === "call seldom")!;
  expect(seldom.throughputPerSecond.low).toBe(0);
  const estimates = [...operations, ...stations].flatMap((each) =>
    Object.values(each).filter((value) => typeof value === "object" && value !== null && "low" in value),
  );
  expect(estimates.length).toBeGreaterThan(50);
  for (const { low } of estimates) expect(low).toBeGreaterThanOrEqual(0);
});

test("the phases of an append add up to its mean over all replications", async () => {
  const result = await runScenario(loadAny(TEXT, "seldom.yaml"), { jobs: 1, checked: false });
  const [{ operations, anatomy }] = result.variants as [(typeof result.variants)[number]];
  const { meanNanos, count } = operations.find(({ operation }) => operation === "append")!;
  const sum = anatomy[0]!.phases.reduce((total, phase) => total + phase.meanNanos, 0);
  // Each replication traces one append in sixteen.
  expect(anatomy[0]!.sampled).toBeGreaterThan(count / 20);
  expect(Math.abs(sum / meanNanos.mean - 1)).toBeLessThan(0.05);
});
