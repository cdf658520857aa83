import nodeCrypto, * as cryptoBindings from "node:crypto";
import timers, * as timerBindings from "node:timers";
import timerPromises, * as promiseBindings from "node:timers/promises";
import { checkEveryFault, runOnce } from "bokisim/testing";
import { afterEach, describe, expect, test, vi } from "vitest";

async function stamp({ append }) {
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  await append([1], 8);
  return [Date.now(), Math.random(), crypto.randomUUID()];
}
const call = (cluster) => cluster.call("stamp");

const OWNERS = [
  globalThis,
  Date,
  Math,
  Promise,
  AbortSignal,
  process,
  process.hrtime,
  performance,
  crypto,
  console,
];
const MODULES = [timers, timerBindings, timerPromises, promiseBindings, nodeCrypto, cryptoBindings];

/** Maps every function of the patched objects and modules to its identity. */
const functions = () =>
  [...OWNERS, ...MODULES].flatMap((owner) =>
    Object.values(Object.getOwnPropertyDescriptors(owner)).flatMap(({ value }) =>
      typeof value === "function" ? [value] : [],
    ),
  );

function expectSame(after, before) {
  expect(after.length).toBe(before.length);
  expect(after.filter((each, i) => each !== before[i])).toEqual([]);
}

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test("no patched global remains, also after a failure", async () => {
  // Reading some globals replaces their getters.
  await runOnce({ stamp }, call);
  const before = functions();
  await runOnce({ stamp }, call);
  await expect(runOnce({ stamp: async () => null.field }, call)).rejects.toThrow(TypeError);
  expectSame(functions(), before);
  expect(Date.now()).toBeGreaterThan(Date.UTC(2025, 0, 2));
});

test("fake timers neither affect a run nor outlive their test", async () => {
  const expected = await runOnce({ stamp }, call);
  const before = functions();
  vi.useFakeTimers({ now: 5 });
  expect(await runOnce({ stamp }, call)).toEqual(expected);
  expect(Date.now()).toBe(5);
  vi.useRealTimers();
  expectSame(functions(), before);
});

describe.concurrent("concurrent tests with the same names", () => {
  test.for([1, 2, 3])(
    "test %i sees only its own functions, and real time between runs",
    async (number, { expect }) => {
      const dates = [];
      const interval = setInterval(() => dates.push(Date.now()), 1);
      const coverage = await checkEveryFault(
        { f: ({ append }) => append([1], 8, number) },
        async (cluster) => {
          await cluster.call("f").catch(() => {});
          for (const { value } of cluster.log(1)) expect(value).toBe(number);
        },
        { runs: 20 },
      );
      clearInterval(interval);
      expect(coverage.isComplete).toBe(true);
      expect(Math.min(...dates)).toBeGreaterThan(Date.UTC(2025, 0, 2));
    },
  );
});

test("a function can print, and its output has the values of that moment", async () => {
  const log = vi.spyOn(console, "log").mockImplementation(() => void setTimeout(() => {}, 0));
  async function f() {
    const cart = { items: 1 };
    console.log("cart", cart);
    cart.items++;
  }
  await runOnce({ f }, (cluster) => cluster.call("f"));
  expect(log.mock.calls).toEqual([["cart { items: 1 }"]]);
});

test("a cluster cannot be used after its test", async () => {
  const cluster = await runOnce({ stamp }, async (given) => (await call(given)) && given);
  expect(() => cluster.table("orders")).toThrow("only in the body of its test");
});

test.each([undefined, () => {}])(
  "a runtime that cannot drain microtasks gets a clear error (%#)",
  async (broken) => {
    const { _tickCallback } = process;
    process._tickCallback = broken;
    try {
      await expect(runOnce({ stamp }, call)).rejects.toThrow("cannot run async functions on this runtime");
    } finally {
      process._tickCallback = _tickCallback;
    }
  },
);
