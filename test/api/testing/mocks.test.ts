/** Mocks that a search would otherwise leave untested without a warning. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import { Effect } from "effect";
import fc from "fast-check";
import pRetry from "p-retry";
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { failureOf } from "./failures.ts";

const root = mkdtempSync(join(tmpdir(), "bokisim mocks é-"));
afterAll(() => rmSync(root, { recursive: true }));
beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

const QUICK = { faults: ["timeout"], strict: true };
const call = (cluster) => cluster.call("f");
const tolerant = (cluster) => call(cluster).catch(() => cluster.settle());

async function warningsOf(f, body = tolerant) {
  console.warn.mockClear();
  await checkEveryFault({ f }, body, QUICK);
  return console.warn.mock.calls.flat();
}

describe("a method that returns no promise", () => {
  const CALLS = ["shop.charge(1)", "shop?.charge(1)", "shop\n.charge(\n1)", "shop['charge'](1)", "charge(1)"];
  const EXPRESSIONS = ["$", "($)", "true && $", "true ? $ : 0", "Promise.all([0, $])", "Promise.resolve($)"];
  const DIRECT = [
    "await ($)",
    "$",
    "void ($)",
    "const x = await ($)",
    "await String($)",
    "$; await 0",
    "await [$]",
    "const x = $; await shop.quote(); await x",
    "let x; if (shop) x = $; await Promise.allSettled([x, 0])",
    "const x = $; const y = x; await (async () => { await y; })()",
    "const x = $; { const x = 0; await x; }",
    "let x = $; x = shop.quote(); await x",
    "const x = $; await shop.quote(String(x))",
    "const xs = []; for (const _ of [1, 2]) xs.push($); await Promise.all(xs)",
    "const xs = [$]; await Promise.all([0, ...xs])",
    "const xs = []; xs.push($); await xs",
    "const xs = [$]; for (const x of xs) await x",
    "for (const x of [$]) await shop.quote(String(x))",
    "shop.charge(0); await ($)",
  ];
  const RETURNING = [
    "return $",
    "await (async () => [$])()",
    "const x = $; return x",
    "await ($)?.catch(() => {})",
    "($)?.catch(() => {})",
    "const xs = [1].map(() => $); await Promise.all(xs)",
    "await (async () => $)()",
    "const helper = () => $; await helper()",
    "function helper() { return $; } helper()",
    "await Promise.all([1].map(() => $))",
    "[1].forEach(() => $)",
  ];
  const STUBS = { bare: () => vi.fn(), configured: () => vi.fn(() => ({ id: 1 })), plain: () => () => 1 };
  let files = 0;

  function load(statement) {
    const file = join(root, `${files++}.cjs`);
    const start = "await shop.quote(); const { charge } = shop;";
    writeFileSync(file, `module.exports = (shop) => async () => { ${start}\n${statement}; };`);
    return createRequire(file)(file);
  }

  /** Whether the function, outside any simulation, fails to end if the method's result never settles. */
  async function waits(functionFor) {
    const shop = { quote: async () => {}, charge: () => new Promise(() => {}) };
    return Promise.race([functionFor(shop)().then(() => false), new Promise((to) => setImmediate(to, true))]);
  }

  const programs = fc.oneof(
    fc.tuple(fc.constantFrom(...DIRECT), fc.constantFrom(...Object.keys(STUBS))),
    fc.tuple(fc.constantFrom(...RETURNING), fc.constant("bare")),
  );

  test("causes a warning exactly if the function would wait for its promise", () =>
    fc.assert(
      fc.asyncProperty(
        programs,
        fc.constantFrom(...EXPRESSIONS),
        fc.constantFrom(...CALLS),
        async ([statement, stub], expression, called) => {
          const functionFor = load(statement.replace("$", expression.replace("$", called)));
          const shop = external("shop", () => ({ async quote() {}, charge: STUBS[stub]() }));
          const warning = expect.stringMatching(/^shop\.charge\(\.\.\.\) gets no faults.* \d+\.cjs:\d waits/);
          expect(await warningsOf(functionFor(shop))).toEqual((await waits(functionFor)) ? [warning] : []);
        },
      ),
      { seed: 1, numRuns: Number(process.env.STUB_RUNS ?? 120) },
    ));

  test("causes a warning if only a fault leads to it, also on a connection", async () => {
    const db = external("db", () => ({ connect: async () => ({ async query() {}, rollback: vi.fn() }) }));
    async function f() {
      const connection = await db.connect();
      try {
        await connection.query();
      } catch {
        await connection.rollback();
      }
    }
    expect(await warningsOf(f)).toEqual([
      expect.stringContaining("db.connect().rollback(...) gets no faults"),
    ]);
  });

  test.each([
    ["a retry helper", 1, (code) => pRetry(code)],
    ["another library", 0, (code) => Effect.runPromise(Effect.sync(code))],
  ])("in a callback of %s causes %i warnings", async (_, count, through) => {
    const shop = external("shop", () => ({ async quote() {}, charge: vi.fn() }));
    async function f() {
      await shop.quote();
      await through(() => shop.charge());
    }
    expect(await warningsOf(f)).toHaveLength(count);
  });

  test("causes no warning for a handle, a cache, a logger, or a value that the function returns", async () => {
    const table = { async query() {}, count: () => 0, release: vi.fn() };
    const db = external("db", () => ({
      table: () => table,
      disconnect() {},
      count: vi.fn(),
      cached: (key) => key ?? Promise.resolve("key"),
      format: vi.fn(() => "text"),
      logger: { warn: vi.fn() },
    }));
    const report = async () => db.logger.warn("done");
    async function skip(isDone) {
      if (isDone) return db.count();
    }
    async function f() {
      const orders = await db.table();
      await orders.query(await db.cached("key"));
      await Promise.all([orders.count(), orders.release(), db.disconnect(), report(), skip(true)]);
      const parts = [];
      if (orders.count() === 0) parts.push(db.format());
      else parts.push(orders.query());
      await Promise.all(parts);
      return db.format();
    }
    expect(await warningsOf(f)).toEqual([]);
  });
});

