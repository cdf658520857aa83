/** Checks a measured replication for violated invariants, lack of progress and blocked operations. */

import { systemOf } from "../../models/registry.ts";
import { uncalledDecisionWarnings } from "../../models/system/design/calls.ts";
import { undecidedWarnings } from "../../models/system/invariants.ts";
import { describeBroken } from "../../models/system/run/fault-budget.ts";
import { PROGRESS, PROGRESS_RULE } from "../../models/system/run/progress.ts";
import type { Nanos } from "../../sim/units.ts";
import { watchBlocked } from "../faults/blocked-operations.ts";
import { explainRun } from "../faults/operation-faults.ts";
import { hasFaults } from "../inputs/system-queries.ts";
import { healedFrom } from "./build.ts";
import { controlRunner, endedRun } from "./control-run.ts";
import type { WatchedReplication } from "./measure.ts";
import type { Measured, ReplicationResult } from "./replication-result.ts";

/** May continue the simulation, to let the system settle. */
export function checkReplication(run: WatchedReplication, measured: Measured): ReplicationResult {
  const { spec, running, periods, twin } = run;
  const { scenario, replication } = spec;
  const { simulation, startUpNanos, invariants } = running;
  const checksProgress = scenario.progressNanos !== undefined && measured.stoppedAfterNanos === undefined;
  const findBlocked = spec.findsBlocked
    ? watchBlocked(scenario, endedRun(run), controlRunner(spec))
    : undefined;
  const continues = running.settle !== undefined || checksProgress || findBlocked !== undefined;
  // Copy the results first, because they refer to counters that settling would change.
  const result = continues ? structuredClone(measured) : measured;
  // The requests of the progress check would hide the end of the run.
  const operationTrace = explainRun(scenario, run);
  const warnings = [
    ...uncalledDecisionWarnings(scenario, systemOf(scenario), run.calledDecisions()),
    ...(running.settle?.(periods) ?? []),
  ];
  invariants?.finish(simulation.nowNanos);
  warnings.push(...undecidedWarnings(simulation.recorder.counts()));
  // The invariants do not cover the progress check, in which a call that loops would count as unanswered.
  const violations = (invariants?.violations ?? []).map((each) => ({
    ...each,
    rule: systemOf(scenario).invariants![each.invariant]!,
  }));
  const violationCounts = Object.fromEntries(invariants?.counts ?? []);
  const twinAt =
    hasFaults(scenario) || scenario.operationFaults
      ? (nanos: Nanos) => twin.runUntil(nanos).running
      : undefined;
  const healedNanos = startUpNanos + healedFrom(scenario);
  const progress = checksProgress ? running.checkProgress?.(healedNanos, twinAt) : undefined;
  const exceededBy = (atNanos: Nanos): string | undefined => {
    const earlier = periods.filter(({ fromNanos }) => fromNanos <= atNanos);
    return describeBroken(systemOf(scenario).brokenAssumptions?.(scenario, earlier) ?? []);
  };
  if (progress?.stall !== undefined) {
    const { symptom, advice } = progress.stall;
    violations.push({
      invariant: PROGRESS,
      rule: PROGRESS_RULE,
      atNanos: simulation.nowNanos,
      message: exceededBy(simulation.nowNanos) === undefined ? `${symptom}. ${advice}` : symptom,
    });
    violationCounts[PROGRESS] = 1;
  }
  const blocked = findBlocked?.();
  const newTwin = twin.toShare();
  return {
    ...result,
    ...(newTwin && { newTwin }),
    ...(blocked && { blocked }),
    ...(operationTrace && { operationTrace }),
    ...(progress && { requestStatuses: progress.requests }),
    violations: violations.map(({ invariant, rule, atNanos, message }) => {
      const exceededBudget = exceededBy(atNanos);
      return {
        invariant,
        rule,
        replication,
        atNanos: atNanos - startUpNanos,
        message,
        ...(exceededBudget !== undefined && { exceededBudget }),
      };
    }),
    violationCounts,
    warnings: [...result.warnings, ...warnings, ...(progress?.warnings ?? [])],
  };
}
