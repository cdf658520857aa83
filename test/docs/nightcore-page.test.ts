/** The page of the Nightcore model has the costs that the code has. */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { COSTS } from "../../models/nightcore/deployment/costs.ts";
import { RUNTIME_INVARIANTS } from "../../models/nightcore/invariants/violations.ts";

const page = readFileSync("docs/models/nightcore.md", "utf8");

/** Names and values of a section's rows: `a`, `b` | 1,000, 2.5 | ... */
function rowsOf(section: string): [string, number][] {
  const text = page.slice(page.indexOf(`\n## ${section}\n`)).split("\n## ")[1]!;
  return text.split("\n").flatMap((line): [string, number][] => {
    const [, names = "", values = ""] = line.split("|");
    const all = [...names.matchAll(/`(\w+)`/g)].map(([, name]) => name!);
    const numbers = values.split(", ").map((value) => Number(value.trim().replaceAll(",", "")));
    return all.map((name, i) => [name, numbers[i]!]);
  });
}

describe("the costs on the page", () => {
  const rows = rowsOf("Costs");

  test("are those of the code", () => {
    expect(Object.fromEntries(rows)).toEqual({ ...COSTS });
  });
});

/** Rows of a section's table: the cells of each. */
function cellsOf(text: string, section: string): string[][] {
  const lines = text
    .slice(text.indexOf(`\n## ${section}\n`))
    .split("\n## ")[1]!
    .split("\n");
  return lines
    .filter((line) => line.startsWith("|") && !/^\| ?-/.test(line))
    .slice(1)
    .map((line) =>
      line
        .split("|")
        .slice(1, -1)
        .map((cell) => cell.trim().replaceAll("`", "")),
    );
}

test("the invariants on the page are those of the code", () => {
  expect(Object.fromEntries(cellsOf(page, "Invariants"))).toEqual(RUNTIME_INVARIANTS);
});
