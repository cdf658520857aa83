/** Every export of the package is documented, and the tables of the guides name only real exports. */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { exportsOf } from "../../build/docs/exports.ts";

describe.each(["api/index.ts", "api/kernel.ts", "api/histories.ts", "api/system.ts", "api/functions.ts"])(
  "%s",
  (entry) => {
    const all = exportsOf(entry);

    test("every export has a doc comment", () => {
      expect(all.length).toBeGreaterThan(20);
      expect(all.filter(({ comment }) => comment.trim().length < 10).map(({ name }) => name)).toEqual([]);
    });
  },
);

test("the table of exports in docs/guides/fuzzing.md names only exports of the package", () => {
  const text = readFileSync("docs/guides/fuzzing.md", "utf8");
  const table = /^\| export \|.*\n\| ?-.*\n((?:\|.*\n)+)/m.exec(text)?.[1] ?? "";
  const cells = table.split("\n").map((row) => row.split("|")[1] ?? "");
  expectExports("api/index.ts", cells.join(" "));
});

test("the table of collections in docs/guides/kernel.md names only exports of the kernel", () => {
  const text = readFileSync("docs/guides/kernel.md", "utf8");
  const table = /^\| constructor \|.*\n\| ?-.*\n((?:\|.*\n)+)/m.exec(text)?.[1] ?? "";
  expectExports("api/kernel.ts", table.replace("`Map`", ""));
});

/** Asserts that `entry` exports every name that `markdown` quotes as code. */
function expectExports(entry: string, markdown: string): void {
  const named = [...markdown.matchAll(/`(\w+)[^`]*`/g)].map(([, name]) => name!);
  expect(named.length).toBeGreaterThan(10);
  const names = exportsOf(entry).map(({ name }) => name);
  expect(named.filter((name) => !names.includes(name))).toEqual([]);
}
