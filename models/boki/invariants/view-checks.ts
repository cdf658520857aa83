/**
 * Checks sealing and view changes (S1 to S3).
 *
 * No engine, storage node or index ever applies an entry at or after a log's final position (S1). Every node
 * finishes a log exactly at that position, except that a sequencer may hold one further entry that the seal
 * dropped (S2). Nodes see the `new`, `freeze` and `finalize` events in publication order, and no node accepts
 * an append or orders a record in a view that it has finalized (S3).
 *
 * A restarted process reads all events again from the start, so each incarnation is tracked separately.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type LogspaceId, positionOf, type ViewId, viewOf } from "../protocol/identifiers.ts";
import type { FinalLog } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import type { CheckContext } from "./context.ts";

type Of<Kind> = Extract<Observation, { kind: Kind }>;
type Phase = Of<"viewEvent">["event"]["phase"];

/** The latest view event that an incarnation of a process has seen. */
interface Followed {
  readonly boots: number;
  viewId: ViewId;
  phase: Phase;
}

/** The highest entry that has taken effect in a log, and the node that applied it. */
interface Furthest {
  position: number;
  who: string;
}

export interface ViewChecks {
  /** Checks the order of a node's view events. Returns true if no node has seen this event before. */
  viewEvent(at: Address, observation: Of<"viewEvent">, nowNanos: Nanos): boolean;
  /** Called when a log's final position is published. */
  logEnded(final: FinalLog, nowNanos: Nanos): void;
  applied(observation: Of<"applied">, nowNanos: Nanos): void;
  ended(at: Address, observation: Of<"ended">, nowNanos: Nanos): void;
  appendIssued(at: Address, observation: Of<"appendIssued">, nowNanos: Nanos): void;
}

const ORDER: Readonly<Record<Phase, number>> = { new: 0, freeze: 1, finalize: 2 };

export function createViewChecks({ reference, violations, inspected }: CheckContext): ViewChecks {
  const followed = new Map<Address, Followed>();
  const heard = new Set<string>();
  const furthest = new Map<LogspaceId, Furthest>();

  function isNext(before: Followed | undefined, viewId: ViewId, phase: Phase): boolean {
    if (before === undefined) return viewId === 0 && phase === "new";
    if (phase === "new") return viewId === before.viewId + 1 && before.phase === "finalize";
    return viewId === before.viewId && ORDER[phase] === ORDER[before.phase] + 1;
  }

  return {
    viewEvent(at, { role, node, viewId, event }, nowNanos) {
      const { boots } = inspected().simulation.processes[at]!;
      const known = followed.get(at);
      const before = known?.boots === boots ? known : undefined;
      if (!isNext(before, viewId, event.phase)) {
        const last = before === undefined ? "nothing" : `${before.phase} of view ${before.viewId}`;
        violations.report(
          "S3",
          nowNanos,
          `${role} ${node} saw event ${event.phase} of view ${viewId} out of order; its previous event was ${last}`,
        );
      }
      followed.set(at, { boots, viewId, phase: event.phase });
      const name = `${event.phase} ${viewId}`;
      if (heard.has(name)) return false;
      heard.add(name);
      return true;
    },

    logEnded({ logspace, final }, nowNanos) {
      const reached = furthest.get(logspace);
      if (reached === undefined || reached.position < final) return;
      violations.report(
        "S1",
        nowNanos,
        `log ${logspace} has final position ${final}, but ${reached.who} has applied entry ${reached.position}`,
      );
    },

    applied({ role, node, entry }, nowNanos) {
      if (role === "backup") return;
      const { logspace, position } = entry;
      const { final } = reference.log(logspace);
      const who = `the ${role} of node ${node}`;
      if (final !== undefined && position >= final) {
        violations.report(
          "S1",
          nowNanos,
          `${who} applied entry ${position} of log ${logspace}, whose final position is ${final}`,
        );
      }
      const reached = furthest.get(logspace);
      if (reached === undefined) furthest.set(logspace, { position, who });
      else if (position > reached.position) {
        reached.position = position;
        reached.who = who;
      }
    },

    ended(_at, { role, node, log, position }, nowNanos) {
      const { final, logspace } = log;
      const maySurpass = role === "primary" || role === "backup";
      if (position === final || (maySurpass && position === final + 1)) return;
      violations.report(
        "S2",
        nowNanos,
        `the ${role} of node ${node} finished log ${logspace} at position ${position}, but the final position is ${final}`,
      );
    },

    appendIssued(at, { engine, logspace, record }, nowNanos) {
      const last = followed.get(at);
      const viewId = viewOf(logspace);
      if (last === undefined || (last.viewId === viewId && last.phase !== "finalize")) return;
      violations.report(
        "S3",
        nowNanos,
        `engine ${engine} appended record ${positionOf(record.localid)} in view ${viewId} after event ${last.phase} of view ${last.viewId}`,
      );
    },
  };
}
