/**
 * The invariant harness, which is the same for every system and for `run` and `fuzz`. A system contributes
 * its rules and a checker. The harness collects the violations that the checker reports, and rejects
 * undeclared names.
 *
 * Checking never affects a run: the digest is the same with and without it.
 */

import type { Address, Observed } from "../../sim/machine.ts";
import { createViolations, type Violation } from "../../sim/metrics/violations.ts";
import type { Nanos } from "../../sim/units.ts";
import { deployedDesign } from "./design/designs.ts";
import { waivedIn } from "./design/waivers.ts";
import { type Warning, warning } from "./run/warning.ts";
import { suggestion } from "./user-code/suggestion.ts";
import { oneLine, userCodeError } from "./user-code/user-code-error.ts";

/** The counter of the checks that gave up without a verdict. */
export const UNDECIDED_CHECKS = "check.undecided";

/** Returns a warning if a check has given up in the run that has these counters. @internal */
export function undecidedWarnings(counts: ReadonlyMap<string, number>): Warning[] {
  const text = "The search for a serial order of the workflows gave up, so that invariant is undecided.";
  return counts.has(UNDECIDED_CHECKS) ? [warning("undecidedSerialOrder", "", text)] : [];
}

export type Observer = (at: Address, observation: Observed, nowNanos: Nanos) => void;

export interface Reporter<Name extends string = string> {
  report(invariant: Name, atNanos: Nanos, message: string): void;
}

export interface Checker {
  /** Receives every observation, in the order of the virtual clock. */
  readonly observe: Observer;
  /** Called once, at the end of the run, for properties of the whole run such as liveness. */
  finish(nowNanos: Nanos): void;
}

export interface InvariantMonitor<Name extends string = string> extends Checker {
  /** The first violations of each invariant, in the order in which they were found. */
  readonly violations: readonly Violation<Name>[];
  /** The total number of violations of each invariant. */
  readonly counts: ReadonlyMap<Name, number>;
}

/** Creates the monitor of one run. `rules` has a sentence for each invariant that the checker may report. */
export function monitorInvariants<Name extends string>(
  rules: Readonly<Record<Name, string>>,
  createChecker: (violations: Reporter<Name>) => Checker,
): InvariantMonitor<Name> {
  const { list, counts, report } = createViolations<Name>();
  const waived = waivedIn(deployedDesign(), rules);
  const { observe, finish } = createChecker({
    report(invariant, atNanos, message) {
      expectDeclared(rules, invariant);
      if (!waived.includes(invariant)) report(invariant, atNanos, oneLine(message));
    },
  });
  return { observe, finish, violations: list, counts };
}

/**
 * Describes an earlier time in the message of a violation. Reports count a violation's time from the end of the
 * start-up, which checkers do not know, so a message gives other times relative to the violation.
 */
export const agoText = (thenNanos: Nanos, nowNanos: Nanos): string =>
  `${((nowNanos - thenNanos) / 1e9).toFixed(6)} s earlier`;

/** Throws if a check reports an invariant that the system does not declare. */
export function expectDeclared(rules: Readonly<Record<string, string>>, invariant: string): void {
  if (!Object.hasOwn(rules, invariant))
    throw userCodeError(
      `the check reported a violation of "${invariant}", which the system's invariants do not declare${suggestion(String(invariant), Object.keys(rules), "invariants")}`,
    );
}

/** Combines the observers that are defined into the `observer` option of a simulation. */
export function observerOf(...given: readonly (Observer | undefined)[]): { observer?: Observer } {
  const observers = given.filter((each) => each !== undefined);
  if (observers.length <= 1) return observers.length === 0 ? {} : { observer: observers[0]! };
  return {
    observer: (at, observation, nowNanos) => {
      for (const observe of observers) observe(at, observation, nowNanos);
    },
  };
}
