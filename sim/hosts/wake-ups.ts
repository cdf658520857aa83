/**
 * Wake-ups: the costs of a thread that runs out of work (docs/reference/kernel.md).
 *
 * Under a language runtime (`IdleCosts`), the thread first spins on its core for `leaveNanos` and takes new
 * work immediately. Then it sleeps. Waking it costs the runtime's CPU time and the operating system's wake-up
 * latency. In a shared runtime, such as Go's, a spinning thread takes the work of any process on the host.
 *
 * Hot code, guarded by `npm run bench -- --only boki`.
 */

import type { Host, Process } from "../processes/process.ts";
import { type Nanos, toNanos } from "../units.ts";
import type { Station } from "./station.ts";
import { SLICE_NANOS } from "./time-slices.ts";

/** Returns how long a thread of the process spins on its core after a job. */
export function spinNanos({ idle }: Process): Nanos {
  return idle === undefined ? 0 : idle.leaveNanos;
}

/** Interrupts any spinning thread of the host's shared runtime. Returns its core, or -1 if there is none. */
export function takeSharedSpinningCore({ cores, host, idle }: Process, now: Nanos): number {
  if (idle?.shared !== true) return -1;
  const core = cores.spinningServer(now, idle.leaveNanos);
  if (core >= 0 && isOverdue(cores, core, now)) return -1;
  if (core >= 0) endSpin(host, core, now);
  return core;
}

/** Interrupts the given thread if it is still spinning. Returns its core, or -1 if it is not spinning. */
export function takeOwnSpinningCore(
  { cores, host, idle }: Process,
  thread: Station,
  server: number,
  now: Nanos,
): number {
  if (idle === undefined) return -1;
  const leavesAt = thread.freeAtNanos(server) + idle.leaveNanos;
  if (now >= leavesAt) return -1;
  const core = thread.lastCore(server);
  if (cores.freeAtNanos(core) !== leavesAt) return -1;
  if (isOverdue(cores, core, now)) return -1;
  endSpin(host, core, now);
  return core;
}

function endSpin({ cores, cpuAccount }: Host, core: number, now: Nanos): void {
  cpuAccount?.shortenSpin(cores.freeAtNanos(core) - now);
  cores.interrupt(core, now);
}

/** Whether a job has waited a time slice for this core, so that a thread with a backlog must give it up. */
function isOverdue(cores: Station, core: number, now: Nanos): boolean {
  return cores.waiting > 0 && now - cores.awaitedSinceNanos(cores.queueEach ? core : 0) >= SLICE_NANOS;
}

/** Samples the delay until a sleeping thread runs. The delay is not CPU time. */
export function wakeLatencyNanos({ wakeSampler, cpu }: Process): Nanos {
  return wakeSampler === undefined ? 0 : toNanos(wakeSampler.draw(cpu));
}

/** Returns the CPU time that the runtime needs to resume a thread that has stopped spinning. */
export function runtimeWakeNanos({ idle }: Process): Nanos {
  return idle === undefined ? 0 : idle.wakeNanos;
}
