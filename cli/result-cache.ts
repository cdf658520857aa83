/** `--cache` and `--no-cache`: where a command saves its finished runs, and for how long. */

import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { WorkerPool } from "../experiments/runner/queue/queue.ts";
import type { CacheOptions, ResultCache } from "../experiments/runner/result-cache.ts";
import { plural } from "../sim/counts.ts";
import { programFiles } from "./load-programs.ts";
import { DEFAULT_PARENT, printStatus } from "./output.ts";
import type { Pace } from "./run-lines.ts";
import type { WorkersChoice } from "./workers.ts";

export const CACHE_HELP =
  "reuse the runs of earlier commands even with --load; the programs must read no other input";
export const NO_CACHE_HELP = "simulate every run, and save none for later commands";

export interface CacheChoice extends WorkersChoice {
  readonly out?: string | undefined;
  readonly json?: true | undefined;
  readonly checked?: true | undefined;
}

/**
 * Opens the cache that commands share, or returns undefined if this command must not use it. With `--on`, the
 * queue's server stores finished runs instead.
 */
export async function openSharedCache(
  { on, cache, checked, json, out }: CacheChoice,
  limits: Pick<CacheOptions, "addedBytesMax"> = {},
): Promise<ResultCache | undefined> {
  // Programs can read files that the key does not cover, and --checked is only useful if the run executes.
  if (on !== undefined || checked || !(cache ?? programFiles().length === 0)) return undefined;
  const { cacheDirectoryIn, resultCache } = await import("../experiments/runner/result-cache.ts");
  const directory = cacheDirectoryIn(out ?? DEFAULT_PARENT);
  // --json alone creates no folder.
  if (json && out === undefined && cache === undefined && !existsSync(directory)) return undefined;
  return resultCache({ directory: () => directory, isKept: true, ...limits });
}

/**
 * Opens a cache that only lets an interrupted command resume. `report` returns the report's directory, or
 * undefined if no report is written.
 */
export async function openResumeCache(
  { on, cache, quiet }: WorkersChoice,
  report: () => string | undefined,
): Promise<ResultCache | undefined> {
  if (on !== undefined || cache === false) return undefined;
  const { resultCache } = await import("../experiments/runner/result-cache.ts");
  return resultCache({
    directory() {
      const directory = report();
      return directory && join(directory, "finished-runs");
    },
    isKept: false,
    onFirstReuse(directory) {
      if (quiet !== true) printStatus(`Resuming from the finished runs in ${directory}.`);
    },
  });
}

export const withCache = (pool: WorkerPool, cache: ResultCache | undefined): WorkerPool & Pace => ({
  ...pool,
  workers: cache?.workers ?? pool.workers,
  reused: () => cache?.counts().reused ?? 0,
});

/** Prints how many runs came from the shared cache, if any did, and the reason if runs could not be saved. */
export function printReuse(cache: ResultCache | undefined, { quiet }: WorkersChoice): void {
  if (cache === undefined || quiet === true) return;
  const [late] = cache.unhashedModules();
  if (late !== undefined) {
    printStatus(
      `Runs were not cached, because ${relative(process.cwd(), late)} was first loaded during a run and an edit of it would go unnoticed. Import it at the top of the program to cache them.`,
    );
  }
  const { reused, results } = cache.counts();
  if (reused === 0) return;
  const runs = plural(results, "run");
  printStatus(`Reused ${reused} of ${results} ${runs} from ${cache.directory()} (--no-cache repeats them).`);
}
