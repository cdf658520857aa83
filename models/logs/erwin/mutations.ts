/**
 * Bugs that can be injected into Erwin, one at a time, to test its checker. Search for a bug's name to find
 * the code that it changes.
 */

import type { Bug } from "../../system/bugs.ts";
import type { ERWIN_INVARIANTS } from "./checks.ts";

// biome-ignore format: one bug per line reads as a table.
export const MUTATIONS = {
  acknowledgesMost: { description: "an append is acknowledged once a majority of the replicas have it, instead of all", breaks: ["onReplicas"] },
  countsEpochs: { description: "a client counts acknowledgements from an earlier view", breaks: ["onReplicas"] },
  sortsById: { description: "the leader orders records by ID instead of by arrival", breaks: ["ordered"] },
  stableEarly: { description: "positions become stable before all replicas have garbage-collected their records", breaks: ["collected"] },
  takesOldOrders: { description: "shards accept writes from the leader of an old view", breaks: ["fenced"] },
  readsUnstable: { description: "shards serve reads of positions that are not yet stable", breaks: ["toldStable"] },
  answersForCopies: { description: "a shard's primary acknowledges records before its backups have them", breaks: ["onCopies"] },
  trimsInMemory: { description: "a storage server forgets its trim point when it restarts", breaks: ["gone"] },
  addsAgain: { description: "a replica accepts a record again after it has been ordered", breaks: ["once"] },
  forgetsPlaced: { description: "a new view starts without the IDs of the records that were already ordered", breaks: ["once"] },
  tailOfOrdered: { description: "the tail excludes records that are not yet ordered", breaks: ["tail"] },
} as const satisfies Readonly<Record<string, Bug<keyof typeof ERWIN_INVARIANTS>>>;

export type ErwinMutation = keyof typeof MUTATIONS;
