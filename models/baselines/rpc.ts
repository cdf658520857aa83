/**
 * Builds a deployment of containerized RPC servers (docs/models/baselines.md). Every worker node has one
 * server for each function. A server runs its methods on its own threads and calls other servers over TCP.
 *
 * There is no gateway. The overlay network spreads calls over the replicas on all nodes, with no preference
 * for the caller's node. Web servers and clients call the servers in the same way.
 */

import type { Address } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { createBuilder } from "../applications/builder.ts";
import { frontEnd } from "../applications/front-end.ts";
import { createTcpRouting } from "../applications/network.ts";
import {
  addClients,
  addServices,
  addWebServers,
  applicationCostsOf,
  largestPoolSize,
  numbered,
  type ServicesPlan,
  serviceAddresses,
  servicesOf,
} from "../applications/services.ts";
import { type BaselineConfig, methodsOf, type RpcConfig } from "./config.ts";
import { costsOf, handsOver, rpcCosts, serverThreads } from "./costs.ts";

export interface RpcDeployment {
  readonly simulation: Simulation;
  /** Indexed by function, then by node. */
  readonly servers: readonly (readonly Address[])[];
  readonly webServers: readonly Address[];
  readonly clients: readonly Address[];
}

export function createRpc(config: BaselineConfig & { readonly rpc: RpcConfig }): RpcDeployment {
  const { application, cluster, network, free = false, callTimeoutNanos, rpc } = config;
  const { functions, methods } = application;
  const builder = createBuilder(config, network, createTcpRouting(network), free);
  const plan: ServicesPlan = { ...builder, config, applicationCosts: applicationCostsOf(config) };
  const costs = costsOf(config);
  const { nodes, coresPerNode, gatewayCores } = cluster;
  const links = { connections: Math.max(rpc.connections, largestPoolSize(cluster)), index: 0 };

  // The servers are added first, function by function, so their addresses and those of the services are known
  // in advance.
  const addresses = functions.map((_, fn) => numbered(nodes).map((node) => fn * nodes + node - 1));
  const services = serviceAddresses(application, functions.length * nodes);
  const frontEnds = {
    runtimes: addresses.flat().map((address) => ({ address, connections: rpc.connections })),
    methods: methods.map(({ fn }, target) => ({ runtime: fn * nodes, target, replicas: nodes })),
    ...servicesOf(config, services),
    callTimeoutNanos,
  };
  const servers = functions.map(({ name, language }, fn) => {
    const ownMethods = methodsOf(application, fn);
    return numbered(nodes).map((node) =>
      plan.add(
        "server",
        plan.machine(`node-${node}`, coresPerNode, cluster),
        {
          name: `server-${node}.${name}`,
          machine: frontEnd,
          config: {
            ...frontEnds,
            ...ownMethods,
            threads: language === "cpp" ? rpc.handlers : 0,
            handsOver: handsOver(language),
          },
          costs: rpcCosts(costs, plan.applicationCosts, language),
          pools: serverThreads(language, rpc, coresPerNode),
        },
        links,
      ),
    );
  });
  addServices(plan, frontEnds);
  const webServers = addWebServers(plan, plan.machine("gateway", gatewayCores, cluster), frontEnds);
  const entryOf = (method: number) => ({
    targets: servers[methods[method]!.fn]!,
    number: method,
  });
  const clients = addClients(plan, webServers, entryOf, 0);
  return { simulation: plan.simulation, servers, webServers, clients };
}
