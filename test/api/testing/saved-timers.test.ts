/** Libraries such as Firestore's SDK and PouchDB save a timer function when they load. */

import { AsyncLocalStorage } from "node:async_hooks";
import { promisify } from "node:util";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { expect, test, vi } from "vitest";

const saved = { setTimeout, setInterval, setImmediate, clearTimeout, clearInterval, clearImmediate };
const sleep = promisify(setTimeout);

const timers = fc.array(
  fc.record({
    kind: fc.constantFrom("Timeout", "Interval", "Immediate"),
    startMs: fc.integer({ min: 1, max: 30 }),
    delayMs: fc.integer({ min: 0, max: 40 }),
    change: fc.option(fc.tuple(fc.constantFrom("clear", "refresh"), fc.integer({ min: 0, max: 60 }))),
    isSetBySaved: fc.boolean(),
    isClearedBySaved: fc.boolean(),
  }),
  { minLength: 1, maxLength: 6 },
);

/** Returns the time, the argument and the async context of each callback. */
function ticksOf(plan, library) {
  const context = new AsyncLocalStorage();
  async function f() {
    const [ticks, sinceMs] = [[], Date.now()];
    const tick = (given) => ticks.push([Date.now() - sinceMs, given, context.getStore()]);
    async function run({ kind, startMs, delayMs, change, isSetBySaved, isClearedBySaved }, i) {
      await new Promise((resolve) => setTimeout(resolve, startMs));
      const set = (isSetBySaved ? library : globalThis)[`set${kind}`];
      const timer = context.run(i, () => (kind === "Immediate" ? set(tick, i) : set(tick, delayMs, i)));
      if (change === null) return;
      if (change[1] > 0) await new Promise((resolve) => setTimeout(resolve, change[1]));
      const owner = isClearedBySaved ? library : globalThis;
      if (change[0] === "clear") owner[`clear${kind}`](timer);
      else if (kind !== "Immediate") timer.refresh();
    }
    await Promise.all(plan.map(run));
    await new Promise((resolve) => setTimeout(resolve, 100));
    return ticks;
  }
  return runOnce({ f }, (cluster) => cluster.call("f"));
}

test("saved timer functions behave like the global ones", () =>
  fc.assert(
    fc.asyncProperty(timers, async (plan) => {
      expect(await ticksOf(plan, saved)).toEqual(await ticksOf(plan, globalThis));
    }),
    { numRuns: 60 },
  ));

test("a promisified timer takes simulated time", async () => {
  async function f() {
    const sinceMs = Date.now();
    return [await sleep(8_000, "woken"), Date.now() - sinceMs];
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toEqual(["woken", 8_000]);
});

test.each([
  ["saved", () => saved],
  ["global", () => globalThis],
])("`refresh` restarts a %s timer that has fired, but not one that was cleared", async (_, owner) => {
  async function f() {
    const fired = [];
    const started = ["kept", "cleared"].map((name) => owner().setTimeout(() => fired.push(name), 1));
    owner().clearTimeout(started[1]);
    await sleep(20);
    for (const timer of started) timer.refresh();
    await sleep(20);
    return fired;
  }
  expect(await f()).toEqual(["kept", "kept"]);
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toEqual(["kept", "kept"]);
});

test.each([
  ["saved", () => saved],
  ["global", () => globalThis],
])("the %s `clearTimeout` clears a saved timer by its ID", async (_, owner) => {
  async function f() {
    const fired = [];
    const ids = ["kept", "cleared"].map((name) => Number(saved.setTimeout(() => fired.push(name), 1)));
    owner().clearTimeout(ids[1]);
    await sleep(5);
    return fired;
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toEqual(["kept"]);
});

test("a saved `clearImmediate` clears an immediate of the global function", async () => {
  async function f() {
    const fired = [];
    const started = ["kept", "cleared"].map((name) => setImmediate(() => fired.push(name)));
    saved.clearImmediate(started[1]);
    await sleep(5);
    return fired;
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toEqual(["kept"]);
});

test("no real timer fires after the run", async () => {
  const tick = vi.fn();
  async function f() {
    saved.setTimeout(tick, 1);
    saved.setInterval(tick, 1);
    saved.setImmediate(tick);
  }
  await runOnce({ f }, (cluster) => cluster.call("f"));
  const duringRun = tick.mock.calls.length;
  await sleep(20);
  expect(tick).toHaveBeenCalledTimes(duringRun);
});

test("a search finds a double write to a fake that uses saved timers", async () => {
  const db = external("db", () => ({
    ids: new Set(),
    put(id) {
      const written = new Promise((resolve) => saved.setImmediate(resolve)).then(() => sleep(3));
      return written.then(() => void this.ids.add(id));
    },
  }));
  const search = (secondId) =>
    checkEveryFault(
      { f: () => db.put("a").catch(() => db.put(secondId)) },
      async (cluster) => {
        await cluster.call("f").catch(() => {});
        await cluster.settle();
        expect(db.ids.size, "rows").toBeLessThan(2);
      },
      { faults: ["timeout"], runs: 10, strict: true },
    );
  await expect(search("b")).rejects.toThrow("rows");
  await search("a");
});
