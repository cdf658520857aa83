/**
 * Aggregates a fault's impact on each operation over all its occurrences. fault-summary.ts and
 * cost-tables.ts present the result.
 */

import type { Episode } from "../../../experiments/faults/episodes.ts";
import { slowdownIn } from "../../../experiments/faults/service.ts";
import {
  affectedNanos,
  baselineOf,
  degradedP99Of,
  hasNotRecovered,
  type Impact,
  isAffected,
  lostNanosOf,
  outagesIn,
  partialOutageIn,
  type Unserved,
} from "../../../experiments/result/impact.ts";
import type { ServiceResult } from "../../../experiments/result/result.ts";
import { MAIN_LOSS_MIN } from "../../../experiments/run/health.ts";
import { mean, sum } from "../../../sim/metrics/sum.ts";
import { groupBy } from "../../../sim/structures/group-by.ts";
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
   */
  readonly recoveredNanos: number | "never" | "unknown";
  /** How long the operation was affected, for ranking. */
  readonly affectedNanos: number;
  /** The p99 without the fault, and while the operation was affected. */
  readonly baselineP99Nanos: number | null;
  readonly degradedP99Nanos: number | null;
  readonly slowdown: ServiceResult["slowdown"];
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

/** Returns the operations that a fault affected. The main one or else the worst one comes first. */
export function costsOf(episodes: readonly Episode[], main?: string): Cost[] {
  const all = episodes.flatMap(({ operations }) => operations);
  const byOperation = groupBy(comparableOf(episodes).filter(isAffected), ({ operation }) => operation);
  const costs = [...byOperation].map(([operation, impacts]): Cost => {
    const totalOf = (what: keyof Cost["unserved"]): number =>
      sum(impacts.map(({ unserved }) => unserved?.[what] ?? 0));
    const degraded = impacts.flatMap((each) => degradedP99Of(each) ?? []);
    // Counts and totals describe one replication: the one that lost most.
    const [worst] = [...groupBy(episodes, ({ periods }) => periods[0]!.replication).values()]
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
      recoveredNanos: recoveredNanosOf(impacts),
      affectedNanos: Math.max(...impacts.map(affectedNanos)),
      baselineP99Nanos: baselineP99Of(all.filter((each) => each.operation === operation)),
      degradedP99Nanos: degraded.length === 0 ? null : Math.max(...degraded),
      slowdown: slowdownIn(impacts),
      unserved: {
        failed: totalOf("failed"),
        unknown: totalOf("unknown"),
        unanswered: totalOf("unanswered"),
        killed: totalOf("killed"),
        usual: totalOf("usual"),
      },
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
  for (const [operation, impacts] of groupBy(comparableOf(episodes), (each) => each.operation)) {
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

function medianOf(values: Values): number | null {
  const known = values.filter((each) => typeof each === "number").sort((a, b) => a - b);
  return meanOf([known[(known.length - 1) >> 1], known[known.length >> 1]]);
}
