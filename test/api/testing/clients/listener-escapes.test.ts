/** A fake gives its own objects to the listeners that functions have stored in it. A search warns about their asynchronous calls. */

import { EventEmitter, once } from "node:events";
import { compileFunction } from "node:vm";
import { checkEveryFault, external, workflow } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { HANDOVERS, OBJECTS, wait } from "./event-ways.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const numRuns = Number(process.env.ESCAPE_RUNS ?? 600);
const warnings = () => console.warn.mock.calls.flat();
const subjects = () => warnings().map((text) => text.split(" gets no faults")[0]);
const keyOf = (object) => fc.constantFrom(...Object.keys(object));
const TWO_RUNS = { faults: [], runs: 2, strict: true };

class Message {
  #record;
  constructor(record) {
    this.#record = record;
  }
  async ack() {
    this.#record();
  }
  async touch() {}
  text() {
    return "hello";
  }
}

const SHAPES = {
  class: (record) => new Message(record),
  literal: (record) => ({ ack: async () => record(), async touch() {}, text: () => "hello" }),
  promises: (record) => ({ ack: () => Promise.resolve(record()), async touch() {}, text: () => "hello" }),
};

/** A function gives the fake an object, in which `find` looks up the listener for each message. */
const given = (holderFor, find) => [
  (source) => ({ route: (holder) => void source.on("message", (message) => find(holder)(message)) }),
  (bus, listener) => bus.route(holderFor(listener)),
];

/** A function adds its listener directly to the fake's data. */
const added = (createHolder, add, list) => [
  (source) => {
    const holder = createHolder();
    source.on("message", (message) => list(holder).map((listener) => listener(message)));
    return { holder };
  },
  (bus, listener) => void add(bus.holder, listener),
];

class Consumer {
  constructor(listener) {
    this.listeners = { all: () => listener };
  }
  consume(message) {
    return this.listeners.all()(message);
  }
}

const valuesOf = (collection) => [...collection.values()];
const firstOf = (collection) => valuesOf(collection)[0];
const consumeOf = ([consumer]) => consumer.consume.bind(consumer);
/** The fake's own listener, whose call belongs to the operation. */
const ownListener = (message) => void message.touch();

const HOLDERS = {
  map: given((listener) => new Map([["jobs", listener]]), firstOf),
  set: given((listener) => new Set([listener]), firstOf),
  "frozen list in frozen options": given(
    (listener) => Object.freeze({ all: Object.freeze([listener]) }),
    ({ all }) => all[0],
  ),
  dictionary: given(
    (jobs) => ({ __proto__: null, jobs }),
    ({ jobs }) => jobs,
  ),
  "list of instances": given((listener) => [new Consumer(listener)], consumeOf),
  "field of an instance": given(
    (listener) =>
      new (class {
        topics = { jobs: listener };
      })(),
    ({ topics }) => topics.jobs,
  ),
  "function in an instance": given(
    (listener) =>
      new (class {
        consume = listener;
      })(),
    ({ consume }) => consume,
  ),
  "filled later": [
    given(undefined, firstOf)[0],
    (bus, listener) => {
      const routes = new Map();
      bus.route(routes);
      routes.set("jobs", listener);
    },
  ],
  "setter of options": [
    (source) => ({
      consumer: {
        async start() {},
        set options({ handle }) {
          source.on("message", handle);
        },
      },
    }),
    (bus, handle) => void (bus.consumer.options = { handle }),
  ],
  push: added(Array, (list, listener) => list.push(listener), valuesOf),
  "push after the fake's listener": added(
    () => [ownListener],
    (list, listener) => list.push(listener),
    valuesOf,
  ),
  "index of a nested list": added(
    () => ({ jobs: [] }),
    ({ jobs }, listener) => (jobs[0] = listener),
    ({ jobs }) => jobs,
  ),
  "new record": added(
    Array,
    (list, handle) => list.push({ topic: "jobs", handle }),
    (list) => list.map(({ handle }) => handle),
  ),
  "Set.add": added(
    () => new Set([ownListener]),
    (set, listener) => set.add(listener),
    valuesOf,
  ),
  "Map.set": added(
    () => new Map(),
    (map, listener) => map.set("jobs", listener),
    valuesOf,
  ),
  "Object.assign": added(Object, (slots, jobs) => Object.assign(slots, { jobs }), Object.values),
  "list that was read earlier": [
    (source) => {
      const list = [];
      source.on("message", (message) => list.map((listener) => listener(message)));
      return { list, open: async () => void list.push(ownListener) };
    },
    async (bus, listener) => {
      const { list } = bus;
      await bus.open();
      list.push(listener);
    },
  ],
};

