/** A fake gets the results of a function's stored filters, decoders and factories, although that function awaits an event. */

import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";
import { wait } from "./event-ways.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const keyOf = (object) => fc.constantFrom(...Object.keys(object));
const isLarge = (order) => order.amount > 1;
const noteOf = (order) => order.note;
const parse = (text) => JSON.parse(text);

class Rule {
  #least = 2;
  accepts(order) {
    return order.amount >= this.#least;
  }
}

/** Each makes a callback anew, because some have state. */
const FILTERS = {
  none: () => undefined,
  comparison: () => (order) => order.amount > 1,
  field: () => (order) => order.note,
  remainder: () => (order) => order.amount % 2,
  text: () => (order) => order.tags.includes("a=b"),
  search: () => (order) => order.tags.find((tag) => tag.startsWith("a")),
  helper: () => (order) => isLarge(order),
  "regular expression": () => (order) => order.tags.find((tag) => /a=b/.test(tag)),
  template: () => (order) => (`n=${order.amount}` === "n=2" ? order : undefined),
  position: () => (order) => ~order.tags.indexOf("c"),
  loop: () => (order) => {
    for (const tag of order.tags) if (tag === "c") return true;
  },
  name: () => ({ filter: (order) => noteOf(order) }).filter,
  bound: () => Rule.prototype.accepts.bind(new Rule()),
  mock: () => vi.fn(isLarge),
  block: () => (order) => {
    const { amount } = order;
    if (amount > 1) return order;
  },
  duplicates() {
    const seen = new Set();
    return (order) => {
      if (seen.has(order.amount)) return false;
      seen.add(order.amount);
      return true;
    };
  },
};

/** Its result counts only once it has varied, so the property cannot use it with all inputs. */
const varying = () => (order) => noteOf(order);

const DECODERS = {
  none: () => undefined,
  JSON: () => (text) => JSON.parse(text),
  native: () => JSON.parse,
  helper: () => (text) => parse(text),
  counting() {
    let count = 0;
    return (text) => ({ ...parse(text), index: count++ });
  },
};

const LISTENERS = {
  listener: (listener) => ({ listener }),
  factory: (listener) => ({ factory: () => listener }),
  "factory with a helper": (listener) => ({ factory: () => [listener].pop() }),
  "factory of an observer": (next) => ({ observer: () => ({ next }) }),
};

/** Each is a way in which a fake uses a decoded order, and passes it on. */
const USES = {
  directly: (order) => order,
  "in an envelope": (order) => ({ order }),
  "by field": (order) => ({ amount: order.amount }),
  "as text": (order) => String(order),
  "two levels deep": (order) => order.tags.length,
};

function createBus(orders, use = USES.directly) {
  const subscriptions = [];
  function publish(text) {
    for (const { decode = parse, filter = () => true, listener, factory, observer, end } of subscriptions) {
      if (text === undefined) end();
      else {
        const order = decode(text);
        if (filter(order)) (listener ?? factory?.() ?? observer().next)(use(order));
      }
    }
  }
  return {
    charges: [],
    on: (subscription) => void subscriptions.push(subscription),
    subscribe: async (subscription) => void subscriptions.push(subscription),
    async start() {
      for (const [i, order] of [...orders, undefined].entries())
        setTimeout(publish, 3 + 3 * i, JSON.stringify(order));
    },
    async charge(amount) {
      this.charges.push(amount);
    },
  };
}

const orders = fc.array(
  fc.record({
    amount: fc.nat(3),
    note: fc.constantFrom(undefined, null, "", "urgent"),
    tags: fc.subarray(["a=b", "c"]),
  }),
  { minLength: 1, maxLength: 4 },
);

const programs = fc.record({
  filter: keyOf(FILTERS),
  decoder: keyOf(DECODERS),
  listener: keyOf(LISTENERS),
  use: keyOf(USES),
  method: fc.constantFrom("on", "subscribe"),
});

/** Only the fake's use of the promise shows that it needs this decoder's result. */
const examples = Object.keys(USES).map((use) => [
  { filter: "none", decoder: "helper", listener: "listener", use, method: "on" },
  [{ amount: 1, tags: [] }],
]);

examples.push(
  ...Object.keys(FILTERS).map((filter) => [
    { filter, decoder: "none", listener: "listener", use: "directly", method: "on" },
    [0, 0].map((amount) => ({ amount, tags: [] })),
  ]),
  [
    { filter: "varying", decoder: "none", listener: "listener", use: "directly", method: "on" },
    [undefined, "urgent"].map((note) => ({ amount: 1, note, tags: [] })),
  ],
);

test("a function gets the messages that it gets in plain Node.js", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, orders, async ({ filter, decoder, listener, use, method }, sent) => {
      async function consume(bus) {
        const [got, { promise, resolve: end }] = [[], Promise.withResolvers()];
        const listeners = LISTENERS[listener]((message) => got.push(message));
        await bus[method]({
          filter: (FILTERS[filter] ?? varying)(),
          decode: DECODERS[decoder](),
          ...listeners,
          end,
        });
        await bus.start();
        await promise;
        return got;
      }
      const create = () => createBus(sent, USES[use]);
      const [expected, bus] = [await consume(create()), external("bus", create)];
      const functions = { f: () => consume(bus) };
      expect(await runOnce(functions, (cluster) => cluster.call("f"))).toEqual(expected);
      const body = async (cluster) => expect(await cluster.call("f")).toEqual(expected);
      await checkEveryFault(functions, body, { faults: [], runs: 2, strict: true });
    }),
    { seed: 1, numRuns: Number(process.env.RESULT_RUNS ?? 150) + examples.length, examples },
  ),
);

