import { expect, test } from "vitest";
import { searchConcurrency } from "../../../experiments/capacity/concurrency.ts";

test("searches use the lowest concurrency that keeps every job busy to the end", () => {
  expect([1, 2, 3, 4, 5, 6].map((searches) => searchConcurrency(searches, 2))).toEqual([1, 2, 3, 2, 3, 2]);
  expect([3, 8, 10, 16].map((searches) => searchConcurrency(searches, 8))).toEqual([3, 8, 10, 8]);
  expect(searchConcurrency(5, 1)).toBe(1);
});
