/** A function and a fake can both hold a list of listeners, which either may change directly. */

import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { freeze } from "immer";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { wait } from "./event-ways.ts";
import * as handlers from "./handlers.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const numRuns = Number(process.env.ESCAPE_RUNS ?? 200);
const subjects = () => console.warn.mock.calls.map(([text]) => text.split(" gets no faults")[0]);
const keyOf = (object) => fc.constantFrom(...Object.keys(object));
const RUNS = { faults: [], runs: 3, strict: true };
const newMessage = () => ({ text: () => "hello", async ack() {} });
const callF = (cluster) => cluster.call("f").then(() => cluster.settle());

const MAP = {
  create: () => new Map(),
  remove: (map, listener) => map.delete(listener),
  has: (map, listener) => map.has(listener),
  all: (map) => [...map.keys()],
};

const LISTS = {
  array: {
    create: () => [],
    add: (list, listener) => void list.push(listener),
    remove: (list, listener) => list.includes(listener) && list.splice(list.indexOf(listener), 1).length > 0,
    has: (list, listener) => list.includes(listener),
    all: (list) => [...list],
  },
  set: {
    create: () => new Set(),
    add: (set, listener) => void set.add(listener),
    remove: (set, listener) => set.delete(listener),
    has: (set, listener) => set.has(listener),
    all: (set) => [...set],
  },
  map: {
    ...MAP,
    add: (map, listener) => void map.getOrInsert(listener, true),
  },
  "computed map": {
    ...MAP,
    add: (map, listener) => void map.getOrInsertComputed(listener, () => true),
  },
};

/** A function either reads the list from the fake in each step, keeps it, or gives the fake its own. */
const programs = fc.record({
  kind: keyOf(LISTS),
  owner: fc.constantFrom("fake", "function"),
  outlivesRun: fc.boolean(),
  startsFilled: fc.boolean(),
  steps: fc.array(
    fc.record({
      step: fc.constantFrom("add", "add", "remove", "has", "publish", "unsubscribe", "leave"),
      id: fc.nat(1),
      readsAgain: fc.boolean(),
    }),
    { minLength: 1, maxLength: 8 },
  ),
});

function busFor({ all, remove }, list) {
  return {
    list,
    use(given) {
      this.list = given;
    },
    async publish() {
      const results = [];
      for (const listener of all(this.list)) results.push(await listener(newMessage()));
      return results;
    },
    unsubscribe(listener) {
      return remove(this.list, listener);
    },
  };
}

test("direct changes of a list behave as in plain Node.js in every run", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ kind, owner, outlivesRun, startsFilled, steps }) => {
      const { create, add, remove, has, all } = LISTS[kind];
      const lasting = create();
      const newList = () => (outlivesRun ? lasting : create());
      async function perform(bus) {
        const kept = owner === "fake" ? bus.list : newList();
        const listeners = [0, 1].map((id) => (message) => `${id} ${message.text()}`);
        if (startsFilled) add(kept, listeners[0]);
        if (owner === "function") bus.use(kept);
        const seen = [];
        for (const { step, id, readsAgain } of steps) {
          const [list, listener] = [readsAgain ? bus.list : kept, listeners[id]];
          const once = async (message) => (await message).text() && [has(kept, once), remove(kept, once)];
          if (step === "publish") seen.push(await bus.publish());
          else if (step === "leave") seen.push(await bus.publish(add(list, once)));
          else if (step === "unsubscribe") seen.push(bus.unsubscribe(listener));
          else seen.push({ add, remove, has }[step](list, listener) ?? null);
        }
        for (const listener of listeners) while (remove(kept, listener));
        return [seen, all(kept).length];
      }
      const expected = await perform(busFor(LISTS[kind], create()));
      const bus = external("bus", () => busFor(LISTS[kind], owner === "fake" ? newList() : create()));
      const results = [];
      const body = async (cluster) => void results.push(await cluster.call("f"));
      const f = () => bus.publish().then(() => perform(bus));
      const { runs } = await checkEveryFault({ f }, body, { faults: [], runs: 3 });
      expect(results).toEqual(Array(runs).fill(expected));
    }),
    { seed: 1, numRuns },
  ),
);

const createBus = () => ({
  list: [],
  routes: new Map(),
  slots: {},
  deliver() {
    return this.list.map((listener) => listener(newMessage()));
  },
  async publish() {
    for (const listener of [...this.list, ...this.routes.values(), ...Object.values(this.slots)])
      await listener(newMessage());
  },
});

