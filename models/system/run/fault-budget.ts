/** How a system reports faults that it is not designed to survive (docs/reference/fuzzing.md, "Fault budget"). */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";

/** An assumption of a system that the faults of a run have broken. @internal */
export interface BrokenAssumption {
  /** The first fault after which the assumption no longer held. */
  readonly period: FaultPeriod;
  /** A clause that says what happened, and what the system survives. */
  readonly description: string;
  /** Whether the system survives nevertheless, because it had time to recover from each fault before the next. */
  readonly isExcusedByTiming: boolean;
}

/** Describes the assumptions that can explain a failure, or returns undefined if there are none. @internal */
export function describeBroken(assumptions: readonly BrokenAssumption[]): string | undefined {
  const clauses = assumptions.flatMap((each) => (each.isExcusedByTiming ? [] : each.description));
  return clauses.length === 0 ? undefined : clauses.join("; ");
}
