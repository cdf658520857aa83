/** Tests that case files round-trip, and that errors in them are reported with their location. */

import { describe, expect, test } from "vitest";
import { isCaseText } from "../../../../scenarios/cases/case-text.ts";
import { ScenarioError } from "../../../../scenarios/format/problems.ts";
import {
  EMPTY_CASE,
  formatCase,
  generateCase,
  parseCase,
  simulateCase,
} from "../../../../scenarios/systems/boki/legacy-cases.ts";

const VERDICT = simulateCase(EMPTY_CASE);

test("every generated case is read back unchanged", () => {
  for (let run = 0; run < 100; run++) {
    const subject = generateCase({ seed: 1, mutation: run % 60, defects: ["P3", "P20"] }, run);
    const text = formatCase(subject, VERDICT, ["A heading.", "", "With # signs, and more."]);
    const file = parseCase(text, "case.yaml");
    expect(file.case).toEqual(subject);
    expect(file.expected).toMatchObject({ digest: VERDICT.digest, failures: [] });
    expect(isCaseText(text)).toBe(true);
  }
});

test("an empty case is written without its defaults", () => {
  const text = formatCase(EMPTY_CASE, VERDICT, ["Nothing."]);
  expect(text).toMatch(
    /^# Nothing\.\n\nformat: bokisim-case-2\ncase: \{ system: boki, seed: 1 \}\nexpected: /,
  );
});

test("a scenario is not accepted as a case", () => {
  expect(isCaseText("name: x\nworkload: []\n")).toBe(false);
});

describe("an error in a case file is reported with its location", () => {
  const problemsOf = (text: string): string => {
    try {
      parseCase(text, "my.yaml");
    } catch (error) {
      if (error instanceof ScenarioError) return error.message;
      throw error;
    }
    return "none";
  };
  test.each([
    ["case:\n  sede: 1\n", 'my.yaml:2:3  case: unknown field "sede"'],
    ["case:\n  seed: -1\n", "my.yaml:2:9  case.seed: found -1; expected at least 0"],
    [
      "case:\n  mutation: nope\n",
      'my.yaml:2:13  case.mutation: found "nope"; not an allowed value; did you mean "none"?',
    ],
    ["case:\n  cluster: { engines: 1 }\n", "at least as many nodes"],
    ["case:\n  calls:\n    - operations: [{ op: jump }]\n", "my.yaml:3:"],
    [
      "case:\n  faults:\n    timed:\n      - { atNanos: 1, fault: { kind: pause, of: { names: [sotrage-1] } } }\n",
      'my.yaml:4:23  case.faults.timed.0.fault: no process is named "sotrage-1"; did you mean "storage-1"?',
    ],
    [
      "case:\n  faults:\n    repeated:\n      - fromNanos: 1\n        everyNanos: { kind: constant, value: 9 }\n" +
        "        lengthNanos: { kind: constant, value: 9 }\n        fault: { kind: pause, of: { names: [engin-1] } }\n",
      'case.faults.repeated.0.fault: no process is named "engin-1"; did you mean "engine-1"?',
    ],
    ["case:\n  calls: [\n", "my.yaml:"],
  ])("%j", (text, message) => {
    expect(problemsOf(text)).toContain(message);
  });
});
