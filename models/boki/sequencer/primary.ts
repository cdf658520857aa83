/**
 * The primary sequencer of one physical log: decides the order of its records (docs/models/boki.md, "The
 * primary sequencer").
 *
 * A record may be ordered once every storage replica of its shard holds it and all earlier records of the
 * shard. The primary learns this from the storage nodes' progress vectors, by taking the minimum over each
 * shard's replicas. At every cut interval it orders all such records in one metalog entry and replicates the
 * entry to the backups. When a quorum holds the entry, it is committed, and the primary propagates it to
 * engines and storage nodes.
 *
 * At most one cut is uncommitted at a time, and uncommitted cuts and trims together never exceed the length
 * of a seal report. A single report therefore covers every entry whose fate the seal has to decide.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Effects } from "../../../sim/machine.ts";
import { ascending } from "../../../sim/structures/short-arrays.ts";
import type { ShardReports } from "../../system/design/decisions.ts";
import { type Designed, designMember, designOf } from "../../system/design/designs.ts";
import { precondition } from "../../system/precondition.ts";
import {
  type CutEntry,
  cutEntry,
  type ShardVector,
  type Trim,
  vectorAt,
  vectorOfZeros,
  vectorPlus,
} from "../metalog/entry.ts";
import { entryAt, extend, type MetalogWindow, metalogWindow, slice } from "../metalog/window.ts";
import { type Backoff, createBackoff, isRetransmissionDue } from "../protocol/backoff.ts";
import type { Defects } from "../protocol/defects.ts";
import { join, type LogspaceId, type NodeId } from "../protocol/identifiers.ts";
import type { BokiMessage, Directory } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { THRESHOLDS } from "../protocol/thresholds.ts";
import { backupsOf, type View } from "../protocol/view.ts";

export interface PrimaryState extends Designed {
  readonly logspace: LogspaceId;
  readonly view: View;
  readonly backups: readonly NodeId[];
  readonly indexSet: readonly NodeId[];
  readonly mutation: number;
  /** True if the log has no backups, so that the primary alone is a quorum. */
  readonly commitsAlone: boolean;
  /**
   * `stored[shard][replica]` is the length of that replica's gap-free prefix. A shard's row is created at its
   * first report.
   */
  stored: (number[] | undefined)[];
  /** The number of each shard's records that cuts have ordered so far. */
  lastCut: ShardVector;
  /** The shards that have fully replicated records to order. */
  dirty: Set<number>;
  /** For each of `backups`, the position before which it has acknowledged every entry. */
  acked: number[];
  metalogPosition: number;
  seqnumPosition: number;
  /**
   * The limit on uncommitted entries, equal to the length of a seal report. A report then contains every
   * uncommitted entry that its sender holds, so no node depends on the sender staying alive after the seal.
   */
  readonly uncommittedMax: number;
  /** Trims that are queued because `uncommittedMax` entries are uncommitted. */
  waitingTrims: Trim[];
  /** Whether a cut that a design asked for waits for the previous one to commit. */
  isCutOverdue?: boolean;
  /** The position after the newest cut. */
  cutsEnd: number;
  /** Entries before this position are committed. */
  replicatedPosition: number;
  readonly window: MetalogWindow;
  /** The retransmission backoff for each backup. */
  backoffs: Backoff[];
  /** The acknowledged positions and the metalog position at the previous repair tick. */
  atLastRepair: { readonly acked: readonly number[]; readonly metalogPosition: number };
}

/** The sequencer settings that a primary needs. */
export interface PrimaryOptions extends Designed {
  readonly mutation: number;
  readonly defects: Defects;
  readonly sealTailEntries: number;
}

