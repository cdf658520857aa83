/** The words for outages and slowdowns. The summary, each fault's sentence and `bokisim play` share them. */

import { CHANGE_MIN, TAIL_CHANGE_MIN } from "../../../experiments/result/impact.ts";
import type { ServiceResult } from "../../../experiments/result/result.ts";
import { nounOf } from "../../../experiments/run/warnings.ts";
import { formatCount, formatNanos } from "../../render/format.ts";

export type Unavailability = Pick<ServiceResult, "operation" | "outageNanos" | "outages" | "partial">;

/** Formats a fraction as an integer percentage, without rounding a partial outage to none or a total one. */
export const percentOf = (share: number): string =>
  share < 0.005 ? "<1%" : share >= 0.995 ? ">99%" : `${Math.round(100 * share)}%`;

function durationText(count: number, totalNanos: number, longestNanos?: number): string {
  if (count === 1) return `for ${formatNanos(totalNanos)}`;
  const each = longestNanos === undefined ? "" : ` (up to ${formatNanos(longestNanos)} each)`;
  return `${formatCount(count)} times${each}, for ${formatNanos(totalNanos)} in total`;
}

/**
 * Returns a clause for the total outages and one for the partial ones, the costlier first, such as `append was
 * unavailable for 1.000 s` and `58% of the appends were blocked for 1.001 s`.
 */
export function outageClauses({ operation, outageNanos, outages, partial }: Unavailability): string[] {
  // Whatever adds less than 10% to the longest outage is left to the tables.
  const negligibleNanos = CHANGE_MIN * outageNanos;
  const isSingle = outages === undefined || outages.totalNanos - outageNanos <= negligibleNanos;
  const { count, totalNanos } = isSingle ? { count: 1, totalNanos: outageNanos } : outages;
  const total =
    outageNanos > 0 ? [`${operation} was unavailable ${durationText(count, totalNanos, outageNanos)}`] : [];
  if (partial === undefined || partial.share * partial.totalNanos < negligibleNanos) return total;
  const [percent, duration] = [percentOf(partial.share), durationText(partial.count, partial.totalNanos)];
  const clause = {
    blocked: `${percent} of the ${nounOf(operation)} were blocked ${duration}`,
    failed: `${percent} of the ${nounOf(operation)} failed or got no response ${duration}`,
    reduced: `${operation} lost ${percent} of its throughput ${duration}`,
  }[partial.kind];
  return partial.share * partial.totalNanos > totalNanos ? [clause, ...total] : [...total, clause];
}

type Slowdown = NonNullable<ServiceResult["slowdown"]>;

const hasRisen = (from = 0, to = 0): boolean => to > 0 && to >= (1 + CHANGE_MIN) * from;
export const hasMedianRisen = ({ baselineP50Nanos, degradedP50Nanos }: Slowdown): boolean =>
  hasRisen(baselineP50Nanos, degradedP50Nanos);

/** Returns a clause such as `its median rose from 1.600 ms to 6.440 ms`, with the p99 if that rose too. */
export function slowdownClause(slowdown: Slowdown): string {
  const { baselineP50Nanos, degradedP50Nanos, baselineP99Nanos, degradedP99Nanos } = slowdown;
  const range = (from: number, to: number): string => `from ${formatNanos(from)} to ${formatNanos(to)}`;
  const tail = range(baselineP99Nanos, degradedP99Nanos);
  if (!hasMedianRisen(slowdown)) {
    // A few operations that waited very long move no percentile.
    const { degradedMaxNanos: maxNanos } = slowdown;
    return maxNanos === undefined || degradedP99Nanos >= (1 + TAIL_CHANGE_MIN) * baselineP99Nanos
      ? `its p99 rose ${tail}`
      : `a few operations took up to ${formatNanos(maxNanos)}, against a usual p99 of ${formatNanos(baselineP99Nanos)}`;
  }
  const also = hasRisen(baselineP99Nanos, degradedP99Nanos) ? `, and its p99 ${tail}` : "";
  return `its median rose ${range(baselineP50Nanos!, degradedP50Nanos!)}${also}`;
}
