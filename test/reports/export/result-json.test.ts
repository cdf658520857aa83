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

test("a result has the same data as with JSON.stringify", () => {
  fc.assert(
    fc.property(fc.array(values), (value) => {
      expect(JSON.parse([...jsonPieces(value, "\n")].join(""))).toEqual(JSON.parse(JSON.stringify(value)));
    }),
    { seed: 1 },
  );
});

test("an object has one line per field, and an array of numbers has a single line", () => {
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

test("a large result is serialised in chunks", () => {
  const result = quickstartResult();
  const many = { ...result, variants: Array.from({ length: 100 }, () => result.variants[0]!) };
  const parts = [...resultJson(many)];
  expect(parts.length).toBeGreaterThan(1);
  expect(Math.max(...parts.map(({ length }) => length))).toBeLessThan(1_200_000);
  expect(JSON.parse(parts.join(""))).toEqual(many);
});
