/**
 * Adds the processes that every system's deployment has: stores and queues on the hosts that the application
 * names, each queue's consumer on the queue's host, web servers, and clients on dedicated hosts.
 *
 * Addresses are assigned in the order in which processes are added. A process that is added before the
 * services gets their future addresses from `serviceAddresses`.
 */

import type { Address } from "../../sim/machine.ts";
import type { Host } from "../../sim/simulation.ts";
import { ownOf } from "../../sim/structures/own-property.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Application } from "./application.ts";
import type { Builder } from "./builder.ts";
import { client } from "./client/client.ts";
import { connectionCount } from "./client/load.ts";
import type { ClientConfig, Entry } from "./client/state.ts";
import {
  COSTS,
  type Costs,
  clientCosts,
  consumerCosts,
  goClientCosts,
  queueCosts,
  webServerCosts,
} from "./costs.ts";
import type { ClusterConfig, DeploymentConfig } from "./deployment.ts";
import { frontEnd } from "./front-end/front-end.ts";
import type { FrontEndConfig } from "./front-end/state.ts";
import type { HealthCheckConfig } from "./health-checks.ts";
import { MEASURED_CONNECTIONS, MEASURED_STORE_COSTS, measuredStore } from "./measured-store.ts";
import type { ServiceAddresses } from "./messages.ts";
import { queue } from "./queue.ts";
import { storeCosts, storePools } from "./store-costs.ts";
import { storeConfig, storeMachine } from "./store-machines.ts";

export interface ServicesPlan extends Builder {
  readonly config: DeploymentConfig;
  readonly applicationCosts: Costs;
}

/** Returns the application costs with the scenario's overrides applied. */
export function applicationCostsOf({ costs }: Pick<DeploymentConfig, "costs">): Costs {
  return { ...COSTS, ...(costs as Partial<Costs>) };
}

/**
 * Returns the addresses that the services get if the first is added at `first`: the stores, then each queue
 * followed by its consumer.
 */
export function serviceAddresses(
  { stores, queues }: Pick<Application, "stores" | "queues">,
  first: Address,
): ServiceAddresses {
  const firstQueue = first + stores.length;
  return {
    stores: stores.map((_, i) => first + i),
    queues: queues.map((_, i) => firstQueue + 2 * i),
  };
}

/** Returns the store and queue configuration for a process that runs application code. */
export function servicesOf(
  { application, cluster }: Pick<DeploymentConfig, "application" | "cluster">,
  { stores, queues }: ServiceAddresses,
): Pick<FrontEndConfig, "stores" | "queues" | "reconnectWaitNanos"> {
  const { storeConnections: connections, reconnectWaitNanos } = cluster;
  return {
    stores: application.stores.map(({ name, kind, measured }, i) =>
      measured === undefined
        ? { address: stores[i]!, connections, name, kind }
        : { address: stores[i]!, connections: MEASURED_CONNECTIONS, name, kind, measured },
    ),
    queues: queues.map((address) => ({ address, connections })),
    reconnectWaitNanos,
  };
}

/** Returns the size of the largest connection pool that a front end has to any peer. */
export function largestPoolSize({ gatewayConnections, storeConnections }: ClusterConfig): number {
  return Math.max(gatewayConnections, storeConnections);
}

/**
 * Adds the stores, queues and consumers. `frontEnds` is the configuration that consumers need to make calls.
 */
export function addServices(
  plan: ServicesPlan,
  frontEnds: Omit<FrontEndConfig, "codes" | "threads">,
): ServiceAddresses & { readonly consumers: readonly Address[] } {
  const { config, applicationCosts } = plan;
  const { application, cluster } = config;
  const addresses = serviceAddresses(application, plan.simulation.processes.length).stores;
  const stores = application.stores.map((spec) => {
    const { name, kind, machine, measured } = spec;
    if (measured !== undefined) {
      const threads = measured.concurrency ?? 1;
      return plan.addMeasuredStore(plan.machine(machine, threads), {
        name: `store-${name}`,
        machine: measuredStore,
        config: measured,
        costs: MEASURED_STORE_COSTS,
        pools: [{ name: "connections", threads, shared: true }],
      });
    }
    const host = serviceMachine(plan, machine);
    return plan.add("store", host, {
      name: `store-${name}`,
      machine: storeMachine(kind),
      config: storeConfig(spec, application.stores, addresses, cluster),
      costs: storeCosts(applicationCosts, kind),
      pools: storePools(kind, host.cores.servers),
    });
  });
  const queues: Address[] = [];
  const consumers: Address[] = [];
  application.queues.forEach(({ name, machine, consumer: { name: consumerName, threads, code } }, index) => {
    const host = serviceMachine(plan, machine);
    const consumer = plan.simulation.processes.length + 1;
    queues.push(
      plan.add("queue", host, {
        name: `queue-${name}`,
        machine: queue,
        config: {
          consumers: [consumer],
          prefetch: cluster.prefetch,
          reconnectWaitNanos: cluster.reconnectWaitNanos,
        },
        costs: queueCosts(applicationCosts),
        pools: storePools("rabbitmq", host.cores.servers),
      }),
    );
    consumers.push(
      plan.add(
        "consumer",
        host,
        {
          name: `consumer-${consumerName}`,
          machine: frontEnd,
          config: { ...frontEnds, codes: [code], threads },
          costs: consumerCosts(applicationCosts),
          pools: [{ name: "handlers", threads, shared: true }],
        },
        { connections: largestPoolSize(cluster), index },
      ),
    );
  });
  return { stores, queues, consumers };
}

