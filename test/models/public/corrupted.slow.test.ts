/**
 * Replaces one field of a valid definition, or one result of a callback, by a value of another type. The oracle is
 * the tables below, which are written from the manual and share nothing with the shapes.
 */

import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { explore, FuzzFailure, fuzz } from "../../../api/index.ts";
import { defineStateMachine } from "../../../api/system.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { standardFunctions, standardSystem } from "../../../models/public/standardize.ts";
import { userSystem, withSystem } from "../../../models/registry.ts";
import { USER_CODE_ERROR } from "../../../models/system/user-code/user-code-error.ts";
import { hintErrorOf } from "../../../play/hints.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { ACCOUNT, replaced, stepsOf, systemFrom, TICKETS } from "./definitions.ts";

let warnings: string[];
beforeEach(() => {
  warnings = [];
  vi.spyOn(process, "emitWarning").mockImplementation((message) => void warnings.push(message));
});
afterEach(() => vi.restoreAllMocks());

/** All are truthy, because a falsy value can mean that a field is absent. */
const VALUES = {
  boolean: fc.constant(true),
  number: fc.integer({ min: 2, max: 9 }),
  string: fc.stringMatching(/^x[a-z]{3}$/),
  list: fc.array(fc.constantFrom("server", 1), { minLength: 1, maxLength: 3 }),
  object: fc.constant({ server: 1 }),
  function: fc.constant(() => 1),
  map: fc.constant(new Map([["server", 1]])),
  promise: fc.constant(Promise.resolve({ server: 1 })),
};
const SYNCHRONOUS = "boolean number string list object function map";

/** By the types that are accepted, the paths at which any other type must be an error. */
const SYSTEM_ERRORS = {
  string: `name summary process.name settings.spares.kind invariants.unique.description invariants.up.description
    faults.clock.0 explore.timers.reply explore.symmetric.0 explore.assumptions.0 explore.defaults.script.1
    phases.take.way presentation.columns.0.0 presentation.leaders.0 presentation.sliders.0`,
  number: `settings.spares.byDefault settings.timeout.byDefault settings.spares.fuzzValues.1 startUpNanos()
    process.threads process.colocateWith process.costs.receiveNanos() process.costs.sizeBytes() holders().0
    explore.defaults.crashes explore.defaults.clients`,
  boolean: "settings.verbose.byDefault invariants.used.holds() explore.finishAnytime",
  list: `settings.spares.fuzzValues settings.style.words conflicts() process.onDisk.0 mutations.idle.breaks
    explore.symmetric explore.assumptions explore.defaults.script phases.take.takesUp presentation.columns
    presentation.columns.1 presentation.leaders presentation.sliders`,
  object: `settings settings.spares operations operations.take invariants invariants.natural.roles process
    process.machine process.costs check() mutations mayCrash() mayBeDown() faults phases explore explore.defaults
    explore.defaults.settings explore.timers explore.obsolete presentation`,
  function: `conflicts startUpNanos build holders process.machine.start process.machine.receive
    process.machine.timeout process.costs.receiveNanos operations.take.input operations.take.run
    invariants.unique.holds invariants.used.holds check check().observe check().finish check().memory hasSettled
    mayCrash mayBeDown explore.obsolete.server`,
  "boolean string": "invariants.unique.holds() invariants.natural.holds() invariants.up.holds()",
  "boolean number": "mayCrash().server mayBeDown().server",
  "boolean list": "faults.clock",
  "string object": "invariants.unique",
  "list object": "phases.take",
  "list map": "holders() process.onDisk",
  "boolean number string list object map": "hasSettled()",
  [SYNCHRONOUS]: "operations.take.input() check().observe() check().finish() check().memory()",
};

/** Any other type at these paths must cause a warning, and leave every result as it is. */
const SYSTEM_WARNINGS = {
  string: `operations.take.description settings.spares.description settings.spares.source
    mutations.idle.description`,
  number: "settings.spares.min settings.spares.max",
  boolean: "process.hasDisk process.inOrder",
  "boolean function promise": "hasSettled()",
};

const MACHINE_ERRORS = {
  string: "name summary",
  object: "commands commands.withdraw queries queries.balance invariants",
  function:
    "initial commands.withdraw.apply commands.withdraw.input queries.balance.evaluate invariants.solvent.holds",
  "function object": "invariants.integral",
  "boolean string": "invariants.solvent.holds() invariants.integral()",
  [SYNCHRONOUS]: "commands.withdraw.input()",
};

const FUNCTIONS = { pay: { description: "Pays.", arguments: { cents: 1 }, measures: ["pay"], *run() {} } };
const FUNCTION_ERRORS = {
  string: "pay.description",
  number: "pay.arguments.cents",
  object: "pay pay.arguments",
  function: "pay.run",
  "list string": "pay.measures",
};