export function createPrimary(
  view: View,
  sequencer: NodeId,
  logspace: LogspaceId,
  { mutation, defects, sealTailEntries, design }: PrimaryOptions,
): PrimaryState {
  const position = view.sequencerPositions.get(sequencer)!;
  const backups = backupsOf(view, position);
  let commitsAlone = backups.length === 0;
  if (defects.loneSequencerNeverCommits) commitsAlone = false;
  return {
    logspace,
    view,
    backups,
    indexSet: view.indexSets[position]!,
    mutation,
    commitsAlone,
    stored: [],
    lastCut: vectorOfZeros(view.engines.length),
    dirty: new Set(),
    acked: backups.map(() => 0),
    metalogPosition: 0,
    seqnumPosition: 0,
    uncommittedMax: Math.max(1, sealTailEntries),
    waitingTrims: [],
    cutsEnd: 0,
    replicatedPosition: 0,
    window: metalogWindow(),
    backoffs: backups.map(createBackoff),
    atLastRepair: { acked: [], metalogPosition: 0 },
    ...designMember({ design }),
  };
}

/**
 * Applies a storage node's progress vector, which lists its source engines in order. Stale counts are
 * ignored.
 */
export function handleShardProgress(
  state: PrimaryState,
  storage: NodeId,
  counts: readonly number[],
  out: Effects<BokiMessage>,
): void {
  const { view } = state;
  const storagePosition = view.storagePositions.get(storage);
  if (storagePosition === undefined) return;
  const sources = view.sourceEngines[storagePosition]!;
  for (let i = 0; i < sources.length; i++) {
    const shard = sources[i]!;
    const stored = (state.stored[shard] ??= view.storageSets[shard]!.map(() => 0));
    const replica = view.storageSets[shard]!.indexOf(storage);
    const before = stored[replica]!;
    let count = Math.max(before, counts[i]!);
    if (state.mutation === Mutation.progressOverwrites) count = counts[i]!;
    if (count === before) continue;
    out.observe?.({
      kind: "progressTaken",
      logspace: state.logspace,
      shard,
      engine: view.engines[shard]!,
      storage,
      before,
      count,
    } satisfies Observation);
    stored[replica] = count;
    if (newRecords(state, shard) > 0) state.dirty.add(shard);
    // A design's count may fall again, but a cut cannot take records back.
    else if (state.design !== undefined) state.dirty.delete(shard);
  }
}

/** Returns the number of a shard's records that a cut would order now. */
export function newRecords(state: PrimaryState, shard: number): number {
  return replicatedCount(state, state.stored[shard]!) - vectorAt(state.lastCut, shard);
}

const onAllReplicas = ({ replicaCounts }: ShardReports): number => Math.min(...replicaCounts);

/** Returns the number of a shard's records that may be ordered. */
function replicatedCount(state: PrimaryState, stored: readonly number[]): number {
  const { orderedCount = onAllReplicas } = designOf(state);
  let count = orderedCount({ replicaCounts: stored });
  if (state.mutation === Mutation.cutUsesMax) count = Math.max(...stored);
  return count;
}

/**
 * Whether a new cut is allowed: the previous cut is committed, and the limit on uncommitted entries is not
 * reached.
 */
export function mayCut(state: PrimaryState): boolean {
  let allowed = state.replicatedPosition >= state.cutsEnd && hasRoom(state);
  if (state.mutation === Mutation.severalOutstanding) allowed = true;
  return allowed;
}

function hasRoom({ metalogPosition, replicatedPosition, uncommittedMax }: PrimaryState): boolean {
  return metalogPosition - replicatedPosition < uncommittedMax;
}

/** Makes a cut that orders all fully replicated records, and sends it to the backups. */
export function cut(state: PrimaryState, directory: Directory, out: Effects<BokiMessage>): void {
  precondition(mayCut(state), "the previous cut is committed, and another entry fits a seal report");
  const shards = ascending(state.dirty);
  // The minimum is taken now, so the cut includes progress reported after a shard became dirty.
  const deltas: number[] = [];
  for (const shard of shards) deltas.push(newRecords(state, shard));
  state.dirty.clear();
  if (shards.length === 0) return;
  const { logspace, metalogPosition, seqnumPosition, lastCut, view } = state;
  const shardCount = view.engines.length;
  out.work("cutPerShard", shardCount);
  const entry = cutEntry(logspace, metalogPosition, seqnumPosition, lastCut, shards, deltas, shardCount);
  state.lastCut = vectorPlus(lastCut, shards, deltas);
  if (state.mutation === Mutation.lastCutNotUpdated) state.lastCut = lastCut;
  state.seqnumPosition += entry.total;
  state.cutsEnd = entry.position + 1;
  replicate(state, entry, directory, out);
  if (state.mutation === Mutation.propagatesOnCreation) propagate(state, entry, directory, out);
  if (state.mutation === Mutation.quorumOffByOne) commit(state, state.metalogPosition, directory, out);
}

