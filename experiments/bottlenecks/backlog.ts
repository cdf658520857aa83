/**
 * Detects work that piles up (docs/reference/reports.md, "Backlogs"). A cache or a queue can accept work that
 * no client waits for, so latencies can look good although the system does not sustain the load.
 */

import { meanOrZero, sum } from "../../sim/metrics/sum.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";
import { disturbedBy } from "../faults/results.ts";
import type { OccupancySeries, ReplicationResult } from "../replication/replication-result.ts";
import type { BackgroundSeries } from "../replication/watch-background.ts";
import type { BacklogResult, OperationResult } from "../result/result.ts";

/** A period is split into this many parts. Their means smooth out the noise of single samples. */
const PARTS = 4;
/** Less growth is only a burst: in items for a queue, and in service time for a server. */
const GROWTH_MIN = 10;
const GROWTH_NANOS_MIN: Nanos = 10 * MILLISECOND;
/** A shorter part of the measured time between faults is not examined. */
const STRETCH_SHARE_MIN = 0.25;

/** How much evidence a backlog needs. */
interface Standard {
  /** The least growth, as a fraction of the work that arrived. */
  readonly shareMin: number;
  /** The least growth of a queue, in standard deviations of the number of items that arrived. */
  readonly deviationsMin: number;
  /** Whether a server's backlog must also grow steadily, as that of a queue always must. */
  readonly isSteady: boolean;
}

/** A report must not raise a false alarm about a load just below the limit. */
const CLEAR: Standard = { shareMin: 0.02, deviationsMin: 3, isSteady: true };
/** A capacity search must not accept a load just above the limit. */
export const LIKELY: Standard = { shareMin: 0.005, deviationsMin: 0, isSteady: false };

export type Backlog = Omit<BacklogResult, "sustainable">;

/** Times count from the start of the warm-up. */
interface Period {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
}

/** Returns the backlog at one place within a period, or undefined if it has none. */
type Examine = (period: Period) => Backlog | undefined;

/** A resource where work can pile up. */
interface Place {
  readonly name: string;
  readonly unit?: "bytes" | undefined;
  readonly clock: Clock;
  /** Returns the backlog that the load causes. Undefined if only a fault can cause one here. */
  readonly examine: Examine | undefined;
  /** Returns the unfinished work at each sample: items for a queue, and milliseconds for a server. */
  levels(): readonly number[];
  /** The size of one level in `unit`. */
  readonly unitsPerLevel: number;
  /** Returns the levels that were served per sample, if they are known. */
  served(period: Period): number | undefined;
}

type Measured = Pick<ReplicationResult, "occupancy" | "background" | "series" | "stations" | "faults">;

interface Times {
  readonly warmupNanos: Nanos;
  readonly durationNanos: Nanos;
}

/** Returns the backlog that a variant reports: the median one, if most replications clearly have one. */
export function backlogResult(
  times: Times,
  replications: readonly Measured[],
  main: OperationResult | undefined,
): BacklogResult | undefined {
  const found = replications
    .flatMap((each) => worstBacklog(each, times, CLEAR) ?? backlogAfterFault(each, times) ?? [])
    .sort(worstFirst);
  if (2 * found.length <= replications.length) return undefined;
  const backlog = found[Math.floor(found.length / 2)]!;
  if (backlog.sustainableShare === undefined || !main?.count) return backlog;
  const perSecond = backlog.sustainableShare * main.throughputPerSecond.mean;
  return { ...backlog, sustainable: { operation: main.operation, perSecond } };
}

const worstFirst = (a: Backlog, b: Backlog): number =>
  (a.sustainableShare ?? 1) - (b.sustainableShare ?? 1) || b.growthPerSecond - a.growthPerSecond;

/** Returns the backlog of the resource that sustains the smallest part of the load. */
export function worstBacklog(run: Measured, times: Times, standard: Standard): Backlog | undefined {
  const whole = { fromNanos: times.warmupNanos, untilNanos: times.warmupNanos + times.durationNanos };
  const stretches = stretchesOf(whole, disturbedBy(run.faults));
  const backlogs = placesOf(run, standard).flatMap(({ examine }) =>
    // Work that piles up only while a fault lasts is a cost of that fault, and says nothing about the load.
    examine?.(whole) === undefined
      ? []
      : (stretches.map(examine).findLast((each) => each !== undefined) ?? []),
  );
  return backlogs.sort(worstFirst)[0];
}