class Registry {
  #all;
  constructor(...all) {
    this.#all = all;
  }
  each(visit) {
    this.#all.forEach(visit);
  }
}

/** The fake must ask each of these for its listener. */
const PROVIDERS = {
  "returned instance": [
    (listener) => Object.create({ open: () => new Consumer(listener) }),
    (object, message) => object.open().consume(message),
  ],
  visitor: [
    (listener) => new Registry(listener),
    (registry, message) => registry.each((each) => each(message)),
  ],
  "factory of a listener": [(listener) => () => listener, (factory, message) => factory()(message)],
  "factory of an instance": [
    (listener) => () => new Consumer(listener),
    (factory, message) => factory().consume(message),
  ],
  "factory of an observer": [
    (listener) => () => ({ receive: (message) => listener(message) }),
    (factory, message) => factory().receive(message),
  ],
};

const OBJECT_WAYS = Object.entries({ ...OBJECTS, ...PROVIDERS })
  .flatMap(([object, [objectFor, pass]]) =>
    Object.entries(HANDOVERS).map(([handover, [membersFor, give]]) => [
      `${object} by ${handover}`,
      [
        (source) => {
          const all = [];
          source.on("message", (message) => all.map((each) => pass(each, message)));
          return membersFor(all);
        },
        (bus, listener) => give(bus, objectFor(listener)),
      ],
    ]),
  )
  // An operation copies these objects, so their listeners are its callbacks, which have another warning.
  .filter(
    ([name]) =>
      !/^(emitter|nested field|router|router with a default|read-only option|symbol) by operation/.test(name),
  );

