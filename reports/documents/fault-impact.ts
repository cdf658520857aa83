/**
 * Aggregates a fault's impact on each operation over all its occurrences. fault-summary.ts presents the
 * result.
 */

import { type Episode, hasNotRecovered } from "../../experiments/faults/episodes.ts";
import { GROUP, type Impact, type Unserved } from "../../experiments/faults/impact.ts";
import { groupBy } from "../../sim/structures/group-by.ts";
import { SECOND } from "../../sim/units.ts";

/** A fault's impact on one affected operation. Durations are those of the worst occurrence. */
export interface Cost {
  readonly operation: string;
  /** The throughput before the fault. */
  readonly baselinePerSecond: number;
  /** The longest time without a completion, or 0 if there was no outage. */
  readonly outageNanos: number;
  /**
   * The time until the operation was back to normal. "never" means that it had not recovered by the next
   * fault or the end of the run. "unknown" means that the period after the fault was too short to tell.
   */
  readonly recoveredNanos: number | "never" | "unknown";
  /**
   * How long the operation was affected, for ranking. If it never recovered, this is the whole fault period.
   */
  readonly affectedNanos: number;
  /** The p99 before the fault, and while the operation was affected. */
  readonly baselineP99Nanos: number | null;
  readonly degradedP99Nanos: number | null;
  /** Whether latencies rose significantly. */
  readonly wasSlow: boolean;
  /** Totals over all occurrences. */
  readonly unserved: Required<Pick<Unserved, "failed" | "unknown" | "unanswered" | "killed" | "usual">>;
}

/** Whether the period before the fault is a usable baseline. */
const isComparable = ({ before, loadChanged }: Impact): boolean =>
  before !== null && before.completed > 0 && loadChanged !== true;

export const comparableOf = (episodes: readonly Episode[]): Impact[] =>
  episodes.flatMap(({ operations }) => operations).filter(isComparable);

/** Returns how long the fault is known to have affected throughput, latency or the failure rate. */
const affectedNanos = ({ recovery, slow, unserved }: Impact): number =>
  Math.max(recovery.kind === "recovered" ? recovery.nanos : 0, slow?.nanos ?? 0, unserved?.nanos ?? 0);

const isAffected = (impact: Impact): boolean =>
  hasNotRecovered(impact) || affectedNanos(impact) > 0 || (impact.outageNanos ?? 0) > 0 || !!impact.unserved;

/**
 * Whether recovery was observed. If throughput is inconclusive, it is enough that latencies returned to
 * normal and operations stopped failing.
 */
function isRecoveryObserved({ recovery, slow, unserved, during, after }: Impact): boolean {
  if (recovery.kind === "recovered") return true;
  if (!slow || unserved?.goesOn === true) return false;
  // A permanent fault has no "after" period, so latencies must have stayed normal for as long as they were
  // high.
  return after !== null || 2 * slow.nanos < during.untilNanos - during.fromNanos;
}

/** Whether latencies were still high at the next fault or at the end of the run. */
function staysSlow({ slow, during, after }: Impact): boolean {
  const { untilNanos, throughputPerSecond } = after ?? during;
  return !!slow && ((untilNanos - during.fromNanos - slow.nanos) / SECOND) * throughputPerSecond < GROUP;
}

/** Latencies that are still high after this many completions following a fault count as not recovered. */
const AFTER_COMPLETIONS_MIN = 5 * GROUP;

function recoveredNanosOf(impacts: readonly Impact[]): Cost["recoveredNanos"] {
  const hadTime = ({ after }: Impact): boolean => after === null || after.completed >= AFTER_COMPLETIONS_MIN;
  if (impacts.some((each) => hasNotRecovered(each) || (staysSlow(each) && hadTime(each)))) return "never";
  const seen = impacts.filter((each) => isRecoveryObserved(each) && !staysSlow(each)).map(affectedNanos);
  const longestNanos = Math.max(...impacts.map(affectedNanos));
  return seen.includes(longestNanos) ? longestNanos : "unknown";
}

export const unservedCount = ({ unserved }: Cost): number =>
  unserved.failed + unserved.unknown + unserved.unanswered;

/**
 * Returns an operation's p99 before a fault, given all occurrences of the fault. It is their median, because
 * an occurrence that closely follows another has an inflated baseline.
 */
export const baselineP99Of = (impacts: readonly Impact[]): number | null =>
  medianOf(impacts.map(({ slow, before }) => slow?.usualP99Nanos ?? before?.p99Nanos));

/** Returns the operations that a fault affected, worst first. */
export function costsOf(episodes: readonly Episode[]): Cost[] {
  const all = episodes.flatMap(({ operations }) => operations);
  const byOperation = groupBy(comparableOf(episodes).filter(isAffected), ({ operation }) => operation);
  const costs = [...byOperation].map(([operation, impacts]): Cost => {
    const sum = (what: keyof Cost["unserved"]): number =>
      impacts.reduce((total, { unserved }) => total + (unserved?.[what] ?? 0), 0);
    return {
      operation,
      baselinePerSecond: meanOf(impacts.map(({ before }) => before?.throughputPerSecond)) ?? 0,
      outageNanos: Math.max(...impacts.map(({ outageNanos = 0 }) => outageNanos)),
      recoveredNanos: recoveredNanosOf(impacts),
      affectedNanos: Math.max(
        ...impacts.map((each) =>
          hasNotRecovered(each) ? each.during.untilNanos - each.during.fromNanos : affectedNanos(each),
        ),
      ),
      baselineP99Nanos: baselineP99Of(all.filter((each) => each.operation === operation)),
      degradedP99Nanos: meanOf(
        impacts.map(
          ({ slow, latencies, during }) => slow?.p99Nanos ?? (latencies?.during ?? during).p99Nanos,
        ),
      ),
      wasSlow: impacts.some(({ slow }) => slow),
      unserved: {
        failed: sum("failed"),
        unknown: sum("unknown"),
        unanswered: sum("unanswered"),
        killed: sum("killed"),
        usual: sum("usual"),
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
 * Splits the operations without a visible impact into those known to be unaffected and those with too little
 * data after the fault.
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

/**
 * Returns the unaffected operations that kept at least half of their throughput. With fewer completions
 * during the fault, there is too little evidence to call an operation unaffected.
 */
export function undisturbedOf(episodes: readonly Episode[]): string[] {
  const fell = comparableOf(episodes).filter(
    ({ before, during }) =>
      during.untilNanos > during.fromNanos &&
      during.throughputPerSecond < (before?.throughputPerSecond ?? 0) / 2,
  );
  return unaffectedOf(episodes).spared.filter((name) => !fell.some(({ operation }) => operation === name));
}

type Values = readonly (number | null | undefined)[];

export function meanOf(values: Values): number | null {
  const known = values.filter((each) => typeof each === "number");
  return known.length === 0 ? null : known.reduce((sum, each) => sum + each, 0) / known.length;
}

function medianOf(values: Values): number | null {
  const known = values.filter((each) => typeof each === "number").sort((a, b) => a - b);
  return meanOf([known[(known.length - 1) >> 1], known[known.length >> 1]]);
}
