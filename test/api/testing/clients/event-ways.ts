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
