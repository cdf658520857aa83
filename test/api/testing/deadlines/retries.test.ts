/** Code that retries after a timeout, or that expects its client's own form of an error. */

import { setTimeout as sleep } from "node:timers/promises";
import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import pRetry from "p-retry";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const createPayments = () => ({
  keys: new Set(),
  async charge(key) {
    this.keys.add(key);
  },
  async chargeElsewhere(key) {
    this.keys.add(key);
  },
  async log() {},
});
const payments = external("payments", createPayments);

async function retried(attempts, send, betweenAttempts) {
  for (let attempt = 1; ; attempt++)
    try {
      return await send(attempt);
    } catch (error) {
      if (attempt === attempts) throw error;
      await betweenAttempts();
    }
}

const chargesOnce = (service) => async (cluster) => {
  await cluster.call("pay").catch(() => {});
  await cluster.settle();
  expect(service.keys.size).toBeLessThan(2);
};

const PAUSES = { none() {}, sleep: () => sleep(300), log: () => payments.log().catch(() => {}) };

const programs = fc.record({
  innerAttempts: fc.integer({ min: 1, max: 7 }),
  outerAttempts: fc.integer({ min: 1, max: 3 }),
  hasStableKey: fc.boolean(),
  failsOver: fc.boolean(),
  pause: fc.constantFrom(...Object.keys(PAUSES)),
  earlierRequests: fc.nat(2),
  runs: fc.constantFrom(undefined, undefined, 150),
});

test("a retry loop around an SDK's retries fails exactly if it changes the key", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(
      programs,
      async ({ innerAttempts, outerAttempts, hasStableKey, failsOver, pause, earlierRequests, runs }) => {
        const sdk = (key) =>
          retried(
            innerAttempts,
            (attempt) => payments[failsOver && attempt % 2 === 0 ? "chargeElsewhere" : "charge"](key),
            PAUSES[pause],
          );
        async function pay() {
          for (let i = 0; i < earlierRequests; i++) await payments.log();
          await retried(outerAttempts, (attempt) => sdk(hasStableKey ? 0 : attempt), PAUSES[pause]);
        }
        const check = (options) => checkEveryFault({ pay }, chargesOnce(payments), options);
        const search = check({ faults: ["timeout", "outage"], runs });
        if (hasStableKey || outerAttempts === 1)
          expect((await search).runs).toBeLessThanOrEqual(runs ?? Infinity);
        else await expect(check({ replay: (await failureOf(search)).replay })).rejects.toThrow("less than 2");
      },
    ),
    { seed: 1, numRuns: Number(process.env.RETRY_RUNS ?? 30) },
  ),
);

test.each([
  [{}, false],
  [{}, true],
  [{ retries: 5, minTimeout: 5000 }, false],
  [{ retries: 3, minTimeout: 100, factor: 30 }, true],
])("the backoff %j does not fail a correct test (workflow: %s)", async (backoff, isWorkflow) => {
  const pay = () => pRetry(() => payments.charge(1), backoff);
  await checkEveryFault(
    { pay: isWorkflow ? workflow((flow) => flow.step(pay)) : pay },
    chargesOnce(payments),
    {
      faults: ["timeout", "outage"],
      runs: 150,
      strict: true,
    },
  );
  expect(console.warn).not.toHaveBeenCalled();
});

test("a fake's own assertion ends a chain of retries with a failure", async () => {
  const provider = external("provider", () => ({ charge: async (key) => void expect(key).toBe(1) }));
  const pay = () => retried(2, (key) => retried(3, () => provider.charge(key), PAUSES.none), PAUSES.none);
  const body = (cluster) => cluster.call("pay").catch(() => cluster.settle());
  const { faults } = await failureOf(checkEveryFault({ pay }, body, { faults: ["timeout", "outage"] }));
  expect(faults).toEqual(["timeout", "timeout", "timeout"]);
});

test("a double charge after a long backoff causes a warning whose replay fails", async () => {
  const pay = () =>
    retried(
      2,
      (key) => retried(3, () => payments.charge(key), PAUSES.none),
      () => sleep(28_000),
    );
  const check = (options) => checkEveryFault({ pay }, chargesOnce(payments), options);
  await check({ faults: ["timeout", "outage"] });
  const [, replay] = /took over 25 s.*replay: "(.*)"/.exec(console.warn.mock.calls.join("\n"));
  await expect(check({ replay })).rejects.toThrow("less than 2");
});

test("a chain that only outlasts the body's own token causes a warning", async () => {
  const pay = () =>
    retried(
      6,
      () => payments.charge(1),
      () => sleep(3000),
    );
  async function body(cluster) {
    const expiry = Date.now() + 10_000;
    await chargesOnce(payments)(cluster);
    expect(Date.now()).toBeLessThan(expiry);
  }
  await checkEveryFault({ pay }, body, { faults: ["timeout", "outage"] });
  expect(console.warn).toHaveBeenCalledWith(expect.stringContaining("also fails if it only waits that long"));
});

