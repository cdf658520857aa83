/** Checks of the manual's written text that the link checker cannot make. */

import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { pagesIn } from "./links.ts";

test("the index links to every page", () => {
  const index = readFileSync("docs/README.md", "utf8");
  const pages = pagesIn("docs").map((page) => relative("docs", page).replaceAll("\\", "/"));
  expect(pages.filter((page) => page !== "README.md" && !index.includes(`](${page})`))).toEqual([]);
});

test("the functions that the walk through a metalog cut names exist", () => {
  const page = readFileSync("docs/guides/metalog-cut.md", "utf8");
  const rows = [...page.matchAll(/\| `(\S+\.ts)` \| `(\w+)` \|/g)];
  expect(rows.length).toBeGreaterThan(5);
  for (const [, file, name] of rows)
    expect(readFileSync(join("models/boki", file), "utf8"), file).toContain(`function ${name}(`);
});

test("the limitations have at most 25 entries, and each links to its evidence", () => {
  const blocks = readFileSync("docs/limitations.md", "utf8").split(/\n\n|\n(?=- )/);
  // Every list item is an entry, and so is a paragraph that starts in bold.
  const entries = blocks.filter((block) => /^(- |\*\*)/.test(block));
  expect(entries.length).toBeGreaterThan(0);
  expect(entries.length).toBeLessThanOrEqual(25);
  expect(entries.filter((entry) => !/\]\(.+?\)/.test(entry))).toEqual([]);
});
