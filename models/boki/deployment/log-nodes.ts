/**
 * Adds the log's own nodes to a deployment, independent of the function runtime: ZooKeeper, the controller,
 * the operator, sequencers and storage nodes. Also builds the engines' configuration (docs/models/boki.md,
 * "The deployment").
 */

import { THREADS_MAX } from "../../../sim/events/events.ts";
import type { Address } from "../../../sim/machine.ts";
import type { Pool, ProcessOptions } from "../../../sim/processes/process.ts";
import type { Host } from "../../../sim/simulation.ts";
import type { SharedLists } from "../../../sim/structures/int-list.ts";
import { tabulate } from "../../../sim/structures/short-arrays.ts";
import type { Nanos } from "../../../sim/units.ts";
import { deployedDesign } from "../../system/design/designs.ts";
import { controller } from "../control/controller.ts";
import { operator, type Reconfiguration } from "../control/operator.ts";
import { zooKeeper } from "../control/zookeeper.ts";
import type { EngineConfig } from "../engine/state.ts";
import type { BokiConfig, ClusterConfig } from "../protocol/config.ts";
import type { Defects } from "../protocol/defects.ts";
import type { NodeConfig } from "../protocol/messages.ts";
import { byClock } from "../protocol/node-clock.ts";
import type { Thresholds } from "../protocol/thresholds.ts";
import type { CutDelays } from "../protocol/timer-start.ts";
import { sequencer } from "../sequencer/sequencer.ts";
import { storage } from "../storage/storage.ts";
import { type Costs, sequencerCosts, storageCosts } from "./costs.ts";
import { ROLE_ZOOKEEPER } from "./network.ts";

/** The number of nodes of each role. */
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
  readonly thresholds?: Thresholds | undefined;
  /** Overrides the time from the first boot until the cut timers start. */
  readonly firstCutDelayNanos?: Nanos;
  add(role: string, options: Omit<ProcessOptions, "role" | "wakeLatency" | "cpuJitter">): Address;
  /** Adds a dedicated host. */
  host(name: string, disk?: boolean): Host;
  /** Returns how slow a node's clock runs, in parts per million (protocol/node-clock.ts). */
  drift(name: string): number;
}

/**
 * Adds ZooKeeper, the controller and the operator on one host, as in the paper's deployment. Returns
 * ZooKeeper's address.
 */
export function addControl(plan: LogPlan, host: Host): Address {
  const { cluster, boki, mutation, defects, reconfigurations, add } = plan;
  const { metalogReplicas, userlogReplicas, indexReplicas, physicalLogs, hashTokens } = boki;
  const sessionTimeoutNanos = boki.zookeeperSessionTimeoutNanos;
  const zooKeeperAddress = add(ROLE_ZOOKEEPER, {
    name: "zookeeper",
    machine: zooKeeper,
    config: { sessionTimeoutNanos, hasConnections: defects.abortsWithoutZooKeeper },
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
      offlineBackups: boki.offlineBackups,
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

type NodePlan = Pick<LogPlan, "boki" | "mutation" | "defects" | "thresholds">;

/** Returns the configuration that all nodes have in common. `id` is the node's number within its role. */
export function nodeConfig(
  { boki, mutation, defects, thresholds }: NodePlan,
  zooKeeperAddress: Address,
  id: number,
): NodeConfig {
  return {
    id,
    zooKeeper: zooKeeperAddress,
    sessionTimeoutNanos: boki.zookeeperSessionTimeoutNanos,
    repairIntervalNanos: boki.repairIntervalNanos,
    retransmitBackoffMax: boki.retransmitBackoffMax,
    mutation,
    defects,
    ...(thresholds && { thresholds }),
    ...deployedDesign(),
  };
}

const cutDelaysOf = ({ boki, firstCutDelayNanos }: LogPlan): CutDelays => ({
  ...(firstCutDelayNanos !== undefined && { firstCutDelayNanos }),
  restartCutDelayNanos: boki.restartCutDelayNanos,
});

export function addSequencers(plan: LogPlan, zooKeeperAddress: Address): Address[] {
  const { cluster, boki, costs, add, host, drift } = plan;
  return numbered(cluster.sequencers + cluster.spareSequencers).map((id) =>
    add("sequencer", {
      name: `sequencer-${id}`,
      machine: sequencer,
      config: {
        ...nodeConfig(plan, zooKeeperAddress, id),
        globalCutNanos: byClock(drift(`sequencer-${id}`), boki.globalCutNanos),
        ...cutDelaysOf(plan),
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
        ...cutDelaysOf(plan),
        syncAtViewEnd: boki.syncAtViewEnd,
        maxLiveRecords: boki.maxLiveRecords,
        auxCacheBytes: boki.storageAuxCacheBytes,
        cacheEntriesMax: boki.cacheEntriesMax,
        databaseCacheBytes: boki.databaseCacheBytes,
        // The physical logs of a view share the host's page cache equally.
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
  plan: NodePlan,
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
    dropsAuxData: boki.auxData === false,
    propagateAuxData: boki.propagateAuxData,
    blockingReadLimitNanos: boki.blockingReadLimitNanos,
    remoteIndexShare: boki.remoteIndexShare,
    resultBytesMax: boki.appendBytesMax,
    indexRebuild: boki.indexRebuild,
    readRetryNanos: boki.readRetryNanos,
    operationTimeoutNanos: boki.operationTimeoutNanos,
    sharedLists,
  };
}

/**
 * The number of Linux kernel threads that read messages. Linux starts one for each pending read, so this
 * number is large enough that reads rarely queue.
 */
const READERS = 16;

/**
 * Returns a server's thread pools: the I/O threads, one thread for each name in `more`, and the kernel
 * threads that read for the I/O threads (costs.ts).
 */
export function serverThreads(threads: number, ...more: string[]): readonly Pool[] {
  const own = [{ name: "io", threads }, ...more.map((name) => ({ name, threads: 1 }))];
  const readers = Math.min(READERS, THREADS_MAX - threads - more.length);
  return readers > 0 ? [...own, { name: "kernel", threads: readers, reads: true }] : own;
}

/** Returns the node ids 1 to `count`. Ids start at 1, as in the paper's deployment. */
export function numbered(count: number): number[] {
  return tabulate(count, (i) => i + 1);
}
