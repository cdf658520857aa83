/**
 * The messages that a node of the core ignores now and in every later state. The explorer drops them, so
 * that states which differ only in such messages are equal.
 */

import type { ExploreDeclaration } from "../../system/explore/declaration.ts";
import { viewOf } from "../protocol/identifiers.ts";
import type { BokiMessage } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import { belongsTo } from "../protocol/view-gate.ts";
import type { SequencerState } from "../sequencer/sequencer.ts";
import type { StorageState } from "../storage/state.ts";

/** The mutations that let a frozen sequencer continue. */
const IGNORING_FREEZE: readonly number[] = [
  Mutation.frozenBackupAcks,
  Mutation.frozenPrimaryCuts,
  Mutation.frozenPrimaryCommits,
];

function isObsoleteAtSequencer(state: SequencerState, message: BokiMessage): boolean {
  const { mutation } = state.config;
  const { kind } = message;
  if (kind !== "shardProgress" && kind !== "metalogProgress" && kind !== "metalogReplicate") return false;
  const { logspace } = kind === "metalogReplicate" ? message.entry : message;
  const { view } = state;
  if (view === undefined || viewOf(logspace) > view.viewId) return false;
  if (viewOf(logspace) < view.viewId || !belongsTo(state, "sequencers", view)) return true;
  if (state.phase !== "normal" && !IGNORING_FREEZE.includes(mutation)) return true;
  if (kind === "metalogReplicate") return false;
  const { acked, backups, stored } = state.primaries.get(logspace)!;
  if (kind === "metalogProgress") return message.position <= acked[backups.indexOf(message.backup)]!;
  if (mutation === Mutation.progressOverwrites) return false;
  // Every storage node of the core stores every shard, so a progress vector is indexed by shard.
  return message.counts.every(
    (count, shard) => count <= (stored[shard]?.[view.storageSets[shard]!.indexOf(message.storage)] ?? 0),
  );
}

function isObsoleteAtStorage(state: StorageState, message: BokiMessage): boolean {
  if (message.kind !== "replicate" && message.kind !== "metalogs") return false;
  if (state.config.mutation === Mutation.oldReplicateAccepted) return false;
  const { logspace } = message.kind === "metalogs" ? message.entry : message;
  const { view } = state;
  if (view === undefined || viewOf(logspace) > view.viewId) return false;
  if (viewOf(logspace) < view.viewId || !belongsTo(state, "storages", view)) return true;
  return state.logs.get(logspace)?.complete === true;
}

export const OBSOLETE: NonNullable<ExploreDeclaration["obsolete"]> = {
  sequencer: isObsoleteAtSequencer,
  storage: isObsoleteAtStorage,
  engine: (_state, { kind }) => kind !== "zkEvents",
};
