/**
 * The fuzz driver. It runs a target's cases in batches on workers, groups the failures by kind, and shrinks
 * the first case of each kind. Unless a signal or the time limit stops the search, the findings do not depend
 * on the number of workers or on their speed.
 *
 * There are two kinds of target: generated cases of a system (campaign.ts), and a user's scenario under
 * generated faults (scenario-faults/search.ts).
 */

import { setMaxListeners } from "node:events";
import { sum } from "../../sim/metrics/sum.ts";
import { eachOf } from "../runner/each-of.ts";
import { threads } from "../runner/threads.ts";
import { type TaskOptions, type Workers, WorkLost } from "../runner/workers.ts";
import { UntilFailure } from "./until-failure.ts";

/** The outcome of consecutive runs on one worker. Targets extend it with their own statistics. */
export interface Batch<Failed> {
  readonly runs: number;
  readonly events: number;
  readonly simulatedNanos: number;
  readonly failed: readonly Failed[];
}

/** A failing run. Targets add what failed. */
interface NumberedRun {
  readonly run: number;
}

/** The failures of one kind. */
export interface FailureGroup<Failed> {
  readonly kind: string;
  /** The lowest-numbered run that failed in this way. */
  readonly first: Failed;
  readonly runs: number;
}

/** The runs of one batch. */
export interface RunRange {
  readonly from: number;
  readonly count: number;
  /** Ends the batch after its first failing run. */
  readonly untilFailure?: true;
}

/** A numbered sequence of cases. A run's number determines its case. */
export interface SearchTarget<Failed extends NumberedRun, Found, Own extends Batch<Failed> = Batch<Failed>> {
  /** Runs per task: enough to amortize messages between threads, and few enough for smooth progress. */
  readonly batchSize: number;
  runBatch(range: RunRange, workers: Workers, taskOptions: TaskOptions<never>): Promise<Own>;
  /** Adds a batch to the target's own statistics. With `bail`, the batches after the first failure do not count. */
  count?(batch: Own): void;
  /** The kinds of failure that a run counts towards. */
  kindsOf(failed: Failed): readonly string[];
  /** The finding for a group's first run, with its case as generated. */
  unshrunk(group: FailureGroup<Failed>): Found;
  /** The same finding after spending up to `attempts` runs on shrinking its case. */
  shrink(group: FailureGroup<Failed>, attempts: number, workers: Workers): Promise<Found>;
  /** The case of a run, for `CaseLost`. */
  caseOf(run: number): unknown;
}

export interface FuzzProgress {
  readonly runsDone: number;
  readonly runs: number;
  readonly failedRuns: number;
  readonly simulatedNanos: number;
  readonly phase: "running" | "shrinking";
  /** The earliest failing run so far, and its first kind of failure. */
  readonly firstFailure?: { readonly run: number; readonly kind: string } | undefined;
}

export interface DriverOptions<Found> {
  /** Runs per target. */
  readonly runs: number;
  readonly jobs: number;
  /** Default: threads of this process. */
  readonly workers?: Workers | undefined;
  /** No batch starts after this much wall time. Default: no limit. */
  readonly timeMillis?: number | undefined;
  /** Ends the search with its earliest failing run. Among targets that fail in the same run, the first one counts. */
  readonly bail?: boolean | undefined;
  /** The maximum number of runs spent on shrinking one case. */
  readonly shrinkAttempts: number;
  /** Stops the search. The findings so far are returned without shrinking. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: (progress: FuzzProgress) => void;
  /** Receives an unshrunk case of each kind as soon as it is found, so that a crash does not lose it. */
  readonly onFirst?: (finding: Found) => void;
}

export interface DriverResult<Failed, Found> {
  /** All batches of each target added up, with the failures in run order. */
  readonly totals: readonly Batch<Failed>[];
  /** One per kind of failure, ordered by target and then by run. */
  readonly findings: readonly Found[];
  /** Wall time until the last batch ended. Shrinking is not included. */
  readonly runningMillis: number;
  /** Whether `bail`, the signal or the time limit left runs undone. */
  readonly stopped: boolean;
}

/** A case that killed every worker process that ran it. */
export class CaseLost extends Error {
  override readonly name = "CaseLost";
  readonly run: number;
  readonly case: unknown;

  constructor(run: number, subject: unknown, reason: string) {
    super(`run ${run} killed every process that executed it: ${reason}`);
    this.run = run;
    this.case = subject;
  }
}

/** Further kinds of failure are counted but not shrunk, except for the first kind of each target. */
const FINDINGS_MAX = 8;
/** How long running batches may continue after the signal. */
const GRACE_MILLIS = 2_000;

