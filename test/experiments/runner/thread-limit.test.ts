import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { createLimiter } from "../../../experiments/runner/thread-limit.ts";

test("tasks start in order within the limit, even if some fail", async () => {
  const limit = createLimiter(3);
  let atWork = 0;
  let most = 0;
  const begun: number[] = [];
  const ended = await Promise.allSettled(
    Array.from({ length: 20 }, (_, index) =>
      limit(async () => {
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

test("a task that is cancelled while queued never starts and does not block others", async () => {
  const limit = createLimiter(1);
  const { promise, resolve } = Promise.withResolvers();
  const first = limit(() => promise);
  const controller = new AbortController();
  const { signal } = controller;
  const second = limit(async () => "second", signal);
  const third = limit(async () => "third");
  controller.abort("enough");
  await expect(second).rejects.toBe("enough");
  resolve();
  await first;
  expect(await third).toBe("third");
  await expect(Promise.all([limit(setImmediate), limit(setImmediate, signal)])).rejects.toBe("enough");
});
