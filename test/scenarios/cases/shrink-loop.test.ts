import { expect, test } from "vitest";
import { oneByOne } from "../../../scenarios/cases/pass.ts";
import { shrinkLoop } from "../../../scenarios/cases/shrink-loop.ts";

/** Shrinks with one pass of `changes`, and also returns every case that was run. */
function shrink(subject, changes, fails, options = {}) {
  const runs = [];
  const result = shrinkLoop({
    subject,
    run(each) {
      runs.push(each);
      return fails(each);
    },
    hasFailed: (verdict) => verdict,
    passes: [(best) => oneByOne(best, changes)],
    attempts: 4_000,
    ...options,
  });
  return { ...result, runs };
}

const reversed = (object) => Object.fromEntries(Object.entries(object).reverse());

test("reordering the fields of a case is not progress", () => {
  const subject = { seed: 7, settings: { a: 1, b: 2 } };
  const result = shrink(subject, [(of) => ({ ...of, settings: reversed(of.settings) })], () => true);
  expect(result.runs).toEqual([subject]);
});

test("a candidate runs once with each seed, whatever the order of its fields", () => {
  const smaller = { a: 0, b: 2 };
  const { runs } = shrink(
    { seed: 7, settings: { a: 1, b: 2 } },
    [(of) => ({ ...of, settings: smaller }), (of) => ({ ...of, settings: reversed(smaller) })],
    ({ settings }) => settings.a === 1,
  );
  const seeds = runs.slice(1).map(({ seed }) => seed);
  expect(seeds.sort((a, b) => a - b)).toEqual(Array.from({ length: 300 }, (_, i) => i + 1));
});

test("the order of a list distinguishes candidates", () => {
  const result = shrink({ seed: 7, list: [2, 1] }, [(of) => ({ ...of, list: [1, 2] })], () => true);
  expect(result.case.list).toEqual([1, 2]);
});

test.each([
  [100, { seed: 100, size: 1 }],
  [99, { seed: 500, size: 2 }],
])("a failure that needs the 100th seed, with at most %i seeds", (limit, expected) => {
  const result = shrink(
    { seed: 500, size: 2 },
    [(of) => ({ ...of, size: 1 })],
    ({ seed, size }) => size === 2 || seed === 100,
    { seedsMax: () => limit },
  );
  expect(result.case).toEqual(expected);
  expect(result.attempts).toBe(limit + 2);
});
