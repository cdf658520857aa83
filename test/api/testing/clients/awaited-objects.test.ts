/** A function can await an event that a fake passes to the function's own object or class. */

import { EventEmitter, on, once } from "node:events";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";
import { HANDOVERS, OBJECTS, wait } from "./event-ways.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const keyOf = (object) => fc.constantFrom(...Object.keys(object));
const STUCK = "awaits a promise that no";

class Entity {
  saves = 0;
  async beforeSave() {
    this.saves++;
  }
}

class Logger {
  async log() {}
}

class Waiter {
  #done = Promise.withResolvers();
  event = this.#done.promise;
  receive(event) {
    this.#done.resolve(event);
  }
}

const createBus = () => ({
  charges: 0,
  later: async (object, ms = 5) => void setTimeout(() => object.receive("event"), ms),
  logLater: async (logger) => void setTimeout(() => logger.log(), 1),
  connect: async (listeners) => void setTimeout(listeners.get("ready"), 1),
  save: (entity) => entity.beforeSave(),
  async charge() {
    this.charges++;
  },
});

/** Each triggers the event, and runs either beside the waiting code or in the body. */
const TRIGGERS = {
  timer: { inFunction: (bus) => bus.publishLater() },
  "own call": { inFunction: (bus) => wait(5).then(() => bus.publish()) },
  "another function": { inBody: (cluster) => cluster.call("publish").catch(() => {}) },
  body: { inBody: (_cluster, bus) => bus.publish() },
};

const programs = fc.record({
  object: keyOf(OBJECTS),
  handover: keyOf(HANDOVERS),
  trigger: keyOf(TRIGGERS),
  hasDeadline: fc.boolean(),
  hasOtherObjects: fc.boolean(),
  hasOtherListeners: fc.boolean(),
});

/** The relays for other listeners must leave these objects usable. */
const examples = [
  "frozen observer",
  "router with a private field",
  "router with compiled private state",
  "router with a default",
  "chain of hooks",
  "first of private hooks",
  "subclass of Promise",
  "returned listener",
  "setter",
  "frozen class",
].map((object) => [{ object, handover: "method", trigger: "timer", hasOtherListeners: true }, true]);
examples.push([{ object: "getter of a private router", handover: "operation", trigger: "timer" }, true]);

test("a search finds exactly the double charges after such an event", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, fc.boolean(), async (program, hasBug) => {
      console.warn.mockClear();
      const [[objectFor, pass], [membersFor, give]] = [OBJECTS[program.object], HANDOVERS[program.handover]];
      const { inFunction, inBody } = TRIGGERS[program.trigger];
      const bus = external("bus", () => {
        const [all, keys] = [[], new Set()];
        const charge = async (key) => void keys.add(key);
        const publish = async () => {
          for (const each of all.splice(0)) pass(each, { charge });
        };
        const publishLater = async () => void setTimeout(publish, 5);
        return { ...createBus(), ...membersFor(all), keys, charge, publish, publishLater };
      });
      async function f(context) {
        const [{ promise, resolve }, entity] = [Promise.withResolvers(), new Entity()];
        // After this, the run has relays for all callbacks and for the listeners in maps.
        if (program.hasOtherListeners)
          await new Promise((ready, reject) => bus.connect(new Map([["ready", ready]])).catch(reject));
        await give(bus, objectFor(resolve));
        if (program.hasOtherObjects) await bus.logLater(new Logger(), await bus.save(entity));
        async function pay() {
          const order = await (program.hasDeadline ? Promise.race([promise, wait(2000)]) : promise);
          await context.sleep("1ms");
          // An object inside an `Event` has no stand-in.
          const payee = program.object === "EventTarget" ? bus : order;
          if (order) await payee.charge(1).catch(() => payee.charge(hasBug ? 2 : 1));
        }
        await Promise.all([pay(), inFunction?.(bus)]);
        return entity.saves;
      }
      const answers = [];
      async function body(cluster) {
        const call = cluster.call("f").catch(() => "failed");
        await cluster.sleep("100ms");
        await inBody?.(cluster, bus);
        answers.push([await call, bus.keys.size]);
        expect(bus.keys.size, "charges").toBeLessThan(2);
      }
      const check = (options) => checkEveryFault({ f, publish: () => bus.publish() }, body, options);
      await check({ faults: [], runs: 3 });
      // The fake has changed only its copy of the entity.
      expect(answers.at(-1)).toEqual([0, 1]);
      const search = check({ faults: ["timeout"], runs: 24 });
      if (hasBug) {
        const { message, replay } = await failureOf(search);
        expect(message).toMatch(/^charges/);
        await expect(check({ replay })).rejects.toThrow(/^charges/);
      } else await search;
      expect(console.warn.mock.calls.join()).not.toMatch(/gets no faults/);
    }),
    { seed: 1, numRuns: Number(process.env.OBJECT_RUNS ?? 56) + examples.length, examples },
  ),
);

