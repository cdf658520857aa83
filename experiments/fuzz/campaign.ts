/**
 * A campaign: thousands of generated cases on as many threads as asked for, and of each kind of failure one that was made small.
 * What it finds does not depend on the number of threads, nor on how fast they are, as long as it is not stopped early.
 */

import { fuzzTargetOf } from "../../models/registry.ts";
import type { Campaign, Case } from "../../models/system/fuzz/case.ts";
import { kindOf, type Verdict } from "../../models/system/fuzz/verdict.ts";
import { drawCase } from "../../scenarios/cases/draw-case.ts";
import type { SmallerCase } from "../../scenarios/cases/make-small.ts";
import { runCase } from "../../scenarios/cases/run-case.ts";
import { eachOf } from "../runner/each-of.ts";
import { threads } from "../runner/threads.ts";
import { type Workers, WorkLost } from "../runner/workers.ts";
import { type BatchResult, type FailedRun, UNSTEADY } from "./batch.ts";
import { CAMPAIGN, type CampaignTask } from "./campaign-work.ts";

export interface CampaignProgress {
  readonly runsDone: number;
  readonly runs: number;
  readonly failedRuns: number;
  readonly simulatedNanos: number;
  readonly phase: "running" | "shrinking";
}

export interface CampaignOptions {
  readonly runs: number;
  readonly jobs: number;
  /** Who makes the runs; threads of this process unless somebody else does. */
  readonly workers?: Workers | undefined;
  /** No run is begun after this; default: no limit. */
  readonly timeMillis?: number;
  /** Runs spent on making one failing case small. */
  readonly shrinkAttempts: number;
  /** Stops the campaign; what it has found until then is kept. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: CampaignProgress) => void;
  /** Takes the first case of each kind of failure as soon as it is found, as it was drawn. Campaigns run for days, and machines fail. */
  readonly onFirst?: (finding: Finding) => void;
}

/** A failing case, made small. */
export interface Finding {
  /** The run of the campaign that showed it first. */
  readonly run: number;
  /** How many runs showed it first of all. */
  readonly runs: number;
  readonly name: string;
  /** One finding at most is of a kind: failures of one name may be of several. */
  readonly kind: string;
  /** As it was drawn. */
  readonly original: Case;
  readonly case: Case;
  readonly verdict: Verdict;
  readonly attempts: number;
}

export interface CampaignResult {
  readonly campaign: Campaign;
  readonly runs: number;
  readonly failedRuns: number;
  /** How many runs failed in this way first. */
  readonly failures: Readonly<Partial<Record<string, number>>>;
  /** In how many runs each situation was reached; every mark is there. */
  readonly marks: Readonly<Record<string, number>>;
  readonly events: number;
  readonly simulatedNanos: number;
  readonly settledNanosMax: number;
  readonly wallMillis: number;
  /** One for each kind of failure, in the order of runs. */
  readonly findings: readonly Finding[];
  /** Stopped by the signal or the time limit before all runs were done. */
  readonly stopped: boolean;
}

/** So many that the messages between threads cost nothing, so few that the progress moves. */
const BATCH = 10;
const PATIENCE_MILLIS = 2_000;
/** More kinds of failures than this are counted but not made small. */
const FINDINGS_MAX = 8;

