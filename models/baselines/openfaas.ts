/**
 * Builds a deployment like OpenFaaS (docs/models/baselines.md). Each replica of a function is a watchdog and a
 * function process. The gateway forwards calls to the function's watchdogs round-robin, and a watchdog
 * forwards them to its local process. All hops use HTTP, and internal calls pass through the gateway like
 * external ones. If functions have instance settings, the gateway holds one instance pool for all nodes.
 */

import type { Address } from "../../sim/machine.ts";
import { shifted } from "../../sim/random/distribution.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { createBuilder } from "../applications/builder.ts";
import { frontEnd } from "../applications/front-end/front-end.ts";
import { createTcpRouting, type NetworkConfig, type Routing } from "../applications/network.ts";
import { numberReplicas, placeReplicas } from "../applications/resources.ts";
import {
  addClients,
  addServices,
  addWebServers,
  applicationCostsOf,
  largestPoolSize,
  type ServicesPlan,
  serviceAddresses,
  servicesOf,
} from "../applications/services.ts";
import type { InstanceSpec } from "../instances/spec.ts";
import { instanceSections } from "../instances/usage.ts";
import type { ResultSections } from "../system/run/result-sections.ts";
import { type BaselineConfig, methodsOf, type OpenFaasConfig } from "./config.ts";
import { costsOf, httpCosts, proxyCosts, serverOptions, threadsOf } from "./costs.ts";
import { type ProxyState, proxy } from "./proxy.ts";

export interface OpenFaasDeployment {
  readonly simulation: Simulation;
  readonly gateway: Address;
  /** Indexed by function, then by replica. */
  readonly watchdogs: readonly (readonly Address[])[];
  readonly workers: readonly (readonly Address[])[];
  readonly webServers: readonly Address[];
  readonly clients: readonly Address[];
  readonly sections: ResultSections;
}

/**
 * The threads of a C++ function process, one per connection. The number of cores limits how many run in
 * parallel.
 */
const HANDLERS_CPP = 64;
const THREADS = { handlers: HANDLERS_CPP, ioThreads: 0 };

/** A watchdog routes its own function's methods to its only upstream, and has no route for other methods. */
const ONLY: readonly number[] = [0];
const NOWHERE: readonly number[] = [];

export function createOpenFaas(
  config: BaselineConfig & { readonly openfaas: OpenFaasConfig },
): OpenFaasDeployment {
  const { application, cluster, network, free = false, callTimeoutNanos, healthCheck, openfaas } = config;
  const { functions, methods } = application;
  const builder = createBuilder(config, network, routing(network, openfaas), free);
  const plan: ServicesPlan = { ...builder, config, applicationCosts: applicationCostsOf(config) };
  const { applicationCosts } = plan;
  const costs = costsOf(config);
  const { nodes, coresPerNode, gatewayCores, gatewayConnections } = cluster;
  const links = { connections: largestPoolSize(cluster), index: 0 };

  // Addresses: first the gateway, then for each replica a watchdog followed by its function process.
  const gatewayAddress: Address = 0;
  const placement = placeReplicas(functions, nodes);
  const pairs = numberReplicas(placement);
  const watchdogs = pairs.map((each) => each.map((pair) => 1 + 2 * pair));
  const workers = pairs.map((each) => each.map((pair) => 2 + 2 * pair));
  const services = serviceAddresses(application, 1 + 2 * pairs.flat().length);
  const frontEnds = {
    runtimes: [{ address: gatewayAddress, connections: gatewayConnections }],
    methods: methods.map((_, target) => ({ runtime: 0, target })),
    ...servicesOf(config, services),
    callTimeoutNanos,
  };

  const specs = functions.map(({ instances }) => instances && forCluster(instances, nodes));
  const hasInstances = specs.some((spec) => spec !== undefined);
  const quotaCores = openfaas.gatewayLimit * nodes * coresPerNode;
  const isLimited = quotaCores > 0 && quotaCores < gatewayCores;
  const front = plan.machine("gateway", gatewayCores, cluster);
  plan.add(
    "gateway",
    front,
    {
      name: "gateway",
      machine: proxy,
      config: {
        upstreams: watchdogs.flat().map((address) => ({ address, connections: gatewayConnections })),
        routes: methods.map(({ fn }) => pairs[fn]!),
        delay: openfaas.gatewayDelay,
        ...(hasInstances && {
          instances: { specs, overflow: "queue" },
          functionNames: functions.map(({ name }) => name),
          functionOfUpstream: pairs.flatMap((each, fn) => each.map(() => fn)),
        }),
        healthCheck,
        reconnectWaitNanos: cluster.reconnectWaitNanos,
      },
      costs: { ...proxyCosts(costs, applicationCosts), ...(isLimited && { quotaCores }) },
      pools: threadsOf("go", 0, gatewayCores),
    },
    links,
  );
  for (const [fn, spec] of functions.entries()) {
    const { name, language } = spec;
    const routes = methods.map((method) => (method.fn === fn ? ONLY : NOWHERE));
    const ownMethods = methodsOf(application, fn);
    for (const [replica, node] of placement[fn]!.entries()) {
      const host = plan.machine(`node-${node}`, coresPerNode, cluster);
      const worker = workers[fn]![replica]!;
      plan.add(
        "watchdog",
        host,
        {
          name: `watchdog-${replica + 1}.${name}`,
          machine: proxy,
          config: {
            upstreams: [{ address: worker, connections: gatewayConnections }],
            routes,
            delay: undefined,
            reconnectWaitNanos: cluster.reconnectWaitNanos,
          },
          costs: proxyCosts(costs, applicationCosts),
          pools: threadsOf("go", 0, coresPerNode),
        },
        links,
      );
      plan.add(
        "worker",
        host,
        {
          name: `worker-${replica + 1}.${name}`,
          machine: frontEnd,
          config: { ...frontEnds, ...ownMethods, threads: 0 },
          ...serverOptions(spec, httpCosts(costs, applicationCosts, language), THREADS, coresPerNode),
        },
        links,
      );
    }
  }
  addServices(plan, frontEnds);
  const webServers = addWebServers(plan, front, frontEnds);
  const atGateway = (method: number) => ({ targets: [gatewayAddress], number: method });
  const clients = addClients(plan, webServers, atGateway, 0);
  const { simulation } = plan;
  const sections = instanceSections(simulation, functions, [gatewayAddress], ({ pool }: ProxyState) => pool);
  return { simulation, gateway: gatewayAddress, watchdogs, workers, webServers, clients, sections };
}

function routing(network: NetworkConfig, { clientDelayNanos }: OpenFaasConfig): Routing {
  const route = createTcpRouting(network);
  return (from, to) => {
    const link = route(from, to);
    const isEntry = from.role === "client" && to.role === "gateway";
    return isEntry ? { ...link, latency: shifted(link.latency, clientDelayNanos) } : link;
  };
}

/** Converts the limits of one node to those of a pool that spans all nodes. */
function forCluster(spec: InstanceSpec, nodes: number): InstanceSpec {
  const { minInstances, maxInstances, nodeMemoryBytes } = spec;
  return {
    ...spec,
    minInstances: minInstances * nodes,
    maxInstances: maxInstances * nodes,
    ...(nodeMemoryBytes !== undefined && { nodeMemoryBytes: nodeMemoryBytes * nodes }),
  };
}
