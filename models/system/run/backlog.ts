/** Measures how far overload has delayed a deployment, so that liveness checks do not take late for lost. */

import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";

/** Returns the longest current wait for a thread, a core, a CPU quota, a disk or a network interface, or 0. */
export function backlogNanosOf({ processes, hosts, nowNanos }: Simulation): Nanos {
  let oldestNanos = nowNanos;
  for (const { isLazy, threads, cores, suspended } of processes) {
    if (isLazy) continue;
    for (const station of [...threads, cores]) {
      for (const queue of station.queues.keys())
        oldestNanos = Math.min(oldestNanos, station.awaitedSinceNanos(queue));
    }
    for (const { arrivalNanos } of suspended) oldestNanos = Math.min(oldestNanos, arrivalNanos);
  }
  let longestNanos = nowNanos - oldestNanos;
  for (const { disk, nic } of hosts)
    for (const device of [disk, nic.out, nic.in])
      longestNanos = Math.max(longestNanos, Math.ceil(device?.backlogNanos(nowNanos) ?? 0));
  return longestNanos;
}
