/**
 * The operations that a fault made fail or left without an answer. Throughput does not show them where it is judged over seconds, and latencies
 * never do, being those of successes (docs/guides/scenarios.md, "What faults did").
 */

import type { Nanos } from "../../sim/units.ts";
import {
  BEFORE_NANOS,
  type Completions,
  type FaultSpan,
  firstAtOrAfter,
  type Interval,
  stretchOf,
  type Unserved,
} from "./impact.ts";

/** An operation without success. Times count from the start of the warm-up. */
export interface Miss {
  readonly outcome: "failed" | "unknown" | "unanswered";
  readonly startNanos: Nanos;
  /** Absent where it has not ended. */
  readonly endNanos?: Nanos;
  /** It is unanswered because whoever had asked has died. */
  readonly isKilled?: boolean;
}

/** Those of one operation, in the order in which they were missed. */
export interface Misses {
  readonly all: readonly Miss[];
  /**
   * When each ended or its answer was due, whichever came first; parallel. So a fault has those that were under way when it struck, and keeps
   * those whose time-out comes after the next fault.
   */
  readonly atNanos: readonly Nanos[];
  /** What is missed later cannot be told from what is merely under way at the end of the run. */
  readonly knownUntilNanos: Nanos;
}

/** An operation is overdue at so many times the longest latency, of the healthy time or of the last completions. */
const OVERDUE_LATENCIES = 2;
const LAST_COMPLETIONS = 100;
/** Chance adds so many standard deviations to the usual misses, and so many more where they are few. */
const CHANCE_DEVIATIONS = 4;
const CHANCE_MISSES = 2;
/** Misses have ceased after so many of their mean gaps without one; fewer than so many have no rhythm to tell it by. */
const CEASED_GAPS = 7;
const RHYTHM_MISSES_MIN = 10;

/** @param healthy From the end of the warm-up to the first fault. */
export function missesOf(
  completions: Completions,
  found: readonly Miss[],
  healthy: Interval,
  endNanos: Nanos,
): Misses {
  const { latenciesNanos } = completions;
  const fromNanos = Math.max(healthy.fromNanos, healthy.untilNanos - BEFORE_NANOS);
  const dueNanos =
    stretchOf(completions, fromNanos, healthy.untilNanos).maxNanos ??
    OVERDUE_LATENCIES * (stretchOf(completions, 0, endNanos).p50Nanos ?? 0);
  const overdueNanos = OVERDUE_LATENCIES * Math.max(dueNanos, ...latenciesNanos.slice(-LAST_COMPLETIONS));
  const missedAt = (miss: Miss): Nanos => Math.min(miss.endNanos ?? endNanos, miss.startNanos + dueNanos);
  const all = found
    .filter((miss) => miss.outcome !== "unanswered" || endNanos - miss.startNanos > overdueNanos)
    .sort((a, b) => missedAt(a) - missedAt(b));
  const isAnyOpen = all.some(({ outcome }) => outcome === "unanswered");
  return { all, atNanos: all.map(missedAt), knownUntilNanos: endNanos - (isAnyOpen ? overdueNanos : 0) };
}

/**
 * The misses from the beginning of a fault up to that one with which they are furthest above what is usual; undefined where they never are.
 * @param usual Times before the fault that show how many are missed without it; not empty.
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
    const chance =
      usualMisses === 0 ? 0 : CHANCE_MISSES + CHANCE_DEVIATIONS * Math.sqrt(expected * (1 + lengths));
    // What is too rare to have been seen before the fault may still come after it.
    const unseen = Math.max(0, all[i]!.startNanos - untilNanos) / usualNanos;
    const excess = i + 1 - begin - expected - chance - unseen;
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
