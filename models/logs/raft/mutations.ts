/** Slips that can be switched on in the log on a replicated leader, one at a time. Each is a patch at one place, marked there by its name. */

import type { Bug } from "../../system/bugs.ts";
import type { RAFT_PROMISES } from "./checks.ts";

// biome-ignore format: a bug a line, as the table that it is.
export const MUTATIONS = {
  votesAgain: { description: "a node votes for everybody who asks in a term", breaks: ["oneLeader"] },
  skipsPrevious: { description: "a follower takes entries whatever is before them in its log", breaks: ["samePrefix", "committedAlike"] },
  votesForAnybody: { description: "a node votes for others whose log lacks what its own has", breaks: ["complete"] },
  commitsUnmatched: { description: "a follower takes for committed what it has at an index, the leader's or not", breaks: ["committedAlike"] },
  answersBeforeSync: { description: "a follower answers for entries before they are on its disk", breaks: ["flushed"] },
  countsOldTerms: { description: "a leader counts copies of entries that earlier leaders have left", breaks: ["ownTerm", "complete"] },
  tailUnconfirmed: { description: "a node says where the log ends as far as it knows, without asking the others", breaks: ["tail"] },
  forgetsIds: { description: "a leader does not know what earlier leaders have taken", breaks: ["once"] },
  trimsIds: { description: "the ids of records are gone with them when they are trimmed", breaks: ["once"] },
  dropsUncommitted: { description: "a new leader drops what it does not know to be committed", breaks: ["addsOnly", "complete"] },
  acknowledgesOwn: { description: "a leader acknowledges what it has put into its own log", breaks: ["toldCommitted"] },
} as const satisfies Readonly<Record<string, Bug<keyof typeof RAFT_PROMISES>>>;

export type Mutation = keyof typeof MUTATIONS;
