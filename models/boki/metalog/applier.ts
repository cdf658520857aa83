/**
 * The metalog applier, shared by backups, producers, storage nodes and indexes. It accepts the entries of one
 * metalog in any order and applies them in metalog order (docs/models/boki.md, "Applying the metalog").
 *
 * A full applier applies entry n only after entry n-1. A lite applier receives only the entries that order
 * records of the shards that it follows, so it cannot rely on consecutive positions. It applies an entry when
 * its progress in each of its shards equals the entry's start for that shard. This works because every entry
 * lists the starts of all shards. A trim orders no records, so a lite applier treats it like a cut of other
 * shards.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { LogspaceId } from "../protocol/identifiers.ts";
import type { FinalLog } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import { indexInEntry, type MetalogEntry, vectorAt } from "./entry.ts";

export interface ApplierState {
  readonly logspace: LogspaceId;
  readonly mode: "full" | "lite";
  /** The shards that a lite applier follows, as ascending positions in the engine list. */
  readonly interested: readonly number[];
  readonly mutation: number;
  /** Set only by the mutation and the defect `liteIgnoresTrim`: the applier drops trims without advancing. */
  readonly ignoresTrims: boolean;
  /** The next metalog position to apply. A lite applier skips the positions that it was not sent. */
  metalogPosition: number;
  /** The number of records ordered by all entries before `metalogPosition`. */
  seqnumPosition: number;
  /** The number of ordered records in each shard of `interested`. */
  readonly progress: number[];
  /** Entries that arrived out of order and cannot be applied yet, by position. */
  readonly early: Map<number, MetalogEntry>;
}

export function createApplier(
  logspace: LogspaceId,
  mode: "full" | "lite",
  interested: readonly number[],
  mutation: number,
  liteIgnoresTrim = false,
): ApplierState {
  let ignoresTrims = false;
  if (mutation === Mutation.liteIgnoresTrim || liteIgnoresTrim) ignoresTrims = mode === "lite";
  return {
    logspace,
    mode,
    interested,
    mutation,
    ignoresTrims,
    metalogPosition: 0,
    seqnumPosition: 0,
    progress: interested.map(() => 0),
    early: new Map(),
  };
}

/**
 * Accepts an entry and calls `apply`, in order, for every entry that can now be applied. Duplicates are
 * ignored.
 */
export function provide(
  state: ApplierState,
  entry: MetalogEntry,
  apply: (entry: MetalogEntry) => void,
): void {
  if (entry.position < state.metalogPosition) return;
  if (state.ignoresTrims && entry.trim !== undefined) return;
  if (!canApply(state, entry)) {
    state.early.set(entry.position, entry);
    return;
  }
  advance(state, entry, apply);
  while (state.early.size > 0) {
    const next = earliest(state);
    if (next.position >= state.metalogPosition && !canApply(state, next)) return;
    state.early.delete(next.position);
    if (next.position >= state.metalogPosition) advance(state, next, apply);
  }
}

/** An applier's position relative to the log's final position, after it has applied the sealed tail. */
export type FinalizeStatus =
  /** It was already at the final position. */
  | "there"
  /** The tail brought it to the final position. */
  | "reached"
  /** It holds one entry that the seal dropped. Only a sequencer may be in this state. */
  | "oneAhead"
  /** It lacks entries that are older than the tail. */
  | "behind"
  /** It has applied further entries that are not part of the sealed log. */
  | "tooFarAhead";

/**
 * Applies the missing entries from the sealed tail, and returns the applier's position relative to the final
 * position.
 */
export function finish(
  state: ApplierState,
  log: FinalLog,
  apply: (entry: MetalogEntry) => void,
): FinalizeStatus {
  const { final, tail } = log;
  if (state.mutation === Mutation.tailWithoutDuplicateCheck) return applyWholeTail(state, log, apply);
  if (state.metalogPosition === final) return "there";
  if (state.metalogPosition > final) {
    return state.metalogPosition === final + 1 ? "oneAhead" : "tooFarAhead";
  }
  // Buffered entries at or after the final position are not part of the log.
  for (const position of [...state.early.keys()]) if (position >= final) state.early.delete(position);
  for (const entry of tail) if (entry.position < final) provide(state, entry, apply);
  if (state.metalogPosition < final) return "behind";
  return state.metalogPosition === final ? "reached" : "tooFarAhead";
}

function advance(state: ApplierState, entry: MetalogEntry, apply: (entry: MetalogEntry) => void): void {
  for (let i = 0; i < state.interested.length; i++) {
    const shard = state.interested[i]!;
    const at = indexInEntry(entry, shard);
    if (at >= 0) state.progress[i] = vectorAt(entry.starts, shard) + entry.deltas[at]!;
  }
  state.seqnumPosition = entry.startSeqnum + entry.total;
  state.metalogPosition = entry.position + 1;
  apply(entry);
}

function canApply(state: ApplierState, entry: MetalogEntry): boolean {
  if (state.mode === "full") return entry.position === state.metalogPosition;
  if (state.mutation === Mutation.liteWithoutStartCheck) return true;
  for (let i = 0; i < state.interested.length; i++) {
    if (vectorAt(entry.starts, state.interested[i]!) !== state.progress[i]!) return false;
  }
  return true;
}

function earliest(state: ApplierState): MetalogEntry {
  let first: MetalogEntry | undefined;
  for (const entry of state.early.values()) {
    if (first === undefined || entry.position < first.position) first = entry;
  }
  return first!;
}

/** Returns the seqnum position of the first record that an entry orders for the shard `entry.shards[at]`. */
export function firstPosition(state: ApplierState, entry: MetalogEntry, at: number): number {
  let first = entry.firsts[at]!;
  if (state.mutation === Mutation.runningOnlyInterested) first = firstAmongOwnShards(state, entry, at);
  return first;
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

function applyWholeTail(
  state: ApplierState,
  log: FinalLog,
  apply: (entry: MetalogEntry) => void,
): FinalizeStatus {
  for (const entry of log.tail) advance(state, entry, apply);
  return "reached";
}

/** Like `firstPosition`, but a lite applier counts only the records of the shards that it follows. */
function firstAmongOwnShards(state: ApplierState, entry: MetalogEntry, at: number): number {
  if (state.mode === "full") return entry.firsts[at]!;
  let running = entry.startSeqnum;
  for (let i = 0; i < at; i++) if (state.interested.includes(entry.shards[i]!)) running += entry.deltas[i]!;
  return running;
}