/** Each has the members with which a fake offers the events of `source`, and the code with which a function subscribes. */
const WAYS = {
  ...HOLDERS,
  emitter: [(source) => ({ source }), (bus, listener) => bus.source.on("message", listener)],
  "after a removal": [
    (source) => ({
      on: (listener) => void source.on("message", listener),
      off: (listener) => void source.off("message", listener),
    }),
    (bus, listener) => bus.off(listener) ?? bus.on(listener),
  ],
  once: [(source) => ({ source }), (bus, listener) => bus.source.once("message", listener)],
  method: [
    (source) => ({ subscribe: (listener) => void source.on("message", listener) }),
    (bus, listener) => bus.subscribe(listener),
  ],
  variable: [
    (source) => {
      let stored = null;
      source.on("message", (message) => stored(message));
      return { handle: (listener) => void (stored = listener) };
    },
    (bus, listener) => bus.handle(listener),
  ],
  property: [
    (source) => {
      const socket = { onmessage: null, async send() {} };
      source.on("message", (message) => socket.onmessage(message));
      return { socket };
    },
    (bus, listener) => (bus.socket.onmessage = listener),
  ],
  "property of a copy": [
    (source) => {
      const socket = { onmessage: null };
      source.on("message", (message) => socket.onmessage(message));
      return { connect: async () => ({ socket }) };
    },
    async (bus, listener) => ((await bus.connect()).socket.onmessage = listener),
  ],
  "copied emitter": [
    (source) => ({ watch: async () => source }),
    async (bus, listener) => void (await bus.watch()).on("message", listener),
  ],
  "escaped emitter": [
    (source) => ({ ready: Promise.resolve({ listen: (listener) => void source.on("message", listener) }) }),
    async (bus, listener) => (await bus.ready).listen(listener),
  ],
  worker: [
    (source) => ({
      Worker: class {
        #process;
        constructor(_queue, process) {
          this.#process = process;
          source.on("message", (message) => this.#process(message));
        }
      },
    }),
    (bus, listener) => new bus.Worker("jobs", listener),
  ],
  "options of a constructor": [
    (source) => ({
      Consumer: class {
        constructor(options) {
          source.on("message", (message) => options.topics[0].handle(message));
        }
      },
    }),
    (bus, handle) => new bus.Consumer({ topics: [{ name: "jobs", handle }] }),
  ],
  "plain observer": [
    (source) => ({ observe: (observer) => void source.on("message", (message) => observer.next(message)) }),
    (bus, next) => bus.observe({ next }),
  ],
  "instance of an observer": [
    (source) => ({ observe: (observer) => void source.on("message", (message) => observer.next(message)) }),
    (bus, listener) =>
      bus.observe(
        new (class {
          next(message) {
            listener(message);
          }
        })(),
      ),
  ],
  "instance of a handler": [
    (source) => ({ route: (handler) => void source.on("message", (message) => handler.onMessage(message)) }),
    (bus, listener) =>
      bus.route(
        new (class {
          onMessage(message) {
            return listener(message);
          }
        })(),
      ),
  ],
  EventTarget: [
    (source) => {
      const target = new EventTarget();
      source.on("message", (detail) => target.dispatchEvent(new CustomEvent("message", { detail })));
      return { target };
    },
    (bus, listener) => bus.target.addEventListener("message", (event) => listener(event.detail)),
  ],
  MessageEvent: [
    (source) => ({
      listen: (listener) =>
        void source.on("message", (data) => listener(new MessageEvent("message", { data }))),
    }),
    (bus, listener) => bus.listen(({ data }) => listener(data)),
  ],
};

/** Each makes a listener that passes its message to `use`, or adds it to `kept` for the function. */
const LISTENERS = {
  synchronous: (use) => (message) => void use(message),
  async: (use) => async (message) => await use(message),
  late: (use) => async (message) => use(await message),
  timer: (use) => (message) => void setTimeout(() => use(message), 1),
  bound: (use) => use.bind(null),
  mock: (use) => vi.fn(use),
  keeping: (_use, kept) => (message) => void kept.push(message),
};

const TRIGGERS = {
  operation: { inFunction: (bus) => bus.publish() },
  synchronous: { inFunction: (bus) => bus.deliver() },
  timer: { inFunction: (bus) => bus.publishLater() },
  "another function": { inBody: (cluster) => cluster.call("publish") },
  body: { inBody: (_cluster, bus) => bus.deliver() },
};

const programs = fc.record({
  way: fc.oneof(...[Object.entries(WAYS), OBJECT_WAYS].map((ways) => fc.constantFrom(...ways))),
  listener: keyOf(LISTENERS),
  trigger: keyOf(TRIGGERS),
  shape: keyOf(SHAPES),
  use: fc.constantFrom("ack", "ack", "text", "own message"),
  fakeAcks: fc.boolean(),
  awaitsEvent: fc.constantFrom(undefined, undefined, "listener", "map"),
});

/** Sampling alone would omit some of the many objects. */
const examples = OBJECT_WAYS.flatMap((way) =>
  // With relays, a fake gets a copy of a collection.
  (/router|hooks|factory/.test(way[0]) ? [undefined, "map"] : [undefined]).map((awaitsEvent) => [
    { way, listener: "async", trigger: "timer", shape: "class", use: "ack", awaitsEvent },
  ]),
);

test("a warning names exactly those calls of a listener that reach a fake directly", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ way, listener, trigger, shape, use, fakeAcks, awaitsEvent }) => {
      console.warn.mockClear();
      const [[membersFor, subscribe], { inFunction, inBody }] = [way[1], TRIGGERS[trigger]];
      let [isCalling, isDirect, uses] = [false, false, []];
      const bus = external("bus", () => {
        const source = new EventEmitter();
        function deliver() {
          const message = SHAPES[shape](() => void (isDirect ||= isCalling));
          source.emit("message", message);
          return message;
        }
        async function publish() {
          const message = deliver();
          if (fakeAcks) await message.ack();
        }
        return {
          ...membersFor(source),
          async ping() {},
          onReady: (listener) => void source.once("ready", listener.get?.("ready") ?? listener),
          start: async () => void setTimeout(() => source.emit("ready"), 5),
          publish,
          deliver: () => void deliver(),
          publishLater: async () => void setTimeout(publish, 5),
        };
      });
      function useMessage(message) {
        isCalling = true;
        const result = use === "own message" ? SHAPES[shape](() => {}).ack() : message[use]();
        isCalling = false;
        uses.push(result);
        return result;
      }
      async function consume() {
        const kept = [];
        // A function that awaits an event gets relays for all its listeners.
        const onReady = (ready) => bus.onReady(awaitsEvent === "map" ? new Map([["ready", ready]]) : ready);
        if (awaitsEvent) await Promise.all([new Promise(onReady), bus.start()]);
        await subscribe(bus, LISTENERS[listener](useMessage, kept));
        await bus.ping();
        await inFunction?.(bus);
        await wait(100);
        for (const message of kept) await useMessage(message);
        await Promise.all(uses);
      }
      async function body(cluster) {
        [isDirect, uses] = [false, []];
        const done = cluster.call("consume");
        await cluster.sleep("50ms");
        await inBody?.(cluster, bus);
        await done;
        expect(uses).toHaveLength(1);
      }
      await checkEveryFault({ consume, publish: () => bus.publish() }, body, TWO_RUNS);
      const named = subjects().filter((subject) => !subject.startsWith("The work that bus.deliver"));
      expect(named, warnings().join("\n")).toEqual(isDirect ? ["A call of ack(...)"] : []);
    }),
    { seed: 1, numRuns: numRuns + examples.length, examples },
  ),
);

