/** The records of the tracer (sim/trace/tracer.ts): inputs with their timestamps, and client operations. */

import type { Address, OperationId, Outcome, Tagged, TimerName } from "../machine.ts";
import type { Nanos } from "../units.ts";

/**
 * The timestamps of an input and of the step that handles it, in order. Those of the link apply only to
 * messages.
 */
export const MOMENTS = [
  /**
   * The input leaves the step that caused it, at the end of that step's CPU time. Tick timers are set during
   * the step.
   */
  "sent",
  /** The sender's network interface starts transmitting. */
  "lineFree",
  /** The last bit has left the sender. */
  "lineLeft",
  /** The link's latency has passed. */
  "propagated",
  /** Any extra latency from a fault has passed. */
  "delayed",
  /** The receiver's network interface has received it. */
  "received",
  /**
   * All earlier messages on its connection have arrived too. For a timer or sync: it has expired or
   * completed.
   */
  "arrived",
  /** It is queued for a reader thread. Most inputs skip this. */
  "toRead",
  /** It is queued for its thread. This is later than `arrived` after a pause or a reader thread. */
  "reached",
  "onThread",
  "onCore",
  /** The thread has woken up and runs. */
  "started",
  /** The step has received the input. Client operations begin and complete here. */
  "taken",
  /** The step releases its core, and from here on only waits for disk reads. */
  "cpuOver",
  /** The step ends and its messages leave. */
  "ended",
] as const;
/** The name of a timestamp of an input; see `MOMENTS`. */
export type Moment = (typeof MOMENTS)[number];

/** The kinds of input. A `start` has no recorded cause: the run began or a fault ended. */
export const INPUT_KINDS = ["message", "timer", "sync", "handOff", "start"] as const;
/**
 * The kind of an input: a message, a timer, a completed sync, a hand-off between threads, or the start of a
 * process.
 */
export type InputKind = (typeof INPUT_KINDS)[number];

/** The ID of an input, counted from 1 in the order of sending or setting. 0 means no recorded input. */
export type InputId = number;

/** A recorded input. Moments that it did not reach are undefined, as for a lost message. */
export interface TracedInput {
  readonly id: InputId;
  /**
   * The input of the step that sent or set this one. 0 if that was not recorded, or was a fault or the start
   * of the run.
   */
  readonly cause: InputId;
  readonly kind: InputKind;
  /** The message kind, the timer's name, or `start`. */
  readonly name: TimerName;
  readonly from: Address;
  /** The process that handles the input. */
  readonly process: Address;
  /**
   * The index of the station in `Process.threads`; `server` is the thread within it. Both are -1 until the
   * input runs.
   */
  readonly thread: number;
  readonly server: number;
  readonly nanos: { readonly [moment in Moment]: Nanos | undefined };
}

/** A completed client operation. */
export interface TracedOperation {
  readonly operation: OperationId;
  readonly name: string;
  readonly process: Address;
  /** The start of its latency, which is before `begunNanos` if the operation was overdue. */
  readonly startNanos: Nanos;
  /** When the step of `begunBy` began the operation. */
  readonly begunNanos: Nanos;
  readonly endNanos: Nanos;
  readonly begunBy: InputId;
  readonly completedBy: InputId;
  readonly outcome: Outcome;
}

/** The limits of a trace, and its callbacks. */
export interface TraceOptions {
  /** The number of records kept, rounded up to a power of two. Each needs 176 bytes. Default: 262,144. */
  readonly recordsMax?: number;
  /** Stops recording after `recordsMax` records, which keeps the first ones instead of the newest. */
  readonly untilFull?: boolean;
  /** The time window to record. Default: the whole run. */
  readonly fromNanos?: Nanos;
  readonly untilNanos?: Nanos;
  /**
   * Returns a correlation key that a message shares with the messages that result from it, if there is one
   * (sim/trace/critical-path.ts). Use opposite signs for two unrelated kinds of key.
   */
  readonly keyOf?: (message: Tagged) => number | undefined;
  /** Called for every recorded message. @internal */
  readonly onMessage?: ((id: InputId, message: Tagged, from: Address, to: Address) => void) | undefined;
  /**
   * Called for every completed operation, during the step that completes it, while its records still exist.
   */
  readonly onOperation?: (operation: TracedOperation) => void;
}
