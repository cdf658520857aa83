/**
 * Keeps the trials of a search within the system's fault budget. A selector such as `primary` is resolved only when
 * its fault begins, so the search finds a surplus fault by running the trial up to that fault.
 *
 * A listed fault that exceeds the budget alone, such as `crash: sequencers`, is never surplus. The user asked for
 * exactly that fault, so the search injects it, and a finding names the assumption that it breaks.
 */

import { systemOf } from "../../../models/registry.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import type { StartedReplication } from "../../replication/replication.ts";
import type { Trial } from "./fault-space.ts";

/** A fault that exceeds the budget together with earlier faults. */
export interface SurplusFault {
  /** Its position in the trial's `faults`. */
  readonly index: number;
  /** The assumption that it would break. */
  readonly description: string;
}

/** Every fault of a trial ends, so a node whose crash is still active must not count as one that stays down. */
export const asIfEnded = (periods: readonly FaultPeriod[]): FaultPeriod[] =>
  periods.map((each) => ({ ...each, untilNanos: each.untilNanos ?? each.fromNanos }));

/** Runs a trial until its first surplus fault has begun, or else until its last fault has begun. */
export function runToSurplus(
  scenario: AnyScenario,
  { advance, periods }: StartedReplication,
): SurplusFault | undefined {
  const system = systemOf(scenario);
  if (system.brokenAssumptions === undefined) return undefined;
  const firstBroken = (some: readonly FaultPeriod[]) =>
    system.brokenAssumptions!(scenario, asIfEnded(some))[0];
  for (const { atNanos } of scenario.faults.plan.timed) {
    advance(atNanos);
    // The search ignores `isExcusedByTiming`, because a recovery can take longer under the scenario's load.
    const broken = firstBroken(periods.filter((each) => firstBroken([each]) === undefined));
    if (broken !== undefined) return { index: broken.period.index, description: broken.description };
  }
  return undefined;
}

/**
 * Removes a surplus fault and its later repetitions. Most of those would be surplus too, and each would cost
 * another partial run.
 */
export function withoutSurplus(trial: Trial, { index }: SurplusFault): Trial {
  const keys = trial.faults.map(({ at, for: _, ...untimed }) => JSON.stringify(untimed));
  return { ...trial, faults: trial.faults.filter((_, i) => i < index || keys[i] !== keys[index]) };
}