/** Each makes the members of a fake that stores listeners, and compares them by identity. */
const REGISTRIES = {
  emitter() {
    const emitter = new EventEmitter();
    return {
      on: (listener) => void emitter.on("message", listener),
      off: (listener) => void emitter.off("message", listener),
      list: () => emitter.listeners("message"),
    };
  },
  set() {
    const set = new Set();
    return {
      on: (listener) => void set.add(listener),
      off: (listener) => void set.delete(listener),
      list: () => [...set],
    };
  },
  "replaced array"() {
    let all = [];
    return {
      on: (listener) => void (all = [...all, listener]),
      off: (listener) => void (all = all.filter((each) => each !== listener)),
      list: () => all,
    };
  },
};

const STEPS = {
  on: (bus, listener) => bus.on(listener),
  off: (bus, listener) => bus.off(listener),
  has: (bus, listener) => bus.has(listener),
  includes: (bus, listener) => bus.list().includes(listener),
  count: (bus) => bus.list().length,
  publish: (bus) => bus.publish(),
};

const busFor = (registry) => ({
  ...registry,
  has: (listener) => registry.list().includes(listener),
  publish: async () => registry.list().map((listener) => listener({ text: () => "hello" })),
});

const subscriptions = fc.record({
  registry: keyOf(REGISTRIES),
  steps: fc.array(fc.tuple(keyOf(STEPS), fc.nat(1)), { minLength: 1, maxLength: 8 }),
  sharesFake: fc.boolean(),
  sharesListeners: fc.boolean(),
});

test("subscriptions behave as in plain Node.js in every run, without further runs", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(subscriptions, async ({ registry, steps, sharesFake, sharesListeners }) => {
      const newListeners = () => [0, 1].map((id) => (message) => `${id} ${message.text()}`);
      const [shared, kept] = [REGISTRIES[registry](), newListeners()];
      async function perform(bus) {
        const [listeners, seen] = [sharesListeners ? kept : newListeners(), [await bus.publish()]];
        for (const [step, id] of steps) seen.push((await STEPS[step](bus, listeners[id])) ?? null);
        for (const listener of listeners) while (bus.has(listener)) bus.off(listener);
        return seen;
      }
      const expected = await perform(busFor(REGISTRIES[registry]()));
      const bus = external("bus", () => busFor(sharesFake ? shared : REGISTRIES[registry]()));
      const results = [];
      const body = async (cluster) => void results.push(await cluster.call("f"));
      const { runs } = await checkEveryFault({ f: () => perform(bus) }, body, { faults: [], runs: 3 });
      expect(results).toEqual(Array(runs).fill(expected));
      expect(shared.list()).toEqual([]);
    }),
    { seed: 1, numRuns },
  ),
);

const withListeners = (listeners) =>
  external("bus", () => ({
    on: (listener) => void listeners.add(listener),
    async publish() {
      for (const listener of listeners) await listener(SHAPES.literal(() => {}));
    },
  }));

const acknowledge = async (message) => await message.ack();

test.each([
  ["a function", (consume) => consume],
  ["a workflow", (consume) => workflow((flow) => flow.step(consume))],
])("a module's listener is watched if the body only calls %s that uses it", async (_, define) => {
  const errors = [];
  const bus = external("bus", () =>
    Object.assign(new EventEmitter(), {
      errors,
      async publish() {
        this.emit(
          "message",
          SHAPES.literal(() => {}),
        );
      },
    }),
  );
  const consume = define(() => Promise.race([once(bus.on("message", acknowledge), "idle"), bus.publish()]));
  const body = (cluster) =>
    cluster.call("consume").then(() => errors.length === 0 || Promise.reject(errors[0]));
  // V8 shows a scan only the variables that some closure uses.
  const search = () => checkEveryFault({ consume }, body, TWO_RUNS);
  await search();
  expect(subjects()).toEqual(["A call of ack(...)"]);
});

test("a listener is watched if the body only checks its calls", async () => {
  const listener = vi.fn(acknowledge);
  const bus = external("bus", () => {
    const listeners = [];
    return {
      on: vi.fn((each) => void listeners.push(each)),
      publish: async () => await listeners[0](SHAPES.literal(() => {})),
    };
  });
  const body = vi.fn(async (cluster) => {
    await cluster.call("f");
    expect(bus.on).toHaveBeenCalledWith(listener);
    expect(listener).toHaveBeenCalled();
  });
  const { runs } = await checkEveryFault({ f: () => bus.publish(bus.on(listener)) }, body, TWO_RUNS);
  expect(subjects()).toEqual(["A call of ack(...)"]);
  expect(body).toHaveBeenCalledTimes(runs);
});

