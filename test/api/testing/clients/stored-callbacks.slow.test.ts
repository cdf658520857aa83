/**
 * A test that asks whether a fake has stored a callback gets the right verdict. The oracle is the same program on a plain fake
 * and Node's own event loop.
 */

import { EventEmitter } from "node:events";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { enableMapSet, produce } from "immer";
import { afterEach, expect, test, vi } from "vitest";

afterEach(() => void vi.restoreAllMocks());

const delay = () => new Promise((resolve) => setTimeout(resolve, 1));

class Registry {
  #all = new Set();
  #latest: unknown;
  put = (h) => this.#all.add(h);
  drop(h) {
    this.#all.delete(h);
  }
  holds(h) {
    return this.#all.has(h);
  }
  get latest() {
    return this.#latest;
  }
  set latest(h) {
    this.#latest = h;
  }
}

function closureStore() {
  let state = [];
  return { read: () => state, write: (next) => void (state = next) };
}

enableMapSet();

function immerStore() {
  let state = new Map([["t", []]]);
  return { read: () => state, change: (recipe) => void (state = produce(state, recipe)) };
}

/** Each kind of container, with the source texts that add `h` to `s`, remove it and find it. */
const CONTAINERS = {
  array: [() => [], "s.push(h)", "s.includes(h) && s.splice(s.indexOf(h), 1).length", "s.includes(h)"],
  set: [() => new Set(), "s.add(h)", "s.delete(h)", "s.has(h)"],
  topics: [
    () => new Map([["t", new Set()]]),
    's.get("t").add(h)',
    's.get("t").delete(h)',
    '[...s.get("t")].includes(h)',
  ],
  records: [
    () => ({ all: [] }),
    "s.all.push({ h })",
    "s.all = s.all.filter((each) => each.h !== h)",
    "s.all.filter((each) => each.h === h).length > 0",
  ],
  field: [() => ({}), "s.h = h", "s.h === h && delete s.h", "s.h === h"],
  emitter: [() => new EventEmitter(), 's.on("t", h)', 's.off("t", h)', 's.listeners("t").includes(h)'],
  single: [
    () => ({ all: [undefined] }),
    "s.all[0] = h",
    "s.all[0] === h && (s.all[0] = 0)",
    "s.all[0] === h",
  ],
  keys: [() => new Map(), "s.set(h, 1)", "s.delete(h)", "s.get(h) === 1"],
  weak: [() => new WeakSet(), "s.add(h)", "s.delete(h)", "s.has(h)"],
  recorder: [() => vi.fn(), "s(h)", "s.mockClear()", "s.mock.calls.some(([each]) => each === h)"],
  hidden: [() => new Registry(), "s.put(h)", "s.drop(h)", "s.holds(h)"],
  closure: [
    closureStore,
    "s.write([...s.read(), h])",
    "s.write(s.read().filter((each) => each !== h))",
    "s.read().includes(h)",
  ],
  behindTable: [
    () => ({ rows: Array.from({ length: 9_000 }, (_, id) => ({ id, tags: [] })), in: { all: [] } }),
    "s.in.all.push({ h })",
    "s.in.all = s.in.all.filter((each) => each.h !== h)",
    "s.in.all.some((each) => each.h === h)",
  ],
};

/** The containers in which bokisim replaces a wrapper only for `runOnce`. */
const FIXED = {
  variable: [() => ({}), "current = h", "current = current === h ? undefined : current", "current === h"],
  private: [() => new Registry(), "s.latest = h", "s.latest === h && (s.latest = 0)", "s.latest === h"],
  captured: [() => ({}), "s.is = (each) => each === h", "s.is?.(h) && delete s.is", "s.is?.(h) === true"],
  immer: [
    immerStore,
    's.change((draft) => void draft.get("t").push({ h }))',
    's.change((draft) => void draft.set("t", draft.get("t").filter((each) => each.h !== h)))',
    's.read().get("t").some((each) => each.h === h)',
  ],
  setter: [closureStore, "s.write(h)", "s.read() === h && s.write(0)", "s.read() === h"],
  frozen: [
    () => ({ all: [] }),
    "s.all = Object.freeze([...s.all, h])",
    "s.all = Object.freeze(s.all.filter((each) => each !== h))",
    "s.all.includes(h)",
  ],
};

