/** A fake with one event, and the ways in which a function can wait for it. */

import { EventEmitter, on, once } from "node:events";

export const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

const SOCKETS = {
  "empty slot": () => ({ onmessage: null }),
  "camel case": () => ({ onMessage: undefined }),
  "default listener": () => ({ onmessage() {} }),
  "no slot": () =>
    new (class {
      close() {}
    })(),
};

const connected = (kind) => async (jobs) => {
  const { socket } = await jobs.connect(kind);
  return {
    promise: new Promise((resolve) => (socket["onMessage" in socket ? "onMessage" : "onmessage"] = resolve)),
  };
};

/** The fake announces the end of a job in every way at once. */
export function createJobs() {
  const done = Promise.withResolvers();
  const jobs = Object.assign(new EventEmitter(), {
    charges: [],
    state: { done: done.promise },
    async subscribe(listener) {
      jobs.on("done", (event) =>
        listener.next ? listener.next(event) : (listener.onDone ?? listener)(event),
      );
    },
    observe: (observer) => void jobs.on("done", (event) => observer.next(event)),
    target: new EventTarget(),
    hooks: { done: [] },
    watchers: new Set([() => {}]),
    slots: {},
    routes: [],
    Worker: class {
      constructor(process) {
        jobs.on("done", process);
      }
    },
    route(handlers) {
      jobs.routes.push({ handle: (event) => (handlers.done ?? [...handlers.values()][0])(event) });
    },
    async consume({ topics }) {
      for (const { handlers } of topics) jobs.once("done", handlers.done);
    },
    async watch() {
      const [emitter, controller] = [new EventEmitter(), new AbortController()];
      jobs.once("done", (event) => {
        emitter.emit("done", event);
        controller.abort(event);
      });
      return { emitter, signal: controller.signal };
    },
    async connect(kind) {
      const socket = SOCKETS[kind]();
      jobs.once("done", (event) => (socket.onmessage ?? socket.onMessage)?.(event));
      return { socket };
    },
    announce() {
      jobs.emit("done", { amount: 7 });
      jobs.target.dispatchEvent(new CustomEvent("done", { detail: { amount: 7 } }));
      jobs.ondone?.({ amount: 7 });
      const listeners = [jobs.hooks.done, [...jobs.watchers], Object.values(jobs.slots)].flat();
      for (const each of [...listeners, ...jobs.routes.map(({ handle }) => handle)]) each({ amount: 7 });
      done.resolve({ amount: 7 });
    },
    finish: async () => jobs.announce(),
    start: async (ms) => void setTimeout(jobs.announce, ms),
    async charge(key, amount) {
      if (!jobs.charges.some((each) => each.key === key)) jobs.charges.push({ key, amount });
    },
  });
  return jobs;
}

class Observer {
  #resolve;
  constructor(resolve) {
    this.#resolve = resolve;
  }
  next(event) {
    this.#resolve(event);
  }
}

const subscribed = (listenerFor) => async (jobs) => {
  const { promise, resolve } = Promise.withResolvers();
  await jobs.subscribe(listenerFor(resolve));
  return { promise };
};

/** Each subscribes, and returns the promise of the event in an object. */
export const WAYS = {
  listener: (jobs) => ({ promise: new Promise((resolve) => jobs.once("done", resolve)) }),
  "events.once": (jobs) => ({ promise: once(jobs, "done").then(([event]) => event) }),
  "events.on": (jobs) => ({
    promise: on(jobs, "done")
      .next()
      .then(({ value }) => value[0]),
  }),
  subscription: subscribed((resolve) => resolve),
  "async listener": subscribed((resolve) => async (event) => resolve(await event)),
  option: subscribed((onDone) => ({ onDone })),
  observer: (jobs) => ({ promise: new Promise((resolve) => jobs.observe(new Observer(resolve))) }),
  "observer of an async method": subscribed((resolve) => new Observer(resolve)),
  property: (jobs) => ({ promise: new Promise((resolve) => (jobs.ondone = resolve)) }),
  EventTarget: (jobs) => ({
    promise: new Promise((resolve) => jobs.target.addEventListener("done", ({ detail }) => resolve(detail))),
  }),
  async "emitter in a result"(jobs) {
    return { promise: once((await jobs.watch()).emitter, "done").then(([event]) => event) };
  },
  async "signal in a result"(jobs) {
    const { signal } = await jobs.watch();
    return { promise: once(signal, "abort").then(() => signal.reason) };
  },
  async "nested option"(jobs) {
    const { promise, resolve } = Promise.withResolvers();
    await jobs.consume({ topics: [{ handlers: { done: resolve } }] });
    return { promise };
  },
  worker: (jobs) => ({ promise: new Promise((resolve) => new jobs.Worker(resolve)) }),
  "fake's list": (jobs) => ({ promise: new Promise((resolve) => jobs.hooks.done.push(resolve)) }),
  "fake's set": (jobs) => ({ promise: new Promise((resolve) => jobs.watchers.add(resolve)) }),
  "fake's dictionary": (jobs) => ({ promise: new Promise((resolve) => (jobs.slots.done = resolve)) }),
  "fake's records": (jobs) => ({ promise: new Promise((handle) => jobs.routes.push({ handle })) }),
  map: (jobs) => ({ promise: new Promise((resolve) => jobs.route(new Map([["done", resolve]]))) }),
  set: (jobs) => ({ promise: new Promise((resolve) => jobs.route(new Set([resolve]))) }),
  dictionary: (jobs) => ({ promise: new Promise((done) => jobs.route({ __proto__: null, done })) }),
  ...Object.fromEntries(Object.keys(SOCKETS).map((kind) => [`socket: ${kind}`, connected(kind)])),
  "stored promise": (jobs) => ({ promise: jobs.state.done }),
};