/**
 * Adds a trim entry to the metalog, or queues the trim if too many entries are uncommitted. A trim orders no
 * records, so it need not wait for the previous cut to commit. A duplicate request may add a second entry,
 * which has no effect.
 */
export function trim(state: PrimaryState, what: Trim, directory: Directory, out: Effects<BokiMessage>): void {
  if (hasRoom(state)) {
    makeTrim(state, what, directory, out);
    return;
  }
  const isKnown = state.waitingTrims.some(({ engine, op }) => engine === what.engine && op === what.op);
  if (!isKnown) state.waitingTrims.push(what);
}

function makeTrim(state: PrimaryState, what: Trim, directory: Directory, out: Effects<BokiMessage>): void {
  precondition(hasRoom(state), "another uncommitted entry fits a seal report");
  const { logspace, metalogPosition, seqnumPosition, lastCut, view } = state;
  const empty = cutEntry(logspace, metalogPosition, seqnumPosition, lastCut, [], [], view.engines.length);
  replicate(state, { ...empty, trim: what }, directory, out);
}

/** Appends an entry to the metalog and sends it to the backups. */
function replicate(
  state: PrimaryState,
  entry: CutEntry,
  directory: Directory,
  out: Effects<BokiMessage>,
): void {
  precondition(entry.position === state.metalogPosition, "the entry is the next of the metalog");
  state.metalogPosition++;
  extend(state.window, entry);
  const { replicatedPosition, view } = state;
  out.observe?.({ kind: "cutMade", entry, replicatedPosition, view } satisfies Observation);
  for (const backup of state.backups) {
    const address = directory.sequencer[backup];
    if (address !== undefined) out.send(address, { kind: "metalogReplicate", entry });
  }
  if (state.commitsAlone) commit(state, state.metalogPosition, directory, out);
}

/**
 * Handles a backup's acknowledgement of all entries before `position`. Commits and propagates the entries
 * that a quorum now holds.
 */
export function handleAcknowledgement(
  state: PrimaryState,
  backup: NodeId,
  position: number,
  directory: Directory,
  out: Effects<BokiMessage>,
): void {
  const at = state.backups.indexOf(backup);
  if (at < 0 || position <= state.acked[at]!) return;
  state.acked[at] = position;
  const { logspace } = state;
  out.observe?.({ kind: "acknowledgementTaken", logspace, backup, position } satisfies Observation);
  commit(state, quorumPosition(state), directory, out);
}

/** Whether some backup has not acknowledged every entry, so that a retransmission may be needed. */
export function hasLaggards(state: PrimaryState): boolean {
  return state.acked.some((position) => position < state.metalogPosition);
}

/**
 * Retransmits entries to each backup that was behind at the previous repair tick and has acknowledged nothing
 * since.
 */
export function resendToBackups(
  state: PrimaryState,
  directory: Directory,
  backoffMax: number,
  out: Effects<BokiMessage>,
  batch: number = THRESHOLDS.batch,
): void {
  const { acked, atLastRepair, metalogPosition, window } = state;
  state.backups.forEach((backup, i) => {
    const position = acked[i]!;
    const isStuck = position === atLastRepair.acked[i] && position < atLastRepair.metalogPosition;
    const address = directory.sequencer[backup];
    if (!isStuck || address === undefined) return;
    if (!isRetransmissionDue(state.backoffs[i]!, position, backoffMax)) return;
    for (const entry of slice(window, position, Math.min(metalogPosition, position + batch))) {
      out.count("sequencer.entrySentAgain");
      out.send(address, { kind: "metalogReplicate", entry });
    }
  });
  state.atLastRepair = { acked: [...acked], metalogPosition };
}

