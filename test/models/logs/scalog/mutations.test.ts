/**
 * Replays one shrunk case for each injected bug below. To regenerate a case, delete its file in
 * test/models/mutation-cases/scalog/ and run this test file, which writes a new case and fails once.
 * Then run `npm run format`.
 */

import { test } from "vitest";
import type { ScalogMutation } from "../../../../models/logs/scalog/mutations.ts";
import { expectViolation } from "../../mutation-cases.ts";

const FOUND: readonly (readonly [invariant: string, mutation: ScalogMutation])[] = [
  ["once", "movesAtOnce"],
  ["tail", "tailUnconfirmed"],
  ["gone", "trimsBack"],
  ["forward", "takesOldReports"],
  ["noGap", "startsAnew"],
  ["onAll", "countsOwn"],
  ["sameSegment", "countsArrivals"],
  ["sameCuts", "tellsUncommitted"],
  ["closed", "countsClosed"],
  ["toldOrdered", "acknowledgesStored"],
];
test.each(FOUND)("the checker reports %s for the injected bug %s", (invariant, mutation) => {
  expectViolation("scalog", mutation, invariant);
});
