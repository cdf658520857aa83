/**
 * Replays one shrunk case for each injected bug below. To regenerate a case, delete its file in
 * test/models/mutation-cases/erwin/ and run this test file, which writes a new case and fails once.
 * Then run `npm run format`.
 */

import { test } from "vitest";
import type { ErwinMutation } from "../../../../models/logs/erwin/mutations.ts";
import { expectViolation } from "../../mutation-cases.ts";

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
  expectViolation("erwin", mutation, invariant);
});
