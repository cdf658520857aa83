/** The bugs that can be injected into the garbage collection of BokiStore and BokiFlow. */

import { currentCollection } from "../functions/collection-settings.ts";

// biome-ignore format: one bug per line reads as a table.
export const OBJECT_COLLECTION_BUGS = {
  trimsBeyondSafe: { description: "the controller trims up to a collector's report, instead of the safe position in it", breaks: ["S1", "S3", "S9", "S11"] },
  skipsBeforeCheckpoint: { description: "a reader skips the records between a checkpoint and the position that it reflects", breaks: ["S1", "S3"] },
  ignoresTrim: { description: "a reader does not check whether a trim has removed records that it needs", breaks: ["S1", "S3", "S4", "S7", "S9"] },
  forgetsAborts: { description: "a trim does not record which transactions across its bound have aborted", breaks: ["S1", "S4", "S5", "S7"] },
  checkpointHidesWrite: { description: "a commit ignores conflicts with the writes that a checkpoint includes", breaks: ["S4", "S5", "S7"] },
} as const;

// biome-ignore format: one bug per line reads as a table.
export const WORKFLOW_COLLECTION_BUGS = {
  trimsUnfinished: { description: "the controller trims the records of unfinished workflows", breaks: ["stuck"] },
  ignoresExpiry: { description: "an execution continues although its workflow's records are trimmed", breaks: ["once", "same", "skipped", "exception"] },
  checkpointFreesLock: { description: "the checkpoint of a lock omits its holder", breaks: ["serial", "whole"] },
} as const;

export const injected = (
  bug: keyof typeof OBJECT_COLLECTION_BUGS | keyof typeof WORKFLOW_COLLECTION_BUGS,
): boolean => currentCollection()?.bug === bug;
