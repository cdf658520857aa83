/**
 * Identifies a run's bottleneck and describes it. The analysis looks at the worst period, because an average
 * over the run hides a station that was saturated for only 200 ms. It also looks at pools of workers and
 * connections, where calls queue without using a CPU.
 */

import type { ThrottlingLimit } from "../../models/system/system.ts";
import { RATE, readable, readableCount, TIME } from "../../scenarios/format/quantity.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import type { StationResult } from "../result/result.ts";
import type { BottleneckEvidence } from "./evidence.ts";
import {
  lengthOf,
  NEAR_SATURATION,
  SATURATION,
  type SaturatedPeriod,
  samplesWithin,
  worstPeriod,
} from "./saturated-periods.ts";
import {
  busiestBounded,
  downstreamLimit,
  downstreamPool,
  downstreamStation,
  partOf,
  type SaturatedPool,
  worstPool,
} from "./saturated-pools.ts";

/** A shorter queue per server is normal operation, not overload. */
const WAITING_PER_SERVER_MIN = 10;
/** A station with a shorter mean queue per server has none. */
const QUEUE_MIN = 0.05;
/** A station that is saturated for this long is reported even if its queue is short. */
const LASTING_NANOS: Nanos = 250 * MILLISECOND;
/** A window's utilisation is reported instead of the run's if it is this much higher. */
const PEAK_ABOVE_MEAN_MIN = 0.1;
/** A pool that is saturated for this fraction of the measured time counts as permanently saturated. */
const THROUGHOUT = 0.9;
/** A load generator is the bottleneck if it costs its closed-loop clients this fraction of their time. */
const GENERATOR_SHARE = 0.1;

/**
 * Describes the bottleneck. If the system did not serve the offered load, the text starts with the shortfall.
 */
export function describeBottleneck(limits: BottleneckEvidence): string {
  const { short } = limits;
  const limit = bottleneckSentence(limits);
  if (short === undefined) return limit;
  const { offeredPerSecond, servedPerSecond } = short;
  const served = servedPerSecond === 0 ? "none" : `only ${readable(RATE, servedPerSecond)}`;
  return `Served ${served} of the ${readable(RATE, offeredPerSecond)} offered. ${limit}`;
}

/**
 * Returns the station that was saturated throughout. If several were, the one with the longest queue is the
 * cause.
 */
export function saturatedStation(stations: readonly StationResult[]): StationResult | undefined {
  const always = stations.filter(({ utilisation }) => utilisation.mean >= SATURATION);
  return maxBy(always, ({ queueLength }) => queueLength.mean);
}

function bottleneckSentence(limits: BottleneckEvidence): string {
  const { stations, awaited = stations, backlog } = limits;
  const behind = stations.find(({ station }) => station === backlog?.place);
  // Work that waits in a cache or in a batch is in no station's queue.
  if (behind !== undefined && backlog?.sustainableShare !== undefined)
    return `${behind.station} is the bottleneck: the load needs ${(100 / backlog.sustainableShare).toFixed(0)}% of its capacity${peersOf(behind, stations)}.`;
  const constant = saturatedStation(awaited);
  if (constant?.kind === "disk" && constant.queueLength.mean < QUEUE_MIN)
    return `${constant.station} is busy ${percentOf(constant)} of the time, but has no queue${peersOf(constant, stations)}. It is the bottleneck only if requests wait for its writes.`;
  if (constant !== undefined) {
    const queue = constant.queueLength.mean.toFixed(constant.queueLength.mean < 10 ? 1 : 0);
    return `${constant.station} is the bottleneck: it is busy ${percentOf(constant)} of the time, with ${queue} jobs waiting on average${peersOf(constant, stations)}.`;
  }
  const station = worstStation(limits, WAITING_PER_SERVER_MIN, 0);
  const pool = worstPool(limits);
  // A load generator that has stalled sends a burst, which briefly saturates stations and pools.
  const { nanos = 0, ofNanos = 0 } = limits.generatorWait ?? {};
  if (
    nanos > GENERATOR_SHARE * ofNanos &&
    [station, pool].every((each) => !each || lengthOf(each.full) < nanos)
  )
    return `The load generator is the bottleneck: its clients wait for its garbage collection ${percent(nanos / ofNanos)} of the time, and the latencies include that wait.`;
  // Calls keep their worker while they wait for a station, so a saturated station also saturates the pool.
  // Blame the pool only if it was saturated for much longer.
  if (pool !== undefined && (station === undefined || lengthOf(pool.full) > 2 * lengthOf(station.full)))
    return isStalled(limits) && station === undefined ? STALLED : causeSentences(pool, limits);
  if (station !== undefined) return stationSentence(station);
  if (backlog !== undefined) return `The bottleneck is the backlog for ${backlog.place}.`;
  // Rejected calls form no queue, so no pool appears saturated.
  if (limits.rejectingLimit !== undefined) return `${limits.rejectingLimit} was the bottleneck.`;
  const [rejecting] = (limits.instances?.functions ?? []).toSorted(
    (a, b) => b.rejected.mean - a.rejected.mean,
  );
  if (rejecting !== undefined && rejecting.rejected.mean > 0)
    return `Instances of ${rejecting.name} were the bottleneck: some of its calls were rejected because no instance could take them.`;
  const [shedding] = (limits.calls ?? []).toSorted((a, b) => b.rejected - a.rejected);
  if (shedding !== undefined && shedding.rejected > 0)
    return `Workers of ${shedding.target} were the bottleneck: some calls were rejected because its queue was full.`;
  if (limits.throttlingLimit !== undefined) return throttlingSentence(limits.throttlingLimit);
  return briefSaturationSentence(limits) ?? noBottleneckSentence(limits);
}

