/** The result of running a case. */

import type { Nanos } from "../../../sim/units.ts";

/** A violation in a run: the name of the invariant, the time, and what was expected and found. */
export interface Failure<Name extends string = string> {
  readonly name: Name;
  /** Counted from the end of the deployment's start-up. */
  readonly atNanos: Nanos;
  readonly message: string;
}

/** The result of running a case: its digest, its violations and its coverage. */
export interface CaseVerdict<Name extends string = string, Mark extends string = string> {
  readonly digest: string;
  /** Whether the case stays within the fault budget that the system claims to tolerate. */
  readonly withinBudget: boolean;
  /** The first failures of each name, in the order they were found. */
  readonly failures: readonly Failure<Name>[];
  /** The total number of failures of each name. */
  readonly counts: Readonly<Partial<Record<Name, number>>>;
  /** How often the run reached each coverage mark. */
  readonly marks: Readonly<Partial<Record<Mark, number>>>;
  /** The number of faults that occurred. */
  readonly faults: number;
  /** The outcomes of the client requests. */
  readonly requests: OutcomeCounts;
  readonly events: number;
  /** The simulated time, without the start-up. */
  readonly simulatedNanos: Nanos;
  /**
   * An upper bound on the time from the last fault or request until the case settled. Undefined if it never
   * settled.
   */
  readonly settledNanos: Nanos | undefined;
}

/** The number of operations with each outcome. */
export interface OutcomeCounts {
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
}

/** The rules that hold for every system. @internal */
export const EVERY_RUN = {
  exception: "no role throws an exception or fails an assertion",
  determinism: "two runs of the same case execute the same steps, with the same values",
} as const;

/** Returns the rule behind each name that a failure of this system's cases can have. @internal */
export const rulesOf = (system: {
  readonly invariants?: Readonly<Record<string, string>> | undefined;
  readonly fuzz: { readonly failures: Readonly<Record<string, string>> };
}): Readonly<Record<string, string>> => ({ ...EVERY_RUN, ...system.fuzz.failures, ...system.invariants });

/**
 * Returns the key by which failures are grouped: the name, and for exceptions and aborts also the message
 * with its numbers masked and without the step that threw. @internal
 */
export const kindOf = ({ name, message }: Failure): string =>
  name === "exception" || name === "abort"
    ? `${name}: ${withoutStep(message).replaceAll(/\d+/g, "#")}`
    : name;

const withoutStep = (message: string): string => message.replace(/(:\d+), in .*\)$/, "$1)");

/** Formats a failure as one line: `R1, at 3.104 ms: readPrev ... returns nothing`. */
export function describeFailure({ name, atNanos, message }: Failure): string {
  return `${name}, at ${(atNanos / 1e6).toFixed(3)} ms: ${message}`;
}