test("a listener is watched if it has the name of the method's parameter", async () => {
  const listener = acknowledge;
  const bus = external("bus", () => ({
    on(listener) {
      this.listener = listener;
    },
    async publish() {
      await this.listener(SHAPES.literal(() => {}));
    },
  }));
  const f = () => bus.publish(bus.on(listener));
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), TWO_RUNS);
  expect(subjects()).toEqual(["A call of ack(...)"]);
});

test.each([
  ["reads its data", (message) => message.id, []],
  ["calls its method", (message) => message.id && message.ack(), ["Any call of ack(...)"]],
  ["passes it on", (message) => acknowledge(message), ["Any call of ack(...)"]],
  ["calls a method of its data", (message) => message.reply.ack(), ["A call of ack(...)"]],
])("a frozen message gets the right warnings if its listener %s", async (_, listener, expected) => {
  const bus = external("bus", () =>
    Object.assign(new EventEmitter(), {
      async publish() {
        this.emit("message", Object.freeze({ id: 1, reply: new Message(() => {}), async ack() {} }));
      },
    }),
  );
  const f = () => bus.publish(void bus.on("message", listener));
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), TWO_RUNS);
  expect(subjects()).toEqual(expected);
});

test("a set that all runs share keeps one original listener", async () => {
  const listeners = new Set();
  const bus = withListeners(listeners);
  const listener = (message) => message.text();
  async function f() {
    bus.on(listener);
    await bus.publish();
  }
  const body = vi.fn((cluster) => cluster.call("f").then(() => expect(listeners.size).toBe(1)));
  expect(body).toHaveBeenCalledTimes((await checkEveryFault({ f }, body, TWO_RUNS)).runs);
  expect([...listeners]).toEqual([listener]);
});

test("a shared set that lies too deep for a scan keeps one listener", async () => {
  const listeners = new Set();
  let add = (listener) => void listeners.add(listener);
  for (let depth = 0; depth < 100; depth++) {
    const inner = add;
    add = (listener) => inner(listener);
  }
  const bus = external("bus", () => ({ on: (listener) => add(listener), count: async () => listeners.size }));
  const listener = (message) => message.text();
  const f = () => bus.count(bus.on(listener));
  await checkEveryFault({ f }, async (cluster) => expect(await cluster.call("f")).toBe(1), TWO_RUNS);
});

test("a synchronous event keeps its warning if a library makes the listener's call", async () => {
  const settle = compileFunction("return (message) => void message.ack()", [], {
    filename: "/app/node_modules/acks/index.js",
  })();
  const bus = external("bus", () =>
    Object.assign(new EventEmitter(), {
      async ping() {},
      deliver() {
        this.emit(
          "message",
          SHAPES.literal(() => {}),
        );
      },
    }),
  );
  const f = () => bus.ping(bus.on("message", (message) => settle(message)).deliver());
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), TWO_RUNS);
  expect(subjects()).toEqual([expect.stringMatching(/^The work that .*deliver/)]);
});

let slot = null;
const [emitter, list] = [new EventEmitter(), []];

/** Each subscribes through a fake that all runs share, unsubscribes without it, and counts the listeners. */
test.each([
  [
    "an emitter",
    (h) => void emitter.on("message", h),
    (h) => emitter.off("message", h).listenerCount("message"),
  ],
  ["a list", (h) => void list.push(h), (h) => (list.includes(h) && list.pop() ? list.length : 1)],
  ["a variable", (h) => void (slot ??= h), (h) => (slot === h ? Number((slot = null)) : 1)],
])("a function can remove its listener directly from %s", async (_, on, remove) => {
  const bus = external("bus", () => ({ on, async ping() {} }));
  async function f() {
    const listener = (message) => message.text();
    await bus.ping(bus.on(listener));
    return remove(listener);
  }
  const body = async (cluster) => expect(await cluster.call("f")).toBe(0);
  await checkEveryFault({ f }, body, { faults: [], runs: 3 });
});

