/** A timer in its process's table (timers.ts). */

import type { TimerName } from "../machine.ts";
import type { Nanos } from "../units.ts";

/** Where a computation has spent its time. For the rest of the time, it has waited for a core. */
export interface ComputationTimes {
  cpuNanos: number;
  threadWaitNanos: number;
  throttledNanos: number;
  pausedNanos: number;
}

/** The work that a timer waits for (sim/hosts/computing/). */
export interface Computation {
  /** The work that remains once the computation leaves its current lane. */
  workNanos: number;
  /** Whether it needs more than a time slice in all. */
  readonly isLong: boolean;
  hasBegun: boolean;
  /** The progress of its lane at which it leaves. */
  doneAtProgress: number;
  readonly times: ComputationTimes;
}

export interface TimerEntry {
  /** The key in the process's table (timer-key.ts). It differs from `name` only for a timer with data. */
  readonly key: TimerName;
  readonly name: TimerName;
  /** Whether the timer is set, and has not been cancelled, replaced or run since. */
  live: boolean;
  /**
   * Whether the timer is queued for a thread or a core, or waits for its computation. That job refers to this
   * entry, so it must not be reused.
   */
  waits: boolean;
  atNanos: Nanos;
  /** Whether the timer marks the end of a disk sync, which a disk fault can postpone. */
  sync: boolean;
  /** The ticket with which its event can be cancelled. */
  ticket: number;
  /** The tracer's ID of the timer, or 0. */
  trace: number;
  computation: Computation | undefined;
}
