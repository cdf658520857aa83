import { expect, test } from "vitest";
import { searchesAtATime, turns } from "../../../experiments/capacity/turns.ts";

test("searches run in as few at a time as keep every job busy to the end", () => {
  expect([1, 2, 3, 4, 5, 6].map((searches) => searchesAtATime(searches, 2))).toEqual([1, 2, 3, 2, 3, 2]);
  expect([3, 8, 10, 16].map((searches) => searchesAtATime(searches, 8))).toEqual([3, 8, 10, 8]);
  expect(searchesAtATime(5, 1)).toBe(1);
});

test("turns come in order, no more than so many at a time, also after one that failed", async () => {
  const inTurn = turns(2);
  let working = 0;
  let most = 0;
  const begun: number[] = [];
  const work = (which: number) =>
    inTurn(async () => {
      begun.push(which);
      most = Math.max(most, ++working);
      await new Promise((resolve) => setImmediate(resolve));
      working--;
      if (which === 1) throw new Error("failed");
    });
  const ended = await Promise.allSettled([0, 1, 2, 3, 4].map(work));
  expect(ended.map(({ status }) => status === "fulfilled")).toEqual([true, false, true, true, true]);
  expect({ begun, most }).toEqual({ begun: [0, 1, 2, 3, 4], most: 2 });
});
