/** Under Node's permission model, bokisim cannot read closures, so `runOnce` must keep a wrapper out of them. */

import { AsyncLocalStorage } from "node:async_hooks";
import { Session } from "node:inspector";
import { Mutex } from "async-mutex";
import { external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { isStoredWithoutSimulation, programs, sampling, simulated } from "./stored-programs.ts";

Session.prototype.connect = () => {
  throw new Error("Access to this API has been restricted");
};
afterEach(() => void vi.restoreAllMocks());

test("a comparison in and after runOnce is right, without a warning", () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const expected = await isStoredWithoutSimulation(program);
      const { f, isStored, bus, warn } = simulated(program);
      const inBody = await runOnce({ f }, async (cluster) => {
        if (program.injects) cluster.inject({ outage: "bus", at: "1000s", for: "1s" });
        for (const i of program.calls.keys()) {
          await cluster.call("f", i);
          if (program.copies) await bus.copy();
        }
        return isStored();
      });
      expect([inBody, isStored()]).toEqual([expected, expected]);
      expect(warn).not.toHaveBeenCalled();
    }),
    sampling,
  ));

let current: unknown;
const counter = external("counter", () => ({
  n: 0,
  async get() {
    return this.n;
  },
  async set(n) {
    this.n = n;
  },
}));
const bus = external("bus", () => {
  const mutex = new Mutex();
  let n = 0;
  const tx = { get: async () => n, set: async (next) => void (n = next) };
  return {
    async watch(each) {
      await each(tx);
      current = each;
    },
    locked: async (each) => mutex.runExclusive(each),
    read: () => n,
  };
});
const increment = async () => counter.set((await counter.get()) + 1);
const twice = (cluster) => Promise.all([cluster.call("f"), cluster.call("f")]);

test("the calls of an original callback interleave, unless a lock of the fake orders them", async () => {
  await runOnce({ f: () => bus.watch(increment) }, twice);
  expect([counter.n, current]).toEqual([1, increment]);
  await runOnce({ f: () => bus.locked(increment) }, twice);
  expect(counter.n).toBe(2);
});

test("the calls of an original callback get injected faults", () =>
  runOnce({ f: () => bus.watch(increment) }, async (cluster) => {
    cluster.inject({ outage: "counter", for: "1s" });
    await expect(cluster.call("f")).rejects.toThrow("counter.get failed: timeout");
  }));

test("an original callback keeps the async context of its caller", async () => {
  const user = new AsyncLocalStorage();
  const f = () => user.run("ann", () => bus.locked(async () => counter.get().then(() => user.getStore())));
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe("ann");
});

test("a callback can resume its caller, and throw to it", async () => {
  vi.spyOn(console, "warn").mockImplementation(() => {});
  async function resumed({ sleep }) {
    const { promise, resolve } = Promise.withResolvers();
    const locked = bus.locked(async () => resolve(5));
    const value = await promise;
    await sleep("50ms");
    return locked.then(() => value);
  }
  const catching = () => bus.locked(async () => JSON.parse("{")).catch(({ name }) => name);
  expect(await runOnce({ f: resumed }, (cluster) => cluster.call("f"))).toBe(5);
  expect(await runOnce({ f: catching }, (cluster) => cluster.call("f"))).toBe("SyntaxError");
});

test.each([vi.fn(), async (tx) => counter.set(await tx.length), (tx) => void [].push(tx)])(
  "a callback that only records or reads its argument is the original: %#",
  async (callback) => {
    await runOnce({ f: () => bus.watch(callback) }, twice);
    expect(current).toBe(callback);
  },
);

test.each([
  async (tx) => tx.set((await tx.get()) + 1),
  (async (tx) => tx.set((await tx.get()) + 1)).bind(undefined),
  async ({ get, set }) => set((await get()) + 1),
  async (...given) => given[0].set((await given[0].get()) + 1),
  async (tx) => await (async (db) => db.set((await db.get()) + 1))(tx),
])("a callback that awaits its argument keeps its wrapper, with a warning: %s", async (callback) => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  await runOnce({ f: () => bus.watch(callback) }, twice);
  expect(bus.read()).toBe(1);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("bus.watch(...) got a wrapper"));
});
