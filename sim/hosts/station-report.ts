/**
 * What stations did: rows for the results, the means that Little's law ties together, and the series of how busy they were.
 */

import { THREADS_MAX } from "../events/events.ts";
import type { Address } from "../machine.ts";
import { standInFor } from "../processes/lazy-processes.ts";
import type { Host, Process } from "../processes/process.ts";
import { type Nanos, SECOND } from "../units.ts";
import type { Station, StationCounts } from "./station.ts";

/**
 * What the threads of a pool, or the cores of a host, did since the end of the warm-up; `stationMeans` makes means of it.
 */
export interface StationRow {
  /** `process/pool`, or `host/cores`. */
  readonly station: string;
  readonly role: string;
  readonly kind: "threads" | "cores";
  /** Of a shared pool those that may work at the end, else all. */
  readonly servers: number;
  /** How long the servers together could have worked while this was counted: of a shared pool, by its parallelism at the time. */
  readonly capacityNanos: number;
  readonly counts: StationCounts;
}

/** How busy a station was over time, interval by interval (`SimulationOptions.seriesIntervalNanos`). */
export interface SeriesOfStation {
  readonly station: string;
  readonly role: string;
  /** Per interval: the share of its time that the station was busy, averaged over its servers. */
  readonly busyShare: number[];
  /** Per interval: how long jobs waited in it, all together. Divided by the interval this is the mean number that waited. */
  readonly queueAreaNanos: number[];
}

/** The threads of a pool, or the cores of a host. */
interface Servers {
  /** By which they are in order: first those of processes, by address and pool. */
  readonly place: number;
  readonly station: string;
  readonly role: string;
  readonly kind: StationRow["kind"];
  readonly stations: readonly Station[];
  /** Whether so many of several work at a time as their process says. */
  readonly isShared: boolean;
  /** Undefined: they have done nothing yet. */
  followed: Followed | undefined;
}

/** Whether the reader adds a station up with those of the same pool of its process's likes. @internal */
export type IsPooled = (station: string, role: string) => boolean;

/** Behind those of all processes. */
const FIRST_HOST = 2 ** 52;

function serversOf(process: Process): Servers[] {
  const { address, name, role, pools, threads, poolStart, poolStations } = process;
  return pools.map((pool, index) => {
    const start = poolStart[index]!;
    return {
      place: address * THREADS_MAX + index,
      station: `${name}/${pool.name}`,
      role,
      kind: "threads",
      stations: pools.length === 1 ? threads : threads.slice(start, start + poolStations[index]!),
      isShared: pool.shared === true && pool.threads > 1,
      followed: undefined,
    };
  });
}

const serversIn = (stations: readonly Station[]): number =>
  stations.reduce((sum, { servers }) => sum + servers, 0);

const capacityOf = (stations: readonly Station[], nowNanos: Nanos): number =>
  stations.reduce((sum, each) => sum + each.capacityNanos(nowNanos), 0);

function sumCounts(all: readonly StationCounts[]): StationCounts {
  let [busyNanos, jobs, waitNanos, queueAreaNanos, queueLengthMax] = [0, 0, 0, 0, 0];
  for (const counts of all) {
    busyNanos += counts.busyNanos;
    jobs += counts.jobs;
    waitNanos += counts.waitNanos;
    queueAreaNanos += counts.queueAreaNanos;
    queueLengthMax = Math.max(queueLengthMax, counts.queueLengthMax);
  }
  return { busyNanos, jobs, waitNanos, queueAreaNanos, queueLengthMax };
}

/**
 * The share of its time that a station was busy, and the means that Little's law ties together: `stationMeans(row.counts, row.capacityNanos,
 * windowNanos)`, with the time since the end of the warm-up. Jobs that began under a higher parallelism of a shared pool can take the share
 * above 1.
 */
export function stationMeans(counts: StationCounts, capacityNanos: number, windowNanos: Nanos) {
  return {
    utilisation: counts.busyNanos / capacityNanos,
    queueLength: counts.queueAreaNanos / windowNanos,
    waitMeanNanos: counts.jobs === 0 ? 0 : counts.waitNanos / counts.jobs,
    jobsPerSecond: (counts.jobs * SECOND) / windowNanos,
  };
}

