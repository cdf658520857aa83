import { describe, expect, test } from "vitest";
import { legibleNotes, markedSeries, markerRows } from "../../reports/charts/common/marked-series.ts";
import { COLOURS_COUNT } from "../../reports/charts/common/theme.ts";

describe("series with markers", () => {
  test("have as many different markers as there are colours", () => {
    const names = Array.from({ length: COLOURS_COUNT }, (_, i) => `series ${i}`);
    expect(new Set(markedSeries("series", names).shape.scale.range).size).toBe(COLOURS_COUNT);
  });

  test("mark every point of a short line, and a few staggered points of long ones", () => {
    const line = (name: string, length: number) => Array.from({ length }, (_, x) => ({ name, x }));
    const marked = markerRows([...line("short", 3), ...line("a", 60), ...line("b", 60)], ({ name }) => name);
    const at = (name: string) => marked.filter((row) => row.name === name).map(({ x }) => x);
    expect(at("short")).toEqual([0, 1, 2]);
    expect(new Set([...at("a"), ...at("b")]).size).toBe(12);
  });

  test("omit a note that would cover another", () => {
    const rows = [
      { x: 1, y: 0, note: null },
      { x: 1, y: 99, note: "first" },
      { x: 1, y: 100, note: "covers the first" },
      { x: 1, y: 50, note: "lower" },
      { x: 2, y: 100, note: "to the right" },
    ];
    const notes = legibleNotes(rows, "x", ({ y }) => Number(y)).map(({ note }) => note);
    expect(notes).toEqual(["first", "lower", "to the right"]);
  });
});
