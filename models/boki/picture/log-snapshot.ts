/** Collects what the nodes that are up know about one physical log, for the state picture. */

import { firstWhere } from "../../../sim/structures/binary-search.ts";
import type { EngineState } from "../engine/state.ts";
import { type MetalogEntry, vectorAt } from "../metalog/entry.ts";
import { entryAt, type MetalogWindow } from "../metalog/window.ts";
import { type LogspaceId, type NodeId, sequencerOf } from "../protocol/identifiers.ts";
import type { FinalLog } from "../protocol/messages.ts";
import { backupsOf, type View } from "../protocol/view.ts";
import type { SequencerState } from "../sequencer/sequencer.ts";
import type { StorageState } from "../storage/state.ts";

/** The states of the nodes that are up, by node id. */
export interface LogNodes {
  readonly storages: ReadonlyMap<NodeId, StorageState>;
  readonly sequencers: ReadonlyMap<NodeId, SequencerState>;
  /** Undefined if the deployment has no real engines. */
  readonly engines: ReadonlyMap<NodeId, EngineState> | undefined;
}

/** The record that an engine numbered `counter` in its shard. Shards are positions in the view's engine list. */
export interface ShardRecord {
  readonly shard: number;
  readonly counter: number;
}

export interface OrderedRecord extends ShardRecord {
  /** The position in the physical log, which is the low part of the seqnum. */
  readonly position: number;
  readonly cut: MetalogEntry;
}

export interface LogSnapshot {
  readonly view: View;
  readonly logspace: LogspaceId;
  readonly nodes: LogNodes;
  /** The primary, then its backups. `window` is undefined if the node is down or has no replica. */
  readonly replicas: readonly { readonly id: NodeId; readonly window: MetalogWindow | undefined }[];
  /** Some node knows that a quorum has the entries before this position. */
  readonly committed: number;
  /** Defined once some node knows the final position. */
  readonly end: FinalLog | undefined;
  /** Returns undefined if no node has the entry. */
  entryAt(position: number): MetalogEntry | undefined;
}

export function snapshotOf(nodes: LogNodes, view: View, logspace: LogspaceId): LogSnapshot {
  const primaryId = sequencerOf(logspace);
  const backupIds = backupsOf(view, view.sequencerPositions.get(primaryId)!);
  const primary = nodes.sequencers.get(primaryId)?.primaries.get(logspace);
  const backups = backupIds.map((id) => nodes.sequencers.get(id)?.backups.get(logspace));
  const replicas = [
    { id: primaryId, window: primary?.window },
    ...backupIds.map((id, i) => ({ id, window: backups[i]?.window })),
  ];
  const engines = [...(nodes.engines?.values() ?? [])];
  const followers = [
    ...[...nodes.storages.values()].map(({ logs }) => logs.get(logspace)),
    ...engines.flatMap(({ producers, indexes }) => [producers.get(logspace), indexes.get(logspace)]),
  ];
  const end = [
    ...[...backups, ...followers].map((each) => each?.end),
    ...engines.map(({ finalLogs }) => finalLogs.get(logspace)),
  ].find((each) => each !== undefined);
  // Engines and storage nodes receive only committed entries, so they know the position if the primary is down.
  const known = followers.reduce((most, each) => Math.max(most, each?.applier.metalogPosition ?? 0), 0);
  return {
    view,
    logspace,
    nodes,
    replicas,
    committed: end?.final ?? Math.max(known, primary?.replicatedPosition ?? 0),
    end,
    entryAt: (position) =>
      replicas.map(({ window }) => window && entryAt(window, position)).find((each) => each !== undefined) ??
      end?.tail.find((each) => each.position === position),
  };
}

/** Returns the number of a shard's records that the entries up to and including this one order. */
export const countAfter = (entry: MetalogEntry | undefined, shard: number): number =>
  entry === undefined ? 0 : vectorAt(entry.starts, shard) + (entry.deltas[entry.shards.indexOf(shard)] ?? 0);

/** Returns the newest entry that a sequencer holds and that no seal has dropped. */
export function newestEntry({ replicas, committed, end, entryAt }: LogSnapshot): MetalogEntry | undefined {
  const length = end?.final ?? Math.max(committed, ...replicas.map(({ window }) => window?.end ?? 0));
  return entryAt(length - 1);
}

/** Returns the number of a shard's records that some node knows to be ordered, even if no sequencer is up. */
export function committedCount(
  { view, logspace, nodes, committed, entryAt }: LogSnapshot,
  shard: number,
): number {
  const appliers = [
    ...view.storageSets[shard]!.map((id) => nodes.storages.get(id)?.logs.get(logspace)?.applier),
    nodes.engines?.get(view.engines[shard]!)?.producers.get(logspace)?.applier,
  ];
  const applied = appliers.map((applier) => applier?.progress[applier.interested.indexOf(shard)] ?? 0);
  return Math.max(countAfter(entryAt(committed - 1), shard), ...applied);
}

/** Returns up to `count` of the last records that the committed entries order, in order. */
export function lastOrdered({ committed, entryAt }: LogSnapshot, count: number): OrderedRecord[] {
  const records: OrderedRecord[] = [];
  for (let at = committed - 1; at >= 0 && records.length < count; at--) {
    const cut = entryAt(at);
    if (cut === undefined) break;
    for (let i = cut.shards.length - 1; i >= 0; i--) {
      const shard = cut.shards[i]!;
      for (let j = cut.deltas[i]! - 1; j >= 0 && records.length < count; j--)
        records.push({ shard, counter: vectorAt(cut.starts, shard) + j, position: cut.firsts[i]! + j, cut });
    }
  }
  return records.reverse();
}

/** Returns the entry that orders a record, committed or not, if a sequencer still has it (binary search). */
export function cutOf(log: LogSnapshot, { shard, counter }: ShardRecord): MetalogEntry | undefined {
  const entries = (newestEntry(log)?.position ?? -1) + 1;
  const position = firstWhere(0, entries, (i) => countAfter(log.entryAt(i), shard) > counter);
  const entry = log.end !== undefined && position >= log.end.final ? undefined : log.entryAt(position);
  return entry !== undefined && vectorAt(entry.starts, shard) <= counter ? entry : undefined;
}

/** Returns the number of records that a shard's engine has issued, as far as the nodes that are up can tell. */
export function issuedCount(log: LogSnapshot, shard: number): number {
  const { view, logspace, nodes } = log;
  const stored = view.storageSets[shard]!.map((id) => {
    const own = nodes.storages.get(id)?.logs.get(logspace);
    return (own?.journal?.held ?? own?.counts)?.[own!.sources.indexOf(shard)] ?? 0;
  });
  const producer = nodes.engines?.get(view.engines[shard]!)?.producers.get(logspace);
  return Math.max(producer?.nextCounter ?? 0, countAfter(newestEntry(log), shard), ...stored);
}
