/** Definitions that are written as classes, against the same definitions as object literals. */

import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { defineFunctions, workflow } from "../../../api/functions.ts";
import { fuzz } from "../../../api/index.ts";
import { defineDesign, defineStateMachine, defineSystem } from "../../../api/system.ts";
import { runOnce } from "../../../api/testing.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { standardDesign } from "../../../models/public/define-design.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { definitionOf } from "../../../scenarios/systems/program-definitions.ts";
import { COMBINED, load } from "../system/design/designs.ts";
import { ACCOUNT, systemFrom, TICKETS } from "./definitions.ts";

let warnings: string[];
beforeEach(() => {
  warnings = [];
  vi.spyOn(process, "emitWarning").mockImplementation((message) => void warnings.push(message));
});
afterEach(() => vi.restoreAllMocks());

const register = (exported) => definitionOf(exported, { warns: true }).register();

/**
 * Returns an instance with the members of `literal`. `placeOf` puts each in the instance, its class or the base class.
 * Its methods and getters read a private field, so they throw unless they are called on the instance.
 */
function instanceLike(literal, placeOf) {
  class Base {
    #members = literal;
    static read = (instance, name) => instance.#members[name];
  }
  class Derived extends Base {}
  const instance = new Derived();
  for (const [name, value] of Object.entries(literal)) {
    const owner = [instance, Derived.prototype, Base.prototype][placeOf(name)];
    function method(...args) {
      return Base.read(this, name)(...args);
    }
    function get() {
      return Base.read(this, name);
    }
    const member = typeof value === "function" ? { value: method } : { get };
    Object.defineProperty(owner, name, { ...member, enumerable: owner === instance });
  }
  return instance;
}

const places = fc.infiniteStream(fc.nat(2)).map((stream) => () => stream.next().value);

const DECISIONS = {
  orderedCount: ({ replicaCounts }) => Math.max(0, Math.min(...replicaCounts)),
  reportDelay: () => 20_000,
  cutDelay: () => 0,
  readReplica: () => 0,
  pickNode: () => 0,
  concurrencyLimit: () => 1,
  waives: ["I13"],
};

function digestOf(design) {
  register(design);
  return runReplication({
    scenario: load(COMBINED, ["duration=20ms"]),
    seed: 1,
    replication: 0,
    mode: "fast",
  }).digest;
}

test("a design runs alike as a literal and as an instance", () => {
  fc.assert(
    fc.property(fc.subarray(Object.entries(DECISIONS), { minLength: 1 }), places, (members, placeOf) => {
      const literal = { name: "mine", ...Object.fromEntries(members) };
      const design = defineDesign(Object.assign(instanceLike(literal, placeOf), { ownSetting: 1 }));
      expect(standardDesign(design).waives).toEqual(literal.waives ?? []);
      expect(digestOf({ ...design })).toBe(digestOf(defineDesign(literal)));
    }),
    { seed: 1, numRuns: 12 },
  );
  expect(warnings).toEqual([]);
});

test("a class is a design only if its decisions are static", () => {
  // biome-ignore lint/complexity/noStaticOnlyClass: users write such classes.
  class Static {
    static name = "mine";
    static cutDelay() {
      return 0;
    }
  }
  expect(digestOf(defineDesign(Static))).toBe(digestOf(defineDesign({ name: "mine", cutDelay: () => 0 })));
  class Methods {
    static name = "mine";
    cutDelay() {
      return 0;
    }
  }
  class Fields {
    name = "mine";
    cutDelay = () => 0;
  }
  for (const each of [Methods, Fields]) expect(() => register(defineDesign(each))).toThrow("with new");
});

test("any other class without new is an error that says so", () => {
  class Thing {
    async order() {}
  }
  for (const mistake of [
    () => register(Thing),
    () => register(defineSystem(Thing)),
    () => register(defineSystem(systemFrom({ ...TICKETS, operations: { take: Thing } }))),
    () => register(defineFunctions(Thing)),
    () => register(defineFunctions({ order: Thing })),
    () => defineStateMachine(Thing),
    () => workflow(Thing),
  ])
    expect(mistake).toThrow("the class Thing; create an instance with new");
});

