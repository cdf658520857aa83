/** What came of the run of a case. */

import type { Nanos } from "../../../sim/units.ts";

/** A promise that was broken in a run: which, when, and what was expected and found. */
export interface Failure<Name extends string = string> {
  readonly name: Name;
  /** From the moment the deployment is up. */
  readonly atNanos: Nanos;
  readonly message: string;
}

/** What came of a case. */
export interface Verdict<Name extends string = string, Mark extends string = string> {
  readonly digest: string;
  /** Whether no more was to go wrong than the system promises to survive. */
  readonly withinBudget: boolean;
  /** The first failures of each name, in the order they were found. */
  readonly failures: readonly Failure<Name>[];
  /** How many there were of each. */
  readonly counts: Readonly<Partial<Record<Name, number>>>;
  /** Situations that the run reached, and how often. */
  readonly marks: Readonly<Partial<Record<Mark, number>>>;
  /** Faults that happened. */
  readonly faults: number;
  /** What became of what clients asked for. */
  readonly requests: Ended;
  readonly events: number;
  /** The start-up not included. */
  readonly simulatedNanos: Nanos;
  /** From the moment that everything was whole and asked for, to everything being answered, or a little more; undefined: it never was. */
  readonly settledNanos: Nanos | undefined;
}

/** How operations ended; of some nobody knows. */
export interface Ended {
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
}

/** The rules that hold for every system. */
const EVERY_RUN = {
  exception: "no role reaches a state that its author held to be impossible",
  determinism: "the same case always takes the same course",
} as const;

/** Returns the rule behind each name that a failure of this system's cases can have. @internal */
export const rulesOf = (system: {
  readonly invariants?: Readonly<Record<string, string>> | undefined;
  readonly fuzz: { readonly failures: Readonly<Record<string, string>> };
}): Readonly<Record<string, string>> => ({ ...EVERY_RUN, ...system.fuzz.failures, ...system.invariants });

/**
 * What tells one kind of failure from another: its name; of errors and of roles that give up also the reason, in which numbers do not count.
 * @internal
 */
export const kindOf = ({ name, message }: Failure): string =>
  name === "exception" || name === "abort" ? `${name}: ${message.replaceAll(/\d+/g, "#")}` : name;

/** A failure in a line: `R1, at 3.104 ms: readPrev ... returns nothing`. */
export function describeFailure({ name, atNanos, message }: Failure): string {
  return `${name}, at ${(atNanos / 1e6).toFixed(3)} ms: ${message}`;
}
