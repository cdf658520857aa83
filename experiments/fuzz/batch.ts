/** A stretch of a campaign's runs, one after the other on one thread, and what came of them as plain data. */

import { fuzzTargetOf } from "../../models/registry.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import type { Failure } from "../../models/system/fuzz/verdict.ts";
import { drawCase } from "../../scenarios/cases/draw-case.ts";
import { runCase } from "../../scenarios/cases/run-case.ts";

/** One run in so many is executed twice: what it does must not depend on anything but the case. */
const REPEAT_EVERY = 10;
/** The failure of taking another course then. */
export const UNSTEADY = "determinism";

export interface FailedRun {
  readonly run: number;
  readonly first: Failure;
  readonly names: readonly string[];
}

export interface BatchResult {
  readonly runs: number;
  readonly events: number;
  readonly simulatedNanos: number;
  /** In how many runs each was reached. */
  readonly marks: Readonly<Partial<Record<string, number>>>;
  readonly failed: readonly FailedRun[];
  /** The longest that everything outstanding took once everything was whole. */
  readonly settledNanosMax: number;
}

/** Runs `count` cases from run `from` on; with `untilFailure` no further than the first that fails. */
export function runBatch(campaign: Campaign, from: number, count: number, untilFailure = false): BatchResult {
  const system = fuzzTargetOf(campaign);
  const marks: Partial<Record<string, number>> = {};
  const failed: FailedRun[] = [];
  let [runs, events, simulatedNanos, settledNanosMax] = [0, 0, 0, 0];
  for (let run = from; run < from + count; run++) {
    const subject = drawCase(system, campaign, run);
    const verdict = runCase(system, subject);
    runs++;
    events += verdict.events;
    simulatedNanos += verdict.simulatedNanos;
    settledNanosMax = Math.max(settledNanosMax, verdict.settledNanos ?? 0);
    for (const mark of Object.keys(verdict.marks)) marks[mark] = (marks[mark] ?? 0) + 1;
    const again = run % REPEAT_EVERY === 0 ? runCase(system, subject).digest : verdict.digest;
    const names = Object.keys(verdict.counts);
    let first: Failure | undefined = verdict.failures[0];
    if (again !== verdict.digest) {
      const message = `the same case ran to digest ${verdict.digest} and then to ${again}`;
      first = { name: UNSTEADY, atNanos: 0, message };
      names.unshift(UNSTEADY);
    }
    if (first === undefined) continue;
    failed.push({ run, first, names });
    if (untilFailure) break;
  }
  return { runs, events, simulatedNanos, marks, failed, settledNanosMax };
}
