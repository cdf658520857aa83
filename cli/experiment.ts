/** The steps that `run`, `compare` and `capacity` share: simulate, print, write the report and clean up. */

import type { WorkerPool } from "../experiments/runner/queue/queue.ts";
import { EXIT_INTERRUPTED } from "./exit-codes.ts";
import { withInterrupt } from "./interrupt.ts";
import { printJson, printReport } from "./output.ts";
import { openResultCache } from "./result-cache.ts";
import { type WorkersChoice, withWorkers } from "./workers.ts";

export interface ExperimentOptions extends WorkersChoice {
  readonly seed?: number | undefined;
  readonly set?: readonly string[] | undefined;
  readonly out?: string | undefined;
  readonly png?: true | undefined;
  readonly json?: true | undefined;
}

interface Experiment<Result> {
  /** Returns the report's directory, which keeps the finished runs for resuming. Undefined disables the cache. */
  readonly cacheIn: (() => string | undefined) | undefined;
  simulate(pool: WorkerPool, signal: AbortSignal): Promise<Result>;
  /** Returns the output of `--json` in parts. Default: the whole result. */
  json?(result: Result): Iterable<string>;
  loadRenderer(): Promise<(result: Result, colour: boolean) => string>;
  /** Writes the report. With `--json`, it is called only if `--out` is given too. */
  write(result: Result): Promise<void>;
  /** Called after `write`, even if that has failed. */
  close?(): Promise<void>;
  /** Returns the exit status of an experiment that was not interrupted. */
  status(result: Result): number;
}

/** Returns the exit status. */
export async function runExperiment<Result extends { readonly stopped?: unknown }>(
  options: ExperimentOptions,
  experiment: Experiment<Result>,
): Promise<number> {
  const cache = experiment.cacheIn && (await openResultCache(options, experiment.cacheIn));
  const result = await withInterrupt((signal) =>
    withWorkers(options, (pool) =>
      experiment.simulate({ ...pool, workers: cache?.workers ?? pool.workers }, signal),
    ),
  );
  if (result === "interrupted") return EXIT_INTERRUPTED;
  // Print before writing files, so that the user still gets the result if the disk is full.
  if (options.json) {
    for (const part of experiment.json?.(result) ?? [`${JSON.stringify(result, undefined, 2)}\n`])
      await printJson(part);
  } else {
    const render = await experiment.loadRenderer();
    await printReport((colour) => render(result, colour));
  }
  try {
    const write = (): Promise<void> => experiment.write(result);
    if (!options.json || options.out !== undefined)
      await (cache === undefined ? write() : cache.withRoom(write));
  } finally {
    await experiment.close?.();
  }
  if (result.stopped) return EXIT_INTERRUPTED;
  await cache?.remove();
  return experiment.status(result);
}
