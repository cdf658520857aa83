/**
 * Finds the workflow instances of which an execution has read an outdated step log. A call need not see what
 * other calls have appended, so a re-execution on a lagging index can miss that a write or a call is done. It
 * then repeats the request, which has no effect, and `skipped` does not apply to it.
 */

import type { Seqnum, Tag } from "../../boki/protocol/identifiers.ts";
import type { Observation } from "../../boki/protocol/observations.ts";
import { invocationIn } from "../../libraries/workflows/invocation.ts";
import { tagOf } from "../../libraries/workflows/steps.ts";
import type { WorkerObserved } from "../../libraries/workflows/worker.ts";

export interface StaleReads {
  observe(observation: Extract<Observation, { kind: "appendDone" | "readReturned" }>): void;
  /** Returns whether `seen` is a request of such an instance. It must get every observation of a workflow. */
  excuses(seen: WorkerObserved): boolean;
}

export function createStaleReads(): StaleReads {
  /** The newest acknowledged record with each tag. */
  const newest = new Map<Tag, Seqnum>();
  const stale = new Set<Tag>();
  /** The tag of each execution's step log. */
  const stepLogs = new Map<number, Tag>();
  return {
    observe(seen) {
      if (seen.kind === "appendDone" && seen.outcome === "ok")
        for (const tag of seen.record.tags) newest.set(tag, Math.max(seen.seqnum, newest.get(tag) ?? 0));
      if (
        seen.kind === "readReturned" &&
        seen.outcome === "empty" &&
        seen.asked <= (newest.get(seen.tag) ?? -1)
      )
        stale.add(seen.tag);
    },
    excuses(seen) {
      const instance = seen.kind === "began" ? invocationIn(seen.value)?.instance : undefined;
      if (instance !== undefined) stepLogs.set(seen.run, tagOf("steps", instance));
      return seen.kind === "asked" && stale.has(stepLogs.get(seen.run) ?? -1);
    },
  };
}