test("one listener can go to a new fake and to one that a function uses directly", async () => {
  const listeners = new Set();
  const [fresh, shared] = [external("fresh", () => busFor(REGISTRIES.set())), withListeners(listeners)];
  async function f() {
    const listener = (message) => message.text();
    await fresh.publish(fresh.on(listener));
    await shared.publish(shared.on(listener));
    listeners.delete(listener);
    return listeners.size;
  }
  await checkEveryFault({ f }, async (cluster) => expect(await cluster.call("f")).toBe(0), TWO_RUNS);
});

test("the body finds its own listener in a variable", async () => {
  let stored = null;
  const bus = external("bus", () => ({ on: (listener) => void (stored = listener), async ping() {} }));
  const listener = (message) => message.text();
  const f = () => bus.ping(bus.on(listener));
  const body = vi.fn(async (cluster) => {
    stored = undefined;
    await cluster.call("f");
    expect(stored).toBe(listener);
  });
  expect(body).toHaveBeenCalledTimes((await checkEveryFault({ f }, body, TWO_RUNS)).runs);
});

test("the body can remove a function's listener", async () => {
  const bus = external("bus", () => {
    let stored = null;
    return busFor({
      on: (given) => void (stored = given),
      off: (given) => void (stored === given && (stored = null)),
      list: () => (stored ? [stored] : []),
    });
  });
  const listener = (message) => message.text();
  const body = vi.fn(async (cluster) => {
    await cluster.call("f");
    expect(bus.has(listener)).toBe(true);
    bus.off(listener);
    expect(await bus.publish()).toEqual([]);
  });
  const { runs } = await checkEveryFault({ f: () => bus.publish(bus.on(listener)) }, body, TWO_RUNS);
  expect(body).toHaveBeenCalledTimes(runs);
});

test("options keep their identity, and get their callbacks back", async () => {
  const observers = new Set();
  const bus = external("bus", () => ({
    observe: (observer) => void observers.add(observer),
    forget: (observer) => observers.delete(observer),
    ping: async () => {},
  }));
  const next = (message) => message.text();
  const observer = { next };
  const f = () => bus.ping(bus.observe(observer)).then(() => bus.forget(observer));
  const body = vi.fn(async (cluster) => expect(await cluster.call("f")).toBe(true));
  expect(body).toHaveBeenCalledTimes((await checkEveryFault({ f }, body, TWO_RUNS)).runs);
  expect(observer.next).toBe(next);
});

const idOf = (message) => message.id;
const fieldsOf = ["id", "text"].map((key) => (message) => message[key]);

/** Each has the members of a fake, and a correct function that returns true. */
const HARMLESS = {
  "a list of an emitter's listeners": [
    () => ({ events: new EventEmitter() }),
    ({ events }) => events.on("message", idOf).listeners("message").includes(idOf),
  ],
  "the listeners of events.once": [
    () => ({ events: new EventEmitter() }),
    async ({ events }) => {
      await Promise.all([once(events, "message"), events.emit("message")]);
      return events.eventNames().length === 0;
    },
  ],
  "a listener that the fake removes": [
    () => ({
      events: new EventEmitter(),
      async reset() {
        this.events.off("message", idOf);
      },
    }),
    async (bus) => {
      const { events } = bus;
      await bus.reset(void events.on("message", idOf));
      return events.eventNames().length === 0;
    },
  ],
  "the removal of a listener that the fake had first": [
    () => ({ events: new EventEmitter().on("message", fieldsOf[0]) }),
    ({ events }) => {
      events.on("other", fieldsOf[1]);
      events.off("message", fieldsOf[0]);
      return events.listenerCount("message") === 0;
    },
  ],
  "an emitter that is read twice": [
    () => ({ events: new EventEmitter() }),
    (bus) => Object.is(bus.events, bus.events),
  ],
  "a removal from an EventTarget": [
    () => ({ target: new EventTarget() }),
    ({ target }) => {
      const types = [];
      const note = (event) => types.push(event.type);
      target.addEventListener("message", note);
      target.removeEventListener("message", note);
      return target.dispatchEvent(new Event("message")) && types.length === 0;
    },
  ],
  "a property that is read back": [
    () => ({ onmessage: null }),
    (bus) => (bus.onmessage = idOf) && bus.onmessage === idOf,
  ],
  "a handler with a revoked proxy": [
    () => ({ route() {} }),
    (bus) => {
      const { proxy, revoke } = Proxy.revocable({}, {});
      revoke();
      return bus.route(Object.assign(new Consumer(idOf), { draft: proxy })) ?? true;
    },
  ],
  "a replaced method": [
    () => ({ async has() {} }),
    (bus) => (bus.has = async (key) => key.length > 0) && bus.has("key"),
  ],
  "a stored source text": [
    () => ({ define: (code) => String(code) }),
    (bus) => bus.define(idOf).includes("message.id"),
  ],
  "a handler that creates a response": [
    () => ({
      route(handler) {
        this.get = async () => handler({ text: (body) => new Response(body) }).ok;
      },
    }),
    (bus) => bus.route((context) => context.text("ok")) ?? bus.get(),
  ],
  "options that an operation gets too": [
    () => ({ configure() {}, run: async ({ job }) => await job(1) }),
    (bus) => {
      const options = { job: (id) => Promise.resolve(id > 0) };
      return bus.configure(options) ?? bus.run(options);
    },
  ],
};