describe("a mock that is configured outside a run", () => {
  const LOST = expect.stringMatching(/^The test configured shop\.due outside a run in mocks\.test\.ts:\d+/);
  const shopWith = (create = () => vi.fn(async () => 0)) => external("shop", () => ({ due: create() }));

  test.each([
    ["mockResolvedValue", (shop) => shop.due.mockResolvedValue(5)],
    ["mockImplementationOnce", (shop) => shop.due.mockImplementationOnce(async () => 5)],
    ["spyOn", (shop) => vi.spyOn(shop, "due").mockResolvedValue(5), () => async () => 0],
  ])("causes a warning, unless the body configures it too: %s", async (_, configure, create) => {
    const shop = shopWith(create);
    const f = async () => shop.due();
    configure(shop);
    expect(await warningsOf(f)).toEqual([LOST]);
    expect(await warningsOf(f, (cluster) => configure(shop) && tolerant(cluster))).toEqual([]);
  });

  test("causes no warning after a reset or a restore", async () => {
    const [reset, restored] = [shopWith(), shopWith(() => async () => 0)];
    reset.due.mockRejectedValueOnce(new Error("unused"));
    reset.due.mockReset();
    vi.spyOn(restored, "due").mockResolvedValue(5).mockRestore();
    expect(await warningsOf(async () => [await reset.due(), await restored.due()])).toEqual([]);
  });

  test("explains a failure", async () => {
    const shop = shopWith();
    shop.due.mockResolvedValue(5);
    const body = async (cluster) => expect(await call(cluster)).toBe(5);
    const { message } = await failureOf(runOnce({ f: async () => shop.due() }, body));
    expect(message.split("\n")).toContainEqual(LOST);
  });

  test("causes no warning if all fakes share it, or if a unit test has used it, or if it is only cleared", async () => {
    const due = vi.fn();
    const [shared, cleared] = [shopWith(() => due), shopWith()];
    shared.due.mockResolvedValue(5);
    cleared.due.mockResolvedValueOnce(2);
    expect(await cleared.due()).toBe(2);
    cleared.due.mockClear();
    expect(cleared.due).not.toHaveBeenCalled();
    expect(await warningsOf(async () => [await shared.due(), await cleared.due()])).toEqual([]);
  });
});

describe("a fake that installs itself", () => {
  const append = ({ append }) => append([1], 8);

  test("as the global fetch causes a warning, unless functions call its stand-in", async () => {
    const http = external("http", () => ({
      async handle() {},
      install() {
        vi.stubGlobal("fetch", this.handle);
      },
    }));
    function body(cluster) {
      http.install();
      return tolerant(cluster);
    }
    expect(await warningsOf((context) => append(context).then(() => fetch("/")), body)).toEqual([
      expect.stringContaining('external("http", ...) has replaced the global fetch'),
    ]);
    expect(await warningsOf((context) => append(context).then(() => http.handle()), body)).toEqual([]);
  });

  test.each([
    ["causes a warning", "commandCalls", [expect.stringContaining("not the result of mockClient")]],
    ["is not confused with another unused fake", "calls", []],
  ])("in an AWS client %s", async (_, method, expected) => {
    const queue = external("queue", () => ({ [method]: () => [], async send() {} }));
    const body = (cluster) => tolerant(cluster).then(() => expect(queue[method]()).toEqual([]));
    expect(await warningsOf(async (context) => append(context), body)).toEqual(expected);
  });
});

test("a mock of Math.random works in the body, and causes a warning before the run", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const f = async () => Math.random();
  const mock = () => vi.spyOn(Math, "random").mockReturnValue(0.5);
  expect(await runOnce({ f }, (cluster) => mock() && call(cluster))).toBe(0.5);
  expect(warn).not.toHaveBeenCalled();
  mock();
  expect(await runOnce({ f }, call)).not.toBe(0.5);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("A run replaces Math.random"), "BokisimWarning");
});
