/** The timers that are pending when their call ends. The oracle is the age of a cache's entry. */

import { setTimeout as sleep } from "node:timers/promises";
import { compileFunction } from "node:vm";
import { TTLCache } from "@isaacs/ttlcache";
import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());
const warnings = () => console.warn.mock.calls.flat();

const db = external("db", () => ({
  touches: 0,
  async ping() {},
  touch() {
    this.touches++;
  },
}));

/** The interval at which a cache sweeps, and so the time by which an entry may outlive its lifetime. */
const SWEEP_MS = 100;

/** Each cache has one entry, which only a timer removes. */
const CACHES = {
  ttlcache(ttl) {
    const cache = new TTLCache({ ttl });
    return { set: () => cache.set("key", true), has: () => cache.has("key") };
  },
  "a new timeout for each write"(ttl) {
    const keys = new Set();
    let timer = null;
    function set() {
      clearTimeout(timer);
      timer = setTimeout(() => keys.clear(), keys.add("key") && ttl);
    }
    return { set, has: () => keys.has("key") };
  },
  "a timeout that an executor sets, and whose ID is a number"(ttl) {
    const keys = new Set();
    let id = 0;
    const set = () =>
      new Promise((resolve) => {
        clearTimeout(id);
        id = Number(setTimeout(() => keys.delete("key"), keys.add("key") && ttl));
        resolve();
      });
    return { set, has: () => keys.has("key") };
  },
  "a chain of timeouts"(ttl) {
    let [has, timer] = [false];
    function set() {
      has = true;
      clearTimeout(timer);
      timer = setTimeout(() => (timer = setTimeout(() => (has = false), ttl / 2)), ttl / 2);
    }
    return { set, has: () => has };
  },
  "a refreshed timeout"(ttl) {
    let [has, timer] = [false];
    function set() {
      has = true;
      timer = timer?.refresh() ?? setTimeout(() => (has = false), ttl);
    }
    return { set, has: () => has };
  },
  "an interval that the first write starts"(ttl) {
    let [endsAt, isSweeping] = [];
    function set() {
      endsAt = Date.now() + ttl;
      if (!isSweeping) setInterval(() => (endsAt = endsAt > Date.now() ? endsAt : undefined), SWEEP_MS);
      isSweeping = true;
    }
    return { set, has: () => endsAt !== undefined };
  },
};

const programs = fc.record({
  kind: fc.constantFrom(...Object.keys(CACHES)),
  ttl: fc.constantFrom(300, 5_000),
  isWorkflow: fc.boolean(),
  steps: fc.array(
    fc.record({
      use: fc.constantFrom("set", "has", "has"),
      rest: fc.constantFrom("return", "throw", "request", "sleep"),
      gapMs: fc.constantFrom(0, 100, 1_000, 10_000),
    }),
    { minLength: 2, maxLength: 5 },
  ),
});

/** Returns the reads whose result contradicts the entry's age. */
async function wrongReads({ kind, ttl, isWorkflow, steps }, options) {
  const wrong = [];
  let [cache, setAt] = [];
  async function f(_, { use, rest }) {
    if (use === "set") [setAt] = [Date.now(), cache.set()];
    const age = Date.now() - setAt;
    if (cache.has() ? age > ttl + SWEEP_MS + 2 : age < ttl - 2) wrong.push({ use, age });
    if (rest === "throw") throw new Error("declined");
    if (rest !== "return") await (rest === "sleep" ? sleep(20) : db.ping());
  }
  async function body(cluster) {
    [cache, setAt] = [CACHES[kind](ttl), -Infinity];
    for (const step of [{ use: "set", rest: "request", gapMs: 0 }, ...steps]) {
      if (step.gapMs > 0) await cluster.sleep(`${step.gapMs}ms`);
      await cluster.call("f", step).catch(() => {});
    }
  }
  console.warn.mockClear();
  await checkEveryFault({ f: isWorkflow ? workflow(f) : f }, body, options);
  return wrong;
}

const RUNS = { seed: 1, numRuns: Number(process.env.CACHE_RUNS ?? 40) };

test(
  "with keepsTimers, an entry expires on time, however the call that has written it ends",
  {
    timeout: 0,
  },
  () =>
    fc.assert(
      fc.asyncProperty(programs, async (program) => {
        const options = { faults: ["crash", "timeout"], runs: 10, keepsTimers: true };
        expect(await wrongReads(program, options)).toEqual([]);
        expect(warnings().filter((each) => each.startsWith("A timer"))).toEqual([]);
      }),
      RUNS,
    ),
);

test("by default, a read of an entry that should have expired causes a warning", { timeout: 0 }, async () => {
  let stale = 0;
  await fc.assert(
    fc.asyncProperty(programs, async (program) => {
      if ((await wrongReads(program, { faults: [], runs: 2 })).length === 0) return;
      stale++;
      expect(warnings()).toContainEqual(expect.stringMatching(/left-timers.test.ts:\d+\) never fired/));
    }),
    RUNS,
  );
  expect(stale).toBeGreaterThan(5);
});

