/** A fake's own object can reach a function without a stand-in. Its asynchronous calls are no operations, and get warnings. */

import { EventEmitter } from "node:events";
import { compileFunction } from "node:vm";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { produce } from "immer";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { wait } from "./event-ways.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const numRuns = Number(process.env.ESCAPE_RUNS ?? 400);
const warnings = () => console.warn.mock.calls.flat();
const subjects = () => warnings().map((text) => text.split(" gets no faults")[0]);
const tolerant = (cluster) => cluster.call("f").catch(() => {});

class Account {
  #record;
  constructor(record) {
    this.#record = record;
  }
  async charge() {
    await this.save(this.#record());
  }
  async save() {}
  label() {
    return "account";
  }
}

/** Each makes an object whose `charge` calls `record`. */
const SHAPES = {
  literal: (record) => ({ charge: async () => record(), label: () => "literal" }),
  promises: (record) => ({ charge: () => Promise.resolve(record()), label: () => "promises" }),
  class: (record) => new Account(record),
  subclass: (record) => new (class extends Account {})(record),
};

/** Each puts that object into the one that escapes, and takes it out again. */
const PATHS = {
  itself: [(account) => account, (held) => held],
  field: [(account) => ({ id: 1, account }), (held) => held.account],
  list: [(account) => ({ accounts: [account] }), (held) => held.accounts[0]],
  map: [(account) => ({ accounts: new Map([[1, account]]) }), (held) => held.accounts.get(1)],
  getter: [
    (account) => ({
      get ref() {
        return account;
      },
    }),
    (held) => held.ref,
  ],
  chain: [(account) => ({ db: () => ({ table: () => account }) }), (held) => held.db().table()],
};

const SYMBOL = Symbol("client");

async function collect(iterate) {
  const started = [];
  await iterate(started);
  await Promise.all(started);
}

/** Each has members for a fake that holds an object, and the code with which a function passes that object to `use`. */
const ROUTES = {
  "callback with done": [
    (held) => ({ run: (callback) => new Promise((done) => void callback(held, done)) }),
    (api, use) => api.run((held, done) => void use(held).then(done, done)),
  ],
  "callback that starts work": [
    (held) => ({ run: async (callback) => callback(held) }),
    async (api, use) => {
      await api.run((held) => void use(held).catch(() => {}));
      await wait(20);
    },
  ],
  "callback that keeps its argument": [
    (held) => ({ run: async (callback) => callback(held) }),
    async (api, use) => {
      const kept = [];
      await api.run((held) => void kept.push(held));
      await use(kept[0]);
    },
  ],
  "callback that returns a list": [
    (held) => ({ run: async (callback) => void (await Promise.all(callback(held))) }),
    (api, use) => api.run((held) => [use(held)]),
  ],
  generator: [
    (held) => ({
      async run(callback) {
        for await (const _ of callback(held));
      },
    }),
    (api, use) =>
      api.run(function* (held) {
        yield use(held);
      }),
  ],
  "this of a callback": [
    (held) => ({ run: async (callback) => await callback.call(held) }),
    (api, use) =>
      api.run(async function () {
        await use(this);
      }),
  ],
  "this of a synchronous callback": [
    (held) => ({ run: async (callback) => void callback.call(held) }),
    (api, use) =>
      collect((started) =>
        api.run(function () {
          started.push(use(this));
        }),
      ),
  ],
  "async callback": [
    (held) => ({ run: async (callback) => await callback(held) }),
    (api, use) => api.run(async (held) => await use(held)),
  ],
  "method of an argument": [
    (held) => ({ run: async (job) => await job.perform(held) }),
    (api, use) =>
      api.run(
        new (class {
          async perform(held) {
            await use(held);
          }
        })(),
      ),
  ],
  forEach: [
    (held) => ({ forEach: (callback) => [held].forEach(callback) }),
    (api, use) => collect((started) => api.forEach((held) => void started.push(use(held)))),
  ],
  "forEach of a result": [
    (held) => ({ find: async () => ({ forEach: (callback) => [held].forEach(callback) }) }),
    (api, use) =>
      collect(async (started) => (await api.find()).forEach((held) => void started.push(use(held)))),
  ],
  "synchronous visitor": [
    (held) => ({ visit: (callback) => void callback(held) }),
    (api, use) => collect((started) => api.visit((held) => void started.push(use(held)))),
  ],
  "Node-style callback": [
    (held) => ({ connect: (...given) => void given.at(-1)(null, held) }),
    async (api, use) => use(await new Promise((resolve) => api.connect((_error, held) => resolve(held)))),
  ],
  "stored promise": [(held) => ({ ready: Promise.resolve(held) }), async (api, use) => use(await api.ready)],
  "promise in a result": [
    (held) => ({ open: async () => ({ clients: [Promise.resolve(held)] }) }),
    async (api, use) => use((await Promise.all((await api.open()).clients))[0]),
  ],
  "synchronous generator": [
    (held) => ({
      *all() {
        yield held;
      },
    }),
    (api, use) => use([...api.all()][0]),
  ],
  "iterable fake": [(held) => ({ [Symbol.iterator]: () => [held].values() }), (api, use) => use([...api][0])],
  "iterable result": [
    (held) => ({ all: async () => ({ [Symbol.iterator]: () => new Set([held]).values() }) }),
    async (api, use) => use([...(await api.all())][0]),
  ],
  "weak reference": [(held) => ({ cached: new WeakRef(held), held }), (api, use) => use(api.cached.deref())],
  symbol: [(held) => ({ [SYMBOL]: held }), (api, use) => use(api[SYMBOL])],
  "filled argument": [
    (held) => ({ attach: (request) => void (request.held = held) }),
    (api, use) => {
      const request = {};
      api.attach(request);
      return use(request.held);
    },
  ],
  "synchronous error": [
    (held) => ({
      open() {
        throw Object.assign(new Error("already open"), { held });
      },
    }),
    (api, use) => new Promise(() => api.open()).catch((error) => use(error.held)),
  ],
};

const keyOf = (object) => fc.constantFrom(...Object.keys(object));
const programs = fc.record({
  route: keyOf(ROUTES),
  shape: keyOf(SHAPES),
  path: keyOf(PATHS),
  use: fc.constantFrom("charge", "charge", "label", "own instance"),
  isLate: fc.boolean(),
});

test("a warning names exactly the calls that reach a fake without being operations", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ route, shape, path, use, isLate }) => {
      console.warn.mockClear();
      const [[membersFor, pass], [put, take]] = [ROUTES[route], PATHS[path]];
      let calledAt = 0;
      let arrivals = [];
      const record = () => void arrivals.push(Date.now());
      const api = external("api", () => ({ async ping() {}, ...membersFor(put(SHAPES[shape](record))) }));
      async function useHeld(held) {
        if (isLate) await null;
        const account = take(held);
        calledAt = Date.now();
        if (use === "label") account.label();
        else await (use === "charge" ? account : SHAPES[shape](() => {})).charge();
      }
      async function f() {
        await api.ping();
        await pass(api, useHeld);
      }
      async function body(cluster) {
        arrivals = [];
        await cluster.call("f");
        expect(arrivals).toHaveLength(use === "charge" ? 1 : 0);
      }
      await checkEveryFault({ f }, body, { faults: [], runs: 2, strict: true });
      // An operation takes time to reach its fake.
      const isDirect = arrivals[0] === calledAt;
      const work = isDirect && /forEach|visitor/.test(route) ? [expect.stringMatching(/^The work that/)] : [];
      expect(subjects(), warnings().join("\n")).toEqual(isDirect ? ["A call of charge(...)", ...work] : []);
    }),
    { seed: 1, numRuns },
  ),
);

