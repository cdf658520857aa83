/** The errors for a case file with one known mistake. */

import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { openCase } from "../../../scenarios/systems/open-case.ts";

afterEach(() => vi.restoreAllMocks());

const steps = [{ op: "callAll", branches: [[{ op: "write", table: "own", onlyIf: { is: "absent" } }]] }];
const VALID = {
  system: "nightcore-boki",
  seed: 1,
  faults: { timed: [{ atNanos: 1, fault: { kind: "slowCpu", of: { role: "engine" }, factor: 2 } }] },
  requests: [
    {
      count: 1,
      connections: 1,
      operations: [
        { op: "workflow", method: "Program.Run", input: { steps } },
        { op: "objects", action: { does: "look", reads: [] } },
      ],
    },
  ],
};

const INPUT = "requests.0.operations.0.input";
const REQUIRED = [
  "faults.timed.0.atNanos",
  "faults.timed.0.fault",
  "faults.timed.0.fault.factor",
  "requests.0.operations",
  "requests.0.operations.0.method",
  "requests.0.operations.1.action.reads",
  `${INPUT}.steps`,
  `${INPUT}.steps.0.branches`,
  `${INPUT}.steps.0.branches.0.0.table`,
];

/** Returns the problems of the valid case after `edit` has changed the field at `path`, each with the text that it marks. */
function problemsAfter(path, edit) {
  const subject = structuredClone(VALID);
  const names = path.split(".");
  edit(
    names.slice(0, -1).reduce((value, name) => value[name], subject),
    names.at(-1),
  );
  try {
    openCase(JSON.stringify({ format: "bokisim-case-2", case: subject }, undefined, 1), "edited.yaml");
    return [];
  } catch ({ problems }) {
    return problems.map(({ path, message, source }) => ({ path, message, source }));
  }
}

const renaming = (typo) => (holder, name) => {
  holder[typo] = holder[name];
  delete holder[name];
};

test("a misspelt field is one error, on its own line, that suggests the field", () => {
  fc.assert(
    fc.property(fc.constantFrom(...REQUIRED), fc.nat(), (path, place) => {
      const name = path.split(".").at(-1);
      const i = 1 + (place % (name.length - 2));
      const typo = name.slice(0, i) + name[i + 1] + name[i] + name.slice(i + 2);
      expect(problemsAfter(path, renaming(typo))).toEqual([
        {
          path: `case.${path.slice(0, -name.length - 1)}`,
          message: expect.stringContaining(`did you mean "${name}"`),
          source: expect.stringContaining(typo),
        },
      ]);
    }),
    { seed: 1, numRuns: 40 },
  );
});

test.each(REQUIRED)("%s is reported as missing, or with the value that was found", (path) => {
  const only = (message) => [
    expect.objectContaining({ path: `case.${path}`, message: expect.stringMatching(message) }),
  ];
  expect(problemsAfter(path, (holder, name) => delete holder[name])).toEqual(
    only(/^is missing; (expected a|allowed)/),
  );
  expect(problemsAfter(path, (holder, name) => (holder[name] = true))).toEqual(
    only(/^found true; (expected a|allowed)/),
  );
});

test("a misspelt optional field of a workflow's input is only a warning", () => {
  const emitted = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  expect(problemsAfter(`${INPUT}.steps.0.branches.0.0.onlyIf`, renaming("onlyif"))).toEqual([]);
  expect(emitted.mock.calls.map(([message]) => message)).toEqual([expect.stringContaining('"onlyIf"')]);
});
