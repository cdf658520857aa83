/** Every export of the package is documented. */

import { describe, expect, test } from "vitest";
import { exportsOf } from "../../build/docs/exports.ts";

describe.each([
  "api/index.ts",
  "api/kernel.ts",
  "api/histories.ts",
  "api/system.ts",
  "api/functions.ts",
  "api/testing.ts",
])("%s", (entry) => {
  const all = exportsOf(entry);

  test("every export has a doc comment", () => {
    expect(all.length).toBeGreaterThan(20);
    expect(all.filter(({ comment }) => comment.trim().length < 10).map(({ name }) => name)).toEqual([]);
  });
});
