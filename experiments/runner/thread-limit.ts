/** Limits how many tasks run on threads at once. A script may request hundreds of runs concurrently. */

import { availableParallelism } from "node:os";
import pLimit from "p-limit";

/** More threads than this only use more memory. */
export const maxThreads = (): number => Math.max(8, 2 * availableParallelism());

export type Limiter = <T>(task: () => Promise<T>, signal?: AbortSignal) => Promise<T>;

/**
 * Starts tasks in order. A task whose signal aborts while it is queued rejects immediately and never starts.
 */
export function createLimiter(concurrency: number): Limiter {
  const limit = pLimit(concurrency);
  return (task, signal) =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const cancel = (): void => reject(signal!.reason);
      signal?.addEventListener("abort", cancel);
      limit(() => {
        signal?.removeEventListener("abort", cancel);
        signal?.throwIfAborted();
        return task();
      }).then(resolve, reject);
    });
}