/** Each form of a method, as source text with its parameter and its effect. */
const IMMEDIATE = {
  arrow: (p, effect) => `async (${p}) => void (${effect})`,
  block: (p, effect) =>
    `async function (${p}) { if (!h) throw new Error("none"); ${effect}; return { id: 1 }; }`,
  mock: (p, effect) => `vi.fn(async (${p}) => { ${effect}; })`,
  promise: (p, effect) => `(${p}) => { ${effect}; return Promise.resolve(); }`,
};
const WAITING = {
  before: (p, effect) => `async (${p}) => { await delay(); ${effect}; }`,
  after: (p, effect) => `async (${p}) => { ${effect}; return delay(); }`,
};
const CALLING = {
  callsFirst: (p, effect) => `async (${p}) => { await h(); ${effect}; }`,
  callsLast: (p, effect) => `async function (${p}) { ${effect}; return await h?.(); }`,
  callsInMock: (p, effect) => `vi.fn(async (${p}) => { ${effect}; await Promise.all([h(), h()]); })`,
  helperCalls: (p, effect) => `async (${p}) => { await Reflect.apply(h, undefined, []); ${effect}; }`,
  callsAnother: (p, effect) =>
    `async (${p}, log) => { log?.(); await Promise.resolve().then(h); ${effect}; }`,
};
const FORMS = { ...IMMEDIATE, ...WAITING, ...CALLING };

const CALLBACKS = {
  async: () => async function handler() {},
  sync: () => function handler() {},
  anonymous: () => async () => {},
  mock: () => vi.fn(async () => {}),
  context: (caller) => async () => caller.context.sleep("1ms"),
  namedWithContext: (caller) =>
    async function handler() {
      await caller.context.append([1], 8);
      await caller.context.sleep("1ms");
    },
  slow: () =>
    async function handler() {
      await delay();
    },
};

const keyOf = (table) => fc.constantFrom(...Object.keys(table));
const programs = fc.record({
  container: keyOf({ ...CONTAINERS, ...FIXED }),
  on: keyOf(FORMS),
  off: keyOf({ ...IMMEDIATE, ...WAITING }),
  callback: keyOf(CALLBACKS),
  parameter: fc.constantFrom("h", "h", "{ h }", "{ id, handler: h }"),
  /** The steps of each call of the function. */
  calls: fc.array(fc.array(fc.tuple(fc.constantFrom("on", "on", "off"), fc.nat(1)), { maxLength: 3 }), {
    minLength: 1,
    maxLength: 3,
  }),
  read: fc.constantFrom("variable", "field", "method"),
  /** Whether the body makes the fake copy its list after each call. */
  copies: fc.boolean(),
  claim: fc.boolean(),
  isSearch: fc.boolean(),
  /** Whether the fake of `runOnce` already exists, so that the function which returns it names none of its variables. */
  isPrebuilt: fc.boolean(),
  injects: fc.boolean(),
});

/** Returns the function, and a helper that tells whether the first handler is stored. */
function build(program, wrap) {
  const [container, add, remove, find] = { ...CONTAINERS, ...FIXED }[program.container];
  const caller = {};
  const handlers = [CALLBACKS[program.callback](caller), CALLBACKS[program.callback](caller)];
  const { parameter } = program;
  const [on, off] = [
    FORMS[program.on](parameter, `(additions++, ${add})`),
    FORMS[program.off](parameter, remove),
  ];
  const source = `
    let s, current, additions;
    function create() {
      [s, current, additions] = [container(), undefined, 0];
      async function copy() { await delay(); if (s.all) s.all = s.all.map((each) => (each?.h ? { ...each } : each)); }
      return { on: ${on}, off: ${off}, copy, has: (h) => ${find}, field: s, get current() { return current; } };
    }
    return [create, (h) => ${find}, (s, current, h) => ${find}, () => additions];`;
  const [create, isInVariable, isIn, additions] = new Function("container", "delay", "vi", source)(
    container,
    delay,
    vi,
  );
  const prebuilt = program.isPrebuilt && !program.isSearch && create();
  const bus = wrap(prebuilt ? () => prebuilt : create);
  const isStored = {
    method: () => bus.has(handlers[0]),
    field: () => isIn(bus.field, bus.current, handlers[0]),
    variable: () => isInVariable(handlers[0]),
  }[program.read];
  return {
    async f(context, call) {
      caller.context = context;
      for (const [method, i] of program.calls[call])
        await bus[method](parameter === "h" ? handlers[i] : { h: handlers[i], handler: handlers[i] });
    },
    isStored,
    additions,
    bus,
  };
}

