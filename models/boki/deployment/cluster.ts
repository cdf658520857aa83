/**
 * Builds a Boki deployment on the simulation kernel: hosts, processes, links and costs (docs/models/boki.md,
 * "The deployment").
 *
 * Each engine, storage node, sequencer and client has a dedicated host. The gateway, ZooKeeper and the
 * controller share one host, as in the paper's deployment. Function workers run on their engine's host and
 * share its cores.
 */

import type { Address, Observed, Programs } from "../../../sim/machine.ts";
import { type Host, Simulation } from "../../../sim/simulation.ts";
import { SharedLists } from "../../../sim/structures/int-list.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { DiskConfig } from "../../system/constants/hardware.ts";
import { processorsOf } from "../../system/constants/hardware.ts";
import { gateway } from "../client/gateway.ts";
import type { LogProgram } from "../client/log-api.ts";
import { retrySleepsOf } from "../client/log-client.ts";
import { worker } from "../client/worker.ts";
import type { Reconfiguration } from "../control/operator.ts";
import { engine } from "../engine/engine.ts";
import {
  AUX_BYTES_MAX,
  type BokiConfig,
  type ClusterConfig,
  type NetworkConfig,
} from "../protocol/config.ts";
import { type DefectId, defectsOf } from "../protocol/defects.ts";
import { driftOf } from "../protocol/node-clock.ts";
import type { Thresholds } from "../protocol/thresholds.ts";
import { FIRST_BOOT_DELAY_NANOS } from "../protocol/timer-start.ts";
import { client } from "../workload/client.ts";
import type { WorkloadConfig } from "../workload/config.ts";
import { createPrograms, PROGRAM_LOOP, PROGRAM_ONCE } from "../workload/programs.ts";
import { COSTS, type Costs, clientCosts, engineCosts, gatewayCosts, workerCosts } from "./costs.ts";
import {
  addControl,
  addSequencers,
  addStorages,
  engineConfig,
  type LogPlan,
  nodeConfig,
  numbered,
  serverThreads,
} from "./log-nodes.ts";
import { createLogRouting, ROLE_WORKER } from "./network.ts";

/**
 * The time that a cluster needs to start. Cut timers first fire within one interval after 1 s. The warm-up,
 * the workloads and all reported times begin when the start-up ends.
 */
export const START_UP_NANOS: Nanos = FIRST_BOOT_DELAY_NANOS + 200 * MILLISECOND;

export interface DeploymentConfig {
  readonly seed: number | string;
  readonly mode: "fast" | "checked";
  readonly cluster: ClusterConfig;
  readonly boki: BokiConfig;
  readonly network: NetworkConfig;
  readonly disk: DiskConfig;
  /** Overrides of `COSTS` by name, in nanoseconds. */
  readonly costs: Readonly<Partial<Record<string, number>>>;
  readonly workloads: readonly WorkloadConfig[];
  /** Programs that the workers can run in addition to the workloads' programs. */
  readonly programs?: Readonly<Record<string, LogProgram<never>>>;
  readonly mutation: number;
  /** The defects of the released code to enable. The default is none. */
  readonly defects?: readonly DefectId[];
  /** The operator's reconfigurations. Their times count from the end of the start-up. */
  readonly reconfigurations?: readonly Reconfiguration[];
  readonly thresholds?: Thresholds | undefined;
  /** Default: `START_UP_NANOS`. A shorter start-up also starts the cut timers that much earlier. */
  readonly startUpNanos?: Nanos;
  /** Disables CPU costs, queueing and clock drift, so that only links and timers cause delay. */
  readonly free?: boolean;
  readonly history?: boolean;
  /** Processes simultaneous events in a random order that depends on the seed. */
  readonly shuffleTies?: boolean;
  /** The run throws an error if it exceeds this many events. */
  readonly eventsMax?: number;
  /** Records the time and latency of every completed operation. */
  readonly completions?: boolean;
  readonly warmupNanos?: Nanos;
  readonly seriesIntervalNanos?: Nanos;
  readonly observer?: (at: Address, observation: Observed, nowNanos: Nanos) => void;
}

export interface Deployment {
  readonly simulation: Simulation;
  readonly zooKeeper: Address;
  readonly gateway: Address;
  readonly engines: readonly Address[];
  readonly storages: readonly Address[];
  readonly sequencers: readonly Address[];
  readonly workers: readonly (readonly Address[])[];
  readonly clients: readonly Address[];
}

const ROLE_CLIENT = "client";

export function createDeployment(config: DeploymentConfig): Deployment {
  return createDeployments(config, [""])[0]!;
}

/**
 * Builds one independent deployment for each prefix, all in one simulation. Each has the same configuration
 * and workloads. The prefix is prepended to the names of the deployment's hosts, processes and random
 * streams.
 */
