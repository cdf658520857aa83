/**
 * Output analysis: confidence intervals, batch means, time averages and warm-up detection (Law, Simulation
 * Modeling and Analysis, chapter 9).
 */

import { studentt } from "jstat";
import { exp, log } from "../random/deterministic-math.ts";
import type { Nanos } from "../units.ts";

/** A mean with its 95% confidence interval. The bounds are null if there is only one value. */
export interface Estimate {
  readonly mean: number;
  readonly low: number | null;
  readonly high: number | null;
}

/**
 * Returns the mean of independent values, such as replications or batch means, with its 95% Student's t
 * interval.
 */
export function estimate(values: readonly number[]): Estimate {
  const count = values.length;
  if (count === 0) throw new RangeError("an estimate needs at least one value");
  const mean = meanOfValues(values);
  if (count === 1) return { mean, low: null, high: null };
  const halfWidth = studentQuantile(count - 1) * Math.sqrt(sampleVariance(values, mean) / count);
  return { mean, low: mean - halfWidth, high: mean + halfWidth };
}

/**
 * Returns the 95% interval of a positive statistic, such as a percentile, from at least two independent sections
 * of the samples. `pooled` is the statistic over all samples, and `sections` has the statistic of each section.
 * `complements` has, for each section, the statistic over all other sections. The logarithmic scale keeps the
 * bounds positive.
 *
 * The variance is the larger of two estimates (Asmussen and Glynn, Stochastic Simulation, chapter III).
 * Sectioning is stable, but too small if most sections are too short to reach the tail. The jackknife remains
 * valid there, but is erratic for percentiles.
 */
export function sectioningInterval(
  pooled: number,
  sections: readonly number[],
  complements: readonly number[],
): { readonly low: number; readonly high: number } {
  const count = sections.length;
  if (count < 2) throw new RangeError("sectioning needs at least two sections");
  const spread = (values: readonly number[]): number => sampleVariance(values.map(log), log(pooled));
  const variance = Math.max(spread(sections), (count - 1) * (count - 1) * spread(complements)) / count;
  const factor = exp(studentQuantile(count - 1) * Math.sqrt(variance));
  return { low: pooled / factor, high: pooled * factor };
}

/**
 * Returns the relative difference between the means of paired, non-negative samples. The mean of the pairs' ratios
 * would be biased upwards, so two equal but noisy systems would appear to differ.
 *
 * The interval is Fieller's (1954): it holds the ratios r for which a paired t-test accepts that `values` equal r
 * times `reference`. Swapping the samples therefore inverts it. If the reference's own interval includes zero,
 * `high` is infinite.
 */
export function relativeDifference(values: readonly number[], reference: readonly number[]): Estimate {
  const mean = meanOfValues(values) / meanOfValues(reference) - 1;
  if (values.length === 1) return { mean, low: null, high: null };
  if (mean === -1) return { mean, low: -1, high: estimate(reference).low! > 0 ? -1 : Infinity };
  return { mean, low: 1 / ratioMax(reference, values) - 1, high: ratioMax(values, reference) - 1 };
}

/** Returns the upper end of Fieller's interval. Both samples are scaled to a mean of 1, which avoids cancellation. */
function ratioMax(values: readonly number[], reference: readonly number[]): number {
  const [own, base] = [meanOfValues(values), meanOfValues(reference)];
  const deviations = reference.map((each) => each / base - 1);
  const residuals = values.map((each, i) => each / own - reference[i]! / base);
  const t = studentQuantile(values.length - 1);
  const scaledCovariance = (a: readonly number[], b: readonly number[]): number =>
    (t * t * meanOfValues(a.map((each, i) => each * b[i]!))) / (values.length - 1);
  const noise = scaledCovariance(residuals, residuals);
  // Pairs that all have the same ratio determine it, however much they differ from each other.
  if (noise === 0 && (own === base || !reference.includes(0))) return own / base;
  const signal = 1 - scaledCovariance(deviations, deviations);
  if (signal <= 0) return Infinity;
  const shift = scaledCovariance(residuals, deviations);
  return (own / base) * (1 + (Math.sqrt(shift * shift + signal * noise) - shift) / signal);
}

