/**
 * The parts of a deployment that are the log's own, whoever runs the functions: ZooKeeper, the controller and the operator,
 * sequencers and storage nodes, and how an engine is told of them (docs/models/boki.md, "The deployment").
 */

import { THREADS_MAX } from "../../../sim/events/events.ts";
import type { Address } from "../../../sim/machine.ts";
import type { Pool, ProcessOptions } from "../../../sim/processes/process.ts";
import type { Host } from "../../../sim/simulation.ts";
import type { SharedLists } from "../../../sim/structures/int-list.ts";
import { controller } from "../control/controller.ts";
import { operator, type Reconfiguration } from "../control/operator.ts";
import { zooKeeper } from "../control/zookeeper.ts";
import type { EngineConfig } from "../engine/state.ts";
import type { BokiConfig, ClusterConfig } from "../protocol/config.ts";
import type { Defects } from "../protocol/defects.ts";
import type { NodeConfig } from "../protocol/messages.ts";
import { byClock } from "../protocol/node-clock.ts";
import { sequencer } from "../sequencer/sequencer.ts";
import { storage } from "../storage/storage.ts";
import { type Costs, sequencerCosts, storageCosts } from "./costs.ts";
import { ROLE_ZOOKEEPER } from "./network.ts";

/** How many nodes there are. */
export type LogCluster = Pick<
  ClusterConfig,
  "engines" | "storages" | "sequencers" | "spareEngines" | "spareStorages" | "spareSequencers"
>;

export interface LogPlan {
  readonly cluster: LogCluster;
  readonly boki: BokiConfig;
  readonly costs: Costs;
  readonly mutation: number;
  readonly defects: Defects;
  readonly reconfigurations: readonly Reconfiguration[];
  add(role: string, options: Omit<ProcessOptions, "role" | "wakeLatency" | "cpuJitter">): Address;
  /** A machine of its own. */
  host(name: string, disk?: boolean): Host;
  /** How much too slow the clock of a machine is, in millionths (node-clock.ts). */
  drift(name: string): number;
}

/** Adds ZooKeeper and those who decide: all on one machine, as published. ZooKeeper's address. */
export function addControl(plan: LogPlan, host: Host): Address {
  const { cluster, boki, mutation, defects, reconfigurations, add } = plan;
  const { metalogReplicas, userlogReplicas, indexReplicas, physicalLogs, hashTokens } = boki;
  const sessionTimeoutNanos = boki.zookeeperSessionTimeoutNanos;
  const zooKeeperAddress = add(ROLE_ZOOKEEPER, {
    name: "zookeeper",
    machine: zooKeeper,
    config: { sessionTimeoutNanos },
    host,
  });
  add("controller", {
    name: "controller",
    machine: controller,
    config: {
      zooKeeper: zooKeeperAddress,
      sessionTimeoutNanos,
      metalogReplicas,
      userlogReplicas,
      indexReplicas,
      physicalLogs,
      hashTokens,
      engines: cluster.engines,
      storages: cluster.storages,
      sequencers: cluster.sequencers,
      mutation,
      defects,
    },
    host,
  });
  add("operator", {
    name: "operator",
    machine: operator,
    config: {
      zooKeeper: zooKeeperAddress,
      sessionTimeoutNanos,
      reconfigurations,
      engines: cluster.engines + cluster.spareEngines,
      storages: cluster.storages + cluster.spareStorages,
      sequencers: cluster.sequencers + cluster.spareSequencers,
    },
    host,
  });
  return zooKeeperAddress;
}

/** What every node of the log is told, by its number within its role. */
export function nodeConfig(
  { boki, mutation, defects }: Pick<LogPlan, "boki" | "mutation" | "defects">,
  zooKeeperAddress: Address,
  id: number,
): NodeConfig {
  return {
    id,
    zooKeeper: zooKeeperAddress,
    sessionTimeoutNanos: boki.zookeeperSessionTimeoutNanos,
    repairIntervalNanos: boki.repairIntervalNanos,
    mutation,
    defects,
  };
}