const isStalled = (limits: BottleneckEvidence): boolean =>
  limits.isStalled === true || limits.short?.servedPerSecond === 0;
const STALLED = "No call finished, so the full pools do not show a bottleneck.";

/** Describes a station that was saturated for a part of the run. Few clients cannot form a long queue. */
function briefSaturationSentence(limits: BottleneckEvidence): string | undefined {
  const peak = busiestWindow(limits);
  if (peak !== undefined && peak.utilisation >= SATURATION) {
    // A disk that commits in groups is always busy, and can still take more load.
    const state = peak.station.kind === "disk" ? "was almost never idle" : "was saturated";
    return `${peak.station.station} ${state} ${peak.when} (${percent(peak.utilisation)} busy). ${wholeRunSentence(peak.station)}`;
  }
  const station = worstStation(limits, QUEUE_MIN, LASTING_NANOS);
  return station && stationSentence(station);
}

function noBottleneckSentence(limits: BottleneckEvidence): string {
  const { stations, awaited = stations } = limits;
  const busiest = maxBy(stations, ({ utilisation }) => utilisation.mean);
  const bounded = busiestBounded(limits);
  if (bounded !== undefined && bounded.share >= Math.max(NEAR_SATURATION, busiest?.utilisation.mean ?? 0)) {
    if (isStalled(limits)) return STALLED;
    const { name, count } = bounded.pool;
    return `No bottleneck. Close to saturation: the ${name}, at ${(bounded.share * 100).toFixed(0)}% utilisation with a maximum of ${readableCount(Math.max(...count))}.`;
  }
  if (busiest === undefined) return "No station did any work.";
  if (limits.isRecorded) return peakSentence(limits);
  if (busiest.utilisation.mean >= NEAR_SATURATION && !awaited.includes(busiest))
    return `No bottleneck. ${busiest.station} is busy ${percentOf(busiest)} of the time, but operations complete without waiting for it.`;
  const peak = busiestWindow(limits);
  if (peak !== undefined && peak.utilisation >= busiest.utilisation.mean + PEAK_ABOVE_MEAN_MIN) {
    const state =
      peak.utilisation >= NEAR_SATURATION ? "Close to saturation" : "No bottleneck. Highest utilisation";
    return `${state}: ${peak.station.station} at ${percent(peak.utilisation)} ${peak.when}. ${wholeRunSentence(peak.station)}`;
  }
  return busiest.utilisation.mean >= NEAR_SATURATION
    ? `No bottleneck. Close to saturation: ${busiest.station} at ${percentOf(busiest)} utilisation${peersOf(busiest, stations)}.`
    : `No bottleneck. Highest utilisation: ${busiest.station} at ${percentOf(busiest)}.`;
}

const throttlingSentence = ({ name }: ThrottlingLimit): string =>
  `${name} was the bottleneck: throttled calls kept their workers while they waited to retry.`;

// ---- Stations ---------------------------------------------------------------------------------------------

/** Returns the highest utilisation in the table of windows, with a phrase such as `during pause primary`. */
function busiestWindow({
  stations,
  awaited = stations,
  windows = [],
}: BottleneckEvidence):
  | { readonly station: StationResult; readonly utilisation: number; readonly when: string }
  | undefined {
  const peaks = windows.flatMap(({ kind, causes, busiest, baseline: { busiest: usual } }) => {
    const station = awaited.find((each) => each.station === busiest?.station);
    const isUsual =
      usual &&
      usual.station === busiest?.station &&
      busiest.utilisation - usual.utilisation < PEAK_ABOVE_MEAN_MIN;
    const when = `${kind === "during" ? "during" : "after"} ${causes.join(" + ")}${isUsual ? ", much as in the baseline" : ""}`;
    return station === undefined ? [] : { station, utilisation: busiest!.utilisation, when };
  });
  return peaks.sort((a, b) => b.utilisation - a.utilisation)[0];
}

interface SaturatedStation {
  readonly station: StationResult;
  readonly full: SaturatedPeriod;
}

function worstStation(
  { stations, series, warmupNanos }: BottleneckEvidence,
  waitingPerServerMin: number,
  nanosMin: Nanos,
): SaturatedStation | undefined {
  let worst: SaturatedStation | undefined;
  for (const { station: name, utilisation, queueLength } of series.stations) {
    const full = worstPeriod(
      series.intervalNanos,
      warmupNanos,
      queueLength,
      (i) => utilisation[i]! >= SATURATION,
    );
    if (full === undefined || lengthOf(full) < nanosMin) continue;
    // This search is linear, so it is done only for the few stations that were saturated.
    const station = stations.find((each) => each.station === name);
    if (station === undefined) continue;
    const mean = (full.waiting * series.intervalNanos) / lengthOf(full);
    if (mean < waitingPerServerMin * station.servers) continue;
    if (worst === undefined || full.waiting > worst.full.waiting) worst = { station, full };
  }
  return worst;
}

