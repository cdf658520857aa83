/** The settings of the log's garbage collection (docs/models/libraries.md), and how library code gets them. */

import { MILLISECOND, SECOND } from "../../sim/units.ts";
import { count, defaultsOf, onOff, time, type ValuesOf } from "../system/settings.ts";

const AUTHORS = "the authors' later design";
const OURS = "our choice";

export const COLLECTION_SETTINGS = {
  objects: onOff(false, "Checkpoint BokiStore's objects, and trim the records that the checkpoints replace."),
  workflows: onOff(false, "Trim the records of BokiFlow's finished workflows, and checkpoint its locks."),
  collectors: count(1, "Number of collectors. A hash of its name assigns each object and lock to one.", {
    source: OURS,
    min: 1,
    max: 16,
  }),
  everyNanos: time(100 * MILLISECOND, "Pause between two rounds of a collector, and of the controller.", {
    source: AUTHORS,
    min: MILLISECOND,
  }),
  checkpointRecords: count(32, "An object or a lock gets a checkpoint after this many records.", {
    source: AUTHORS,
    min: 1,
  }),
  checkpointAfterNanos: time(5 * SECOND, "With fewer records, it gets a checkpoint after this time.", {
    source: AUTHORS,
  }),
  reportEveryNanos: time(SECOND, "Minimum interval between two reports of a collector's safe position.", {
    source: AUTHORS,
  }),
  snapshotLifetimeNanos: time(
    SECOND,
    "How long a snapshot, a transaction or a write of BokiStore can read. After that, a read may throw.",
    { source: OURS },
  ),
  executionLifetimeNanos: time(
    60 * SECOND,
    "How long another execution of a workflow can continue after the workflow has finished. After that, it may fail.",
    { source: OURS },
  ),
};

export interface CollectionSettings extends ValuesOf<typeof COLLECTION_SETTINGS> {
  /** The injected bug, if any. */
  readonly bug?: string | undefined;
}

export const COLLECTION_DEFAULTS: CollectionSettings = defaultsOf(COLLECTION_SETTINGS);

let current: CollectionSettings | undefined;

/** Returns the settings of the program that is running, or undefined if its log is not collected. */
export const currentCollection = (): CollectionSettings | undefined => current;

/** Gives `steps` their settings. They cannot be an argument, because `openObjects()` has no access to its call. */
export function withCollection<Steps extends Generator<unknown, unknown, never>>(
  settings: CollectionSettings | undefined,
  steps: Steps,
): Steps {
  if (settings === undefined) return steps;
  const next = steps.next.bind(steps);
  steps.next = (...result) => {
    const outer = current;
    current = settings;
    try {
      return next(...result);
    } finally {
      current = outer;
    }
  };
  return steps;
}