const sampling = {
  seed: Number(process.env.STORED_SEED ?? 110),
  numRuns: Number(process.env.STORED_RUNS ?? 400),
};

async function isStoredWithoutSimulation(program) {
  const { f, isStored } = build(program, (create) => create());
  for (const i of program.calls.keys()) await f({ sleep: delay, append: delay }, i);
  return isStored();
}

function simulated(program) {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  warn.mockClear();
  return { warn, ...build(program, (create) => external("bus", create)) };
}

test("a test that compares a stored callback gets the verdict that it gets without a simulation", () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const isRight = (await isStoredWithoutSimulation(program)) === program.claim;
      const { f, isStored, warn, bus } = simulated(program);
      const body = async (cluster) => {
        for (const i of program.calls.keys()) {
          await cluster.call("f", i);
          if (program.copies) await bus.copy();
        }
        expect(isStored()).toBe(program.claim);
      };
      const passes = await (program.isSearch
        ? checkEveryFault({ f }, body, { faults: [], runs: 2 })
        : runOnce({ f }, body)
      ).then(
        () => true,
        (error) => (error.name === "AssertionError" ? false : Promise.reject(error)),
      );
      expect(passes).toBe(isRight);
      // A scan cannot finish the table, so it warns about a callback that the fake has never stored.
      if (program.container in CONTAINERS && program.container !== "behindTable")
        expect(warn).not.toHaveBeenCalledWith(expect.stringContaining("wrapper"));
    }),
    sampling,
  ));

test("a comparison after runOnce is right, and the body has run once", () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const expected = await isStoredWithoutSimulation(program);
      const { f, isStored, bus } = simulated(program);
      let runs = 0;
      await runOnce({ f }, async (cluster) => {
        if (program.injects) cluster.inject({ outage: "bus", at: "1000s", for: "1s" });
        for (const i of program.calls.keys()) {
          await cluster.call("f", i);
          if (program.copies) await bus.copy();
        }
        runs++;
      });
      // A function that returns a promise without being declared async is learnt in a run of its own.
      if (![program.on, program.off].includes("promise")) expect(runs).toBe(1);
      expect(isStored()).toBe(expected);
    }),
    sampling,
  ));

test("a comparison after a search is right", () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const expected = await isStoredWithoutSimulation(program);
      const { f, isStored } = simulated({ ...program, isSearch: true });
      async function body(cluster) {
        for (const i of program.calls.keys()) await cluster.call("f", i);
      }
      await checkEveryFault({ f }, body, { faults: [], runs: 2 });
      expect(isStored()).toBe(expected);
    }),
    sampling,
  ));

test("under faults, a callback is found by its identity whenever the fake has stored it", () =>
  fc.assert(
    fc.asyncProperty(programs, async (drawn) => {
      const program = { ...drawn, isSearch: true, calls: [[["on", 0]]] };
      const { f, isStored, additions, bus } = simulated(program);
      async function body(cluster) {
        // The first use creates the fake, which resets the variables.
        expect(bus.current).toBeUndefined();
        await cluster.call("f", 0).catch(() => {});
        await cluster.settle();
        expect(isStored()).toBe(additions() > 0);
      }
      await checkEveryFault({ f }, body, { faults: ["crash", "timeout", "late"], runs: 24 });
    }),
    { ...sampling, numRuns: sampling.numRuns / 10 },
  ));