async function twice(cluster) {
  await cluster.call("f").catch(() => {});
  await cluster.sleep("10s");
  await cluster.call("f").catch(() => {});
}

const idle = () => {};
const inLibrary = (code) => compileFunction(code, [], { filename: "/app/node_modules/delay/index.js" });

test.each([
  ["a sleep", () => void new Promise((done) => setTimeout(done, 500))],
  ["a sleep of node:timers", () => void sleep(500)],
  ["a deadline in an executor", () => void new Promise((_, no) => setTimeout(() => no(1), 500)).catch(idle)],
  ["a deadline of withResolvers", () => setTimeout(Promise.withResolvers().resolve, 500)],
  ["an abort", (controller = new AbortController()) => setTimeout(() => controller.abort(), 500)],
  [
    "a bound abort",
    (controller = new AbortController()) => setTimeout(controller.abort.bind(controller), 500),
  ],
  ["a library's timer that keeps the process alive", inLibrary("setTimeout(() => this.flush(), 500)")],
  ["AbortSignal.timeout", () => AbortSignal.timeout(500)],
  ["a cleared timer", () => clearInterval(setInterval(idle, 500))],
  ["a timer that is due after the last call", () => setTimeout(idle, 60_000)],
])("%s causes no warning", async (_, set) => {
  await runOnce({ f: async () => void set() }, twice);
  expect(warnings()).toEqual([]);
});

test.each([undefined, true])(
  "with keepsTimers %s, a later call can clear a timer by its ID",
  async (keepsTimers) => {
    let [id, hasFired] = [0, false];
    const f = async () =>
      void (id ? clearTimeout(id) : (id = Number(setTimeout(() => (hasFired = true), 500))));
    await runOnce({ f }, (cluster) => cluster.call("f").then(() => twice(cluster)), { keepsTimers });
    expect([hasFired, warnings()]).toEqual([false, []]);
  },
);

test("the heartbeat of a call that a fault has ended causes no warning", async () => {
  async function withHeartbeat(work) {
    const timer = setInterval(idle, 500);
    await work().finally(() => clearInterval(timer));
  }
  const f = workflow((flow) => withHeartbeat(() => flow.write("a", 1, 1)));
  await checkEveryFault({ f }, twice, { faults: ["crash", "timeout"], runs: 60 });
  expect(warnings()).toEqual([]);
});

test.each([
  [undefined, [expect.stringContaining("(@isaacs/ttlcache, left-timers.test.ts:")]],
  [false, []],
])("with keepsTimers %s, runOnce and a failure say %j", async (keepsTimers, texts) => {
  const f = async () => void new TTLCache({ ttl: 500 }).set("key", true);
  await runOnce({ f }, twice, { keepsTimers, strict: true });
  expect(warnings()).toEqual(texts);
  const failing = (cluster) => twice(cluster).then(() => expect.unreachable());
  const { message } = await failureOf(runOnce({ f }, failing, { keepsTimers }));
  expect(message.split("\n").filter((line) => line.includes("never fired"))).toEqual(texts);
});

const DELAY =
  "const end = Promise.withResolvers(), go = end.resolve; setTimeout(() => go(), 500); return end.promise;";

test("a library's saved setTimeout sets a timer that causes a warning too", async () => {
  const start = compileFunction("saved(() => {}, 500).unref()", ["saved"], {
    filename: "/node_modules/cache/a.js",
  });
  const saved = setTimeout;
  await runOnce({ f: async () => start(saved) }, twice);
  expect(warnings()).toEqual([expect.stringContaining("(cache, left-timers.test.ts:")]);
});

test("a kept timer neither resumes a crashed call nor lets it reach a fake", async () => {
  const seen = [];
  async function f() {
    setTimeout(() => {
      seen.push("timer");
      db.touch();
      throw new Error("this process is dead");
    }, 500);
    const sleeps = [sleep(500), inLibrary(DELAY)()].map((each) => each.then(() => seen.push("resumed")));
    await Promise.all([db.ping(), ...sleeps]);
  }
  const body = (cluster) => cluster.call("f").catch(() => cluster.sleep("1s"));
  await runOnce({ f }, body, { keepsTimers: true, replay: "seed 1, v3, crash after f#1.1" });
  expect([seen, db.touches, warnings()]).toEqual([["timer"], 0, []]);
});

test("a kept timer of a call that has returned can use synchronous methods, but sends no request", async () => {
  const f = async ({ append }) => void setTimeout(() => [db.touch(), append([1], 8)], 500);
  async function body(cluster) {
    await twice(cluster);
    expect([db.touches, cluster.log()]).toEqual([1, []]);
  }
  await runOnce({ f }, body, { keepsTimers: true });
  expect(warnings()).toContainEqual(
    expect.stringContaining("called append(...) after that function had ended"),
  );
});

test("an exception in a kept timer fails the test", () =>
  expect(
    runOnce({ f: async () => void setTimeout(() => JSON.parse("{"), 500) }, twice, { keepsTimers: true }),
  ).rejects.toThrow("f has an uncaught exception"));
