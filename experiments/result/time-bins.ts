/**
 * Merges the intervals of a time series into bins for charts. A count of n varies by √n from noise alone, so
 * bins are made wide enough to hold a few hundred operations. A bin is split again where the rate changes by
 * more than noise can explain, so that a short outage stays visible.
 */

import { sum } from "../../sim/metrics/sum.ts";
import { log } from "../../sim/random/deterministic-math.ts";
import { firstWhere } from "../../sim/structures/binary-search.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { FaultPeriodResult, TimeBins } from "./result.ts";

/** With this many operations in a bin, the standard deviation of a Poisson count is 7%. */
const COMPLETIONS_WANTED = 200;
/** Fewer bins would not show a trend, so a run with few operations keeps some noise. */
const BINS_MIN = 12;
/** The bin widths, in intervals. With few choices, variants with similar rates get the same bins. */
const WIDTHS = [1, 2, 5, 10, 20, 50, 100];
/** Operations with less than this fraction of the busiest operation's count do not affect the width. */
const FREQUENT_SHARE = 0.05;
/** The likelihood-ratio statistic above which a bin is split. Noise exceeds it in about 1 test in 100,000. */
const SPLIT_STATISTIC_MIN = 20;
/** More boundaries, as from a recurring fault, would undo the merging and are ignored. */
const BOUNDARIES_MAX = 16;

/** One operation's series, with one element per interval. */
export interface IntervalSeries {
  readonly operation: string;
  readonly completed: readonly number[];
  /**
   * The start times of the operations that never succeeded, in any order. They are counted at their start,
   * because they often end together, long after the cause.
   */
  readonly unsuccessfulStartsNanos: readonly Nanos[];
  /** Ascending latencies: all of the interval's, or evenly spaced quantiles that end with the maximum. */
  readonly quantilesNanos: readonly Float64Array[];
}

/** `IntervalSeries.unsuccessfulStartsNanos` for each operation name. */
export type UnsuccessfulStarts = ReadonlyMap<string, readonly Nanos[]>;

export interface TimeGrid {
  readonly fromNanos: Nanos;
  readonly intervalNanos: Nanos;
  /** Times that no bin spans, such as the start of a fault. They are rounded to the nearest interval. */
  readonly boundariesNanos: readonly Nanos[];
}

/** Returns the times at which faults begin and end. */
export const faultBoundaries = (periods: readonly FaultPeriodResult[]): Nanos[] =>
  periods.flatMap(({ fromNanos, untilNanos }) => [fromNanos, untilNanos ?? fromNanos]);

export function timeBins(series: readonly IntervalSeries[], grid: TimeGrid): TimeBins {
  const { fromNanos, intervalNanos, boundariesNanos } = grid;
  const operations = series.map((each) => {
    const unsuccessful = each.completed.map(() => 0);
    for (const nanos of each.unsuccessfulStartsNanos) {
      const interval = Math.floor((nanos - fromNanos) / intervalNanos);
      if (interval >= 0 && interval < unsuccessful.length) unsuccessful[interval]!++;
    }
    return { ...each, unsuccessful };
  });
  const boundaries = boundariesNanos.map((nanos) => Math.round((nanos - fromNanos) / intervalNanos));
  const edges = binEdges(operations, boundaries);
  const perBin = <T, U>(values: readonly T[], merge: (part: T[]) => U): U[] =>
    edges.slice(1).map((until, bin) => merge(values.slice(edges[bin], until)));
  const rate = (counts: readonly number[]): number =>
    (sum(counts) * SECOND) / (counts.length * intervalNanos);
  return {
    edgesNanos: edges.map((edge) => fromNanos + edge * intervalNanos),
    operations: operations.map(({ operation, completed, unsuccessful, quantilesNanos }) => {
      const samples = completed.map((count, i) => ({ count, ascending: quantilesNanos[i]! }));
      return {
        operation,
        completedPerSecond: perBin(completed, rate),
        unsuccessfulPerSecond: perBin(unsuccessful, rate),
        p50Nanos: perBin(samples, (part) => pooledPercentile(part, 50)),
        p99Nanos: perBin(samples, (part) => pooledPercentile(part, 99)),
        maxNanos: perBin(samples, (part) => pooledPercentile(part, 100)),
      };
    }),
  };
}