/**
 * Returns the 0.975 quantile of Student's t. jstat is accurate to 8 digits but uses `Math.log`. Rounding to 6
 * digits makes the result independent of the JavaScript engine.
 */
function studentQuantile(degreesOfFreedom: number): number {
  return Number(studentt.inv(0.975, degreesOfFreedom).toPrecision(6));
}

/**
 * Returns the means of equal consecutive batches of an autocorrelated series. Long batches are nearly
 * independent, so `estimate` applies to their means. Leftover values are dropped from the start, where the
 * series is furthest from steady state.
 */
export function batchMeans(values: readonly number[], batches: number): number[] {
  if (!(Number.isInteger(batches) && batches >= 1)) {
    throw new RangeError(`batches must be a positive integer; found ${batches}`);
  }
  const size = Math.floor(values.length / batches);
  if (size === 0) throw new RangeError(`${values.length} values are too few for ${batches} batches`);
  const start = values.length - size * batches;
  return Array.from({ length: batches }, (_, i) =>
    meanOfValues(values.slice(start + i * size, start + (i + 1) * size)),
  );
}

/** The time-weighted average of a piecewise constant quantity, such as a queue length. */
export class TimeAverage {
  private readonly startNanos: Nanos;
  private sinceNanos: Nanos;
  private value: number;
  private area = 0;

  constructor(startNanos: Nanos = 0, value = 0) {
    this.startNanos = startNanos;
    this.sinceNanos = startNanos;
    this.value = value;
  }

  /** Records a new value from `nowNanos` on. Times must not decrease. */
  change(nowNanos: Nanos, value: number): void {
    if (nowNanos < this.sinceNanos)
      throw new RangeError(`time went back from ${this.sinceNanos} to ${nowNanos}`);
    this.area += this.value * (nowNanos - this.sinceNanos);
    this.sinceNanos = nowNanos;
    this.value = value;
  }

  /**
   * Returns the average up to `nowNanos`, which must not precede the last change. If no time has passed,
   * returns the value.
   */
  average(nowNanos: Nanos): number {
    const elapsed = nowNanos - this.startNanos;
    return elapsed === 0 ? this.value : (this.area + this.value * (nowNanos - this.sinceNanos)) / elapsed;
  }
}

/**
 * Finds the end of a series' warm-up with MSER-5 (White 1997): the truncation point, in steps of five and
 * within the first half, that minimises the standard error of the mean. Returns the index of the first value
 * to keep, or null for fewer than 25 values. It assumes that the series reaches steady state, and does not
 * test that.
 */
export function warmupEnd(series: readonly number[]): number | null {
  const groups = Math.floor(series.length / MSER_GROUP);
  if (groups < MSER_TAIL_GROUPS_MIN) return null;
  const means = Array.from({ length: groups }, (_, i) =>
    meanOfValues(series.slice(i * MSER_GROUP, (i + 1) * MSER_GROUP)),
  );
  let best = 0;
  let smallest = Infinity;
  // Iterate from the end with Welford's algorithm, which avoids cancellation.
  let mean = 0;
  let squares = 0;
  for (let start = groups - 1; start >= 0; start--) {
    const kept = groups - start;
    const deviation = means[start]! - mean;
    mean += deviation / kept;
    squares += deviation * (means[start]! - mean);
    const errorSquared = squares / (kept * kept);
    // A tail of only a few groups can have a tiny error by coincidence.
    if (kept >= MSER_TAIL_GROUPS_MIN && start <= groups / 2 && errorSquared <= smallest) {
      smallest = errorSquared;
      best = start;
    }
  }
  return best * MSER_GROUP;
}
const MSER_GROUP = 5;
const MSER_TAIL_GROUPS_MIN = 5;

function meanOfValues(values: readonly number[]): number {
  let sum = 0;
  for (const value of values) sum += value;
  return sum / values.length;
}

function sampleVariance(values: readonly number[], mean: number): number {
  let squares = 0;
  for (const value of values) squares += (value - mean) * (value - mean);
  return squares / (values.length - 1);
}
