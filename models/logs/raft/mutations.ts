/**
 * Bugs that can be injected into Raft, one at a time, to test its checker. Search for a bug's name to find
 * the code that it changes.
 */

import type { Bug } from "../../system/bugs.ts";
import type { RAFT_INVARIANTS } from "./checks.ts";

// biome-ignore format: one bug per line reads as a table.
export const MUTATIONS = {
  votesAgain: { description: "a node votes for several candidates in one term", breaks: ["oneLeader"] },
  skipsPrevious: { description: "a follower skips the prevLogTerm check of AppendEntries", breaks: ["samePrefix", "committedAlike"] },
  votesForAnybody: { description: "a node votes for a candidate whose log is less up to date than its own", breaks: ["complete"] },
  commitsUnmatched: { description: "a follower commits entries that it has not matched against the leader's log", breaks: ["committedAlike"] },
  answersBeforeSync: { description: "a follower acknowledges entries before they are on disk", breaks: ["flushed"] },
  countsOldTerms: { description: "a leader commits entries of earlier terms by counting replicas", breaks: ["ownTerm", "complete"] },
  tailUnconfirmed: { description: "a node returns its own tail without confirming leadership with a quorum", breaks: ["tail"] },
  forgetsIds: { description: "a new leader forgets the IDs in its log, so it does not deduplicate retries", breaks: ["once"] },
  trimsIds: { description: "trimming discards the record IDs that deduplicate retries", breaks: ["once"] },
  dropsUncommitted: { description: "a new leader truncates its log to its commit index", breaks: ["addsOnly", "complete"] },
  acknowledgesOwn: { description: "a leader acknowledges an append as soon as it is in its own log", breaks: ["toldCommitted"] },
} as const satisfies Readonly<Record<string, Bug<keyof typeof RAFT_INVARIANTS>>>;

export type RaftMutation = keyof typeof MUTATIONS;