/** Each has the code with which a fake uses an object, and a function that gets `give` for that object. */
const PROGRAMS = {
  "a stream": [
    (stream) => Readable.from(["a", "b"]).pipe(stream),
    async (give) => text(await give(new PassThrough())),
  ],
  "an AbortController": [
    (controller) => controller.abort("late"),
    async (give) => {
      const { signal } = await give(new AbortController());
      return once(signal, "abort").then(() => signal.reason);
    },
  ],
  "a collector": [
    (collector) => [1, 2, 3].map((each) => collector.add(each)),
    async (give) => {
      const { promise, resolve } = Promise.withResolvers();
      const collector = new (class {
        items = [];
        add(item) {
          if (this.items.push(item) === 3) resolve();
        }
      })();
      await give(collector).then(() => promise);
      return collector.items;
    },
  ],
  "a field that the fake sets": [
    (waiter) => {
      const session = new Logger();
      waiter.session = session;
      waiter.receive([waiter.session === session, waiter instanceof Waiter, waiter.constructor === Waiter]);
    },
    async (give) => (await give(new Waiter())).event,
  ],
  "a result that the fake clones": [
    (waiter) => waiter.receive(structuredClone(waiter.parse())),
    async (give) => (await give(Object.assign(new Waiter(), { parse: () => new Entity() }))).event,
  ],
  "objects of two classes": [
    (waiter) => waiter.receive(waiter.constructor.name),
    async (give) => [
      await (await give(new Waiter())).event,
      await (await give(new (class Late extends Waiter {})())).event,
    ],
  ],
};

test.each(Object.entries(PROGRAMS))("%s behaves as in plain Node.js", async (_, [use, program]) => {
  const create = () => ({ use: async (object) => void setTimeout(use, 5, object) });
  const run = (bus) => program((object) => bus.use(object).then(() => object));
  const [expected, bus] = [await run(create()), external("bus", create)];
  expect(await runOnce({ f: () => run(bus) }, (cluster) => cluster.call("f"))).toEqual(expected);
  const body = async (cluster) => expect(await cluster.call("f")).toEqual(expected);
  await checkEveryFault({ f: () => run(bus) }, body, { faults: [], runs: 3, strict: true });
});

test("the calls after the second of two such events are operations", async () => {
  const bus = external("bus", createBus);
  async function f() {
    for (const waiter of [new Waiter(), new (class Late extends Waiter {})()])
      await bus.later(waiter).then(() => waiter.event);
    await bus.charge();
  }
  const { operations } = await checkEveryFault({ f }, (cluster) => cluster.call("f"), {
    faults: [],
    runs: 2,
  });
  expect(operations).toBe(3);
});

