/**
 * A metalog backup: stores a replica of one physical log's metalog (docs/models/boki.md, "Sequencer
 * replication").
 *
 * Entries can arrive out of order because a link consists of several connections, so the backup acknowledges
 * only its gap-free prefix. The primary treats an acknowledgement of position p as "holds every entry before
 * p", and sealing depends on that.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Effects } from "../../../sim/machine.ts";
import { precondition } from "../../system/precondition.ts";
import {
  type ApplierState,
  createApplier,
  type FinalizeStatus,
  finish,
  provide,
} from "../metalog/applier.ts";
import type { MetalogEntry } from "../metalog/entry.ts";
import { extend, type MetalogWindow, metalogWindow } from "../metalog/window.ts";
import type { LogspaceId, NodeId } from "../protocol/identifiers.ts";
import type { BokiMessage, FinalLog } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";

export interface BackupState {
  readonly applier: ApplierState;
  readonly window: MetalogWindow;
  /** The log's final position and tail, once the view is finalized. */
  end: FinalLog | undefined;
}

export function createBackup(logspace: LogspaceId, mutation: number): BackupState {
  return { applier: createApplier(logspace, "full", [], mutation), window: metalogWindow(), end: undefined };
}

/**
 * Stores an entry and returns the position to acknowledge, or undefined if the entry leaves a gap. A
 * duplicate is acknowledged again, because the primary retransmits when an acknowledgement is lost.
 */
export function storeEntry(
  state: BackupState,
  self: NodeId,
  entry: MetalogEntry,
  out: Effects<BokiMessage>,
): number | undefined {
  const before = state.applier.metalogPosition;
  provide(state.applier, entry, (applied) => hold(state, self, applied, out));
  const position = state.applier.metalogPosition;
  const { logspace, mutation } = state.applier;
  if (mutation === Mutation.backupAcksHighest) return Math.max(position, entry.position + 1);
  if (position === before) return entry.position < before ? position : undefined;
  out.observe?.({ kind: "acknowledged", sequencer: self, logspace, position } satisfies Observation);
  return position;
}

function hold(state: BackupState, self: NodeId, entry: MetalogEntry, out: Effects<BokiMessage>): void {
  precondition(entry.position === state.window.end, "the entry leaves no gap", state.applier.mutation);
  out.observe?.({ kind: "applied", role: "backup", node: self, entry } satisfies Observation);
  extend(state.window, entry);
}

/**
 * Applies the fetched entries in `more` and then the sealed tail. Returns the backup's position relative to
 * the final position.
 */
export function applySealedTail(
  state: BackupState,
  self: NodeId,
  end: FinalLog,
  more: readonly MetalogEntry[],
  out: Effects<BokiMessage>,
): FinalizeStatus {
  state.end = end;
  const apply = (entry: MetalogEntry) => hold(state, self, entry, out);
  for (const entry of more) if (entry.position < end.final) provide(state.applier, entry, apply);
  return finish(state.applier, end, apply);
}