test.each([
  ["an append", ({ append }) => append([1], 8)],
  ["a call", ({ call }) => call("other")],
])("%s gets no chain, because it has no outage either", async (_, send) => {
  const pay = (context) => retried(3, () => send(context), PAUSES.none);
  await checkEveryFault({ pay, async other() {} }, (cluster) => cluster.call("pay"), {
    faults: ["timeout", "outage"],
  });
});

test("a chain does not follow a fallback to other services, which no outage fails together", async () => {
  const [first, second, third] = ["first", "second", "third"].map((name) => external(name, createPayments));
  const pay = () =>
    first
      .charge(1)
      .catch(() => second.charge(1))
      .catch(() => third.charge(1));
  await checkEveryFault({ pay }, (cluster) => cluster.call("pay").finally(cluster.settle), {
    faults: ["timeout", "outage"],
  });
});

test("a test without outages may assume that three attempts are enough", async () => {
  const pay = () => retried(3, () => payments.charge(1), PAUSES.none);
  await checkEveryFault({ pay }, (cluster) => cluster.call("pay"), { faults: ["timeout"] });
});

test("a loop that continues with its next item gets at most two timeouts in a run", async () => {
  const timeouts = [];
  async function pay() {
    const results = [];
    for (const key of [1, 2, 3, 4])
      results.push(
        await payments.charge(key).then(
          () => "ok",
          () => "failed",
        ),
      );
    timeouts.push(results.filter((each) => each === "failed").length);
  }
  const body = (cluster) => cluster.call("pay").finally(cluster.settle);
  await checkEveryFault({ pay }, body, { faults: ["timeout", "outage"] });
  // The outages that begin at the first request fail all four, and those at the second fail three.
  expect(timeouts.filter((count) => count > 2)).toHaveLength(4);
});

function likeFetch(cause) {
  throw new TypeError("fetch failed", { cause });
}

test("onTimeout reaches a retry that selects its errors by class", async () => {
  const client = external("client", createPayments, { onTimeout: likeFetch });
  const pay = () =>
    client.charge(1).catch((error) => (error instanceof TypeError ? client.charge(2) : undefined));
  const { faults, message } = await failureOf(checkEveryFault({ pay }, chargesOnce(client)));
  expect([faults, message]).toEqual([
    ["timeout"],
    expect.stringContaining("-> throws TypeError: fetch failed"),
  ]);
});

test("the TypeError of onTimeout fails only the call", async () => {
  const client = external("client", createPayments, { onTimeout: likeFetch });
  await checkEveryFault({ pay: () => client.charge(1) }, chargesOnce(client), {
    faults: "all",
    strict: true,
  });
});

const TIMEOUT = { replay: "seed 1, v3, timeout before pay#1.1" };

test.each([(error) => ({ code: error.code }), async (error) => ({ code: error.code })])(
  "a client can return its error: %s",
  async (onTimeout) => {
    const client = external("client", createPayments, { onTimeout });
    const result = await runOnce({ pay: () => client.charge(1) }, (cluster) => cluster.call("pay"), TIMEOUT);
    expect([result, client.keys.size]).toEqual([{ code: "ETIMEDOUT" }, 0]);
  },
);

test("an iterator rejects even if its client returns errors", async () => {
  const create = () => ({
    async *list() {
      yield 1;
    },
  });
  const client = external("client", create, { onTimeout: (error) => ({ error }) });
  const pay = () => Array.fromAsync(client.list()).catch(({ code }) => code);
  expect(await runOnce({ pay }, (cluster) => cluster.call("pay"), TIMEOUT)).toBe("ETIMEDOUT");
});

test.each([
  [["an error"], (cause) => new TypeError("fetch failed", { cause })],
  [["nothing"], () => {}],
  [[], ({ code }) => ({ code })],
])("a search warns that onTimeout has returned %j", async (results, onTimeout) => {
  const client = external("client", createPayments, { onTimeout });
  const pay = async () => void (await client.charge(1));
  await checkEveryFault({ pay }, chargesOnce(client), { faults: ["timeout"] });
  expect(console.warn.mock.calls.flat()).toEqual(
    results.map((each) => expect.stringContaining(`returned ${each}, so`)),
  );
});

test("a bug in onTimeout fails the test, even if the function catches every error", async () => {
  const client = external("client", createPayments, { onTimeout: (error) => error.response.status });
  const pay = () => client.charge(1).catch(() => {});
  await expect(runOnce({ pay }, chargesOnce(client), TIMEOUT)).rejects.toThrow("Cannot read properties");
});

test("onTimeout must be a function", () =>
  expect(() => external("client", createPayments, { onTimeout: new TypeError("x") })).toThrow(
    "the option onTimeout must be a function",
  ));
