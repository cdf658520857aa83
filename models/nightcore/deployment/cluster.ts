/**
 * Builds a Nightcore deployment in the simulation kernel: hosts, processes, links and costs
 * (docs/models/nightcore.md).
 *
 * Each worker node is one host that runs an engine, its launchers and all function processes. The web servers
 * run on the gateway's host. Stores and queues run on the hosts that the application names, and a consumer
 * runs on its queue's host. Each load generator has a dedicated host.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Pool } from "../../../sim/processes/process.ts";
import type { Host, Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Application, FunctionSpec } from "../../applications/application.ts";
import { type Builder, createBuilder, type RoleOptions } from "../../applications/builder.ts";
import { applicationNanos } from "../../applications/costs.ts";
import type { DeploymentConfig } from "../../applications/deployment.ts";
import type { ServiceAddresses } from "../../applications/messages.ts";
import type { Routing } from "../../applications/network.ts";
import { threadsWithin, withinCores } from "../../applications/resources.ts";
import {
  addClients,
  addServices,
  addWebServers,
  applicationCostsOf,
  numbered,
  type ServicesPlan,
  serviceAddresses,
  servicesOf,
} from "../../applications/services.ts";
import { deployedDesign } from "../../system/design/designs.ts";
import { engine } from "../engine/engine.ts";
import { gateway } from "../gateway/gateway.ts";
import { CALLS_PER_CONNECTION, type NightcoreConfig, slotsOf, slotsPerThreadOf } from "../protocol/config.ts";
import { launcher } from "../worker/launcher.ts";
import type { WorkerConfig } from "../worker/state.ts";
import { worker } from "../worker/worker.ts";
import { COSTS, type Costs, engineCosts, gatewayCosts, launcherCosts, workerCosts } from "./costs.ts";
import { createRouting } from "./network.ts";
import { startUpOf } from "./start-up.ts";

export interface NightcoreDeploymentConfig extends DeploymentConfig {
  readonly nightcore: NightcoreConfig;
  readonly mutation: number;
  /** When the load begins. Default: when workers with the default `launchDelay` are up. */
  readonly startUpNanos?: Nanos;
  /** A shared log to deploy together with the runtime. Default: none. */
  readonly sharedLog?: LogExtension;
}

/** The hooks through which a shared log extends the deployment (models/nightcore-boki/cluster.ts). */
export interface LogExtension {
  /** How long the runtime and the log take to start. */
  readonly startUpNanos: Nanos;
  /** Extends the runtime's routing with the links of the log's processes. */
  routing(ofRuntime: Routing): Routing;
  /** Adds the log's own processes. `front` is the gateway's host. */
  addNodes(builder: Builder, front: Host): void;
  /** Extends a node's engine with the log's engine. */
  engine(node: number, ofRuntime: RoleOptions): RoleOptions;
  /** Extends the gateway so that it can track the log's membership. */
  gateway(ofRuntime: RoleOptions): RoleOptions;
  /** Extends a function process with the log's client library. */
  worker(ofRuntime: Omit<RoleOptions, "name">): Omit<RoleOptions, "name">;
}

/** The processes of one worker node. */
export interface NodeAddresses {
  readonly engine: Address;
  /** Indexed by function. */
  readonly launchers: readonly Address[];
  /** Indexed by function. A C++ function has one process for each possible worker, and most are dormant. */
  readonly processes: readonly (readonly Address[])[];
}

export interface NightcoreDeployment {
  readonly simulation: Simulation;
  readonly gateway: Address;
  readonly nodes: readonly NodeAddresses[];
  readonly webServers: readonly Address[];
  readonly stores: readonly Address[];
  readonly queues: readonly Address[];
  readonly consumers: readonly Address[];
  readonly clients: readonly Address[];
}

interface Plan extends ServicesPlan {
  readonly config: NightcoreDeploymentConfig;
  readonly functionOf: readonly number[];
  readonly costs: Costs;
}

