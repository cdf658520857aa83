/**
 * Builds a deployment of containerized RPC servers (docs/models/baselines.md). Each replica of a function is
 * a server, which runs its methods on its own threads and calls other servers over TCP.
 *
 * There is no gateway. The overlay network spreads calls over the replicas on all nodes, with no preference
 * for the caller's node. Web servers and clients call the servers in the same way.
 */

import type { Address } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { createBuilder } from "../applications/builder.ts";
import { frontEnd } from "../applications/front-end/front-end.ts";
import { createTcpRouting } from "../applications/network.ts";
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
import { type BaselineConfig, methodsOf, type RpcConfig } from "./config.ts";
import { costsOf, handsOver, rpcCosts, serverOptions } from "./costs.ts";

export interface RpcDeployment {
  readonly simulation: Simulation;
  /** Indexed by function, then by replica. */
  readonly servers: readonly (readonly Address[])[];
  readonly webServers: readonly Address[];
  readonly clients: readonly Address[];
}

export function createRpc(config: BaselineConfig & { readonly rpc: RpcConfig }): RpcDeployment {
  const { application, cluster, network, free = false, callTimeoutNanos, healthCheck, rpc } = config;
  const { functions, methods } = application;
  const builder = createBuilder(config, network, createTcpRouting(network), free);
  const plan: ServicesPlan = { ...builder, config, applicationCosts: applicationCostsOf(config) };
  const costs = costsOf(config);
  const { nodes, coresPerNode, gatewayCores } = cluster;
  const links = { connections: Math.max(rpc.connections, largestPoolSize(cluster)), index: 0 };

  // The servers are added first, function by function, so their addresses and those of the services are known
  // in advance.
  const placement = placeReplicas(functions, nodes);
  const addresses = numberReplicas(placement);
  const services = serviceAddresses(application, addresses.flat().length);
  const frontEnds = {
    runtimes: addresses.flat().map((address) => ({ address, connections: rpc.connections })),
    methods: methods.map(({ fn }, target) => ({
      runtime: addresses[fn]![0]!,
      target,
      replicas: addresses[fn]!.length,
    })),
    ...servicesOf(config, services),
    callTimeoutNanos,
    healthCheck,
  };
  const servers = functions.map((spec, fn) => {
    const { name, language, workers } = spec;
    const threads = handsOver(language) ? rpc : { ...rpc, ioThreads: 0 };
    const ownMethods = methodsOf(application, fn);
    return placement[fn]!.map((node, replica) =>
      plan.add(
        "server",
        plan.machine(`node-${node}`, coresPerNode, cluster),
        {
          name: `server-${replica + 1}.${name}`,
          machine: frontEnd,
          config: {
            ...frontEnds,
            ...ownMethods,
            threads: language === "cpp" && workers === undefined ? rpc.handlers : 0,
            handsOver: handsOver(language),
          },
          ...serverOptions(spec, rpcCosts(costs, plan.applicationCosts, language), threads, coresPerNode),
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
  const clients = addClients(plan, webServers, entryOf, 0, healthCheck);
  return { simulation: plan.simulation, servers, webServers, clients };
}
