/**
 * CPU caches: a thread spends extra CPU time refilling its core's caches after it has moved to another core,
 * or after other threads have evicted its data (docs/reference/kernel.md).
 *
 * Hot code, guarded by `npm run bench -- --only boki`.
 */

import type { Host } from "../processes/process.ts";
import type { Nanos } from "../units.ts";

/** Refilling takes this fraction of the time for which other threads evicted the data. */
const REFILL_FRACTION = 1 / 8;

/** A preemption costs this fraction of `coldCachesNanos`. It is fitted (docs/results/calibration.md). */
const PREEMPTION_FRACTION = 0.15;

/**
 * Returns the extra CPU time of a job that has waited for a core. In Linux such a thread usually preempts the
 * running one, which then needs a further context switch and finds its caches partly cold. Steps are atomic here,
 * so the job that waited pays instead.
 */
export function preemptionNanos({ coldCachesNanos }: Host): number {
  return PREEMPTION_FRACTION * coldCachesNanos;
}

/**
 * Returns the refill time of a thread that last ran on `lastCore`, `idleNanos` ago, and now runs on `core`.
 */
export function cacheRefillNanos(
  { cores, coldCachesNanos }: Host,
  core: number,
  lastCore: number,
  idleNanos: Nanos,
  now: Nanos,
): number {
  if (cores.queueEach && core !== lastCore) return coldCachesNanos;
  return Math.min(coldCachesNanos, (REFILL_FRACTION * idleNanos * cores.busyServers(now)) / cores.servers);
}
