/**
 * Aggregates a variant's replications into estimates with confidence intervals and distributions.
 */

import {
  ASYNC_EVENTS,
  asyncCounter,
  CALL_EVENTS,
  callCounter,
  targetOfAsyncCounter,
  targetOfCounter,
} from "../../models/system/run/call-counters.ts";
import { isWaitCounter } from "../../models/system/run/wait-counters.ts";
import { byPercentile } from "../../scenarios/format/metrics.ts";
import { estimate } from "../../sim/metrics/statistics.ts";
import { sum } from "../../sim/metrics/sum.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type {
  AnatomyResult,
  AsyncCallResult,
  CacheResult,
  CallResult,
  Estimate,
  FaultsResult,
  MessageResult,
  OperationResult,
  SeriesResult,
  StationResult,
} from "../result/result.ts";
import { inOrder, inOrderOf } from "./operation-order.ts";
import { countOf, type Histogram, pooledLatencies, samplesOf } from "./pooled-percentiles.ts";

const HIT = ".hit";
const MISS = ".miss";
/** The approximate number of points in a latency CDF. A chart cannot resolve more. */
const CDF_POINTS = 400;

/** The operations in `required` get a result even if none of them ended. */
export function operationResults(
  replications: readonly Pick<ReplicationResult, "operations">[],
  seconds: number,
  required: readonly string[] = [],
): OperationResult[] {
  const names = namesInOrder([
    ...replications.map(({ operations }) => operations.map(({ operation }) => operation)),
    required,
  ]);
  return inOrder(names).map((operation) => {
    const runs = replications.map((each) => each.operations.find((one) => one.operation === operation));
    const measured = runs.filter((run) => run !== undefined && run.count > 0) as NonNullable<
      (typeof runs)[number]
    >[];
    const of = (value: (run: (typeof measured)[number]) => number): Estimate =>
      measured.length === 0 ? { mean: 0, low: null, high: null } : measuredOver(measured.map(value));
    const samples = samplesOf(measured);
    const maxNanos = Math.max(...measured.map((run) => run.maxNanos));
    return {
      operation,
      count: sum(runs.map((run) => run?.count ?? 0)),
      failed: sum(runs.map((run) => run?.failed ?? 0)),
      unknown: sum(runs.map((run) => run?.unknown ?? 0)),
      throughputPerSecond: measuredOver(runs.map((run) => (run?.count ?? 0) / seconds)),
      meanNanos: of((run) => run.meanNanos),
      ...byPercentile((percentile) => of((run) => run[`${percentile}Nanos`])),
      maxNanos: of((run) => run.maxNanos),
      ...(measured.length > 0 && { pooled: pooledLatencies(samples, maxNanos) }),
      cdf: distribution(samples.all),
    };
  });
}

/** Returns the pooled latency CDF, thinned so that the tail keeps its detail. */
function distribution(all: Histogram): { latencyNanos: number; share: number }[] {
  const total = countOf(all);
  const points: { latencyNanos: number; share: number }[] = [];
  let below = 0;
  let shown = -1;
  for (const [i, latencyNanos] of all.latencies.entries()) {
    below += all.counts[i]!;
    const share = below / total;
    // Points are evenly spaced on the chart's axis, which shows 1 - share on a logarithmic scale.
    const place = share === 1 ? Number.POSITIVE_INFINITY : -Math.log10(1 - share) * (CDF_POINTS / 6);
    if (points.length > 0 && Math.floor(place) === Math.floor(shown)) {
      points[points.length - 1] = { latencyNanos, share };
    } else {
      points.push({ latencyNanos, share });
      shown = place;
    }
  }
  return points;
}

export function stationResults(replications: readonly ReplicationResult[]): StationResult[] {
  const names = namesInOrder(replications.map(({ stations }) => stations.map(({ station }) => station)));
  // Indexed by name, because a large deployment has hundreds of thousands of stations.
  const byName = new Map(names.map((name) => [name, [] as ReplicationResult["stations"][number][]]));
  for (const { stations } of replications) for (const row of stations) byName.get(row.station)!.push(row);
  return names.map((name) => {
    const runs = byName.get(name)!;
    const { station, role, kind, servers, throttledShare } = runs[0]!;
    return {
      station,
      role,
      kind,
      servers,
      utilisation: measuredOver(runs.map((run) => run.utilisation)),
      queueLength: measuredOver(runs.map((run) => run.queueLength)),
      queueLengthMax: Math.max(...runs.map((run) => run.queueLengthMax)),
      waitMeanNanos: measuredOver(runs.map((run) => run.waitMeanNanos)),
      jobsPerSecond: measuredOver(runs.map((run) => run.jobsPerSecond)),
      ...(throttledShare !== undefined && {
        throttledShare: measuredOver(runs.map((run) => run.throttledShare ?? 0)),
      }),
    };
  });
}

export function messageResults(replications: readonly ReplicationResult[], seconds: number): MessageResult[] {
  const kinds = namesInOrder(replications.map(({ messages }) => messages.map(({ kind }) => kind)));
  const measuredSeconds = seconds * replications.length;
  return kinds.map((kind) => {
    const rows = replications.flatMap(({ messages }) => messages.filter((each) => each.kind === kind));
    const count = sum(rows.map((row) => row.count));
    const bytes = Math.round(sum(rows.map((row) => row.bytes)));
    return {
      kind,
      count,
      bytes,
      countPerSecond: count / measuredSeconds,
      bytesPerSecond: bytes / measuredSeconds,
    };
  });
}

