/** Deprecated names of the public API mean the same as their replacements. */

import { expect, test } from "vitest";
import { count, defineStateMachine, defineSystem, ok } from "../../api/system.ts";
import { standardFunctions, standardSystem } from "../../models/public/standardize.ts";

const idle = { start: () => ({}), receive() {}, timeout() {} };

const old = defineSystem({
  name: "old",
  summary: "Uses only deprecated names",
  settings: { nodes: count(3, "Nodes.", { least: 1, most: 5, drawn: [1, 5] }) },
  build: ({ add }) => add("node", { machine: idle, config: undefined, beside: 0 }),
  operations: {
    read: {
      says: "Read.",
      input: ({ places }) => places,
      *run({ places }) {
        yield* [];
        return ok(places);
      },
    },
  },
  promises: { fresh: "reads are fresh" },
  check({ broken, places }) {
    broken("fresh", `at ${places}`);
    return {};
  },
  hasSettled: ({ places }) => places === 7,
  mutations: { stale: { says: "Reads are stale.", breaks: ["fresh"] } },
});

test("a system's deprecated fields become the standard ones", () => {
  expect(standardSystem(old)).toMatchObject({
    settings: { nodes: { description: "Nodes.", min: 1, max: 5, fuzzValues: [1, 5] } },
    operations: { read: { description: "Read." } },
    invariants: { fresh: "reads are fresh" },
    mutations: { stale: { description: "Reads are stale." } },
  });
  expect(old.settings.nodes.says).toBe("Nodes.");
  expect(standardFunctions({ pay: { says: "Pays.", *run() {} } }).pay.description).toBe("Pays.");
});

test("a system's callbacks receive the deprecated members", () => {
  const { build, operations, check, hasSettled } = standardSystem(old);
  expect(build({ add: (_, { colocateWith }) => colocateWith })).toBe(0);
  expect(operations.read.input({ topology: 7 })).toBe(7);
  expect(operations.read.run({ topology: 7 }).next().value).toEqual(ok(7));
  expect(hasSettled({ topology: 7 })).toBe(true);
  const violations = [];
  check({ topology: 7, reportViolation: (...violation) => violations.push(violation) });
  expect(violations).toEqual([["fresh", "at 7"]]);
});

test.each(["places", "topology"])("a program that wraps a state machine can override `%s`", (member) => {
  const inner = defineStateMachine({
    name: "inner",
    summary: "A counter",
    initial: () => ({ total: 0 }),
    commands: { add: { says: "Add.", apply: (state) => ++state.total } },
    queries: { read: { says: "Read.", answer: ({ total }) => total } },
  });
  expect(inner.operations.add.says).toContain("Add.");
  const outer = standardSystem({
    ...inner,
    promises: { ...inner.promises, extra: "one more" },
    check: (run) => inner.check({ ...run, [member]: run[member].inner }),
  });
  expect(Object.keys(outer.invariants)).toEqual([...Object.keys(inner.invariants), "extra"]);
  // The inner check reads `hosts`, so it throws if it gets the outer topology.
  expect(outer.check({ topology: { inner: { hosts: [[1]] } } })).toHaveProperty("finish");
});

test("a program that wraps a state machine can read and override settings under their old names", () => {
  const inner = defineStateMachine({
    name: "inner",
    summary: "A counter",
    initial: () => ({ total: 0 }),
    commands: { add: { says: "Add.", apply: (state) => ++state.total } },
  });
  const outer = standardSystem({
    ...inner,
    settings: { ...inner.settings, copies: count(inner.settings.copies.byDefault - 1, "Copies.") },
    mayCrash: ({ copies }) => ({ server: copies }),
    build: ({ settings }) => settings.patience,
  });
  expect(outer.settings.replicas).toMatchObject({ byDefault: 2, formerName: "copies" });
  expect(outer.settings).not.toHaveProperty("copies");
  expect(outer.mayCrash({ replicas: 2 })).toEqual({ server: 2 });
  expect(outer.build({ settings: { requestTimeout: 5 } })).toBe(5);
});

const counter = defineStateMachine({
  name: "counter",
  summary: "A counter",
  initial: () => ({ total: 0 }),
  commands: { add: { says: "Add.", apply: (state) => ++state.total } },
});
const defaults = Object.fromEntries(
  Object.entries(counter.settings).map(([name, { byDefault }]) => [name, byDefault]),
);

test("a state machine uses the values that a wrapper passes under old names", () => {
  let next = 0;
  const settings = { ...defaults, copies: 1, patience: 7, giveUp: 9 };
  const topology = counter.build({ settings, add: () => next++ });
  expect(topology).toMatchObject({ patienceNanos: 7, giveUpNanos: 9 });
  expect(topology.hosts[0]).toHaveLength(1);
  expect(counter.conflicts({ ...defaults, copies: 99 })).toMatchObject([{ field: "replicas" }]);
});

test("a wrapper can use old setting names in startUpNanos and in conflicts", () => {
  const outer = standardSystem({
    ...counter,
    startUpNanos: ({ patience }) => 2 * patience,
    conflicts: () => [{ field: "copies", related: ["giveUp", "servers"], message: "too many" }],
  });
  expect(outer.startUpNanos({ requestTimeout: 5 })).toBe(10);
  expect(outer.conflicts(defaults)).toMatchObject([
    { field: "replicas", related: ["operationTimeout", "servers"] },
  ]);
});

test("a state machine's settings have the deprecated members", () => {
  const { says, least, drawn, description, min, fuzzValues } = counter.settings.copies;
  expect([says, least, drawn]).toEqual([description, min, fuzzValues]);
  expect(least).toBe(1);
});

test("a setting that a program copies under its old name only keeps that name", () => {
  const { settings } = standardSystem({ ...old, settings: { copies: counter.settings.copies } });
  expect(Object.keys(settings)).toEqual(["copies"]);
  expect(settings.copies).toMatchObject({ byDefault: 3, min: 1 });
  expect(settings.copies.formerName).toBeUndefined();
});
