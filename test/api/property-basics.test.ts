/** One short use of each function for property tests. property.isolated.slow.test.ts covers their options. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { cases, FuzzFailure, fuzz, shrink, simulate, sizeOf } from "../../api/index.ts";
import buggy, { storeThat } from "./store.ts";

const fixed = storeThat({ syncs: true });

test("fuzz fails for a store that loses writes, and passes once the store syncs", () => {
  expect(() => fuzz(buggy, { shrink: 1, out: false })).toThrow(FuzzFailure);
  expect(fuzz(fixed, { runs: 30, out: false }).runs).toBe(30);
});

test("a generated case that loses a write shrinks to one operation and one fault", () => {
  const property = fc.property(cases({ system: buggy }), (each) => simulate(each).failures.length === 0);
  const { counterexample } = fc.check(property, { numRuns: 2_000, endOnFailure: true });
  const { case: smallest } = shrink(counterexample![0], "durable", { attempts: 500 });
  expect(sizeOf(smallest)).toMatchObject({ faults: 1, operations: 1 });
  expect(simulate(smallest).counts).toEqual({ durable: 1 });
  expect(simulate(smallest, { system: fixed }).counts).toEqual({});
});
