/**
 * The baseline of an operation: what it would have done without the faults (docs/reference/results.md).
 *
 * The exact baseline is the twin run, which has the same seed and no faults. If the second before the first
 * fault is busy and steady, repeating that second approximates the twin at no cost.
 */

import { sortedNanos } from "../../sim/structures/radix-sort.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import {
  type Attempt,
  attemptsOf,
  completedWithin,
  firstAtOrAfter,
  type Interval,
  isMiss,
  latenciesOfSuccesses,
  longestGap,
  type Miss,
  overdueAge,
  periodStats,
  type Timeline,
} from "./timeline.ts";

/** The length of the period before a fault. */
export const BEFORE_NANOS: Nanos = SECOND;
/** The period before the faults replaces the twin if the busiest operation completed this often. */
const BUSIEST_COMPLETIONS_MIN = 2_000;
/** A period with fewer completions of an operation shows neither whether it is steady, nor its tail. */
export const RARE_COMPLETIONS = 200;
/** The halves of a steady period differ by at most this factor in throughput and in median latency. */
const STEADY_RATIO = 1.25;
/** Normal behaviour is measured in blocks of at least a second and this many operations, to follow the load. */
const BLOCK_OPERATIONS = 1_000;
/** Fewer operations than this show neither a rate nor a median. */
export const SAMPLE_MIN = 20;

export interface Baseline {
  readonly timeline: Timeline;
  /** The operations of the measured time, in order of their start. */
  readonly attempts: readonly Attempt[];
  /** The number of completions that were really observed. Infinite for a twin, which is exact. */
  readonly samples: number;
  /** The longest latency in the measured time. */
  readonly maxNanos: Nanos;
  /** The index of dispersion of completion counts: 0 for regular completions, and 1 for random ones. */
  readonly dispersion: number;
  /** The time of the last completion if the load ended before the run did, or else the end of the run. */
  readonly loadEndNanos: Nanos;
  /** Only if the baseline's own median drifts: the highest one of its sections. */
  readonly driftsToNanos?: Nanos;
  /** Returns normal behaviour around a time. */
  normalAt(nanos: Nanos): Normal;
}

export interface Normal {
  /** The latencies that 1/2, 1/4, 1/8 and so on of the operations exceed. The last one is the maximum. */
  readonly tailNanos: readonly Nanos[];
  readonly p99Nanos: Nanos;
  /** The fraction of operations that do not succeed. */
  readonly missed: number;
}

/** Whether a count is below the baseline's by two standard deviations of their difference. */
export const isClearlyFewer = (count: number, usual: number, { dispersion }: Baseline): boolean =>
  usual - count > 2 * Math.sqrt(2 * dispersion * usual);

/** Returns the end of the load. An overloaded baseline can stop completing operations while its clients go on sending. */
export const demandEndOf = ({ loadEndNanos, attempts }: Baseline): Nanos =>
  attempts.reduce(
    (last, each) => (each.startNanos > loadEndNanos ? Math.max(last, each.endNanos) : last),
    loadEndNanos,
  );

/** Returns the period before the faults if it can stand in for the twin run. */
export function steadyPeriodBefore(
  timelines: readonly Timeline[],
  firstFaultNanos: Nanos,
  warmupNanos: Nanos,
): Interval | undefined {
  const fromNanos = Math.max(warmupNanos, firstFaultNanos - BEFORE_NANOS);
  const middleNanos = (fromNanos + firstFaultNanos) / 2;
  const counts = timelines.map((each) => completedWithin(each, fromNanos, firstFaultNanos));
  if (!counts.some((count) => count >= BUSIEST_COMPLETIONS_MIN)) return undefined;
  const isNear = (a: number, b: number): boolean => Math.max(a, b) <= STEADY_RATIO * Math.min(a, b);
  const isSteady = timelines.every((each, i) => {
    if (counts[i]! < RARE_COMPLETIONS) return counts[i]! >= SAMPLE_MIN;
    const first = periodStats(each, fromNanos, middleNanos);
    const second = periodStats(each, middleNanos, firstFaultNanos);
    return isNear(first.completed, second.completed) && isNear(first.p50Nanos ?? 0, second.p50Nanos ?? 0);
  });
  return isSteady ? { fromNanos, untilNanos: firstFaultNanos } : undefined;
}

