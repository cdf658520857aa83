/**
 * Bugs that can be injected into CORFU, one at a time, to test its checker. Search for a bug's name to find
 * the code that it changes.
 */

import type { Bug } from "../../system/bugs.ts";
import type { CORFU_INVARIANTS } from "./checks.ts";

// biome-ignore format: one bug per line reads as a table.
export const MUTATIONS = {
  answersBeforeSync: { description: "a storage unit acknowledges a write before it is durable", breaks: ["readable", "writtenOnce"] },
  replacesJunk: { description: "a late write overwrites junk", breaks: ["writtenOnce", "agreed"] },
  sealInMemory: { description: "a storage unit forgets its sealed epoch when it restarts", breaks: ["sealed"] },
  trimsInMemory: { description: "a storage unit forgets its trim point when it restarts", breaks: ["gone"] },
  writesInParallel: { description: "an append writes all replicas in parallel instead of in chain order", breaks: ["inOrder"] },
  acknowledgesFirst: { description: "an append is acknowledged after only the first replica is written", breaks: ["acknowledgedWhole"] },
  keepsToken: { description: "an append keeps using its token after the epoch has changed", breaks: ["ordered", "tail"] },
  retriesAnew: { description: "an append whose write times out takes a second token in the same epoch", breaks: ["once"] },
  readsFirst: { description: "a read uses the first replica, even if the rest of the chain is unwritten", breaks: ["readWhole"] },
  fillsWithRecord: { description: "a reader fills a hole with a made-up record instead of junk", breaks: ["appended", "once"] },
  fillsOnlyJunk: { description: "a fill writes only junk and never completes a partial write", breaks: ["decided"] },
  tailUnconfirmed: { description: "a client trusts a sequencer's tail without checking that its epoch is current", breaks: ["tail"] },
  tailOfOneChain: { description: "a new epoch starts above the highest position of the first chain, ignoring the other chains", breaks: ["above"] },
  joinsEarly: { description: "a new storage unit joins the chain of old positions before it has copied them", breaks: ["kept"] },
  projectionReplaced: { description: "the auxiliary lets a later write overwrite an epoch's projection", breaks: ["oneProjection"] },
} as const satisfies Readonly<Record<string, Bug<keyof typeof CORFU_INVARIANTS>>>;

export type CorfuMutation = keyof typeof MUTATIONS;
