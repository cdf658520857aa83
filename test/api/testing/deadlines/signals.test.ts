/** A call of a fake with an `AbortSignal`. The oracle is the earlier of the deadline and the reply. */

import { setTimeout as sleep } from "node:timers/promises";
import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { expectPair } from "../failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());
const signalWarnings = () => console.warn.mock.calls.flat().filter((each) => each.includes("obeysSignals"));

/** Each returns the arguments that carry a signal. */
const PLACES = {
  "an argument": (signal) => ["key", signal],
  "the options of fetch": (signal) => ["https://pay.test", { signal }],
  "nested options": (signal) => [{ http: { abortSignal: signal } }],
  "a Request": (signal) => [new Request("https://pay.test", { signal })],
};

/** Each returns a signal that aborts after some milliseconds. */
const DEADLINES = {
  timeout: (ms) => AbortSignal.timeout(ms),
  any: (ms) => AbortSignal.any([new AbortController().signal, AbortSignal.timeout(ms)]),
  controller(ms) {
    const controller = new AbortController();
    setTimeout(() => controller.abort(new Error("too slow")), ms);
    return controller.signal;
  },
};

const programs = fc.record({
  place: fc.constantFrom(...Object.keys(PLACES)),
  deadline: fc.constantFrom(...Object.keys(DEADLINES)),
  deadlineMs: fc.constantFrom(50, 500, 5000),
  methodMs: fc.constantFrom(0, 200),
  stall: fc.constantFrom(undefined, "before", "after"),
  obeysSignals: fc.constantFrom(true, true, false, undefined),
});

test(
  "a call rejects at its deadline with obeysSignals, and by default a late reply causes a warning",
  { timeout: 0 },
  () =>
    fc.assert(
      fc.asyncProperty(programs, async ({ place, deadline, deadlineMs, methodMs, stall, obeysSignals }) => {
        const create = () => ({
          effects: 0,
          async send() {
            if (methodMs > 0) await sleep(methodMs);
            this.effects++;
          },
        });
        const api = external("api", create, { obeysSignals });
        async function f() {
          const [start, signal] = [Date.now(), DEADLINES[deadline](deadlineMs)];
          const error = await api.send(...PLACES[place](signal)).catch((thrown) => thrown);
          const ms = Date.now() - start;
          await sleep(2000);
          return {
            ms,
            end: error === undefined ? "reply" : error === signal.reason ? "abort" : String(error),
          };
        }
        console.warn.mockClear();
        const replay = stall && `seed 1, v3, stall ${stall} f#1.1`;
        const { ms, end } = await runOnce({ f }, (cluster) => cluster.call("f"), { replay });
        const replyMs = 2 + methodMs + (stall ? 1000 : 0);
        const aborts = obeysSignals && deadlineMs < replyMs;
        expect([end, api.effects]).toEqual([aborts ? "abort" : "reply", 1]);
        expect(Math.abs(ms - (aborts ? deadlineMs : replyMs))).toBeLessThan(5);
        if (stall === undefined) return;
        await checkEveryFault({ f }, (cluster) => cluster.call("f"), { replay });
        const abortsAfterMethod = stall === "after" && deadlineMs > methodMs && deadlineMs < replyMs;
        expect(signalWarnings().length > 0).toBe(obeysSignals === undefined && abortsAfterMethod);
      }),
      { seed: 1, numRuns: Number(process.env.SIGNAL_RUNS ?? 120) },
    ),
);

const payments = external(
  "payments",
  () => ({
    keys: new Set(),
    async charge(key) {
      this.keys.add(key);
    },
    async transaction(body) {
      this.keys.add("open");
      await body().finally(() => this.keys.delete("open"));
      this.keys.add("committed");
    },
  }),
  { obeysSignals: true },
);

test.each([false, true])("a retry after a deadline needs a stable key (workflow: %s)", (isWorkflow) =>
  expectPair(
    (isFixed) => {
      const send = (attempt) => payments.charge(isFixed ? 0 : attempt, { signal: AbortSignal.timeout(500) });
      const pay = () =>
        send(1).catch((error) => (error.name === "TimeoutError" ? send(2) : Promise.reject(error)));
      async function body(cluster) {
        await cluster.call("pay").catch(() => {});
        await cluster.settle();
        expect(payments.keys.size).toBeLessThan(2);
      }
      return checkEveryFault({ pay: isWorkflow ? workflow((flow) => flow.step(pay)) : pay }, body, {
        faults: isFixed ? "all" : ["stall"],
        strict: true,
      });
    },
    ["stall"],
  ),
);

test("a signal that has already aborted sends no request", async () => {
  const f = () => payments.charge(1, AbortSignal.abort("stopped")).catch((reason) => reason);
  expect(await runOnce({ f }, (cluster) => cluster.call("f").finally(cluster.settle))).toBe("stopped");
  expect(payments.keys.size).toBe(0);
});

test.each([
  ["a generator", (db, signal) => Array.fromAsync(db.list({ signal }))],
  ["a query builder", (db, signal) => db.query().abortSignal(signal).run()],
])("the signal of %s rejects its call in flight", async (_, use) => {
  const create = () => ({
    async *list() {
      yield 1;
    },
    query: () => ({ abortSignal: () => ({ async run() {} }) }),
  });
  const db = external("db", create, { obeysSignals: true });
  const f = () => use(db, AbortSignal.timeout(300)).catch(({ name }) => name);
  const replay = "seed 1, v3, stall after f#1.1";
  expect(await runOnce({ f }, (cluster) => cluster.call("f"), { replay })).toBe("TimeoutError");
});

test("a signal behind a getter rejects its call", async () => {
  class Options {
    #signal = AbortSignal.timeout(300);
    get signal() {
      return this.#signal;
    }
  }
  const f = () => payments.charge(1, new Options()).catch(({ name }) => name);
  const replay = "seed 1, v3, stall after f#1.1";
  expect(await runOnce({ f }, (cluster) => cluster.call("f"), { replay })).toBe("TimeoutError");
});

test("an abort rolls a transaction back", async () => {
  async function f() {
    await payments.transaction(async () => await sleep(100), AbortSignal.timeout(50)).catch(() => {});
    await sleep(500);
  }
  await runOnce({ f }, (cluster) => cluster.call("f"));
  expect([...payments.keys]).toEqual([]);
});

test("the body's abort wakes a function whose reply is delayed", async () => {
  let controller = new AbortController();
  const f = () => payments.charge(1, controller.signal).catch(() => Date.now());
  async function body(cluster) {
    controller = new AbortController();
    const call = cluster.call("f");
    await cluster.sleep("100ms");
    controller.abort();
    return -Date.now() + (await call);
  }
  expect(await runOnce({ f }, body, { replay: "seed 1, v3, stall after f#1.1" })).toBeLessThan(2);
});
