/** Reads the time series of operations and stations from a replication. */

import type { Running } from "../../models/system/run/running.ts";
import type { Nanos } from "../../sim/units.ts";
import { timeBins, type UnsuccessfulStarts } from "../result/time-bins.ts";
import type { ReplicationResult } from "./replication-result.ts";

/**
 * With more stations than this, the series of idle ones are omitted. Their zeros would make up most of the
 * result.
 */
const QUIET_SERIES_MAX = 10_000;

export function seriesOf(
  { simulation, startUpNanos, poolOf }: Running,
  intervalNanos: Nanos,
  boundariesNanos: readonly Nanos[],
  unsuccessfulStarts: UnsuccessfulStarts,
): Omit<ReplicationResult["series"], "pools"> {
  // Skips the first interval, which covers the start-up.
  const startUp = startUpNanos > 0 ? 1 : 0;
  const pools = new Map<string, { role: string; members: number; busy: number[]; queued: number[] }>();
  const isPooled = (station: string, role: string) => poolOf?.(station, role) !== undefined;
  for (const [{ station, role, busyShare, queueAreaNanos }, alike] of simulation.stationReport.series(
    isPooled,
  )) {
    const name = poolOf?.(station, role) ?? station;
    const pool = pools.get(name);
    if (pool === undefined) {
      const [busy, queued] = [busyShare.slice(startUp), queueAreaNanos.slice(startUp)];
      pools.set(name, { role, members: alike, busy, queued });
      continue;
    }
    pool.members += alike;
    for (let i = 0; i < pool.busy.length; i++) {
      pool.busy[i]! += busyShare[startUp + i]!;
      pool.queued[i]! += queueAreaNanos[startUp + i]!;
    }
  }
  const isQuiet = ({
    busy,
    queued,
  }: {
    readonly busy: readonly number[];
    readonly queued: readonly number[];
  }) => busy.every((each) => each === 0) && queued.every((each) => each === 0);
  const shown = [...pools].filter(([, pool]) => pools.size <= QUIET_SERIES_MAX || !isQuiet(pool));
  return {
    intervalNanos,
    operations: simulation.recorder.results().map((stats) => ({
      operation: stats.name,
      completed: stats.completed.slice(startUp),
      p50Nanos: stats.p50Nanos.slice(startUp),
      p99Nanos: stats.p99Nanos.slice(startUp),
    })),
    bins: timeBins(
      simulation.recorder.results().map((stats) => ({
        operation: stats.name,
        completed: stats.completed.slice(startUp),
        unsuccessfulStartsNanos: unsuccessfulStarts.get(stats.name) ?? [],
        quantilesNanos: stats.quantilesNanos.slice(startUp),
      })),
      { fromNanos: 0, intervalNanos, boundariesNanos },
    ),
    stations: shown.map(([station, { role, members, busy, queued }]) => ({
      station,
      role,
      utilisation: busy.map((share) => share / members),
      queueLength: queued.map((areaNanos) => areaNanos / intervalNanos),
    })),
  };
}
