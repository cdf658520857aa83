import fc from "fast-check";
import { expect, test } from "vitest";
import { eachOf } from "../../../experiments/runner/each-of.ts";

const later = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("each item is processed once, in order, within the concurrency limit", async () => {
  const lists = fc.array(fc.nat(3), { maxLength: 20 });
  await fc.assert(
    fc.asyncProperty(lists, fc.integer({ min: 1, max: 5 }), async (lengths, atATime) => {
      const begun: number[] = [];
      let [now, most] = [0, 0];
      await eachOf(lengths, atATime, async (length, _, index) => {
        begun.push(index);
        most = Math.max(most, ++now);
        for (let i = 0; i < length; i++) await later();
        now--;
      });
      expect(begun).toEqual(lengths.map((_, i) => i));
      expect(most).toBeLessThanOrEqual(atATime);
    }),
  );
});

test("the first error cancels the other items and is rethrown", async () => {
  const ended: number[] = [];
  const work = eachOf([1, 2, 3, 4], 2, async (item, signal) => {
    if (item === 2) throw new Error("two");
    while (!signal.aborted) await later();
    ended.push(item);
  });
  await expect(work).rejects.toThrow("two");
  expect(ended).toEqual([1]);
});

test("an abort keeps the finished items and starts no others", async () => {
  const stop = new AbortController();
  const over: number[] = [];
  await eachOf(
    [1, 2, 3, 4],
    1,
    async (item, signal) => {
      if (item === 3) stop.abort();
      signal.throwIfAborted();
      over.push(item);
    },
    stop.signal,
  );
  expect(over).toEqual([1, 2]);
});
