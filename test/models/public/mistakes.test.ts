/** Particular mistakes in definitions: those that would let a broken system pass, and those that must not stop one. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { workflow } from "../../../api/functions.ts";
import { explore, fuzz } from "../../../api/index.ts";
import { always, defineStateMachine } from "../../../api/system.ts";
import { standardSystem } from "../../../models/public/standardize.ts";
import { ContractError } from "../../../sim/processes/step-errors.ts";
import { ACCOUNT, replaced, stepsOf, systemFrom, TICKETS } from "./definitions.ts";

let warnings: string[];
beforeEach(() => {
  warnings = [];
  vi.spyOn(process, "emitWarning").mockImplementation((message) => void warnings.push(message));
});
afterEach(() => vi.restoreAllMocks());

/** Each warning is emitted once for a name. */
let number = 0;
const tickets = (path, value) =>
  systemFrom(
    replaced({ ...TICKETS, mayBeDown: undefined, name: `mistaken-${number++}` }, stepsOf(path), value),
  );
const fuzzing = (system) => () => fuzz(system, { runs: 30, shrink: 1, out: false });

test.each([
  ["mayCrash", () => ["server"], 'the list ["server"]'],
  ["mayCrash", ({ servers }) => ({ server: servers }), "mayCrash().server"],
  ["mayCrash", new Function("return () => { server: 1 }")(), "parentheses"],
  ["build", async () => ({}), "a promise"],
  ["hasSettled", true, "hasSettled"],
  ["check().finish", async () => await 0, "a promise"],
  ["invariants.natural.holds", () => {}, "natural"],
  ["operations.take.run", function* () {}, "no outcome"],
  [
    "operations.take.run",
    function* () {
      yield* [];
      return { outcome: "okay" };
    },
    "okay",
  ],
])("a mistake in %s stops a campaign instead of deciding it (%#)", (path, value, mention) => {
  expect(fuzzing(tickets(path, value))).toThrow(ContractError);
  expect(fuzzing(tickets(path, value))).toThrow(mention);
});

test("exploration rejects an unknown role in mayCrash", () => {
  expect(() => explore(tickets("mayCrash()", { server: 1, sever: 1 }), { out: false })).toThrow(
    'did you mean "server"',
  );
});

test.each([
  ["mayCrash().server", "1"],
  ["mayCrash().server", true],
  ["check().finish", async () => {}],
  ["check", null],
  ["operations.take.input", false],
  ["settings.spares.byDefault", "1"],
  ["settings.spares.fuzzValues", []],
  ["mutations.idle", true],
  ["presentation", ["server"]],
  ["explore", { symetric: [] }],
  ["owner", "the storage team"],
])("a campaign still finds the bug with an odd %s (%#)", (path, value) => {
  expect(fuzzing(tickets(path, value))).toThrow("VIOLATED unique");
});

test("the methods of a definition keep their `this`", () => {
  class Checks {
    #count = 0;
    #report;
    constructor(report) {
      this.#report = report;
    }
    observe() {
      this.#count++;
    }
    finish() {
      if (this.#count > 0) this.#report("positive", "observed");
    }
  }
  const system = tickets("check", ({ reportViolation }) => new Checks(reportViolation));
  expect(fuzzing({ ...system, mayCrash: undefined })).toThrow("VIOLATED positive");
});

test.each([
  ["maycrash", "mayCrash"],
  ["invariant", "invariants"],
  ["operations.take.inptu", "input"],
  ["settings.spares.fuzzValue", "fuzzValues"],
  ["mutations.idle.break", "breaks"],
  ["process.hasDisc", "hasDisk"],
  ["process.costs.sendNano", "sendNanos"],
  ["check().finnish", "finish"],
  ["phases.take.wating", "waiting"],
])("%s causes a warning that suggests %s", (path, intended) => {
  expect(fuzzing(tickets(path, 1))).toThrow("VIOLATED unique");
  expect(warnings).toEqual([expect.stringContaining(`did you mean "${intended}"`)]);
});

test("a field of the program's own causes no warning", () => {
  standardSystem(tickets("owner", "the storage team"));
  defineStateMachine({ ...ACCOUNT, owner: "the bank" });
  expect(warnings).toEqual([]);
});

test.each([
  ["invariant", '"invariants"'],
  ["mayCrash", "ignores"],
])("a state machine warns that it has no field %s", (field, mention) => {
  defineStateMachine({ ...ACCOUNT, [field]: {} });
  expect(warnings).toEqual([expect.stringContaining(mention)]);
});

test("a state machine rejects an invariant of processes", () => {
  const invariants = { alive: always("", {}, () => true) };
  expect(() => defineStateMachine({ ...ACCOUNT, invariants })).toThrow("a predicate of the state");
});

test("a state machine's invariant may have the name of a built-in one", () => {
  const system = defineStateMachine({ ...ACCOUNT, invariants: { covered: ACCOUNT.invariants.solvent } });
  expect(fuzzing(system)).toThrow("VIOLATED covered: the balance is never negative, and the log");
});

test("a workflow needs code", () => {
  expect(() => workflow({ description: "Pays.", run: "pay" })).toThrow("a workflow: run");
});
