/**
 * Hyperthreads: two of a host's cores share a physical core, so a step is slower if its sibling is busy when
 * the step begins (docs/reference/kernel.md). A step that is already running keeps its end time. A computation is
 * slower only while its sibling is busy.
 *
 * Hot code, guarded by `npm run bench -- --only boki`.
 */

import type { Nanos } from "../units.ts";
import type { Station } from "./station.ts";

/** Returns the factor on the CPU time of a step that begins now on `core`, while `computing` threads compute. */
export function hyperthreadFactor(
  cores: Station,
  core: number,
  computing: number,
  siblingSlowdown: number,
  now: Nanos,
): number {
  if (!cores.queueEach || computing > 0) {
    const othersBusy = Math.min(cores.servers - 1, cores.busyServers(now) + computing);
    return meanFactor(cores.servers, othersBusy, siblingSlowdown);
  }
  return cores.freeAtNanos(siblingOf(core, cores.servers)) > now ? siblingSlowdown : 1;
}

/**
 * Returns an idle core for a thread that last ran on `lastCore`, or -1. The order is that of Linux's
 * `select_idle_sibling`: the last core, then a core whose sibling is idle too, then any.
 */
export function idleHyperthread(cores: Station, lastCore: number, now: Nanos): number {
  const first = cores.unclaimedServer(lastCore, now);
  if (first < 0 || first === lastCore) return first;
  const { servers } = cores;
  for (let core = first; core !== lastCore; core = core + 1 < servers ? core + 1 : 0) {
    if (cores.isUnclaimed(core, now) && cores.freeAtNanos(siblingOf(core, servers)) <= now) return core;
  }
  return first;
}

/** Core i shares with core i + n/2, as Linux numbers them. The last of an odd number is its own sibling. */
function siblingOf(core: number, cores: number): number {
  const half = cores >> 1;
  if (core >= 2 * half) return core;
  return core < half ? core + half : core - half;
}

/**
 * Returns the mean slowdown on a host with one run queue, where threads spread over the physical cores. With
 * k busy threads on n/2 physical cores, each thread beyond n/2 shares a core with one of the others.
 */
function meanFactor(cores: number, othersBusy: number, siblingSlowdown: number): number {
  const physical = cores / 2;
  const busy = othersBusy + 1;
  if (busy <= physical) return 1;
  return 1 + ((siblingSlowdown - 1) * 2 * (busy - physical)) / busy;
}

/** Returns the mean speed of `busy` threads that have spread over the physical cores. */
export function meanSpeed(cores: number, busy: number, siblingSlowdown: number): number {
  const paired = 2 * (busy - Math.ceil(cores / 2));
  return paired <= 0 ? 1 : (busy - paired + paired / siblingSlowdown) / busy;
}
