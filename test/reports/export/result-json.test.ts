import fc from "fast-check";
import { expect, test } from "vitest";
import { jsonPieces, resultJson } from "../../../reports/export/result-json.ts";
import { quickstartResult } from "../fixture.ts";

const values = fc.letrec((value) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(undefined, null, "two\nlines", 0.5),
    fc.array(value("value")),
    fc.dictionary(fc.string({ minLength: 1 }), value("value")),
  ),
})).value;

test("a result is the same data as with JSON.stringify", () => {
  fc.assert(
    fc.property(fc.array(values), (value) => {
      expect(JSON.parse([...jsonPieces(value, "\n")].join(""))).toEqual(JSON.parse(JSON.stringify(value)));
    }),
    { seed: 1 },
  );
});

test("a mapping has a line for each field, a list of numbers has one", () => {
  const result = { of: { mean: 1, low: null }, series: [1, null, 2.5], names: ["a"], empty: {} };
  expect([...jsonPieces(result, "\n")].join("")).toBe(`{
  "of": {
    "mean": 1,
    "low": null
  },
  "series": [1,null,2.5],
  "names": [
    "a"
  ],
  "empty": {}
}`);
});

test("a result is made in parts, so that a large one takes no memory", () => {
  const result = quickstartResult();
  const many = { ...result, variants: Array.from({ length: 100 }, () => result.variants[0]!) };
  const parts = [...resultJson(many)];
  expect(parts.length).toBeGreaterThan(1);
  expect(Math.max(...parts.map(({ length }) => length))).toBeLessThan(1_200_000);
  expect(JSON.parse(parts.join(""))).toEqual(many);
});
