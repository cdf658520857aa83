import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { atATime } from "../../../experiments/runner/at-a-time.ts";

test("what is asked for at once is done a few at a time, in its order, whatever fails", async () => {
  const inTurn = atATime(3);
  let atWork = 0;
  let most = 0;
  const begun: number[] = [];
  const ended = await Promise.allSettled(
    Array.from({ length: 20 }, (_, index) =>
      inTurn(async () => {
        begun.push(index);
        most = Math.max(most, ++atWork);
        await setImmediate();
        atWork--;
        if (index % 4 === 0) throw new Error("failed");
        return index;
      }),
    ),
  );
  expect({ most, begun }).toEqual({ most: 3, begun: [...ended.keys()] });
  expect(ended.filter(({ status }) => status === "rejected")).toHaveLength(5);
});

test("who gives up waiting has no turn, and keeps nobody from theirs", async () => {
  const inTurn = atATime(1);
  const first = inTurn(setImmediate);
  const controller = new AbortController();
  const { signal } = controller;
  const second = inTurn(async () => "second", signal);
  const third = inTurn(async () => "third");
  controller.abort("enough");
  await expect(second).rejects.toBe("enough");
  await first;
  expect(await third).toBe("third");
  await expect(Promise.all([inTurn(setImmediate), inTurn(setImmediate, signal)])).rejects.toBe("enough");
});