export async function runCampaign(campaign: Campaign, options: CampaignOptions): Promise<CampaignResult> {
  const system = fuzzTargetOf(campaign);
  const { runs, jobs, workers = threads, timeMillis = Number.POSITIVE_INFINITY, signal } = options;
  // The clock of the wall decides when a campaign ends, never what a run does.
  const startedMillis = performance.now();
  const failed: FailedRun[] = [];
  // Every mark is there, also if no run reached it.
  const marks = Object.fromEntries(Object.keys(system.fuzz.marks).map((name) => [name, 0]));
  let [runsDone, events, simulatedNanos, settledNanosMax] = [0, 0, 0, 0];
  const add = (batch: BatchResult): void => {
    runsDone += batch.runs;
    events += batch.events;
    simulatedNanos += batch.simulatedNanos;
    settledNanosMax = Math.max(settledNanosMax, batch.settledNanosMax);
    for (const name of Object.keys(marks)) marks[name]! += batch.marks[name] ?? 0;
    failed.push(...batch.failed);
  };
  const report = (phase: CampaignProgress["phase"]): void =>
    options.onProgress?.({ runsDone, runs, failedRuns: failed.length, simulatedNanos, phase });
  const told = new Set<string>();
  const tell = ({ run, first }: FailedRun): void => {
    const kind = kindOf(first);
    if (told.has(kind)) return;
    told.add(kind);
    const original = drawCase(system, campaign, run);
    const verdict = runCase(system, original);
    const name = first.name;
    options.onFirst?.({ run, runs: 1, name, kind, original, case: original, verdict, attempts: 0 });
  };
  // What has begun may still end, but nobody waits for long.
  const end = new AbortController();
  const hurry = (): void => void setTimeout(() => end.abort(), PATIENCE_MILLIS).unref();
  signal?.addEventListener("abort", hurry, { once: true });
  function* stretches(): Iterable<BatchTask> {
    for (let from = 0; from < runs && performance.now() - startedMillis < timeMillis; from += BATCH)
      yield { kind: "batch", campaign, from, count: Math.min(BATCH, runs - from) };
  }
  await eachOf(
    stretches(),
    jobs,
    async (task) => {
      for await (const batch of batchesOf(task, workers, end.signal)) {
        add(batch);
        report("running");
        if (options.onFirst !== undefined) batch.failed.forEach(tell);
      }
    },
    signal,
  );
  failed.sort((a, b) => a.run - b.run);
  report("shrinking");
  const findings: Finding[] = [];
  await eachOf(firstOfEach(failed), jobs, async ({ run, first }, _, index) => {
    const original = drawCase(system, campaign, run);
    const kind = kindOf(first);
    const task: CampaignTask = {
      kind: "shrink",
      campaign,
      run,
      failure: kind,
      // Without determinism nothing that is left out means anything.
      attempts: first.name === UNSTEADY || signal?.aborted ? 1 : options.shrinkAttempts,
    };
    // Whoever has stopped it waits for no others.
    const nearby = signal?.aborted ? threads : workers;
    const shrunk = (await nearby.perform(CAMPAIGN, task)) as SmallerCase<Case, Verdict>;
    const runs = failed.filter((each) => kindOf(each.first) === kind).length;
    findings[index] = { ...shrunk, run, runs, name: first.name, kind, original };
  });
  const failures: Partial<Record<string, number>> = {};
  for (const { first } of failed) failures[first.name] = (failures[first.name] ?? 0) + 1;
  return {
    campaign,
    runs: runsDone,
    failedRuns: failed.length,
    failures,
    marks,
    events,
    simulatedNanos,
    settledNanosMax,
    wallMillis: performance.now() - startedMillis,
    findings,
    stopped: runsDone < runs,
  };
}

type BatchTask = Extract<CampaignTask, { readonly kind: "batch" }>;

/** One; or, where that ended every process that ran it, one for each run, to find out which of them does. */
async function* batchesOf(
  task: BatchTask,
  workers: Workers,
  signal: AbortSignal,
): AsyncIterable<BatchResult> {
  const { campaign, from, count } = task;
  try {
    yield (await workers.perform(CAMPAIGN, task, { signal })) as BatchResult;
    return;
  } catch (error) {
    if (!(error instanceof WorkLost)) throw error;
    if (count === 1)
      throw new CaseLost(from, drawCase(fuzzTargetOf(campaign), campaign, from), error.message);
  }
  for (let run = from; run < from + count; run++)
    yield* batchesOf({ ...task, from: run, count: 1 }, workers, signal);
}

/** A case that ended every process that ran it. */
export class CaseLost extends Error {
  override readonly name = "CaseLost";
  readonly run: number;
  readonly case: Case;

  constructor(run: number, subject: Case, reason: string) {
    super(`run ${run} of the campaign ended every process that made it: ${reason}`);
    this.run = run;
    this.case = subject;
  }
}

/** The first run of each kind of failure. */
function firstOfEach(failed: readonly FailedRun[]): FailedRun[] {
  const seen = new Set<string>();
  return failed
    .filter(({ first }) => {
      const fresh = !seen.has(kindOf(first));
      seen.add(kindOf(first));
      return fresh;
    })
    .slice(0, FINDINGS_MAX);
}
