import { expect, test } from "vitest";
import { formatProblems, suggestion } from "../../../scenarios/format/problems.ts";

test("an unknown name lists the valid ones, up to a limit", () => {
  const names = Array.from({ length: 70_000 }, (_, i) => `process-${i}`);
  expect(suggestion("x", names.slice(0, 3), "there are")).toBe(
    "; there are: process-0, process-1, process-2",
  );
  expect(suggestion("x", names, "there are")).toMatch(
    /^; there are: process-0, .*, process-59 and 69940 more$/,
  );
  expect(suggestion("proces-69999", names)).toBe('; did you mean "process-69999"?');
});

test("swapped letters count as a typo even in a short name, but swapped digits do not", () => {
  expect(suggestion("pasue", ["at", "pause", "loss"])).toBe('; did you mean "pause"?');
  expect(suggestion("P21", ["P1", "P12"])).toBe("; allowed here: P1, P12");
});

test("only the text around an error is shown from a very long line", () => {
  const source = `${"a".repeat(50_000)}WRONG${"b".repeat(50_000)}`;
  const problem = { where: "x.json", line: 1, column: 50_001, source, length: 5, path: "", message: "no" };
  const [, line, marks] = formatProblems([problem]).split("\n");
  expect(line!.length).toBeLessThan(500);
  expect(line!.slice(marks!.indexOf("^"), marks!.length)).toBe("WRONG");
});
