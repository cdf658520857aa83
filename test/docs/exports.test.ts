/** What the package exports: an editor says of each what it is, and the guides name nothing else. */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { exportsOf } from "../../build/docs/exports.ts";

describe.each(["api/index.ts", "api/kernel.ts", "api/histories.ts", "api/system.ts", "api/functions.ts"])(
  "of %s",
  (entry) => {
    const all = exportsOf(entry);

    test("every export has a comment that says what it is", () => {
      expect(all.length).toBeGreaterThan(20);
      expect(all.filter(({ comment }) => comment.trim().length < 10).map(({ name }) => name)).toEqual([]);
    });
  },
);

test.each([
  ["docs/guides/property-tests.md", "api/index.ts"],
  ["docs/guides/kernel.md", "api/kernel.ts"],
])("what the tables of %s call exports are exports of %s", (page, entry) => {
  const text = readFileSync(page, "utf8");
  const table = /^\| export \|.*\n\| ?-.*\n((?:\|.*\n)+)/m.exec(text)?.[1] ?? "";
  const cells = table.split("\n").map((row) => row.split("|")[1] ?? "");
  const named = cells.flatMap((cell) => [...cell.matchAll(/`(\w+)/g)].map(([, name]) => name!));
  expect(named.length).toBeGreaterThan(10);
  const names = exportsOf(entry).map(({ name }) => name);
  expect(named.filter((name) => !names.includes(name))).toEqual([]);
});
