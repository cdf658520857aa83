/** Executes the runs of a capacity search, `jobs` at a time, and counts those that the search needs. */

import { availableParallelism } from "node:os";
import pLimit from "p-limit";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { ReplicationSpec } from "../replication/spec.ts";
import { runAll } from "../run/replications.ts";
import { threads } from "../runner/threads.ts";
import type { Workers } from "../runner/workers.ts";
import { createLookahead } from "./lookahead.ts";
import type { CapacityOptions } from "./options.ts";
import { type Executor, runProbe } from "./probe.ts";

interface Execution {
  readonly executor: Executor;
  /** Excludes probes that were started early and never needed, so it does not depend on `jobs`. */
  readonly effort: { readonly runs: number; readonly events: number };
  /** Ends the lookahead. The executor remains usable. */
  readonly close: () => void;
}

/** `replay` repeats the search with another executor, and without side effects. */
export function createExecutor(
  { jobs, workers = threads }: CapacityOptions,
  replay: (executor: Executor, signal: AbortSignal) => Promise<unknown>,
): Execution {
  const limit = pLimit(jobs);
  const simulate = (
    spec: ReplicationSpec,
    signal: AbortSignal,
    on: Workers = workers,
  ): Promise<ReplicationResult> =>
    limit(async () => {
      signal.throwIfAborted();
      const [result] = await runAll([{ variant: "base", spec }], { jobs: 1, workers: on, signal });
      return result!;
    });
  const cancellable: Workers = {
    perform: (work, task, options) => workers.perform(work, task, { ...options, keepsThread: true }),
  };
  // A queue cannot cancel a job that has started, and other users may be waiting for its workers.
  const cores = workers.isRemote ? 0 : Math.min(jobs, availableParallelism());
  const lookahead = createLookahead({
    run: (subject, request, signal, isEarly) =>
      runProbe(subject, request, (spec) => simulate(spec, signal, isEarly ? cancellable : workers)),
    replay: (probe, signal) => replay({ probe, run: () => new Promise(() => {}) }, signal),
    idleCores: () => cores - limit.activeCount - limit.pendingCount,
  });
  const effort = { runs: 0, events: 0 };
  const counted = <Result extends { readonly events: number }>(result: Result): Result => {
    effort.runs++;
    effort.events += result.events;
    return result;
  };
  return {
    executor: {
      probe: async (subject, request, signal) => counted(await lookahead.probe(subject, request, signal)),
      run: async (spec, signal) => counted(await simulate(spec, signal)),
    },
    effort,
    close: lookahead.close,
  };
}
