/** Describes the difference between a variant's value and the first variant's, as a percentage or a factor. */

import type { ComparedValue } from "../../../experiments/compare/summarise.ts";
import type { Estimate } from "../../../experiments/result/result.ts";
import { isFaultMetric, type Metric } from "../../../scenarios/format/metrics.ts";
import { formatFactor, formatTimes, isLargeChange } from "../../render/format.ts";
import { formatOf } from "../metrics.ts";

/** A difference from the first variant. It is absolute if the runs determine no ratio, as when one value is 0. */
export interface Change {
  readonly kind: "percentage" | "factor" | "absolute";
  /** One end of a factor's interval may be open: -1 or infinity. */
  readonly estimate: Estimate;
  format(value: number): string;
}

/** Returns undefined for the first variant, and if the end of a run leaves either value incomplete. */
export function changeOf(compared: ComparedValue, reference: ComparedValue): Change | undefined {
  const { metric, difference, absoluteDifference } = compared;
  if ([compared, reference].some(({ isLowerBound, ofSurvivors }) => isLowerBound || ofSurvivors))
    return undefined;
  const format = (value: number): string =>
    `${value < 0 ? "−" : "+"}${formatOf(metric).value(Math.abs(value))}`;
  const absolute =
    absoluteDifference && ({ kind: "absolute", estimate: absoluteDifference, format } as const);
  if (difference === null) return absolute;
  const { mean, low } = difference;
  const estimate = { mean, low, high: low === null ? null : (difference.high ?? Infinity) };
  const isOpen = low === -1 || estimate.high === Infinity;
  if (absolute && (mean === -1 || (isOpen && isUnclear(estimate)))) return absolute;
  if (!isOpen && !isLargeChange(mean) && !(isFaultMetric(metric) && mean <= -0.5))
    return { kind: "percentage", estimate, format: percent };
  return { kind: "factor", estimate, format: factor };
}

const factor = (share: number): string =>
  share > -1 && share < 0 ? `1/${formatTimes(1 / (1 + share))}` : formatFactor(share);

export function intervalOf({ kind, estimate: { low, high }, format }: Change): string {
  if (low === null || high === null) return "–";
  if (high === Infinity) return `at least ${format(low)}`;
  return kind === "factor" && low === -1 ? `at most ${format(high)}` : `${format(low)} to ${format(high)}`;
}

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
export function changeInWords(
  { kind, estimate: { mean, low, high } }: Change,
  metric: Metric,
): {
  readonly words: string;
  readonly conjunction: "than" | "as";
  readonly interval: string | undefined;
} {
  const isFactor = kind === "factor";
  const amount = isFactor ? (share: number) => formatTimes(mean > 0 ? 1 + share : 1 / (1 + share)) : size;
  const [near, far] = mean > 0 ? [low, high] : [high, low];
  const [less, much] = metric === "outage" || metric === "recovery" ? ["shorter", "long"] : ["lower", "high"];
  const direction = mean < 0 ? less : isFactor ? `as ${much}` : `${much}er`;
  const between = (from: number, to: number): string =>
    to === -1 || to === Infinity ? `at least ${amount(from)}` : `${amount(from)} to ${amount(to)}`;
  return {
    words: `${amount(mean)}${isFactor ? " times" : ""} ${direction}`,
    conjunction: mean > 0 && isFactor ? "as" : "than",
    interval: near === null || far === null ? undefined : between(near, far),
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
