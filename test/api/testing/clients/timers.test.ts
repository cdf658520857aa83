/** A fake outlives the functions that use it, and so do the timers that its `create` sets. */

import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";

afterEach(() => void vi.restoreAllMocks());

const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

const clockOf = (periodMs) =>
  external("clock", () => {
    const clock = { startMs: Date.now(), ticks: [], async touch() {} };
    setInterval(() => clock.ticks.push(Date.now()), periodMs);
    return clock;
  });

test(
  "an interval of `create` ticks once per period, whatever happens to the first caller",
  { timeout: 0 },
  () =>
    fc.assert(
      fc.asyncProperty(
        fc.integer({ min: 20, max: 400 }),
        fc.integer({ min: 0, max: 900 }),
        fc.constantFrom("crash", "timeout"),
        async (periodMs, workMs, fault) => {
          const clock = clockOf(periodMs);
          async function f() {
            await clock.touch();
            await wait(workMs);
            await clock.touch();
          }
          await checkEveryFault(
            { f },
            async (cluster) => {
              await cluster.call("f").catch(() => {});
              await cluster.sleep("3s");
              const times = [clock.startMs, ...clock.ticks];
              // A timer can be late, as in Node, but it is never early and never stops.
              expect(clock.ticks.filter((time, i) => time - times[i] < periodMs)).toEqual([]);
              expect(Date.now() - times.at(-1)).toBeLessThanOrEqual(periodMs);
            },
            { faults: [fault] },
          );
        },
      ),
      { numRuns: 5 },
    ),
);

test("the interval goes on while the first caller is paused", async () => {
  const clock = clockOf(100);
  let longestMs = 0;
  await checkEveryFault(
    { f: async () => clock.touch().then(() => clock.touch()) },
    async (cluster) => {
      await cluster.call("f").catch(() => {});
      await cluster.settle();
      const elapsedMs = Date.now() - clock.startMs;
      longestMs = Math.max(longestMs, elapsedMs);
      expect(clock.ticks.length).toBeGreaterThanOrEqual(Math.min(100, Math.floor(elapsedMs / 100) - 12));
    },
    { faults: ["pause"] },
  );
  expect(longestMs).toBeGreaterThan(10_000);
});

test("a later function and the body get the work of a timer of `create`", async () => {
  const outbox = external("outbox", () => {
    const waiting = [];
    setInterval(() => waiting.shift()?.("sent"), 50).unref();
    return { async touch() {}, send: async () => new Promise((resolve) => waiting.push(resolve)) };
  });
  const results = await runOnce(
    { touch: () => outbox.touch(), send: () => outbox.send() },
    async (cluster) => {
      await cluster.call("touch");
      return [await cluster.call("send"), await outbox.send()];
    },
  );
  expect(results).toEqual(["sent", "sent"]);
});

test("a cleared timer of `create` does not fire after its function has ended", async () => {
  const lease = external("lease", () => {
    const lease = { isExpired: false, release: async () => clearTimeout(timer) };
    const timer = setTimeout(() => (lease.isExpired = true), 100).unref();
    return lease;
  });
  for (const releases of [true, false]) {
    await runOnce({ f: async () => (releases ? lease.release() : lease.isExpired) }, async (cluster) => {
      await cluster.call("f");
      await cluster.sleep("2s");
    });
    expect(lease.isExpired).toBe(!releases);
  }
});

test("the interval of a pool does not use up the events of a long fault", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const pool = external("pool", () => {
    return {
      reaper: undefined,
      async transaction(body) {
        this.reaper ??= setInterval(() => {}, 1000);
        return body({ async query() {} });
      },
    };
  });
  const f = async () => pool.transaction(async (tx) => tx.query());
  const body = (cluster) =>
    cluster
      .call("f")
      .catch(() => {})
      .then(() => cluster.settle());
  await checkEveryFault({ f }, body, { faults: "all" });
  expect(warn.mock.calls).toEqual([]);
});
