/** A campaign: fuzzing a system with generated cases. */

import { fuzzTargetOf } from "../../models/registry.ts";
import type { Campaign, Case } from "../../models/system/fuzz/case.ts";
import { FAULT_KINDS } from "../../models/system/fuzz/fault-kinds.ts";
import { type CaseVerdict, kindOf } from "../../models/system/fuzz/verdict.ts";
import { NONDETERMINISM, withNondeterminism } from "../../scenarios/cases/determinism.ts";
import { drawCase } from "../../scenarios/cases/generate-case.ts";
import { runCase } from "../../scenarios/cases/run-case.ts";
import type { SmallerCase } from "../../scenarios/cases/shrink-loop.ts";
import { activityWarnings, failedWritesIn, mergeActivity, NO_ACTIVITY } from "./activity.ts";
import type { CaseBatch, FailedRun } from "./batch.ts";
import { CAMPAIGN, type CampaignTask } from "./campaign-work.ts";
import {
  type CampaignOutcome,
  type FaultCoverage,
  faultCoverage,
  faultModelOf,
  missedSituations,
  outcomeOf,
  type RunsByFault,
} from "./coverage.ts";
import { type DriverOptions, driveFuzzing, type FailureGroup, type SearchTarget } from "./driver.ts";

/** A failing case. */
export interface FailingCase {
  /** The first run that failed in this way. */
  readonly run: number;
  /** The number of runs whose first failure is of this kind. */
  readonly runs: number;
  readonly name: string;
  /** A campaign has at most one finding per kind. Failures with one name may be of several kinds. */
  readonly kind: string;
  /** The case as generated. */
  readonly original: Case;
  /** The case after shrinking. */
  readonly case: Case;
  readonly verdict: CaseVerdict;
  /** The number of runs spent on shrinking. */
  readonly attempts: number;
}

export interface CampaignResult {
  readonly campaign: Campaign;
  readonly runs: number;
  readonly failedRuns: number;
  /** The number of failed runs, by the name of their first failure. */
  readonly failures: Readonly<Partial<Record<string, number>>>;
  /** The number of runs that reached each coverage mark, including marks that none reached. */
  readonly marks: Readonly<Record<string, number>>;
  /** The marks that the system declares as `sometimes`, and that no run reached. */
  readonly missedSituations: readonly string[];
  readonly faults: FaultCoverage;
  /** The number of client operations that succeeded, in all runs. */
  readonly succeeded: number;
  /** The writes that were tried, if none of them succeeded. */
  readonly failedWrites: readonly string[];
  /** Further reasons why a pass proves less than it seems to. */
  readonly warnings: readonly string[];
  readonly outcome: CampaignOutcome;
  readonly events: number;
  readonly simulatedNanos: number;
  readonly settledNanosMax: number;
  /** Without shrinking, so that it gives the rate of the runs. */
  readonly wallMillis: number;
  /** One for each kind of failure, in the order of runs. */
  readonly findings: readonly FailingCase[];
  /** Stopped by `bail`, the signal or the time limit before all runs were done. */
  readonly stopped: boolean;
}

export async function runCampaign(
  campaign: Campaign,
  options: DriverOptions<FailingCase>,
): Promise<CampaignResult> {
  const system = fuzzTargetOf(campaign);
  const marks = Object.fromEntries(Object.keys(system.fuzz.marks).map((name) => [name, 0]));
  const model = faultModelOf(system, campaign);
  const injected: RunsByFault = {};
  let succeeded = 0;
  let activity = NO_ACTIVITY;
  let settledNanosMax = 0;
  const caseOf = (run: number): Case => drawCase(system, campaign, run);
  const describe = ({ kind, runs, first: { run, first } }: FailureGroup<FailedRun>) => ({
    run,
    runs,
    name: first.name,
    kind,
    original: caseOf(run),
  });
  const target: SearchTarget<FailedRun, FailingCase, CaseBatch> = {
    batchSize: 10,
    // The run has killed its process, so this one must not execute the system.
    caseOf: (run) => drawCase(system, campaign, run, false),
    async runBatch(range, workers, taskOptions) {
      const task: CampaignTask = { kind: "batch", campaign, ...range };
      return (await workers.perform(CAMPAIGN, task, taskOptions)) as CaseBatch;
    },
    count(batch) {
      for (const name of Object.keys(marks)) marks[name]! += batch.marks[name] ?? 0;
      settledNanosMax = Math.max(settledNanosMax, batch.settledNanosMax);
      succeeded += batch.succeeded;
      activity = mergeActivity(activity, batch.activity);
      for (const kind of FAULT_KINDS) injected[kind] = (injected[kind] ?? 0) + (batch.injected[kind] ?? 0);
    },
    // Later failures of a run are usually consequences of the first.
    kindsOf: ({ first }) => [kindOf(first)],
    unshrunk(group) {
      const found = describe(group);
      // A single execution cannot show nondeterminism, so that failure comes from the batch.
      const nondeterminism = found.name === NONDETERMINISM ? group.first.first : undefined;
      const verdict = withNondeterminism(runCase(system, found.original), nondeterminism);
      return { ...found, case: found.original, verdict, attempts: 0 };
    },
    async shrink(group, attempts, workers) {
      const found = describe(group);
      // Shrinking relies on reproducible runs.
      if (found.name === NONDETERMINISM) return target.unshrunk(group);
      const task: CampaignTask = {
        kind: "shrink",
        campaign,
        run: found.run,
        failure: found.kind,
        attempts,
      };
      return { ...found, ...((await workers.perform(CAMPAIGN, task)) as SmallerCase<Case, CaseVerdict>) };
    },
  };
  const { totals, findings, runningMillis, stopped } = await driveFuzzing([target], options);
  const { runs, failed, events, simulatedNanos } = totals[0]!;
  const failures: Partial<Record<string, number>> = {};
  for (const { first } of failed) failures[first.name] = (failures[first.name] ?? 0) + 1;
  const faults = faultCoverage(campaign, model, injected);
  const missed = missedSituations(system, campaign, marks);
  const failedWrites = failedWritesIn(system, activity);
  return {
    campaign,
    runs,
    failedRuns: failed.length,
    failures,
    marks,
    missedSituations: missed.names,
    faults,
    succeeded,
    failedWrites,
    warnings: activityWarnings(system, campaign, activity),
    outcome: outcomeOf(
      campaign,
      model,
      faults,
      { failedRuns: failed.length, succeeded, failedWrites },
      missed,
    ),
    events,
    simulatedNanos,
    settledNanosMax,
    wallMillis: runningMillis,
    findings,
    stopped,
  };
}