/**
 * Returns the fastest-growing backlog that began after a fault and still grows at the end. Unlike a backlog
 * that the load causes, it may be short, and its resource may have stopped altogether.
 */
function backlogAfterFault(run: Measured, { warmupNanos, durationNanos }: Times): Backlog | undefined {
  const faults = (run.faults?.periods ?? []).toSorted((a, b) => a.fromNanos - b.fromNanos);
  if (faults.length === 0) return undefined;
  const endNanos = warmupNanos + durationNanos;
  const untilEnd = (fromNanos: Nanos): Period => ({
    fromNanos: Math.max(warmupNanos, fromNanos),
    untilNanos: endNanos + 1,
  });
  const firstNanos = faults[0]!.fromNanos;
  const healedNanos = faults.reduce(
    (latest, { untilNanos }) =>
      untilNanos !== null && untilNanos < endNanos ? Math.max(latest, untilNanos) : latest,
    firstNanos,
  );
  const backlogs = placesOf(run, CLEAR).flatMap((place): Backlog[] => {
    const { name, unit, clock } = place;
    const levels = place.levels();
    const since = (nanos: Nanos): number[] => within(untilEnd(nanos), clock, levels);
    const before = within({ fromNanos: warmupNanos, untilNanos: firstNanos }, clock, levels);
    const usual = Math.max(0, ...before);
    const after = since(firstNanos);
    const last = after.at(-1) ?? 0;
    const isDraining = last < (since(healedNanos)[0] ?? 0);
    if (last < 2 * usual + GROWTH_MIN || isDraining || keepsGrowing(before)) return [];
    // The backlog may begin well after the first fault, or with a later one.
    const excursion = after.length - 1 - after.findLastIndex((level) => level <= usual);
    const onsetNanos = Math.max(firstNanos, endNanos - excursion * clock.intervalNanos);
    const growth = [onsetNanos, ...faults.map(({ fromNanos }) => fromNanos).filter((at) => at > onsetNanos)]
      .map((nanos) => finalGrowthOf(since(nanos), place.served(untilEnd(nanos))))
      .find((each) => each > 0);
    if (growth === undefined) return [];
    const growthPerSecond = (growth * place.unitsPerLevel * SECOND) / clock.intervalNanos;
    return [{ place: name, growthPerSecond, ...(unit && { unit }), afterFault: true }];
  });
  return backlogs.sort(worstFirst)[0];
}

/** Returns the growth per sample at the end of a series that grows steadily and has not levelled off, or 0. */
function finalGrowthOf(levels: readonly number[], served: number | undefined): number {
  const samples = Math.floor(levels.length / (2 * PARTS));
  if (samples === 0 || !keepsGrowing(levels)) return 0;
  const growth = growthOf(levels);
  if (served !== undefined && isNoise({ growth, served }, levels.length, CLEAR)) return 0;
  const overLast = (count: number): number =>
    (meanOrZero(levels.slice(-count)) - meanOrZero(levels.slice(-2 * count, -count))) / count;
  // The last eighth shows whether it has levelled off, but is too noisy to give the rate.
  const final = overLast(2 * samples);
  return overLast(samples) > 0 && final >= growth / PARTS ? final : 0;
}

/** Splits the measured time at the faults, and leaves out the time in which a temporary fault has an effect. */
function stretchesOf(whole: Period, faults: readonly Period[]): Period[] {
  const stretches: Period[] = [];
  let { fromNanos } = whole;
  for (const fault of faults.toSorted((a, b) => a.fromNanos - b.fromNanos)) {
    stretches.push({ fromNanos, untilNanos: Math.min(fault.fromNanos, whole.untilNanos) });
    fromNanos = Math.max(fromNanos, Number.isFinite(fault.untilNanos) ? fault.untilNanos : fault.fromNanos);
  }
  stretches.push({ fromNanos, untilNanos: whole.untilNanos });
  return stretches.filter((each) => secondsOf(each) >= STRETCH_SHARE_MIN * secondsOf(whole));
}

const secondsOf = ({ fromNanos, untilNanos }: Period): number => (untilNanos - fromNanos) / SECOND;

