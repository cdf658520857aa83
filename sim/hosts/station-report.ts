/** Statistics of stations: totals for the results, means, and utilisation over time. */

import { THREADS_MAX } from "../events/events.ts";
import type { Address } from "../machine.ts";
import { standInFor } from "../processes/lazy-processes.ts";
import type { Host, Process } from "../processes/process.ts";
import { type Nanos, SECOND } from "../units.ts";
import type { CpuQuota, QuotaCounts } from "./computing/cpu-quota.ts";
import type { Station, StationCounts } from "./station.ts";

/**
 * The counters of a thread pool or of a host's cores since the end of the warm-up. `stationMeans` converts
 * them to means.
 */
export interface StationRow {
  /** `process/pool`, or `host/cores`. */
  readonly station: string;
  readonly role: string;
  readonly kind: "threads" | "cores";
  /** The number of servers. For a shared pool, its parallelism at the end of the run. */
  readonly servers: number;
  /** The total service time that was available: the integral of the number of servers over time. */
  readonly capacityNanos: number;
  readonly counts: StationCounts;
  /** Only for the first pool of a process with a CPU limit. @internal */
  readonly quota?: QuotaCounts;
}

/** The utilisation and queueing of a station in each interval (`SimulationOptions.seriesIntervalNanos`). */
export interface SeriesOfStation {
  readonly station: string;
  readonly role: string;
  /** The utilisation in each interval, averaged over the servers, or that of the CPU limit if it is higher. */
  readonly busyShare: number[];
  /**
   * The total waiting time of jobs in each interval. Divided by the interval, it is the mean queue length.
   */
  readonly queueAreaNanos: number[];
}

/** The threads of a pool, or the cores of a host. */
interface Servers {
  /** The sort key: thread pools by address and pool, then the cores of hosts. */
  readonly sortKey: number;
  readonly station: string;
  readonly role: string;
  readonly kind: StationRow["kind"];
  readonly stations: readonly Station[];
  /** Whether this is a shared pool, whose process sets how many threads may run concurrently. */
  readonly isShared: boolean;
  /** The process's CPU limit, if it has one and this is its first pool. */
  readonly quota?: CpuQuota | undefined;
  /** Undefined until the station has done any work. */
  followed: SeriesState | undefined;
}

/** Whether the caller merges this station with the same pool of similar processes. @internal */
export type IsPooled = (station: string, role: string) => boolean;

/** Sorts hosts after all processes. */
const FIRST_HOST = 2 ** 52;