export function addSequencers(plan: LogPlan, zooKeeperAddress: Address): Address[] {
  const { cluster, boki, costs, add, host, drift } = plan;
  return numbered(cluster.sequencers + cluster.spareSequencers).map((id) =>
    add("sequencer", {
      name: `sequencer-${id}`,
      machine: sequencer,
      config: {
        ...nodeConfig(plan, zooKeeperAddress, id),
        globalCutNanos: byClock(drift(`sequencer-${id}`), boki.globalCutNanos),
        sealTailEntries: boki.sealTailEntries,
        threads: boki.sequencerThreads,
      },
      host: host(`sequencer-${id}`),
      costs: sequencerCosts(costs),
      pools: serverThreads(boki.sequencerThreads, "zookeeper"),
      handOffNanos: costs.handOff,
    }),
  );
}

export function addStorages(plan: LogPlan, zooKeeperAddress: Address): Address[] {
  const { cluster, boki, costs, add, host, drift } = plan;
  const costModel = storageCosts(costs, Math.min(1, boki.userlogReplicas / cluster.storages));
  return numbered(cluster.storages + cluster.spareStorages).map((id) =>
    add("storage", {
      name: `storage-${id}`,
      machine: storage,
      config: {
        ...nodeConfig(plan, zooKeeperAddress, id),
        localCutNanos: byClock(drift(`storage-${id}`), boki.localCutNanos),
        flushIntervalNanos: byClock(drift(`storage-${id}`), boki.flushIntervalNanos),
        maxLiveRecords: boki.maxLiveRecords,
        auxCacheBytes: boki.storageAuxCacheBytes,
        cacheEntriesMax: boki.cacheEntriesMax,
        databaseCacheBytes: boki.databaseCacheBytes,
        // A machine has one, which the logs of a view share.
        pageCacheBytes: boki.pageCacheBytes / boki.physicalLogs,
        resultBytesMax: boki.appendBytesMax,
        journal: boki.journal,
        unflushedRecordsMax: boki.unflushedRecordsMax,
        unflushedRecordsTarget: boki.unflushedRecordsTarget,
      },
      host: host(`storage-${id}`, true),
      costs: costModel,
      pools: serverThreads(boki.storageThreads, "zookeeper", "flush"),
      handOffNanos: costs.handOff,
    }),
  );
}

export function engineConfig(
  plan: Pick<LogPlan, "boki" | "mutation" | "defects">,
  zooKeeperAddress: Address,
  id: number,
  workers: readonly Address[],
  sharedLists: SharedLists,
): EngineConfig {
  const { boki } = plan;
  return {
    ...nodeConfig(plan, zooKeeperAddress, id),
    workers,
    cache: boki.engineCache,
    cacheBytes: boki.engineCacheBytes,
    cacheEntriesMax: boki.cacheEntriesMax,
    propagateAuxData: boki.propagateAuxData,
    blockingReadLimitNanos: boki.blockingReadLimitNanos,
    remoteIndexShare: boki.remoteIndexShare,
    resultBytesMax: boki.appendBytesMax,
    readRetryNanos: boki.readRetryNanos,
    operationTimeoutNanos: boki.operationTimeoutNanos,
    sharedLists,
  };
}

/** So many that they hardly ever have two messages at a time: the kernel starts as many workers as there are reads. */
const READERS = 16;

/** I/O threads, a thread each for what else a node does, and the workers of the kernel that read for the first (costs.ts). */
export function serverThreads(threads: number, ...more: string[]): readonly Pool[] {
  const own = [{ name: "io", threads }, ...more.map((name) => ({ name, threads: 1 }))];
  const readers = Math.min(READERS, THREADS_MAX - threads - more.length);
  return readers > 0 ? [...own, { name: "kernel", threads: readers, reads: true }] : own;
}

/** Node ids count from 1, as deployed. */
export function numbered(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i + 1);
}