/** Derives cache statistics from the counters named `<cache>.hit` and `<cache>.miss`. */
export function cacheResults(replications: readonly ReplicationResult[]): CacheResult[] {
  const counters = counterSums(replications);
  const caches = new Set(
    [...counters.keys()]
      .filter((name) => name.endsWith(HIT) || name.endsWith(MISS))
      .map((name) => name.slice(0, name.lastIndexOf("."))),
  );
  return [...caches].sort().map((cache) => {
    const hits = counters.get(cache + HIT) ?? 0;
    const misses = counters.get(cache + MISS) ?? 0;
    return { cache, hits, misses, hitRate: hits + misses === 0 ? null : hits / (hits + misses) };
  });
}

export const callResults = (replications: readonly ReplicationResult[]): CallResult[] =>
  eventsByTarget(replications, CALL_EVENTS, targetOfCounter, callCounter);

export const asyncCallResults = (replications: readonly ReplicationResult[]): AsyncCallResult[] =>
  eventsByTarget(replications, ASYNC_EVENTS, targetOfAsyncCounter, asyncCounter);

/** Groups a family of counters into one row per target, with a field for each event. */
function eventsByTarget<Event extends string>(
  replications: readonly ReplicationResult[],
  events: readonly Event[],
  targetOf: (counter: string) => string | undefined,
  counterOf: (event: Event, target: string) => string,
): ({ readonly target: string } & Record<Event, number>)[] {
  const counters = counterSums(replications);
  const targets = new Set([...counters.keys()].flatMap((name) => targetOf(name) ?? []));
  return [...targets].sort().map((target) => {
    const counts = events.map((event) => [event, counters.get(counterOf(event, target)) ?? 0]);
    return { target, ...(Object.fromEntries(counts) as Record<Event, number>) };
  });
}

export function otherCounters(replications: readonly ReplicationResult[]): Record<string, number> {
  const others = [...counterSums(replications)].filter(
    ([name]) =>
      !name.endsWith(HIT) &&
      !name.endsWith(MISS) &&
      !isWaitCounter(name) &&
      (targetOfCounter(name) ?? targetOfAsyncCounter(name)) === undefined,
  );
  return Object.fromEntries(others.sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function counterSums(replications: readonly ReplicationResult[]): Map<string, number> {
  return sumsByName(replications.map(({ counters }) => counters));
}

/** Returns the number of violations of each invariant, summed over replications. */
export function violationCounts(replications: readonly ReplicationResult[]): Record<string, number> {
  return Object.fromEntries(sumsByName(replications.map((each) => each.violationCounts)));
}

export function sumsByName(lists: readonly Readonly<Record<string, number>>[]): Map<string, number> {
  const sums = new Map<string, number>();
  for (const list of lists) {
    for (const [name, amount] of Object.entries(list)) sums.set(name, (sums.get(name) ?? 0) + amount);
  }
  return sums;
}

/** Merges the fault results of all replications. Returns undefined if the scenario has no faults. */
export function faultsResult(
  replications: readonly Pick<ReplicationResult, "faults">[],
): FaultsResult | undefined {
  const runs = replications.flatMap(({ faults }) => (faults === undefined ? [] : [faults]));
  if (runs.length === 0) return undefined;
  const operations = inOrder(
    namesInOrder(runs.map(({ outages }) => outages.map(({ operation }) => operation))),
  );
  return {
    periods: runs.flatMap(({ periods }) => periods),
    viewChanges: runs.flatMap(({ viewChanges }) => viewChanges),
    service: runs.flatMap(({ service }) => inOrderOf(service)),
    outages: operations.map((operation) => {
      const longest = runs.flatMap(({ outages }) =>
        outages.filter((each) => each.operation === operation).map((each) => each.longestNanos),
      );
      return { operation, longestNanos: measuredOver(longest), maxNanos: Math.max(...longest) };
    }),
    closeUps: runs[0]!.closeUps,
  };
}

export function seriesResult({ series }: ReplicationResult): SeriesResult {
  const { intervalNanos, operations, bins, stations, pools, instances, logSize } = series;
  const perSecond = 1e9 / intervalNanos;
  return {
    intervalNanos,
    operations: inOrderOf(operations).map(({ operation, completed, p50Nanos, p99Nanos }) => ({
      operation,
      completedPerSecond: completed.map((count) => count * perSecond),
      p50Nanos,
      p99Nanos,
    })),
    ...(bins && { bins: { ...bins, operations: inOrderOf(bins.operations) } }),
    stations,
    ...(pools === undefined ? {} : { pools }),
    ...(logSize && { logSize }),
    ...(instances && { instances }),
  };
}

export function anatomyResults(replications: readonly ReplicationResult[]): AnatomyResult[] {
  const phases = replications[0]?.anatomy?.phases;
  const appends = replications.flatMap(({ anatomy }) => anatomy?.appends ?? []);
  if (phases === undefined || appends.length === 0) return [];
  return [
    {
      operation: "append",
      sampled: appends.length,
      phases: phases.map((phase, i) => {
        const ascending = appends.map((each) => each[i]!).sort((a, b) => a - b);
        return {
          phase,
          meanNanos: sum(ascending) / ascending.length,
          p99Nanos: ascending[Math.min(ascending.length - 1, Math.floor(ascending.length * 0.99))]!,
        };
      }),
    },
  ];
}

export function measuredOver(values: readonly number[]): Estimate {
  const { mean, low, high } = estimate(values);
  return { mean, low: low === null ? null : Math.max(0, low), high };
}

function namesInOrder(lists: readonly (readonly string[])[]): string[] {
  return [...new Set(lists.flat())];
}
