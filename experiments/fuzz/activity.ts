/** Counts what the runs of a campaign did, to tell a pass from a campaign that tested little. */

import { uncalledDecisionWarnings } from "../../models/system/design/calls.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { UNDECIDED_CHECKS } from "../../models/system/invariants.ts";
import { textsOf } from "../../models/system/run/warning.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import { countedPlain } from "../../sim/counts.ts";
import type { Simulation } from "../../sim/simulation.ts";

export interface Activity {
  /** The operations that began, and those that succeeded, in any run. */
  readonly tried: readonly string[];
  readonly succeeded: readonly string[];
  /** The decisions of the design that were called. */
  readonly decisions: readonly string[];
  /** The number of runs in which a checker gave up. */
  readonly undecidedRuns: number;
}

export const NO_ACTIVITY: Activity = { tried: [], succeeded: [], decisions: [], undecidedRuns: 0 };

export const activityOf = ({ recorder }: Simulation): Activity => ({
  ...NO_ACTIVITY,
  tried: [...recorder.results(), ...recorder.pending()].map(({ name }) => name),
  succeeded: recorder.results().flatMap(({ name, count }) => (count > 0 ? name : [])),
  undecidedRuns: Number(recorder.counts().has(UNDECIDED_CHECKS)),
});

export function mergeActivity(a: Activity, b: Activity): Activity {
  const union = (list: "tried" | "succeeded" | "decisions"): string[] =>
    [...new Set([...a[list], ...b[list]])].sort();
  return {
    tried: union("tried"),
    succeeded: union("succeeded"),
    decisions: union("decisions"),
    undecidedRuns: a.undecidedRuns + b.undecidedRuns,
  };
}

/** The operations that succeed on a system without data, by their first word. `getAndSet` is not one of them. */
const READ =
  /^(read|get|query|look|lookup|scan|list|peek|tail|latest|trim|vacuum|pop|work)(?![a-z]|[-_]?[Aa]nd|Or[A-Z])/;

/** Returns the writes that were tried, if none of them succeeded. */
export function failedWritesIn({ fuzz: { writes } }: FuzzTarget, { tried, succeeded }: Activity): string[] {
  const isWrite = (name: string): boolean => writes?.includes(name) ?? !READ.test(name);
  return succeeded.some(isWrite) ? [] : tried.filter(isWrite);
}

export function activityWarnings(system: FuzzTarget, campaign: Campaign, activity: Activity): string[] {
  const { tried, succeeded, decisions, undecidedRuns } = activity;
  const neverSucceeded = tried.filter((name) => !succeeded.includes(name));
  const warnings = textsOf(uncalledDecisionWarnings(campaign, system, decisions));
  if (neverSucceeded.length > 0 && succeeded.length > 0)
    warnings.push(`These operations never succeeded in any run: ${neverSucceeded.join(", ")}.`);
  if (undecidedRuns > 0)
    warnings.push(
      `The search for a serial order of the workflows gave up in ${countedPlain(undecidedRuns, "run")}, where that invariant is undecided.`,
    );
  return warnings;
}