test.each(Object.entries(HARMLESS))(
  "watching %s causes no warning and no further run",
  async (_, [create, use]) => {
    const bus = external("bus", () => ({ async ping() {}, ...create() }));
    const f = () => bus.ping().then(() => use(bus));
    async function bodyRuns(runs) {
      const body = vi.fn(async (cluster) => expect(await cluster.call("f")).toBe(true));
      await checkEveryFault({ f }, body, { faults: [], runs });
      return body.mock.calls.length;
    }
    const [one, two, three] = [await bodyRuns(1), await bodyRuns(2), await bodyRuns(3)];
    expect(two - one).toBe(three - two);
    expect(warnings()).toEqual([]);
  },
);

test.each([
  ["an async field", (use) => Object.assign(new (class {})(), { consume: async (message) => use(message) })],
  ["a method", (use) => Object.create({ consume: (message) => use(message) })],
])("%s is watched if the fake calls it without its object", async (_, handlerFor) => {
  const bus = external("bus", () => ({
    route({ consume }) {
      this.publish = async () => await consume(new Message(() => {}));
    },
  }));
  const f = async () => bus.route(handlerFor((message) => message.ack())) ?? bus.publish();
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), TWO_RUNS);
  expect(subjects()).toEqual(["A call of ack(...)"]);
});

test("a class gets no warning for its own objects, if a fake creates it", async () => {
  class Job {
    constructor(message) {
      this.message = message;
      this.cache = new Message(() => {});
    }
    async prepare() {
      await this.cache.touch();
    }
    async run() {
      await this.prepare();
      return this.message.text();
    }
  }
  const bus = external("bus", () => ({ run: async (type) => new type(new Message(() => {})).run() }));
  await checkEveryFault({ f: () => bus.run(Job) }, (cluster) => cluster.call("f"), TWO_RUNS);
  expect(warnings()).toEqual([]);
});

test.each(["function", "body"])(
  "the %s can remove a getter's listener from a shared set",
  async (remover) => {
    const [listeners, listener] = [new Set(), (message) => message.text()];
    const handler = {
      get listener() {
        return listener;
      },
    };
    const bus = external("bus", () => ({
      add: (given) => void listeners.add(given.listener),
      async ping() {},
    }));
    const add = () => bus.ping(bus.add(handler));
    const remove = () => listeners.delete(handler.listener);
    const [f, body] =
      remover === "body"
        ? [add, (cluster) => cluster.call("f").then(remove)]
        : [() => add().then(remove), (cluster) => cluster.call("f")];
    const sizes = [];
    const noting = (cluster) => body(cluster).then(() => sizes.push(listeners.size));
    await checkEveryFault({ f }, noting, TWO_RUNS);
    expect(sizes).toEqual([0, 0]);
  },
);

test("a function that calls its own listener gets no warning", async () => {
  const bus = external("bus", () => ({ observe() {}, async ping() {} }));
  async function f() {
    const observer = { next: (message) => message.ack() };
    bus.observe(observer);
    await bus.ping(await observer.next(SHAPES.literal(() => {})));
  }
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), TWO_RUNS);
  expect(warnings()).toEqual([]);
});

test.each([
  ["the user's", async (request, next) => await next({ ...request, isSigned: true })],
  [
    "a library's",
    compileFunction("return async (request, proceed) => await request.sign().then(proceed)", [], {
      filename: "/app/node_modules/signer/index.js",
    })(),
  ],
])("%s middleware is a part of its operation", async (_, middleware) => {
  const http = external("http", () => {
    let around = null;
    return {
      use: (given) => void (around = given),
      get: async () => await around({ async sign() {} }, async () => 200),
    };
  });
  const f = () => http.get(http.use(middleware));
  await checkEveryFault({ f }, async (cluster) => expect(await cluster.call("f")).toBe(200), TWO_RUNS);
  expect(warnings()).toEqual([]);
});

class Sender {
  async send(message) {
    await message.ack();
  }
}

