import fc from "fast-check";
import { expect, test } from "vitest";
import {
  add,
  createInFlight,
  find,
  has,
  numbersOf,
  oldestFirst,
  remove,
  removeAll,
} from "../../../sim/structures/in-flight.ts";

test("behaves like a Map for any order of additions and removals", () => {
  // Mix consecutive numbers with a few that collide on the same slots.
  const number = fc.oneof(
    fc.nat({ max: 40 }),
    fc.nat({ max: 10 }).map((high) => high * 2 ** 32 + 7),
    fc.nat({ max: 5 }).map((n) => 64 * n),
    fc.maxSafeNat(),
  );
  const change = fc.record({ number, adds: fc.boolean(), item: fc.nat() });
  fc.assert(
    fc.property(fc.array(change, { maxLength: 300 }), (changes) => {
      const inFlight = createInFlight<number>();
      const map = new Map<number, number>();
      for (const { number, adds, item } of changes) {
        if (adds) {
          add(inFlight, number, item);
          map.set(number, item);
        } else {
          expect(remove(inFlight, number)).toBe(map.get(number));
          map.delete(number);
        }
        expect(inFlight.count).toBe(map.size);
      }
      const numbers = [...map.keys()].sort((a, b) => a - b);
      expect(numbersOf(inFlight)).toEqual(numbers);
      expect(numbers.map((each) => find(inFlight, each))).toEqual(numbers.map((each) => map.get(each)));
      for (const { number } of changes) {
        expect(find(inFlight, number)).toBe(map.get(number));
        expect(has(inFlight, number)).toBe(map.has(number));
      }
      expect(removeAll(inFlight)).toEqual(numbers.map((each) => map.get(each)));
      expect([inFlight.count, oldestFirst(inFlight)]).toEqual([0, []]);
    }),
  );
});

test("an entry that is never removed occupies only its own slot", () => {
  const inFlight = createInFlight<string>();
  add(inFlight, 0, "first");
  for (let number = 1; number < 10_000; number++) {
    add(inFlight, number, "passing");
    remove(inFlight, number);
  }
  expect(oldestFirst(inFlight)).toEqual(["first"]);
  expect(inFlight.numbers).toHaveLength(8);
});

test("removes many entries in insertion order while others are added", () => {
  const inFlight = createInFlight<number>();
  for (let number = 0; number < 30_000; number++) {
    add(inFlight, number, -number);
    if (number % 3 === 0) expect(remove(inFlight, number / 3)).toBe(-number / 3);
  }
  expect(numbersOf(inFlight)).toEqual(Array.from({ length: 20_000 }, (_, i) => 10_000 + i));
  expect(find(inFlight, 29_999)).toBe(-29_999);
});