interface Counts {
  readonly completed: readonly number[];
  readonly unsuccessful: readonly number[];
}

/** Returns the index of each bin's first interval, followed by the number of intervals. */
function binEdges(operations: readonly Counts[], boundaries: readonly number[]): number[] {
  const length = operations[0]?.completed.length ?? 0;
  if (length === 0) return [0];
  const totals = operations.map(({ completed, unsuccessful }) => sum(completed) + sum(unsuccessful));
  const frequentMin = FREQUENT_SHARE * totals.reduce((most, total) => Math.max(most, total), 0);
  const frequent = operations.filter((_, i) => totals[i]! >= frequentMin);
  const rarest = Math.min(...totals.filter((total) => total >= frequentMin));
  const allowed = WIDTHS.filter((each) => each === 1 || length / each >= BINS_MIN);
  const width = allowed.find((each) => (rarest * each) / length >= COMPLETIONS_WANTED) ?? allowed.at(-1)!;
  const inner = [...new Set(boundaries)].filter((edge) => edge > 0 && edge < length).sort((a, b) => a - b);
  const ends = [...(inner.length <= BOUNDARIES_MAX ? inner : []), length];
  const tested = frequent.flatMap(({ completed, unsuccessful }) => [completed, unsuccessful]);
  const edges = [0];
  const addBin = (until: number): void => {
    const change = changePoint(tested, edges.at(-1)!, until);
    if (change === undefined) {
      edges.push(until);
      return;
    }
    addBin(change);
    addBin(until);
  };
  for (const end of ends) {
    const from = edges.at(-1)!;
    const bins = Math.max(1, Math.round((end - from) / width));
    for (let bin = 1; bin <= bins; bin++) addBin(from + Math.round(((end - from) * bin) / bins));
  }
  return edges;
}

/**
 * Returns the interval at which the rate of one of the series changes most significantly, or undefined if no
 * change is significant. This is one step of binary segmentation, with a likelihood-ratio test for Poisson
 * counts.
 */
function changePoint(
  series: readonly (readonly number[])[],
  from: number,
  until: number,
): number | undefined {
  const term = (count: number, expected: number): number => (count === 0 ? 0 : count * log(count / expected));
  let best: number | undefined;
  let greatest = SPLIT_STATISTIC_MIN;
  for (const counts of series) {
    const total = sum(counts.slice(from, until));
    let before = 0;
    for (let split = from + 1; split < until; split++) {
      before += counts[split - 1]!;
      const expected = (total * (split - from)) / (until - from);
      const statistic = 2 * (term(before, expected) + term(total - before, total - expected));
      if (statistic > greatest) [best, greatest] = [split, statistic];
    }
  }
  return best;
}

interface Sample {
  /** The number of latencies that `ascending` represents. */
  readonly count: number;
  readonly ascending: Float64Array;
}

/** Returns the nearest-rank percentile of several samples together, or null if all are empty. */
function pooledPercentile(all: readonly Sample[], percent: number): Nanos | null {
  const samples = all.filter(({ count }) => count > 0);
  if (samples.length === 0) return null;
  const rank = Math.ceil((percent * sum(samples.map(({ count }) => count))) / 100);
  const rankOf = (nanos: Nanos): number =>
    samples.reduce((total, { count, ascending }) => {
      const atOrBelow = firstWhere(0, ascending.length, (i) => ascending[i]! > nanos);
      return total + Math.ceil((count * atOrBelow) / ascending.length);
    }, 0);
  const longest = Math.max(...samples.map(({ ascending }) => ascending.at(-1)!));
  return firstWhere(0, longest, (nanos) => rankOf(nanos) >= rank);
}