/** A function's own library, which passes an object to its own method and then to the user's code. */
const Pool = compileFunction(
  "return class { use(work) { this.lend({ async query() {} }, work) } lend(connection, work) { work(connection) } }",
  [],
  { filename: "/app/node_modules/pool/index.js" },
)();

const ackFor = async (message) => await message.ack();
const inObject = (members) => () => Object.create(members);

/** Each has a function's object, and a fake's code that acknowledges a message itself. */
test.each([
  [
    "a curried middleware",
    () => (next) => (message) => next(message),
    (use, message) => use(ackFor)(message),
  ],
  ["a middleware", () => (message, next) => next(message), (use, message) => use(message, ackFor)],
  [
    "a returned argument",
    () => (message) => ({ message, done() {} }),
    (use, message) => use(message).message.ack(),
  ],
  [
    "the fake's object behind a getter",
    inObject({
      get sender() {
        return this.stored;
      },
    }),
    (object, message) => Object.assign(object, { stored: new Sender() }).sender.send(message),
  ],
  [
    "the fake's object behind a method",
    inObject({
      sender() {
        return this.stored;
      },
    }),
    (object, message) => Object.assign(object, { stored: new Sender() }).sender().send(message),
  ],
  [
    "the fake's object in a field",
    inObject({ close() {} }),
    (object, message) => (object.sender ??= new Sender()).send(message),
  ],
  [
    "a handler's own helper",
    () =>
      new (class {
        sender = new Sender();
        tick() {
          this.sender.send(new Message(() => {}));
        }
      })(),
    (handler) => handler.tick(),
  ],
  [
    "a library in a handler",
    () =>
      new (class {
        pool = new Pool();
        tick() {
          this.pool.use((connection) => void connection.query());
        }
      })(),
    (handler) => handler.tick(),
  ],
])("%s causes no warning", async (_, objectFor, pass) => {
  const bus = external("bus", () => ({
    use(object) {
      this.publish = async () => void (await pass(object, new Message(() => {})));
    },
  }));
  async function f() {
    const object = objectFor();
    for (const _ of [1, 2]) await (bus.use(object) ?? bus.publish());
  }
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), TWO_RUNS);
  expect(warnings()).toEqual([]);
});

test("a search finds a double charge once the function follows the warning", async () => {
  const queue = external("queue", () =>
    Object.assign(new EventEmitter(), {
      charges: [],
      async poll() {
        setTimeout(() => this.emit("order", { charge: async () => void this.charges.push(1) }), 5);
      },
    }),
  );
  const charge = (order) => order.charge().catch(() => order.charge());
  const body = (cluster) =>
    Promise.allSettled([cluster.call("f")])
      .then(() => cluster.settle())
      .then(() => expect(queue.charges.length, "charges").toBeLessThan(2));
  async function inListener() {
    queue.once("order", charge);
    await queue.poll().then(() => wait(20));
  }
  await checkEveryFault({ f: inListener }, body, { faults: ["timeout"] });
  expect(subjects()).toEqual(["A call of charge(...)"]);
  async function inFunction() {
    const order = new Promise((resolve) => queue.once("order", resolve));
    await queue.poll();
    await charge(await order);
  }
  await expect(checkEveryFault({ f: inFunction }, body, { faults: ["timeout"] })).rejects.toThrow("charges");
});

test.each([
  ["an argument", (resolve) => resolve],
  ["an option", (resolve) => ({ process: resolve })],
])("a function can await a constructor's callback in %s, and then gets faults", async (_, argumentFor) => {
  const queue = external("queue", () => {
    const [source, charges] = [new EventEmitter(), []];
    return {
      charges,
      Worker: class {
        constructor(given) {
          source.on("job", given.process ?? given);
        }
      },
      add: async () =>
        void setTimeout(() => source.emit("job", { charge: async () => void charges.push(1) }), 5),
    };
  });
  async function f() {
    const [job] = await Promise.all([
      new Promise((resolve) => new queue.Worker(argumentFor(resolve))),
      queue.add(),
    ]);
    await job.charge().catch(() => job.charge());
  }
  async function body(cluster) {
    await Promise.allSettled([cluster.call("f")]);
    await cluster.settle();
    expect(queue.charges.length, "charges").toBeLessThan(2);
  }
  await checkEveryFault({ f }, body, { faults: [] });
  const { message } = await checkEveryFault({ f }, body, { faults: ["timeout"] }).catch((error) => error);
  const [, replay] = /replay: "(.*)"/.exec(message);
  await expect(checkEveryFault({ f }, body, { replay })).rejects.toThrow("charges");
});
