import fc from "fast-check";
import { expect, test } from "vitest";
import { firstWhere } from "../../../sim/structures/binary-search.ts";

const start = fc.oneof(fc.integer({ min: -5, max: 5 }), fc.integer({ min: -(2 ** 52), max: 2 ** 52 }));

test("finds what a linear scan finds, with few probes and none outside the range", () => {
  fc.assert(
    fc.property(start, fc.array(fc.nat(20), { size: "medium" }), fc.nat(21), (from, values, bound) => {
      const sorted = values.toSorted((a, b) => a - b);
      const probed: (number | undefined)[] = [];
      const found = firstWhere(from, from + sorted.length, (at) => {
        probed.push(sorted[at - from]);
        return sorted[at - from]! >= bound;
      });
      expect(found - from).toBe([...sorted, Infinity].findIndex((value) => value >= bound));
      expect(probed).not.toContain(undefined);
      expect(probed.length).toBeLessThanOrEqual(Math.ceil(Math.log2(sorted.length + 1)));
    }),
    { seed: 1, numRuns: 1_000 },
  );
});

test("searches a range that is wider than 32 bits", () => {
  expect(firstWhere(0, 2 ** 50, (value) => value > 2 ** 40)).toBe(2 ** 40 + 1);
});