const corruptions = (table) =>
  fc
    .constantFrom(
      ...Object.entries(table).flatMap(([types, paths]) =>
        paths.split(/\s+/).map((path) => ({ types, path })),
      ),
    )
    .chain(({ types, path }) =>
      fc.record({
        path: fc.constant(path),
        value: fc.oneof(
          ...Object.keys(VALUES).flatMap((type) => (types.split(" ").includes(type) ? [] : [VALUES[type]])),
        ),
      }),
    );

/** Returns the name of the violated invariant. */
function violationOf(search) {
  try {
    search();
  } catch (error) {
    if (error instanceof FuzzFailure || error.invariant !== undefined) return error.invariant;
    throw error;
  }
  return "none";
}

/** Does what `run`, `explain`, `play`, `explore` and `fuzz` do with a system. */
function resultsOf(system, faults = "[]") {
  const target = userSystem(standardSystem(system));
  const text = `{ name: t, system: ${system.name}, warmup: 0s, duration: 10ms, check: on, faults: ${faults},
    workload: [{ name: u, arrival: { constantRate: { rate: 1k/s } } }] }`;
  const { digest, violationCounts, hintError } = withSystem(target, () => {
    const scenario = loadAny(text, "t.yaml");
    const hintError = hintErrorOf(scenario);
    return { hintError, ...runReplication({ scenario, seed: 1, replication: 0, mode: "fast" }) };
  });
  return {
    phase: target.phases.phaseOf("server", "message", "take", "network"),
    digest,
    hintError,
    run: Object.keys(violationCounts),
    explore: violationOf(() => explore(system, { out: false })),
    fuzz: violationOf(() => fuzz(system, { runs: 30, shrink: 1, out: false })),
  };
}

const resultsOfTickets = (fields) =>
  resultsOf(systemFrom(fields), "[{ at: 4500us, for: 1ms, crash: leader }]");

/** The fixture passes these two fields on as arguments. */
const fieldIn = (path) => stepsOf(path.replace(/^process$/, "add")).findLast((step) => /^[a-z]/.test(step));

function expectRejected(use, path, owner) {
  let message = "no error";
  try {
    use();
  } catch (error) {
    message = error.message;
  }
  // A scenario reports an error in `build` as its own. The command line exits with 2 for either kind.
  expect(message).toMatch(new RegExp(`^${USER_CODE_ERROR}|cannot be built`));
  expect(message).toMatch(/must (be|return) .+, but it (is|returned) ./);
  expect(message).toContain(fieldIn(path));
  if (path !== "name") expect(message).toContain(owner);
}

test("the intact definitions cause no warning, and their bugs are found", () => {
  expect(resultsOfTickets(TICKETS)).toMatchObject({
    run: ["unique"],
    explore: "unique",
    fuzz: "unique",
    phase: "request",
  });
  expect(resultsOf(defineStateMachine(ACCOUNT))).toMatchObject({ run: ["solvent"], fuzz: "solvent" });
  expect(standardFunctions(FUNCTIONS).pay.arguments).toEqual({ cents: 1 });
  expect(warnings).toEqual([]);
});

test("a wrong type in a system is an error that names the field", () => {
  fc.assert(
    fc.property(corruptions(SYSTEM_ERRORS), ({ path, value }) =>
      expectRejected(() => resultsOfTickets(replaced(TICKETS, stepsOf(path), value)), path, '"tickets"'),
    ),
    { numRuns: 500 },
  );
});

test("a wrong type that no result depends on causes only a warning", () => {
  const intact = resultsOfTickets(TICKETS);
  let number = 0;
  fc.assert(
    fc.property(corruptions(SYSTEM_WARNINGS), ({ path, value }) => {
      warnings.length = 0;
      // Each warning is emitted once for a name.
      const fields = { ...replaced(TICKETS, stepsOf(path), value), name: `tickets-${number++}` };
      expect(resultsOfTickets(fields)).toEqual(intact);
      expect(warnings).toEqual([expect.stringContaining(fieldIn(path))]);
    }),
    { numRuns: 15 },
  );
});

test("a wrong type in a state machine is an error that names the field", () => {
  fc.assert(
    fc.property(corruptions(MACHINE_ERRORS), ({ path, value }) =>
      expectRejected(
        () => resultsOf(defineStateMachine(replaced(ACCOUNT, stepsOf(path), value))),
        path,
        '"account"',
      ),
    ),
  );
});

test("a wrong type in function code is an error that names the field", () => {
  fc.assert(
    fc.property(corruptions(FUNCTION_ERRORS), ({ path, value }) =>
      expectRejected(() => standardFunctions(replaced(FUNCTIONS, stepsOf(path), value)), path, "pay"),
    ),
  );
});
