/** The check that a deployment still serves its clients after a run (docs/guides/fuzzing.md, "Progress"). */

import type { Nanos } from "../../../sim/units.ts";
import type { Warning } from "./warning.ts";

/** A lack of progress is reported as a violation with this name and rule. */
export const PROGRESS = "progress";
export const PROGRESS_RULE =
  "once the faults have healed, calls end, workflows finish and requests succeed again";

/** A function program that has started and not ended. @internal */
export interface ProgramInProgress {
  /** The number of the client request that caused it. */
  readonly request: number;
  /** The method that runs it, or the name of the process if that is a web server or a consumer. */
  readonly method: string;
  /** When it last restarted itself; undefined in its first round. */
  readonly roundNanos: Nanos | undefined;
  /** The number of operations that it has completed in this round. */
  readonly operations: number;
}

/** The status of one kind of client request at the end of a run. @internal */
export interface RequestKindStatus {
  /** The operation that measures the kind, such as `request order`. */
  readonly kind: string;
  /** Whether a request was unanswered at the end of the measured period. */
  readonly isOpen: boolean;
  /** Whether such a request came from a closed loop. */
  readonly isClosedLoop: boolean;
  /** Whether that request showed progress, by starting new rounds or by measuring operations. */
  readonly isLooping: boolean;
  /** Whether a request succeeded after the warm-up, even if only while the run continued after its end. */
  readonly hasSucceeded: boolean;
}

/** A lack of progress. @internal */
export interface Stall {
  readonly symptom: string;
  /** The remedy, provided that the system is designed to survive the faults. */
  readonly advice: string;
}

/** @internal */
export interface ProgressReport {
  /** The first lack of progress, if any. */
  readonly stall: Stall | undefined;
  readonly requests: readonly RequestKindStatus[];
  readonly warnings: readonly Warning[];
}
