/**
 * Counts the operations that a fault made fail or left unanswered (docs/reference/results.md). Throughput can
 * hide them, because it is averaged over long windows. Latency never shows them, because it covers only
 * successful operations.
 */

import type { Nanos } from "../../sim/units.ts";
import {
  BASELINE_NANOS,
  type Completions,
  type FaultSpan,
  firstAtOrAfter,
  type Interval,
  periodStats,
  type Unserved,
} from "./impact.ts";

/** An unsuccessful operation. Times count from the start of the warm-up. */
export interface Miss {
  readonly outcome: "failed" | "unknown" | "unanswered";
  readonly startNanos: Nanos;
  /** Absent if the operation never ended. */
  readonly endNanos?: Nanos;
  /** Whether the operation is unanswered because its caller was killed. */
  readonly isKilled?: boolean;
}

/** The misses of one operation type, ordered by `atNanos`. */
export interface Misses {
  readonly all: readonly Miss[];
  /**
   * For each miss, the time when it ended or its response was due, whichever is earlier. A fault is thus
   * charged with the operations that were in flight when it began, even if they time out only after the next
   * fault.
   */
  readonly atNanos: readonly Nanos[];
  /**
   * After this time, a miss cannot be distinguished from an operation that is merely in flight when the run
   * ends.
   */
  readonly knownUntilNanos: Nanos;
}

/**
 * An operation is overdue after this multiple of the longest latency in the healthy period or the last
 * completions.
 */
const OVERDUE_LATENCIES = 2;
const LAST_COMPLETIONS = 100;
/**
 * The noise margin above the expected misses: this many standard deviations, plus a constant for small
 * counts.
 */
const NOISE_DEVIATIONS = 4;
const NOISE_MISSES = 2;
/**
 * Misses have ceased once none occurs for this many mean gaps. Estimating the mean gap needs
 * `RHYTHM_MISSES_MIN` misses.
 */
const CEASED_GAPS = 7;
const RHYTHM_MISSES_MIN = 10;

/**
 * Orders the misses, and drops open operations that are not yet overdue.
 * @param healthy The period from the end of the warm-up to the first fault.
 */
export function missesOf(
  completions: Completions,
  found: readonly Miss[],
  healthy: Interval,
  endNanos: Nanos,
): Misses {
  const { latenciesNanos } = completions;
  const fromNanos = Math.max(healthy.fromNanos, healthy.untilNanos - BASELINE_NANOS);
  const dueNanos =
    periodStats(completions, fromNanos, healthy.untilNanos).maxNanos ??
    OVERDUE_LATENCIES * (periodStats(completions, 0, endNanos).p50Nanos ?? 0);
  const overdueNanos = OVERDUE_LATENCIES * Math.max(dueNanos, ...latenciesNanos.slice(-LAST_COMPLETIONS));
  const missedAt = (miss: Miss): Nanos => Math.min(miss.endNanos ?? endNanos, miss.startNanos + dueNanos);
  const all = found
    .filter((miss) => miss.outcome !== "unanswered" || endNanos - miss.startNanos > overdueNanos)
    .sort((a, b) => missedAt(a) - missedAt(b));
  const isAnyOpen = all.some(({ outcome }) => outcome === "unanswered");
  return { all, atNanos: all.map(missedAt), knownUntilNanos: endNanos - (isAnyOpen ? overdueNanos : 0) };
}

/**
 * Returns the misses from the start of a fault up to the point where their count most exceeds the baseline.
 * Returns undefined if the count never exceeds it significantly.
 * @param usual The intervals before the fault that give the baseline rate of misses. Must not be empty.
 */
export function unservedOf(
  { all, atNanos, knownUntilNanos }: Misses,
  { fromNanos, untilNanos = Number.POSITIVE_INFINITY }: FaultSpan,
  usual: readonly Interval[],
  horizonNanos: Nanos,
): Unserved | undefined {
  let usualMisses = 0;
  let usualNanos = 0;
  for (const each of usual) {
    usualMisses += firstAtOrAfter(atNanos, each.untilNanos) - firstAtOrAfter(atNanos, each.fromNanos);
    usualNanos += each.untilNanos - each.fromNanos;
  }
  const begin = firstAtOrAfter(atNanos, fromNanos);
  const end = firstAtOrAfter(atNanos, horizonNanos);
  let best = { excess: 0, end: begin, expected: 0 };
  for (let i = begin; i < end; i++) {
    const lengths = (atNanos[i]! - fromNanos) / usualNanos;
    const expected = usualMisses * lengths;
    const noise =
      usualMisses === 0 ? 0 : NOISE_MISSES + NOISE_DEVIATIONS * Math.sqrt(expected * (1 + lengths));
    // Allows for misses after the fault that are too rare to have appeared in the baseline.
    const unseen = Math.max(0, all[i]!.startNanos - untilNanos) / usualNanos;
    const excess = i + 1 - begin - expected - noise - unseen;
    if (excess > best.excess) best = { excess, end: i + 1, expected };
  }
  const own = all.slice(begin, best.end);
  if (own.length === 0) return undefined;
  const lastStartNanos = own.reduce((last, { startNanos }) => Math.max(last, startNanos), fromNanos);
  const lastNanos = atNanos[best.end - 1]!;
  const seenUntilNanos = Math.min(horizonNanos, knownUntilNanos);
  const endedWithFault = lastStartNanos <= untilNanos && untilNanos < seenUntilNanos;
  const isQuiet = seenUntilNanos - lastNanos > (CEASED_GAPS * (lastNanos - fromNanos)) / own.length;
  const count = (outcome: Miss["outcome"]): number => own.filter((each) => each.outcome === outcome).length;
  const killed = own.filter(({ isKilled }) => isKilled).length;
  return {
    failed: count("failed"),
    unknown: count("unknown"),
    unanswered: count("unanswered"),
    ...(killed > 0 && { killed }),
    usual: Math.round(best.expected),
    nanos: lastStartNanos - fromNanos,
    goesOn: own.length >= RHYTHM_MISSES_MIN && !endedWithFault && !isQuiet,
  };
}
