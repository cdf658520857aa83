/**
 * A function gets one of the test's callbacks back from a fake. The oracle is the same program on a plain fake and Node's own
 * event loop.
 */

import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

/** For each shape of data: how the fake builds it from its callbacks, and how a function looks for a callback in it. */
const LISTS = {
  array: [(all) => all, (data, h) => data.includes(h)],
  compared: [(all) => all, (data, h) => data.some((each) => each === h)],
  frozen: [(all) => Object.freeze([...all]), (data, h) => data.indexOf(h) >= 0],
  set: [(all) => new Set(all), (data, h) => data.has(h)],
  spreadSet: [(all) => new Set(all), (data, h) => [...data].includes(h)],
  mapValues: [(all) => new Map(all.entries()), (data, h) => [...data.values()].includes(h)],
  page: [(all) => ({ count: all.length, all }), (data, h) => data.all.includes(h)],
  byTopic: [(all) => new Map([["a", all]]), (data, h) => data.get("a").includes(h)],
};
const OTHERS = {
  mapKeys: [(all) => new Map(all.map((each) => [each, 1])), (data, h) => data.get(h) === 1],
  spreadKeys: [(all) => new Map(all.map((each) => [each, 1])), (data, h) => [...data.keys()].includes(h)],
  records: [(all) => all.map((h, id) => ({ id, h })), (data, h) => data.some((each) => each.h === h)],
  itself: [(all) => all[0], (data, h) => data === h],
  field: [(all) => ({ id: 1, h: all[0] }), (data, h) => data.h === h],
  deepField: [(all) => ({ first: { h: all[0] } }), (data, h) => data.first.h === h],
};
const SHAPES = { ...LISTS, ...OTHERS };

const isInCollection = ({ shape }) => !["itself", "field", "deepField"].includes(shape);

const READS = {
  result: (bus, find) => bus.list().then(find),
  synchronous: async (bus, find) => find(bus.listNow()),
  property: async (bus, find) => find(bus.data),
  argument: (bus, find) => bus.visit(async (data) => find(data)),
};

const CALLBACKS = {
  async: () => async () => {},
  synchronous: () => () => {},
  mock: () => vi.fn(async () => {}),
};

const programs = fc
  .record({
    shape: fc.constantFrom(...Object.keys(SHAPES)),
    read: fc.constantFrom(...Object.keys(READS)),
    kind: fc.constantFrom(...Object.keys(CALLBACKS)),
    on: fc.constantFrom("on", "onNow", "onLater", "onAndCall"),
    by: fc.constantFrom("function", "another function", "body", "create"),
    stored: fc.subarray([0, 1, 2], { minLength: 1 }),
    sought: fc.constantFrom(0, 1),
    form: fc.constantFrom("function", "workflow", "class"),
  })
  // A function that `create` puts into a field is a method of the fake.
  .filter(({ by, shape }) => by !== "create" || shape in LISTS);

function build({ shape, read, kind, on, by, stored, sought }, wrap) {
  const callbacks = [0, 1, 2].map(CALLBACKS[kind]);
  const [dataOf, isIn] = SHAPES[shape];
  const bus = wrap(() => {
    let all = by === "create" ? stored.map((i) => callbacks[i]) : [];
    return {
      data: dataOf(all),
      onNow(each) {
        all = [...all, each];
        this.data = dataOf(all);
      },
      async on(each) {
        this.onNow(each);
      },
      async onLater(each) {
        await new Promise((resolve) => setTimeout(resolve, 1));
        this.onNow(each);
      },
      async onAndCall(each) {
        await each();
        this.onNow(each);
      },
      list: async () => dataOf(all),
      listNow: () => dataOf(all),
      visit: async (visitor) => await visitor(dataOf(all)),
    };
  });
  async function subscribe() {
    for (const i of stored) await bus[on](callbacks[i]);
  }
  async function find() {
    if (by === "function") await subscribe();
    return READS[read](bus, (data) => isIn(data, callbacks[sought]));
  }
  async function body({ call }) {
    if (by === "body") await subscribe();
    if (by === "another function") await call("subscribe");
    return call("find");
  }
  return { functions: { subscribe, find }, body };
}

function withoutSimulation(program) {
  const { functions, body } = build(program, (create) => create());
  return body({ call: (name) => functions[name]() });
}

function simulated(program) {
  const { functions, body } = build(program, (create) => external("bus", create));
  class Service {
    async subscribe() {
      await functions.subscribe();
    }
    async find() {
      return functions.find();
    }
  }
  const forms = {
    function: functions,
    workflow: { ...functions, find: workflow(async (flow) => flow.step(functions.find)) },
    class: new Service(),
  };
  return { functions: forms[program.form], body };
}

/** A function reads the fake's own data while that holds a wrapper. Few drawn programs do so, so each shape gets one. */
const WITH_WRAPPERS = Object.keys(SHAPES)
  .filter((shape) => isInCollection({ shape }))
  .map((shape) => [
    {
      shape,
      read: "property",
      kind: "async",
      on: "onAndCall",
      by: "function",
      stored: [0],
      sought: 0,
      form: "function",
    },
  ]);

const sampling = {
  seed: Number(process.env.STORED_SEED ?? 110),
  numRuns: Number(process.env.STORED_RUNS ?? 120),
};

