import { setTimeout as sleep } from "node:timers/promises";
import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import pLimit from "p-limit";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "./failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());
const warnings = () => console.warn.mock.calls.flat();

const save = ({ append }) => append([1], 8);
const tolerant = (cluster) => cluster.call("f").catch(() => {});
const twoWrites = workflow((flow) => flow.write("a", 1, 1).then(() => flow.write("b", 1, 1)));

const sms = external("sms", () => ({ send() {} }));

test.each([
  ["only synchronous methods", (context) => save(context).then(sms.send), tolerant, {}],
  ["no operation at which", async () => {}, tolerant, {}],
  [
    "every call failed",
    () => Promise.reject(new Error("no")),
    (cluster) =>
      cluster
        .call("save")
        .catch(() => {})
        .then(() => tolerant(cluster)),
    {},
  ],
  ["returned false", save, (cluster) => tolerant(cluster).then(() => cluster.log(1).length === 1), {}],
  ["tried only", save, tolerant, { runs: 3 }],
  ["only the run of the option replay", save, tolerant, { replay: "seed 1" }],
  [
    "proves nothing",
    twoWrites,
    async (cluster) => {
      await tolerant(cluster);
      await cluster.sleep("5s");
      expect(cluster.table("a")).toEqual(cluster.table("b"));
    },
    { faults: ["long"] },
  ],
  [
    "kept polling",
    twoWrites,
    async (cluster) => {
      await tolerant(cluster);
      while (cluster.table("b")[1] === undefined) await cluster.sleep("1ms");
    },
    { faults: ["long"], runs: 6 },
  ],
])("a doubt is a warning, and with strict an error: %s", async (doubt, f, body, options) => {
  const search = (strict) => checkEveryFault({ f, save }, body, { faults: ["crash"], ...options, strict });
  await search(false);
  // The bodies with long faults do not settle, so some of their runs also pass early.
  const early = options.faults ? ["passed before a long fault"] : [];
  expect(warnings().sort()).toEqual([doubt, ...early].map((each) => expect.stringContaining(each)));
  await expect(search(true)).rejects.toThrow(doubt);
});

test("a search that nothing awaits gets a warning, unlike one that is awaited after another", async () => {
  const start = (runs) => checkEveryFault({ f: save }, tolerant, { faults: ["crash"], runs });
  for (const search of [start(12), start(4), start(20)]) await search;
  await sleep(20);
  expect(warnings()).toEqual([]);
  const ignored = start(4);
  await vi.waitFor(
    () => expect(warnings()).toEqual([expect.stringMatching(/Nothing awaits .* doubts\.test\.ts/)]),
    60_000,
  );
  await ignored;
});

test("IDs from a library's pool cause only a warning", async () => {
  const pool = [];
  function nextId() {
    if (pool.length === 0) pool.push(...Array.from({ length: 99 }, () => crypto.randomUUID()));
    return pool.pop();
  }
  await checkEveryFault({ f: ({ append }) => append([1], 8, { [nextId()]: nextId() }) }, tolerant, {
    faults: ["crash"],
  });
  expect(warnings()).toEqual([expect.stringContaining("random IDs")]);
});

test.each([1, 3])("a module's limiter with %i slots gets back those of earlier runs", async (slots) => {
  const limit = pLimit(slots);
  expect(await checkEveryFault({ f: (context) => limit(save, context) }, tolerant)).toMatchObject({
    isComplete: true,
  });
});

test("a slot that a crash of the same run has leaked is reported with its remedy", async () => {
  const limit = pLimit(1);
  const retrying = (cluster) => cluster.call("f").catch(() => tolerant(cluster));
  const { faults, message } = await failureOf(
    checkEveryFault({ f: (context) => limit(save, context) }, retrying),
  );
  expect([faults, message]).toEqual([["crash"], expect.stringContaining("create it inside the function")]);
});

test("Vitest's polling is named in the error", () =>
  expect(runOnce({ save }, () => vi.waitFor(() => Promise.resolve()))).rejects.toThrow(
    /vi\.waitFor.*cluster\.settle/,
  ));

test("a failed expect of Jest in a function fails the test", () => {
  class JestAssertionError extends Error {}
  return expect(
    runOnce({ f: () => Promise.reject(new JestAssertionError("differs")) }, tolerant),
  ).rejects.toThrow("differs");
});

test("the error about synchronous methods names those that start work", async () => {
  const pool = external("pool", () => ({ size: () => 1, acquire: () => ({ promise: Promise.resolve() }) }));
  const f = (context) => pool.size() && pool.acquire().promise.then(() => save(context));
  await expect(checkEveryFault({ f }, tolerant, { strict: true })).rejects.toThrow(
    "without returning a promise: pool.acquire(...). Give",
  );
});

test("a function can abandon background work as the error advises", async () => {
  const renewing = (end) => async (context) => {
    void save(context).catch(() => {});
    return end("done");
  };
  const body = async (cluster) => expect(await cluster.call("f")).toBe("done");
  await expect(runOnce({ f: renewing(String) }, body)).rejects.toThrow("return Promise.race([result])");
  await runOnce({ f: renewing((result) => Promise.race([result])) }, body);
});

test.each([
  [30, {}],
  [45, { set: ["nightcore.callTimeout=45s"] }],
  [60, { set: ["nightcore.callTimeout=5min"] }],
  [60, { profile: "published" }],
])("a call times out after %i s with %j", async (seconds, options) => {
  async function body(cluster) {
    const start = Date.now();
    await expect(cluster.call("f")).rejects.toThrow("timeout");
    return Math.round((Date.now() - start) / 1000);
  }
  expect(await runOnce({ f: () => sleep(100_000) }, body, options)).toBe(seconds);
});
