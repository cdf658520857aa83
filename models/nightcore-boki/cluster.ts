/**
 * Builds a deployment of Nightcore with Boki's shared log (docs/models/nightcore-boki.md). It extends the
 * Nightcore deployment: each engine process also contains a Boki engine, and each sequencer and storage node
 * gets a dedicated host. ZooKeeper and the controller run on the gateway's host.
 */

import type { Address } from "../../sim/machine.ts";
import { SharedLists } from "../../sim/structures/int-list.ts";
import type { RoleOptions } from "../applications/builder.ts";
import type { Routing } from "../applications/network.ts";
import { retrySleepsOf } from "../boki/client/log-client.ts";
import type { Reconfiguration } from "../boki/control/operator.ts";
import { firstCutDelayFor, START_UP_NANOS as LOG_START_UP_NANOS } from "../boki/deployment/cluster.ts";
import {
  COSTS,
  type Costs,
  engineCosts as logEngineCosts,
  gatewayCosts as logGatewayCosts,
  workerCosts as logWorkerCosts,
} from "../boki/deployment/costs.ts";
import {
  addControl,
  addSequencers,
  addStorages,
  engineConfig,
  type LogPlan,
  serverThreads,
} from "../boki/deployment/log-nodes.ts";
import { createLogRouting } from "../boki/deployment/network.ts";
import { AUX_BYTES_MAX, type BokiConfig, type ClusterConfig } from "../boki/protocol/config.ts";
import { type DefectId, defectsOf } from "../boki/protocol/defects.ts";
import { driftOf } from "../boki/protocol/node-clock.ts";
import {
  createNightcore,
  type LogExtension,
  type NightcoreDeployment,
  type NightcoreDeploymentConfig,
} from "../nightcore/deployment/cluster.ts";
import { startUpOf } from "../nightcore/deployment/start-up.ts";
import type { EngineConfig as RuntimeEngineConfig } from "../nightcore/engine/state.ts";
import type { GatewayConfig } from "../nightcore/gateway/gateway.ts";
import type { WorkerConfig } from "../nightcore/worker/state.ts";
import type { DiskConfig } from "../system/constants/hardware.ts";
import { processorsOf } from "../system/constants/hardware.ts";
import { joinedCosts, workerCosts } from "./costs.ts";
import { type CombinedEngineConfig, combinedEngine } from "./engine.ts";
import { type CombinedGatewayConfig, combinedGateway } from "./gateway.ts";

/**
 * Returns how long the runtime and the log take to start. Scenario time, warm-up and load begin afterwards.
 */
export const combinedStartUpOf: typeof startUpOf = (config) =>
  Math.max(LOG_START_UP_NANOS, startUpOf(config));

export interface NightcoreBokiConfig extends Omit<NightcoreDeploymentConfig, "sharedLog"> {
  readonly boki: BokiConfig;
  /**
   * The log's sequencers and storage nodes. Its engines are not configured here: each worker node has one.
   */
  readonly logCluster: Pick<
    ClusterConfig,
    "storages" | "sequencers" | "spareStorages" | "spareSequencers" | "coresPerHost"
  >;
  /** The disk of each storage node. */
  readonly disk: DiskConfig;
  readonly zookeeperDelay: Parameters<typeof createLogRouting>[1]["zookeeperDelay"];
  /** The enabled defects of the released log. Default: none. */
  readonly defects?: readonly DefectId[];
  /** The reconfigurations that the operator requests, timed from the end of start-up. */
  readonly reconfigurations?: readonly Reconfiguration[];
}

export interface NightcoreBokiDeployment extends NightcoreDeployment {
  readonly zooKeeper: Address;
  readonly engines: readonly Address[];
  readonly storages: readonly Address[];
  readonly sequencers: readonly Address[];
}

/** Mutations apply only to the runtime, so the log gets none. */
const NO_MUTATION = 0;

/** The roles that belong only to the log. */
const LOG_ROLES: ReadonlySet<string> = new Set([
  "zookeeper",
  "controller",
  "operator",
  "sequencer",
  "storage",
]);

