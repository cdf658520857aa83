/** What workflows promise, whoever crashes, and the bugs of their libraries that can be switched on to prove that it is tested (system.ts). */

import type { Bug } from "../../system/bugs.ts";

export const WORKFLOW_PROMISES = {
  once: "no effect of a workflow takes place twice",
  ended: "a workflow that has begun comes to its end, with all its effects",
  whole: "a transaction takes place as a whole or not at all",
  serial: "transactions read and write as if one came after the other",
  unlocked: "when nobody is there any more, no item is locked",
  same: "whoever runs a workflow again is given what was given before",
  inOrder: "a write of an item never comes after that of a later record, or a second time",
  skipped: "what has been done is not asked for again",
} as const;
export type WorkflowPromise = keyof typeof WORKFLOW_PROMISES;

type Bugs = Readonly<Record<string, Bug<WorkflowPromise | "exception" | "stuck">>>;

// biome-ignore format: one bug per line reads as a table.
export const BOKIFLOW_BUGS = {
  ownProposal: { description: "goes on with what it has proposed itself, whoever was first", breaks: ["same", "once", "whole", "serial"] },
  writesAgain: { description: "writes an item whatever its age", breaks: ["inOrder", "whole", "serial"] },
  ownVersion: { description: "gives an item the age of its own record, not of the one that counts", breaks: ["once", "ended"] },
  freshCallee: { description: "calls another execution when it is run again", breaks: ["once", "same", "whole"] },
  lastResult: { description: "takes the last result of a call, not the first", breaks: ["exception", "same"] },
  repeatsDone: { description: "does again what has been done", breaks: ["skipped"] },
  beginsLate: { description: "logs that a workflow has begun when it has ended", breaks: ["ended", "unlocked", "whole"] },
  takesLockUnseen: { description: "takes a lock to be its own because it has logged that it wants it", breaks: ["serial", "whole"] },
  unlocksOthers: { description: "gives back a lock that it did not get", breaks: ["serial", "whole"] },
  skipsCommit: { description: "does not commit a function again whose commit has begun", breaks: ["whole", "unlocked"] },
  unlocksEarly: { description: "gives a lock back before it has written", breaks: ["serial", "whole"] },
} as const satisfies Bugs;

// biome-ignore format: one bug per line reads as a table.
export const BELDI_BUGS = {
  looksAtLastRow: { description: "looks for a write of Beldi's in the last row of an item only", breaks: ["once", "unlocked", "whole"] },
  linksEmptyRow: { description: "puts an empty row behind a full one, and its value later", breaks: ["ended", "whole", "serial", "unlocked"] },
} as const satisfies Bugs;

export type WorkflowBug = keyof typeof BOKIFLOW_BUGS | keyof typeof BELDI_BUGS;
