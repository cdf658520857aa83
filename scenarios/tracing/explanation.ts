/** The result of `bokisim explain`: a latency breakdown of slow operations compared with typical ones. */

import type { Part } from "../../sim/trace/critical-path.ts";
import { InputError } from "../format/input-error.ts";

/** The operations whose latency is near a percentile. */
export interface OperationGroup {
  readonly percentile: number;
  /** The percentiles of the fastest and the slowest operation in the group. */
  readonly fromPercentile: number;
  readonly toPercentile: number;
  readonly operations: number;
  readonly meanNanos: number;
  readonly minNanos: number;
  readonly maxNanos: number;
}

/** Groups the parts of a critical path by the resource that an operation was using or waiting for. */
export const RESOURCES = {
  network: ["transmission", "propagation", "order"],
  "queues of network interfaces": ["nicQueue", "receiverQueue"],
  "faults of the network": ["faultDelay"],
  "waiting for a thread": ["thread"],
  "waiting for a core": ["core"],
  "throttled by a CPU limit": ["throttled"],
  "waking up": ["wakeUp"],
  CPU: ["reading", "cpu", "begin"],
  disk: ["sync", "diskRead"],
  "timers and others": ["timer", "waiting"],
  "paused processes": ["paused"],
  "the client itself": ["late"],
  unknown: ["unknown"],
} as const satisfies Readonly<Record<string, readonly Part[]>>;
export type Resource = keyof typeof RESOURCES;

/** The mean time that operations spent in one phase, on one resource, at one place. */
export interface ExplainedPiece {
  /** The phase's name, as the model defines it (models/system/phases.ts). */
  readonly phase: string;
  readonly resource: Resource;
  /** A station or a process: `storage-2`, `engine-1/io`, `storage-1 to sequencer-1`. */
  readonly place: string;
  readonly slowNanos: number;
  readonly usualNanos: number;
}

/** The latency breakdown of slow operations compared with typical ones. */
export interface Explanation {
  readonly format: "bokisim-explanation-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  readonly file: string;
  readonly variant: string;
  readonly replication: number;
  readonly seed: number;
  readonly digest: string;
  /** Whether the digest matches that of the result being explained. Null if no result was given. */
  readonly digestConfirmed: boolean | null;
  readonly operation: string;
  /**
   * `completed` counts the successful operations after the warm-up. `followed` counts the traced sample of
   * them: all, or every second, fourth and so on.
   */
  readonly completed: number;
  readonly followed: number;
  /**
   * The fraction of the two groups' operations whose critical path is complete. For the others, the earliest
   * part is unknown.
   */
  readonly completeShare: number;
  /** Sentences about the design, such as its waived invariants. Absent if there are none. */
  readonly designCaveats?: readonly string[];
  readonly slow: OperationGroup;
  readonly usual: OperationGroup;
  /**
   * Sorted by contribution to the difference. `slowNanos` and `usualNanos` add up to the groups' mean
   * latencies.
   */
  readonly pieces: readonly ExplainedPiece[];
}

/**
 * Thrown by `explain`, `spaceTime` and `states` if the run lacks the requested item. The message lists what
 * is available.
 */
export class ExplanationError extends InputError {
  override readonly name = "ExplanationError";
}
