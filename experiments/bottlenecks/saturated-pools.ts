/**
 * Which place was full, and because of what. A caller keeps its worker while it waits for an answer, so the longest queue is often in
 * front of the caller, and only a few calls wait where the cause is.
 */

import { type Nanos, SECOND } from "../../sim/units.ts";
import type { PlacesSeries } from "../run/replication.ts";
import type { StationResult } from "../run/result.ts";
import type { Limits } from "./limits.ts";
import { type Full, LIMITING_SHARE, lengthOf, meanOf, within, worstStretch } from "./saturated-periods.ts";

/** Others wait for a place that has a queue at so many of the looks, and for stations at which so many of them queue. */
const AWAITED_SHARE = 0.5;
const ABOUT_AS_BUSY = 0.95;
/** A queue of fewer is work as usual, unless it stays for so long, or for so much of the measured time. */
const WAITING_MIN = 10;
const LASTING_NANOS: Nanos = SECOND;
const LASTING_SHARE = 0.25;

type Place = PlacesSeries["places"][number];

export interface FullPlace {
  readonly place: Place;
  readonly full: Full;
}

/** The first that was full about as long as any: others are full because of those that they wait for. */
export function worstPlace(limits: Limits): FullPlace | undefined {
  const { intervalNanos, places } = limits.places;
  const full = places.flatMap((place) => {
    const isFull = (i: number): boolean =>
      place.waiting[i]! > 0 && place.busy[i]! >= LIMITING_SHARE * place.count[i]! && !isDisturbed(i, limits);
    const its = worstStretch(intervalNanos, limits.warmupNanos, place.waiting, isFull);
    if (its === undefined) return [];
    const measuredNanos = intervalNanos * place.waiting.length - limits.warmupNanos;
    // No client waits for a consumer, and it has worked off what the warm-up left.
    const isLeftOver =
      its.fromNanos < limits.warmupNanos + intervalNanos && !isFull(place.waiting.length - 1);
    if (place.kind === "consumers" && isLeftOver) return [];
    const isLasting = lengthOf(its) >= Math.min(LASTING_NANOS, LASTING_SHARE * measuredNanos);
    return isLasting || its.waitingMax >= WAITING_MIN ? [{ place, full: its }] : [];
  });
  const longest = Math.max(0, ...full.map((each) => lengthOf(each.full)));
  return full.find((each) => lengthOf(each.full) >= longest / 2);
}

function isDisturbed(look: number, { disturbed, places: { intervalNanos } }: Limits): boolean {
  const beginNanos = look * intervalNanos;
  return disturbed.some(
    ({ fromNanos, untilNanos }) => beginNanos + intervalNanos >= fromNanos && beginNanos < untilNanos,
  );
}

/** Of the places that those who have this one wait for, the first that was full in the same stretch, if not at every look. */
export function placeAwaited({ place, full }: FullPlace, limits: Limits): FullPlace | undefined {
  const { intervalNanos, places } = limits.places;
  const reached = functionsReached(place, places);
  for (const other of places.slice(0, places.indexOf(place))) {
    if (other.kind === "connections" || other.kind === "consumers") continue;
    if (other.fn !== undefined && reached?.has(other.fn) === false) continue;
    const waiting = within(other.waiting, intervalNanos, full);
    const queued = waiting.filter((each) => each > 0).length;
    // While the caller has no more workers than it, a place that cannot grow has no queue, and is the limit all the same.
    if (queued === 0 || (queued < AWAITED_SHARE * waiting.length && !isAtBound(other))) continue;
    const busy = meanOf(within(other.busy, intervalNanos, full));
    if (busy < LIMITING_SHARE * meanOf(within(other.count, intervalNanos, full))) continue;
    return { place: other, full: withQueue(full, waiting) };
  }
  return undefined;
}

const isAtBound = ({ count, countMax }: Place): boolean =>
  countMax !== undefined && Math.max(...count) >= countMax;

/** Where most of those who had the place queued at stations that were full in the same stretch, the one with the longest queue. */
export function stationAwaited(
  { place, full }: FullPlace,
  { stations, series, places }: Limits,
): { readonly station: StationResult; readonly full: Full } | undefined {
  const reached = functionsReached(place, places.places);
  const awaited = series.stations
    .filter(({ station, role }) => role !== "worker" || reached?.has(partOf(station)) !== false)
    .filter(({ utilisation }) => meanOf(within(utilisation, series.intervalNanos, full)) >= LIMITING_SHARE)
    .map(({ station, queueLength }) => ({
      name: station,
      queue: within(queueLength, series.intervalNanos, full),
    }))
    .sort((a, b) => meanOf(b.queue) - meanOf(a.queue));
  const queued = awaited.reduce((sum, { queue }) => sum + meanOf(queue), 0);
  const [first] = awaited;
  if (first === undefined || queued < AWAITED_SHARE * meanOf(within(place.busy, places.intervalNanos, full)))
    return undefined;
  const station = stations.find((each) => each.station === first.name);
  return station && { station, full: withQueue(full, first.queue) };
}

/** The function of a place and all that it waits for, however indirectly; undefined where that may be any. */
function functionsReached(place: Place, places: readonly Place[]): Set<string> | undefined {
  if (place.calls === undefined) return undefined;
  const callsOf = new Map(places.map(({ fn, calls }) => [fn, calls]));
  const reached = new Set([...(place.fn === undefined ? [] : [place.fn]), ...place.calls]);
  for (const fn of reached) {
    const calls = callsOf.get(fn);
    if (calls === undefined) return undefined;
    for (const called of calls) reached.add(called);
  }
  return reached;
}

/** The same stretch with the queue of something else. */
const withQueue = (full: Full, waiting: readonly number[]): Full => ({
  ...full,
  waiting: meanOf(waiting) * waiting.length,
  waitingMax: Math.ceil(Math.max(0, ...waiting)),
});

/** `io` of `storage-1/io`: what a process has several kinds of. Of the threads of workers it is their function. */
export const partOf = (station: string): string => station.slice(station.lastIndexOf("/") + 1);

/** Of the places that cannot grow, the first that was about as busy as any: callers are a little busier than those that they wait for. */
export function busiestBounded(
  limits: Limits,
): { readonly place: Place; readonly share: number } | undefined {
  const { intervalNanos, places } = limits.places;
  const first = Math.ceil(limits.warmupNanos / intervalNanos);
  const bounded = places.filter(isAtBound).map((place) => {
    const busy = place.busy.filter((_, look) => look >= first && !isDisturbed(look, limits));
    return { place, share: meanOf(busy) / Math.max(1, ...place.count) };
  });
  const most = bounded.reduce((most, { share }) => Math.max(most, share), 0);
  return bounded.find(({ share }) => share >= ABOUT_AS_BUSY * most);
}
