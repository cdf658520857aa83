/**
 * Aggregates a fault's impact on each operation over all its occurrences. fault-summary.ts presents the
 * result.
 */

import type { Episode } from "../../../experiments/faults/episodes.ts";
import {
  affectedNanos,
  baselineOf,
  degradedP99Of,
  hasNotRecovered,
  type Impact,
  isAffected,
  type Unserved,
} from "../../../experiments/faults/impact.ts";
import { mean, sum } from "../../../sim/metrics/sum.ts";
import { groupBy } from "../../../sim/structures/group-by.ts";

/** A fault's impact on one affected operation. Durations are those of the worst occurrence. */
export interface Cost {
  readonly operation: string;
  /** The throughput without the fault. */
  readonly baselinePerSecond: number;
  /** The longest outage, or 0 if there was none. */
  readonly outageNanos: number;
  /**
   * The time until the operation was back to normal. "never" means that it had not recovered by the end of
   * the run. "unknown" means that the run ended while a temporary fault was still having its usual effect.
   */
  readonly recoveredNanos: number | "never" | "unknown";
  /** How long the operation was affected, for ranking. */
  readonly affectedNanos: number;
  /** The p99 without the fault, and while the operation was affected. */
  readonly baselineP99Nanos: number | null;
  readonly degradedP99Nanos: number | null;
  /** Whether latencies rose. */
  readonly wasSlow: boolean;
  /** Totals over all occurrences. */
  readonly unserved: Required<Pick<Unserved, "failed" | "unknown" | "unanswered" | "killed" | "usual">>;
}

/** Returns the impacts that have a baseline. Only results before 0.12.0 have others. */
export const comparableOf = (episodes: readonly Episode[]): Impact[] =>
  episodes
    .flatMap(({ operations }) => operations)
    .filter(({ baseline, before, loadChanged }) => baseline ?? (before?.completed && !loadChanged));

function recoveredNanosOf(impacts: readonly Impact[]): Cost["recoveredNanos"] {
  if (impacts.some(hasNotRecovered)) return "never";
  const seen = impacts.filter(({ recovery }) => recovery.kind === "recovered");
  return seen.length === 0 ? "unknown" : Math.max(...seen.map(affectedNanos));
}

export const unservedCount = ({ unserved }: Cost): number =>
  unserved.failed + unserved.unknown + unserved.unanswered;

/** Returns an operation's p99 without a fault: the median over all occurrences of the fault. */
export const baselineP99Of = (impacts: readonly Impact[]): number | null =>
  medianOf(impacts.map((each) => each.slow?.usualP99Nanos ?? baselineOf(each)?.p99Nanos));

/** Returns the operations that a fault affected, worst first. */
export function costsOf(episodes: readonly Episode[]): Cost[] {
  const all = episodes.flatMap(({ operations }) => operations);
  const byOperation = groupBy(comparableOf(episodes).filter(isAffected), ({ operation }) => operation);
  const costs = [...byOperation].map(([operation, impacts]): Cost => {
    const totalOf = (what: keyof Cost["unserved"]): number =>
      sum(impacts.map(({ unserved }) => unserved?.[what] ?? 0));
    const degraded = impacts.flatMap((each) => degradedP99Of(each) ?? []);
    return {
      operation,
      baselinePerSecond: meanOf(impacts.map((each) => baselineOf(each)?.throughputPerSecond)) ?? 0,
      outageNanos: Math.max(...impacts.map(({ outageNanos = 0 }) => outageNanos)),
      recoveredNanos: recoveredNanosOf(impacts),
      affectedNanos: Math.max(...impacts.map(affectedNanos)),
      baselineP99Nanos: baselineP99Of(all.filter((each) => each.operation === operation)),
      degradedP99Nanos: degraded.length === 0 ? null : Math.max(...degraded),
      wasSlow: impacts.some(({ slow }) => slow),
      unserved: {
        failed: totalOf("failed"),
        unknown: totalOf("unknown"),
        unanswered: totalOf("unanswered"),
        killed: totalOf("killed"),
        usual: totalOf("usual"),
      },
    };
  });
  return worstFirst(costs);
}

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
  const badness = (cost: Cost): number => cost.outageNanos + cost.affectedNanos;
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
 * Splits the operations without a visible impact into those known to be unaffected and those that
 * no client requested after the fault.
 */
export function unaffectedOf(episodes: readonly Episode[]): { spared: string[]; inconclusive: string[] } {
  const spared: string[] = [];
  const inconclusive: string[] = [];
  for (const [operation, impacts] of groupBy(comparableOf(episodes), (each) => each.operation)) {
    if (impacts.some(isAffected)) continue;
    (impacts.some(({ recovery }) => recovery.kind === "recovered") ? spared : inconclusive).push(operation);
  }
  return { spared, inconclusive };
}

type Values = readonly (number | null | undefined)[];

export function meanOf(values: Values): number | null {
  const known = values.filter((each) => typeof each === "number");
  return known.length === 0 ? null : mean(known);
}

function medianOf(values: Values): number | null {
  const known = values.filter((each) => typeof each === "number").sort((a, b) => a - b);
  return meanOf([known[(known.length - 1) >> 1], known[known.length >> 1]]);
}