export function createNightcore(config: NightcoreDeploymentConfig): NightcoreDeployment {
  const { application, cluster, nightcore: settings, network, mutation, warmupNanos, sharedLog } = config;
  const { functions, methods } = application;
  checkSequential(application);
  const startUpNanos =
    sharedLog?.startUpNanos ??
    config.startUpNanos ??
    startUpOf({ application, cluster, costs: config.costs });
  const routing = createRouting(settings, network, functions.length);
  const builder = createBuilder(
    {
      ...config,
      warmupNanos: warmupNanos === undefined ? 0 : startUpNanos + warmupNanos,
      seriesFromNanos: startUpNanos,
    },
    network,
    sharedLog === undefined ? routing : sharedLog.routing(routing),
    config.free ?? false,
  );
  const plan: Plan = {
    ...builder,
    config,
    functionOf: methods.map(({ fn }) => fn),
    costs: { ...COSTS, ...(config.costs as Partial<Costs>) },
    applicationCosts: applicationCostsOf(config),
  };
  const { costs, functionOf, simulation } = plan;
  const front = plan.machine("gateway", cluster.gatewayCores, cluster);
  sharedLog?.addNodes(builder, front);
  const ofRuntime: RoleOptions = {
    name: "gateway",
    machine: gateway,
    config: {
      settings,
      functionOf,
      functionNames: functions.map(({ name }) => name),
      mutation,
      ...(application.logBook && { logBook: application.logBook }),
      ...deployedDesign(),
    },
    costs: gatewayCosts(costs),
    pools: ioThreads(settings.gatewayThreads),
    handOffNanos: costs.handOff,
  };
  const gatewayAddress = plan.add("gateway", front, sharedLog?.gateway(ofRuntime) ?? ofRuntime);
  const services = serviceAddresses(application, simulation.processes.length);
  const frontEnds = {
    runtimes: [{ address: gatewayAddress, connections: cluster.gatewayConnections }],
    methods: methods.map((_, target) => ({ runtime: 0, target })),
    ...servicesOf(config, services),
    callTimeoutNanos: settings.callTimeoutNanos,
  };
  const { stores, queues, consumers } = addServices(plan, frontEnds);
  const nodes = numbered(cluster.nodes).map((node) => addNode(plan, node, gatewayAddress, services));
  const webServers = addWebServers(plan, front, frontEnds);
  const callsPerConnection = CALLS_PER_CONNECTION[settings.front];
  const atGateway = (method: number) => ({ targets: [gatewayAddress], number: method, callsPerConnection });
  const clients = addClients(plan, webServers, atGateway, startUpNanos);
  return { simulation, gateway: gatewayAddress, nodes, webServers, stores, queues, consumers, clients };
}

/** Rejects parallel branches in C++ functions. A C++ worker is a single thread that blocks while it waits. */
function checkSequential({ functions, methods }: Application): void {
  for (const { name, fn, code } of methods) {
    if (functions[fn]!.language !== "cpp" || code.every(({ op }) => op !== "parallel")) continue;
    throw new Error(`${name} has parallel branches, but a C++ worker can wait for only one thing at a time`);
  }
}

/** Adds a worker node: its engine, then its launchers, then the processes of each function. */
function addNode(
  plan: Plan,
  node: number,
  gatewayAddress: Address,
  services: ServiceAddresses,
): NodeAddresses {
  const { config, costs, functionOf, applicationCosts, simulation } = plan;
  const { application, nightcore: settings, mutation, sharedLog } = config;
  const { functions } = application;
  const host = plan.machine(`node-${node}`, config.cluster.coresPerNode, config.cluster);
  const ofRuntime: RoleOptions = {
    name: `engine-${node}`,
    machine: engine,
    config: { node, gateway: gatewayAddress, settings, functions, functionOf, mutation, ...deployedDesign() },
    costs: engineCosts(costs, settings),
    pools: ioThreads(settings.engineThreads),
    handOffNanos: costs.handOff,
    urgent: settings.engineFirst,
  };
  const engineAddress = plan.add(
    "engine",
    host,
    sharedLog === undefined ? ofRuntime : sharedLog.engine(node, ofRuntime),
  );
  let next = simulation.processes.length + functions.length;
  const processes = functions.map((spec) => {
    const first = next;
    next += processesOf(spec);
    return Array.from({ length: next - first }, (_, i) => first + i);
  });
  const launchers = functions.map(({ name, language }, fn) =>
    plan.add("launcher", host, {
      name: `launcher-${node}.${name}`,
      machine: launcher,
      config: {
        fn,
        language,
        engine: engineAddress,
        processes: processes[fn]!,
        launchDelay: settings.launchDelay[language],
        restartNanos: settings.restartNanos,
      },
      costs: launcherCosts(costs),
    }),
  );
  for (const [fn, spec] of functions.entries()) {
    const { name, language } = spec;
    const slots = slotsOf(spec);
    const slotsPerThread = slotsPerThreadOf(spec, settings);
    const threads = language === "go" ? threadsWithin(spec, Math.floor((slots - 1) / slotsPerThread) + 1) : 1;
    const connections = language === "cpp" ? 1 : slots;
    // All processes of a function share one options object, because a C++ function can have many.
    const common: Omit<RoleOptions, "name"> = {
      machine: worker,
      config: {
        node,
        fn,
        engine: engineAddress,
        launcher: launchers[fn]!,
        gateway: gatewayAddress,
        application,
        services,
        reconnectWaitNanos: plan.config.cluster.reconnectWaitNanos,
        connections,
        threads,
        settings,
        mutation,
      } satisfies WorkerConfig,
      costs: withinCores(
        workerCosts(costs, settings, language, applicationNanos(applicationCosts, language)),
        spec,
      ),
      pools: [{ name: "handlers", threads, shared: true }],
    };
    const options = sharedLog?.worker(common) ?? common;
    const named = { ...options, name: `worker-${node}.${name}.` };
    plan.addLazyProcesses("worker", host, named, processes[fn]!.length, connections);
  }
  return { engine: engineAddress, launchers, processes };
}

/** Returns the number of processes that a function has on one node. In C++ most of them are dormant. */
export function processesOf(spec: FunctionSpec): number {
  return spec.language === "cpp" ? slotsOf(spec) : 1;
}

function ioThreads(threads: number): readonly Pool[] {
  return [{ name: "io", threads }];
}
