/** Formats times, rates, sizes, percentages and estimates with suitable units. */

import type { Estimate } from "../../experiments/result/result.ts";
import { formatCount } from "../../sim/counts.ts";

export { formatCount };

/** A display unit. The displayed number is the value divided by `size`. */
export interface Unit {
  readonly size: number;
  readonly symbol: string;
}

const NANOS_UNITS: readonly Unit[] = [
  { size: 1e9, symbol: "s" },
  { size: 1e6, symbol: "ms" },
  { size: 1e3, symbol: "us" },
  { size: 1, symbol: "ns" },
];
const PER_SECOND_UNITS: readonly Unit[] = [
  { size: 1e9, symbol: "G/s" },
  { size: 1e6, symbol: "M/s" },
  { size: 1e3, symbol: "k/s" },
  { size: 1, symbol: "/s" },
];
const BYTES_UNITS: readonly Unit[] = [
  { size: 1_024 ** 4, symbol: "TiB" },
  { size: 1_024 ** 3, symbol: "GiB" },
  { size: 1_024 ** 2, symbol: "MiB" },
  { size: 1_024, symbol: "KiB" },
  { size: 1, symbol: "B" },
];

/** Returns the largest unit in which the value is at least 1, or else the smallest unit. */
function fittingUnit(units: readonly Unit[], value: number): Unit {
  const magnitude = Math.abs(value);
  return units.find((unit) => magnitude >= unit.size) ?? units.at(-1)!;
}

const MINUTES: Unit = { size: 60e9, symbol: "min" };
const HOURS: Unit = { size: 3_600e9, symbol: "h" };

/** Minutes and hours start at 10 min and 3 h, so that an axis gets integer ticks. */
export function nanosUnit(nanos: number): Unit {
  if (Math.abs(nanos) >= 3 * HOURS.size) return HOURS;
  return Math.abs(nanos) >= 10 * MINUTES.size ? MINUTES : fittingUnit(NANOS_UNITS, nanos);
}
export const bytesUnit = (bytes: number): Unit => fittingUnit(BYTES_UNITS, bytes);
const perSecondUnit = (perSecond: number): Unit => fittingUnit(PER_SECOND_UNITS, perSecond);

/** Returns the number of decimals needed to show `digits` significant digits. */
function decimalsOf(shown: number, digits: number): number {
  if (shown === 0) return 0;
  return Math.max(0, digits - 1 - Math.floor(Math.log10(Math.abs(shown))));
}

function inUnit(value: number, unit: Unit, digits: number): string {
  const shown = value / unit.size;
  return `${shown.toFixed(decimalsIn(unit, shown, digits))} ${unit.symbol}`;
}

/** Nanoseconds and bytes are shown without decimals. */
function decimalsIn(unit: Unit, shown: number, digits: number): number {
  const smallest = unit.symbol === "ns" || unit.symbol === "B";
  return Math.min(smallest ? 0 : 3, decimalsOf(shown, digits));
}

/** Formats a measured time, such as `1.095 ms`. */
export const formatNanos = (nanos: number): string => inUnit(nanos, nanosUnit(nanos), 4);
/** Formats a configured duration without trailing zeros, such as `10 s` or `1.5 ms`. */
export function formatDuration(nanos: number): string {
  const unit = nanos > 0 && nanos % HOURS.size === 0 ? HOURS : nanosUnit(nanos);
  return `${Number((nanos / unit.size).toPrecision(unit.size < MINUTES.size ? 6 : 4))} ${unit.symbol}`;
}
/** Formats a rate, such as `46.13 k/s`. */
export const formatPerSecond = (perSecond: number): string => {
  const unit = perSecondUnit(perSecond);
  const shown = perSecond / unit.size;
  return `${shown.toFixed(decimalsOfRate(shown, 3))} ${unit.symbol}`;
};
/** Rates below 1/s get two significant digits, so that they do not round to zero. */
const decimalsOfRate = (shown: number, most: number): number =>
  Math.abs(shown) < 1 ? decimalsOf(shown, 2) : Math.min(most, decimalsOf(shown, 4));