test("a function can unsubscribe its object", async () => {
  const bus = external("bus", () => {
    const all = new Set();
    return {
      add: (object) => void all.add(object),
      remove: async (object) => all.delete(object),
      start: async () => void setTimeout(() => [...all].map((each) => each.receive()), 5),
    };
  });
  async function f() {
    const waiter = new Waiter();
    await Promise.all([bus.add(waiter), bus.start(), waiter.event]);
    return bus.remove(waiter);
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe(true);
});

test("a consumer that never returns gets its events", async () => {
  const bus = external("bus", () => ({
    ...createBus(),
    feed: async (emitter) => void [5, 50].map((ms) => setTimeout(() => emitter.emit("job"), ms)),
  }));
  async function work() {
    const emitter = new EventEmitter();
    await bus.feed(emitter);
    for await (const _ of on(emitter, "job")) await bus.charge();
  }
  await runOnce({ work }, (cluster) => Promise.race([cluster.call("work"), cluster.sleep("1s")]));
  expect(bus.charges).toBe(2);
});

test("a function may await its object only after a fault", async () => {
  const bus = external("bus", createBus);
  const f = () =>
    bus.charge().catch(async () => {
      const waiter = new Waiter();
      await bus.later(waiter).then(() => waiter.event);
      await bus.charge();
    });
  async function body(cluster) {
    await cluster.call("f").catch(() => {});
    expect(bus.charges, "charges").toBeLessThan(2);
  }
  const { replay } = await failureOf(checkEveryFault({ f }, body, { faults: ["timeout"] }));
  await expect(checkEveryFault({ f }, body, { replay })).rejects.toThrow("charges");
  // Earlier versions printed this text for the stuck function.
  const released = "seed 1, v3, timeout after f#1.1";
  await expect(checkEveryFault({ f }, body, { replay: released })).rejects.toThrow(STUCK);
});

test("a replay has the relays that its search found without faults", async () => {
  const bus = external("bus", createBus);
  async function f(context) {
    const waiter = new Waiter();
    await bus.later(waiter).then(() => Promise.race([waiter.event, wait(1000)]));
    await context.sleep("1ms");
    await bus.charge().catch(() => bus.charge());
  }
  const body = (cluster) =>
    Promise.allSettled([cluster.call("f")]).then(() => expect(bus.charges, "charges").toBeLessThan(2));
  const { replay } = await failureOf(checkEveryFault({ f }, body, { faults: ["timeout"] }));
  expect(replay).toBe("seed 1, v3, objects, timeout after f#1.2");
  await expect(checkEveryFault({ f }, body, { replay })).rejects.toThrow("charges");
});

test.each([
  ["a hook", (bus) => bus.save(new Entity())],
  ["a logger", (bus) => bus.logLater(new Logger())],
  ["an object that gets no event", (bus) => bus.save({ waiter: new Waiter(), beforeSave: () => wait(1) })],
  [
    "a hook that settles a promise",
    (bus) => bus.save(Object.assign(new Waiter(), { beforeSave: Waiter.prototype.receive })),
  ],
])("%s does not hide a stuck function from a body that does not wait for it", async (_, use) => {
  const bus = external("bus", () => ({ ...createBus(), save: async (entity) => entity.beforeSave() }));
  async function f() {
    await use(bus);
    await new Promise(() => {});
  }
  const body = (cluster) => Promise.race([cluster.call("f"), cluster.sleep("1s")]);
  await expect(runOnce({ f }, body)).rejects.toThrow(STUCK);
});

test("a test that passes without relays gets no further runs, and keeps its warning", async () => {
  const bus = external("bus", createBus);
  async function f() {
    const waiter = new Waiter();
    await bus.later(waiter).then(() => Promise.race([waiter.event, wait(1000)]));
    await bus.charge();
  }
  const body = vi.fn((cluster) => cluster.call("f"));
  await runOnce({ f }, body);
  const { runs } = await checkEveryFault({ f }, body, { faults: [], runs: 3 });
  expect(body).toHaveBeenCalledTimes(runs + 1);
  expect(console.warn.mock.calls.join()).toContain("bus.charge(...) gets no faults");
});

test("a test that passes because of another listener keeps its operations", async () => {
  const bus = external("bus", createBus);
  async function f() {
    const waiter = new Waiter();
    await new Promise((receive, reject) => bus.later({ receive }).catch(reject));
    await bus.later(waiter).then(() => waiter.event);
    await bus.charge();
  }
  const { operations } = await checkEveryFault({ f }, (cluster) => cluster.call("f"), {
    faults: [],
    runs: 2,
  });
  expect(operations).toBe(2);
});
