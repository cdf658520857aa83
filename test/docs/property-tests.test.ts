/** docs/guides/fuzzing.md shows property-example.test.ts and history-example.test.ts, which run with the other tests. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { programsOfPages } from "./programs.ts";

test("the examples of docs/guides/fuzzing.md match their test files, and the first has at most 30 lines", () => {
  const { programs } = programsOfPages().find(({ page }) => page === "docs/guides/fuzzing.md")!;
  expect(programs.map(({ text }) => text)).toEqual([
    readFileSync("test/docs/property-example.test.ts", "utf8"),
    readFileSync("test/docs/history-example.test.ts", "utf8"),
  ]);
  expect(programs[0]!.text.trimEnd().split("\n").length).toBeLessThanOrEqual(30);
});

test("the SQL example of docs/guides/testing.md matches its test file", () => {
  expect(readFileSync("docs/guides/testing.md", "utf8")).toContain(
    readFileSync("test/docs/sql-example.isolated.slow.test.ts", "utf8"),
  );
});