export function createDeployments(config: DeploymentConfig, prefixes: readonly string[]): Deployment[] {
  const { cluster, boki, network, mutation, startUpNanos = START_UP_NANOS } = config;
  const routing = createLogRouting(boki, network);
  const roles: string[] = [];
  const simulation = new Simulation({
    seed: config.seed,
    mode: config.mode,
    routing: (from, to) =>
      routing(
        roles[from.address]!,
        roles[to.address]!,
        simulation.processes[from.address]!.host === simulation.processes[to.address]!.host,
      ),
    history: config.history ?? false,
    shuffleTies: config.shuffleTies ?? false,
    ...(config.eventsMax === undefined ? {} : { eventsMax: config.eventsMax }),
    completions: config.completions ?? false,
    seriesIntervalNanos: config.seriesIntervalNanos ?? 0,
    seriesFromNanos: startUpNanos,
    warmupNanos: config.warmupNanos === undefined ? 0 : startUpNanos + config.warmupNanos,
    ...(config.observer === undefined ? {} : { observer: config.observer }),
  });
  // Deployments with the default costs share their cost models, for which V8 has then already compiled code.
  const costs: Costs = Object.keys(config.costs).length === 0 ? COSTS : { ...COSTS, ...config.costs };
  const wakeLatency = config.free === true ? undefined : network.wakeLatency;
  const cpuJitter = config.free === true ? undefined : network.cpuJitter;
  const add = (prefix: string, role: string, options: Parameters<LogPlan["add"]>[1]): Address => {
    roles.push(role);
    const { costs: model, ...rest } = options;
    return simulation.addProcess({
      ...rest,
      name: `${prefix}${options.name}`,
      role,
      ...(config.free === true || model === undefined ? {} : { costs: model }),
      // Clients have no wake-up latency, so that the load generator stays on schedule and does not distort
      // the measurement.
      ...(wakeLatency === undefined || role === ROLE_CLIENT ? {} : { wakeLatency }),
      ...(cpuJitter === undefined ? {} : { cpuJitter }),
    });
  };
  const host = (prefix: string, name: string, disk = false): Host =>
    simulation.addHost({
      name: `${prefix}${name}`,
      cores: cluster.coresPerHost,
      ...processorsOf(cluster),
      bitsPerSecond: network.bitsPerSecond,
      ...(disk ? { disk: config.disk } : {}),
    });
  const programs = { ...config.programs, ...createPrograms(config.workloads, config.boki.failurePauseNanos) };
  return prefixes.map((prefix) => {
    const plan: LogPlan = {
      thresholds: config.thresholds,
      cluster,
      boki,
      costs,
      mutation,
      defects: defectsOf(config.defects ?? []),
      reconfigurations: (config.reconfigurations ?? []).map((each) => ({
        ...each,
        atNanos: startUpNanos + each.atNanos,
      })),
      ...firstCutDelayFor(startUpNanos),
      add: (role, options) => add(prefix, role, options),
      host: (name, disk) => host(prefix, name, disk),
      drift: (name) => (config.free === true ? 0 : driftOf(config.seed, `${prefix}${name}`)),
    };
    return addDeployment(simulation, config, plan, programs as Programs);
  });
}

function addDeployment(
  simulation: Simulation,
  config: DeploymentConfig,
  plan: LogPlan,
  programs: Programs,
): Deployment {
  const { boki, costs, mutation, defects, add, host } = plan;
  const { cluster, startUpNanos = START_UP_NANOS } = config;
  const front = host("gateway-host");
  const zooKeeperAddress = addControl(plan, front);
  const gatewayAddress = add("gateway", {
    name: "gateway",
    machine: gateway,
    config: { ...nodeConfig(plan, zooKeeperAddress, 0), balancing: boki.gatewayBalancing },
    host: front,
    costs: gatewayCosts(costs),
    pools: serverThreads(boki.gatewayThreads, "zookeeper"),
  });
  const sequencers = addSequencers(plan, zooKeeperAddress);
  const storages = addStorages(plan, zooKeeperAddress);
  const workers: Address[][] = [];
  const sharedLists = new SharedLists();
  const retrySleeps = retrySleepsOf(boki);
  const engines = numbered(cluster.engines + cluster.spareEngines).map((id) => {
    const engineHost = host(`engine-${id}`);
    // An engine's workers get the addresses immediately after the engine's.
    const own = simulation.processes.length;
    const workerAddresses = numbered(cluster.workersPerEngine).map((number) => own + number);
    const address = add("engine", {
      name: `engine-${id}`,
      machine: engine,
      config: engineConfig(plan, zooKeeperAddress, id, workerAddresses, sharedLists),
      host: engineHost,
      costs: engineCosts(costs),
      pools: serverThreads(boki.engineThreads, "zookeeper"),
      handOffNanos: costs.handOff,
    });
    workers.push(
      numbered(cluster.workersPerEngine).map((number) =>
        add(ROLE_WORKER, {
          name: `worker-${id}.${number}`,
          machine: worker,
          programs,
          config: {
            engine: address,
            appendBytesMax: boki.appendBytesMax,
            auxBytesMax: AUX_BYTES_MAX,
            operationTimeoutNanos: boki.operationTimeoutNanos,
            retrySleeps,
            mutation,
            defects,
            ...(config.workloads.length > 1 && { reportsCalls: true }),
          },
          host: engineHost,
          costs: workerCosts(costs),
        }),
      ),
    );
    return address;
  });
  const clients = config.workloads.map((workload) =>
    add(ROLE_CLIENT, {
      name: `client-${workload.name}`,
      machine: client,
      config: {
        gateway: gatewayAddress,
        workload,
        readyNanos: startUpNanos,
        timeoutNanos: defects.noTimeouts ? undefined : boki.callTimeoutFactor * boki.operationTimeoutNanos,
        failurePauseNanos: boki.failurePauseNanos,
        programs: { once: PROGRAM_ONCE, loop: PROGRAM_LOOP },
      },
      host: host(`client-${workload.name}`),
      costs: clientCosts(),
    }),
  );
  return {
    simulation,
    zooKeeper: zooKeeperAddress,
    gateway: gatewayAddress,
    engines,
    storages,
    sequencers,
    workers,
    clients,
  };
}

/** Starts the cut timers earlier if the start-up is shorter than usual, so that they run when it ends. */
export const firstCutDelayFor = (startUpNanos: Nanos): Pick<LogPlan, "firstCutDelayNanos"> =>
  startUpNanos < START_UP_NANOS
    ? { firstCutDelayNanos: Math.max(0, FIRST_BOOT_DELAY_NANOS - (START_UP_NANOS - startUpNanos)) }
    : {};
