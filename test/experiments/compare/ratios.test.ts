/** Checks the interval of a ratio on samples whose true ratio is known, and follows it into the report. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { precisionOf } from "../../../experiments/compare/comparison.ts";
import { summarise } from "../../../experiments/compare/summarise.ts";
import { assess } from "../../../experiments/run/health.ts";
import { comparedValues } from "../../../reports/charts/compared-values.ts";
import { findingSentences } from "../../../reports/documents/findings.ts";
import { metricTable, verdicts } from "../../../reports/documents/studies/comparison.ts";
import { relativeDifference } from "../../../sim/metrics/statistics.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { exponential, normal } from "../../../sim/random/ziggurat.ts";

const lognormal = (stream, sigma) => Math.exp(sigma * normal(stream) - (sigma * sigma) / 2);
const twice = (draw) => (stream) => [draw(stream), draw(stream)];

/** Each draws a pair of values that have the same mean. */
const PAIRS = {
  "little noise": twice((stream) => 1 + 0.02 * normal(stream)),
  skewed: twice((stream) => lognormal(stream, 0.8)),
  exponential: twice(exponential),
  "mostly shared noise": (stream) => {
    const shared = lognormal(stream, 0.4);
    return twice(() => shared * lognormal(stream, 0.05))(stream);
  },
  "one noisy variant": (stream) => [lognormal(stream, 0.3), lognormal(stream, 0.01)],
  "rare spikes": twice((stream) => (stream.below(5) === 0 ? 200 : 1) * lognormal(stream, 0.05)),
  "frequent zeros": twice((stream) => Math.min(1, stream.below(3)) * lognormal(stream, 0.2)),
};

test.each(Object.keys(PAIRS))("the interval covers ratios from 1 to 1,000 in both orders: %s", (shape) => {
  for (const length of [3, 5, 30]) {
    const stream = streamFor(length, shape);
    const trials = Array.from({ length: 2_000 }, (_, i) => 1_000 ** (i / 1_999)).flatMap((ratio) => {
      const pairs = Array.from({ length }, () => PAIRS[shape](stream));
      const [a, b] = [pairs.map(([each]) => ratio * each), pairs.map(([, each]) => each)];
      if (!a.some(Boolean) || !b.some(Boolean)) return [];
      const [up, down] = [relativeDifference(a, b), relativeDifference(b, a)];
      const covers = 1 + up.low <= ratio && ratio <= 1 + up.high;
      expect(1 + down.low <= 1 / ratio && 1 / ratio <= 1 + down.high).toBe(covers);
      return covers;
    });
    const coverage = trials.filter(Boolean).length / trials.length;
    expect(coverage).toBeGreaterThan(0.92);
    if (length === 30) expect(coverage).toBeLessThan(0.975);
  }
});

function comparing(...outagesMillis) {
  const metric = { operation: "job", metric: "outage" };
  const runOf = (millis) => ({
    digests: [],
    violationCounts: {},
    operations: [{ operation: "job", count: 999, failed: 0, unknown: 0, p50Nanos: 1, p99Nanos: 1 }],
    service: [{ operation: "job", faults: [], outageNanos: millis * 1e6 }],
  });
  const variants = summarise(
    outagesMillis.map((each) => each.map(runOf)),
    ["job", "job"],
    metric,
  ).map((each, i) => ({ ...each, variant: "ab"[i] }));
  const { precise } = precisionOf(variants, { precision: 0.2 });
  return JSON.parse(JSON.stringify({ metric, seeds: outagesMillis[0], variants, precise }));
}

test("the order of the variants changes neither the verdict nor a factor, and all views agree", () => {
  const sample = fc
    .tuple(
      fc.constantFrom(0, 1, 2, 9),
      fc.constantFrom(1, 90),
      fc.array(fc.nat(20), { minLength: 4, maxLength: 4 }),
    )
    .map(([scale, floor, noise]) => noise.map((each) => scale * (floor + each)));
  const property = fc.property(sample, sample, (a, b) => {
    const [forth, back] = [comparing(a, b), comparing(b, a)];
    const [first, second] = [verdicts(forth)[0], verdicts(back)[0]];
    expect(first).not.toMatch(/NaN|infinity|undefined|null/i);
    expect(forth.precise).toBe(back.precise);
    expect(/significant/.test(first)).toBe(/significant/.test(second));
    const factors = (text) => (text.includes(" times ") ? text.match(/\d[\d.,]*(?![\d%])/g) : undefined);
    expect(factors(first)).toEqual(factors(second));
    const row = metricTable(forth).rows[1];
    for (const factor of factors(first) ?? []) expect(row.slice(-2).join()).toContain(factor);
    const { text, interval } = row.at(-3);
    const { y, yHigh } = comparedValues(forth).rows[1];
    const mean = Number.parseFloat(text);
    const high = interval.startsWith("±")
      ? mean + Number(interval.slice(1))
      : Number(interval.split(" to ")[1]);
    if (mean > 0) expect(yHigh / y / (high / mean)).toBeCloseTo(1, 1);
  });
  fc.assert(property, { seed: 108, numRuns: 300 });
});

test("a variant without an outage gets an absolute difference", () => {
  expect(verdicts(comparing([0, 0, 0], [90, 100, 110]))[0]).toBe(
    'Job outage is 100.0 ms with "b" and 0 ns with "a" (95% CI of the difference +75.16 ms to +124.8 ms).',
  );
});

test("an overload describes all runs", () => {
  const served = (servedPerSecond) => ({ shortfall: { offeredPerSecond: 900, servedPerSecond } });
  const findings = assess([served(700), {}, served(300)]);
  expect(findingSentences([{ findings, where: "" }], ["overload"])[0]).toContain(
    "in 2 of 3 runs: it served 300.0 /s to 700.0 /s of the 900.0 /s",
  );
});
