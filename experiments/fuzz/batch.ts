/** Executes consecutive runs of a campaign on one thread. */

import { fuzzTargetOf } from "../../models/registry.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { kindsInjected } from "../../models/system/fuzz/fault-kinds.ts";
import type { Failure } from "../../models/system/fuzz/verdict.ts";
import { drawCase } from "../../scenarios/cases/generate-case.ts";
import { runCase } from "../../scenarios/cases/run-case.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { RunsByFault } from "./coverage.ts";
import type { Batch } from "./driver.ts";

/** Every tenth run is executed twice, to check that it depends on nothing but its case. */
const REPEAT_EVERY = 10;
/** The name of the failure if the two executions differ. */
export const NONDETERMINISM = "determinism";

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
  for (let run = from; run < from + count; run++) {
    const subject = drawCase(system, campaign, run);
    const verdict = runCase(system, subject, { onFaults });
    runs++;
    succeeded += verdict.requests.ok;
    events += verdict.events;
    simulatedNanos += verdict.simulatedNanos;
    settledNanosMax = Math.max(settledNanosMax, verdict.settledNanos ?? 0);
    for (const mark of Object.keys(verdict.marks)) marks[mark] = (marks[mark] ?? 0) + 1;
    const again = run % REPEAT_EVERY === 0 ? runCase(system, subject).digest : verdict.digest;
    const names = Object.keys(verdict.counts);
    let first: Failure | undefined = verdict.failures[0];
    if (again !== verdict.digest) {
      const message = `two runs of the same case gave different digests: ${verdict.digest} and ${again}`;
      first = { name: NONDETERMINISM, atNanos: 0, message };
      names.unshift(NONDETERMINISM);
    }
    if (first === undefined) continue;
    failed.push({ run, first, names });
    if (untilFailure) break;
  }
  return { runs, events, simulatedNanos, marks, failed, settledNanosMax, injected, succeeded };
}