const withRows = () =>
  external("db", () => {
    const rows = [1, 2].map((id) => ({ id, async remove() {} }));
    return { async remove() {}, forEach: (callback) => rows.forEach(callback) };
  });

test("operations in a callback are not the work of its synchronous method", async () => {
  const db = withRows();
  const remove = async ({ id }) => await db.remove(id);
  const f = () => collect((started) => db.forEach((row) => void started.push(remove(row))));
  const body = (cluster) => tolerant(cluster).then(() => cluster.settle());
  expect(await checkEveryFault({ f }, body, { faults: "all", strict: true })).toMatchObject({
    operations: 2,
  });
  expect(warnings()).toEqual([]);
});

test.each([
  ["a frozen object", () => Object.freeze({ remove: () => Promise.resolve() })],
  ["a proxy", () => new Proxy({}, { get: () => async () => {} })],
])("a synchronous method keeps its warning if its callback gets %s in a list", async (_, create) => {
  const db = external("db", () => ({ async ping() {}, forEach: (callback) => void callback([create()]) }));
  const f = () => db.ping().then(() => db.forEach(([row]) => void row.remove()));
  await checkEveryFault({ f }, tolerant, { faults: [], runs: 2 });
  expect(subjects()).toEqual(["The work that db.forEach(...) starts"]);
});

