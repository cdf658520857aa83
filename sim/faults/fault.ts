/**
 * Faults as plain data (docs/reference/kernel.md). A plan lists faults with their times. Scenario files
 * describe plans, the fuzzer generates and shrinks them, and sim/faults/injector.ts executes them.
 *
 * A fault's targets are resolved when it begins, so "the primary" means the primary at that time.
 */

import type { Distribution } from "../random/distribution.ts";
import type { Nanos } from "../units.ts";

/** Selects processes. Each field narrows the selection; an empty selector matches every permitted target. */
export interface Selector {
  /** The names of processes. A name that no process has selects all processes on the host of that name. */
  readonly names?: readonly string[];
  /** A static role, as in `ProcessOptions.role`. */
  readonly role?: string;
  /** A dynamic role, such as `primary`, which the model resolves (`FaultOptions.resolve`). */
  readonly part?: string;
  /** Selects this many of the matches at random. Default: all. */
  readonly count?: number;
}

/** A fault of the messages from some processes to others. Several rules on one link all apply. */
export interface LinkRule {
  /** Drops every message. */
  readonly blocked?: boolean;
  /**
   * Delays every message until this time, as TCP does by retransmitting. A message whose `expiresNanos` is
   * earlier is lost, because its sender has closed the connection by then. @internal
   */
  readonly heldUntilNanos?: Nanos;
  /** The probability that a message is lost. */
  readonly lossShare?: number;
  /**
   * The probability that a packet is lost. A connection retransmits the packet as TCP does, which delays its
   * message and the later ones. A datagram is lost with any of its packets.
   */
  readonly packetLossShare?: number;
  /**
   * The probability that a message is duplicated. The copy arrives one more sample of the link's latency
   * later, in no particular order.
   */
  readonly duplicateShare?: number;
  /**
   * The probability that a message is corrupted. `SimulationOptions.corrupt` defines what the receiver gets;
   * without it, the message is lost.
   */
  readonly corruptShare?: number;
  /** Added to the delay of each message. */
  readonly extraLatency?: Distribution;
  /** Lets messages on the same connection overtake each other. */
  readonly reorder?: boolean;
  /**
   * A message that arrives while the rule is active is not lost if its receiver has crashed since it was sent,
   * as if a queue or a proxy lay between them. The next incarnation receives it.
   */
  readonly outlivesRestart?: boolean;
  /** Divides the bandwidth of the sending interface for this link. */
  readonly slowdown?: number;
}

/** A fault of a disk. Damage to data remains after the fault ends. */
export interface DiskRule {
  /** Multiplies latencies and divides the throughput. */
  readonly slowdown?: number;
  /** Reads and syncs do not finish before the fault is over. */
  readonly stalled?: boolean;
  /** The disk is full: every write fails, and `Effects.put` returns false. */
  readonly full?: boolean;
  /** The probability that a write fails. */
  readonly writeErrorShare?: number;
  /** The probability that a write is reported as synced but lost at the next power loss. */
  readonly unsyncedLossShare?: number;
  /**
   * The probability that a write that is unsynced at a power loss reaches the disk partially. It then reads
   * as torn.
   */
  readonly tornShare?: number;
  /** The probability that a write goes to another key of the table. */
  readonly misdirectedShare?: number;
  /** The probability that a write is silently corrupted. It then reads as corrupt. */
  readonly corruptShare?: number;
  /** The probability that a read of uncached data fails. */
  readonly readErrorShare?: number;
}

/**
 * A fault and its targets. docs/reference/kernel.md describes the effect of each kind on messages, timers and
 * disks.
 */