test("only a design with neither a decision nor a waiver is said to be empty", () => {
  const caveatsOf = (members) => {
    register(defineDesign({ name: "mine", ...members }));
    return load(COMBINED).designCaveats.filter((each) => each.includes("built-in rules")).length;
  };
  expect([{}, { waives: [] }, { waives: ["A3"] }, { cutDelay: () => 0 }].map(caveatsOf)).toEqual([
    1, 1, 0, 0,
  ]);
  expect(load(COMBINED, ["design=none"]).designCaveats ?? []).toEqual([]);
});

test("a misspelt method causes a warning", () => {
  const inherited = () => 1;
  register(defineDesign(instanceLike({ name: "mine", cutDealy: () => 0 }, inherited)));
  register(instanceLike(systemFrom({ ...TICKETS, name: "misspelt", mayCrahs: () => ({}) }), inherited));
  expect(warnings).toEqual([expect.stringContaining('"cutDelay"'), expect.stringContaining('"mayCrash"')]);
});

test("a system runs alike as a literal and as nested instances", () => {
  const SCENARIO = `{ name: tickets, system: classy, duration: 20ms, check: on, workload: [{ name: users, arrival: { poisson: { rate: 1k/s } } }] }`;
  function outcomeOf(convert) {
    const all = (table) =>
      convert(
        Object.fromEntries(
          Object.entries(table).map(([name, each]) => [
            name,
            typeof each === "object" ? convert(each) : each,
          ]),
        ),
      );
    const { process, operations, settings, mutations } = TICKETS;
    const system = systemFrom({
      ...TICKETS,
      name: "classy",
      holders: () => [],
      process: convert({ ...process, machine: convert(process.machine), costs: convert(process.costs) }),
      operations: all(operations),
      settings: all(settings),
      mutations: all(mutations),
      invariants: all({ unique: { ...TICKETS.invariants.unique, holds: () => false }, positive: "unused" }),
    });
    register(defineSystem(convert(system)));
    const scenario = loadAny(SCENARIO, "tickets.yaml", { set: [] });
    const { digest, violations } = runReplication({ scenario, seed: 1, replication: 0, mode: "checked" });
    return { digest, violated: violations.map(({ invariant }) => invariant) };
  }
  const expected = outcomeOf((literal) => literal);
  expect(expected.violated).toEqual(["unique"]);
  fc.assert(
    fc.property(places, (placeOf) => {
      expect(outcomeOf((literal) => instanceLike(literal, placeOf))).toEqual(expected);
    }),
    { seed: 1, numRuns: 20 },
  );
  expect(warnings).toEqual([]);
});

test("the methods of a class are the invariants of a state machine", async () => {
  class Invariants {
    #least = 0;
    solvent({ balance }) {
      return balance >= this.#least;
    }
  }
  const inherited = () => 2;
  const commands = instanceLike({ withdraw: instanceLike(ACCOUNT.commands.withdraw, inherited) }, inherited);
  const machine = instanceLike({ ...ACCOUNT, commands, invariants: new Invariants() }, inherited);
  const campaign = async () => fuzz(defineStateMachine(machine), { runs: 30, shrink: 1, out: false });
  await expect(campaign()).rejects.toThrow("solvent");
});

test("a method beside the fields of a table is ignored with a warning", () => {
  class Invariants {
    solvent = (state) => this.balanceOf(state) >= 0;
    balanceOf({ balance }) {
      return balance;
    }
  }
  const { invariants } = defineStateMachine({ ...ACCOUNT, invariants: new Invariants() });
  expect(["solvent" in invariants, "balanceOf" in invariants]).toEqual([true, false]);
  expect(warnings).toEqual([expect.stringContaining("balanceOf")]);
});

test("the async methods and the programs of an instance are functions", async () => {
  class Base {
    #price = 3;
    rates = { tax: 1 };
    async price(_, count) {
      return this.withTax(this.#price * count);
    }
    withTax(amount) {
      return amount + this.rates.tax;
    }
  }
  class Shop extends Base {
    echo = async (_, input) => input;
    get order() {
      return workflow(async (_, input) => this.withTax(input));
    }
  }
  const { functions } = defineFunctions(new Shop());
  expect(Object.keys(functions).sort()).toEqual(["echo", "order", "price"]);
  await runOnce(functions, async (cluster) => {
    expect([await cluster.call("price", 2), await cluster.call("order", 2)]).toEqual([7, 3]);
  });
});

test("a function test takes an instance of a class", () => {
  class Prices {
    _tax = 1;
    async price(_, input) {
      return input + this._tax;
    }
  }
  return runOnce(new Prices(), async (cluster) => expect(await cluster.call("price", 2)).toBe(3));
});