test.each([
  ["a frozen object", Object.freeze({ async charge() {} }), "Any call of charge(...)"],
  ["an async function", async function charge() {}, "Any call of charge(...)"],
  ["a proxy", new Proxy({}, {}), "Any call through a proxy"],
])("%s cannot be watched, so awaiting it causes a warning", async (_, client, subject) => {
  const api = external("api", () => ({ async ping() {}, ready: Promise.resolve(client) }));
  const f = async () => (await api.ready) && api.ping();
  await checkEveryFault({ f }, tolerant, { faults: [], runs: 2 });
  expect(subjects()).toEqual([subject]);
});

test("a proxy that a method of such an object returns is watched", async () => {
  const routes = () => new Proxy({}, { get: (_, key) => (key === "charge" ? async () => {} : undefined) });
  const api = external("api", () => ({ async ping() {}, ready: Promise.resolve({ routes }) }));
  const f = async () => (await api.ready).routes().charge().then(api.ping);
  await checkEveryFault({ f }, tolerant, { faults: [], runs: 2 });
  expect(subjects()).toEqual(["A call of charge(...)"]);
});

test("a callable client that a callback gets is named once", async () => {
  const db = external("db", () => {
    // biome-ignore lint/suspicious/noThenProperty: A query builder has this method.
    const knex = () => ({ where: () => knex(), then: (resolve) => resolve([]) });
    return {
      transaction: (callback) => new Promise((commit) => void callback(Object.assign(knex, { commit }))),
    };
  });
  const f = () => db.transaction((trx) => void trx("orders").where().then(trx.commit));
  await checkEveryFault({ f }, tolerant, { faults: [], runs: 2 });
  expect(subjects()).toEqual(["A call of knex(...)"]);
});

test("the warning is never an error", async () => {
  const api = external("api", () => ({ async pay() {}, ready: Promise.resolve({ async refund() {} }) }));
  const f = () => api.pay().finally(async () => (await api.ready).refund());
  await checkEveryFault({ f }, (cluster) => tolerant(cluster).then(() => cluster.settle()), {
    faults: "all",
    strict: true,
  });
  expect(subjects()).toEqual(["A call of refund(...)"]);
});

test("watching hides no failure that depends on a method's identity", async () => {
  async function hook() {}
  const api = external("api", () => ({ async ping() {}, ready: Promise.resolve({ hook }) }));
  const f = () => api.ping().catch(async () => (await api.ready).hook === hook);
  const body = async (cluster) => expect(await cluster.call("f"), "same hook").not.toBe(true);
  await expect(checkEveryFault({ f }, body, { faults: ["timeout"] })).rejects.toThrow("same hook");
});

test("the calls of the body, of the fake and of a library's command get no warning", async () => {
  const Command = compileFunction("return class { async run(server) { await server.charge(); } }", [], {
    filename: "/app/node_modules/sdk/index.js",
  })();
  const api = external("api", () => ({
    ready: Promise.resolve({ async charge() {} }),
    async send(command) {
      await command.run(await this.ready);
      await (await this.ready).charge();
    },
  }));
  const f = async () => (await api.ready) && api.send(new Command());
  await checkEveryFault({ f }, (cluster) => tolerant(cluster).then(async () => (await api.ready).charge()), {
    faults: [],
  });
  expect(warnings()).toEqual([]);
});

