/** The generated pages and the JSON Schemas match the code. test/package/tutorials.slow.test.ts has the tutorials. */

import { expect, test } from "vitest";
import { FIELD_PAGES } from "../../build/docs/fields.ts";
import { GENERATED_FILES } from "../../build/docs/generated-files.ts";
import { read } from "../../build/docs/markdown.ts";

test.each(GENERATED_FILES)("$file is up to date (run `npm run docs` if not)", async ({ file, text }) => {
  expect(read(file)).toBe(await text());
});

test.each(FIELD_PAGES)("$file describes every field", ({ file }) => {
  const rows = read(file)
    .split("\n")
    .filter((line) => line.startsWith("| `"));
  expect(rows.length).toBeGreaterThan(5);
  expect(rows.filter((row) => /^\s*\|?$/.test(row.split(" | ")[3] ?? "no such column"))).toEqual([]);
});
