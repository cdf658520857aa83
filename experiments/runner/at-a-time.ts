/** Work that is asked for all at once, as by a program for each of hundreds of seeds, and done a few pieces at a time. */

import { availableParallelism } from "node:os";

/** More threads only take up memory; what comes out is the same. */
export const threadsMost = (): number => Math.max(8, 2 * availableParallelism());

export type InTurn = <T>(work: () => Promise<T>, signal?: AbortSignal) => Promise<T>;

/** Begins work in the order in which it came. Throws the signal's reason where that comes before its turn. */
export function atATime(most: number): InTurn {
  let atWork = 0;
  const waiting = new Set<() => void>();
  const turn = (signal?: AbortSignal): Promise<void> =>
    new Promise((resolve, reject) => {
      const leave = (): void => {
        waiting.delete(begin);
        reject(signal!.reason);
      };
      const begin = (): void => {
        waiting.delete(begin);
        signal?.removeEventListener("abort", leave);
        atWork++;
        resolve();
      };
      if (atWork < most) begin();
      else if (signal?.aborted) leave();
      else {
        waiting.add(begin);
        signal?.addEventListener("abort", leave);
      }
    });
  return async (work, signal) => {
    await turn(signal);
    try {
      return await work();
    } finally {
      atWork--;
      const [next] = waiting;
      next?.();
    }
  };
}
