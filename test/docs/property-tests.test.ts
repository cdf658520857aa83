/** docs/guides/fuzzing.md shows property-example.test.ts, which runs with the other tests. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { programsOfPages } from "./programs.ts";

test("the example of docs/guides/fuzzing.md matches its test file and has at most 30 lines", () => {
  const { programs } = programsOfPages().find(({ page }) => page === "docs/guides/fuzzing.md")!;
  expect(programs.map(({ text }) => text)).toEqual([
    readFileSync("test/docs/property-example.test.ts", "utf8"),
  ]);
  expect(programs[0]!.text.trimEnd().split("\n").length).toBeLessThanOrEqual(30);
});
