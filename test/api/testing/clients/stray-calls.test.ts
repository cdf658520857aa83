/** The body may play the broker and call a function's listener. The listener's calls then get a warning, and the body's do not. */

import { EventEmitter } from "node:events";
import { checkEveryFault, external } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { wait } from "./event-ways.ts";

afterEach(() => void vi.restoreAllMocks());

const payments = external("payments", () => ({ async charge() {}, async count() {} }));

let latest = { listeners: [], socket: {} };
const bus = external("bus", () => {
  const fake = {
    listeners: [],
    socket: { onmessage: null },
    on: (listener) => void fake.listeners.push(listener),
    subscribe: async (listener) => void fake.listeners.push(listener),
    transaction: async (body) => body(),
    consume: async ({ eachMessage }) => void fake.listeners.push(eachMessage),
    observe: async (observer) => void fake.listeners.push(() => observer.next()),
    connect: async () => fake.socket,
    async deliver(done) {
      await (fake.socket.onmessage ?? fake.listeners[0])();
      done();
    },
  };
  latest = fake;
  return fake;
});

async function chargeLater() {
  await wait(1);
  await payments.charge();
}

class Consumer {
  async next() {
    await chargeLater();
  }
}

/** Each returns a listener. */
const FORMS = {
  arrow: () => () => payments.charge(),
  "async arrow": () => async (_event) => {
    await wait(1);
    await payments.charge();
  },
  declaration: () => chargeLater,
  "awaited helper": () =>
    async function onEvent() {
      await chargeLater();
    },
  "returned helper": () => () => chargeLater(),
  "ignored helper": () => () => void chargeLater(),
  chain: () => () =>
    wait(1)
      .then(() => wait(1))
      .then(() => payments.charge()),
  timer: () => () => void setTimeout(() => setImmediate(() => payments.charge()), 1),
  method: () => Consumer.prototype.next,
  bound: () => Consumer.prototype.next.bind(new Consumer()),
  mock: () => vi.fn(() => payments.charge()),
};

const SUBSCRIPTIONS = {
  synchronous: (listener) => bus.on(listener),
  asynchronous: (listener) => bus.subscribe(listener),
  "after a transaction": (listener) => bus.transaction(async () => {}).then(() => bus.subscribe(listener)),
  option: (eachMessage) => bus.consume({ eachMessage }),
  observer: () => bus.observe(new Consumer()),
  slot: async (listener) => {
    (await bus.connect()).onmessage = listener;
    await wait(1);
  },
};

const TRIGGERS = {
  "through the stand-in": () => (bus.socket.onmessage ?? bus.listeners[0])(),
  "on the fake": () => (latest.socket.onmessage ?? latest.listeners[0])(),
  "with a callback of the body": () => bus.deliver(() => {}),
  never: () => {},
};

/** Returns the calls of `payments` that the warnings name. */
async function warnedCalls(f, trigger) {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  warn.mockClear();
  async function body(cluster) {
    await cluster.call("f");
    await payments.count();
    await trigger();
    await wait(5).then(() => payments.count());
  }
  await checkEveryFault({ f }, body, { faults: [], runs: 2 });
  return warn.mock.calls.flat().flatMap((text) => /^payments\.(\w+)\S+ gets no faults/.exec(text)?.[1] ?? []);
}

const keyOf = (object) => fc.constantFrom(...Object.keys(object));

test("a warning names exactly the calls of the listener", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(keyOf(FORMS), keyOf(SUBSCRIPTIONS), keyOf(TRIGGERS), async (form, way, trigger) => {
      const f = async () => void (await SUBSCRIPTIONS[way](FORMS[form]()));
      expect(await warnedCalls(f, TRIGGERS[trigger])).toEqual(trigger === "never" ? [] : ["charge"]);
    }),
    { numRuns: Number(process.env.STRAY_RUNS ?? 60) },
  ),
);

test("a listener of an emitter or a signal that belongs to no fake gets a warning", async () => {
  const emitter = new EventEmitter();
  const listen = async () => void emitter.once("done", () => payments.charge());
  expect(await warnedCalls(listen, () => emitter.emit("done"))).toEqual(["charge"]);

  let controller = new AbortController();
  async function watch() {
    controller = new AbortController();
    controller.signal.addEventListener("abort", () => payments.charge());
  }
  expect(await warnedCalls(watch, () => controller.abort())).toEqual(["charge"]);
});

test("a search leaves the methods of emitters as they are", async () => {
  const { on, emit } = EventEmitter.prototype;
  const f = async () => void new EventEmitter().on("done", () => {});
  await warnedCalls(f, () => expect(EventEmitter.prototype).toMatchObject({ on, addListener: on, emit }));
});

test("a helper of the body that is named `emit` is no emitter", async () => {
  const emit = () => payments.charge();
  const outbox = { emit: () => payments.charge() };
  const count = () => payments.count();
  expect(await warnedCalls(count, () => emit())).toEqual([]);
  expect(await warnedCalls(count, () => outbox.emit())).toEqual([]);
  expect(
    await warnedCalls(
      async () => bus.on(() => {}),
      () => emit(),
    ),
  ).toEqual([]);
});

test("a listener that runs before any function belongs to the body", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  async function body(cluster) {
    new EventEmitter().on("row", () => payments.charge()).emit("row");
    await cluster.call("f");
  }
  await checkEveryFault({ f: () => payments.count() }, body, { faults: [], runs: 2 });
  expect(warn.mock.calls).toEqual([]);
});