function serversOf(process: Process): Servers[] {
  const { address, name, role, pools, threads, poolStart, poolStations, quota } = process;
  return pools.map((pool, index) => {
    const start = poolStart[index]!;
    return {
      sortKey: address * THREADS_MAX + index,
      station: `${name}/${pool.name}`,
      role,
      kind: "threads",
      stations: pools.length === 1 ? threads : threads.slice(start, start + poolStations[index]!),
      isShared: pool.shared === true && pool.threads > 1,
      quota: index === 0 ? quota : undefined,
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
 * Returns a station's utilisation, mean queue length, mean wait and throughput. Call it as
 * `stationMeans(row.counts, row.capacityNanos, windowNanos)`, with the time since the end of the warm-up. The
 * utilisation of a shared pool can exceed 1 if its parallelism dropped while jobs were running.
 */
export function stationMeans(counts: StationCounts, capacityNanos: number, windowNanos: Nanos) {
  return {
    utilisation: counts.busyNanos / capacityNanos,
    queueLength: counts.queueAreaNanos / windowNanos,
    waitMeanNanos: counts.jobs === 0 ? 0 : counts.waitNanos / counts.jobs,
    jobsPerSecond: (counts.jobs * SECOND) / windowNanos,
  };
}

/** A station's series up to its last active interval, and its counters at the end of that interval. */
interface SeriesState {
  readonly busyShare: number[];
  readonly queueAreaNanos: number[];
  busyBefore: number;
  areaBefore: number;
  quotaBusyBefore: number;
  /** Used only for a shared pool. Other capacities follow from the elapsed time. */
  capacityBefore: number;
}

/**
 * Collects the counters and the time series of all stations. In a large deployment most processes never
 * start, and most others get no call. Stations of unstarted processes are therefore created only on request,
 * and the cost of an interval is proportional to the number of active stations. @internal
 */
export class StationReport {
  private readonly processes: readonly Process[];
  /** The stations of started processes, in the order in which they were discovered. */
  private servers: Servers[] = [];
  /** The stations that may have been active in the current interval. */
  private readonly active = new Set<Servers>();
  private readonly known = new Set<Host>();
  /** Processes below this address have been scanned. */
  private looked = 0;
  private intervals = 0;
  private closedAtNanos: Nanos = 0;
  /** Series restored from a snapshot, by sort key, for stations that have not been rediscovered yet. */
  private kept = new Map<number, SeriesState>();

  constructor(processes: readonly Process[]) {
    this.processes = processes;
  }

  private discover(): readonly Servers[] {
    for (; this.looked < this.processes.length; this.looked++) {
      const process = this.processes[this.looked]!;
      const { host, role, costs, isLazy } = process;
      if (costs === undefined) continue;
      if (!this.known.has(host)) {
        this.known.add(host);
        const place = FIRST_HOST + host.index;
        const station = `${host.name}/cores`;
        const stations = [host.cores];
        const isShared = false;
        this.add({ sortKey: place, station, role, kind: "cores", stations, isShared, followed: undefined });
      }
      if (!isLazy) for (const each of serversOf(process)) this.add(each);
    }
    return this.servers;
  }

  /** Computations add to the counters only on demand. */
  private countComputations(nowNanos: Nanos): void {
    this.discover();
    for (const { sharing } of this.known) sharing?.count(nowNanos);
  }

  private add(servers: Servers): void {
    servers.followed = this.kept.get(servers.sortKey);
    this.servers.push(servers);
    this.active.add(servers);
  }

  /**
   * Registers the threads of a lazy process that is about to start. The process is still marked as lazy.
   */
  addStarting(process: Process): void {
    if (process.costs === undefined) return;
    this.discover();
    for (const servers of serversOf(process)) {
      this.add(servers);
      if (servers.isShared && servers.followed === undefined)
        follow(servers).capacityBefore = capacityOf(servers.stations, this.closedAtNanos);
    }
  }

  /**
   * Yields all stations with a count: processes by address, then hosts. The count exceeds 1 only for a pooled
   * station that stands for a run of identical unstarted processes.
   */
  private *all(isPooled: IsPooled | undefined): Generator<readonly [Servers, number]> {
    const { processes } = this;
    const inOrder = this.discover().toSorted((a, b) => a.sortKey - b.sortKey);
    let next = 0;
    for (let address = 0; address < processes.length;) {
      const process = processes[address]!;
      let count = 1;
      if (process.isLazy && process.costs !== undefined) {
        const pools = serversOf(process);
        if (pools.every(({ station, role }) => isPooled?.(station, role))) count = this.alikeFrom(address);
        for (const servers of pools) yield [servers, count];
      }
      address += count;
      while (next < inOrder.length && inOrder[next]!.sortKey < address * THREADS_MAX)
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

  /** Yields each station's counters since the end of the warm-up. A pool is summed over its threads. */
  *rows(nowNanos: Nanos, isPooled?: IsPooled): Generator<readonly [StationRow, count: number]> {
    this.countComputations(nowNanos);
    for (const [{ station, role, kind, stations, isShared, quota }, count] of this.all(isPooled)) {
      const row = {
        station,
        role,
        kind,
        servers: isShared ? stations[0]!.parallelism : serversIn(stations),
        capacityNanos: capacityOf(stations, nowNanos),
        counts: sumCounts(stations.map((each) => each.counts(nowNanos))),
        ...(quota !== undefined && { quota: quota.counts(nowNanos) }),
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
    this.countComputations(nowNanos);
    for (const servers of this.active) {
      const { stations, isShared, quota } = servers;
      if (
        !isShared &&
        quota === undefined &&
        isQuiet(stations, closedAtNanos, servers.followed?.areaBefore ?? 0)
      ) {
        this.rest(servers);
        continue;
      }
      const followed = follow(servers);
      const { busyNanos, queueAreaNanos } = sumCounts(stations.map((each) => each.counts(nowNanos)));
      const capacityNanos = isShared
        ? capacityOf(stations, nowNanos) - followed.capacityBefore
        : serversIn(stations) * (nowNanos - closedAtNanos);
      fillUp(followed, intervals);
      const quotaBusyNanos = quota?.counts(nowNanos).busyNanos ?? 0;
      const quotaShare = (quotaBusyNanos - followed.quotaBusyBefore) / (nowNanos - closedAtNanos);
      const share = (busyNanos - followed.busyBefore) / capacityNanos;
      followed.busyShare.push(quota === undefined ? share : Math.max(share, quotaShare));
      followed.quotaBusyBefore = quotaBusyNanos;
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

  /** Called before the counters are reset, so that the current interval keeps the work done so far. */
  beforeReset(nowNanos: Nanos): void {
    this.countComputations(nowNanos);
    for (const servers of this.discover()) {
      const { stations, isShared, quota } = servers;
      if (!isShared && servers.followed === undefined && isQuiet(stations, 0, 0)) continue;
      const followed = follow(servers);
      const { busyNanos, queueAreaNanos } = sumCounts(stations.map((each) => each.counts(nowNanos)));
      followed.busyBefore -= busyNanos;
      followed.areaBefore -= queueAreaNanos;
      followed.quotaBusyBefore -= quota?.counts(nowNanos).busyNanos ?? 0;
      followed.capacityBefore -= isShared ? capacityOf(stations, nowNanos) : 0;
    }
  }

  save(): object {
    const followed = this.discover().flatMap((each) =>
      each.followed === undefined ? [] : [[each.sortKey, copied(each.followed)]],
    );
    const { intervals, closedAtNanos } = this;
    return { followed, intervals, closedAtNanos };
  }

  restore(saved: object): void {
    const { followed, intervals, closedAtNanos } = saved as {
      followed: [number, SeriesState][];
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

function follow(servers: Servers): SeriesState {
  servers.followed ??= {
    busyShare: [],
    queueAreaNanos: [],
    busyBefore: 0,
    areaBefore: 0,
    quotaBusyBefore: 0,
    capacityBefore: 0,
  };
  return servers.followed;
}

/** Whether no job has run or waited since `sinceNanos`. */
function isQuiet(stations: readonly Station[], sinceNanos: Nanos, areaBefore: number): boolean {
  let area = 0;
  for (const station of stations) {
    if (!station.isIdleSince(sinceNanos)) return false;
    area += station.queueAreaNanos;
  }
  // Jobs that a crash dropped have waited without running.
  return area === areaBefore;
}

/** Pads the series with zeros for idle intervals. */
function fillUp(followed: Pick<SeriesState, "busyShare" | "queueAreaNanos">, intervals: number) {
  const { busyShare, queueAreaNanos } = followed;
  while (busyShare.length < intervals) {
    busyShare.push(0);
    queueAreaNanos.push(0);
  }
  return followed;
}

const copied = (followed: SeriesState): SeriesState => ({
  ...followed,
  busyShare: [...followed.busyShare],
  queueAreaNanos: [...followed.queueAreaNanos],
});
