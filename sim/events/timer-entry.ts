/** A timer in its process's table (timers.ts). */

import type { TimerName } from "../machine.ts";
import type { Nanos } from "../units.ts";

export interface TimerEntry {
  readonly name: TimerName;
  /** Set, and neither cancelled nor replaced nor run since. */
  live: boolean;
  /** Its event has come and it waits for a thread or a core: whoever holds this entry must find it as it was. */
  waits: boolean;
  atNanos: Nanos;
  /** It expires when a sync is over, which a fault of the disk may postpone. */
  sync: boolean;
  /** The queue's ticket, to cancel it by. */
  ticket: number;
  /** What the tracer knows it by; 0: it does not. */
  trace: number;
}