function placesOf({ occupancy, background, series, stations }: Measured, standard: Standard): Place[] {
  const queue = (
    clock: Clock,
    { name, unit, onlyAfterFault, waiting: queued, started: totals = [] }: QueueSeries,
  ): Place => {
    const examine: Examine = (period) => {
      const waiting = within(period, clock, queued);
      const started = within(period, clock, totals);
      if (!keepsGrowing(waiting) || hasStopped(started)) return undefined;
      const flow = flowOf(waiting, started) ?? { growth: growthOf(waiting) };
      const backlog = queueBacklog(name, waiting, flow, clock, standard);
      return backlog && { ...backlog, ...(unit && { unit }) };
    };
    return {
      name,
      unit,
      clock,
      examine: onlyAfterFault ? undefined : examine,
      levels: () => queued,
      unitsPerLevel: 1,
      served: (period) =>
        totals.length === 0 ? undefined : meanOrZero(increasesOf(within(period, clock, totals))),
    };
  };
  const server = (each: BackgroundSeries["servers"][number]): Place => ({
    name: each.name,
    unit: each.unit,
    clock: background,
    examine: (period) =>
      serverBacklog(each, within(period, background, each.demandNanos), background, standard),
    levels: () =>
      [0, ...workLeft(increasesOf(each.demandNanos), background.intervalNanos)].map(
        (nanos) => nanos / MILLISECOND,
      ),
    unitsPerLevel: (each.unitsPerSecond * MILLISECOND) / SECOND,
    served: () => background.intervalNanos / MILLISECOND,
  });
  const station = ({ station: name, queueLength, utilisation }: (typeof series.stations)[number]): Place => {
    // This search is linear, so it is done only for the few stations whose queue grows.
    const served = (): number | undefined => {
      const row = stations.find((each) => each.station === name);
      return row && (row.jobsPerSecond * series.intervalNanos) / SECOND;
    };
    const examine: Examine = (period) => {
      const waiting = within(period, series, queueLength);
      if (!keepsGrowing(waiting) || within(period, series, utilisation).at(-1) === 0) return undefined;
      return queueBacklog(name, waiting, { growth: growthOf(waiting), served: served() }, series, standard);
    };
    return { name, clock: series, examine, levels: () => queueLength, unitsPerLevel: 1, served };
  };
  return [
    ...occupancy.pools.filter((pool) => pool.background === true).map((pool) => queue(occupancy, pool)),
    ...background.queues.map((each) => queue(background, each)),
    ...background.servers.map(server),
    ...series.stations.map(station),
  ];
}

type QueueSeries = Omit<BackgroundSeries["queues"][number], "started"> & {
  readonly started?: readonly number[];
};

/** The times of the samples of a series. */
interface Clock {
  readonly fromNanos?: Nanos;
  readonly intervalNanos: Nanos;
}

function within(
  period: Period,
  { fromNanos = 0, intervalNanos }: Clock,
  values: readonly number[],
): number[] {
  const sampleAt = (nanos: Nanos): number => Math.max(0, Math.ceil((nanos - fromNanos) / intervalNanos));
  // A sample at the instant of a fault could lie on either side of it.
  return values.slice(sampleAt(period.fromNanos + 1), sampleAt(period.untilNanos));
}

/** Returns the steps of a running total. A crash resets the total, which counts as no change. */
const increasesOf = (totals: readonly number[]): number[] =>
  totals.slice(1).map((total, i) => Math.max(0, total - totals[i]!));

/** A resource that has stopped altogether has a fault. No lower load would help it. */
const hasStopped = (started: readonly number[]): boolean =>
  started.length > 0 && started.at(-1) === started[Math.floor(started.length / PARTS)];

/** The items per sample by which a queue grows, and that leave it. */
interface Flow {
  readonly growth: number;
  readonly served?: number | undefined;
}

/** Returns undefined unless items left the queue at two or more times. */
function flowOf(waiting: readonly number[], started: readonly number[]): Flow | undefined {
  const departures = increasesOf(started);
  // Items may leave in batches that take much of the run, so the rate is measured between whole batches.
  const first = departures.findIndex((items) => items > 0);
  const last = departures.findLastIndex((items) => items > 0);
  if (first === last) return undefined;
  const served = sum(departures.slice(first + 1)) / (last - first);
  const arrived = (sum(departures) + waiting.at(-1)! - waiting[0]!) / departures.length;
  return { growth: arrived - served, served };
}

