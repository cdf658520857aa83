/** Checks the confidence interval of the ratio between two capacities. Set BOKISIM_CASES for a longer run. */

import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { beforeAll, expect, test } from "vitest";
import { capacity, loadSystems } from "../../../api/index.ts";
import { capacityRatio } from "../../../experiments/capacity/ratio.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { capacitySentences, renderCapacity } from "../../../reports/documents/studies/capacity.ts";

const CASES = Number(process.env.BOKISIM_CASES ?? 40);
// Starting a thread would take longer than these runs.
const HERE = { jobs: 1, workers: { perform: async (_, spec) => runReplication(spec) } };
const SERVICE_SECONDS = 0.1;
const BOUND_SECONDS = 0.5;

/** The response time of an M/M/1 queue is exponential with rate mu - lambda, which gives its median. */
const exactCapacity = (serviceSeconds: number): number => 1 / serviceSeconds - Math.LN2 / BOUND_SECONDS;

function searched(speedup: number, { duration = "100s", ...options }) {
  const scenario = {
    name: "queue",
    system: "mmc-queue",
    warmup: "20s",
    duration,
    workload: [{ name: "jobs", arrival: { poisson: { rate: "7/s" } }, mix: { job: "100%" } }],
    variants: [
      { name: "first" },
      { name: "second", set: { "settings.service": `${Math.round((1e9 * SERVICE_SECONDS) / speedup)}ns` } },
    ],
  };
  const slo = [`p50<${BOUND_SECONDS}s`];
  return capacity({ text: JSON.stringify(scenario), file: "queue.yaml" }, { ...HERE, slo, ...options });
}

beforeAll(() => loadSystems([fileURLToPath(new URL("queue-system.ts", import.meta.url))]));

test("the interval covers the true ratio, and is narrow enough to show a difference", {
  timeout: 900_000,
}, async () => {
  const plans = fc.record({
    speedup: fc.constantFrom(0.6, 0.8, 0.97, 1.05, 1.5),
    precision: fc.constantFrom(0.005, 0.02, 0.1, 0.3),
    seeds: fc.integer({ min: 2, max: 4 }),
    seed: fc.integer({ min: 1, max: 100_000 }),
  });
  const covered: boolean[] = [];
  const detected: boolean[] = [];
  const property = fc.asyncProperty(fc.noBias(plans), async ({ speedup, ...options }) => {
    const [first, second] = (await searched(speedup, options)).variants;
    expect(first.ratio).toBeUndefined();
    // A short run near saturation sometimes looks like a transient.
    fc.pre(!first.unsettled && !second.unsettled);
    const { mean, low, high } = second.ratio;
    expect(mean).toBe(second.perSecond.mean / first.perSecond.mean);
    expect(Math.min(mean / low, high / mean)).toBeGreaterThan(1 + 0.999 * options.precision);
    const exact = exactCapacity(SERVICE_SECONDS / speedup) / exactCapacity(SERVICE_SECONDS);
    covered.push(low <= exact && exact <= high);
    if (Math.abs(speedup - 1) >= 0.4 && options.seeds > 2 && options.precision <= 0.1)
      detected.push(low > 1 || high < 1);
  });
  await fc.assert(property, {
    numRuns: CASES,
    seed: Number(process.env.BOKISIM_SEED ?? 3),
    endOnFailure: true,
  });
  const fractionOf = (all: readonly boolean[]): number => all.filter(Boolean).length / all.length;
  // 95%, less two standard errors of the sample.
  expect(fractionOf(covered)).toBeGreaterThanOrEqual(0.95 - 2 * Math.sqrt((0.95 * 0.05) / CASES));
  expect(fractionOf(detected)).toBeGreaterThan(0.8);
});

test("the report says whether the difference is significant or unknown", async () => {
  const sentenceOf = (result): string => capacitySentences(result).find((each) => each.includes('"second"'));
  expect(sentenceOf(await searched(1, { seeds: 2, precision: 0.1 }))).toMatch(/^No significant difference/);
  const single = await searched(2, { seeds: 1, precision: 0.1 });
  expect(single.variants[1].ratio).toMatchObject({ low: null, high: null });
  expect(sentenceOf(single)).toMatch(/one seed.*unknown/);
  const result = await searched(2, { seeds: 3, precision: 0.05 });
  expect(sentenceOf(result)).toMatch(/times the load.*95% CI/);
  // Results of earlier versions do not store the ratio.
  const stored = { ...result, variants: result.variants.map(({ ratio, ...rest }) => rest) };
  expect(renderCapacity(stored, false)).toBe(renderCapacity(result, false));
});

const variantOf = (mean: number, ...found: (number | null)[]) => ({
  perSecond: { mean, low: null, high: null },
  searches: found.map((perSecond, seed) => ({
    seed,
    kind: perSecond === null ? "never" : "found",
    perSecond,
    probes: [],
  })),
});

test("the interval is unknown if a seed found no capacity", () => {
  const ratio = capacityRatio(variantOf(50, 50, 50, null), variantOf(100, 100, 100, 100), 0.02);
  expect(ratio).toEqual({ mean: 0.5, low: null, high: null });
});

test("lowering a capacity to avoid overload does not make a difference significant", () => {
  const { mean, high } = capacityRatio(variantOf(80, 100, 100), variantOf(100, 100, 100), 0.02);
  expect(mean).toBe(0.8);
  expect(high).toBeGreaterThan(1);
});
