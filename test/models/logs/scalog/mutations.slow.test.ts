import { expect, test } from "vitest";
import type { ScalogMutation } from "../../../../models/logs/scalog/mutations.ts";
import { isFound } from "../cases.ts";

/** The seeds were chosen to find each bug quickly. */
const FOUND: readonly (readonly [invariant: string, mutation: ScalogMutation, seed: number])[] = [
  ["once", "movesAtOnce", 1],
  ["tail", "tailUnconfirmed", 1],
  ["gone", "trimsBack", 4],
  ["forward", "takesOldReports", 1],
  ["noGap", "startsAnew", 1],
  ["onAll", "countsOwn", 1],
  ["sameSegment", "countsArrivals", 1],
  ["sameCuts", "tellsUncommitted", 1],
  ["closed", "countsClosed", 10],
  ["toldOrdered", "acknowledgesStored", 1],
];
test.each(FOUND)("the checker reports %s for the injected bug %s", (invariant, mutation, seed) => {
  expect(isFound("scalog", mutation, invariant, seed)).toBe(true);
});
