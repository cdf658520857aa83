/**
 * Finds the saturated pool (function workers, connections or consumer threads) and its root cause. Result
 * files call a pool a "place".
 *
 * A caller keeps its worker while it waits for a response. The longest queue is therefore often at the
 * caller, while only a few calls wait at the real bottleneck.
 */

import type { ThrottlingLimit } from "../../models/system/system.ts";
import { meanOrZero } from "../../sim/metrics/sum.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { OccupancySeries } from "../replication/replication-result.ts";
import type { StationResult } from "../result/result.ts";
import type { BottleneckEvidence } from "./evidence.ts";
import {
  firstMeasured,
  lengthOf,
  SATURATION,
  type SaturatedPeriod,
  samplesWithin,
  worstPeriod,
} from "./saturated-periods.ts";

/**
 * A downstream pool is the cause if it has a queue in this fraction of the samples. Stations are the cause if
 * this fraction of the pool's members queue at them.
 */
const AWAITED_SHARE = 0.5;
/**
 * A throttling limit is the cause if its backoff amounts to this fraction of the pool's busy time. It is below
 * `AWAITED_SHARE`, because a larger pool would only cause more throttling.
 */
const BACKOFF_SHARE = 0.1;
const ABOUT_AS_BUSY = 0.95;
/**
 * A shorter queue is ignored, unless it persists for `LASTING_NANOS` or for `LASTING_SHARE` of the measured
 * time.
 */
const WAITING_MIN = 10;
const LASTING_NANOS: Nanos = SECOND;
const LASTING_SHARE = 0.25;

type PoolSamples = OccupancySeries["pools"][number];

export interface SaturatedPool {
  readonly pool: PoolSamples;
  readonly full: SaturatedPeriod;
}

/**
 * Returns the first pool that was saturated at least half as long as any other. Callees are listed before
 * their callers, which fill up as a consequence.
 */
export function worstPool(limits: BottleneckEvidence): SaturatedPool | undefined {
  const { intervalNanos, pools } = limits.occupancy;
  const full = pools.flatMap((pool) => {
    const isFull = (i: number): boolean =>
      pool.waiting[i]! > 0 && pool.busy[i]! >= SATURATION * pool.count[i]! && !isDisturbed(i, limits);
    const period = worstPeriod(intervalNanos, limits.warmupNanos, pool.waiting, isFull);
    if (period === undefined) return [];
    const measuredNanos = intervalNanos * pool.waiting.length - limits.warmupNanos;
    // A consumer that only drained a backlog from the warm-up is no bottleneck, because no client waits for
    // it.
    const isLeftOver =
      period.fromNanos < limits.warmupNanos + intervalNanos && !isFull(pool.waiting.length - 1);
    if (pool.kind === "consumers" && isLeftOver) return [];
    const isLasting = lengthOf(period) >= Math.min(LASTING_NANOS, LASTING_SHARE * measuredNanos);
    return isLasting || period.waitingMax >= WAITING_MIN ? [{ pool, full: period }] : [];
  });
  const longest = Math.max(0, ...full.map((each) => lengthOf(each.full)));
  return full.find((each) => lengthOf(each.full) >= longest / 2);
}

function isDisturbed(
  sample: number,
  { disturbed, occupancy: { intervalNanos } }: BottleneckEvidence,
): boolean {
  const beginNanos = sample * intervalNanos;
  return disturbed.some(
    ({ fromNanos, untilNanos }) => beginNanos + intervalNanos >= fromNanos && beginNanos < untilNanos,
  );
}

/** Returns the first downstream pool that was saturated in the same period, even if not in every sample. */
export function downstreamPool(
  { pool, full }: SaturatedPool,
  limits: BottleneckEvidence,
): SaturatedPool | undefined {
  const { intervalNanos, pools } = limits.occupancy;
  const reached = functionsReached(pool, pools);
  for (const other of pools.slice(0, pools.indexOf(pool))) {
    if (other.kind === "connections" || other.kind === "consumers") continue;
    if (other.fn !== undefined && reached?.has(other.fn) === false) continue;
    const waiting = samplesWithin(other.waiting, intervalNanos, full);
    const queued = waiting.filter((each) => each > 0).length;
    // A pool at its maximum size has little queueing while its caller has no more workers than it does. It is
    // still the bottleneck.
    if (queued === 0 || (queued < AWAITED_SHARE * waiting.length && !isAtBound(other))) continue;
    const busy = meanOrZero(samplesWithin(other.busy, intervalNanos, full));
    if (busy < SATURATION * meanOrZero(samplesWithin(other.count, intervalNanos, full))) continue;
    return { pool: other, full: withQueue(full, waiting) };
  }
  return undefined;
}

