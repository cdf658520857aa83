/** The invariants of workflows, and the bugs that can be injected into BokiFlow and Beldi to test them. */

import type { Bug } from "../system/bugs.ts";

export const WORKFLOW_INVARIANTS = {
  once: "no effect of a workflow is applied twice",
  ended: "every workflow that starts eventually finishes, with all its effects applied",
  whole: "transactions are atomic",
  serial: "transactions are serializable, and a serial execution explains the results of generated programs",
  unlocked: "no item is locked once all workflows have finished",
  same: "all executions of a workflow instance return the same output",
  inOrder: "writes to an item are applied in log order, and at most once",
  skipped: "re-executing a finished instance repeats no write or call",
  calleeEnds: "a callee runs until it returns or throws its own error, even if its caller catches failures",
} as const;
export type WorkflowInvariant = keyof typeof WORKFLOW_INVARIANTS;

type Bugs = Readonly<Record<string, Bug<WorkflowInvariant | "exception" | "stuck">>>;

// biome-ignore format: one bug per line reads as a table.
export const BOKIFLOW_BUGS = {
  ownProposal: { description: "an execution continues with its own step record, even if another execution logged that step first", breaks: ["same", "once", "whole", "serial"] },
  writesAgain: { description: "a write skips the version check", breaks: ["inOrder", "whole", "serial"] },
  ownVersion: { description: "a write takes its version from its own step record instead of the first one", breaks: ["once", "ended"] },
  freshCallee: { description: "a re-execution gives its callee a new instance ID", breaks: ["once", "same", "whole"] },
  lastResult: { description: "a caller uses the last logged result of a call instead of the first", breaks: ["exception", "same"] },
  repeatsDone: { description: "a re-execution repeats writes that are logged as done", breaks: ["skipped"] },
  beginsLate: { description: "a workflow's start is logged only when it ends", breaks: ["ended", "unlocked", "whole"] },
  takesLockUnseen: { description: "a transaction assumes that it got a lock, without checking that its record won", breaks: ["serial", "whole"] },
  unlocksOthers: { description: "a transaction releases a lock that it failed to get", breaks: ["serial", "whole"] },
  skipsCommit: { description: "a re-execution skips a callee whose commit was logged but may not have finished", breaks: ["whole", "unlocked"] },
  unlocksEarly: { description: "a commit releases a lock before it writes the item", breaks: ["serial", "whole"] },
  catchesFailures: { description: "a caller can catch the crash of its callee, and then ends without completing the callee", breaks: ["calleeEnds", "whole", "exception"] },
  forgetsRefusal: { description: "a conditional write does not record that its condition failed, so a late execution can apply it", breaks: ["serial"] },
} as const satisfies Bugs;

// biome-ignore format: one bug per line reads as a table.
export const BELDI_BUGS = {
  looksAtLastRow: { description: "a write looks for its earlier attempt only in the last row of the linked DAAL", breaks: ["once", "unlocked", "whole"] },
  linksEmptyRow: { description: "a new row of the linked DAAL is linked before its value is copied", breaks: ["ended", "whole", "serial", "unlocked"] },
  scansUnlinkedRows: { description: "a scan also returns a new row that is not linked to its item", breaks: ["serial"] },
} as const satisfies Bugs;

export type WorkflowBug = keyof typeof BOKIFLOW_BUGS | keyof typeof BELDI_BUGS;