test("a callback that gets its function's own object back gets no warning for it", async () => {
  const api = external("api", () => ({ echo: async (value, callback) => callback(value) }));
  const f = () => api.echo(new Account(() => {}), (account) => void account.charge());
  await checkEveryFault({ f }, tolerant, { faults: [], runs: 2 });
  expect(warnings()).toEqual([]);
});

test("watching adds no run, and leaves objects and classes as they were", async () => {
  const [account, cache] = [new Account(() => {}), new WeakMap()];
  const membersOf = () =>
    [Account.prototype, EventEmitter.prototype, cache].map(Object.getOwnPropertyDescriptors);
  const before = membersOf();
  const emitter = new EventEmitter();
  const api = external("api", () => ({
    async ping() {},
    ready: Promise.resolve({ account, cache, emitter }),
  }));
  async function f() {
    await (await api.ready).account.charge();
    expect(membersOf()[1]).toEqual(before[1]);
    await api.ping();
  }
  const body = vi.fn(tolerant);
  expect(body).toHaveBeenCalledTimes((await checkEveryFault({ f }, body)).runs);
  expect(membersOf()).toEqual(before);
});

test("a test that compares a watched method passes", async () => {
  async function charge() {}
  const api = external("api", () => ({ async ping() {}, ready: Promise.resolve({ charge }) }));
  async function compare() {
    const client = await api.ready;
    await client.charge();
    expect(client.charge).toBe(charge);
  }
  await checkEveryFault({ f: () => api.ping().then(compare) }, tolerant, { faults: ["timeout"] });
  expect(subjects()).toEqual(["A call of charge(...)"]);
});

test.each([
  ["in one run", (run) => run === 2],
  ["in irregular runs", (run) => [2, 4, 5].includes(run)],
  ["in every other run", (run) => run % 2 === 0],
])("module state that shows %s is not blamed on watching", async (_, isDifferent) => {
  const api = external("api", () => ({ async ping() {}, ready: Promise.resolve({ label() {} }) }));
  let runs = 0;
  const f = async () => (await api.ready) && api.ping(isDifferent(++runs));
  await expect(checkEveryFault({ f }, tolerant)).rejects.toThrow(
    "two runs of the test without faults differ",
  );
});

test("an unhandled rejection of a stored promise's handler is still reported", async () => {
  const api = external("api", () => ({
    async ping() {},
    open: () => ({ done: Promise.reject(new Error("refused")) }),
  }));
  const f = () => api.ping().catch(() => void api.open().done);
  await expect(checkEveryFault({ f }, tolerant, { faults: ["timeout"] })).rejects.toThrow("refused");
});

test("runOnce and a replay do not watch", async () => {
  const account = SHAPES.literal(() => {});
  const { charge } = account;
  const api = external("api", () => ({ ready: Promise.resolve(account) }));
  const f = async () => (await api.ready).charge === charge;
  const body = vi.fn(async (cluster) => expect(await cluster.call("f")).toBe(true));
  await runOnce({ f }, body);
  await checkEveryFault({ f }, body, { replay: "seed 1, v3" });
  expect(body).toHaveBeenCalledTimes(2);
});

const handler = async () => {};

