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
