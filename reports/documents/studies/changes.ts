/** Describes the difference between a variant's value and the first variant's, as a percentage or a factor. */

import type { ComparedValue } from "../../../experiments/compare/summarise.ts";
import type { Estimate } from "../../../experiments/result/result.ts";
import { estimate } from "../../../sim/metrics/statistics.ts";
import { formatFactor, formatTimes, isLargeChange } from "../../render/format.ts";
import { formatOf } from "../metrics.ts";

/** A difference from the first variant: relative, or absolute if that variant's value is 0. */
export interface Change {
  readonly estimate: Estimate;
  format(value: number): string;
}

/** Returns undefined for the first variant, and if the end of a run leaves either value incomplete. */
export function changeOf(compared: ComparedValue, reference: ComparedValue): Change | undefined {
  const { metric, difference, absoluteDifference } = compared;
  if ([compared, reference].some(({ isLowerBound, ofSurvivors }) => isLowerBound || ofSurvivors))
    return undefined;
  if (difference !== null) {
    return {
      estimate: withPositiveBound(difference, compared.values, reference.values),
      format: isLargeChange(difference.mean) || difference.low === -1 ? formatFactor : percent,
    };
  }
  const format = (value: number): string =>
    `${value < 0 ? "−" : "+"}${formatOf(metric).value(Math.abs(value))}`;
  return absoluteDifference && { estimate: absoluteDifference, format };
}

/**
 * A symmetric interval around a small factor can reach 0, which reads as "infinitely lower". The lower bound then
 * comes from the logarithms of the paired ratios.
 */
function withPositiveBound(
  difference: Estimate,
  values: readonly number[],
  reference: readonly number[],
): Estimate {
  if (difference.low !== -1 || isUnclear(difference)) return difference;
  const { mean, low } = estimate(values.map((value, i) => Math.log(value / reference[i]!)));
  const bound = (1 + difference.mean) * Math.exp(low! - mean) - 1;
  return Number.isFinite(bound) ? { ...difference, low: bound } : difference;
}

export const intervalOf = ({ estimate: { low, high }, format }: Change): string =>
  low === null || high === null ? "–" : `${format(low)} to ${format(high)}`;

export const isUnclear = ({ low, high }: Estimate): boolean =>
  low !== null && high !== null && low <= 0 && high >= 0;

/** Returns the suffix of a bar label, such as `, −52% · −55% to −49%` or ` · no significant difference`. */
export function differenceText(compared: ComparedValue, reference: ComparedValue): string {
  if (compared.isLowerBound) return ", not recovered";
  if (compared.ofSurvivors) return ", survivors only · service did not recover";
  const change = changeOf(compared, reference);
  if (change === undefined) return "";
  const { estimate, format } = change;
  if (isUnclear(estimate)) return " · no significant difference";
  return `, ${format(estimate.mean)}${estimate.low === null ? "" : ` · ${intervalOf(change)}`}`;
}

/**
 * Returns the words for a significant relative change, such as `52% lower`, `225 times lower` or `3.10 times as
 * high`, the conjunction that follows them, and the confidence interval if there is one.
 */
export function changeInWords({ mean, low, high }: Estimate): {
  readonly words: string;
  readonly conjunction: "than" | "as";
  readonly interval: string | undefined;
} {
  const isLarge = isLargeChange(mean);
  const times = (share: number): string =>
    share <= -1 ? "infinity" : formatTimes(mean > 0 ? 1 + share : 1 / (1 + share));
  const amount = isLarge ? times : size;
  const [near, far] = mean > 0 ? [low, high] : [high, low];
  const direction = mean < 0 ? "lower" : isLarge ? "as high" : "higher";
  return {
    words: `${amount(mean)}${isLarge ? " times" : ""} ${direction}`,
    conjunction: direction === "as high" ? "as" : "than",
    interval: near === null || far === null ? undefined : `${amount(near)} to ${amount(far)}`,
  };
}

function percent(share: number): string {
  const shown = size(share);
  return shown === "0.0%" ? shown : `${share < 0 ? "−" : "+"}${shown}`;
}

/** Formats the magnitude of a fraction as a percentage. */
export function size(share: number): string {
  const value = Math.abs(100 * share);
  // Rounding an interval's bound to 0 would contradict the statement that the difference is significant.
  if (value >= 1e-6 && value < 0.05) return `${value.toPrecision(1)}%`;
  return `${value.toFixed(value < 10 ? 1 : 0)}%`;
}
