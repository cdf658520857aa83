/** Callbacks and a client's methods have the values of `AsyncLocalStorage` that they have in plain Node.js, or get a warning. */

import { AsyncLocalStorage } from "node:async_hooks";
import { isDeepStrictEqual } from "node:util";
import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { wait } from "./event-ways.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const [ofFake, ofCaller] = [new AsyncLocalStorage(), new AsyncLocalStorage()];
const resultOf = (f) => runOnce({ f }, (cluster) => cluster.call("f"));

const createOrm = () => ({
  async atomic(name, delay, body) {
    if (delay > 0) await wait(delay);
    return ofFake.run(name, body);
  },
  query: async () => ofFake.getStore(),
  tenant: async () => ofCaller.getStore(),
  lateTenant: () => wait(1).then(() => ofCaller.getStore()),
  serve: async () => ofCaller.run("server", () => wait(1).then(() => ofCaller.getStore())),
  current: () => ofFake.getStore(),
  get transaction() {
    return ofFake.getStore();
  },
});

const READS = {
  operation: (orm) => orm.query(),
  method: (orm) => orm.current(),
  getter: (orm) => orm.transaction,
  storage: () => ofFake.getStore(),
  caller: () => ofCaller.getStore(),
};

/** These methods use the storage in which functions set values. */
const CLIENT_READS = {
  tenant: (orm) => orm.tenant(),
  "late tenant": (orm) => orm.lateTenant(),
  "own value": (orm) => orm.serve(),
};

const programsWith = (reads, maxDepth) =>
  fc.letrec((tie) => ({
    steps: fc.array(
      fc.oneof(
        { maxDepth },
        fc.record({ read: fc.constantFrom(...Object.keys(reads)) }),
        fc.record({
          enter: fc.constantFrom("transaction", "plain transaction", "caller"),
          name: fc.nat(9),
          delay: fc.nat(2),
          steps: tie("steps"),
        }),
      ),
      { minLength: 1, maxLength: 3 },
    ),
  })).steps;

async function perform(orm, steps) {
  const seen = [];
  for (const { read, enter, name, delay, steps: inner } of steps) {
    const plain = () => perform(orm, inner);
    if (read) seen.push((await { ...READS, ...CLIENT_READS }[read](orm)) ?? null);
    else if (enter === "caller") seen.push(await ofCaller.run(name, plain));
    else
      seen.push(await orm.atomic(name, delay, enter === "transaction" ? async () => await plain() : plain));
  }
  return seen;
}

test("nested and concurrent transactions read the same values as in plain Node.js", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(fc.array(programsWith(READS, 3), { minLength: 1, maxLength: 2 }), async (branches) => {
      const orm = external("orm", createOrm);
      const run = (client) => Promise.all(branches.map((steps) => perform(client, steps)));
      expect(await resultOf(() => run(orm))).toEqual(await run(createOrm()));
    }),
    { seed: 1, numRuns: Number(process.env.CONTEXT_RUNS ?? 40) },
  ),
);

