/** Slips that can be switched on in Erwin, one at a time, to see its checks fire. Each is a patch at one place, marked there by its name. */

import type { Bug } from "../../system/bugs.ts";
import type { ERWIN_PROMISES } from "./checks.ts";

// biome-ignore format: a bug a line, as the table that it is.
export const MUTATIONS = {
  acknowledgesMost: { description: "an append is acknowledged when most replicas have it", breaks: ["onReplicas"] },
  countsEpochs: { description: "a client counts replicas that have answered in an earlier epoch", breaks: ["onReplicas"] },
  sortsById: { description: "records are ordered by their ids, not as they have come", breaks: ["ordered"] },
  stableEarly: { description: "records count as ordered before all replicas have dropped them", breaks: ["collected"] },
  takesOldOrders: { description: "shards take the order of a leader whose view is over", breaks: ["fenced"] },
  readsUnstable: { description: "shards show what they have, for good or not", breaks: ["toldStable"] },
  answersForCopies: { description: "the first server of a shard answers before the others have the records", breaks: ["onCopies"] },
  trimsInMemory: { description: "a storage server that restarts has forgotten what was trimmed", breaks: ["gone"] },
  addsAgain: { description: "a replica takes a record although it has already been ordered", breaks: ["once"] },
  forgetsPlaced: { description: "a new view begins without the ids that were ordered before it", breaks: ["once"] },
  tailOfOrdered: { description: "the tail leaves out what is not ordered yet", breaks: ["tail"] },
} as const satisfies Readonly<Record<string, Bug<keyof typeof ERWIN_PROMISES>>>;

export type Mutation = keyof typeof MUTATIONS;
