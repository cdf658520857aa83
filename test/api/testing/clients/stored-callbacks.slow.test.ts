/**
 * A test that asks whether a fake has stored a callback gets the right verdict. The oracle is the same program on a plain fake
 * and Node's own event loop.
 */

import { EventEmitter } from "node:events";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";

afterEach(() => void vi.restoreAllMocks());

const delay = () => new Promise((resolve) => setTimeout(resolve, 1));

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
};
const FORMS = { ...IMMEDIATE, ...WAITING, ...CALLING };

const CALLBACKS = {
  async: () => async function handler() {},
  sync: () => function handler() {},
  anonymous: () => async () => {},
  mock: () => vi.fn(async () => {}),
  slow: () =>
    async function handler() {
      await delay();
    },
};

const keyOf = (table) => fc.constantFrom(...Object.keys(table));
const programs = fc.record({
  container: keyOf(CONTAINERS),
  on: keyOf(FORMS),
  off: keyOf({ ...IMMEDIATE, ...WAITING }),
  callback: keyOf(CALLBACKS),
  isOption: fc.boolean(),
  /** The steps of each call of the function. */
  calls: fc.array(fc.array(fc.tuple(fc.constantFrom("on", "on", "off"), fc.nat(1)), { maxLength: 3 }), {
    minLength: 1,
    maxLength: 3,
  }),
  read: fc.constantFrom("variable", "field", "method"),
  claim: fc.boolean(),
  isSearch: fc.boolean(),
});

/** Returns the function, and a helper that tells whether the first handler is stored. */
function build(program, wrap) {
  const [container, add, remove, find] = CONTAINERS[program.container];
  const handlers = [CALLBACKS[program.callback](), CALLBACKS[program.callback]()];
  const parameter = program.isOption ? "{ h }" : "h";
  let variable: unknown;
  const bus = wrap(() => {
    variable = container();
    const [on, off] = [FORMS[program.on](parameter, add), FORMS[program.off](parameter, remove)];
    const source = `return { on: ${on}, off: ${off}, has: (h) => ${find}, field: s }`;
    return new Function("s", "delay", "vi", source)(variable, delay, vi);
  });
  const isIn = new Function("s", "h", `return ${find}`);
  return {
    async f(_, call) {
      for (const [method, i] of program.calls[call])
        await bus[method](program.isOption ? { h: handlers[i] } : handlers[i]);
    },
    isStored: () =>
      program.read === "method"
        ? bus.has(handlers[0])
        : isIn(program.read === "field" ? bus.field : variable, handlers[0]),
  };
}

test("a test that compares a stored callback gets the verdict that it gets without a simulation", () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const plain = build(program, (create) => create());
      for (const i of program.calls.keys()) await plain.f(undefined, i);
      const isRight = plain.isStored() === program.claim;

      const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
      warn.mockClear();
      const { f, isStored } = build(program, (create) => external("bus", create));
      const body = async (cluster) => {
        for (const i of program.calls.keys()) await cluster.call("f", i);
        expect(isStored()).toBe(program.claim);
      };
      const passes = await (program.isSearch
        ? checkEveryFault({ f }, body, { faults: [], runs: 2 })
        : runOnce({ f }, body)
      ).then(
        () => true,
        (error) => (error.name === "AssertionError" ? false : Promise.reject(error)),
      );

      // `runOnce` does not repeat a passing body for a comparison in a helper, so it can only warn.
      const waits = [program.on, program.off].some((form) => !(form in IMMEDIATE));
      if (program.read === "variable" && waits && !program.isSearch && passes && !isRight) {
        // The manual states that it misses these comparisons in a helper.
        const isUnnoticed =
          program.callback === "anonymous" ||
          (program.callback === "sync" && program.isOption) ||
          program.on === "helperCalls";
        if (!isUnnoticed) expect(warn).toHaveBeenCalledWith(expect.stringContaining("may pass wrongly"));
      } else expect(passes).toBe(isRight);
      if (!waits) expect(warn).not.toHaveBeenCalledWith(expect.stringContaining("wrapper"));
    }),
    { seed: Number(process.env.STORED_SEED ?? 110), numRuns: Number(process.env.STORED_RUNS ?? 250) },
  ));