export type Fault =
  /**
   * The process loses its volatile state, and restarts when the fault ends. Its unsynced writes survive in
   * the operating system's cache. With `wholeHost`, every process on the host crashes and unsynced writes are
   * lost. With `disk: "lost"`, which implies `wholeHost`, the host restarts with an empty disk.
   */
  | {
      readonly kind: "crash";
      readonly of: Selector;
      readonly wholeHost?: boolean;
      readonly disk?: "kept" | "lost";
    }
  /** The process takes no steps until the fault ends. Its inputs queue up. */
  | { readonly kind: "pause"; readonly of: Selector }
  /** The processes' CPU time is multiplied by `factor`. */
  | { readonly kind: "slowCpu"; readonly of: Selector; readonly factor: number }
  /**
   * Resets the connections between `of` and `and` (default: all processes). Messages in flight in both
   * directions are lost.
   */
  | { readonly kind: "reset"; readonly of: Selector; readonly and?: Selector }
  /**
   * Cuts the links between `of` and `from` (default: all other processes).
   *
   * - `symmetric` cuts both directions.
   * - `oneWay` cuts only the direction from `of`.
   * - `ring` lets each process of `of` reach only its two neighbours in address order, and ignores `from`.
   * - `partial` cuts a random half of the pairs in both directions. Without `from`, this includes pairs
   *   within `of`.
   */
  | {
      readonly kind: "partition";
      readonly shape: "symmetric" | "oneWay" | "ring" | "partial";
      readonly of: Selector;
      readonly from?: Selector;
      /** Also cuts links within a host. @internal */
      readonly local?: boolean;
      /** Delivers the messages when the partition ends, instead of dropping them. @internal */
      readonly holds?: boolean;
    }
  /** Applies a rule to the messages from `of` to `to` (default: all processes). */
  | {
      readonly kind: "link";
      readonly of: Selector;
      readonly to?: Selector;
      readonly bothWays?: boolean;
      /** Also affects links within a host. @internal */
      readonly local?: boolean;
      /** Affects only these kinds of message from `of`. Default: all kinds. */
      readonly kinds?: readonly string[];
      readonly rule: LinkRule;
    }
  /** Applies a rule to the disks of these processes' hosts. */
  | { readonly kind: "disk"; readonly of: Selector; readonly rule: DiskRule }
  /**
   * Skews the processes' clocks by `offsetNanos`, and makes them run `driftPpm` parts per million faster
   * (slower if negative), which also affects their timers. When the fault ends, the clocks jump to the true
   * time.
   */
  | {
      readonly kind: "clock";
      readonly of: Selector;
      readonly offsetNanos?: Nanos;
      readonly driftPpm?: number;
    };

/** The kind of a fault: `crash`, `pause`, `slowCpu`, `reset`, `partition`, `link`, `disk` or `clock`. */
export type FaultKind = Fault["kind"];

/** A fault that occurs once, at a given time. */
export interface TimedFault {
  /**
   * Names the fault's random streams. Default: its position in the plan, with timed faults first. Call
   * `numbered` before you remove a fault from a plan, so that the others keep their random choices.
   */
  readonly number?: number;
  readonly atNanos: Nanos;
  /** The duration. Default: until the plan heals. A reset is instantaneous. */
  readonly forNanos?: Nanos;
  readonly fault: Fault;
}

/** A recurring fault, with random gaps and durations. */
export interface RepeatedFault {
  readonly number?: number;
  /** The first occurrence begins one gap after this time. */
  readonly fromNanos: Nanos;
  readonly untilNanos?: Nanos;
  /** The gap between the starts of consecutive occurrences. */
  readonly everyNanos: Distribution;
  readonly lengthNanos: Distribution;
  readonly fault: Fault;
}

/** All faults of a run, as plain data. Times are nanoseconds on the virtual clock. */
export interface FaultPlan {
  readonly timed: readonly TimedFault[];
  readonly repeated?: readonly RepeatedFault[];
  /** All faults end at this time, and no more begin. Without it, a fault with no duration lasts forever. */
  readonly healAtNanos?: Nanos;
}

/** A time at which a fault was due to begin. */
export interface FaultAttempt {
  /** The fault's position in the plan, with timed faults first. */
  readonly index: number;
  readonly atNanos: Nanos;
  /** False if its target, or the other end of its links, matched no process. */
  readonly hadTarget: boolean;
}

/** An occurrence of a fault, for charts, checkers and the fault budget. */
export interface FaultPeriod {
  /** The fault's position in the plan, with timed faults first. */
  readonly index: number;
  readonly fault: Fault;
  /** The names of the processes that the fault selected. A host crash includes every process on the host. */
  readonly struck: readonly string[];
  readonly fromNanos: Nanos;
  /** Undefined if the fault lasted until the end of the run. */
  readonly untilNanos: Nanos | undefined;
}
