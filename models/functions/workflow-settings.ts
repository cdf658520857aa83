/**
 * The settings of workflows: the library, the restarter, and the defects of the released code
 * (docs/models/libraries.md).
 */

import { MILLISECOND, SECOND } from "../../sim/units.ts";
import { count, defaultsOf, oneOf, onOff, time, type ValuesOf } from "../system/settings.ts";
import type { WorkflowBug } from "./workflow-mutations.ts";

export const WORKFLOW_SETTINGS = {
  library: oneOf(
    ["bokiflow", "beldi", "unsafe"],
    "The library that makes workflow effects exactly-once: BokiFlow on the shared log, Beldi on DynamoDB alone, or none (`unsafe`).",
  ),
  restartEveryNanos: time(
    10 * SECOND,
    "How often the restarter looks for unfinished workflows to re-execute. 0 disables it, as in the released code.",
  ),
  restartAfterNanos: time(500 * MILLISECOND, "An unfinished workflow is re-executed once it is this old."),
  rowCapacity: count(1_000, "Writes that one row of a Beldi item logs before a new row is linked.", {
    source: "a constant in the released code",
    min: 1,
    max: 1_000_000,
  }),

  emptyScans: onOff(false, "BokiFlow scans a table that does not exist, so every scan is empty."),
  lostUpdates: onOff(
    false,
    "BokiFlow drops an update that reaches an item after one with a later log record, even if it is an increment.",
  ),
  lostWrites: onOff(
    false,
    "BokiFlow drops a write that reaches an item after a conditional write with a later log record, and a re-execution evaluates a failed condition again.",
  ),
  calleesCommitLast: onOff(
    false,
    "A commit applies a function's writes before those of its callees, whatever their order in the program.",
  ),
  locksOutlive: onOff(
    false,
    "A finished transaction keeps its read locks, and any locks that a late duplicate execution takes.",
  ),
  repeatedCommits: onOff(
    false,
    "BokiFlow commits a callee once per logged call record, including the duplicates from re-executions.",
  ),
  abortsKeepLocks: onOff(false, "An aborted Beldi transaction keeps its write locks."),
  rowsLoseLocks: onOff(
    false,
    "A new row of a Beldi item copies the value of the previous row, but not its lock.",
  ),
};

export interface WorkflowSettings
  extends Omit<ValuesOf<typeof WORKFLOW_SETTINGS>, "lostWrites" | "calleesCommitLast"> {
  // Optional, because programs build settings without these two.
  readonly lostWrites?: boolean;
  readonly calleesCommitLast?: boolean;
  /** In a test, the restarter can tell a slow execution from one that has died. @internal */
  readonly knowsDeaths?: boolean;
  /** The injected bug, if any. */
  readonly bug?: WorkflowBug;
}

export const WORKFLOW_DEFAULTS: WorkflowSettings = defaultsOf(WORKFLOW_SETTINGS);

/** The settings that reproduce the released code. */
export const WORKFLOWS_RELEASED: Partial<WorkflowSettings> = {
  restartEveryNanos: 0,
  emptyScans: true,
  lostUpdates: true,
  lostWrites: true,
  calleesCommitLast: true,
  locksOutlive: true,
  repeatedCommits: true,
  abortsKeepLocks: true,
  rowsLoseLocks: true,
};
