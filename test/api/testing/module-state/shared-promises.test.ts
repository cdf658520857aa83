/** A call that is stuck after another call's fault. Each program is built either to share a result, or to share a lock or to hang. */

import { Mutex } from "async-mutex";
import { checkEveryFault, external, workflow } from "bokisim/testing";
import fc from "fast-check";
import { LRUCache } from "lru-cache";
import pLimit from "p-limit";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());
const sharingWarnings = () =>
  console.warn.mock.calls.flat().filter((each) => each.includes("of another call"));

const api = external("api", () => ({
  charges: 0,
  token: async () => "secret",
  async charge() {
    this.charges++;
  },
}));

/** Each creates a module's state, and returns the function through which a call makes its request. */
const RESULTS = {
  "a cached promise"() {
    let cached = null;
    return (request) => (cached ??= request());
  },
  "a promise that is cached until it settles"() {
    let pending = null;
    return (request) => (pending ??= request().finally(() => (pending = null)));
  },
  "a fetch of lru-cache"() {
    const cache = new LRUCache({ max: 1, fetchMethod: (_key, _stale, { context }) => context() });
    return (request) => cache.fetch("key", { context: request });
  },
};
const OTHERS = {
  "a limiter": () => pLimit(1),
  "a mutex"() {
    const mutex = new Mutex();
    return (request) => mutex.runExclusive(request);
  },
  "a chain of promises"() {
    let tail = Promise.resolve();
    return (request) => (tail = tail.then(request, request));
  },
  "a hang after an unfinished call"() {
    let isBusy = false;
    return (request) =>
      isBusy ? new Promise(() => {}) : (isBusy = true) && request().finally(() => (isBusy = false));
  },
};

const programs = fc.record({
  kind: fc.constantFrom(...Object.keys(RESULTS), ...Object.keys(OTHERS)),
  source: fc.constantFrom("fake", "log"),
  handler: fc.constantFrom("plain", "catching", "step"),
  faults: fc.constantFrom(["crash"], ["long"], ["pause"]),
});

test("a shared result makes a run inconclusive, but a shared lock or a hang fails it", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ kind, source, handler, faults }) => {
      let shared = null;
      const get = async ({ append }) =>
        void (await shared(source === "log" ? () => append([1], 8) : api.token));
      const f = {
        plain: get,
        catching: (context) => get(context).catch(() => 503),
        step: workflow((flow, _, context) => flow.step(() => get(context))),
      }[handler];
      async function body(cluster) {
        shared = { ...RESULTS, ...OTHERS }[kind]();
        await cluster.call("f").catch(() => {});
        await cluster.call("f").catch(() => {});
        await cluster.settle();
      }
      console.warn.mockClear();
      const error = await checkEveryFault({ f }, body, { faults, runs: 30 }).then(
        () => "none",
        ({ message }) => message,
      );
      if (kind in RESULTS) expect([error, sharingWarnings().length]).toEqual(["none", 1]);
      else expect(error).toContain("cannot share a promise or a lock");
    }),
    { seed: 1, numRuns: Number(process.env.SHARING_RUNS ?? 30) },
  ),
);

/** Charges twice if the reply to the first charge is lost. */
function checkRetriedCharge(options, warmsUp = false) {
  let token = null;
  const functions = { warm: async () => void (await (token ??= api.token())) };
  functions.pay = () => functions.warm().then(() => api.charge());
  async function body(cluster) {
    token = null;
    if (warmsUp) await cluster.withoutFaults(() => cluster.call("warm"));
    await cluster.call("pay").catch(() => cluster.call("pay").catch(() => {}));
    expect(api.charges).toBeLessThan(2);
  }
  return checkEveryFault(functions, body, { faults: ["crash"], ...options });
}

test("the search continues after such a run, and finds a later bug", async () => {
  expect((await failureOf(checkRetriedCharge({}))).message).toContain("expected 2 to be less than 2");
  expect(sharingWarnings()).toHaveLength(1);
});

test("strict makes the warning an error, and its remedy works", async () => {
  await expect(checkRetriedCharge({ strict: true })).rejects.toThrow(/proves nothing.*withoutFaults.*strict/);
  await expect(checkRetriedCharge({ strict: true }, true)).rejects.toThrow("expected 2 to be less than 2");
});

test.each(["0ms", "5ms"])(
  "calls that start %s apart fail if they share a promise without any fault",
  async (gap) => {
    let token = null;
    const f = async () => (token ??= api.token());
    function body(cluster) {
      token = null;
      return Promise.all([cluster.call("f"), cluster.sleep(gap).then(() => cluster.call("f"))]);
    }
    await expect(checkEveryFault({ f }, body, { faults: [] })).rejects.toThrow(
      /cannot share a promise.*withoutFaults/,
    );
  },
);

test("concurrent searches do not release each other's calls too early", async () => {
  const failures = await Promise.all([1, 2, 3].map((seed) => failureOf(checkRetriedCharge({ seed }))));
  expect(failures.filter(({ message }) => message.includes("cannot share"))).toEqual([]);
});
