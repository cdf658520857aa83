/** Presents each function's instances as a resource pool, so that results can name them as the bottleneck. */

import type { ResourcePool } from "../system/resource-pools.ts";
import type { ScaledFunction } from "./spec.ts";
import type { InstancePool } from "./state.ts";

/** The fields of a resource pool that do not depend on the calls that a function makes. */
type InstanceOccupancy = Omit<ResourcePool, "background" | "calls">;

/**
 * Sums the pools of all nodes. The result is indexed by function, and is undefined for a function without
 * instance settings. A call that waits for its own instance to start does not count as waiting.
 */
export function instanceOccupancy(
  pools: readonly InstancePool[],
  functions: readonly ScaledFunction[],
  nodes: number,
): (InstanceOccupancy | undefined)[] {
  const waiting = functions.map(() => 0);
  for (const pool of pools) {
    for (const { fn, instance } of pool.calls.values()) if (instance === undefined) waiting[fn]!++;
  }
  return functions.map(({ name, instances }, fn) => {
    if (instances === undefined) return undefined;
    let count = 0;
    let idle = 0;
    let admitted = 0;
    for (const pool of pools) {
      count += pool.functions[fn]!.size;
      idle += pool.functions[fn]!.idle.length;
      admitted += pool.functions[fn]!.totals.calls - pool.functions[fn]!.totals.rejected;
    }
    return {
      name: `instances of ${name}`,
      kind: "calls",
      fn: name,
      countMax: instances.maxInstances === 0 ? undefined : instances.maxInstances * nodes,
      count,
      busy: count - idle,
      waiting: waiting[fn]!,
      started: admitted - waiting[fn]!,
    };
  });
}
