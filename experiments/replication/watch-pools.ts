/** Samples worker pools and resource pools during a replication. */

import type { Running } from "../../models/system/run/running.ts";
import type { Nanos } from "../../sim/units.ts";
import type { PoolSeries } from "../result/result.ts";
import type { OccupancySeries } from "./replication-result.ts";

export interface Sampler<Series> {
  /** Adds one sample to the series. */
  sample(): void;
  readonly series: Series;
}

/** Returns a sampler for the sizes of worker pools, or undefined if the system has none. */
export function watchPools(
  { sections: { pools } = {} }: Running,
  intervalNanos: Nanos,
): Sampler<PoolSeries> | undefined {
  if (pools === undefined) return undefined;
  const functions = pools.functions.map((name) => ({
    name,
    workers: [] as number[],
    running: [] as number[],
    waiting: [] as number[],
    ...(pools.sizes()[0]?.target !== undefined && { target: [] as number[] }),
  }));
  const sample = (): void => {
    pools.sizes().forEach(({ workers, running, waiting, target = 0 }, fn) => {
      const seen = functions[fn]!;
      seen.workers.push(workers);
      seen.running.push(running);
      seen.waiting.push(waiting);
      seen.target?.push(target);
    });
  };
  sample();
  return { sample, series: { intervalNanos, functions } };
}

/** Returns a sampler for all resource pools in which calls can wait. */
export function watchOccupancy({ resourcePools }: Running, intervalNanos: Nanos): Sampler<OccupancySeries> {
  const seen = new Map<string, OccupancySeries["pools"][number]>();
  const series: OccupancySeries = { intervalNanos, pools: [] };
  const sample = (): void => {
    for (const pool of resourcePools?.() ?? []) {
      const { name, count, busy, waiting, started } = pool;
      let one = seen.get(name);
      if (one === undefined) {
        one = { ...pool, count: [], busy: [], waiting: [], started: [] };
        seen.set(name, one);
        series.pools.push(one);
      }
      one.count.push(count);
      one.busy.push(busy);
      one.waiting.push(waiting);
      if (started !== undefined) one.started?.push(started);
    }
  };
  return { sample, series };
}
