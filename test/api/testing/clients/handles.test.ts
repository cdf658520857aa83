/** The objects and promises that a fake gives to a function, and how the explanation shows them. */

// biome-ignore-all lint/suspicious/noThenProperty: these clients have lazy queries.

import { compileFunction } from "node:vm";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import { afterEach, describe, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

afterEach(() => void vi.restoreAllMocks());

const resultOf = (f) => runOnce({ f }, (cluster) => cluster.call("f"));
const warningsOf = () => vi.spyOn(console, "warn").mockImplementation(() => {}).mock.calls;

/** Calls `f` again after a failure, and requires one write. */
const writesOnce = (f, db, options = {}) =>
  checkEveryFault(
    { f },
    async (cluster) => {
      await cluster
        .call("f")
        .catch(() => cluster.call("f"))
        .catch(() => {});
      await cluster.settle();
      expect(db.rows.length, "repeated").toBeLessThan(2);
    },
    { faults: ["timeout"], strict: true, ...options },
  );

/** Checks that the search finds the repeated write, and that a write with a key passes. */
async function expectWrite(create, write) {
  const db = external("db", () => {
    const rows = [];
    const insert = (key) => void (key !== undefined && rows.includes(key) ? 0 : rows.push(key));
    return Object.assign(create(insert), { rows });
  });
  const { message } = await failureOf(writesOnce(async () => write(db, undefined), db));
  expect(message).toMatch(/repeated/);
  expect(await writesOnce(async () => write(db, "a"), db)).toMatchObject({ isComplete: true });
}

describe("a write gets faults", () => {
  test("in a model that extends a class of the fake", () =>
    expectWrite(
      (insert) => ({
        Model: class {
          async save() {
            insert(this.key());
          }
        },
      }),
      (db, key) =>
        new (class extends db.Model {
          key() {
            return key;
          }
        })().save(),
    ));

  test("in a batch of lazy queries, which the fake runs itself", () =>
    expectWrite(
      (insert) => ({
        create: (key) => ({ then: (done, fail) => Promise.resolve(insert(key)).then(done, fail) }),
        batch: async (queries) => Promise.all(queries),
      }),
      (db, key) => db.batch([db.create(key)]),
    ));

  test("after a wait for a promise in a property", () =>
    expectWrite(
      (insert) => {
        let open = () => {};
        return {
          ready: new Promise((resolve) => (open = resolve)),
          connect: async () => void setTimeout(open, 20),
          insert: async (key) => insert(key),
        };
      },
      async (db, key) => {
        await db.connect();
        await db.ready;
        await db.insert(key);
      },
    ));

  test("through the routes of an RPC client in a result", () =>
    expectWrite(
      (insert) => {
        const route = new Proxy(() => {}, {
          get: (_, key) => (typeof key === "symbol" || key === "then" ? undefined : route),
          apply: (_, __, [key]) => Promise.resolve(insert(key)),
        });
        return { login: async () => ({ user: 7, api: route }) };
      },
      async (db, key) => (await db.login()).api.orders.create(key),
    ));
});

test("a failed batch has no write of its lazy queries", async () => {
  const db = external("db", () => ({
    rows: [],
    create(key) {
      return { then: (done) => done(this.rows.push(key)) };
    },
    async batch(queries) {
      for (const query of queries) await query;
    },
  }));
  const lengths = new Set();
  await checkEveryFault(
    { f: async () => db.batch([db.create("a"), db.create("b")]) },
    async (cluster) => {
      await cluster.call("f").catch(() => {});
      await cluster.settle();
      expect(["", "ab"]).toContain(db.rows.join(""));
      lengths.add(db.rows.length);
    },
    { faults: ["timeout"], strict: true },
  );
  expect([...lengths].sort()).toEqual([0, 2]);
});

test("a promise that a function passes to a fake is not an unhandled rejection", async () => {
  const db = external("db", () => ({
    create: async () => Promise.reject(new Error("taken")),
    batch: async (queries) => Promise.all(queries),
  }));
  expect(await resultOf(() => db.batch([db.create()]).catch(({ message }) => message))).toBe("taken");
});

test("a function can wait for a promise in a result", async () => {
  const jobs = external("jobs", () => ({
    add: async () => ({ id: 7, finished: new Promise((resolve) => setTimeout(resolve, 20, "done")) }),
  }));
  async function f() {
    const job = await jobs.add();
    return [job.id, await job.finished];
  }
  expect(await resultOf(f)).toEqual([7, "done"]);
});

test.each([
  ["a collection", (message) => message.queue.open.delete(message), { open: 1, acks: 0 }],
  ["a field", (message) => message.queue.acks++, { open: 2, acks: 1 }],
])("a synchronous method of a result changes %s of the fake, and not of a copy", async (_, ack, expected) => {
  class Message {
    constructor(queue) {
      this.queue = queue;
    }
    ack() {
      ack(this);
    }
  }
  const queue = external("queue", () => ({
    open: new Set(),
    acks: 0,
    take() {
      const message = new Message(this);
      this.open.add(message);
      return Promise.resolve(message);
    },
  }));
  await resultOf(async () => [await queue.take(), (await queue.take()).ack()].length);
  expect({ open: queue.open.size, acks: queue.acks }).toEqual(expected);
});

test("a row that refers to its client is a copy until a method uses that client", async () => {
  const db = external("db", () => ({
    row: undefined,
    find() {
      this.row ??= {
        db: this,
        name: "old",
        label() {
          return this.name;
        },
      };
      return Promise.resolve(this.row);
    },
  }));
  const f = async () => Object.assign(await db.find(), { name: "new" }).label();
  expect([await resultOf(f), db.row.name]).toEqual(["new", "old"]);
});

test("a synchronous method stays so after an asynchronous one of the same name", async () => {
  const record = { get: (field) => `the ${field}`, async save() {} };
  const db = external("db", () => ({ get: () => ({ get: () => Promise.resolve(record) }) }));
  expect(await resultOf(async () => `${(await db.get("users").get(7)).get("name")}`)).toBe("the name");
});

describe("an asynchronous call through an error", () => {
  const failing = (fields) =>
    external("api", () => ({ send: async () => Promise.reject(Object.assign(new Error("busy"), fields())) }));
  const check = (f) =>
    checkEveryFault(
      { f },
      (cluster) =>
        cluster
          .call("f")
          .catch(() => {})
          .then(() => cluster.settle()),
      {
        faults: "all",
        strict: true,
        runs: 30,
      },
    );

  test.each([
    ["field", () => ({ request: { async retry() {} } }), (error) => error.request.retry()],
    ["method", () => ({ async retry() {} }), (error) => error.retry()],
  ])("gets a warning for a %s, which is never an error", async (_, fields, retry) => {
    const [warnings, api] = [warningsOf(), failing(fields)];
    await check(() => api.send().catch((error) => error.message === "busy" && retry(error)));
    expect(warnings.flat()).toContain(
      "A call of retry(...) gets no faults, because it goes through an error of api.send(...).",
    );
  });

  test("leaves a function in a field as it is", async () => {
    const api = failing(() => ({ config: { adapter: resultOf } }));
    expect(await resultOf(() => api.send().catch(({ config }) => config.adapter === resultOf))).toBe(true);
  });

  test("gets none if it only reads a response", async () => {
    const [warnings, api] = [warningsOf(), failing(() => ({ response: Response.json({ code: 7 }) }))];
    await check(() => api.send().catch((error) => error.response?.json()));
    expect(warnings.flat().join()).not.toMatch(/gets no faults/);
  });
});

describe("the explanation", () => {
  let queries = 0;
  const db = external("db", () => {
    const client = { secret: "inner", async run() {} };
    client.self = client;
    return { raw: (text) => ({ text, id: queries++, client, async run() {} }), async run() {} };
  });

  test("shows the data of a handle without its client, and ends a cycle", async () => {
    const cycle = { name: "a" };
    cycle.self = cycle;
    const f = async () => db.run(db.raw("now()"), cycle).then(() => Promise.reject(new Error("shown")));
    const { message } = await failureOf(resultOf(f));
    expect(message).toMatch(/db\.run\(\{ text: "now\(\)", id: \d+ \}, \{ name: "a", self: \.\.\. \}\)/);
  });

  test("compares two runs without the fields of handles, but with other data", async () => {
    const check = (f) => checkEveryFault({ f }, (cluster) => cluster.call("f"), { faults: [] });
    expect(await check(async () => db.run(db.raw("now()")))).toMatchObject({ isComplete: true });
    await expect(check(async () => db.run(db.raw("now()"), queries))).rejects.toThrow(/differ/);
  });
});

describe("a late request on a closed handle", () => {
  function open() {
    let buffer = [];
    return {
      async append(text) {
        buffer.push(text);
      },
      async close() {
        buffer = null;
      },
    };
  }
  const inLibrary = compileFunction(`return ${open}`, [], { filename: "/app/node_modules/files/index.js" })();

  function search(openFile, use) {
    const disk = external("disk", () => ({ open: async () => openFile() }));
    const f = async () => await use(await disk.open());
    const body = (cluster) => Promise.allSettled([cluster.call("f")]).then(() => cluster.settle());
    return checkEveryFault({ f }, body, { faults: ["late"] });
  }
  const append = (file) => file.append("a").finally(() => file.close());

  test("may get any error from a library", async () => {
    expect(await search(inLibrary, append)).toMatchObject({ singleFaults: { tried: 3 } });
  });

  test("still shows a mistake of a hand-written fake", () =>
    expect(search(open, append)).rejects.toThrow("Cannot read properties of null"));

  test("does not excuse a function that uses a handle after closing it", () =>
    expect(search(inLibrary, (file) => file.close().then(() => file.append("a")))).rejects.toThrow(
      "Cannot read properties of null",
    ));
});

describe("a lazy query that extends Promise, as in postgres.js", () => {
  class Query extends Promise {
    static [Symbol.species] = Promise;
    constructor(rows, strings, given) {
      const resolvers = [];
      super((resolve) => resolvers.push(resolve));
      Object.assign(this, { rows, strings, given, resolve: resolvers[0] });
    }
    text() {
      return String.raw(
        { raw: this.strings },
        ...this.given.map((each) => (each instanceof Query ? each.text() : "?")),
      );
    }
    then(...handlers) {
      this.rows.push(this.text());
      this.resolve(this.text());
      return super.then(...handlers);
    }
  }
  const sqlOf = () =>
    external("sql", () => {
      const rows = [];
      return Object.assign((strings, ...given) => new Query(rows, strings, given), { rows });
    });

  test("runs once with its fragment, and gets faults without a warning", async () => {
    const [warnings, sql] = [warningsOf(), sqlOf()];
    const f = async () => await sql`insert ${sql`values (${1})`}`;
    expect([await resultOf(f), sql.rows.length]).toEqual(["insert values (?)", 1]);
    await checkEveryFault({ f }, (cluster) => cluster.call("f"), { faults: [] });
    await expect(writesOnce(f, sql)).rejects.toThrow("repeated");
    expect(warnings).toEqual([]);
  });

  test("still needs an await if it has a fragment", async () => {
    const sql = sqlOf();
    await expect(resultOf(async () => void sql`insert ${sql`values`}`)).rejects.toThrow(
      "never awaits sql(...)",
    );
  });
});

test("a subclass of Promise that starts immediately can be an unhandled rejection", async () => {
  class Traced extends Promise {
    then(...handlers) {
      return super.then(...handlers);
    }
  }
  const db = external("db", () => ({ put: () => Traced.resolve() }));
  async function f({ sleep }) {
    const put = db.put();
    await sleep("1s");
    await put;
  }
  const body = (cluster) => cluster.call("f").catch(() => {});
  await expect(checkEveryFault({ f }, body)).rejects.toThrow("unhandled rejection");
});
