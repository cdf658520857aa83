/** One method may return a promise for some arguments and a synchronous result for others, as Level's `batch` does. */

import { inspect } from "node:util";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

function createDb() {
  const rows = [];
  const write = (items) => Promise.resolve().then(() => rows.push(...items));
  function builder(items = []) {
    return { put: (item) => builder([...items, item]), write: async () => write(items) };
  }
  function query(items = []) {
    return {
      where: (item) => query([...items, item]),
      // biome-ignore lint/suspicious/noThenProperty: a query builder runs when it is awaited.
      then: (...next) => write(items).then(...next),
    };
  }
  return {
    rows,
    batch(input, options) {
      if (input === undefined || input === "chained" || options?.chained) return builder();
      if (input === "query") return query();
      if (input === null) return { count: rows.length };
      if (typeof input === "number") return void rows.push(`option ${input}`);
      return write([input].flat());
    },
  };
}

const batchWith = (db, chained) => db.batch(["helper"], { chained });
const batchOf = (db, ...given) => db.batch(...given);

/** Each use, with the number of its requests. */
const USES = {
  list: [(db) => db.batch(["a", "b"]), 1],
  text: [(db) => db.batch("c"), 1],
  builder: [(db) => db.batch().put("d").put("e").write(), 1],
  named: [(db) => db.batch("chained").put("f").write(), 1],
  query: [(db) => db.batch("query").where("g"), 1],
  oneLine: [(db) => db.batch("m").then(() => db.batch("chained").put("n").write()), 2],
  getter: [(db) => db.batch(null).count, 0],
  setter: [(db) => void db.batch(5), 0],
  flagOff: [(db) => batchWith(db, false), 1],
  flagOn: [(db) => batchWith(db, true).put("h").write(), 1],
  passedList: [(db) => batchOf(db, ["i"]), 1],
  passedNothing: [(db) => batchOf(db).put("j").write(), 1],
  caught: [
    (db) => {
      try {
        return db.batch().put("k").write();
      } catch {
        throw new Error("the batch is invalid");
      }
    },
    1,
  ],
};

const programs = fc.array(fc.constantFrom(...Object.keys(USES)), { minLength: 1, maxLength: 6 });
const numRuns = Number(process.env.OVERLOAD_RUNS ?? 100);

async function execute(db, program) {
  const results = [];
  for (const use of program) results.push((await USES[use][0](db)) ?? null);
  return results;
}

test("overloads act as without a simulation, and each request is an operation", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async (uses) => {
      const program = [...uses, "list"];
      const [db, plain] = [external("db", createDb), createDb()];
      const expected = [await execute(plain, program), plain.rows];
      const f = () => execute(db, program);
      const body = async (cluster) => expect([await cluster.call("f"), db.rows]).toEqual(expected);
      await runOnce({ f }, body);
      const { operations } = await checkEveryFault({ f }, body, { faults: [], runs: 2 });
      expect(operations).toBe(program.reduce((sum, use) => sum + USES[use][1], 0));
      expect(console.warn.mock.calls).toEqual([]);
    }),
    { numRuns },
  ),
);

test("a search finds a lost write after any overloads, and its replay fails alike", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, fc.constantFrom("crash", "timeout"), async (program, fault) => {
      const db = external("db", createDb);
      async function f() {
        await execute(db, program);
        await db.batch(["debit"]);
        await db.batch().put("credit").write();
        db.batch(1);
      }
      async function body(cluster) {
        await cluster.call("f").catch(() => {});
        await cluster.settle();
        expect(db.rows.includes("credit"), "credited").toBe(db.rows.includes("debit"));
      }
      const failureWith = (options) => checkEveryFault({ f }, body, options).catch(({ message }) => message);
      const found = await failureWith({ faults: [fault] });
      expect(found).toMatch(/^credited: expected false/);
      const replayed = await failureWith({ replay: /replay: "(.+?)"/.exec(found)[1] });
      const traceOf = (message) => String(message).match(/^ +[\d.]+ ms .*/gm);
      expect(traceOf(replayed)).toEqual(traceOf(found));
    }),
    { numRuns: numRuns / 2 },
  ),
);

test("an overload that only a fault reaches works too", async () => {
  const db = external("db", createDb);
  const f = () => db.batch(["a"]).catch(() => db.batch().put("a").write());
  const body = (cluster) => cluster.call("f").catch(() => {});
  expect(await checkEveryFault({ f }, body, { faults: ["timeout"] })).toMatchObject({ isComplete: true });
});