const isAtBound = ({ count, countMax }: PoolSamples): boolean =>
  countMax !== undefined && Math.max(...count) >= countMax;

/**
 * If most of the pool's members were queued at saturated stations, returns the station with the longest
 * queue.
 */
export function downstreamStation(
  { pool, full }: SaturatedPool,
  { stations, series, occupancy }: BottleneckEvidence,
): { readonly station: StationResult; readonly full: SaturatedPeriod } | undefined {
  const reached = functionsReached(pool, occupancy.pools);
  const awaited = series.stations
    .filter(({ station, role }) => role !== "worker" || reached?.has(partOf(station)) !== false)
    .filter(
      ({ utilisation }) => meanOrZero(samplesWithin(utilisation, series.intervalNanos, full)) >= SATURATION,
    )
    .map(({ station, queueLength }) => ({
      name: station,
      queue: samplesWithin(queueLength, series.intervalNanos, full),
    }))
    .sort((a, b) => meanOrZero(b.queue) - meanOrZero(a.queue));
  const queued = awaited.reduce((sum, { queue }) => sum + meanOrZero(queue), 0);
  const [first] = awaited;
  if (
    first === undefined ||
    queued < AWAITED_SHARE * meanOrZero(samplesWithin(pool.busy, occupancy.intervalNanos, full))
  )
    return undefined;
  const station = stations.find((each) => each.station === first.name);
  return station && { station, full: withQueue(full, first.queue) };
}

/** Returns the throttling limit, if calls backed off for long enough to have filled the pool. */
export function downstreamLimit(
  { pool, full }: SaturatedPool,
  { throttlingLimit: limit, occupancy }: BottleneckEvidence,
): ThrottlingLimit | undefined {
  const busyNanos = meanOrZero(samplesWithin(pool.busy, occupancy.intervalNanos, full)) * lengthOf(full);
  if (limit === undefined || busyNanos === 0) return undefined;
  return limit.backoffNanos(pool) >= BACKOFF_SHARE * busyNanos ? limit : undefined;
}

/**
 * Returns the pool's function and all functions that it calls, transitively. Undefined means that it may call
 * any.
 */
function functionsReached(pool: PoolSamples, pools: readonly PoolSamples[]): Set<string> | undefined {
  if (pool.calls === undefined) return undefined;
  const callsOf = new Map(pools.map(({ fn, calls }) => [fn, calls]));
  const reached = new Set([...(pool.fn === undefined ? [] : [pool.fn]), ...pool.calls]);
  for (const fn of reached) {
    const calls = callsOf.get(fn);
    if (calls === undefined) return undefined;
    for (const called of calls) reached.add(called);
  }
  return reached;
}

/** Returns the same period with the queue lengths of another pool or station. */
const withQueue = (full: SaturatedPeriod, waiting: readonly number[]): SaturatedPeriod => ({
  ...full,
  waiting: meanOrZero(waiting) * waiting.length,
  waitingMax: Math.ceil(Math.max(0, ...waiting)),
});

/**
 * Returns the last part of a station's name, such as `io` for `storage-1/io`. For worker threads it names the
 * function.
 */
export const partOf = (station: string): string => station.slice(station.lastIndexOf("/") + 1);

/**
 * Returns the busiest of the pools that cannot grow. A near tie goes to the first pool, because callers are
 * always slightly busier than the callees that they wait for.
 */
export function busiestBounded(
  limits: BottleneckEvidence,
): { readonly pool: PoolSamples; readonly share: number } | undefined {
  const { intervalNanos, pools } = limits.occupancy;
  const bounded = pools.filter(isAtBound).map((pool) => {
    const first = firstMeasured(intervalNanos, limits.warmupNanos, pool.busy.length);
    const busy = pool.busy.filter((_, sample) => sample >= first && !isDisturbed(sample, limits));
    return { pool, share: meanOrZero(busy) / Math.max(1, ...pool.count) };
  });
  const most = bounded.reduce((most, { share }) => Math.max(most, share), 0);
  return bounded.find(({ share }) => share >= ABOUT_AS_BUSY * most);
}