/** What a station did in each interval up to the last one in which it did something, and what its counters showed then. */
interface Followed {
  readonly busyShare: number[];
  readonly queueAreaNanos: number[];
  busyBefore: number;
  areaBefore: number;
  /** Of a shared pool; other capacities follow from the time. */
  capacityBefore: number;
}

/**
 * What every station did since the end of the warm-up, and how busy it was in each interval of a run. Most processes of a large deployment never
 * start, and most others never get a call: the first are known only while somebody asks, and an interval costs as much as there were stations
 * that did something in it.
 * @internal
 */
export class StationReport {
  private readonly processes: readonly Process[];
  /** Those of processes that have started, in the order in which that was noticed. */
  private servers: Servers[] = [];
  /** Those of them that may have done something in this interval. */
  private readonly active = new Set<Servers>();
  private readonly known = new Set<Host>();
  /** Up to this address all processes have been looked at. */
  private looked = 0;
  private intervals = 0;
  private closedAtNanos: Nanos = 0;
  /** By place: what a snapshot had of those that nobody has looked at since. */
  private kept = new Map<number, Followed>();

  constructor(processes: readonly Process[]) {
    this.processes = processes;
  }

  private look(): readonly Servers[] {
    for (; this.looked < this.processes.length; this.looked++) {
      const process = this.processes[this.looked]!;
      const { host, role, costs, asleep } = process;
      if (costs === undefined) continue;
      if (!this.known.has(host)) {
        this.known.add(host);
        const place = FIRST_HOST + host.index;
        const station = `${host.name}/cores`;
        const stations = [host.cores];
        const isShared = false;
        this.add({ place, station, role, kind: "cores", stations, isShared, followed: undefined });
      }
      if (!asleep) for (const each of serversOf(process)) this.add(each);
    }
    return this.servers;
  }

  private add(servers: Servers): void {
    servers.followed = this.kept.get(servers.place);
    this.servers.push(servers);
    this.active.add(servers);
  }

  /** A process has got its own threads and is about to start; it is still asleep where all are. */
  awaken(process: Process): void {
    if (process.costs === undefined) return;
    this.look();
    for (const servers of serversOf(process)) {
      this.add(servers);
      if (servers.isShared && servers.followed === undefined)
        follow(servers).capacityBefore = capacityOf(servers.stations, this.closedAtNanos);
    }
  }

  /**
   * All that there are, busy or not: processes by address, then hosts. Each with how many it stands for, which is more than itself only where it is
   * pooled and those that follow sleep as it does.
   */
  private *all(isPooled: IsPooled | undefined): Generator<readonly [Servers, number]> {
    const { processes } = this;
    const inOrder = this.look().toSorted((a, b) => a.place - b.place);
    let next = 0;
    for (let address = 0; address < processes.length; ) {
      const process = processes[address]!;
      let count = 1;
      if (process.asleep && process.costs !== undefined) {
        const pools = serversOf(process);
        if (pools.every(({ station, role }) => isPooled?.(station, role))) count = this.alikeFrom(address);
        for (const servers of pools) yield [servers, count];
      }
      address += count;
      while (next < inOrder.length && inOrder[next]!.place < address * THREADS_MAX)
        yield [inOrder[next++]!, 1];
    }
    for (const servers of inOrder.slice(next)) yield [servers, 1];
  }

  private alikeFrom(first: Address): number {
    const { processes } = this;
    const standIn = standInFor(processes[first]!);
    let end = first + 1;
    while (end < processes.length && standInFor(processes[end]!) === standIn) end++;
    return end - first;
  }

  /** What each did since the end of the warm-up. Pools are summed over their threads. */
  *rows(nowNanos: Nanos, isPooled?: IsPooled): Generator<readonly [StationRow, count: number]> {
    for (const [{ station, role, kind, stations, isShared }, count] of this.all(isPooled)) {
      const row = {
        station,
        role,
        kind,
        servers: isShared ? stations[0]!.parallelism : serversIn(stations),
        capacityNanos: capacityOf(stations, nowNanos),
        counts: sumCounts(stations.map((each) => each.counts(nowNanos))),
      };
      yield [row, count];
    }
  }