function serviceMachine({ config, machine }: ServicesPlan, name: string): Host {
  const { machineCores, serviceCores, coresPerNode, nodes } = config.cluster;
  // A service may share a worker node's host. It may be the first to create that host, so it must use the
  // node's core count.
  const isNode = numbered(nodes).some((node) => name === `node-${node}`);
  return machine(name, ownOf(machineCores, name) ?? (isNode ? coresPerNode : serviceCores), config.cluster);
}

/** Adds the web servers, if any of the application's requests use them. */
export function addWebServers(
  plan: ServicesPlan,
  host: Host,
  frontEnds: Omit<FrontEndConfig, "codes" | "threads">,
): Address[] {
  const { application, cluster } = plan.config;
  const usesWeb = application.requests.some(({ entry }) => entry === "web");
  const codes = application.requests.map(({ code }) => code);
  return numbered(usesWeb ? cluster.webServers : 0).map((number) =>
    plan.add(
      "web",
      host,
      {
        name: `web-${number}`,
        machine: frontEnd,
        config: { ...frontEnds, codes, threads: 0 },
        costs: webServerCosts(plan.applicationCosts),
      },
      { connections: largestPoolSize(cluster), index: number - 1 },
    ),
  );
}

const CLIENT_CORES = 8;
/** The published Retwis runs used a smaller instance (c5d.xlarge) for the load generator. */
const GO_CLIENT_CORES = 4;

/**
 * Adds the clients, whose load starts at `startNanos`. `entryOf` returns the servers that accept calls of a
 * method.
 */
export function addClients(
  plan: ServicesPlan,
  webServers: readonly Address[],
  entryOf: (method: number) => Entry,
  startNanos: Nanos,
  healthCheck?: HealthCheckConfig,
): Address[] {
  const { clients, application } = plan.config;
  const { requests } = application;
  const [first] = requests;
  if (first === undefined || requests.some(({ entry }) => entry !== first.entry)) {
    throw new Error(
      `the requests of ${application.name} must either all go to web servers or all go directly to functions`,
    );
  }
  const entries = requests.map(
    ({ entry, method }, number): Entry =>
      entry === "web" ? { targets: webServers, number } : entryOf(method),
  );
  return clients.map(
    ({ name, load, mix, own, initialMemory, stopNanos, requestsMax, policy, machine = client }, index) => {
      const connections = connectionCount(load);
      const config: ClientConfig = {
        ...(own === undefined
          ? { application: mix === undefined ? application : { ...application, mix }, entries }
          : {
              application: { ...application, requests: [own], mix: [1] },
              entries: [entryOf(own.method)],
              operation: own.name,
              ...(initialMemory && { initialMemory }),
            }),
        load,
        startNanos,
        stopNanos: stopNanos === undefined ? undefined : startNanos + stopNanos,
        requestsMax,
        index,
        clients: clients.length,
        policy,
        healthCheck,
        reconnectWaitNanos: plan.config.cluster.reconnectWaitNanos,
      };
      const fewest = Math.min(
        ...entries.map(({ targets, callsPerConnection = 1 }) => targets.length * callsPerConnection),
      );
      const isGo = load.kind === "closedLoop" && load.generator === "go";
      return plan.add(
        "client",
        isGo
          ? plan.machine(`client-${name}`, GO_CLIENT_CORES, plan.config.cluster)
          : plan.machine(`client-${name}`, CLIENT_CORES),
        {
          name: `client-${name}`,
          machine,
          config,
          ...(isGo
            ? {
                costs: goClientCosts(plan.applicationCosts),
                pools: [{ name: "threads", threads: GO_CLIENT_CORES, shared: true }],
              }
            : { costs: clientCosts() }),
        },
        { connections: Math.ceil(connections / fewest), index },
      );
    },
  );
}

/** Returns 1 to `count`. Nodes and web servers are numbered from 1. */
export function numbered(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i + 1);
}
