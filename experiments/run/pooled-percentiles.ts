/**
 * Estimates latency percentiles from the samples of all replications together. The mean of the replications'
 * percentiles is biased if each replication is short, and more replications do not reduce that bias.
 */

import { byPercentile, PER_MILLE, type Percentile } from "../../scenarios/format/metrics.ts";
import { sectioningInterval } from "../../sim/metrics/statistics.ts";
import type { Nanos } from "../../sim/units.ts";
import type { PooledLatencies, PooledPercentile } from "../result/result.ts";
import { samplesNeeded } from "./latency.ts";

/** Ascending latencies, and their counts in a parallel array. */
export interface Histogram {
  readonly latencies: readonly number[];
  readonly counts: readonly number[];
}

/** The histograms of the replications that have samples, and their sum. */
export interface Samples {
  readonly runs: readonly Histogram[];
  readonly all: Histogram;
}

export function samplesOf(runs: readonly Histogram[]): Samples {
  const merged = new Map<number, number>();
  for (const { latencies, counts } of runs) {
    latencies.forEach((latency, i) => {
      merged.set(latency, (merged.get(latency) ?? 0) + counts[i]!);
    });
  }
  const latencies = [...merged.keys()].sort((a, b) => a - b);
  return { runs, all: { latencies, counts: latencies.map((latency) => merged.get(latency)!) } };
}

export const countOf = ({ counts }: Histogram): number => counts.reduce((sum, count) => sum + count, 0);

export function pooledLatencies(samples: Samples, maxNanos: Nanos): PooledLatencies {
  // A histogram holds the upper bound of each bucket, which may exceed the largest sample.
  const of = (percentile: Percentile) =>
    pooledPercentile(samples, percentile, (each) => Math.min(nearestRank(each, percentile), maxNanos));
  return { ...byPercentile(of), maxNanos };
}

/** Estimates a percentile that `read` computes from a histogram. Returns null if there are too few samples. */
export function pooledPercentile(
  { runs, all }: Samples,
  percentile: Percentile,
  read: (histogram: Histogram) => Nanos,
): PooledPercentile | null {
  if (countOf(all) < samplesNeeded(percentile)) return null;
  const value = read(all);
  if (runs.length === 1) return { value, low: null, high: null };
  // Each replication is a section. A latency of zero has no logarithm, so it counts as 1 ns.
  const positive = (histogram: Histogram): Nanos => Math.max(1, read(histogram));
  const complements = runs.map((run) => positive(without(all, run)));
  const { low, high } = sectioningInterval(positive(all), runs.map(positive), complements);
  return {
    value,
    low: Math.min(value, Math.max(1, Math.round(low))),
    high: high === 1 ? value : Math.round(high),
  };
}

/** Removes the samples of one replication from the pooled histogram. */
function without({ latencies, counts }: Histogram, run: Histogram): Histogram {
  const left = [...counts];
  let i = 0;
  run.latencies.forEach((latency, j) => {
    while (latencies[i] !== latency) i++;
    left[i]! -= run.counts[j]!;
  });
  return { latencies, counts: left };
}

function nearestRank(histogram: Histogram, percentile: Percentile): Nanos {
  const rank = Math.ceil((PER_MILLE[percentile] * countOf(histogram)) / 1000);
  let i = 0;
  for (let seen = histogram.counts[0]!; seen < rank; seen += histogram.counts[i]!) i++;
  return histogram.latencies[i]!;
}
