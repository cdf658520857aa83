/** Tests fitting charts to their width. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { distinctLabels, fitted } from "../../reports/page/fit.js";

const letters = (text: string): number => text.length;

describe("truncated names", () => {
  test("lose their middle or their common part", () => {
    const cut = (names: string[], limit: number) => [...distinctLabels(names, limit, 1, letters).values()];
    expect(cut(["short", "a rather long name"], 9)).toEqual(["short", "a ra…name"]);
    expect(cut(["cut every 100us, no cache", "cut every 200us, no cache"], 14)).toEqual([
      "cut every 100…",
      "cut every 200…",
    ]);
  });

  test("are always distinct", () => {
    const name = fc.stringMatching(/^[ab ]{1,40}$/).map((text) => text.trim() || "a");
    fc.assert(
      fc.property(
        fc.uniqueArray(name, { maxLength: 12 }),
        fc.integer({ min: 6, max: 30 }),
        (names, limit) => {
          const labels = distinctLabels(names, limit, 1, letters);
          expect(new Set(labels.values()).size).toBe(names.length);
          for (const each of names) if (each.length <= limit) expect(labels.get(each)).toBe(each);
        },
      ),
      { seed: 11 },
    );
  });
});

describe("a chart", () => {
  const names = ["first of two long names", "second of two long names"];
  const color = { field: "variant", type: "nominal", scale: { domain: names }, legend: { values: names } };
  const spec = { title: "A title of several words", layer: [{ encoding: { color } }] };
  const at = (width: number) => fitted(spec, width, (text, size) => (text.length * size) / 2);

  test("wraps its title", () => {
    expect(at(600).title).toEqual(["A title of several words"]);
    expect(at(100).title).toEqual(["A title of", "several words"]);
  });

  test("has as many legend columns as fit", () => {
    expect(at(600).layer[0].encoding.color.legend.columns).toBe(2);
    expect(at(200).layer[0].encoding.color.legend.columns).toBe(1);
  });

  test("is not mutated", () => {
    const before = structuredClone(spec);
    at(100);
    expect(spec).toEqual(before);
  });
});
