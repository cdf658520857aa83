import fc from "fast-check";
import { expect, test } from "vitest";
import { sortedNanos } from "../../../sim/structures/radix-sort.ts";

// The limits lie on both sides of a digit's boundary, and of the 32 bits that JavaScript's operators keep.
const naturals = fc
  .constantFrom(0, 1, 2_047, 2_048, 2 ** 22, 2 ** 31, 2 ** 33, 2 ** 44, Number.MAX_SAFE_INTEGER)
  .chain((max) => fc.array(fc.integer({ min: 0, max }), { maxLength: 1_500, size: "max" }));

test("sortedNanos agrees with Array.sort, also with a number that is not natural", () => {
  const others = fc.constantFrom([], [], [], [-1], [0.5], [Infinity], [2 ** 60]);
  fc.assert(
    fc.property(naturals, others, (numbers, other) => {
      const all = Object.freeze([...numbers, ...other]);
      expect([...sortedNanos(all)]).toEqual(all.toSorted((a, b) => a - b));
    }),
    { seed: 1, numRuns: 300 },
  );
});