function commit(
  state: PrimaryState,
  position: number,
  directory: Directory,
  out: Effects<BokiMessage>,
): void {
  precondition(position <= state.metalogPosition, "the primary made the entries to commit", state.mutation);
  while (state.replicatedPosition < position) {
    let entry = entryAt(state.window, state.replicatedPosition)!;
    state.replicatedPosition++;
    if (state.mutation === Mutation.cutMadeAnewWhenSent && !entry.trim) entry = recomputedCut(state, entry);
    if (state.mutation === Mutation.propagatesOnCreation && !entry.trim) continue;
    if (entry.trim === undefined) propagate(state, entry, directory, out);
    else propagateTrim(state, entry, entry.trim, directory, out);
  }
  while (state.waitingTrims.length > 0 && hasRoom(state))
    makeTrim(state, state.waitingTrims.shift()!, directory, out);
}

/**
 * Sends a committed trim to all index replicas and storage nodes, and acknowledges it to the engine that
 * requested it.
 */
function propagateTrim(
  state: PrimaryState,
  entry: CutEntry,
  { engine, op }: Trim,
  directory: Directory,
  out: Effects<BokiMessage>,
): void {
  out.observe?.({ kind: "propagated", entry } satisfies Observation);
  for (const node of state.indexSet) {
    const address = directory.engine[node];
    if (address !== undefined) out.send(address, { kind: "metalogs", entry });
  }
  for (const node of state.view.storages) {
    const address = directory.storage[node];
    if (address !== undefined) out.send(address, { kind: "metalogs", entry });
  }
  const progress = join(state.logspace, entry.position + 1);
  const origin = directory.engine[engine];
  if (origin !== undefined) out.send(origin, { kind: "trimResult", op, done: true, progress });
}

/**
 * Returns the position before which a quorum holds every entry. A quorum is the primary and ceil(n/2) of its
 * n backups.
 */
function quorumPosition(state: PrimaryState): number {
  return ascending(state.acked)[Math.floor(state.acked.length / 2)] ?? 0;
}

/**
 * Sends a committed cut to the index replicas, and to the engines and storage nodes of the shards that it
 * orders.
 */
function propagate(
  state: PrimaryState,
  entry: CutEntry,
  directory: Directory,
  out: Effects<BokiMessage>,
): void {
  const { view } = state;
  const engines = new Set<NodeId>(state.indexSet);
  const storages = new Set<NodeId>();
  if (state.mutation === Mutation.forgetsIndexEngines) engines.clear();
  if (state.mutation === Mutation.propagatesToAll) addEveryNode(view, engines, storages);
  for (const shard of entry.shards) {
    engines.add(view.engines[shard]!);
    for (const storage of view.storageSets[shard]!) storages.add(storage);
  }
  out.observe?.({ kind: "propagated", entry } satisfies Observation);
  for (const engine of engines) {
    const address = directory.engine[engine];
    if (address !== undefined) out.send(address, { kind: "metalogs", entry });
  }
  for (const storage of storages) {
    const address = directory.storage[storage];
    if (address !== undefined) out.send(address, { kind: "metalogs", entry });
  }
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

/** Returns the same cut with the progress that is known now. */
function recomputedCut(state: PrimaryState, entry: CutEntry): CutEntry {
  const { logspace, position, startSeqnum, starts, shards, shardCount } = entry;
  const deltas = shards.map(
    (shard) => replicatedCount(state, state.stored[shard]!) - vectorAt(starts, shard),
  );
  return cutEntry(logspace, position, startSeqnum, starts, shards, deltas, shardCount);
}

function addEveryNode(view: View, engines: Set<NodeId>, storages: Set<NodeId>): void {
  for (const engine of view.engines) engines.add(engine);
  for (const storage of view.storages) storages.add(storage);
}