const instance = (type) => (listener) => new (type(listener))();
const receiver = (listener, base = class {}) =>
  class Receiver extends base {
    accepts(topic) {
      return topic === "jobs";
    }
    receive(event) {
      return listener(event);
    }
  };
const receive = (object, event) => object.receive(event);
const withReadOnly = (object, value) => Object.defineProperty(object, "receive", { value, enumerable: true });
const HANDLER = Symbol("handler");

class Router extends Map {
  receive(event) {
    return this.get("jobs")(event);
  }
}

class PrivateRouter extends Map {
  #topic = "jobs";
  get(topic = this.#topic) {
    return super.get(topic);
  }
  receive(event) {
    return this.get()(event);
  }
}

/** A compiler for older runtimes keeps private fields in such a map. */
const lookups = new WeakMap();

class CountingRouter extends Router {
  constructor() {
    super();
    lookups.set(this, { count: 0 });
  }
  get(topic) {
    lookups.get(this).count++;
    return super.get(topic);
  }
}

class Hooks extends Array {
  receive(event) {
    for (const hook of this) hook(event);
  }
}

class PrivateHooks extends Array {
  #calls = 0;
  get head() {
    return this[this.#calls];
  }
  first() {
    return this[this.#calls];
  }
  receive(event) {
    for (const hook of this.slice(this.#calls)) hook(event);
  }
}

class DefaultingRouter extends Map {
  get(topic) {
    return super.get(topic) ?? super.get("*");
  }
}

const withFrozenPrototype = (type) => Object.freeze(type.prototype).constructor;
const inField = (inner) => Object.assign(new (class App {})(), { inner });
const receiveInner = ({ inner }, event) => inner.receive(event);

/** Each makes a function's object or class for a listener, and has the code with which a fake passes an event to it. */
export const OBJECTS = {
  method: [instance(receiver), receive],
  "method behind a predicate": [
    instance(receiver),
    (object, event) => object.accepts("mail") || (object.accepts("jobs") && object.receive(event)),
  ],
  "inherited method": [instance((listener) => class extends receiver(listener) {}), receive],
  "async method": [
    instance(
      (listener) =>
        class {
          async receive(event) {
            return listener(await event);
          }
        },
    ),
    receive,
  ],
  "frozen instance": [(listener) => Object.freeze(new (receiver(listener))()), receive],
  "frozen field": [
    (listener) => Object.freeze(Object.assign(new (class {})(), { receive: listener })),
    receive,
  ],
  "frozen observer": [
    (listener) => Object.freeze(Object.assign(new (class {})(), { next: listener })),
    (observer, event) => observer.next(event),
  ],
  "nested field": [
    (listener) => Object.assign(new (class {})(), { topics: { jobs: [listener] } }),
    ({ topics }, event) => topics.jobs[0](event),
  ],
  getter: [
    (listener) => ({
      get receive() {
        return listener;
      },
    }),
    receive,
  ],
  "private field": [
    instance(
      (listener) =>
        class {
          #listener = listener;
          get receive() {
            return this.#listener;
          }
        },
    ),
    receive,
  ],
  "instance in options": [
    (listener) => ({ all: [new (receiver(listener))()] }),
    ({ all }, event) => all[0].receive(event),
  ],
  "instance in a map": [
    (listener) => new Map([["jobs", new (receiver(listener))()]]),
    (map, event) => map.get("jobs").receive(event),
  ],
  ...Object.fromEntries(
    [Map, Set, Array, Error, URLSearchParams].map((type) => [
      `method of a subclass of ${type.name}`,
      [instance((listener) => receiver(listener, type)), receive],
    ]),
  ),
  "field of a map": [(listener) => Object.assign(new Map(), { receive: listener }), receive],
  "field of a list": [(listener) => Object.assign([], { receive: listener }), receive],
  "field of an error": [(listener) => Object.assign(new Error("late"), { receive: listener }), receive],
  router: [(listener) => new Router().set("jobs", listener), receive],
  "router with a private field": [(listener) => new PrivateRouter().set("jobs", listener), receive],
  "router with compiled private state": [(listener) => new CountingRouter().set("jobs", listener), receive],
  "router with a default": [
    (listener) => new DefaultingRouter().set("*", listener),
    (router, event) => router.get("jobs")(event),
  ],
  "getter of a private router": [
    (listener) =>
      new (class extends PrivateRouter {
        get receive() {
          return this.get();
        }
      })().set("jobs", listener),
    receive,
  ],
  "chain of hooks": [(listener) => Hooks.of(listener), receive],
  "private chain of hooks": [(listener) => PrivateHooks.of(listener), receive],
  "first of private hooks": [(listener) => PrivateHooks.of(listener), (hooks, event) => hooks.first()(event)],
  "head of private hooks": [(listener) => PrivateHooks.of(listener), (hooks, event) => hooks.head(event)],
  "subclass of Promise": [(listener) => new (receiver(listener, Promise))(() => {}), receive],
  "field of a promise": [(listener) => Object.assign(Promise.resolve(), { receive: listener }), receive],
  "instance in an instance": [(listener) => inField(new (receiver(listener))()), receiveInner],
  "instance in a list of an instance": [
    (listener) => inField([inField(new (receiver(listener))())]),
    ({ inner }, event) => receiveInner(inner[0], event),
  ],
  "field of an inner instance": [
    (listener) => inField(Object.assign(new (class {})(), { receive: (event) => listener(event) })),
    receiveInner,
  ],
  "rest parameter": [(listener) => Object.create({ receive: (...given) => listener(...given) }), receive],
  "default parameter": [(listener) => Object.create({ receive: (event = {}) => listener(event) }), receive],
  setter: [
    instance(
      (listener) =>
        class {
          get job() {
            return null;
          }
          set job(event) {
            listener(event);
          }
        },
    ),
    (object, event) => void (object.job = event),
  ],
  "returned listener": [
    (listener) => Object.create({ handlerFor: () => listener }),
    (object, event) => object.handlerFor("jobs")(event),
  ],
  "compiled private field": [
    instance((listener) => {
      const listeners = new WeakMap();
      return class {
        constructor() {
          listeners.set(this, listener);
        }
        receive(event) {
          return listeners.get(this)(event);
        }
      };
    }),
    receive,
  ],
  "frozen prototype": [(listener) => new (withFrozenPrototype(receiver(listener)))(), receive],
  "frozen class": [
    (listener) =>
      Object.freeze(
        class {
          id = 1;
          static receive(event) {
            return listener(event);
          }
        },
      ),
    receive,
  ],
  "static options": [
    (listener) => Object.assign(class {}, { inner: { receive: (event) => listener(event) } }),
    receiveInner,
  ],
  ...Object.fromEntries(
    Object.entries({
      get: (router) => router.get(),
      loop: (router) => [...router][0][1],
    }).map(([way, find]) => [
      `${way} in a router in a field`,
      [
        (listener) => Object.assign(new (class {})(), { routes: new PrivateRouter().set("jobs", listener) }),
        ({ routes }, event) => find(routes)(event),
      ],
    ]),
  ),
  "read-only option": [(listener) => withReadOnly({}, listener), receive],
  "read-only field": [(listener) => withReadOnly(new (class {})(), listener), receive],
  symbol: [(listener) => ({ [HANDLER]: listener }), (object, event) => object[HANDLER](event)],
  class: [receiver, (type, event) => new type().receive(event)],
  "class in options": [
    (listener) => ({ all: [receiver(listener)] }),
    ({ all }, event) => new all[0]().receive(event),
  ],
  "static method": [
    (listener) =>
      class {
        id = 1;
        static receive(event) {
          return listener(event);
        }
      },
    receive,
  ],
  "static field": [(listener) => Object.assign(class {}, { receive: (event) => listener(event) }), receive],
  "argument of a base class": [
    (listener) => {
      class Job {
        constructor(event) {
          this.event = event;
        }
      }
      return class extends Job {
        run() {
          return listener(this.event);
        }
      };
    },
    (type, event) => new type(event).run(),
  ],
  "private argument": [
    (listener) =>
      class {
        #event;
        constructor(event) {
          this.#event = event;
        }
        run() {
          return listener(this.#event);
        }
      },
    (type, event) => new type(event).run(),
  ],
  emitter: [
    (listener) => new EventEmitter().on("job", listener),
    (emitter, event) => emitter.emit("job", event),
  ],
  EventTarget: [
    (listener) => {
      const target = new EventTarget();
      target.addEventListener("job", ({ detail }) => listener(detail));
      return target;
    },
    (target, detail) => target.dispatchEvent(new CustomEvent("job", { detail })),
  ],
};

/** Each has the members with which a fake takes such an object, and the code with which a function gives it. */
export const HANDOVERS = {
  method: [(all) => ({ add: (object) => void all.push(object) }), (bus, object) => bus.add(object)],
  operation: [(all) => ({ add: async (object) => void all.push(object) }), (bus, object) => bus.add(object)],
  constructor: [
    (all) => ({
      Worker: class {
        constructor(object) {
          all.push(object);
        }
      },
    }),
    (bus, object) => void new bus.Worker(object),
  ],
  list: [(all) => ({ all }), (bus, object) => void bus.all.push(object)],
  setter: [
    (all) => ({
      consumer: {
        async start() {},
        set handler(object) {
          all.push(object);
        },
      },
    }),
    (bus, object) => void (bus.consumer.handler = object),
  ],
};
