/**
 * An observer that records the timeline of each view change, to break down an outage
 * (docs/models/boki-recovery.md, "Phases of a view").
 *
 * It records four times: the first node sees the freeze, the controller has a seal quorum for every log, the
 * first node installs the next view, and the first append in that view completes.
 */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ViewChange } from "../../system/run/result-sections.ts";
import { viewOf } from "../protocol/identifiers.ts";
import type { Observation } from "../protocol/observations.ts";

export interface ViewChanges {
  observe(at: Address, observation: Observed, nowNanos: Nanos): void;
  /** The view changes so far, in view order. */
  readonly changes: readonly ViewChange[];
}

export function createViewChanges(): ViewChanges {
  const changes: ViewChange[] = [];
  return {
    changes,
    observe(_at, observed, nowNanos) {
      const observation = observed as Observation;
      switch (observation.kind) {
        case "viewEvent": {
          const { viewId, event } = observation;
          const { phase } = event;
          if (phase === "freeze" && !changes.some((each) => each.viewId === viewId)) {
            changes.push({
              viewId,
              frozenNanos: nowNanos,
              sealedNanos: undefined,
              nextViewNanos: undefined,
              firstAppendNanos: undefined,
            });
          } else if (phase === "new") {
            const change = changes.find((each) => each.viewId === viewId - 1);
            if (change !== undefined) change.nextViewNanos ??= nowNanos;
          }
          return;
        }
        case "sealed": {
          const change = changes.find((each) => each.viewId === observation.viewId);
          if (change !== undefined) change.sealedNanos ??= nowNanos;
          return;
        }
        case "appendDone": {
          // Fast path: for nearly all appends, the latest view change already has its first append.
          const last = changes.at(-1);
          if (last === undefined || last.firstAppendNanos !== undefined || observation.outcome !== "ok")
            return;
          const viewId = viewOf(observation.logspace);
          // A view may end without any append. Its outage then lasts until the first append of a later view.
          for (const change of changes) if (change.viewId < viewId) change.firstAppendNanos ??= nowNanos;
          return;
        }
      }
    },
  };
}
