/**
 * Utilisation and queueing of every station, as rows of a result: thread pools, single processes, cores,
 * network interfaces and disks.
 */

import type { Running } from "../../models/system/run/running.ts";
import { type Host, stationMeans } from "../../sim/simulation.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";

export interface StationRow {
  readonly station: string;
  readonly role: string;
  readonly kind: "threads" | "cores" | "disk" | "nic";
  readonly servers: number;
  readonly utilisation: number;
  readonly queueLength: number;
  readonly queueLengthMax: number;
  readonly waitMeanNanos: number;
  readonly jobsPerSecond: number;
  readonly throttledShare?: number;
}

/** Returns one row per station. The stations of one pool are merged into a single row. */
export function stationRows({ simulation, poolOf }: Running, windowNanos: Nanos): StationRow[] {
  const rows: StationRow[] = [];
  const pools = new Map<
    string,
    {
      role: string;
      servers: number;
      capacityNanos: number;
      busyNanos: number;
      jobs: number;
      waitNanos: number;
      area: number;
      max: number;
      /** The number of processes with a CPU limit, and their total throttled time. */
      limited: number;
      throttledNanos: number;
    }
  >();
  const isPooled = (station: string, role: string) => poolOf?.(station, role) !== undefined;
  for (const [row, alike] of simulation.stationReport.rows(simulation.nowNanos, isPooled)) {
    const { station, role, kind, servers, capacityNanos, quota } = row;
    // A process that uses all of its CPU limit is saturated, although its threads are idle while it is throttled.
    const limitNanos = (capacityNanos * (quota?.busyNanos ?? 0)) / windowNanos;
    const counts = limitNanos > row.counts.busyNanos ? { ...row.counts, busyNanos: limitNanos } : row.counts;
    const name = poolOf?.(station, role);
    if (name === undefined) {
      rows.push({
        station,
        role,
        kind,
        servers,
        queueLengthMax: counts.queueLengthMax,
        ...stationMeans(counts, capacityNanos, windowNanos),
        ...(quota !== undefined && { throttledShare: quota.throttledNanos / windowNanos }),
      });
      continue;
    }
    const pool = pools.get(name) ?? {
      role,
      servers: 0,
      capacityNanos: 0,
      busyNanos: 0,
      jobs: 0,
      waitNanos: 0,
      area: 0,
      max: 0,
      limited: 0,
      throttledNanos: 0,
    };
    // A row stands for several stations only if all of them were idle, so only the capacity is multiplied.
    pool.servers += alike * servers;
    pool.capacityNanos += alike * capacityNanos;
    pool.busyNanos += counts.busyNanos;
    pool.jobs += counts.jobs;
    pool.waitNanos += counts.waitNanos;
    pool.area += counts.queueAreaNanos;
    pool.max = Math.max(pool.max, counts.queueLengthMax);
    pool.limited += quota === undefined ? 0 : alike;
    pool.throttledNanos += quota?.throttledNanos ?? 0;
    pools.set(name, pool);
  }
  for (const [station, pool] of pools) {
    const { role, servers, capacityNanos, busyNanos, jobs, waitNanos, area, max, limited } = pool;
    const counts = { busyNanos, jobs, waitNanos, queueAreaNanos: area, queueLengthMax: max };
    rows.push({
      station,
      role,
      kind: "threads",
      servers,
      queueLengthMax: max,
      ...stationMeans(counts, capacityNanos, windowNanos),
      ...(limited > 0 && { throttledShare: pool.throttledNanos / (limited * windowNanos) }),
    });
  }
  const roles = new Map<Host, string>();
  for (const { host, role } of simulation.processes) if (!roles.has(host)) roles.set(host, role);
  for (const host of simulation.hosts) {
    const role = roles.get(host) ?? host.name;
    const { nic, disk } = host;
    for (const [direction, line] of Object.entries(nic)) {
      if (line.nanosPerByte === 0 || line.frames === 0) continue;
      const queue = line.queueCounts(simulation.nowNanos);
      rows.push({
        station: `${host.name}/nic-${direction}`,
        role,
        kind: "nic",
        servers: 1,
        utilisation: line.busyNanos(simulation.nowNanos) / windowNanos,
        queueLength: queue.areaNanos / windowNanos,
        queueLengthMax: queue.lengthMax,
        waitMeanNanos: line.waitNanos / line.frames,
        jobsPerSecond: (line.frames * SECOND) / windowNanos,
      });
    }
    if (disk !== undefined) {
      const queue = disk.queueCounts(simulation.nowNanos);
      const jobs = disk.reads + disk.syncs;
      // Write-back begins seconds after a write, so the busy time of a short run misses unsynced writes.
      const usedNanos = Math.max(
        disk.busyNanos(simulation.nowNanos),
        Math.min(disk.demandNanos, windowNanos),
      );
      rows.push({
        station: `${host.name}/disk`,
        role,
        kind: "disk",
        servers: 1,
        utilisation: usedNanos / windowNanos,
        queueLength: queue.areaNanos / windowNanos,
        queueLengthMax: queue.lengthMax,
        waitMeanNanos: jobs === 0 ? 0 : queue.areaNanos / jobs,
        jobsPerSecond: (jobs * SECOND) / windowNanos,
      });
    }
  }
  return rows;
}
