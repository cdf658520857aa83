/** Slips that can be switched on in CORFU, one at a time, to see its checks fire. Each is a patch at one place, marked there by its name. */

import type { Bug } from "../../system/bugs.ts";
import type { CORFU_PROMISES } from "./checks.ts";

// biome-ignore format: a bug a line, as the table that it is.
export const MUTATIONS = {
  answersBeforeSync: { description: "a storage unit answers a write before it is durable", breaks: ["readable", "writtenOnce"] },
  replacesJunk: { description: "a late value takes the place of junk", breaks: ["writtenOnce", "agreed"] },
  sealInMemory: { description: "a storage unit that restarts has forgotten by what epoch it was sealed", breaks: ["sealed"] },
  trimsInMemory: { description: "a storage unit that restarts has forgotten what was trimmed", breaks: ["gone"] },
  writesInParallel: { description: "an append writes all replicas at once", breaks: ["inOrder"] },
  acknowledgesFirst: { description: "an append is acknowledged after the first replica", breaks: ["acknowledgedWhole"] },
  keepsToken: { description: "an append goes on with its position after the sequencer was replaced", breaks: ["ordered", "tail"] },
  retriesAnew: { description: "an append whose write is not answered takes another position in the same epoch", breaks: ["once"] },
  readsFirst: { description: "a read takes what the first replica has, complete or not", breaks: ["readWhole"] },
  fillsWithRecord: { description: "what a reader fills a hole with looks like a record", breaks: ["appended", "once"] },
  fillsOnlyJunk: { description: "a reader fills with junk only and never completes a half-written position", breaks: ["decided"] },
  tailUnconfirmed: { description: "the tail of a sequencer counts although another may have taken its place", breaks: ["tail"] },
  tailOfOneChain: { description: "a new sequencer starts above the highest position of the first chain", breaks: ["above"] },
  joinsEarly: { description: "a new storage unit joins the chain of old positions before it has copied them", breaks: ["kept"] },
  projectionReplaced: { description: "the auxiliary replaces the projection of an epoch by a later one", breaks: ["oneProjection"] },
} as const satisfies Readonly<Record<string, Bug<keyof typeof CORFU_PROMISES>>>;

export type Mutation = keyof typeof MUTATIONS;
