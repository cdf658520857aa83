/** Doing a long list of work, so much of it at a time. */

import { setMaxListeners } from "node:events";
import { setImmediate } from "node:timers/promises";

/**
 * Does the work for each item, so many at a time, and begins them in their order. It returns when the last is over. Where the signal comes before, it
 * begins no more and returns when those are over that had begun: whoever called it keeps what there is. The first that throws ends the others.
 */
export async function eachOf<Item>(
  items: Iterable<Item>,
  atATime: number,
  work: (item: Item, signal: AbortSignal, index: number) => Promise<void>,
  signal?: AbortSignal,
): Promise<void> {
  const end = new AbortController();
  // Node 20 warns of more than ten, and a queue takes hundreds at a time.
  setMaxListeners(0, end.signal);
  const stop = (): void => end.abort(signal?.reason);
  if (signal?.aborted) stop();
  signal?.addEventListener("abort", stop);
  const left = items[Symbol.iterator]();
  let isEmpty = false;
  let begun = 0;
  const failures: unknown[] = [];
  const lane = async (): Promise<void> => {
    while (!end.signal.aborted) {
      const next = left.next();
      if (next.done) {
        isEmpty = true;
        return;
      }
      try {
        await work(next.value, end.signal, begun++);
      } catch (error) {
        // What is thrown because of the end says nothing.
        if (end.signal.aborted) return;
        failures.push(error);
        end.abort(error);
      }
    }
  };
  const lanes: Promise<void>[] = [];
  while (lanes.length < atATime && !isEmpty && !end.signal.aborted) {
    lanes.push(lane());
    // What the first have asked for is on its way before the last have found out what to ask for.
    await setImmediate();
  }
  await Promise.all(lanes);
  signal?.removeEventListener("abort", stop);
  if (failures.length > 0) throw failures[0];
}