describe("a function finds a callback in a fake exactly if it does so without a simulation", () => {
  test("in the body of runOnce", () =>
    fc.assert(
      fc.asyncProperty(programs, async (program) => {
        const { functions, body } = simulated(program);
        const expected = await withoutSimulation(program);
        await runOnce(functions, async (cluster) => expect(await body(cluster)).toBe(expected));
      }),
      sampling,
    ));

  test("after runOnce, which runs the body once, if the callback is in a collection", () =>
    fc.assert(
      fc.asyncProperty(programs.filter(isInCollection), async (program) => {
        const { functions, body } = simulated(program);
        const counted = vi.fn(body);
        expect(await runOnce(functions, (cluster) => counted(cluster))).toBe(
          await withoutSimulation(program),
        );
        expect(counted).toHaveBeenCalledOnce();
      }),
      { ...sampling, examples: WITH_WRAPPERS },
    ));

  test("in a search", () =>
    fc.assert(
      fc.asyncProperty(programs, fc.boolean(), async (program, claim) => {
        const { functions, body } = simulated(program);
        const check = async (cluster) => expect(await body(cluster)).toBe(claim);
        const passes = await checkEveryFault(functions, check, { faults: [], runs: 2 }).then(
          () => true,
          (error) => (error.name === "AssertionError" ? false : Promise.reject(error)),
        );
        expect(passes).toBe(claim === (await withoutSimulation(program)));
      }),
      sampling,
    ));
});

test("the body finds its own synchronous callback in a record of the fake", () => {
  const bus = external("bus", () => ({
    all: [],
    on(each) {
      this.all.push({ each });
    },
  }));
  const listener = () => {};
  let runs = 0;
  return runOnce({ f: async () => {} }, async (cluster) => {
    bus.on(listener);
    await cluster.call("f");
    expect([bus.all[0].each === listener, ++runs]).toEqual([true, 1]);
  });
});

describe("a call of a returned function", () => {
  const payments = external("payments", () => ({
    charges: 0,
    async charge() {
      this.charges++;
    },
  }));
  const newRegistry = (...jobs) =>
    external("registry", () => {
      const all = [...jobs];
      return { put: async (job) => void all.push(job), first: async () => all[0], list: async () => all };
    });
  const GETTERS = {
    first: (registry) => registry.first(),
    list: async (registry) => (await registry.list())[0],
  };
  const twice = (job) => job().catch(() => job());
  const tolerant = (cluster) => cluster.call("f").catch(() => {});

  let executions = 0;
  const job = async () => void executions++;
  async function executesOnce(cluster) {
    executions = 0;
    await tolerant(cluster);
    expect(executions).toBeLessThan(2);
  }

  test.each(Object.keys(GETTERS))("gets faults if it is the function's own callback: %s", async (getter) => {
    const registry = newRegistry();
    async function f() {
      await registry.put(job);
      await twice(await GETTERS[getter](registry));
    }
    await expect(checkEveryFault({ f }, executesOnce, { faults: ["timeout"] })).rejects.toThrow(
      "less than 2",
    );
  });

  test("gets faults if the fake's own function is in a list, whatever the caller names it", async () => {
    const registry = newRegistry(job);
    async function f() {
      for (const job of await registry.list()) await twice(job);
    }
    await expect(checkEveryFault({ f }, executesOnce, { faults: ["timeout"] })).rejects.toThrow(
      "less than 2",
    );
  });

  test.each([job, () => Promise.resolve(void executions++)])(
    "gets faults if the body has made it a method of a message: %#",
    async (ack) => {
      const queue = external("queue", () => {
        const messages = [];
        return { push: (each) => void messages.push({ ack: each }), receive: async () => messages };
      });
      async function f() {
        for (const { ack } of await queue.receive()) await twice(ack);
      }
      function body(cluster) {
        queue.push(ack);
        return executesOnce(cluster);
      }
      await expect(checkEveryFault({ f }, body, { faults: ["timeout"] })).rejects.toThrow("less than 2");
    },
  );

  test.each(Object.keys(GETTERS))("fails during an outage that runOnce has injected: %s", async (getter) => {
    const registry = newRegistry();
    async function f({ sleep }) {
      await registry.put(job);
      const remote = await GETTERS[getter](registry);
      await sleep("2s");
      await remote();
    }
    await runOnce({ f }, async (cluster) => {
      cluster.inject({ outage: "registry", at: "1s" });
      await expect(cluster.call("f")).rejects.toThrow("timeout");
    });
  });

  test("is counted by a replay string of 0.36.0", async () => {
    const registry = newRegistry();
    async function f() {
      await registry.put(job);
      for (const each of await registry.list()) await each();
      await twice(payments.charge);
    }
    async function body(cluster) {
      await tolerant(cluster);
      expect(payments.charges).toBeLessThan(2);
    }
    await expect(runOnce({ f }, body, { replay: "seed 1, v3, timeout after f#1.4" })).rejects.toThrow(
      "less than 2",
    );
  });

  test("takes the time of an operation in runOnce if it is the result itself", async () => {
    const registry = newRegistry();
    async function f() {
      await registry.put(job);
      const remote = await registry.first();
      const start = Date.now();
      await remote();
      return Date.now() - start;
    }
    expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe(2);
  });

  test("gets a warning in place of faults if the function also compares the result", async () => {
    const registry = newRegistry();
    async function f() {
      await registry.put(job);
      const remote = await registry.first();
      await remote();
      return remote === job;
    }
    await checkEveryFault({ f }, async (cluster) => expect(await cluster.call("f")).toBe(true), {
      faults: [],
    });
    expect(console.warn.mock.calls.flat()).toContain(
      "registry.first()(...) gets no faults, because a function compares it with its own callback.",
    );
  });
});
