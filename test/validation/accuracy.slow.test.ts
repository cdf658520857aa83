/**
 * A quick subset of `npm run validate`: a change that ruins the accuracy of the models fails here.
 *
 * If it fails, find the change that caused it. Never adjust a constant to make a validation point pass.
 */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { pointsOf } from "../../bench/validation/points.ts";
import { formatError } from "../../build/published/agreement.ts";
import { runScenario } from "../../experiments/run/run.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

/** Wider than the 10% and 25% of the full run, because a single short replication is noisier. */
const TOLERANCE = { p50: 0.15, p99: 0.4 };

const NOOP = { scenario: "noop", variant: "Nightcore, external", set: ["duration=5s"] };

const SUBSET = [
  NOOP,
  { scenario: "noop", variant: "Nightcore, internal", set: ["duration=5s"] },
  { scenario: "queues-compared", variant: "BokiQueue 1:4", set: ["duration=500ms"] },
  { scenario: "validation-socialnetwork-write-singlenode-2000", variant: "2,000/s", set: ["duration=2s"] },
  { scenario: "validation-hipstershop-4node-4500", variant: "4,500/s", set: ["duration=2s"] },
  { scenario: "validation-travel-boki-300", variant: "BokiFlow, 300/s", set: ["duration=3s"] },
];

async function latenciesOutOfTolerance({ scenario, variant, set }) {
  const file = `scenarios/${scenario}.yaml`;
  const loaded = loadAny(readFileSync(file, "utf8"), file, { variant, set: [...set, "replications=1"] });
  const result = await runScenario(loaded, { checked: false, jobs: 1 });
  const latencies = pointsOf(result).flatMap((point) => point.latencies);
  expect(latencies.length).toBeGreaterThanOrEqual(2);
  return latencies
    .filter(({ metric, difference }) => !(Math.abs(difference) <= TOLERANCE[metric]))
    .map(({ operation, metric, difference }) => ({ operation, metric, error: formatError(difference) }));
}

test.each(SUBSET)("$scenario, $variant is close to its measurement", async (point) => {
  expect(await latenciesOutOfTolerance(point)).toEqual([]);
});

test("a model with a slower network is detected", async () => {
  const slower = { ...NOOP, set: [...NOOP.set, "network.latency=80us"] };
  expect(await latenciesOutOfTolerance(slower)).toContainEqual(
    expect.objectContaining({ operation: "request", metric: "p50" }),
  );
});
