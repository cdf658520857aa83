/**
 * A view: the configuration of the log that all nodes agree on. It is immutable once published
 * (docs/models/boki.md, "Views").
 *
 * Roles are assigned by position in the view's lists, never by node id, because the controller may order the
 * lists arbitrarily. The order of the engine list is the order of the shards within a cut.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { tabulate } from "../../../sim/structures/short-arrays.ts";
import {
  hashLogBook,
  type LogBookId,
  type LogspaceId,
  logspaceId,
  type NodeId,
  type ViewId,
} from "./identifiers.ts";
import type { Incarnation } from "./incarnations.ts";
import { Mutation } from "./mutations.ts";

/**
 * Sequencers keep the metalogs of this many views for nodes that lag. A restarted storage node needs them to
 * recover from its journal, so this also limits how many views it may miss.
 */
export const METALOG_VIEWS_KEPT = 16;

export interface ViewSpec {
  readonly viewId: ViewId;
  readonly metalogReplicas: number;
  readonly userlogReplicas: number;
  readonly indexReplicas: number;
  readonly physicalLogs: number;
  readonly sequencers: readonly NodeId[];
  readonly engines: readonly NodeId[];
  readonly storages: readonly NodeId[];
  /** The incarnation of each member, parallel to the lists of ids. */
  readonly births: {
    readonly sequencers: readonly Incarnation[];
    readonly engines: readonly Incarnation[];
    readonly storages: readonly Incarnation[];
  };
  readonly hashSeed: number;
  /** The ids of the primaries. A LogBook's hash selects one token, and thereby its physical log. */
  readonly hashTokens: readonly NodeId[];
}

export interface View extends ViewSpec {
  /** The logspace of each physical log, in the order of the sequencer list. */
  readonly logspaces: readonly LogspaceId[];
  /**
   * For each position in the engine list, the storage nodes of that engine's shard. All physical logs use the
   * same sets.
   */
  readonly storageSets: readonly (readonly NodeId[])[];
  /**
   * For each position in the storage list, the shards that the node stores, as ascending positions in the
   * engine list.
   */
  readonly sourceEngines: readonly (readonly number[])[];
  /** For each position in the sequencer list, the index replicas of that sequencer's physical log. */
  readonly indexSets: readonly (readonly NodeId[])[];
  readonly enginePositions: ReadonlyMap<NodeId, number>;
  readonly storagePositions: ReadonlyMap<NodeId, number>;
  readonly sequencerPositions: ReadonlyMap<NodeId, number>;
}

/** Derives a view's storage sets, index sets and lookup tables from its member lists. */
export function createView(spec: ViewSpec, mutation = 0): View {
  const { sequencers, engines, storages, userlogReplicas, indexReplicas } = spec;
  const storageSets = engines.map((_, position) =>
    sliceWrapping(storages, position * userlogReplicas, userlogReplicas),
  );
  const storagePositions = positionsOf(storages);
  const sourceEngines: number[][] = storages.map(() => []);
  storageSets.forEach((set, engine) => {
    for (const storage of set) sourceEngines[storagePositions.get(storage)!]!.push(engine);
  });
  let indexEngines = engines;
  if (mutation === Mutation.indexPlanByStorages) indexEngines = engines.slice(0, storages.length);
  return {
    ...spec,
    logspaces: sequencers.slice(0, spec.physicalLogs).map((sequencer) => logspaceId(spec.viewId, sequencer)),
    storageSets,
    sourceEngines,
    indexSets: sequencers.map((_, position) =>
      sliceWrapping(indexEngines, position * indexReplicas, indexReplicas),
    ),
    enginePositions: positionsOf(engines),
    storagePositions,
    sequencerPositions: positionsOf(sequencers),
  };
}

/**
 * Returns the backups of the sequencer at `position`: the sequencers that follow it in the list, wrapping
 * around.
 */
export function backupsOf(view: View, position: number): NodeId[] {
  return sliceWrapping(view.sequencers, position + 1, view.metalogReplicas - 1);
}

/** Returns the physical log that holds a LogBook in this view. */
export function logspaceOfLogBook(view: View, logBook: LogBookId): LogspaceId {
  const token = view.hashTokens[hashLogBook(logBook, view.hashSeed) % view.hashTokens.length]!;
  return logspaceId(view.viewId, token);
}

export type MemberRole = "sequencers" | "engines" | "storages";

/**
 * Whether this incarnation of a node is a member of the view. A restarted node is not, because it has lost
 * its state.
 */
export function isMember(
  view: View,
  role: MemberRole,
  node: NodeId,
  birth: Incarnation | undefined,
): boolean {
  const positions = {
    sequencers: view.sequencerPositions,
    engines: view.enginePositions,
    storages: view.storagePositions,
  }[role];
  const position = positions.get(node);
  return position !== undefined && view.births[role][position] === birth;
}

function sliceWrapping(nodes: readonly NodeId[], from: number, count: number): NodeId[] {
  return tabulate(count, (k) => nodes[(from + k) % nodes.length]!);
}

function positionsOf(nodes: readonly NodeId[]): Map<NodeId, number> {
  return new Map(nodes.map((node, position) => [node, position]));
}
