/** The steps that `run`, `compare` and `capacity` share: simulate, print, write the report and clean up. */

import type { WorkerPool } from "../experiments/runner/queue/queue.ts";
import { EXIT_INTERRUPTED } from "./exit-codes.ts";
import { withInterrupt } from "./interrupt.ts";
import { printJson, printReport } from "./output.ts";
import { type CacheChoice, openResumeCache, openSharedCache, printReuse, withCache } from "./result-cache.ts";
import type { Pace } from "./run-lines.ts";
import { withWorkers } from "./workers.ts";

export interface ExperimentOptions extends CacheChoice {
  readonly seed?: number | undefined;
  readonly set?: readonly string[] | undefined;
  readonly png?: true | undefined;
}

export interface Experiment<Result> {
  /** Returns the report's directory. A command without the shared cache saves its runs there, for resuming. */
  readonly resumesIn: () => string | undefined;
  simulate(pool: WorkerPool & Pace, signal: AbortSignal): Promise<Result>;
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
  const shared = await openSharedCache(options);
  const cache = shared ?? (await openResumeCache(options, experiment.resumesIn));
  const result = await withInterrupt((signal) =>
    withWorkers(options, (pool) => experiment.simulate(withCache(pool, cache), signal)),
  );
  if (result === "interrupted") return EXIT_INTERRUPTED;
  printReuse(shared, options);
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
  await cache?.close(!result.stopped);
  return result.stopped ? EXIT_INTERRUPTED : experiment.status(result);
}