/** Each has the members of a fake, and a correct function that calls nothing asynchronous on the fake's own objects. */
const LOOKUPS = {
  "a list of async functions": [
    { forEach: (callback) => [handler].forEach(callback) },
    (api, found) => api.forEach((each) => void found.push(typeof each === "function")),
  ],
  "a compared function": [
    { forEach: (callback) => new Set([handler]).forEach(callback) },
    (api, found) => api.forEach((each) => void found.push(each === handler)),
  ],
  "a compared member": [
    { forEach: (callback) => [{ handler }].forEach(callback) },
    (api, found) => api.forEach((entry) => void found.push(handler === entry.handler)),
  ],
  "a compared member that is taken out of its object": [
    { forEach: (callback) => [{ run: handler }].forEach(callback) },
    (api, found) => api.forEach(({ run }) => void found.push(!(run !== handler))),
  ],
  "a function that is looked up": [
    { forEach: (callback) => [handler].forEach(callback) },
    (api, found) => api.forEach((each) => void found.push([handler].includes(each))),
  ],
  "a draft that two callbacks get": [
    { update: async (recipe) => void produce({ items: [{ id: 1 }] }, recipe) },
    (api, found) =>
      api.update(({ items }) => {
        const first = items.find((each) => each.id > 0);
        found.push(items.some((each) => each === first));
      }),
  ],
  "a draft": [
    { update: async (recipe) => void produce({ items: [{ id: 1 }] }, recipe) },
    (api, found) => api.update(({ items }) => void found.push(new Set([items[0]]).has(items[0]))),
  ],
  "a draft whose part is moved": [
    {
      async update(recipe) {
        const state = { item: new Proxy({ id: 1 }, {}) };
        recipe(new Proxy(state, {}));
        return state.moved === state.item;
      },
    },
    async (api, found) => found.push(await api.update((draft) => void (draft.moved = draft.item))),
  ],
};

test.each(Object.entries(LOOKUPS))(
  "%s causes no warning and no further run",
  async (_, [members, lookUp]) => {
    const api = external("api", () => ({ async ping() {}, ...members }));
    async function f() {
      const found = [];
      await api.ping();
      await lookUp(api, found);
      return found;
    }
    const body = vi.fn(async (cluster) => expect(await cluster.call("f")).toEqual([true]));
    expect(body).toHaveBeenCalledTimes((await checkEveryFault({ f }, body, { faults: [], runs: 3 })).runs);
    expect(warnings()).toEqual([]);
  },
);

test.each([
  ["compares another field", (row) => void (row.id === 1 && row.remove())],
  ["passes the object to a helper named get", (row) => void { get: (each) => each.remove() }.get(row)],
  ["compares a result", (row) => void (handler === row.remove())],
  ["has two patterns", ({ id }, _i, [first]) => void (id && first.remove())],
  ["tests the type of the method", (row) => void (typeof row.remove === "function" && row.remove())],
  ["has a rest parameter", (...given) => void given[2][0].remove()],
  ["has a default value", (_row, _i = 0, rows = []) => void rows[0].remove()],
  ["reads its arguments object", compileFunction("return function () { arguments[0].remove(); }")()],
  ["has a name that is not ASCII", compileFunction("return (é) => void é.remove()")()],
  ["has a comment", compileFunction("return (/* a row (one) */ row) => void row.remove()")()],
  ["is bound", ((_row, _i, rows) => void rows[0].remove()).bind(null)],
])("a call gets its warning if the callback %s", async (_, callback) => {
  const row = () => ({ id: 1, async remove() {} });
  const db = external("db", () => ({ ...row(), forEach: (visit) => void visit(row(), 0, [row()]) }));
  const f = () => db.remove().then(() => db.forEach(callback));
  await checkEveryFault({ f }, tolerant, { faults: [], runs: 2 });
  expect(subjects()).toContain("A call of remove(...)");
});

test("a mock has recorded the function's own callback", async () => {
  const forEach = vi.fn((callback) => [{ label() {} }].forEach(callback));
  const api = external("api", () => ({ async ping() {}, ready: Promise.resolve({ forEach }) }));
  const visit = (row) => void row.label();
  const f = () => api.ping().then(async () => (await api.ready).forEach(visit));
  await checkEveryFault({ f }, tolerant, { faults: [], runs: 2 });
  expect(forEach.mock.calls.map(([callback]) => callback === visit)).toEqual([true, true]);
});

test("only the second run of a search watches", async () => {
  const { label } = Account.prototype;
  const rows = [new Account(() => {})];
  const db = external("db", () => ({ count: async (matches) => rows.filter(matches).length }));
  const wasWatched = [];
  async function f() {
    await db.count((row) => row.label() !== "");
    wasWatched.push(Account.prototype.label !== label);
  }
  await checkEveryFault({ f }, tolerant, { faults: [], runs: 4 });
  expect(wasWatched).toEqual([false, true, false, false]);
});