/** Formats a size, such as `1.50 MiB`. */
export const formatBytes = (bytes: number): string => inUnit(bytes, bytesUnit(bytes), 3);
/** Formats a fraction as a percentage, such as `47.1%` or `−0.3%`. */
export function formatShare(share: number): string {
  const size = Math.abs(share * 100).toFixed(1);
  return `${share < 0 && size !== "0.0" ? "−" : ""}${size}%`;
}
/** Formats a fraction that may be tiny as a percentage with two significant digits or more: `0.043%`, `12.5%`. */
export const formatSmallShare = (share: number): string =>
  `${(100 * share).toFixed(percentDecimals(share))}%`;
const percentDecimals = (share: number): number => Math.max(1, decimalsOf(100 * share, 2));
/** Formats an availability with enough digits to show its distance from 100%: `52.0%`, `99.97%`. */
export const formatAvailability = (fraction: number): string =>
  fraction >= 1
    ? "100%"
    : `${(100 * fraction).toFixed(Math.max(1, -Math.floor(Math.log10(100 * (1 - fraction)))))}%`;
/** Formats a memory cost in GiB-seconds, without its unit: `12,345` or `0.250`. */
export const formatGibSeconds = (cost: number): string =>
  cost >= 100 ? formatCount(cost) : formatNumber(cost);
/** Whether a relative change reads better as a factor. As percentages, 1/200 and 1/2,000 are both −100%. */
export const isLargeChange = (share: number): boolean => share >= 1 || share <= -0.75;
/** Formats how many times larger one value is than another, such as `2.25` or `1,230`. */
export const formatTimes = (times: number): string =>
  times >= 100 ? formatCount(Number(times.toPrecision(3))) : formatNumber(Number(times.toPrecision(3)));
/** Formats a relative change as a factor, such as `2.25×` or `1/225`. */
export function formatFactor(share: number): string {
  if (share <= -1) return "0×";
  return share < 0 && isLargeChange(share)
    ? `1/${formatTimes(1 / (1 + share))}`
    : `${formatTimes(1 + share)}×`;
}
/** Formats a relative change as a signed percentage such as `+7.5%`, or as a factor if it is large. */
export const formatDifference = (share: number): string =>
  isLargeChange(share) ? formatFactor(share) : `${share >= 0 ? "+" : ""}${formatShare(share)}`;
/** Formats a unitless number, such as a queue length, with three significant digits. */
export const formatNumber = (value: number): string => value.toFixed(Math.min(3, decimalsOf(value, 3)));

/** A formatted estimate: its mean and its confidence interval, in the same unit. */
export interface ShownEstimate {
  readonly mean: string;
  /**
   * A half-width such as `±0.012`, a range such as `1.75 to 38.7` if the interval is asymmetric, or
   * `too noisy`. Null for a single replication.
   */
  readonly interval: string | null;
}

/** An interval is shown as a half-width if its two sides differ by at most this fraction of the half-width. */
const ASYMMETRY_MAX = 0.2;
/** An interval that extends beyond this multiple of the estimate carries no information. */
const INTERVAL_FACTOR_MAX = 100;

/**
 * Returns the interval to show for a quantity that cannot be negative. A symmetric interval that reaches zero is
 * recomputed on a logarithmic scale (the delta method). Returns undefined if there is no informative interval.
 */
export function positiveInterval({
  mean,
  low,
  high,
}: Estimate): { readonly low: number; readonly high: number } | undefined {
  if (low === null || high === null) return undefined;
  if (mean <= 0) return { low, high };
  const factor = low > 0 ? high / mean : Math.exp(high / mean - 1);
  if (factor > INTERVAL_FACTOR_MAX) return undefined;
  return low > 0 ? { low, high } : { low: mean / factor, high: mean * factor };
}

/** Returns an estimate with the interval that tables show for it, so that a chart draws the same one. */
export const withShownInterval = (estimate: Estimate): Estimate => ({
  mean: estimate.mean,
  low: null,
  high: null,
  ...positiveInterval(estimate),
});

