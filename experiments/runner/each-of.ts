/** `p-map` with graceful cancellation. `p-map` itself settles while its mappers are still running. */

import { setImmediate } from "node:timers/promises";
import pMap from "p-map";

/**
 * Calls `work` for each item in order, `concurrency` at a time. If `signal` aborts, no further item starts,
 * and the promise resolves once the running ones have ended, so that the caller can save what has finished.
 * The first error cancels the other items in the same way and is then thrown.
 */
export async function eachOf<Item>(
  items: Iterable<Item>,
  concurrency: number,
  work: (item: Item, signal: AbortSignal, index: number) => Promise<void>,
  signal?: AbortSignal,
): Promise<void> {
  const failure = new AbortController();
  const stop = AbortSignal.any([failure.signal, ...(signal === undefined ? [] : [signal])]);
  async function* untilStopped(): AsyncGenerator<Item> {
    if (stop.aborted) return;
    for (const item of items) {
      yield item;
      // Lets this item's requests go out before the next item is prepared.
      await setImmediate();
      if (stop.aborted) return;
    }
  }
  const attempt = async (item: Item, index: number): Promise<void> => {
    try {
      await work(item, stop, index);
    } catch (error) {
      // An error after cancellation is a consequence of the cancellation.
      if (!stop.aborted) failure.abort(error);
    }
  };
  await pMap(untilStopped(), attempt, { concurrency });
  failure.signal.throwIfAborted();
}
