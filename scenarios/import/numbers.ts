/** Summarizes recorded values as the rounded times, distributions and shares of a hand-written file. */

import { mean, sum } from "../../sim/metrics/sum.ts";

/** Times whose range is within this fraction of their median are written as a constant. */
const CONSTANT_SPREAD_MAX = 0.05;
/** A percentile is written only if at least this many samples lie beyond it. */
const SAMPLES_BEYOND_MIN = 1;
const LOGNORMAL_SAMPLES_MIN = 200;
/** A lognormal, or the interpolation that replaces a quantile, may be off by this fraction. */
const FIT_ERROR_MAX = 0.1;
/** Quantiles of the standard normal distribution, at which a lognormal fit is checked. */
const NORMAL = [
  [0.1, -1.2816],
  [0.25, -0.6745],
  [0.75, 0.6745],
  [0.9, 1.2816],
] as const;
const NORMAL_P99 = 2.3263;
/** The mean determines a service's utilization, so it has to be much closer than a percentile. */
const MEAN_ERROR_MAX = 0.01;
/** Limits the mean distance between the samples and the written quantiles, relative to the mean. */
const AREA_ERROR_MAX = 0.04;
const REFINED_SAMPLES_MIN = 20;
const POINTS_MAX = 16;

export const ascending = (values: readonly number[]): number[] => values.toSorted((a, b) => a - b);

/** Interpolates linearly between the sorted values. */
export function quantile(sorted: ArrayLike<number>, probability: number): number {
  const at = probability * (sorted.length - 1);
  const low = sorted[Math.floor(at)]!;
  return low + (at - Math.floor(at)) * (sorted[Math.ceil(at)]! - low);
}

export interface Interval {
  readonly start: number;
  readonly end: number;
}

/** Returns the length of the union of the intervals. */
export function coveredNanos(intervals: readonly Interval[]): number {
  let [total, reached] = [0, -Infinity];
  for (const { start, end } of intervals.toSorted((a, b) => a.start - b.start)) {
    total += Math.max(0, end - Math.max(start, reached));
    reached = Math.max(reached, end);
  }
  return total;
}

export const rateText = (perSecond: number): string => `${Number(perSecond.toPrecision(3))}/s`;

/** Rounds to three significant digits, and to whole microseconds. */
export function timeText(nanos: number): string {
  const micros = Number(Math.round(nanos / 1e3).toPrecision(3));
  return micros >= 1e6 ? `${micros / 1e6}s` : micros >= 1e3 ? `${micros / 1e3}ms` : `${micros}us`;
}

/** Returns a constant, a lognormal distribution if one fits, or else as many quantiles as the samples support. */
export function distributionText(nanos: readonly number[]): string {
  const sorted = ascending(nanos);
  const at = (probability: number): number => quantile(sorted, probability);
  if (at(1) - at(0) <= Math.max(1e3, CONSTANT_SPREAD_MAX * at(0.5))) return timeText(at(0.5));
  const sigma = Math.log(at(0.99) / at(0.5)) / NORMAL_P99;
  const fits = NORMAL.every(
    ([probability, z]) => Math.abs((at(0.5) * Math.exp(sigma * z)) / at(probability) - 1) <= FIT_ERROR_MAX,
  );
  const meanError = (at(0.5) * Math.exp(sigma ** 2 / 2)) / mean(sorted) - 1;
  const [p50, p99] = [timeText(at(0.5)), timeText(at(0.99))];
  if (
    sorted.length >= LOGNORMAL_SAMPLES_MIN &&
    at(0.5) >= 1e3 &&
    p50 !== p99 &&
    fits &&
    Math.abs(meanError) <= MEAN_ERROR_MAX
  )
    return `{ lognormal: { p50: ${p50}, p99: ${p99} } }`;
  return quantilesText(sorted, timeText);
}

/** Returns the distribution of a variable. Half a unit is added, because variables are rounded down. */
export const variableText = (values: readonly number[]): string =>
  quantilesText(ascending(values), (value) => String(Number((value + 0.5).toPrecision(3))));