test(
  "a method sees its caller's values with sharesAsyncContext, and otherwise warns if that matters",
  { timeout: 0 },
  () =>
    fc.assert(
      fc.asyncProperty(
        fc.array(programsWith({ ...CLIENT_READS, operation: READS.operation }, 2), {
          minLength: 1,
          maxLength: 2,
        }),
        fc.constantFrom(true, false, undefined, undefined),
        async (branches, sharesAsyncContext) => {
          console.warn.mockClear();
          const orm = external("orm", createOrm, { sharesAsyncContext });
          const run = (client) => Promise.all(branches.map((steps) => perform(client, steps)));
          const isAsInNode = isDeepStrictEqual(await resultOf(() => run(orm)), await run(createOrm()));
          if (sharesAsyncContext) expect(isAsInNode).toBe(true);
          const warns = !isAsInNode && sharesAsyncContext === undefined;
          expect(console.warn.mock.calls).toEqual(warns ? [[expect.stringMatching(/^orm\.\w*enant\(/)]] : []);
        },
      ),
      { seed: 1, numRuns: Number(process.env.CONTEXT_RUNS ?? 40) },
    ),
);

/** `insert` joins the transaction whose connection it finds in its caller's context. */
const createDatabase = () => {
  const rows = [];
  return {
    rows,
    async begin() {
      const added = [];
      return { insert: async (row) => void added.push(row), commit: async () => void rows.push(...added) };
    },
    async insert(row) {
      await (ofCaller.getStore()?.insert(row) ?? rows.push(row));
    },
  };
};

function checkTransaction(options) {
  const db = external("db", createDatabase, options);
  async function f() {
    const connection = await db.begin();
    await ofCaller.run(connection, () => db.insert(1).then(() => db.insert(2)));
    await connection.commit();
  }
  async function body(cluster) {
    await cluster.call("f").catch(() => {});
    await cluster.settle();
    expect(db.rows.join("")).toMatch(/^(12)*$/);
  }
  return checkEveryFault({ f }, body, { faults: "all", strict: true });
}

test("a transaction that a client finds in its caller's context is atomic", async () => {
  await checkTransaction({ sharesAsyncContext: true });
  expect(console.warn).not.toHaveBeenCalled();
});

test("a failure names the option if a method has missed its caller's value", async () => {
  const { getStore } = AsyncLocalStorage.prototype;
  await expect(checkTransaction()).rejects.toThrow(/db\.insert.* \{ sharesAsyncContext: true \}/);
  expect(AsyncLocalStorage.prototype.getStore).toBe(getStore);
});

test("a value from outside the test causes no warning", async () => {
  const orm = external("orm", createOrm);
  expect(await ofCaller.run("suite", () => resultOf(() => orm.tenant()))).toBe("suite");
  expect(console.warn).not.toHaveBeenCalled();
});

test("a server that sets its own value causes no warning", async () => {
  const orm = external("orm", createOrm);
  expect(await resultOf(() => ofCaller.run("ann", () => orm.serve()))).toBe("server");
  expect(console.warn).not.toHaveBeenCalled();
});

test("a workflow's steps and transactions have their caller's values", async () => {
  const orm = external("orm", createOrm, { sharesAsyncContext: true });
  const read = (flow) => flow.step(async () => [ofCaller.getStore(), await orm.tenant()].join());
  const f = workflow(async (flow) => [
    ...(await Promise.all(["ann", "bob"].map((name) => ofCaller.run(name, () => read(flow))))),
    await ofCaller.run("eve", () => flow.transaction(async () => await read(flow))),
    await read(flow),
  ]);
  expect(await resultOf(f)).toEqual(["ann,ann", "bob,bob", "eve,eve", ","]);
});

test("sharesAsyncContext must be true or false", () => {
  expect(() => external("orm", createOrm, { sharesAsyncContext: "yes" })).toThrow("must be true or false");
});

test("a callback keeps its caller's values if a queue invokes it for another call", async () => {
  const lock = external("lock", () => {
    const waiting = [];
    return {
      async atomic(body) {
        const result = new Promise((resolve) => waiting.push(async () => resolve(await body())));
        if (waiting.length === 2) for (const each of waiting) await each();
        return result;
      },
    };
  });
  const read = () => ofCaller.getStore();
  const f = () =>
    Promise.all(["ann", "bob"].map((name) => ofCaller.run(name, () => lock.atomic(async () => read()))));
  expect(await resultOf(f)).toEqual(["ann", "bob"]);
});

test("by default, a method without an async callback does not see its caller's values", async () => {
  const server = external("server", () => ({ tenant: async (map) => map(ofCaller.getStore() ?? "none") }));
  expect(await resultOf(() => ofCaller.run("ann", () => server.tenant((name) => name)))).toBe("none");
});

test("a callback in a workflow's step still belongs to that step", async () => {
  const orm = external("orm", createOrm);
  const f = workflow((flow) =>
    flow.step(() => orm.atomic("tx", 0, async () => await flow.step(async () => 1))),
  );
  await expect(resultOf(f)).rejects.toThrow(/step/);
});

test("a crash rolls back the writes of synchronous methods in a transaction", async () => {
  const orm = external("orm", () => ({
    rows: [],
    async atomic(body) {
      const added = [];
      await ofFake.run(added, body);
      this.rows.push(...added);
    },
    persist(row) {
      (ofFake.getStore() ?? this.rows).push(row);
    },
    async flush() {},
  }));
  const f = () =>
    orm.atomic(async () => {
      orm.persist(1);
      await orm.flush();
      orm.persist(2);
    });
  await checkEveryFault({ f }, async (cluster) => {
    await cluster.call("f").catch(() => {});
    await cluster.settle();
    expect([[], [1, 2]]).toContainEqual([...orm.rows]);
  });
});
