import { expect, test } from "vitest";
import type { RaftMutation } from "../../../../models/logs/raft/mutations.ts";
import { isFound } from "../cases.ts";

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
  expect(isFound("raft", mutation, invariant)).toBe(true);
});