export const isTooNoisy = (estimate: Estimate | undefined): boolean =>
  estimate !== undefined && estimate.low !== null && positiveInterval(estimate) === undefined;

function shownEstimate(estimate: Estimate, unit: Unit, decimals: number): ShownEstimate {
  const suffix = unit.symbol === "" || unit.symbol === "%" ? unit.symbol : ` ${unit.symbol}`;
  const mean = `${(estimate.mean / unit.size).toFixed(decimals)}${suffix}`;
  if (estimate.low === null || estimate.high === null) return { mean, interval: null };
  const bounds = positiveInterval(estimate);
  if (bounds === undefined) return { mean, interval: "too noisy" };
  const { low, high } = bounds;
  const halfWidth = (high - low) / 2;
  const isSymmetric = Math.abs(high + low - 2 * estimate.mean) <= ASYMMETRY_MAX * halfWidth;
  const shownHalfWidth = (halfWidth / unit.size).toFixed(decimals);
  if (isSymmetric || Number(shownHalfWidth) === 0) return { mean, interval: `±${shownHalfWidth}` };
  const bound = (value: number): string => value.toFixed(decimalsOf(value, value < 1 ? 2 : 3));
  // A fraction cannot exceed 100%.
  const top = Math.min(high / unit.size, unit.symbol === "%" ? 100 : Infinity);
  return { mean, interval: `${bound(low / unit.size)} to ${bound(top)}` };
}

export function estimateNanos(estimate: Estimate): ShownEstimate {
  const unit = nanosUnit(estimate.mean);
  return shownEstimate(estimate, unit, decimalsIn(unit, estimate.mean / unit.size, 4));
}

/** Stands for a percentile that has too few samples. A table that contains it gets the note. */
export const TOO_FEW = "too few";
export const TOO_FEW_NOTE =
  "too few: not enough samples for this percentile. Increase duration or replications.";

/** Formats the result of `latencyOf` for an operation with `count` samples. */
export const estimateLatency = (estimate: Estimate | undefined, count: number): ShownEstimate =>
  estimate === undefined ? { mean: count === 0 ? "–" : TOO_FEW, interval: null } : estimateNanos(estimate);

export function estimatePerSecond(estimate: Estimate): ShownEstimate {
  const unit = perSecondUnit(estimate.mean);
  return shownEstimate(estimate, unit, decimalsOfRate(estimate.mean / unit.size, 2));
}

export const estimateShare = (estimate: Estimate): ShownEstimate =>
  shownEstimate(estimate, { size: 0.01, symbol: "%" }, 1);

export const estimateSmallShare = (estimate: Estimate): ShownEstimate =>
  shownEstimate(estimate, { size: 0.01, symbol: "%" }, percentDecimals(estimate.mean));

export function estimateGibSeconds(estimate: Estimate): ShownEstimate {
  const { interval } = estimateNumber(estimate);
  return {
    mean: formatGibSeconds(estimate.mean),
    interval: interval?.replaceAll(/(?<![.\d])\d{4,}/g, (digits) => formatCount(Number(digits))) ?? null,
  };
}

export const estimateNumber = (estimate: Estimate): ShownEstimate =>
  shownEstimate(estimate, { size: 1, symbol: "" }, Math.min(3, decimalsOf(estimate.mean, 3)));

/** Joins a mean and its interval, as in `1.095 ms ±0.012`. */
export const onOneLine = (shown: ShownEstimate): string =>
  shown.interval === null
    ? shown.mean
    : `${shown.mean} ${shown.interval.startsWith("±") ? shown.interval : `(${shown.interval})`}`;

/** Formats a setting's value in scenario syntax. */
export const formatSetting = (value: unknown): string =>
  typeof value === "string" ? value : JSON.stringify(value);

/** Joins phrases as in `a, b and c`. */
export const listed = (parts: readonly string[]): string =>
  parts.length < 2 ? parts.join("") : `${parts.slice(0, -1).join(", ")} and ${parts.at(-1)}`;
