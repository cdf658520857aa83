/** docs/guides/property-tests.md shows a test file that runs with all others. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { programsOfPages } from "./programs.ts";

test("the example of docs/guides/property-tests.md is a test file of at most 30 lines, word for word", () => {
  const { programs } = programsOfPages().find(({ page }) => page === "docs/guides/property-tests.md")!;
  expect(programs.map(({ text }) => text)).toEqual([
    readFileSync("test/docs/property-example.test.ts", "utf8"),
  ]);
  expect(programs[0]!.text.trimEnd().split("\n").length).toBeLessThanOrEqual(30);
});
