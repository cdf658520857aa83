import { expect, test } from "vitest";
import type { ErwinMutation } from "../../../../models/logs/erwin/mutations.ts";
import { isFound } from "../cases.ts";

const FOUND: readonly (readonly [invariant: string, mutation: ErwinMutation])[] = [
  ["ordered", "sortsById"],
  ["tail", "tailOfOrdered"],
  ["once", "addsAgain"],
  ["onReplicas", "acknowledgesMost"],
  ["collected", "stableEarly"],
  ["onCopies", "answersForCopies"],
  ["fenced", "takesOldOrders"],
  ["toldStable", "readsUnstable"],
];
test.each(FOUND)("the checker reports %s for the injected bug %s", (invariant, mutation) => {
  expect(isFound("erwin", mutation, invariant)).toBe(true);
});
