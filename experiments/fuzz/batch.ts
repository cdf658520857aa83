/** Executes consecutive runs of a campaign on one thread. */

import { fuzzTargetOf, isBuiltIn } from "../../models/registry.ts";
import { watchDecisions } from "../../models/system/design/calls.ts";
import type { Campaign, Case } from "../../models/system/fuzz/case.ts";
import { kindsInjected } from "../../models/system/fuzz/fault-kinds.ts";
import type { CaseWatcher } from "../../models/system/fuzz/happening.ts";
import type { CaseVerdict, Failure } from "../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import {
  digestFailure,
  nondeterminismIn,
  REPEATS_TO_REPRODUCE,
  runCheckingDeterminism,
  withNondeterminism,
} from "../../scenarios/cases/determinism.ts";
import { drawCase } from "../../scenarios/cases/generate-case.ts";
import { runCase } from "../../scenarios/cases/run-case.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import { type Activity, activityOf, mergeActivity, NO_ACTIVITY } from "./activity.ts";
import type { RunsByFault } from "./coverage.ts";
import type { Batch } from "./driver.ts";

/** Every tenth run of a user's system is executed twice and its digests are compared, to check determinism. */
const REPEAT_EVERY = 10;
/** Recording steps is slower, so they are compared only in the first runs and then in every 200th. */
const COMPARE_STEPS_FIRST = 3;
const COMPARE_STEPS_EVERY = 200;
/** The tests of the built-in systems already check their determinism, so a campaign repeats few of their runs. */
const REPEAT_BUILT_IN_EVERY = 100;

export interface FailedRun {
  readonly run: number;
  readonly first: Failure;
  readonly names: readonly string[];
}

export interface CaseBatch extends Batch<FailedRun> {
  /** The number of runs that reached each coverage mark. */
  readonly marks: Readonly<Partial<Record<string, number>>>;
  /** The longest time that outstanding operations took to complete after all faults had healed. */
  readonly settledNanosMax: number;
  /** The number of runs in which each kind of fault occurred. */
  readonly injected: RunsByFault;
  /** The number of client operations that succeeded. */
  readonly succeeded: number;
  readonly activity: Activity;
}

/**
 * Runs `count` cases, starting with run `from`. With `untilFailure`, stops after the first one that fails.
 */
export function runBatch(campaign: Campaign, from: number, count: number, untilFailure = false): CaseBatch {
  const system = fuzzTargetOf(campaign);
  const marks: Partial<Record<string, number>> = {};
  const failed: FailedRun[] = [];
  let [runs, events, simulatedNanos, settledNanosMax] = [0, 0, 0, 0];
  let succeeded = 0;
  const injected: RunsByFault = {};
  const onFaults = (periods: readonly FaultPeriod[]): void => {
    for (const kind of kindsInjected(periods)) injected[kind] = (injected[kind] ?? 0) + 1;
  };
  const calledDecisions = watchDecisions(campaign);
  let activity = NO_ACTIVITY;
  const beforeRecovery: CaseWatcher["beforeRecovery"] = (simulation) => {
    activity = mergeActivity(activity, activityOf(simulation));
  };
  for (let run = from; run < from + count; run++) {
    const subject = drawCase(system, campaign, run);
    const verdict = runAndSometimesRepeat(system, subject, run, { onFaults, beforeRecovery });
    runs++;
    succeeded += verdict.requests.ok;
    events += verdict.events;
    simulatedNanos += verdict.simulatedNanos;
    settledNanosMax = Math.max(settledNanosMax, verdict.settledNanos ?? 0);
    for (const mark of Object.keys(verdict.marks)) marks[mark] = (marks[mark] ?? 0) + 1;
    const [first] = verdict.failures;
    if (first === undefined) continue;
    failed.push({ run, first, names: Object.keys(verdict.counts) });
    if (untilFailure) break;
  }
  return {
    runs,
    events,
    simulatedNanos,
    marks,
    failed,
    settledNanosMax,
    injected,
    succeeded,
    activity: { ...activity, decisions: calledDecisions() },
  };
}

function runAndSometimesRepeat(
  system: FuzzTarget,
  subject: Case,
  run: number,
  watcher: CaseWatcher,
): CaseVerdict {
  const isUsers = !isBuiltIn(system);
  if (isUsers && (run < COMPARE_STEPS_FIRST || run % COMPARE_STEPS_EVERY === 0))
    return runCheckingDeterminism(system, subject, { watcher });
  const verdict = runCase(system, subject, watcher);
  if (run % (isUsers ? REPEAT_EVERY : REPEAT_BUILT_IN_EVERY) !== 0) return verdict;
  const { digest } = runCase(system, subject);
  if (digest === verdict.digest) return verdict;
  const located = nondeterminismIn(
    runCheckingDeterminism(system, subject, { repeats: REPEATS_TO_REPRODUCE }),
  );
  return withNondeterminism(verdict, located ?? digestFailure(verdict.digest, digest));
}