  *series(isPooled?: IsPooled): Generator<readonly [SeriesOfStation, count: number]> {
    const nothing = fillUp({ busyShare: [], queueAreaNanos: [] }, this.intervals);
    for (const [{ station, role, followed }, count] of this.all(isPooled)) {
      const { busyShare, queueAreaNanos } =
        followed === undefined ? nothing : fillUp(followed, this.intervals);
      yield [{ station, role, busyShare, queueAreaNanos }, count];
    }
  }

  closeInterval(nowNanos: Nanos): void {
    const { closedAtNanos, intervals } = this;
    this.look();
    for (const servers of this.active) {
      const { stations, isShared } = servers;
      if (!isShared && isQuiet(stations, closedAtNanos, servers.followed?.areaBefore ?? 0)) {
        this.rest(servers);
        continue;
      }
      const followed = follow(servers);
      const { busyNanos, queueAreaNanos } = sumCounts(stations.map((each) => each.counts(nowNanos)));
      const capacityNanos = isShared
        ? capacityOf(stations, nowNanos) - followed.capacityBefore
        : serversIn(stations) * (nowNanos - closedAtNanos);
      fillUp(followed, intervals);
      followed.busyShare.push((busyNanos - followed.busyBefore) / capacityNanos);
      followed.queueAreaNanos.push(queueAreaNanos - followed.areaBefore);
      followed.busyBefore = busyNanos;
      followed.areaBefore = queueAreaNanos;
      followed.capacityBefore += isShared ? capacityNanos : 0;
    }
    this.intervals++;
    this.closedAtNanos = nowNanos;
  }

  private rest(servers: Servers): void {
    this.active.delete(servers);
    const wake = () => this.active.add(servers);
    for (const station of servers.stations) station.onNextJob = wake;
  }

  /** The counters are about to begin anew; what was done in this interval so far stays part of it. */
  beforeReset(nowNanos: Nanos): void {
    for (const servers of this.look()) {
      const { stations, isShared } = servers;
      if (!isShared && servers.followed === undefined && isQuiet(stations, 0, 0)) continue;
      const followed = follow(servers);
      const { busyNanos, queueAreaNanos } = sumCounts(stations.map((each) => each.counts(nowNanos)));
      followed.busyBefore -= busyNanos;
      followed.areaBefore -= queueAreaNanos;
      followed.capacityBefore -= isShared ? capacityOf(stations, nowNanos) : 0;
    }
  }

  save(): object {
    const followed = this.look().flatMap((each) =>
      each.followed === undefined ? [] : [[each.place, copied(each.followed)]],
    );
    const { intervals, closedAtNanos } = this;
    return { followed, intervals, closedAtNanos };
  }

  restore(saved: object): void {
    const { followed, intervals, closedAtNanos } = saved as {
      followed: [number, Followed][];
      intervals: number;
      closedAtNanos: Nanos;
    };
    this.kept = new Map(followed.map(([place, each]) => [place, copied(each)]));
    this.servers = [];
    this.active.clear();
    this.known.clear();
    this.looked = 0;
    this.intervals = intervals;
    this.closedAtNanos = closedAtNanos;
  }
}

function follow(servers: Servers): Followed {
  servers.followed ??= {
    busyShare: [],
    queueAreaNanos: [],
    busyBefore: 0,
    areaBefore: 0,
    capacityBefore: 0,
  };
  return servers.followed;
}

/** Whether nothing has worked or waited since a moment. */
function isQuiet(stations: readonly Station[], sinceNanos: Nanos, areaBefore: number): boolean {
  let area = 0;
  for (const station of stations) {
    if (!station.isIdleSince(sinceNanos)) return false;
    area += station.queueAreaNanos;
  }
  // What a crash dropped has waited and never worked.
  return area === areaBefore;
}

/** Intervals in which nothing was done, up to this one. */
function fillUp(followed: Pick<Followed, "busyShare" | "queueAreaNanos">, intervals: number) {
  const { busyShare, queueAreaNanos } = followed;
  while (busyShare.length < intervals) {
    busyShare.push(0);
    queueAreaNanos.push(0);
  }
  return followed;
}

const copied = (followed: Followed): Followed => ({
  ...followed,
  busyShare: [...followed.busyShare],
  queueAreaNanos: [...followed.queueAreaNanos],
});
