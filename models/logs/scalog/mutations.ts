/** Slips that can be switched on in Scalog, one at a time, to see its checks fire. Each is a patch at one place, marked there by its name. */

import type { Bug } from "../../system/bugs.ts";
import type { SCALOG_PROMISES } from "./checks.ts";

// biome-ignore format: a bug a line, as the table that it is.
export const MUTATIONS = {
  takesOldReports: { description: "a report counts although a later one has come, or a cut went further", breaks: ["forward"] },
  countsOwn: { description: "a cut counts what a server has of its own segment, not what all have of it", breaks: ["onAll"] },
  countsArrivals: { description: "a server puts records of another at the end, whatever is missing before them", breaks: ["sameSegment"] },
  reportsBeforeSync: { description: "a server reports records before they are on its disk", breaks: ["onAll"] },
  tellsUncommitted: { description: "servers are sent a cut before the ordering group has committed it", breaks: ["sameCuts"] },
  startsAnew: { description: "a new leader of the ordering group begins with position 0", breaks: ["noGap"] },
  acknowledgesStored: { description: "a server acknowledges a record when it has it", breaks: ["toldOrdered"] },
  countsClosed: { description: "the leader goes on counting records of a shard that is closed", breaks: ["closed"] },
  trimsBack: { description: "a cut gives up what the latest trim was about, though an earlier one went further", breaks: ["gone"] },
  movesAtOnce: { description: "a client whose server is silent appends its record elsewhere without asking what became of it", breaks: ["once"] },
  tailUnconfirmed: { description: "the tail of a leader counts although another may have taken its place", breaks: ["tail"] },
} as const satisfies Readonly<Record<string, Bug<keyof typeof SCALOG_PROMISES>>>;

export type Mutation = keyof typeof MUTATIONS;