function queueBacklog(
  place: string,
  waiting: readonly number[],
  { growth, served }: Flow,
  { intervalNanos }: Clock,
  standard: Standard,
): Backlog | undefined {
  const growthPerSecond = (growth * SECOND) / intervalNanos;
  if (served === undefined) return { place, growthPerSecond };
  if (isNoise({ growth, served }, waiting.length, standard)) return undefined;
  // A resource that had idle time can serve more than it did.
  const wasIdle = waiting.includes(0, Math.floor(waiting.length / PARTS));
  return { place, growthPerSecond, ...(!wasIdle && { sustainableShare: served / (served + growth) }) };
}

/** Whether random arrivals could explain a queue's growth over this many samples. */
function isNoise(
  { growth, served }: Flow & { readonly served: number },
  samples: number,
  { shareMin, deviationsMin }: Standard,
): boolean {
  const arrivals = (served + growth) * samples;
  return growth * samples <= Math.max(shareMin * arrivals, deviationsMin * Math.sqrt(arrivals));
}

/** Lindley's recursion gives the work that would be left if the server began all work at once. */
function workLeft(demandsNanos: readonly number[], intervalNanos: Nanos): number[] {
  let leftNanos = 0;
  return demandsNanos.map((nanos) => {
    leftNanos = Math.max(0, leftNanos + nanos - intervalNanos);
    return leftNanos;
  });
}

function serverBacklog(
  { name, unit, unitsPerSecond }: BackgroundSeries["servers"][number],
  totalsNanos: readonly number[],
  { intervalNanos }: Clock,
  { shareMin, isSteady }: Standard,
): Backlog | undefined {
  const demandsNanos = increasesOf(totalsNanos);
  const demandNanos = sum(demandsNanos);
  const availableNanos = demandsNanos.length * intervalNanos;
  const excessNanos = demandNanos - availableNanos;
  if (excessNanos < Math.max(GROWTH_NANOS_MIN, shareMin * demandNanos)) return undefined;
  if (isSteady && !growsSteadily(workLeft(demandsNanos, intervalNanos))) return undefined;
  return {
    place: name,
    growthPerSecond: (unitsPerSecond * excessNanos) / availableNanos,
    ...(unit && { unit }),
    sustainableShare: availableNanos / demandNanos,
  };
}

/**
 * Returns the fastest-growing queue of the background pools. It needs less evidence than `worstBacklog`,
 * because a pool's queue is short unless the pool is close to its limit.
 */
export function growingBacklog(
  { intervalNanos, pools }: OccupancySeries,
  warmupNanos: Nanos,
): Backlog | undefined {
  let worst: Backlog | undefined;
  for (const { name, background, waiting } of pools) {
    if (background !== true) continue;
    const growthPerSample = growthOf(waiting.slice(Math.ceil(warmupNanos / intervalNanos)));
    const growthPerSecond = (growthPerSample * SECOND) / intervalNanos;
    if (growthPerSecond > (worst?.growthPerSecond ?? 0)) worst = { place: name, growthPerSecond };
  }
  return worst;
}

/** Returns the parts of a series, which are empty if it is too short. */
function partsOf(values: readonly number[]): number[][] {
  const samples = Math.floor(values.length / PARTS);
  return Array.from({ length: PARTS }, (_, part) => values.slice(part * samples, (part + 1) * samples));
}

/**
 * Returns the queue's growth per sample, or 0 if it ran empty in the second half or peaked before the last
 * part.
 */
function growthOf(waiting: readonly number[]): number {
  const parts = partsOf(waiting);
  const samples = parts[0]!.length;
  if (samples === 0 || waiting.includes(0, (PARTS / 2) * samples) || !peaksLast(parts)) return 0;
  const growth = meanOrZero(parts.at(-1)!) - meanOrZero(parts[0]!);
  return growth >= GROWTH_MIN ? growth / ((PARTS - 1) * samples) : 0;
}

function peaksLast(parts: readonly (readonly number[])[]): boolean {
  const means = parts.map(meanOrZero);
  return means.at(-1)! > Math.max(...means.slice(0, -1));
}

/**
 * Whether a queue is longer throughout its last part than at any time in its first. A queue that is emptied
 * in batches, or that only fluctuates, is not.
 */
function growsSteadily(waiting: readonly number[]): boolean {
  const parts = partsOf(waiting);
  return peaksLast(parts) && Math.min(...parts.at(-1)!) > Math.max(...parts[0]!);
}

const keepsGrowing = (waiting: readonly number[]): boolean => growthOf(waiting) > 0 && growsSteadily(waiting);
