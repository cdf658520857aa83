import { expect, test } from "vitest";
import { left, right, textTable } from "../../../reports/render/text-table.ts";

test("a tab in a name shifts no column", () => {
  const table = textTable(
    [left("variant"), right("p50")],
    [
      ["a\tb", "1 ms"],
      ["abc", "2 ms"],
    ],
    (title) => title,
  );
  expect(table.split("\n").map((line) => line.trim())).toEqual([
    "variant   p50",
    "a b      1 ms",
    "abc      2 ms",
  ]);
});
