/**
 * Boki's log as a part of another system: ZooKeeper, the controller, sequencers, storage nodes and engines,
 * with the hosts, threads, links and costs that they have in cluster.ts. There is no gateway. The other
 * system supplies the function workers.
 */

import type { Address, CostModel, Tagged } from "../../../sim/machine.ts";
import { SharedLists } from "../../../sim/structures/int-list.ts";
import { processorsOf } from "../../system/constants/hardware.ts";
import type { Deployment } from "../../system/definition.ts";
import type { ZooKeeperState } from "../control/zookeeper.ts";
import { engine } from "../engine/engine.ts";
import { type BokiConfig, CLUSTER_DEFAULTS, NETWORK_DEFAULTS } from "../protocol/config.ts";
import { defectsOf } from "../protocol/defects.ts";
import type { BokiMessage } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import { driftOf } from "../protocol/node-clock.ts";
import { COSTS, engineCosts, workerCosts } from "./costs.ts";
import {
  addControl,
  addSequencers,
  addStorages,
  engineConfig,
  type LogCluster,
  type LogPlan,
  numbered,
  serverThreads,
} from "./log-nodes.ts";
import { createLogRouting, ROLE_WORKER } from "./network.ts";
import { sequencersIn } from "./role-selectors.ts";

export interface EmbeddedEngine {
  readonly address: Address;
  /** The caller adds the engine's workers to this list before the run starts. */
  readonly workers: Address[];
}

const DYNAMIC_ROLES = { primary: "primary", leader: "primary", backup: "backups" } as const;

/** Adds the log's nodes. Processes with the role `workerRole` reach their engine through a pipe. */
export function addEmbeddedLog(
  { lowLevel: deployment, addDynamicRole }: Pick<Deployment<unknown>, "lowLevel" | "addDynamicRole">,
  cluster: LogCluster,
  boki: BokiConfig,
  workerRole: string,
): EmbeddedEngine[] {
  const { seed, free, latency } = deployment;
  const roles = new Set<string>();
  const plan: LogPlan = {
    cluster,
    boki,
    costs: COSTS,
    mutation: Mutation.none,
    defects: defectsOf([]),
    reconfigurations: [],
    add(role, options) {
      roles.add(role);
      return deployment.addProcess({ ...options, role });
    },
    host: (name, hasDisk = false) => deployment.addHost(name, hasDisk, processorsOf(CLUSTER_DEFAULTS)),
    drift: (name) => (free ? 0 : driftOf(seed, name)),
  };
  const routing = createLogRouting(boki, { ...NETWORK_DEFAULTS, latency });
  deployment.route((sender, receiver, sameHost) => {
    if (roles.has(sender) && roles.has(receiver)) return routing(sender, receiver, sameHost);
    const isPipe = sameHost && (sender === workerRole || receiver === workerRole);
    return isPipe ? routing(ROLE_WORKER, ROLE_WORKER, true) : undefined;
  });

  const zooKeeper = addControl(plan, plan.host("control"));
  deployment.markFaultTolerant(zooKeeper);
  const sequencers = addSequencers(plan, zooKeeper);
  for (const [role, part] of Object.entries(DYNAMIC_ROLES)) {
    addDynamicRole(role, (stateOf) =>
      sequencersIn(part, 1, stateOf(zooKeeper) as ZooKeeperState | undefined, sequencers),
    );
  }
  addStorages(plan, zooKeeper);
  const sharedLists = new SharedLists();
  return numbered(cluster.engines + cluster.spareEngines).map((id) => {
    const workers: Address[] = [];
    const address = plan.add("engine", {
      name: `engine-${id}`,
      machine: engine,
      config: engineConfig(plan, zooKeeper, id, workers, sharedLists),
      host: plan.host(`engine-${id}`),
      costs: engineCosts(COSTS),
      pools: serverThreads(boki.engineThreads, "zookeeper"),
      handOffNanos: COSTS.handOff,
    });
    return { address, workers };
  });
}

const PIPE_MESSAGES: ReadonlySet<string> = new Set<BokiMessage["kind"]>([
  "workerStarted",
  "engineStarted",
  "dispatch",
  "call",
  "complete",
  "append",
  "read",
  "trim",
  "opResult",
]);

/**
 * Returns a worker's costs: those of Boki's worker library for messages on its pipe, and `others` for the
 * rest.
 */
export function embeddedWorkerCosts(others: CostModel): CostModel {
  const pipe = workerCosts(COSTS) as CostModel;
  const modelOf = ({ kind }: Tagged): CostModel => (PIPE_MESSAGES.has(kind) ? pipe : others);
  return {
    ...others,
    receiveNanos: (message) => modelOf(message).receiveNanos(message),
    sendNanos: (message) => modelOf(message).sendNanos(message),
    sizeBytes: (message) => modelOf(message).sizeBytes(message),
  };
}
