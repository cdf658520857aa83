/**
 * Replays one shrunk case for each injected bug below. To regenerate a case, delete its file in
 * test/models/mutation-cases/raft/ and run this test file, which writes a new case and fails once.
 * Then run `npm run format`.
 */

import { test } from "vitest";
import type { RaftMutation } from "../../../../models/logs/raft/mutations.ts";
import { expectViolation } from "../../mutation-cases.ts";

const FOUND: readonly (readonly [invariant: string, mutation: RaftMutation])[] = [
  ["once", "forgetsIds"],
  ["tail", "tailUnconfirmed"],
  ["oneLeader", "votesAgain"],
  ["complete", "votesForAnybody"],
  ["committedAlike", "votesForAnybody"],
  ["flushed", "answersBeforeSync"],
  ["ownTerm", "countsOldTerms"],
  ["addsOnly", "dropsUncommitted"],
  ["toldCommitted", "acknowledgesOwn"],
];
test.each(FOUND)("the checker reports %s for the injected bug %s", (invariant, mutation) => {
  expectViolation("raft", mutation, invariant);
});
