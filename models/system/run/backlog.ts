/** Measures how far overload has delayed a deployment, so that liveness checks do not take late for lost. */

import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";

/** Returns how long the oldest input that waits for a thread, a core or a CPU quota has waited, or 0. */
export function backlogNanosOf({ processes, nowNanos }: Simulation): Nanos {
  let oldestNanos = nowNanos;
  for (const { isLazy, threads, cores, suspended } of processes) {
    if (isLazy) continue;
    for (const station of [...threads, cores]) {
      for (const queue of station.queues.keys())
        oldestNanos = Math.min(oldestNanos, station.awaitedSinceNanos(queue));
    }
    for (const { arrivalNanos } of suspended) oldestNanos = Math.min(oldestNanos, arrivalNanos);
  }
  return nowNanos - oldestNanos;
}
