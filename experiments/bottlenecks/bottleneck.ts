/**
 * What held the load back, at the moment when it was worst: an average over the run hides a station that drowned for a fifth of a second, and
 * calls also wait where nothing works, for a worker or a connection.
 */

import { RATE, readable, readableCount, TIME } from "../../scenarios/format/quantity.ts";
import type { StationResult } from "../run/result.ts";
import type { Limits } from "./limits.ts";
import { type Full, LIMITING_SHARE, lengthOf, within, worstStretch } from "./saturated-periods.ts";
import {
  busiestBounded,
  type FullPlace,
  partOf,
  placeAwaited,
  stationAwaited,
  worstPlace,
} from "./saturated-pools.ts";

/** From this utilisation on something is worth a word. */
const NOTABLE_SHARE = 0.7;
/** A queue with fewer waiting for each server is work as usual. */
const WAITING_PER_SERVER_MIN = 10;
/** Full for so much of the measured time is full all the time. */
const THROUGHOUT = 0.9;

/** One or two sentences: whether everything was served that was asked for, and what limits the system. */
export function limitSentence(limits: Limits): string {
  const { short } = limits;
  const limit = limitOf(limits);
  if (short === undefined) return limit;
  const { offeredPerSecond, servedPerSecond } = short;
  const served = servedPerSecond === 0 ? "None" : `Only ${readable(RATE, servedPerSecond)}`;
  return `${served} of the ${readable(RATE, offeredPerSecond)} requests offered were served. ${limit}`;
}

/** What was full all the time: of several the one where most waits, because the others have to wait for it. */
export function limitingStation(stations: readonly StationResult[]): StationResult | undefined {
  const always = stations.filter(({ utilisation }) => utilisation.mean >= LIMITING_SHARE);
  return greatest(always, ({ queueLength }) => queueLength.mean);
}

function limitOf(limits: Limits): string {
  const { stations } = limits;
  const constant = limitingStation(stations);
  if (constant !== undefined) {
    const queue = constant.queueLength.mean.toFixed(constant.queueLength.mean < 10 ? 1 : 0);
    return `${constant.station} limits the load: it is busy ${percentOf(constant)} of the time, with ${queue} jobs waiting on average${peersOf(constant, stations)}.`;
  }
  const station = worstStation(limits);
  const place = worstPlace(limits);
  // Calls that wait for a station keep what they occupy: that is full as well then, and for not much longer.
  if (place !== undefined && (station === undefined || lengthOf(place.full) > 2 * lengthOf(station.full)))
    return causeSentences(place, limits);
  if (station !== undefined) return stationSentence(station);
  const busiest = greatest(stations, ({ utilisation }) => utilisation.mean);
  const bounded = busiestBounded(limits);
  if (bounded !== undefined && bounded.share >= Math.max(NOTABLE_SHARE, busiest?.utilisation.mean ?? 0)) {
    const { name, count } = bounded.place;
    return `Nothing was overloaded. The nearest to their limit are the ${name}, busy ${(bounded.share * 100).toFixed(0)} % of the time; there can be no more than ${readableCount(Math.max(...count))}.`;
  }
  if (busiest === undefined) return "No station did any work.";
  return busiest.utilisation.mean >= NOTABLE_SHARE
    ? `Nothing was overloaded. The nearest to its limit is ${busiest.station}, busy ${percentOf(busiest)} of the time${peersOf(busiest, stations)}.`
    : `Nothing is near its limit: the busiest station, ${busiest.station}, is busy ${percentOf(busiest)} of the time.`;
}

// ---- Stations --------------------------------------------------------------------------------------------------------

function worstStation({ stations, series, warmupNanos }: Limits) {
  let worst: { readonly station: StationResult; readonly full: Full } | undefined;
  for (const { station: name, utilisation, queueLength } of series.stations) {
    const full = worstStretch(
      series.intervalNanos,
      warmupNanos,
      queueLength,
      (i) => utilisation[i]! >= LIMITING_SHARE,
    );
    if (full === undefined) continue;
    // Looked for among all of them, so only for the few that were full.
    const station = stations.find((each) => each.station === name);
    if (station === undefined) continue;
    const mean = (full.waiting * series.intervalNanos) / lengthOf(full);
    if (mean < WAITING_PER_SERVER_MIN * station.servers) continue;
    if (worst === undefined || full.waiting > worst.full.waiting) worst = { station, full };
  }
  return worst;
}

function stationSentence({ station, full }: NonNullable<ReturnType<typeof worstStation>>): string {
  const most = readableCount(Math.max(station.queueLengthMax, full.waitingMax));
  return `${station.station} was overloaded for ${readable(TIME, lengthOf(full))}, from ${readable(TIME, full.fromNanos)} on, with up to ${most} jobs waiting. Over the whole run it was busy ${percentOf(station)} of the time.`;
}

const percentOf = ({ utilisation }: StationResult): string => `${(utilisation.mean * 100).toFixed(0)} %`;

/** Others of the same kind that are about as busy. */
function peersOf(station: StationResult, stations: readonly StationResult[]): string {
  const peers = stations.filter(
    (each) =>
      each !== station &&
      each.role === station.role &&
      each.kind === station.kind &&
      partOf(each.station) === partOf(station.station) &&
      each.utilisation.mean > station.utilisation.mean * 0.9,
  ).length;
  return peers === 0 ? "" : `; ${peers} more like it ${peers === 1 ? "is" : "are"} as busy`;
}

function greatest(
  stations: readonly StationResult[],
  by: (station: StationResult) => number,
): StationResult | undefined {
  return stations.reduce<StationResult | undefined>(
    (best, each) => (best === undefined || by(each) > by(best) ? each : best),
    undefined,
  );
}

// ---- Places ----------------------------------------------------------------------------------------------------------

/** Names what those who had the place waited for, if that was full too; the queue is then mostly at the place. */
function causeSentences(held: FullPlace, limits: Limits): string {
  const place = placeAwaited(held, limits);
  const station = stationAwaited(place ?? held, limits);
  const cause = station === undefined ? placeSentence(place ?? held, limits) : stationSentence(station);
  if (place === undefined && station === undefined) return cause;
  return `${cause} As a result, ${queueOf(held)} waited for ${held.place.name}.`;
}

function placeSentence(
  { place, full }: FullPlace,
  { warmupNanos, places: { intervalNanos } }: Limits,
): string {
  const { name, waiting } = place;
  const most = Math.max(...within(place.count, intervalNanos, full));
  const measured = intervalNanos * waiting.length - warmupNanos;
  const what = `${name[0]!.toUpperCase()}${name.slice(1)}`;
  const all = most === 1 ? "the only one" : `all ${readableCount(most)}`;
  const queue = queueOf({ place, full });
  const when = `for ${readable(TIME, lengthOf(full))}, from ${readable(TIME, full.fromNanos)} on`;
  if (most === 0) return `There were no ${name} ${when}, and ${queue} waited for one.`;
  if (lengthOf(full) >= THROUGHOUT * measured)
    return `${what} limit the load: ${all} ${most === 1 ? "is" : "are"} busy, and ${queue} ${full.waitingMax === 1 ? "waits" : "wait"} for one.`;
  return `${what} limited the load: ${all} ${most === 1 ? "was" : "were"} busy ${when}, and ${queue} waited for one.`;
}

const WAITERS = { workers: "call", calls: "call", connections: "request", consumers: "message" } as const;

const queueOf = ({ place: { kind }, full: { waitingMax } }: FullPlace): string =>
  waitingMax === 1 ? `1 ${WAITERS[kind]}` : `up to ${readableCount(waitingMax)} ${WAITERS[kind]}s`;
