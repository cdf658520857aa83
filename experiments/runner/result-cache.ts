/**
 * Workers that save each result in a store, so that a repeated command does not redo what it finished before
 * it was interrupted. Keys cover the task, bokisim's code and the loaded programs, as the keys of a queue do.
 */

import { idOf, ownCode, queueName } from "./queue/serialize.ts";
import { type ResultStore, resultStore } from "./result-store.ts";
import { createSpotCheck } from "./spot-check.ts";
import { threads } from "./threads.ts";
import type { TaskOptions, Work, Workers } from "./workers.ts";

export interface ResultCache {
  readonly workers: Workers;
  /** Removes this command's results. Those of other commands stay, because they may still be resumed. */
  readonly remove: () => Promise<void>;
  /**
   * Calls `write`. If the disk is full, frees the cached results and retries, restoring them if that fails
   * too.
   */
  readonly withRoom: <T>(write: () => Promise<T>) => Promise<T>;
}

/**
 * `directory` returns undefined if nothing is to be cached. `onResume` is called once if a result of an
 * earlier command is used.
 */
export function resultCache(
  directory: () => string | undefined,
  onResume: (directory: string) => void,
  uncached: Workers = threads,
  hasPrograms?: boolean,
): ResultCache {
  const currentStore = (): ResultStore | undefined => {
    const path = directory();
    return path === undefined ? undefined : resultStore(path);
  };
  const used = new Set<string>();
  let isWritable = true;
  let hasResumed = false;
  const isValid = createSpotCheck(async () => {
    const store = currentStore()!;
    await store.delete(await store.keys());
  }, hasPrograms);

  async function perform<Task, Result, Progress>(
    work: Work<Task, Result, Progress>,
    task: Task,
    taskOptions?: TaskOptions<Progress>,
  ): Promise<Result> {
    const compute = (): Promise<Result> => uncached.perform(work, task, taskOptions);
    const store = currentStore();
    if (store === undefined) return compute();
    const key = idOf(work, task, `${queueName(ownCode())} `);
    // One command can request a run twice, for example for two identical variants.
    const isOwn = used.has(key);
    used.add(key);
    const cached = await store.get(key);
    if (cached !== undefined && (await isValid(cached, compute))) {
      if (!hasResumed && !isOwn) {
        hasResumed = true;
        onResume(store.directory);
      }
      return cached as Result;
    }
    const result = await compute();
    // After a failed write, the remaining disk space is left for the report.
    if (isWritable) await store.put(key, result).catch(() => (isWritable = false));
    return result;
  }

  return {
    workers: { perform },
    async remove() {
      await currentStore()?.delete(used);
      await currentStore()?.prune();
    },
    async withRoom(write) {
      try {
        return await write();
      } catch (error) {
        const store = currentStore();
        if (store === undefined || !isDiskFull(error)) throw error;
        return store.withoutEntries(used, write);
      }
    },
  };
}

const isDiskFull = (error: unknown): boolean =>
  error instanceof Error && "code" in error && (error.code === "ENOSPC" || error.code === "EDQUOT");