export function createNightcoreBoki(config: NightcoreBokiConfig): NightcoreBokiDeployment {
  const { boki, logCluster, network, zookeeperDelay } = config;
  const { storages, sequencers, spareStorages, spareSequencers } = logCluster;
  const costs: Costs = { ...COSTS, ...(config.costs as Partial<Costs>) };
  const defects = defectsOf(config.defects ?? []);
  const ofLog = createLogRouting(boki, { ...network, zookeeperDelay });
  const ofLogWorker = logWorkerCosts(costs);
  const startUpNanos = config.startUpNanos ?? combinedStartUpOf(config);
  const sharedLists = new SharedLists();
  let zooKeeper: Address = -1;
  let storageAddresses: readonly Address[] = [];
  let sequencerAddresses: readonly Address[] = [];
  const sharedLog: LogExtension = {
    startUpNanos,
    routing:
      (ofRuntime: Routing): Routing =>
      (from, to) => {
        const isOfLog =
          LOG_ROLES.has(from.role) ||
          LOG_ROLES.has(to.role) ||
          (from.role === "engine" && to.role === "engine");
        return isOfLog ? ofLog(from.role, to.role, from.host === to.host) : ofRuntime(from, to);
      },
    addNodes({ simulation, add }, front) {
      const plan: LogPlan = {
        cluster: {
          storages,
          sequencers,
          spareStorages,
          spareSequencers,
          engines: config.cluster.nodes,
          spareEngines: 0,
        },
        boki,
        costs,
        mutation: NO_MUTATION,
        defects,
        reconfigurations: (config.reconfigurations ?? []).map((each) => ({
          ...each,
          atNanos: startUpNanos + each.atNanos,
        })),
        ...firstCutDelayFor(startUpNanos),
        add: (role, { host, ...options }) => add(role, host!, options),
        host: (name, disk = false) =>
          simulation.addHost({
            name,
            cores: logCluster.coresPerHost,
            ...processorsOf(config.cluster),
            bitsPerSecond: config.free === true ? 0 : network.bitsPerSecond,
            ...(disk ? { disk: config.disk } : {}),
          }),
        drift: (name) => (config.free === true ? 0 : driftOf(config.seed, name)),
      };
      zooKeeper = addControl(plan, front);
      sequencerAddresses = addSequencers(plan, zooKeeper);
      storageAddresses = addStorages(plan, zooKeeper);
    },
    engine: (node, ofRuntime): RoleOptions => ({
      ...ofRuntime,
      machine: combinedEngine,
      config: {
        runtime: ofRuntime.config as RuntimeEngineConfig,
        log: engineConfig({ boki, mutation: NO_MUTATION, defects }, zooKeeper, node, [], sharedLists),
        logBook: config.application.logBook,
      } satisfies CombinedEngineConfig,
      costs: joinedCosts(ofRuntime.costs!, logEngineCosts(costs)),
      pools: serverThreads(config.nightcore.engineThreads, "zookeeper"),
    }),
    gateway: (ofRuntime): RoleOptions =>
      config.nightcore.membership === "connections"
        ? ofRuntime
        : {
            ...ofRuntime,
            machine: combinedGateway,
            config: {
              runtime: ofRuntime.config as GatewayConfig,
              zooKeeper,
              sessionTimeoutNanos: boki.zookeeperSessionTimeoutNanos,
              defects,
            } satisfies CombinedGatewayConfig,
            costs: joinedCosts(ofRuntime.costs!, logGatewayCosts(costs)),
            pools: [...ofRuntime.pools!, { name: "zookeeper", threads: 1 }],
          },
    worker: (ofRuntime) => ({
      ...ofRuntime,
      config: {
        ...(ofRuntime.config as WorkerConfig),
        log: {
          appendBytesMax: boki.appendBytesMax,
          auxBytesMax: AUX_BYTES_MAX,
          operationTimeoutNanos: boki.operationTimeoutNanos,
          retrySleeps: retrySleepsOf(boki),
        },
      } satisfies WorkerConfig,
      costs: workerCosts(ofRuntime.costs!, ofLogWorker),
    }),
  };
  const deployment = createNightcore({ ...config, sharedLog });
  return {
    ...deployment,
    zooKeeper,
    engines: deployment.nodes.map(({ engine }) => engine),
    storages: storageAddresses,
    sequencers: sequencerAddresses,
  };
}
