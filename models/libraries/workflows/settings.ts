/** What workflows run on, and in which points the released code departs from its design (docs/models/libraries.md). */

import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { count, defaultsOf, oneOf, onOff, time, type ValuesOf } from "../../system/settings.ts";
import type { WorkflowBug } from "./mutations.ts";

export const WORKFLOW_SETTINGS = {
  library: oneOf(
    ["bokiflow", "beldi", "unsafe"],
    "What makes each effect of a workflow happen once: BokiFlow on the shared log, Beldi on the store itself, or nothing (`unsafe`).",
  ),
  restartEveryNanos: time(
    10 * SECOND,
    "How often workflows are looked for that have begun and not ended, to be run again; 0: nobody does, as released.",
  ),
  restartAfterNanos: time(500 * MILLISECOND, "So long after its beginning a workflow counts as lost."),
  rowCapacity: count(1_000, "Writes that a row of Beldi's items remembers before there is a new row.", {
    source: "constant of the release",
    min: 1,
    max: 1_000_000,
  }),

  emptyScans: onOff(false, "BokiFlow's scans ask for a table that there is not, and find nothing."),
  lostUpdates: onOff(
    false,
    "BokiFlow drops a change of an item that comes after one with a later record, whatever it would have added.",
  ),
  locksOutlive: onOff(
    false,
    "Locks stay with a transaction that is over: those that it only read by, and those that a late copy of one of its functions takes.",
  ),
  repeatedCommits: onOff(
    false,
    "BokiFlow commits a function as often as records say that it was called, also those that a run again has added.",
  ),
  abortsKeepLocks: onOff(
    false,
    "Beldi's aborted transactions keep the locks of what they would have written.",
  ),
  rowsLoseLocks: onOff(false, "A new row of Beldi's items has the value of the old one, and not its lock."),
};

export interface WorkflowSettings extends ValuesOf<typeof WORKFLOW_SETTINGS> {
  /** One that is switched on. */
  readonly bug?: WorkflowBug;
}

export const WORKFLOW_DEFAULTS: WorkflowSettings = defaultsOf(WORKFLOW_SETTINGS);

/** The released code. */
export const WORKFLOWS_RELEASED: Partial<WorkflowSettings> = {
  restartEveryNanos: 0,
  emptyScans: true,
  lostUpdates: true,
  locksOutlive: true,
  repeatedCommits: true,
  abortsKeepLocks: true,
  rowsLoseLocks: true,
};
