/**
 * How steps compete with computations. The kernel slices neither, so these rules stand for the effects of time
 * slices (docs/reference/kernel.md).
 *
 * Hot code, guarded by `npm run bench -- --only boki`.
 */

import type { Process } from "../processes/process.ts";
import type { RandomStream } from "../random/streams.ts";
import { MILLISECOND, type Nanos, toNanos } from "../units.ts";
import type { Station } from "./station.ts";

/**
 * Linux's default time slice. A job that has waited this long for its core moves to an idle one, and no spinning
 * thread overtakes it.
 */
export const SLICE_NANOS: Nanos = 3 * MILLISECOND;

/**
 * Whether work should stay in its step, which runs ahead of computations. A thread that wakes usually preempts one
 * that has run for long, so this holds for work of up to a slice while long computations take all cores.
 */
export function runsAhead({ host }: Process, workNanos: Nanos, nowNanos: Nanos): boolean {
  return workNanos <= SLICE_NANOS && host.sharing?.isTakenByLong(nowNanos) === true;
}

/** On a saturated host, one in this many short steps waits for a core. The value is fitted to data/scheduler/. */
const STEPS_PER_WAIT = 3;

/**
 * Samples how long a step of `cpuNanos` is off its core, on a host where each core has `rivals` other runnable
 * threads. Most short steps run immediately, and the others wait for a turn of each rival. The mean is the delay
 * under equal shares, so that splitting work into short steps gains nothing.
 */
export function descheduledNanos(cpuNanos: Nanos, rivals: number, stream: RandomStream): Nanos {
  if (cpuNanos === 0) return 0;
  const turnNanos = Math.min(SLICE_NANOS, STEPS_PER_WAIT * cpuNanos);
  return toNanos(Math.floor(cpuNanos / turnNanos + stream.uniform()) * rivals * turnNanos);
}

/**
 * Samples how long a job waits for a pool whose free threads all run preempted computations: until one of their
 * slices ends. A thread that has just finished a job is still looking for the next one.
 */
export function preemptionWait(process: Process, station: Station, server: number, now: Nanos): Nanos {
  const { leaveNanos, preemptNanos } = process.idle!;
  const threads = station.freeServers(now);
  if (station.preempted < threads || now - station.idleSinceNanos(server) <= leaveNanos) return 0;
  return toNanos((process.cpu.uniform() * preemptNanos!) / threads);
}

/** Returns how many threads compute beside a job, which may take its own thread from a preempted computation. */
export function computingBeside(
  { host }: Process,
  station: Station,
  holdsThread: boolean,
  now: Nanos,
): number {
  const threads = host.sharing!.runnableThreads(now);
  const takesThread = !holdsThread && station.preempted > 0 && station.preempted >= station.freeServers(now);
  return takesThread ? Math.max(0, threads - 1) : threads;
}