const ORDERS = [1, 2].map((amount) => ({ amount, tags: [] }));

test.each([true, false])("a search decides a charge that follows a filter (bug: %s)", async (hasBug) => {
  const bus = external("bus", () => createBus(ORDERS, USES["by field"]));
  async function f() {
    const { promise, resolve } = Promise.withResolvers();
    const filter = (order) => order.tags.length === 0 && isLarge(order);
    await bus.subscribe({ decode: (text) => parse(text), filter, factory: () => resolve, end() {} });
    await bus.start();
    const { amount } = await promise;
    await bus.charge(amount).catch(() => hasBug && bus.charge(amount));
  }
  async function body(cluster) {
    await cluster.call("f").catch(() => {});
    await cluster.sleep("50ms");
    expect([[], [2]], "charges").toContainEqual(bus.charges);
  }
  const search = checkEveryFault({ f }, body, { faults: ["timeout", "crash"], strict: true });
  if (!hasBug) return expect((await search).isComplete).toBe(true);
  const { replay } = await failureOf(search);
  expect(replay).toBe("seed 1, v3, objects, timeout after f#1.3");
  await expect(checkEveryFault({ f }, body, { replay })).rejects.toThrow(/^charges/);
});

const record = (list, message) => list.push(message);

class Job {
  started = wait(1);
}

/** The fake ignores the results of these listeners. */
const ACCIDENTAL = {
  push: (got) => (message) => got.push(message),
  helper: (got) => (message) => record(got, message),
  guard: (got) => (message) => message.amount > 5 && got.push(message),
  assignment: (got) => (message) => (got[0] = message),
  bound: (got) => got.push.bind(got),
  job: () => (message) => new Job(message),
  nothing: () => () => null,
  empty: () => (_message) => {},
};

test.each(Object.entries(ACCIDENTAL))("a listener's accidental result causes no run: %s", async (_, make) => {
  const bus = external("bus", () => createBus(ORDERS));
  async function runsWith(listener) {
    const f = () => new Promise((end, reject) => bus.start(bus.on({ listener, end })).catch(reject));
    const body = vi.fn((cluster) => cluster.call("f"));
    await runOnce({ f }, body);
    return body.mock.calls.length;
  }
  // After the crashes of an earlier test, a stuck run is repeated once more.
  await runsWith(async () => {});
  expect(await runsWith(make([]))).toBe(await runsWith(async () => {}));
});

test("a filter that the fake awaits still runs in its function", async () => {
  const bus = external("bus", () => ({
    wait: async (test, done) =>
      void setTimeout(async () => {
        const start = Date.now();
        done([await test(1), Date.now() - start]);
      }, 5),
  }));
  const f = () => new Promise((done, reject) => bus.wait((each) => each > 1, done).catch(reject));
  const [result, millis] = await runOnce({ f }, (cluster) => cluster.call("f"));
  expect([result, millis > 0]).toEqual([false, true]);
});

test("a filter that has state stops when its function crashes", async () => {
  const bus = external("bus", () => createBus(ORDERS));
  let [seen, isAlive] = [[], false];
  function filter(order) {
    seen.push(order.amount);
    return false;
  }
  async function f() {
    const ended = new Promise((end) => bus.on({ filter, listener() {}, end }));
    await bus.start();
    isAlive = true;
    await ended;
  }
  async function body(cluster) {
    [seen, isAlive] = [[], false];
    await cluster.call("f").catch(() => {});
    await cluster.sleep("50ms");
    expect(seen).toEqual(isAlive ? [1, 2] : []);
  }
  await checkEveryFault({ f }, body, { faults: ["crash"] });
});

test("a filter that starts an operation runs in its function", async () => {
  const bus = external("bus", () => createBus(ORDERS));
  async function f(context) {
    const filter = ({ amount }) => amount > 1 && void context.sleep("1ms").then(() => bus.charge(amount));
    await new Promise((end, reject) => bus.start(bus.on({ filter, listener() {}, end })).catch(reject));
    await wait(10);
  }
  await runOnce({ f }, (cluster) => cluster.call("f"));
  expect(bus.charges).toEqual([2]);
});

test("a fake can catch the error of a stored validator", async () => {
  const bus = external("bus", () => ({
    async wait(validate, done) {
      function errorOf(amount) {
        try {
          validate(amount);
        } catch (error) {
          return error.message;
        }
      }
      setTimeout(() => done(String([1, -1].map(errorOf))), 5);
    },
  }));
  function validate(amount) {
    if (amount < 0) throw new Error("negative");
  }
  const f = () => new Promise((done, reject) => bus.wait(validate, done).catch(reject));
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe(",negative");
});

test("a fake cannot hide the bug of a filter", async () => {
  const bus = external("bus", () => ({
    async wait(test, done) {
      const tolerate = (order) =>
        Promise.resolve(order)
          .then((each) => void test(each))
          .catch(() => {});
      setTimeout(tolerate, 3, { tags: [] });
      setTimeout(() => tolerate({}).then(done), 10);
    },
  }));
  const f = () => new Promise((done, reject) => bus.wait((order) => order.tags.length, done).catch(reject));
  await expect(runOnce({ f }, (cluster) => cluster.call("f"))).rejects.toThrow("reading 'length'");
});