/** Fuzzes the targets, interleaving their batches. All targets must have the same batch size. */
export async function driveFuzzing<Failed extends NumberedRun, Found, Own extends Batch<Failed>>(
  targets: readonly SearchTarget<Failed, Found, Own>[],
  options: DriverOptions<Found>,
): Promise<DriverResult<Failed, Found>> {
  const { jobs, workers = threads, signal, bail = false, timeMillis = Number.POSITIVE_INFINITY } = options;
  // The wall clock only decides when the search ends. It never affects a run.
  const startedMillis = performance.now();
  const tallies = targets.map((target) => ({
    target,
    total: { runs: 0, events: 0, simulatedNanos: 0, failed: [] as Failed[] },
    reportedKinds: new Set<string>(),
  }));
  type Tally = (typeof tallies)[number];
  const totals = tallies.map(({ total }) => total);
  let firstFailure: FuzzProgress["firstFailure"];
  const progress = (phase: FuzzProgress["phase"]): FuzzProgress => ({
    runsDone: sum(totals.map(({ runs }) => runs)),
    runs: options.runs * targets.length,
    failedRuns: sum(totals.map(({ failed }) => failed.length)),
    simulatedNanos: sum(totals.map(({ simulatedNanos }) => simulatedNanos)),
    phase,
    firstFailure,
  });

  function record({ target, total, reportedKinds }: Tally, batch: Own): void {
    target.count?.(batch);
    total.runs += batch.runs;
    total.events += batch.events;
    total.simulatedNanos += batch.simulatedNanos;
    total.failed.push(...batch.failed);
    const [failed] = batch.failed;
    if (failed !== undefined && failed.run < (firstFailure?.run ?? Number.POSITIVE_INFINITY))
      firstFailure = { run: failed.run, kind: target.kindsOf(failed)[0]! };
    options.onProgress?.(progress("running"));
    for (const { kind, first } of groupFailures(target, batch.failed)) {
      if (reportedKinds.has(kind)) continue;
      reportedKinds.add(kind);
      options.onFirst?.(target.unshrunk({ kind, first, runs: 1 }));
    }
  }

  /** Passes on the results in the order of their runs. */
  async function runBatch(
    tally: Tally,
    range: RunRange,
    cancel: AbortSignal,
    onBatch: (batch: Own) => void,
  ): Promise<void> {
    const { from, count } = range;
    try {
      onBatch(await tally.target.runBatch(range, workers, { signal: cancel }));
    } catch (error) {
      if (!(error instanceof WorkLost)) throw error;
      if (count === 1) throw new CaseLost(from, tally.target.caseOf(from), error.message);
      // Repeats the runs one at a time to find the one that kills its process.
      for (let run = from; run < from + count && !cancel.aborted; run++)
        await runBatch(tally, { ...range, from: run, count: 1 }, cancel, onBatch);
    }
  }

  const ordered = bail ? new UntilFailure() : undefined;

  function* batches(): Generator<{ tally: Tally; range: RunRange }> {
    // Otherwise a failure late in one target's batch would precede an earlier run of the next target.
    const size = bail && targets.length > 1 ? 1 : targets[0]!.batchSize;
    for (let from = 0; from < options.runs; from += size) {
      const range: RunRange = {
        from,
        count: Math.min(size, options.runs - from),
        ...(bail && { untilFailure: true }),
      };
      for (const tally of tallies) {
        if (ordered?.hasFailure || performance.now() - startedMillis >= timeMillis) return;
        yield { tally, range };
      }
    }
  }

  const cancel = new AbortController();
  setMaxListeners(0, cancel.signal);
  // After an error the other batches are useless. After the signal their results are still wanted.
  const onStop = (): void =>
    void setTimeout(() => cancel.abort(), signal?.aborted ? GRACE_MILLIS : 0).unref();
  await eachOf(
    batches(),
    jobs,
    ({ tally, range }, stop) => {
      // Adding the same listener again has no effect.
      stop.addEventListener("abort", onStop);
      if (ordered === undefined)
        return runBatch(tally, range, cancel.signal, (batch) => record(tally, batch));
      return ordered.run(cancel.signal, (own, add) =>
        runBatch(tally, range, own, (batch) => add(() => record(tally, batch), batch.failed.length > 0)),
      );
    },
    signal,
  );
  const runningMillis = performance.now() - startedMillis;

  for (const { failed } of totals) failed.sort((a, b) => a.run - b.run);
  const last = progress("shrinking");
  options.onProgress?.(last);
  const groups = tallies.flatMap(({ target, total }) =>
    groupFailures(target, total.failed).map((group, i) => ({ target, group, isFirst: i === 0 })),
  );
  const findings: Found[] = [];
  const reported = groups.filter(({ isFirst }, i) => isFirst || i < FINDINGS_MAX);
  await eachOf(reported, jobs, async ({ target, group }, _, index) => {
    findings[index] = signal?.aborted
      ? target.unshrunk(group)
      : await target.shrink(group, options.shrinkAttempts, workers);
  });
  return { totals, findings, runningMillis, stopped: last.runsDone < last.runs };
}

/** Groups failures by kind, in the order in which each kind first appears in `failures`. */
export function groupFailures<Failed extends NumberedRun>(
  target: Pick<SearchTarget<Failed, unknown>, "kindsOf">,
  failures: readonly Failed[],
): FailureGroup<Failed>[] {
  const groups = new Map<string, FailureGroup<Failed>>();
  for (const failed of failures) {
    for (const kind of target.kindsOf(failed)) {
      const { first = failed, runs = 0 } = groups.get(kind) ?? {};
      groups.set(kind, { kind, first, runs: runs + 1 });
    }
  }
  return [...groups.values()];
}