/** Describes the busiest interval of any station. The mean over a recorded day would hide the rush hour. */
function peakSentence({ series: { stations, intervalNanos }, warmupNanos }: BottleneckEvidence): string {
  let peak = { station: "", share: 0 };
  for (const { station, utilisation } of stations) {
    const share = Math.max(0, ...utilisation.slice(Math.floor(warmupNanos / intervalNanos)));
    if (share > peak.share) peak = { station, share };
  }
  if (peak.share === 0) return "No bottleneck.";
  const verdict = peak.share >= SATURATION ? "No lasting bottleneck" : "No bottleneck";
  const shown = peak.share < 0.01 ? "under 1%" : percent(peak.share);
  return `${verdict}. Highest utilisation in any ${readable(TIME, intervalNanos)}: ${peak.station} at ${shown}. Shorter bursts may be higher.`;
}

function stationSentence({ station, full }: SaturatedStation): string {
  const most = readableCount(Math.max(station.queueLengthMax, full.waitingMax));
  return `${station.station} was saturated for ${readable(TIME, lengthOf(full))}, starting at ${readable(TIME, full.fromNanos)}, with up to ${most} jobs waiting. ${wholeRunSentence(station)}`;
}

const wholeRunSentence = (station: StationResult): string =>
  `Over the whole run it was busy ${percentOf(station)} of the time.`;

const percent = (share: number): string => `${(share * 100).toFixed(0)}%`;
const percentOf = ({ utilisation }: StationResult): string => percent(utilisation.mean);

/**
 * Returns a clause that counts the stations of the same kind that are about as busy, or "" if there are none.
 */
function peersOf(station: StationResult, stations: readonly StationResult[]): string {
  const peers = stations.filter(
    (each) =>
      each !== station &&
      each.role === station.role &&
      each.kind === station.kind &&
      partOf(each.station) === partOf(station.station) &&
      each.utilisation.mean > station.utilisation.mean * 0.9,
  ).length;
  return peers === 0 ? "" : `; ${peers} similar ${peers === 1 ? "station is" : "stations are"} about as busy`;
}

function maxBy(
  stations: readonly StationResult[],
  by: (station: StationResult) => number,
): StationResult | undefined {
  return stations.reduce<StationResult | undefined>(
    (best, each) => (best === undefined || by(each) > by(best) ? each : best),
    undefined,
  );
}

// ---- Pools ------------------------------------------------------------------------------------------------

/**
 * Describes a saturated pool. If its members were waiting for a saturated pool or station, or were
 * throttled, names that as the cause.
 */
function causeSentences(held: SaturatedPool, limits: BottleneckEvidence): string {
  const pool = downstreamPool(held, limits);
  const station = downstreamStation(pool ?? held, limits);
  const limit = station === undefined ? downstreamLimit(pool ?? held, limits) : undefined;
  if (limit !== undefined)
    return `${throttlingSentence(limit)} Meanwhile, ${queueOf(held)} waited for ${held.pool.name}.`;
  const cause = station === undefined ? poolSentence(pool ?? held, limits) : stationSentence(station);
  if (pool === undefined && station === undefined) return cause;
  return `${cause} As a result, ${queueOf(held)} waited for ${held.pool.name}.`;
}

function poolSentence(
  { pool, full }: SaturatedPool,
  { warmupNanos, occupancy: { intervalNanos } }: BottleneckEvidence,
): string {
  const { name, waiting } = pool;
  const most = Math.max(...samplesWithin(pool.count, intervalNanos, full));
  const measured = intervalNanos * waiting.length - warmupNanos;
  const what = `${name[0]!.toUpperCase()}${name.slice(1)}`;
  const all = most === 1 ? "the only one" : `all ${readableCount(most)}`;
  const queue = queueOf({ pool, full });
  const when = `for ${readable(TIME, lengthOf(full))}, starting at ${readable(TIME, full.fromNanos)}`;
  if (most === 0) return `There were no ${name} ${when}, and ${queue} waited for one.`;
  if (lengthOf(full) >= THROUGHOUT * measured)
    return `${what} are the bottleneck: ${all} ${most === 1 ? "is" : "are"} busy, and ${queue} ${full.waitingMax === 1 ? "waits" : "wait"} for one.`;
  return `${what} were the bottleneck: ${all} ${most === 1 ? "was" : "were"} busy ${when}, and ${queue} waited for one.`;
}

const WAITERS = { workers: "call", calls: "call", connections: "request", consumers: "message" } as const;

const queueOf = ({ pool: { kind }, full: { waitingMax } }: SaturatedPool): string =>
  waitingMax === 1 ? `1 ${WAITERS[kind]}` : `up to ${readableCount(waitingMax)} ${WAITERS[kind]}s`;
