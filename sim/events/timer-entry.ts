/** A timer in its process's table (timers.ts). */

import type { TimerName } from "../machine.ts";
import type { Nanos } from "../units.ts";

export interface TimerEntry {
  /** The key in the process's table (timer-key.ts). It differs from `name` only for a timer with data. */
  readonly key: TimerName;
  readonly name: TimerName;
  /** Whether the timer is set, and has not been cancelled, replaced or run since. */
  live: boolean;
  /**
   * Whether the timer has expired and is queued for a thread or a core. The queued job refers to this entry,
   * so it must not be reused.
   */
  waits: boolean;
  atNanos: Nanos;
  /** Whether the timer marks the end of a disk sync, which a disk fault can postpone. */
  sync: boolean;
  /** The ticket with which its event can be cancelled. */
  ticket: number;
  /** The tracer's ID of the timer, or 0. */
  trace: number;
}
