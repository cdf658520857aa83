/** Runs replications in parallel and combines their progress. */

import { relative } from "node:path";
import { InputError } from "../../scenarios/format/input-error.ts";
import type { AnyScenario, ScenarioSource } from "../../scenarios/format/scenario.ts";
import { shellWord } from "../../scenarios/format/shell-word.ts";
import { loadedPrograms } from "../../scenarios/programs/programs.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { ReplicationProgress, ReplicationSpec } from "../replication/spec.ts";
import { reuseRelated } from "../reuse/related-runs.ts";
import { asReplication, taskOf } from "../reuse/run-task.ts";
import { eachOf } from "../runner/each-of.ts";
import { startAhead, threads } from "../runner/threads.ts";
import { type Work, type Workers, WorkLost } from "../runner/workers.ts";

export interface Progress {
  readonly variant: string;
  readonly replication: number;
  readonly runs: number;
  readonly runsDone: number;
  /** Summed over all runs of the scenario. Never decreases. */
  readonly simulatedNanos: number;
  readonly totalNanos: number;
  readonly events: number;
  /** The part of `simulatedNanos` and `events` that came from a cache. @internal */
  readonly reused?: ReplicationProgress;
}

/** @internal */
export interface Run {
  readonly variant: string;
  readonly spec: ReplicationSpec;
  /** The source of the whole scenario, if the spec holds one of its variants. */
  readonly source?: ScenarioSource | undefined;
}

export interface ThreadOptions {
  /** The number of concurrent runs. Default: the number of cores. */
  readonly jobs: number;
  /** Executes the runs. Default: threads of this process. @internal */
  readonly workers?: Workers | undefined;
  /** Called periodically while a run advances. */
  readonly onProgress?: (progress: Progress) => void;
  /** Stops the runs when it is aborted. */
  readonly signal?: AbortSignal;
}

/** @internal */
export const REPLICATION: Work<ReplicationSpec, ReplicationResult, ReplicationProgress> = {
  name: "replication",
  module: new URL("./replication-worker.ts", import.meta.url),
  // A history or a trace can be larger than the whole cache.
  isCacheable: ({ history, callHistory, trace }) => !history && !callHistory && trace === undefined,
  reuse: (task, entries, compute) => reuseRelated(REPLICATION, task, entries, compute),
};

/** Starts a thread in advance for the next runs. @internal */
export const startThreadAhead = (): void => startAhead(REPLICATION);

/** Returns the results in the order of `runs`. Throws if the signal aborts any run. @internal */
export async function runAll(runs: readonly Run[], options: ThreadOptions): Promise<ReplicationResult[]> {
  const results = await runUntilStopped(runs, options);
  return results.map((result) => {
    if (result === undefined) throw options.signal!.reason;
    return result;
  });
}

/**
 * Returns the results in the order of `runs`, with undefined for runs that the signal aborted. `onResult` gets
 * each result before it is numbered and loses its time series.
 * @internal
 */
export async function runUntilStopped(
  runs: readonly Run[],
  { jobs, workers = threads, onProgress, signal }: ThreadOptions,
  onResult?: (run: Run, result: ReplicationResult) => void,
): Promise<(ReplicationResult | undefined)[]> {
  const progress = runs.map((): ReplicationProgress => ({ simulatedNanos: 0, events: 0 }));
  const totalNanos = runs.reduce((sum, { spec }) => sum + lengthNanos(spec.scenario), 0);
  let runsDone = 0;
  let reused: ReplicationProgress | undefined;
  const report = ({ variant, spec: { replication } }: Run, i: number, state: ReplicationProgress): void => {
    progress[i] = state;
    onProgress?.({
      variant,
      replication,
      runs: runs.length,
      runsDone,
      totalNanos,
      simulatedNanos: progress.reduce((sum, each) => sum + each.simulatedNanos, 0),
      events: progress.reduce((sum, each) => sum + each.events, 0),
      ...(reused && { reused }),
    });
  };
  const results = new Array<ReplicationResult | undefined>(runs.length).fill(undefined);
  await eachOf(
    startOrder(runs, jobs),
    jobs,
    async (i, signal) => {
      const run = runs[i]!;
      const before = progress[i];
      const taskOptions = {
        signal,
        onProgress: onProgress && ((state: ReplicationProgress) => report(run, i, state)),
      };
      const done = await workers
        .perform(REPLICATION, taskOf(run.spec), taskOptions)
        .catch((error: unknown) => {
          throw error instanceof WorkLost ? lostRun(run, error) : error;
        });
      onResult?.(run, done);
      const { replication } = run.spec;
      const result = asReplication(done, replication);
      // Charts show the first replication, or another one if the first was interrupted.
      const isCharted = replication === 0 || results[i - replication] === undefined;
      results[i] = isCharted ? result : withoutSeries(result);
      runsDone++;
      const end = { simulatedNanos: lengthNanos(run.spec.scenario), events: result.events };
      // A simulated run reports progress when it starts, so a run without any report came from a cache.
      if (progress[i] === before) reused = added(reused, end);
      report(run, i, end);
    },
    signal,
  );
  return results;
}

/**
 * Returns the indices of the runs in the order of their start. A variant's runs stay in order, so that an
 * interrupted command has the first replications. Variants often rise or fall in load, so parallel runs take
 * them from both ends. The longest then never starts last, when it would leave the other cores idle.
 */
function startOrder(runs: readonly Run[], jobs: number): number[] {
  const variants = [...Map.groupBy([...runs.keys()], (i) => runs[i]!.variant).values()];
  if (jobs === 1) return variants.flat();
  return variants.flatMap((_, i) => variants.at(i % 2 === 0 ? i / 2 : -(i + 1) / 2)!);
}

const added = (a: ReplicationProgress | undefined, b: ReplicationProgress): ReplicationProgress => ({
  simulatedNanos: (a?.simulatedNanos ?? 0) + b.simulatedNanos,
  events: (a?.events ?? 0) + b.events,
});

/**
 * Drops the time series, which are most of a result. 1,000 full results of a large deployment would not fit
 * in memory.
 */
const withoutSeries = ({ series, occupancy, ...rest }: ReplicationResult): ReplicationResult => ({
  ...rest,
  series: { ...series, operations: [], bins: undefined, stations: [], pools: undefined },
  occupancy: { ...occupancy, pools: [] },
});

/** Returns the error for a run that crashed its processes, with a command line that reproduces the run. */
function lostRun(
  { variant, spec: { scenario, seed }, source = scenario.source }: Run,
  { message }: WorkLost,
): InputError {
  const words = [
    "bokisim run",
    shellWord(scenario.file),
    ...(source?.variant === undefined && variant !== "base" ? [`--variant ${shellWord(variant)}`] : []),
    ...(source?.variant === undefined ? [] : [`--variant ${shellWord(source.variant)}`]),
    ...(source?.set ?? [])
      .filter((each) => !each.startsWith("replications="))
      .map((each) => `--set ${shellWord(each)}`),
    `--set replications=1 --seed ${seed}`,
    ...loadedPrograms().files.map((file) => `--load ${shellWord(relative(process.cwd(), file))}`),
  ];
  return new InputError(
    `a run crashed every process that executed it: ${message}. It may need more memory than the workers have. To reproduce it: ${words.join(" ")}`,
  );
}

function lengthNanos(scenario: AnyScenario): number {
  return scenario.warmupNanos + scenario.durationNanos;
}
