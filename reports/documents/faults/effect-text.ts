/** The words for outages and slowdowns. The summary, each fault's sentence and `bokisim play` share them. */

import { CHANGE_MIN } from "../../../experiments/result/impact.ts";
import type { ServiceResult } from "../../../experiments/result/result.ts";
import type { WindowChange } from "../../../experiments/result/windows.ts";
import { nounOf } from "../../../experiments/run/warnings.ts";
import { worseFigures } from "../../../experiments/windows/changes.ts";
import { formatCount, formatNanos, formatPerSecond, listed } from "../../render/format.ts";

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

export const FIGURE_NAMES = { throughput: "throughput", p50: "median", p99: "p99", max: "maximum" } as const;

/** Returns a clause such as `its median rose from 1.600 ms to 6.440 ms`, with the figures of the table of windows. */
export function changeClause({
  kind,
  figures,
  slow,
}: Pick<WindowChange, "kind" | "figures" | "slow">): string {
  const parts = figures.map(({ metric, baseline, value }) => {
    const [verb, format] = metric === "throughput" ? ["fell", formatPerSecond] : ["rose", formatNanos];
    return `its ${FIGURE_NAMES[metric]} ${verb} from ${format(baseline)} to ${format(value)}`;
  });
  // The percentiles do not show whether 2% or 49% of the operations were slow.
  const share =
    slow !== undefined && slow.share >= 0.02 && slow.share < 0.5
      ? ` (${percentOf(slow.share)} of the operations were slow, with a median of ${formatNanos(slow.p50Nanos)})`
      : "";
  const when = { during: "", after: "once the fault had ended, ", resumed: "after the outage, " }[kind];
  return `${when}${listed(parts)}${share}`;
}

/**
 * Returns a colon and the clause for a change, or nothing if there was none. Runs in progress and stored studies of
 * earlier versions have no windows, so their `change` is undefined, and the figures of the slowdown replace it.
 */
export function changeSuffix(
  change: WindowChange | null | undefined,
  slowdown: ServiceResult["slowdown"],
): string {
  if (change) return `: ${changeClause(change)}`;
  if (change === null || slowdown === undefined) return "";
  const figures = worseFigures(
    { p50Nanos: slowdown.baselineP50Nanos ?? null, p99Nanos: slowdown.baselineP99Nanos },
    { p50Nanos: slowdown.degradedP50Nanos ?? null, p99Nanos: slowdown.degradedP99Nanos },
  );
  if (figures.length > 0) return `: ${changeClause({ kind: "during", figures })}`;
  return slowdown.degradedMaxNanos ? `: its maximum was ${formatNanos(slowdown.degradedMaxNanos)}` : "";
}