test.each([
  [
    "filter",
    async (bus) => {
      const listener = (message) => message.text();
      await bus.publish(void bus.list.push(listener));
      return bus.list.filter((each) => each !== listener).length === 0;
    },
  ],
  [
    "a list that a synchronous method calls",
    async (bus) => {
      const listener = (message) => message.text();
      await bus.publish(void bus.list.push(listener));
      return bus.list[0] === listener && bus.deliver().length === 1;
    },
  ],
  [
    "a map",
    async (bus) => {
      const listener = (message) => message.text();
      await bus.publish(void bus.routes.set("order", listener));
      return bus.routes.get("order") === listener;
    },
  ],
  [
    "a property",
    async (bus) => {
      const listener = (message) => message.text();
      bus.slots.order = listener;
      await bus.publish();
      return bus.slots.order === listener;
    },
  ],
])("a function recognises its local listener through %s", async (_, use) => {
  const bus = external("bus", createBus);
  const body = vi.fn(async (cluster) => expect(await cluster.call("f")).toBe(true));
  const { runs } = await checkEveryFault({ f: () => use(bus) }, body, RUNS);
  await runOnce({ f: () => use(bus) }, body);
  expect(body).toHaveBeenCalledTimes(runs + 1);
  expect(subjects()).toEqual([]);
});

test("a listener that the body adds causes no warning", async () => {
  const bus = external("bus", createBus);
  const f = async () => bus.list.length + (await wait(20).then(() => bus.publish().then(() => 0)));
  async function body(cluster) {
    const call = cluster.call("f");
    await cluster.sleep("10ms");
    bus.list.push((message) => message.ack());
    await call;
  }
  await checkEveryFault({ f }, body, RUNS);
  expect(subjects()).toEqual([]);
});

test.each(Object.keys(LISTS))("the body can remove a listener from a function's lasting %s", async (kind) => {
  const { create, add, all, remove } = LISTS[kind];
  const [list, listener] = [create(), (message) => message.text()];
  const bus = external("bus", () => busFor(LISTS[kind], create()));
  const f = () => bus.publish(bus.use(add(list, listener) ?? list));
  const body = vi.fn(async (cluster) => {
    expect(await cluster.call("f")).toEqual(["hello"]);
    expect(all(list)[0]).toBe(listener);
    expect(remove(list, listener)).toBe(true);
  });
  expect(body).toHaveBeenCalledTimes((await checkEveryFault({ f }, body, RUNS)).runs);
});

test("a fake can remove a listener that it knows from a list that all runs share", async () => {
  const [list, listener] = [[], (message) => message.text()];
  const bus = external("bus", () => ({
    list,
    reset: async () => LISTS.array.remove(list, listener),
  }));
  const f = () => bus.reset(void bus.list.push(listener));
  await checkEveryFault({ f }, callF, RUNS);
  expect(list).toEqual([]);
});

test.each([
  ["a timer of create", (deliver) => void setTimeout(deliver, 10), () => {}],
  ["a method that the body awaits", () => {}, (bus) => bus.deliverLater()],
])("an added listener is watched if %s calls it", async (_, start, inBody) => {
  const bus = external("bus", () => {
    const list = [];
    const deliver = () => list.splice(0).map((listener) => listener(newMessage()));
    start(deliver);
    return { list, async ping() {}, deliverLater: () => wait(1).then(() => void deliver()) };
  });
  const f = () => bus.ping(bus.list.push((message) => message.ack())).then(() => wait(50));
  async function body(cluster) {
    const call = cluster.call("f");
    await cluster.sleep("20ms");
    await inBody(bus);
    await call;
  }
  await checkEveryFault({ f }, body, RUNS);
  expect(subjects()).toEqual(["A call of ack(...)"]);
});

test("the listeners in a module's exports are watched", async () => {
  const bus = external("bus", () => ({
    route(given) {
      this.publish = async () => await given.order(newMessage());
    },
  }));
  await checkEveryFault({ f: async () => bus.route(handlers) ?? bus.publish() }, callF, RUNS);
  expect(subjects()).toEqual(["A call of ack(...)"]);
});

test("an instance in an operation's options is watched", async () => {
  const bus = external("bus", () => ({ run: async ({ jobs: [job] }) => await job.consume(newMessage()) }));
  class Job {
    consume(message) {
      return this.finish({ async save() {} }, message);
    }
    finish(own, message) {
      return own.save().then(() => message.ack());
    }
  }
  await checkEveryFault({ f: () => bus.run({ jobs: [new Job()] }) }, callF, RUNS);
  expect(subjects()).toEqual(["A call of ack(...)"]);
});

test("a fake can remove its own listener from a function's instance that all runs share", async () => {
  const signal = new (class {
    listeners = [];
    add(listener) {
      this.listeners.push(listener);
    }
    drop(listener) {
      this.listeners = this.listeners.filter((each) => each !== listener);
    }
  })();
  const bus = external("bus", () => ({
    attach(given) {
      const onAbort = async () => {};
      given.add(onAbort);
      given.drop(onAbort);
    },
    async ping() {},
  }));
  await checkEveryFault({ f: () => bus.ping(bus.attach(signal)) }, callF, RUNS);
  expect([signal.listeners, subjects()]).toEqual([[], []]);
});

