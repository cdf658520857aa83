/** Generates programs whose fakes store callbacks. Each runs in a simulation, or on a plain fake and Node's own event loop. */

import { EventEmitter } from "node:events";
import { external } from "bokisim/testing";
import fc from "fast-check";
import { enableMapSet, produce } from "immer";
import { vi } from "vitest";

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
export const CONTAINERS = {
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
  keys: [() => new Map(), "s.set(h, 1)", "s.delete(h)", "s.get(h) === 1 && s.getOrInsert(h, 2) === 1"],
  weak: [() => new WeakSet(), "s.add(h)", "s.delete(h)", "s.has(h)"],
  weakValue: [
    () => ({ fields: new WeakMap() }),
    "s.fields.set(s, h)",
    "s.fields.get(s) === h && s.fields.delete(s)",
    "s.fields.get(s) === h",
  ],
  weakList: [
    () => ({ fields: new WeakMap() }),
    "s.fields.set(s, [...(s.fields.get(s) ?? []), h])",
    "s.fields.set(s, s.fields.get(s)?.filter((each) => each !== h))",
    "s.fields.get(s)?.includes(h) === true",
  ],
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
  bound: [() => ({}), "s.is = Object.is.bind(null, h)", "s.is?.(h) && delete s.is", "s.is?.(h) === true"],
  getters: [
    () => ({ all: [] }),
    "s.all.push(() => h)",
    "s.all = s.all.filter((get) => get() !== h)",
    "s.all.some((get) => get() === h)",
  ],
  references: [
    () => ({ all: [] }),
    "s.all.push(new WeakRef(h))",
    "s.all = s.all.filter((each) => each.deref() !== h)",
    "s.all.some((each) => each.deref() === h)",
  ],
  deep: [() => ({}), "addDeeply(h)", "far = far.filter((each) => each !== h)", "far.includes(h)"],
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
  inBlock: (p, effect) => `async (given) => { await delay(); for (const ${p} of [given]) ${effect}; }`,
};
const CALLING = {
  callsFirst: (p, effect) => `async (${p}) => { await h(); ${effect}; }`,
  callsLast: (p, effect) => `async function (${p}) { ${effect}; return await h?.(); }`,
  callsInMock: (p, effect) => `vi.fn(async (${p}) => { ${effect}; await Promise.all([h(), h()]); })`,
  helperCalls: (p, effect) => `async (${p}) => { await Reflect.apply(h, undefined, []); ${effect}; }`,
  callsConstant: (p, effect) => `async (given) => { const ${p} = given; await h(); ${effect}; }`,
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

/** The ways in which `on` returns the function that removes its callback, as source text. */
const UNSUBSCRIBERS = {
  closure: (remove) => `() => void (${remove})`,
  async: (remove) => `async () => { await delay(); ${remove}; }`,
  bound: () => "remove.bind(undefined, h)",
  method: (remove) => `({ id: 1, close() { ${remove}; } })`,
  boundField: () => "({ close: remove.bind(undefined, h) })",
};

const keyOf = (table) => fc.constantFrom(...Object.keys(table));
export const programs = fc.record({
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

export const subscriptions = fc.record({
  program: programs.map((each) => ({ ...each, calls: [[["on", 0]]] })),
  unsubscriber: keyOf(UNSUBSCRIBERS),
  isConstant: fc.boolean(),
  /** The code that unsubscribes. */
  by: fc.constantFrom("function", "body", "test"),
});

function sourceOfOn({ on, parameter, unsubscriber, isConstant }, add, remove) {
  if (unsubscriber === undefined) return FORMS[on](parameter, add);
  const start = isConstant ? `async (given) => { const ${parameter} = given;` : `async (${parameter}) => {`;
  return `${start} await h(); ${add}; return ${UNSUBSCRIBERS[unsubscriber](remove)}; }`;
}

/** Returns the function, and a helper that tells whether the first handler is stored. */
function build(program, wrap) {
  const [container, add, remove, find] = { ...CONTAINERS, ...FIXED }[program.container];
  const caller = {};
  const handlers = [CALLBACKS[program.callback](caller), CALLBACKS[program.callback](caller)];
  const { parameter } = program;
  const [on, off] = [
    sourceOfOn(program, `(additions++, ${add})`, remove),
    FORMS[program.off](parameter, remove),
  ];
  const source = `
    let s, current, additions, far;
    const addDeeply = Array.from({ length: 100 }).reduce((inner) => (h) => inner(h), (h) => far.push(h));
    function remove(h) { ${remove}; }
    function create() {
      [s, current, additions, far] = [container(), undefined, 0, []];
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
        caller.result = await bus[method](
          parameter === "h" ? handlers[i] : { h: handlers[i], handler: handlers[i] },
        );
    },
    isStored,
    unsubscribe: async () => (caller.result.close ?? caller.result)(),
    additions,
    bus,
  };
}

export const sampling = {
  seed: Number(process.env.STORED_SEED ?? 110),
  numRuns: Number(process.env.STORED_RUNS ?? 200),
};

export async function isStoredWithoutSimulation(program) {
  const { f, isStored } = build(program, (create) => create());
  for (const i of program.calls.keys()) await f({ sleep: delay, append: delay }, i);
  return isStored();
}

export function simulated(program) {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  // Vitest keeps every mock, and the recorded arguments of earlier programs would keep their simulations alive.
  vi.clearAllMocks();
  return { warn, ...build(program, (create) => external("bus", create)) };
}
