/**
 * Aggregates a fault's impact on each operation over all its occurrences. fault-summary.ts and
 * cost-tables.ts present the result.
 */

import type { Episode } from "../../../experiments/faults/episodes.ts";
import { finalStateOf, lastsToEnd, slowdownIn } from "../../../experiments/faults/service.ts";
import {
  affectedNanos,
  baselineOf,
  hasNotRecovered,
  type Impact,
  isAffected,
  lostNanosOf,
  outagesIn,
  partialOutageIn,
  unservedIn,
} from "../../../experiments/result/impact.ts";
import type { ServiceResult } from "../../../experiments/result/result.ts";
import { MAIN_LOSS_MIN } from "../../../experiments/run/health.ts";
import { mean, sum } from "../../../sim/metrics/sum.ts";
import type { Unavailability } from "./effect-text.ts";

/** A fault's impact on one affected operation. Durations are those of the worst occurrence. */
export interface Cost extends Unavailability {
  /** The throughput without the fault. */
  readonly baselinePerSecond: number;
  /** The duration of a total outage that would lose as much demand, for ranking. */
  readonly lostNanos: number;
  /**
   * The time until the operation was back to normal. "never" means that it had not recovered by the end of
   * the run. "unknown" means that the run ended while a temporary fault was still having its usual effect.
   * "lasting" means that the operation was only slower, under a fault that lasted to the end.
   */
  readonly recoveredNanos: number | "never" | "unknown" | "lasting";
  /** How long the operation was affected, for ranking. */
  readonly affectedNanos: number;
  readonly slowdown: ServiceResult["slowdown"];
  /** The unsuccessful operations beyond those of the baseline, summed over all occurrences. */
  readonly unserved: number;
}

/** Returns the impacts that have a baseline. Only results before 0.12.0 have others. */
export const comparableOf = (episodes: readonly Episode[]): Impact[] =>
  episodes
    .flatMap(({ operations }) => operations)
    .filter(({ baseline, before, loadChanged }) => baseline ?? (before?.completed && !loadChanged));

/** Whether operations were only slower at the end, under faults that were still active. */
export const isLastingSlowdown = (unrecovered: readonly Impact[], periods: Episode["periods"]): boolean =>
  periods.every(lastsToEnd) && unrecovered.every((each) => finalStateOf(each) === "slow");

function recoveredNanosOf(impacts: readonly Impact[], episodes: readonly Episode[]): Cost["recoveredNanos"] {
  const unrecovered = impacts.filter(hasNotRecovered);
  const periods = episodes.flatMap((each) => each.periods);
  if (unrecovered.length > 0) return isLastingSlowdown(unrecovered, periods) ? "lasting" : "never";
  const seen = impacts.filter(({ recovery }) => recovery.kind === "recovered");
  return seen.length === 0 ? "unknown" : Math.max(...seen.map(affectedNanos));
}

/** Returns the operations that a fault affected. The main one or else the worst one comes first. */
export function costsOf(episodes: readonly Episode[], main?: string): Cost[] {
  const byOperation = Map.groupBy(comparableOf(episodes).filter(isAffected), ({ operation }) => operation);
  const costs = [...byOperation].map(([operation, impacts]): Cost => {
    // Counts and totals describe one replication: the one that lost most.
    const [worst] = [...Map.groupBy(episodes, ({ periods }) => periods[0]!.replication).values()]
      .map((own) => comparableOf(own).filter((each) => each.operation === operation))
      .sort((a, b) => lostNanosIn(b) - lostNanosIn(a));
    const partial = partialOutageIn(worst!);
    return {
      operation,
      outages: outagesIn(worst!),
      ...(partial && { partial }),
      lostNanos: lostNanosIn(worst!),
      baselinePerSecond: meanOf(impacts.map((each) => baselineOf(each)?.throughputPerSecond)) ?? 0,
      outageNanos: Math.max(...impacts.map(({ outageNanos = 0 }) => outageNanos)),
      recoveredNanos: recoveredNanosOf(impacts, episodes),
      affectedNanos: Math.max(...impacts.map(affectedNanos)),
      slowdown: slowdownIn(impacts),
      unserved: sum(impacts.map(unservedIn)),
    };
  });
  const sorted = worstFirst(costs);
  const first = sorted.filter(
    (each) =>
      each.operation === main &&
      each.lostNanos >= MAIN_LOSS_MIN * Math.max(...costs.map(({ lostNanos }) => lostNanos)),
  );
  return [...new Set([...first, ...sorted])];
}

const lostNanosIn = (impacts: readonly Impact[]): number =>
  sum(
    impacts.map(({ losses, outageNanos = 0 }) => (losses === undefined ? outageNanos : lostNanosOf(losses))),
  );

/** An operation counts as equally affected if it was affected for this fraction of the worst one's time. */
const ALIKE_SHARE = 0.9;
/**
 * An equally affected operation is listed first if it is at least this many times as frequent as the worst
 * one.
 */
const RARER_BY = 2;

/**
 * Sorts by severity, but prefers the most frequent of equally affected operations. A rare operation appears
 * to have a longer outage only because its completions are further apart.
 */
function worstFirst(costs: readonly Cost[]): Cost[] {
  const badness = (cost: Cost): number => cost.lostNanos + cost.affectedNanos;
  const sorted = costs.toSorted((a, b) => badness(b) - badness(a));
  const [worst] = sorted;
  if (worst === undefined) return sorted;
  const isAlike = (cost: Cost): boolean =>
    badness(cost) >= ALIKE_SHARE * badness(worst) &&
    (cost.recoveredNanos === "never") === (worst.recoveredNanos === "never") &&
    cost.baselinePerSecond >= RARER_BY * worst.baselinePerSecond;
  const [first = worst] = sorted.filter(isAlike).sort((a, b) => b.baselinePerSecond - a.baselinePerSecond);
  return [first, ...sorted.filter((each) => each !== first)];
}

/**
 * Splits the operations without a visible impact into those known to be unaffected, those whose samples do not
 * exclude an effect, and those that no client requested after the fault.
 */
export function unaffectedOf(
  episodes: readonly Episode[],
): Record<"spared" | "unclear" | "inconclusive", string[]> {
  const found = { spared: [] as string[], unclear: [] as string[], inconclusive: [] as string[] };
  for (const [operation, impacts] of Map.groupBy(comparableOf(episodes), (each) => each.operation)) {
    if (impacts.some(isAffected)) continue;
    const seen = impacts.filter(({ recovery }) => recovery.kind === "recovered");
    const isUnclear = seen.some(({ unchanged }) => unchanged === false);
    found[seen.length === 0 ? "inconclusive" : isUnclear ? "unclear" : "spared"].push(operation);
  }
  return found;
}

type Values = readonly (number | null | undefined)[];

export function meanOf(values: Values): number | null {
  const known = values.filter((each) => typeof each === "number");
  return known.length === 0 ? null : mean(known);
}