test("the replay of a test without a synchronous overload does not mention one", async () => {
  const db = external("db", createDb);
  const f = () => db.batch(["a"]).catch(async () => void db.batch("b"));
  const search = checkEveryFault({ f }, (cluster) => cluster.call("f"), { faults: ["timeout"] });
  await expect(search).rejects.toThrow(/never awaits db\.batch.*replay: "seed 1, v3, timeout/s);
});

test("a passing test gets no further run", async () => {
  const db = external("db", createDb);
  const f = vi.fn(async () => {
    const later = [db.batch(null), db.batch(["a"])];
    await db.batch(["b"]);
    await Promise.all(later);
  });
  const body = (cluster) => cluster.call("f").catch(() => {});
  const { runs } = await checkEveryFault({ f: () => f() }, body, { faults: ["crash"] });
  // One run learns that `batch` returns a promise.
  expect(f).toHaveBeenCalledTimes(runs + 1);
});

test("a forgotten `await` of an overloaded method still fails", async () => {
  const db = external("db", createDb);
  async function f() {
    await db.batch().put("a").write();
    db.batch(["b"]);
  }
  await expect(runOnce({ f }, (cluster) => cluster.call("f"))).rejects.toThrow("never awaits db.batch(...)");
});

function createCache() {
  const keys = new Set();
  return { get: (key) => (keys.has(key) ? { key } : Promise.resolve(keys.add(key))), async put() {} };
}

test.each([
  ["a cache that answers a hit immediately", createCache, ["a"]],
  [
    "a mock that has only one promise",
    () => ({ get: vi.fn().mockResolvedValueOnce(1) }),
    ["a", { again: true }],
  ],
])("a forgotten `await` is no overload for %s", async (_, create, given) => {
  const cache = external("cache", create);
  async function f() {
    await cache.get("a");
    return cache.get(...given).key;
  }
  await expect(runOnce({ f }, (cluster) => cluster.call("f"))).rejects.toThrow("never awaits cache.get(...)");
});

test("a `runOnce` that passes gets no further run", async () => {
  const db = external("db", createDb);
  const f = vi.fn(async () => {
    db.batch(5);
    await db.batch(["a"]);
    throw new Error("declined");
  });
  await runOnce({ f: () => f() }, (cluster) => expect(cluster.call("f")).rejects.toThrow("declined"));
  expect(f).toHaveBeenCalledTimes(2);
});

test("a builder works although another line awaits the same call", async () => {
  const db = external("db", createDb);
  async function f() {
    await db.batch(["a"]);
    await (await db.batch()).put("b").write();
    return db.batch().put("c").write();
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe(3);
});

test("a search and a replay that skip the `await` of a cache hit get no further run", async () => {
  const cache = external("cache", createCache);
  const f = vi.fn(async () => {
    await cache.get("a");
    const hit = cache.get("a", 1);
    inspect(hit);
    await cache.put();
    await cache.put();
    throw new Error("declined");
  });
  const body = (cluster) => cluster.call("f").catch(() => {});
  await checkEveryFault({ f: () => f() }, body, { faults: [], runs: 2 });
  expect(f).toHaveBeenCalledTimes(3);
  await runOnce({ f: () => f() }, body, { replay: "seed 1, v3, crash after f#1.4" });
  expect(f).toHaveBeenCalledTimes(5);
});

test("a replay that stops a function before its `await` gets no further run", async () => {
  const db = external("db", createDb);
  const f = vi.fn(async () => {
    const written = db.batch(["a"]);
    await db.batch(["b"]);
    await written;
  });
  const body = (cluster) => cluster.call("f").catch(() => {});
  await checkEveryFault({ f: () => f() }, body, { replay: "seed 1, v3, crash before f#1.1" });
  expect(f).toHaveBeenCalledTimes(2);
});

test("a call that a function awaits later stays an operation, even if a crash comes first", async () => {
  const db = external("db", createDb);
  async function f() {
    const counted = db.batch(null);
    await db.batch(["debit"]);
    await db.batch(["credit"]);
    await counted;
  }
  async function body(cluster) {
    await cluster.call("f").catch(() => {});
    await cluster.settle();
    expect(db.rows).not.toEqual(["debit"]);
  }
  const search = checkEveryFault({ f }, body, { faults: ["crash"] });
  const { message } = await search.catch((error) => error);
  expect(message).toContain("db.batch(null)");
  expect(message).not.toContain("overloads,");
  const replay = /replay: "(.+?)"/.exec(message)[1];
  await expect(checkEveryFault({ f }, body, { replay })).rejects.toThrow("db.batch(null)");
});
