/** Nodes, views, records and cuts for tests of single roles. */

import {
  type CutEntry,
  cutEntry,
  type ShardVector,
  vectorOfZeros,
  vectorPlus,
} from "../../../models/boki/metalog/entry.ts";
import { join, type NodeId } from "../../../models/boki/protocol/identifiers.ts";
import type { Incarnation } from "../../../models/boki/protocol/incarnations.ts";
import { type Incarnations, withIncarnation } from "../../../models/boki/protocol/incarnations.ts";
import type {
  BokiMessage,
  Directory,
  LogRecord,
  ZooKeeperEvent,
} from "../../../models/boki/protocol/messages.ts";
import { createView, type View, type ViewSpec } from "../../../models/boki/protocol/view.ts";
import type { Address } from "../../../sim/machine.ts";

export const ZOOKEEPER: Address = 0;

export function sequencerAt(id: NodeId): Address {
  return 100 + id;
}
export function storageAt(id: NodeId): Address {
  return 200 + id;
}
export function engineAt(id: NodeId): Address {
  return 300 + id;
}

/** The incarnation of every test node, which is derived from its address. */
export function incarnationFor(address: Address): Incarnation {
  return 1_000 + address;
}

export function ids(count: number): NodeId[] {
  return Array.from({ length: count }, (_, i) => i + 1);
}

/**
 * Returns a view with three nodes of each role (ids from 1), one physical log and three replicas, with the
 * given overrides.
 */
export function viewSpec(changes: Partial<ViewSpec> = {}): ViewSpec {
  const { sequencers = ids(3), engines = ids(3), storages = ids(3) } = changes;
  return {
    viewId: 0,
    metalogReplicas: 3,
    userlogReplicas: 3,
    indexReplicas: 3,
    physicalLogs: 1,
    sequencers,
    engines,
    storages,
    births: {
      sequencers: sequencers.map((id) => incarnationFor(sequencerAt(id))),
      engines: engines.map((id) => incarnationFor(engineAt(id))),
      storages: storages.map((id) => incarnationFor(storageAt(id))),
    },
    hashSeed: 1,
    hashTokens: sequencers.slice(0, changes.physicalLogs ?? 1),
    ...changes,
  };
}

export function viewWith(changes: Partial<ViewSpec> = {}): View {
  return createView(viewSpec(changes));
}

/** Returns a directory with all nodes of a view. */
export function directoryOf({ sequencers, storages, engines }: ViewSpec, version = 1): Directory {
  let births: Incarnations = [];
  const table = (nodes: readonly NodeId[], at: (id: NodeId) => Address) => {
    const addresses: (Address | undefined)[] = [];
    for (const id of nodes) {
      addresses[id] = at(id);
      births = withIncarnation(births, at(id), incarnationFor(at(id)));
    }
    return addresses;
  };
  return {
    version,
    gateway: [],
    engine: table(engines, engineAt),
    sequencer: table(sequencers, sequencerAt),
    storage: table(storages, storageAt),
    births,
  };
}

/** Builds the ZooKeeper message that delivers `events`, starting at log position `from`. */
export function zooKeeperEvents(
  to: Address,
  events: readonly ZooKeeperEvent[],
  from = 0,
): Extract<BokiMessage, { kind: "zkEvents" }> {
  const logged = events.filter(({ topic }) => topic !== "node").length;
  // Every process under test boots at 0.
  return { kind: "zkEvents", boot: 0, birth: incarnationFor(to), from, upTo: from + logged, events };
}

/** Returns the record with an engine's n-th localid. Its payload id is derived from the localid. */
export function recordOf(engine: NodeId, counter: number, changes: Partial<LogRecord> = {}): LogRecord {
  const localid = join(engine, counter);
  return { localid, logBook: 1, tags: [], dataBytes: 100, data: localid, ...changes };
}

/** Returns one cut per row. A row gives the number of records in each shard. */
export function cutsOf(logspace: number, rows: readonly (readonly number[])[]): CutEntry[] {
  const shardCount = rows[0]?.length ?? 0;
  let starts: ShardVector = vectorOfZeros(shardCount);
  let seqnum = 0;
  return rows.map((row, position) => {
    const shards = row.flatMap((delta, shard) => (delta > 0 ? [shard] : []));
    const deltas = shards.map((shard) => row[shard]!);
    const entry = cutEntry(logspace, position, seqnum, starts, shards, deltas, shardCount);
    starts = vectorPlus(starts, shards, deltas);
    seqnum += entry.total;
    return entry;
  });
}