/** Approximates the twin by repeating a period of the run until the end of the measured time. */
export function repeatedBaseline(own: Timeline, period: Interval, measured: Interval): Baseline {
  const begin = firstAtOrAfter(own.atNanos, period.fromNanos);
  const end = firstAtOrAfter(own.atNanos, period.untilNanos);
  const misses = own.misses.filter(
    ({ outcome, endNanos }) =>
      outcome !== "killed" && period.fromNanos <= endNanos && endNanos < period.untilNanos,
  );
  const repeated = { atNanos: [] as Nanos[], latenciesNanos: [] as Nanos[], misses: [] as Miss[] };
  const lengthNanos = period.untilNanos - period.fromNanos;
  for (let shift = 0; period.fromNanos + shift < measured.untilNanos; shift += lengthNanos) {
    for (let i = begin; i < end; i++) {
      repeated.atNanos.push(own.atNanos[i]! + shift);
      repeated.latenciesNanos.push(own.latenciesNanos[i]!);
    }
    for (const { outcome, startNanos, endNanos } of misses)
      repeated.misses.push({ outcome, startNanos: startNanos + shift, endNanos: endNanos + shift });
  }
  const covered = { fromNanos: period.fromNanos, untilNanos: measured.untilNanos };
  return { ...twinBaseline({ operation: own.operation, ...repeated }, covered), samples: end - begin };
}

export function twinBaseline(timeline: Timeline, measured: Interval): Baseline {
  const maxNanos = timeline.latenciesNanos
    .slice(firstAtOrAfter(timeline.atNanos, measured.fromNanos))
    .reduce((longest, each) => Math.max(longest, each), 0);
  const attempts = attemptsOf(timeline, overdueAge(timeline, maxNanos)).filter(
    ({ endNanos }) => endNanos >= measured.fromNanos,
  );
  const seconds = (measured.untilNanos - measured.fromNanos) / SECOND;
  const count = Math.max(1, Math.floor(Math.min(seconds, attempts.length / BLOCK_OPERATIONS)));
  const edge = (i: number): number => Math.floor((attempts.length * i) / count);
  const blocks = Array.from({ length: count }, (_, i) => attempts.slice(edge(i), edge(i + 1)));
  const edgesNanos = blocks.slice(1).map((block) => block[0]!.startNanos);
  const normals = blocks.map(normalOf);
  return {
    timeline,
    attempts,
    samples: Number.POSITIVE_INFINITY,
    maxNanos,
    dispersion: dispersionOf(timeline, measured),
    loadEndNanos: loadEndOf(timeline, measured),
    normalAt: (nanos) => normals[firstAtOrAfter(edgesNanos, nanos + 1)]!,
  };
}

/**
 * Adds the range in which a constant, closed-loop load drifts by itself, as when two timers move in and out of phase. A fault
 * changes the phase, which is no effect. The first section is left out, because it may contain the start-up.
 */
export function withDrift(baseline: Baseline): Baseline {
  const size = Math.floor(baseline.attempts.length / DRIFT_SECTIONS);
  if (size < SAMPLE_MIN) return baseline;
  const medians = Array.from(
    { length: DRIFT_SECTIONS - 1 },
    (_, i) => latenciesOfSuccesses(baseline.attempts.slice((i + 1) * size, (i + 2) * size)).p50Nanos ?? 0,
  );
  const highest = Math.max(...medians);
  return highest > STEADY_RATIO * Math.min(...medians) ? { ...baseline, driftsToNanos: highest } : baseline;
}

const DRIFT_SECTIONS = 20;

function normalOf(block: readonly Attempt[]): Normal {
  const ascending = sortedNanos(
    block.filter(({ outcome }) => outcome === "ok").map(({ startNanos, endNanos }) => endNanos - startNanos),
  );
  const tailNanos: Nanos[] = [];
  for (let beyond = ascending.length; beyond > 0; tailNanos.push(ascending.at(-1 - beyond)!)) beyond >>= 1;
  return {
    tailNanos,
    p99Nanos: ascending[Math.ceil(0.99 * ascending.length) - 1] ?? Number.POSITIVE_INFINITY,
    missed: block.filter(isMiss).length / Math.max(1, block.length),
  };
}

/**
 * Estimates the variance of counts over their mean from the differences of successive windows, which a change
 * of load barely affects. The estimate is doubled, because a small sample can be 50% too low.
 */
function dispersionOf(timeline: Timeline, { fromNanos, untilNanos }: Interval): number {
  const completed = completedWithin(timeline, fromNanos, untilNanos);
  const windows = Math.floor(completed / (2 * SAMPLE_MIN));
  if (2 * windows < SAMPLE_MIN) return 1;
  const edge = (i: number): Nanos => fromNanos + ((untilNanos - fromNanos) * i) / windows;
  const counts = Array.from({ length: windows }, (_, i) => completedWithin(timeline, edge(i), edge(i + 1)));
  const squares = counts.slice(1).reduce((sum, count, i) => sum + (count - counts[i]!) ** 2, 0);
  return Math.min(1, squares / (windows - 1) / (completed / windows));
}

function loadEndOf(timeline: Timeline, { fromNanos, untilNanos }: Interval): Nanos {
  const { atNanos } = timeline;
  const lastNanos = atNanos.at(-1);
  if (lastNanos === undefined) return fromNanos;
  const usualNanos = longestGap(timeline, atNanos.at(-5 * SAMPLE_MIN) ?? atNanos[0]!, lastNanos);
  return untilNanos - lastNanos > 2 * usualNanos ? lastNanos : untilNanos;
}