test.each([
  ["a synchronous method", (add) => add],
  ["an operation", (add) => async (handler) => add(handler)],
])("a set that all runs share gets an instance's field only once from %s", async (_, methodFor) => {
  const listeners = new Set();
  const handler = new (class {
    consume = (message) => message.text();
  })();
  const bus = external("bus", () => ({
    attach: methodFor(({ consume }) => void listeners.add(consume)),
    count: async () => listeners.size,
  }));
  const f = async () => bus.count(await bus.attach(handler));
  await checkEveryFault({ f }, async (cluster) => expect(await cluster.call("f")).toBe(1), RUNS);
});

test("a map gets its listener back if the fake freezes it", async () => {
  const bus = external("bus", () => ({
    route(given) {
      this.publish = async () => await freeze(given).get("order")(newMessage());
    },
  }));
  async function f() {
    const order = (message) => message.ack();
    const routes = new Map([["order", order]]);
    bus.route(routes);
    await bus.publish();
    return routes.get("order") === order;
  }
  const body = vi.fn(async (cluster) => expect(await cluster.call("f")).toBe(true));
  expect(body).toHaveBeenCalledTimes((await checkEveryFault({ f }, body, RUNS)).runs);
  expect(subjects()).toEqual(["A call of ack(...)"]);
});

test("the body can remove a frozen observer from a fake that all runs share", async () => {
  const observers = new Set();
  const observer = Object.freeze({ next: (message) => message.text() });
  const bus = external("bus", () => ({
    observe: (given) => void observers.add(given),
    forget: (given) => observers.delete(given),
    count: async () => observers.size,
  }));
  async function body(cluster) {
    expect(await cluster.call("f")).toBe(1);
    bus.forget(observer);
  }
  await checkEveryFault({ f: () => bus.count(bus.observe(observer)) }, body, RUNS);
  expect(observers.size).toBe(0);
});

test("a function that awaits an added listener still gets operations for the fake's listed methods", async () => {
  const bus = external("bus", () => ({
    list: [],
    steps: [async () => "first"],
    async start() {
      setTimeout(() => this.list[0]("event"), 5);
    },
  }));
  async function f() {
    await Promise.all([new Promise((resolve) => bus.list.push(resolve)), bus.start()]);
    return bus.steps[0]();
  }
  expect((await checkEveryFault({ f }, callF, RUNS)).operations).toBe(2);
});

test("a function that reorders a list of connections leaves no stand-in there", async () => {
  const pool = external("pool", () => {
    const connections = ["a", "b", "c"].map((name) => ({ query: async () => name }));
    const idle = [...connections];
    return { idle, order: async () => idle.map((each) => connections.indexOf(each)) };
  });
  async function f() {
    const connection = pool.idle.shift();
    const answer = await connection.query();
    pool.idle.reverse();
    pool.idle.push(connection);
    return [answer, await pool.order()];
  }
  await checkEveryFault(
    { f },
    async (cluster) => expect(await cluster.call("f")).toEqual(["a", [2, 1, 0]]),
    RUNS,
  );
});

test.each([
  ["the body", (_bus, resolve, gate) => gate.push(resolve)],
  ["a listener in another list", (bus, resolve) => bus.list.push(resolve)],
])("a function can clone an empty list while it waits for %s", async (_, subscribe) => {
  const bus = external("bus", () => ({ ...createBus(), rows: [] }));
  const gate = [];
  async function f() {
    const rows = structuredClone(bus.rows);
    await Promise.race([new Promise((resolve) => subscribe(bus, resolve, gate)), wait(1000)]);
    return rows;
  }
  async function body(cluster) {
    const call = cluster.call("f").catch((error) => error);
    await cluster.sleep("50ms");
    for (const open of gate.splice(0)) open();
    await bus.publish();
    results.push(await call);
  }
  const results = [];
  await checkEveryFault({ f }, body, { faults: [], runs: 3 });
  expect(results).toEqual(results.map(() => []));
});

test("a function can await a listener that it adds to a list from an earlier turn", async () => {
  const bus = external("bus", () => ({
    list: [],
    async start() {
      setTimeout(() => this.list.splice(0).map((listener) => listener("event")), 20);
    },
  }));
  async function f() {
    const { list } = bus;
    await bus.start();
    return new Promise((resolve) => list.push(resolve));
  }
  await checkEveryFault({ f }, async (cluster) => expect(await cluster.call("f")).toBe("event"), RUNS);
});

test("a function whose added listener gets no event is reported as stuck", async () => {
  const bus = external("bus", createBus);
  const f = () => new Promise((resolve) => bus.list.push(resolve, ...structuredClone(bus.list)));
  await expect(checkEveryFault({ f }, callF, RUNS)).rejects.toThrow("awaits a promise that no");
});
