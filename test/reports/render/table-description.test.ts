import pc from "picocolors";
import { describe, expect, test } from "vitest";
import { htmlTable, tableCard } from "../../../reports/render/html-table.ts";
import { firstRows, numberColumn, tableOf, textColumn } from "../../../reports/render/table-description.ts";
import { textTable } from "../../../reports/render/text-table.ts";

const plain = pc.createColors(false);
const lines = (table) =>
  textTable(table, plain)
    .split("\n")
    .map((line) => line.trim());
const textCells = (table) => lines(table).map((line) => line.split(/ {2,}/));
const htmlCells = (table) =>
  [...htmlTable(table).matchAll(/<tr>(.*?)<\/tr>/g)].map(([, row]) =>
    [...row.matchAll(/<t[hd]\b[^>]*>(.*?)<\/t[hd]>/g)].map(([, cell]) => cell.replaceAll(/<[^>]+>/g, "")),
  );

const ITEMS = [
  { variant: "small", operation: "append", p50: "1.2 ms", failed: 0 },
  { variant: "small", operation: "read", p50: "80 us", failed: 3 },
  { variant: "large", operation: "append", p50: "0.9 ms", failed: 0 },
];

const latencies = (items, rest = {}, layout = {}) =>
  tableOf(
    "Latencies",
    items,
    [
      textColumn("operation", (each) => each.operation, layout),
      items.some((each) => each.failed > 0) &&
        numberColumn("failed", (each) => ({
          text: String(each.failed),
          tone: each.failed ? "bad" : undefined,
        })),
      numberColumn("p50", (each) => ({ text: each.p50, interval: "±0.1" }), layout),
    ],
    rest,
  );

describe("one table description", () => {
  test("gives the terminal and the page the same cells", () => {
    const expected = [
      ["operation", "failed", "p50"],
      ["append", "0", "1.2 ms ±0.1"],
      ["read", "3", "80 us ±0.1"],
      ["append", "0", "0.9 ms ±0.1"],
    ];
    expect(textCells(latencies(ITEMS))).toEqual(expected);
    expect(htmlCells(latencies(ITEMS))).toEqual(expected);
  });

  test("leaves out an optional column whose condition is false", () => {
    expect(htmlCells(latencies(ITEMS.slice(0, 1)))[0]).toEqual(["operation", "p50"]);
  });

  test("shows a group's name once", () => {
    const table = tableOf("", ITEMS, [textColumn("variant", (each) => each.variant, { groups: true })]);
    expect(table.rows).toEqual([["small"], [""], ["large"]]);
  });

  test("highlights a cell in both outputs", () => {
    const colours = pc.createColors(true);
    expect(textTable(latencies(ITEMS), colours)).toContain(colours.red("3"));
    expect(htmlTable(latencies(ITEMS))).toContain('<strong class="bad">3</strong>');
  });

  test("counts omitted rows in a note before the other notes", () => {
    const table = firstRows(latencies(ITEMS, { notes: ["Three seeds."] }), 1, "result.json");
    expect(table.rows).toHaveLength(1);
    expect(table.notes).toEqual([expect.stringMatching(/\b2\b.*result\.json/), "Three seeds."]);
    expect(lines(table).slice(2)).toEqual(table.notes);
    expect(htmlTable(table)).toContain("Three seeds.");
    expect(firstRows(latencies(ITEMS), 3).notes).toBeUndefined();
  });

  test("without rows is left out, or replaced by its message", () => {
    expect([textTable(latencies([]), plain), tableCard(latencies([]))]).toEqual(["", ""]);
    const empty = latencies([], { whenEmpty: "No data." });
    expect(lines(empty)).toEqual(["No data."]);
    expect(tableCard(empty)).toContain("No data.");
  });

  test("applies its terminal layout only in the terminal", () => {
    const table = latencies(ITEMS.slice(0, 1), {}, { shortenTo: 6, interval: "below" });
    const long = { ...table, rows: [["appendBatch", table.rows[0][1]]] };
    expect(textCells(long).slice(1)).toEqual([["ap…tch", "1.2 ms"], ["±0.1"]]);
    expect(htmlCells(long)[1]).toEqual(["appendBatch", "1.2 ms ±0.1"]);
  });

  test("escapes every text on a page", () => {
    const cell = { text: "<i>", interval: "<i>", detail: "<i>" };
    const table = tableOf("<i>", [cell], [textColumn("<i>", (each) => each)], { notes: ["<i>"] });
    expect(tableCard(table).match(/&lt;i&gt;/g)).toHaveLength(6);
    expect(tableCard(table)).not.toContain("<i>");
  });

  test("keeps terminal columns aligned when a name has a tab", () => {
    const table = tableOf(
      "",
      [
        ["a\tb", "1 ms"],
        ["abc", "2 ms"],
      ],
      [textColumn("variant", ([name]) => name), numberColumn("p50", ([, p50]) => p50)],
    );
    expect(lines(table)).toEqual(["variant   p50", "a b      1 ms", "abc      2 ms"]);
  });
});
