/** A function that returns while a helper has a request in flight. Each helper is built either as background work or as a mistake. */

import { setTimeout as sleep } from "node:timers/promises";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import pRetry from "p-retry";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "./failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const db = external("db", () => ({
  writes: 0,
  async renew() {},
  async write() {
    this.writes++;
  },
}));

const ignore = () => {};

/** Each gets its request, and a signal that the function aborts before it returns. */
const DELIBERATE = {
  async "a loop that ignores errors"(request, signal) {
    while (!signal.aborted)
      await request()
        .catch(ignore)
        .then(() => sleep(5000));
  },
  "a loop that ends at its first error": (request, signal) =>
    (async () => {
      for (;;) await request().then(() => sleep(5000, undefined, { signal }));
    })().catch(ignore),
  async "a chain of timeouts"(request, signal) {
    await request().catch(ignore);
    if (!signal.aborted) setTimeout(DELIBERATE["a chain of timeouts"], 5000, request, signal);
  },
};
const FORGOTTEN = {
  "a plain helper": async (request) => void (await request()),
  "a helper that wraps its error": (request) =>
    request().catch((cause) => Promise.reject(new Error("not saved", { cause }))),
  "a helper that ignores its error": (request) => request().catch(ignore),
  "a list of requests": (request) => Promise.allSettled([request(), request()]),
  "a helper that sleeps after its request": (request) => request().then(() => sleep(1)),
  async "a loop that never stops"(request) {
    for (;;)
      await request()
        .catch(ignore)
        .then(() => sleep(5000));
  },
  async "a helper that sleeps after each of its attempts"(request) {
    for (let isDone = false; !isDone; await sleep(1)) isDone = await request().then(() => true, ignore);
  },
  async "a helper that sleeps, and reports its error with a request"(request) {
    await request()
      .then(
        () => sleep(1),
        async () => request(),
      )
      .catch(ignore);
  },
  "a helper that retries": (request) => pRetry(request, { retries: 2 }),
  async "a helper that retries and then gives up silently"(request) {
    await request().catch(() => sleep(100).then(request).catch(ignore));
  },
  async "a helper with a second request"(request) {
    await request().catch(ignore);
    await request().catch(ignore);
  },
};

const functionWith = (helper, source = "fake") =>
  async function f({ append }) {
    const stop = new AbortController();
    void helper(source === "log" ? () => append([1], 8) : () => db.renew(), stop.signal);
    try {
      for (let i = 0; i < 4; i++) await db.write();
    } finally {
      stop.abort();
    }
  };

const tolerant = (cluster) => cluster.call("f").catch(ignore).then(cluster.settle);

const programs = fc.record({
  kind: fc.constantFrom(...Object.keys(DELIBERATE), ...Object.keys(FORGOTTEN)),
  source: fc.constantFrom("fake", "log"),
  faults: fc.constantFrom(["stall"], ["stall", "timeout", "crash"], "all"),
  seed: fc.nat(100),
});

test("a background loop may lose a delayed request, but a forgotten await is an error", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ kind, source, faults, seed }) => {
      const f = functionWith({ ...DELIBERATE, ...FORGOTTEN }[kind], source);
      const error = await checkEveryFault({ f }, tolerant, { faults, seed, strict: true }).then(
        () => "none",
        ({ message }) => message,
      );
      expect(error).toMatch(
        kind in DELIBERATE ? /^none$/ : /^f (returned while .* was still running|has an unhandled rejection)/,
      );
    }),
    { seed: 1, numRuns: Number(process.env.BACKGROUND_RUNS ?? 40) },
  ),
);

const heartbeat = DELIBERATE["a loop that ignores errors"];

test("a loop's request that is in flight without any fault is an error, and the body runs once", async () => {
  const f = async () => {
    const stop = new AbortController();
    void heartbeat(() => db.renew(), stop.signal);
    stop.abort();
  };
  const body = vi.fn(tolerant);
  await expect(runOnce({ f }, body)).rejects.toThrow("returned while db.renew(...) was still running");
  expect(body).toHaveBeenCalledOnce();
});

test("one function's loop does not excuse the forgotten await of another", async () => {
  const functions = { f: functionWith(heartbeat), g: async () => void FORGOTTEN["a plain helper"](db.renew) };
  const body = (cluster) => cluster.call("f").then(() => cluster.call("g"));
  await expect(runOnce(functions, body, { replay: "seed 1, v3, stall after f#1.1" })).rejects.toThrow(
    "g returned while db.renew(...) was still running",
  );
});

test("the run with the abandoned request gets a verdict, and its replay gets the same", async () => {
  let hasRenewed = false;
  const f = functionWith((request, signal) =>
    heartbeat(() => request().then(() => (hasRenewed = true)), signal),
  );
  async function body(cluster) {
    hasRenewed = false;
    await cluster.call("f");
    expect(hasRenewed).toBe(true);
  }
  const { message, replay } = await failureOf(checkEveryFault({ f }, body, { faults: ["stall"] }));
  for (const each of [message, (await failureOf(runOnce({ f }, body, { replay }))).message])
    expect(each).toMatch(/^expected false to be true/);
});
