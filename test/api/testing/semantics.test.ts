import { randomBytes, randomInt, randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { defineFunctions, append as generatorAppend } from "bokisim/functions";
import { check, historyOf, MODELS } from "bokisim/histories";
import { checkEveryFault, RequestError, runOnce, TransactionAborted, workflow } from "bokisim/testing";
import fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { failureOf } from "./failures.ts";

const resultOf = (f, input?, options?) => runOnce({ f }, (cluster) => cluster.call("f", input), options);

describe("values", () => {
  test("a function takes and returns any plain value, as a copy", async () => {
    const input = { list: [1, null, "x"], when: new Date(5), ids: new Set([1n]) };
    const output = await resultOf(async (_, given) => Object.assign(given, { seen: true }), input);
    expect(output).toEqual({ ...input, seen: true });
    expect(input).not.toHaveProperty("seen");
  });

  test("an error fails the call, and its message reaches the caller", async () => {
    const functions = {
      inner: async () => Promise.reject(new Error("card declined")),
      outer: async ({ call }) =>
        call("inner").catch((error) => [error instanceof RequestError, error.message]),
    };
    await runOnce(functions, async (cluster) => {
      await expect(cluster.call("inner")).rejects.toThrow("the call of inner failed: card declined");
      expect(await cluster.call("outer")).toEqual([true, "the call of inner failed: card declined"]);
    });
  });

  test.each(["bokiflow", "beldi", "unsafe"])(
    "an error keeps its details through several calls on %s",
    (library) => {
      const cause = new Error("bank");
      const functions = {
        inner: workflow(() =>
          Promise.reject(
            Object.assign(new Error("no", { cause }), { name: "Declined", code: 7, retry() {} }),
          ),
        ),
        middle: workflow((flow) => flow.call("inner")),
        outer: ({ call }) => call("middle"),
      };
      return runOnce(
        functions,
        async (cluster) => {
          const error = await cluster.call("outer").catch((thrown) => thrown);
          expect([error.name, error.code, error.retry]).toEqual(["RequestError", 7, undefined]);
          expect(error.cause).toMatchObject({
            name: "Declined",
            message: "no",
            code: 7,
            cause: { message: "bank" },
          });
        },
        { library },
      );
    },
  );

  test("a callee's plain data arrives unchanged, also in a re-execution", async () => {
    const plain = fc.anything({
      withMap: true,
      withSet: true,
      withTypedArray: true,
      withBigInt: true,
      maxDepth: 2,
      maxKeys: 3,
      key: fc.constantFrom("a", "b", "toJSON", "value"),
    });
    const library = fc.constantFrom("bokiflow", "beldi", "unsafe");
    const property = fc.asyncProperty(plain, library, fc.boolean(), async (value, library, hasDate) => {
      const around = (at) => [value, new Map([[1, new Set([Infinity, hasDate && at])]])];
      const seen = [];
      const functions = {
        callee: workflow(async () => around(new Date(0))),
        f: workflow(async (flow, _, { sleep }) => {
          seen.push(await flow.call("callee"));
          await sleep("250ms");
        }),
      };
      // Without `v2`, the restarter re-executes a slow workflow.
      await runOnce(functions, (cluster) => cluster.call("f"), { library, replay: "seed 1" });
      expect(seen.length).toBeGreaterThan(library === "unsafe" ? 0 : 1);
      // The unsafe library records nothing.
      const at = library === "unsafe" ? new Date(0) : "1970-01-01T00:00:00.000Z";
      for (const each of seen) expect(each).toEqual(around(at));
    });
    await fc.assert(property, { numRuns: 30 });
  });

  test("a callee's instance keeps its methods", async () => {
    class Price {
      cents = 250;
      euros() {
        return this.cents / 100;
      }
    }
    const functions = {
      price: workflow(async () => new Price()),
      f: workflow(async (flow) => (await flow.call("price")).euros()),
    };
    expect(await runOnce(functions, (cluster) => cluster.call("f"))).toBe(2.5);
  });

  test("a callee's Date arrives as a string", async () => {
    const functions = {
      due: workflow(async () => ({ at: new Date(0) })),
      f: workflow((flow) => flow.call("due")),
    };
    expect(await runOnce(functions, (cluster) => cluster.call("f"))).toEqual({
      at: "1970-01-01T00:00:00.000Z",
    });
  });

  test("a DOMException of the body keeps its name and code", async () => {
    const { error } = await failureOf(
      runOnce({ f: async () => {} }, () => Promise.reject(new DOMException("late", "TimeoutError"))),
    );
    expect([error.name, error.code, error instanceof DOMException]).toEqual(["TimeoutError", 23, true]);
  });

  test("a workflow's own error is its result, so it is not re-executed", async () => {
    let executions = 0;
    const f = workflow(async () => Promise.reject(new Error(`declined ${++executions}`)));
    await runOnce({ f }, async (cluster) => {
      await expect(cluster.call("f")).rejects.toThrow("declined 1");
      await cluster.settle();
    });
    expect(executions).toBe(1);
  });

  test("generators and async functions call each other, also by the names of methods", async () => {
    const { functions } = defineFunctions({
      "Log.Add": { description: "Appends.", run: (_, { value }) => generatorAppend([1], 8, value) },
      front: async ({ call }, value) => void (await call("Log.Add", value)),
    });
    await runOnce(functions, async (cluster) => {
      await cluster.call("front", "hello");
      expect(cluster.log(1)).toMatchObject([{ value: "hello", tags: [1] }]);
    });
  });

  test("a test reads a table that is too large for a workflow's scan", () =>
    runOnce({ order: workflow((flow, id) => flow.write("orders", id, "x".repeat(40))) }, async (cluster) => {
      await Promise.all(Array.from({ length: 400 }, (_, id) => cluster.call("order", id)));
      expect(Object.keys(cluster.table("orders"))).toHaveLength(400);
    }));

  test("a MongoDB transaction takes an async body", async () => {
    async function f({ mongodbTransaction, openMongodb }) {
      await mongodbTransaction("db", 1, (db) => db.insert("users", [{ _id: "a", age: 3 }]));
      return openMongodb("db").find("users", { _id: "a" });
    }
    expect(await resultOf(f, undefined, { stores: { db: { kind: "mongodb" } } })).toMatchObject({ age: 3 });
  });
});

describe.each(["bokiflow", "beldi"])("transactions on %s", (library) => {
  const tableAfter = (handler) =>
    runOnce({ f: workflow(handler) }, (cluster) => cluster.call("f").then(() => cluster.table("t")), {
      library,
    });
  const aborting = (flow, more = async () => {}) =>
    flow.transaction(async () => {
      await flow.write("t", "inside", 1);
      await Promise.all([more(), flow.read("t", "x").then(() => Promise.reject(new TransactionAborted()))]);
    });

  test.each([0, 1, 4, 10, 30])("a step of another branch is not rolled back, %i ms later", async (millis) => {
    const f = (flow) =>
      Promise.all([aborting(flow), sleep(millis).then(() => flow.write("t", "outside", 1))]);
    expect(await tableAfter(f)).toEqual({ outside: 1 });
  });

  test.each([0, 4, 500])("a branch of an aborted transaction writes nothing, %i ms later", async (millis) => {
    async function f(flow) {
      const late = () =>
        new Promise((resolve) => setTimeout(() => resolve(flow.write("t", "late", 1)), millis));
      await aborting(flow, late);
      await sleep(1_000);
    }
    expect(await tableAfter(f)).toEqual({});
  });

  test("the read locks of a transaction do not abort the workflow's next one", async () => {
    async function f(flow) {
      await flow.transaction(() => flow.read("t", "a"));
      await flow.transaction(() => flow.write("t", "a", 1));
    }
    expect(await tableAfter(f)).toEqual({ a: 1 });
  });
});

test("an item that a function has written with ask is read whole, whatever its attributes are called", async () => {
  const items = { a: { VERSION: 3 }, b: { V: 3, name: "x" } };
  const f = ({ ask }) =>
    Promise.all(Object.entries(items).map(([key, set]) => ask("tables", "update", { table: "t", key, set })));
  expect(await runOnce({ f }, (cluster) => cluster.call("f").then(() => cluster.table("t")))).toEqual(items);
});

describe("simulated globals", () => {
  const draw = async () => [
    Date.now(),
    new Date().toISOString(),
    Date(),
    performance.now(),
    process.hrtime(),
    process.hrtime.bigint(),
    Math.random(),
    crypto.randomUUID(),
    randomUUID(),
    randomBytes(8).toString("hex"),
    randomInt(10, 1e9),
    [...crypto.getRandomValues(new Uint32Array(2))],
  ];

  test("clocks and random numbers depend only on the seed", async () => {
    const [first, again, other] = await Promise.all(
      [1, 1, 2].map((seed) => resultOf(draw, undefined, { seed })),
    );
    expect(again).toEqual(first);
    expect(first[1]).toMatch(/^2025-01-01T/);
    expect(first[7]).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
    for (let i = 6; i < first.length; i++) expect(other[i]).not.toEqual(first[i]);
  });

  test("concurrent calls draw different UUIDs", async () => {
    const ids = await runOnce({ id: async () => randomUUID() }, (cluster) =>
      Promise.all(Array.from({ length: 40 }, () => cluster.call("id"))),
    );
    expect(new Set(ids).size).toBe(40);
  });

  test.each([
    () => new Promise((resolve) => setTimeout(resolve, 5_000).unref()),
    () => sleep(5_000),
    () => promisify(setTimeout)(5_000),
    (context) => context.sleep("5s"),
    () => sleep(9_000, 0, { signal: AbortSignal.timeout(5_000) }).catch(() => {}),
  ])("a timer takes simulated time (%#)", async (wait) => {
    async function f(context) {
      const since = performance.now();
      await wait(context);
      return performance.now() - since;
    }
    expect(await resultOf(f)).toBeCloseTo(5_000, -1);
  });

  test("a date is an ordinary Date", async () => {
    class Deadline extends Date {}
    const f = async () => [new Date() instanceof Date, new Deadline(7) instanceof Deadline, new Date(7)];
    expect(await resultOf(f)).toStrictEqual([true, true, new Date(7)]);
    expect(await resultOf(async () => new Date(0).constructor === Date)).toBe(true);
  });

  test.each([
    ["an operation", ({ append }) => append([1], 8)],
    ["a timer", () => sleep(2_000)],
  ])("a loop of immediates can wait for %s", async (_, start) => {
    async function f(context) {
      let isDone = false;
      start(context).then(() => (isDone = true));
      while (!isDone) await new Promise(setImmediate);
      return "done";
    }
    expect(await resultOf(f)).toBe("done");
  });
});

describe("faults", () => {
  test.each([
    ["crash", 0],
    ["timeout", 1],
  ])("after a %s, finally runs %i times", async (kind, times) => {
    let ran = 0;
    async function f({ append }) {
      try {
        await append([1], 8);
      } finally {
        ran++;
      }
    }
    const records = await runOnce(
      { f },
      async (cluster) => {
        await expect(cluster.call("f")).rejects.toThrow(RequestError);
        return cluster.log(1).length;
      },
      { replay: `seed 1, ${kind} after f#1.1` },
    );
    await sleep(10);
    expect([ran, records]).toEqual([times, 1]);
  });

  test.each(["crash", "timeout"])("a %s before an operation keeps it from taking effect", async (kind) => {
    const body = async (cluster) => {
      await cluster.call("f").catch(() => {});
      await cluster.settle();
      return cluster.log(1);
    };
    expect(
      await runOnce({ f: ({ append }) => append([1], 8) }, body, { replay: `seed 1, ${kind} before f#1.1` }),
    ).toEqual([]);
  });

  test("the loser of a race does not delay the reply", async () => {
    const f = ({ append }) => Promise.race([append([1], 8), sleep(50, "timer")]);
    await runOnce(
      { f },
      async (cluster) => {
        const since = Date.now();
        expect(await cluster.call("f")).toBe("timer");
        expect(Date.now() - since).toBeLessThan(60);
      },
      { replay: "seed 1, stall after f#1.1" },
    );
  });

  test("a test injects a fault itself, and ends it", () =>
    runOnce({ f: ({ append }) => append([1], 8) }, async (cluster) => {
      cluster.inject({ crash: "gateway", at: "1ms" })();
      const heal = cluster.inject({ pause: "primary" });
      const call = cluster.call("f");
      await cluster.sleep("500ms");
      expect(cluster.log(1)).toEqual([]);
      heal();
      await call;
      expect(cluster.log(1)).toHaveLength(1);
    }));

  test("a duplicated call is tried only if the test asks for it", async () => {
    const checkWith = (options) =>
      checkEveryFault(
        { f: ({ append }) => append([1], 8) },
        async (cluster) => {
          await cluster.call("f").catch(() => {});
          await cluster.settle();
          expect(cluster.log(1).length).toBeLessThanOrEqual(1);
        },
        options,
      );
    await checkWith({ runs: 30 });
    const { faults, replay } = await failureOf(checkWith({ faults: ["duplicate"] }));
    expect(faults).toEqual(["duplicate"]);
    expect((await failureOf(checkWith({ replay }))).faults).toEqual(faults);
  });
});

describe("checkEveryFault", () => {
  const pay = workflow(async (flow, cents) => {
    await flow.write("debits", "a", cents);
    await flow.write("credits", "a", cents);
  });
  const balanced = (cents) => async (cluster) => {
    await cluster.call("pay", cents).catch(() => {});
    await cluster.settle();
    expect(cluster.table("credits")).toEqual(cluster.table("debits"));
  };

  test.each(["bokiflow", "beldi"])("a workflow on %s survives every single fault", async (library) => {
    const { operations, singleFaults, pairs, interleavings, nodeFailures } = await checkEveryFault(
      { pay },
      balanced(5),
      { library },
    );
    const long = await checkEveryFault({ pay }, balanced(5), { library, faults: ["long"] });
    // Each request has six other faults, some of which equal those of the previous request.
    expect(singleFaults.tried).toBe(singleFaults.total);
    expect((singleFaults.total - long.singleFaults.total) / operations).toSatisfy(
      (each) => each > 3 && each < 6,
    );
    expect(Math.min(pairs, interleavings, nodeFailures)).toBeGreaterThanOrEqual(3);
  });

  test("a failure keeps the assertion's values, and its replay fails in the same way", async () => {
    const { error, message, replay } = await failureOf(
      checkEveryFault({ pay }, balanced(5), { library: "unsafe" }),
    );
    expect(error).toMatchObject({ name: "AssertionError", actual: {}, expected: { a: 5 } });
    expect(message).toMatch(/crash after .*flow\.write\("debits", "a", 5\) +\(semantics\.test\.ts:\d+\)/);
    const replayed = await failureOf(runOnce({ pay }, balanced(5), { library: "unsafe", replay }));
    const traceOf = (text) => text.match(/^ +[\d.]+ ms .*/gm);
    expect(traceOf(replayed.message)).toEqual(traceOf(message));
  });

  test("as released, nothing finishes a crashed workflow", async () => {
    const { faults } = await failureOf(checkEveryFault({ pay }, balanced(5), { profile: "published" }));
    expect(faults).toEqual(["crash"]);
  });

  test("it says so if the budget cuts the single faults short", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    const coverage = await checkEveryFault({ pay }, balanced(5), { runs: 10 });
    expect(coverage).toMatchObject({ runs: 10, isComplete: false, singleFaults: { tried: 8 }, pairs: 0 });
    expect(warn.mock.calls).toEqual([[expect.stringContaining(`8 of ${coverage.singleFaults.total}`)]]);
    warn.mockRestore();
  });

  test("a budget for every crash, timeout and stall is complete, unless the test names more", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    const check = (options) => checkEveryFault({ pay }, balanced(5), options);
    const faults = ["crash", "timeout", "stall"];
    const { total } = (await check({ faults, runs: 1 })).singleFaults;
    const runs = total + 2;
    warn.mockClear();
    expect(await check({ runs })).toMatchObject({
      runs,
      isComplete: true,
      singleFaults: { tried: total, total },
    });
    expect(warn).toHaveBeenCalledOnce();
    expect((await check({ runs: runs - 1 })).isComplete).toBe(false);
    expect((await check({ runs, faults: [...faults, "long"] })).isComplete).toBe(false);
    await expect(check({ runs, strict: true })).rejects.toThrow("strict");
    warn.mockRestore();
  });

  test("fast-check shrinks the input of a failure", async () => {
    const property = fc.asyncProperty(fc.integer({ min: 0, max: 1_000 }), async (cents) => {
      await checkEveryFault({ pay }, balanced(cents), {
        library: cents > 41 ? "unsafe" : "bokiflow",
        runs: 4,
      });
    });
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    expect((await fc.check(property, { seed: 1, numRuns: 5 })).counterexample).toEqual([42]);
    warn.mockRestore();
  });

  test("the history of calls shows a stale read, unless the reader syncs first", async () => {
    const checkWith = (syncs) => {
      const write = async ({ append }, value) => void (await append([1], 8, value));
      async function read({ append, checkTail }) {
        if (syncs) await append([2], 8);
        return (await checkTail(1))?.record.value;
      }
      return runOnce({ write, read }, async (cluster) => {
        cluster.inject({ delay: { of: "sequencers", to: "engine-2", by: "5ms" } });
        for (const value of [1, 2]) {
          await cluster.call("write", value);
          await Promise.all([cluster.call("read"), cluster.call("read"), cluster.call("read")]);
        }
        return check(historyOf(cluster.history, MODELS.register), MODELS.register).verdict;
      });
    };
    expect(await checkWith(false)).toBe("violated");
    expect(await checkWith(true)).toBe("linearizable");
  });
});
