/** The timers that outlive the call which has set them, and the explanation of a failure that a dropped timer may have caused. */

import { execFileSync } from "node:child_process";
import { compileFunction } from "node:vm";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { LRUCache } from "lru-cache";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";
import { wait } from "./event-ways.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const db = external("db", () => ({ async ping() {} }));

/** Each returns a function that provides an empty cache at the start of a run. */
const PLACES = {
  "new in each run": (create) => create,
  "shared by all runs"(create) {
    const cache = create();
    return () => {
      cache.clear();
      return cache;
    };
  },
  "in a fake"(create) {
    const { cache } = external("app", () => ({ cache: create() }));
    return () => cache;
  },
};

const programs = fc.record({
  place: fc.constantFrom(...Object.keys(PLACES)),
  ttl: fc.constantFrom(300, 5_000),
  ttlResolution: fc.constantFrom(0, 1, 50),
  steps: fc.array(
    fc.record({
      use: fc.constantFrom("set", "get", "has", "has"),
      /** After using the cache, the function returns, sends a request or sleeps. */
      rest: fc.constantFrom("return", "request", "sleep"),
      isInBody: fc.constantFrom(false, false, false, true),
      gapMs: fc.constantFrom(0, 100, 1_000, 10_000),
    }),
    { minLength: 3, maxLength: 6 },
  ),
});

test("an entry of lru-cache expires on time, whatever happens to the calls that use it", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ place, ttl, ttlResolution, steps }) => {
      console.warn.mockClear();
      const emptyCache = PLACES[place](() => new LRUCache({ max: 5, ttl, ttlResolution }));
      let [cache, setAt, wrong] = [];
      function perform(use) {
        if (use === "set") setAt = cache.set("key", true) && Date.now();
        const [age, isHit] = [Date.now() - setAt, Boolean(cache[use === "set" ? "has" : use]("key"))];
        if (isHit ? age > ttl + ttlResolution + 2 : age < ttl - 2) wrong.push({ use, age });
      }
      async function f(_, { use, rest }) {
        perform(use);
        if (rest !== "return") await (rest === "sleep" ? wait(20) : db.ping());
      }
      async function body(cluster) {
        [cache, wrong] = [emptyCache(), []];
        for (const step of [{ use: "set", rest: "request", gapMs: 0 }, ...steps]) {
          if (step.gapMs > 0) await cluster.sleep(`${step.gapMs}ms`);
          if (step.isInBody) perform(step.use);
          else await cluster.call("f", step).catch(() => {});
        }
        expect(wrong).toEqual([]);
      }
      await checkEveryFault({ f }, body, { faults: ["crash"], runs: 8 });
      expect(console.warn.mock.calls.flat().filter((each) => each.includes("The work that"))).toEqual([]);
    }),
    { seed: 1, numRuns: Number(process.env.CACHE_RUNS ?? 40) },
  ),
);

test.each([
  [true, "node_modules/cache", "setTimeout(() => (isSet = true), 5).unref()"],
  [true, "node_modules/cache", "setTimeout(function reset () { isSet = true }, 5).unref()"],
  [true, "node_modules/cache", "setTimeout(function(){isSet=!0},5).unref()"],
  [true, "node_modules/cache", "setTimeout(() => { isSet = true; }, 5).unref().refresh()"],
  [false, "node_modules/cache", "clearTimeout(setTimeout(() => (isSet = true), 5).unref())"],
  [false, "node_modules/cache", "setTimeout(() => (isSet = true), 5000).unref()"],
  [false, "node_modules/cache", "setTimeout(() => (isSet = true), 5)"],
  [false, "node_modules/cache", "setInterval(() => (isSet = true), 5).unref()"],
  [false, "node_modules/cache", "setTimeout(() => (isSet = Boolean(1)), 5).unref()"],
  [false, "src", "setTimeout(() => (isSet = true), 5).unref()"],
])("it is %s that this timer of %s has fired a second after its call: %s", async (fires, folder, code) => {
  const start = compileFunction(`let isSet = false; ${code}; return () => isSet;`, [], {
    filename: `/app/${folder}/index.js`,
  });
  let isSet: () => boolean;
  await runOnce({ f: async () => void (isSet = start()) }, async (cluster) => {
    await cluster.call("f");
    await cluster.sleep("1s");
    expect(isSet()).toBe(fires);
  });
});

test("such a timer fires only once if its function is paused", async () => {
  const code =
    "let isSet = false; setTimeout(() => (isSet = true), 5).unref(); return () => [isSet, (isSet = false)][0];";
  const start = compileFunction(code, [], { filename: "/app/node_modules/cache/index.js" });
  let takeFlag: () => boolean;
  async function f() {
    takeFlag = start();
    await db.ping().then(() => wait(20));
  }
  async function body(cluster) {
    const call = cluster.call("f");
    await cluster.sleep("1s");
    expect([takeFlag(), await call.then(takeFlag)]).toEqual([true, false]);
  }
  await runOnce({ f }, body, { replay: "seed 1, v3, pause after f#1.1 for 5 s" });
});

test.each([
  [true, "5s"],
  [false, "100ms"],
])("it is %s that a failure blames the 1 s timer of a synchronous method after %s", async (blames, time) => {
  const cache = external("cache", () => {
    const keys = new Set();
    return { keys, add: (key) => void setTimeout(() => keys.delete(key), keys.add(key) && 1000) };
  });
  const { message } = await failureOf(
    runOnce({ f: async () => cache.add("a") }, async (cluster) => {
      await cluster.call("f");
      await cluster.sleep(time);
      expect(cache.keys.size).toBe(0);
    }),
  );
  expect(message.includes("A timer that cache.add(...) had set never fired")).toBe(blames);
});

test.each([
  [true, "16min"],
  [false, "1min"],
])("it is %s that a failure blames the slowed interval of a fake after %s", async (blames, time) => {
  const lock = external("lock", () => {
    const lock = { ticksLeft: 0, take: async () => void (lock.ticksLeft = 9000) };
    setInterval(() => lock.ticksLeft--, 100);
    return lock;
  });
  const { message } = await failureOf(
    runOnce({ f: () => lock.take() }, async (cluster) => {
      await cluster.call("f");
      await cluster.sleep(time);
      expect(lock.ticksLeft).toBeLessThan(0);
    }),
  );
  expect(message.includes("bokisim slows them down")).toBe(blames);
});

test("a script can await a fake's slow start-up, and then exits despite that fake's interval", {
  timeout: 60_000,
}, () => {
  const script = `
    import { setTimeout as sleep } from "node:timers/promises";
    import { external, runOnce } from ${JSON.stringify(new URL("../../../../api/testing.ts", import.meta.url))};
    let started;
    const api = external("api", () => {
      setInterval(() => {}, 10);
      started ??= sleep(4000).then(() => sleep(100));
      return { ready: sleep(50), async ping() {} };
    });
    await api.ready;
    await runOnce({ f: () => api.ping() }, (cluster) => cluster.call("f"));
    await started;
    console.log("ended");`;
  const options = { input: script, encoding: "utf8", timeout: 50_000 } as const;
  expect(execFileSync(process.execPath, ["--input-type=module"], options)).toBe("ended\n");
});
