/** Replications side by side: one piece of work each, with the progress of all of them together. */

import { relative } from "node:path";
import { InputError } from "../../scenarios/format/input-error.ts";
import type { AnyScenario, ScenarioSource } from "../../scenarios/format/scenario.ts";
import { shellWord } from "../../scenarios/format/shell-word.ts";
import { loadedPrograms } from "../../scenarios/programs/programs.ts";
import { eachOf } from "../runner/each-of.ts";
import { startAhead, threads } from "../runner/threads.ts";
import { type Work, type Workers, WorkLost } from "../runner/workers.ts";
import type { ReplicationProgress, ReplicationResult, ReplicationSpec } from "./replication.ts";
import { measuredHandlers, whatRuns } from "./what-runs.ts";

export interface Progress {
  readonly variant: string;
  readonly replication: number;
  readonly runs: number;
  readonly runsDone: number;
  /** Over all runs of the scenario; only grows. */
  readonly simulatedNanos: number;
  readonly totalNanos: number;
  readonly events: number;
}

/** @internal */
export interface Run {
  readonly variant: string;
  readonly spec: ReplicationSpec;
  /** What the scenario of the spec was read from, where that is of a variant. */
  readonly source?: ScenarioSource | undefined;
}

export interface ThreadOptions {
  /** Runs at a time. */
  readonly jobs: number;
  /** Who makes them; threads of this process unless somebody else does. @internal */
  readonly workers?: Workers | undefined;
  readonly onProgress?: (progress: Progress) => void;
  readonly signal?: AbortSignal;
}

/** @internal */
export const REPLICATION: Work<ReplicationSpec, ReplicationResult, ReplicationProgress> = {
  name: "replication",
  module: new URL("./replication-worker.ts", import.meta.url),
  dependsOn: ({ scenario, ...spec }) => [spec, whatRuns(scenario), measuredHandlers(scenario)],
};

/** Starts a thread for the next runs. @internal */
export const startThreadAhead = (): void => startAhead(REPLICATION);

/** The results in the order of the runs. Throws where it is stopped. @internal */
export async function runAll(runs: readonly Run[], options: ThreadOptions): Promise<ReplicationResult[]> {
  const results = await runUntilStopped(runs, options);
  return results.map((result) => {
    if (result === undefined) throw options.signal!.reason;
    return result;
  });
}

/** The results in the order of the runs; undefined for those that were not over when the signal came. @internal */
export async function runUntilStopped(
  runs: readonly Run[],
  { jobs, workers = threads, onProgress, signal }: ThreadOptions,
): Promise<(ReplicationResult | undefined)[]> {
  const progress = runs.map((): ReplicationProgress => ({ simulatedNanos: 0, events: 0 }));
  const totalNanos = runs.reduce((sum, { spec }) => sum + lengthNanos(spec.scenario), 0);
  let runsDone = 0;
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
    });
  };
  const results = new Array<ReplicationResult | undefined>(runs.length).fill(undefined);
  // In their order: what is stopped early should have the first ones.
  await eachOf(
    runs,
    jobs,
    async (run, signal, i) => {
      const asked = {
        signal,
        onProgress: onProgress && ((state: ReplicationProgress) => report(run, i, state)),
      };
      const result = await workers.perform(REPLICATION, run.spec, asked).catch((error: unknown) => {
        throw error instanceof WorkLost ? lostRun(run, error) : error;
      });
      // Charts show the first replication, or if that was stopped another.
      const { replication } = run.spec;
      const isCharted = replication === 0 || results[i - replication] === undefined;
      results[i] = isCharted ? result : withoutSeries(result);
      runsDone++;
      report(run, i, { simulatedNanos: lengthNanos(run.spec.scenario), events: result.events });
    },
    signal,
  );
  return results;
}

/** Series are most of what a replication has: a thousand of a large deployment would not fit into memory. */
const withoutSeries = ({ series, places, ...rest }: ReplicationResult): ReplicationResult => ({
  ...rest,
  series: { ...series, operations: [], stations: [], pools: undefined },
  places: { ...places, places: [] },
});

/** Says how to see it happen. */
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
    `a run ended every process that made it: ${message}. It may need more memory than the workers have. To see it: ${words.join(" ")}`,
  );
}

function lengthNanos(scenario: AnyScenario): number {
  return scenario.warmupNanos + scenario.durationNanos;
}
