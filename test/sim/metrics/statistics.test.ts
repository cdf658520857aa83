import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  batchMeans,
  estimate,
  relativeDifference,
  TimeAverage,
  warmupEnd,
} from "../../../sim/metrics/statistics.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { exponential, normal } from "../../../sim/random/ziggurat.ts";

describe("estimate", () => {
  test("agrees with the tables of Student's t", () => {
    // The values -1 and 1 have a standard error of 1, so the bounds equal the quantile.
    expect(estimate([-1, 1]).high).toBeCloseTo(12.7062, 4);
    // t(4) = 2.776445; mean 3, variance 2.5.
    const { mean, low, high } = estimate([1, 2, 3, 4, 5]);
    expect(mean).toBe(3);
    expect(high).toBeCloseTo(3 + 2.776445 * Math.sqrt(0.5), 5);
    expect(low).toBeCloseTo(3 - 2.776445 * Math.sqrt(0.5), 5);
  });

  test("claims no precision with too few values", () => {
    expect(() => estimate([])).toThrow("an estimate needs at least one value");
    expect(estimate([7])).toEqual({ mean: 7, low: null, high: null });
    expect(estimate([7, 7, 7])).toEqual({ mean: 7, low: 7, high: 7 });
  });

  test("covers the true mean in 95 of 100 experiments", () => {
    const stream = streamFor(1, "coverage");
    let covered = 0;
    for (let i = 0; i < 4_000; i++) {
      const { low, high } = estimate(Array.from({ length: 5 }, () => 10 + 3 * normal(stream)));
      if (low! <= 10 && 10 <= high!) covered++;
    }
    expect(Math.abs(covered / 4_000 - 0.95)).toBeLessThan(0.012);
  });
});

describe("relativeDifference", () => {
  test("compares the means, and has no uncertainty if all pairs differ by the same fraction", () => {
    expect(relativeDifference([3, 1], [2, 2])).toMatchObject({ mean: 0 });
    expect(relativeDifference([3], [2])).toEqual({ mean: 0.5, low: null, high: null });
    const { mean, low, high } = relativeDifference([2, 4, 20], [1, 2, 10]);
    expect([mean, low, high]).toEqual([1, 1, 1]);
  });

  test("finds no difference between equal distributions in about 95 of 100 experiments", () => {
    const stream = streamFor(1, "equals");
    const tail = (): number[] => Array.from({ length: 30 }, () => Math.exp(0.5 * normal(stream)));
    let covered = 0;
    let sum = 0;
    for (let i = 0; i < 2_000; i++) {
      const { mean, low, high } = relativeDifference(tail(), tail());
      if (low! <= 0 && 0 <= high!) covered++;
      sum += mean;
    }
    expect(covered / 2_000).toBeGreaterThan(0.92);
    expect(Math.abs(sum / 2_000)).toBeLessThan(0.02);
  });
});

describe("batchMeans", () => {
  test("drops the first values if they do not fill a batch", () => {
    expect(batchMeans([100, 1, 3, 5, 7], 2)).toEqual([2, 6]);
    expect(batchMeans([1, 2, 3], 3)).toEqual([1, 2, 3]);
  });

  test("has the mean of the values it keeps", () => {
    fc.assert(
      fc.property(
        fc.array(fc.integer({ min: -1e6, max: 1e6 }), { minLength: 1, maxLength: 100 }),
        fc.nat(),
        (values, n) => {
          const batches = 1 + (n % values.length);
          const kept = values.slice(values.length % batches);
          const means = batchMeans(values, batches);
          expect(means.length).toBe(batches);
          expect(estimate(means).mean).toBeCloseTo(estimate(kept).mean, 6);
        },
      ),
    );
  });

  test("rejects an invalid number of batches", () => {
    expect(() => batchMeans([1], 2)).toThrow("too few for 2 batches");
    expect(() => batchMeans([1], 0)).toThrow("batches must be a positive integer; found 0");
  });
});

describe("TimeAverage", () => {
  test("weights values by their duration", () => {
    const queue = new TimeAverage(100);
    queue.change(200, 4);
    queue.change(300, 1);
    expect(queue.average(300)).toBe(2);
    expect(queue.average(500)).toBe((0 * 100 + 4 * 100 + 1 * 200) / 400);
  });

  test("is the current value if no time has passed, and rejects a time in the past", () => {
    expect(new TimeAverage(5, 3).average(5)).toBe(3);
    expect(() => new TimeAverage(5).change(4, 1)).toThrow("time went back from 5 to 4");
  });
});

describe("warmupEnd", () => {
  const noise = (length: number, seed: number) => {
    const stream = streamFor(seed, "noise");
    return Array.from({ length }, () => exponential(stream));
  };

  test("keeps nearly all of a series that is steady from the start", () => {
    for (let seed = 1; seed <= 20; seed++) expect(warmupEnd(noise(1_000, seed))).toBeLessThan(350);
    expect(warmupEnd(new Array<number>(100).fill(3))).toBe(0);
  });

  test("drops an initial transient", () => {
    for (let seed = 1; seed <= 20; seed++) {
      const series = noise(1_000, seed).map((x, i) => x + 20 * Math.exp(-i / 30));
      const end = warmupEnd(series)!;
      // After 90 values the bias is 1, the standard deviation of the noise.
      expect(end).toBeGreaterThanOrEqual(80);
      expect(end).toBeLessThanOrEqual(500);
    }
    expect(warmupEnd([...new Array<number>(30).fill(9), ...new Array<number>(100).fill(1)])).toBe(30);
  });

  test("drops at most half of a series, and draws no conclusion from a few values", () => {
    expect(warmupEnd(noise(1_000, 3).map((x, i) => x + i / 50))).toBe(500);
    expect(warmupEnd(noise(24, 1))).toBeNull();
  });
});