function quantilesText(sorted: readonly number[], valueText: (value: number) => string): string {
  const at = (probability: number): number => quantile(sorted, probability);
  const supported = [0, 25, 50, 75, 90, 95, 99, 99.9, 100].filter(
    (percent) =>
      percent % 50 === 0 || Math.min(percent, 100 - percent) * sorted.length >= 100 * SAMPLES_BEYOND_MIN,
  );
  const kept: number[] = [];
  for (const [i, percent] of supported.entries()) {
    const [low = 0, high = 100] = [kept.at(-1), supported[i + 1]];
    const interpolated = at(low / 100) + ((at(high / 100) - at(low / 100)) * (percent - low)) / (high - low);
    if (percent % 50 === 0 || Math.abs(interpolated / at(percent / 100) - 1) > FIT_ERROR_MAX)
      kept.push(percent);
  }
  while (sorted.length >= REFINED_SAMPLES_MIN && kept.length < POINTS_MAX) {
    const missing = missingPercent(sorted, kept);
    if (missing === undefined) break;
    kept.splice(
      kept.findIndex((percent) => percent > missing),
      0,
      missing,
    );
  }
  const points = kept.map((percent) => `${percent}%: ${valueText(at(percent / 100))}`);
  return `{ quantiles: { ${points.join(", ")} } }`;
}

/**
 * Returns the percentile to add where interpolation is worst, as between a fast and a slow group or before an
 * outlier. Returns undefined if the given percentiles describe the samples well.
 */
function missingPercent(sorted: readonly number[], percents: readonly number[]): number | undefined {
  const at = (perMille: number): number => quantile(sorted, perMille / 1_000);
  const segments = percents.slice(1).map((percent, i) => {
    const [low, high] = [Math.round(10 * percents[i]!), Math.round(10 * percent)];
    const errors = Array.from(
      { length: high - low },
      (_, step) => at(low) + ((at(high) - at(low)) * step) / (high - low) - at(low + step),
    );
    const sizes = errors.map(Math.abs);
    return { bias: sum(errors), area: sum(sizes), worst: (low + sizes.indexOf(Math.max(...sizes))) / 10 };
  });
  const total = 1_000 * mean(sorted);
  const isClose =
    Math.abs(sum(segments.map(({ bias }) => bias))) <= MEAN_ERROR_MAX * total &&
    sum(segments.map(({ area }) => area)) <= AREA_ERROR_MAX * total;
  return isClose ? undefined : segments.reduce((a, b) => (b.area > a.area ? b : a)).worst;
}

/** Rounds to 0.1%, or more finely if the share would otherwise become 0% or 100%. */
export function shareText(share: number): string {
  const rarer = Math.min(share, 1 - share) * 100;
  const decimals = rarer >= 1 || rarer === 0 ? 1 : Math.min(6, 1 - Math.floor(Math.log10(rarer)));
  return `${Number((share * 100).toFixed(decimals))}%`;
}

const WEIGHTED_VALUES_MAX = 8;

/** Returns the distribution of a loop's rounds. */
export function countsText(counts: readonly number[]): string {
  const sorted = ascending(counts);
  const groups = [...Map.groupBy(sorted, (count) => count)];
  if (groups.length <= WEIGHTED_VALUES_MAX)
    return `{ weighted: { ${groups.map(([count, all]) => `${count}: ${shareText(all.length / counts.length)}`).join(", ")} } }`;
  // Variables are rounded down, so each count stands for the interval up to the next integer.
  const points = [0, 25, 50, 75, 90, 100].map(
    (percent) => `${percent}%: ${Math.round(quantile(sorted, percent / 100) + percent / 100)}`,
  );
  return `{ quantiles: { ${points.join(", ")} } }`;
}

/** The critical value of the Kolmogorov-Smirnov test at a level of 0.1%. */
const KS_CRITICAL = 1.95;

/** The Kolmogorov-Smirnov test of two sorted samples. */
export function distributionsDiffer(a: readonly number[], b: readonly number[]): boolean {
  let largest = 0;
  for (let i = 0, j = 0; i < a.length && j < b.length;) {
    const value = Math.min(a[i]!, b[j]!);
    while (a[i] === value) i++;
    while (b[j] === value) j++;
    largest = Math.max(largest, Math.abs(i / a.length - j / b.length));
  }
  return largest > KS_CRITICAL * Math.sqrt(1 / a.length + 1 / b.length);
}
