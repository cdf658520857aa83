/**
 * Bugs that can be injected into Scalog, one at a time, to test its checker. Search for a bug's name to find
 * the code that it changes.
 */

import type { Bug } from "../../system/bugs.ts";
import type { SCALOG_INVARIANTS } from "./checks.ts";

// biome-ignore format: one bug per line reads as a table.
export const MUTATIONS = {
  takesOldReports: { description: "the ordering leader uses a report that is older than another report or than the last cut", breaks: ["forward"] },
  countsOwn: { description: "a cut uses the primary's count of a segment instead of the minimum over the shard", breaks: ["onAll"] },
  countsArrivals: { description: "a backup appends replicated records even if earlier ones are missing", breaks: ["sameSegment"] },
  reportsBeforeSync: { description: "a server reports records before they are on disk", breaks: ["onAll"] },
  tellsUncommitted: { description: "the ordering leader sends a cut to the servers before it is committed", breaks: ["sameCuts"] },
  startsAnew: { description: "a new ordering leader restarts positions at 0", breaks: ["noGap"] },
  acknowledgesStored: { description: "a server acknowledges a record as soon as it has stored it, before a cut orders it", breaks: ["toldOrdered"] },
  countsClosed: { description: "the ordering leader keeps ordering the records of a finalized shard", breaks: ["closed"] },
  trimsBack: { description: "a cut uses the latest trim request, even if an earlier one trimmed further", breaks: ["gone"] },
  movesAtOnce: { description: "a client whose server times out appends elsewhere without finding out whether the record was ordered", breaks: ["once"] },
  tailUnconfirmed: { description: "an ordering node returns its own tail without confirming leadership with a quorum", breaks: ["tail"] },
} as const satisfies Readonly<Record<string, Bug<keyof typeof SCALOG_INVARIANTS>>>;

export type ScalogMutation = keyof typeof MUTATIONS;
