/**
 * Builds a deployment like AWS Lambda (docs/models/baselines.md). Internal and external calls both pass
 * through one gateway, and each call runs in a separate execution environment. The internals of the gateway
 * are not public, so it is modelled as a single delay.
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
  type ServicesPlan,
  serviceAddresses,
  servicesOf,
} from "../applications/services.ts";
import { type BaselineConfig, type LambdaConfig, methodsOf } from "./config.ts";
import { blackBoxCosts, costsOf, httpCosts } from "./costs.ts";
import { proxy } from "./proxy.ts";

export interface LambdaDeployment {
  readonly simulation: Simulation;
  readonly gateway: Address;
  /** Indexed by function. One process represents all environments of a function. */
  readonly workers: readonly Address[];
  readonly webServers: readonly Address[];
  readonly clients: readonly Address[];
}

/** Lambda's concurrency limit, applied here to each function. Further calls wait. */
const ENVIRONMENTS_MAX = 1_000;

export function createLambda(config: BaselineConfig & { readonly lambda: LambdaConfig }): LambdaDeployment {
  const { application, cluster, network, free = false, callTimeoutNanos, lambda } = config;
  const { functions, methods } = application;
  const builder = createBuilder(config, network, createTcpRouting(network), free);
  const plan: ServicesPlan = { ...builder, config, applicationCosts: applicationCostsOf(config) };
  const costs = costsOf(config);
  const { gatewayCores } = cluster;
  const links = { connections: Math.max(ENVIRONMENTS_MAX, largestPoolSize(cluster)), index: 0 };

  const gatewayAddress: Address = 0;
  const workers = functions.map((_, fn) => 1 + fn);
  const services = serviceAddresses(application, 1 + functions.length);
  const frontEnds = {
    runtimes: [{ address: gatewayAddress, connections: ENVIRONMENTS_MAX }],
    methods: methods.map((_, target) => ({ runtime: 0, target })),
    ...servicesOf(config, services),
    callTimeoutNanos,
  };
  plan.add(
    "gateway",
    plan.machine("service", 1),
    {
      name: "gateway",
      machine: proxy,
      config: {
        upstreams: workers.map((address) => ({ address, connections: ENVIRONMENTS_MAX })),
        routes: methods.map(({ fn }) => [fn]),
        delay: lambda.delay,
      },
      costs: blackBoxCosts(),
    },
    links,
  );
  functions.forEach(({ name, language }, fn) => {
    plan.add(
      "worker",
      plan.machine(`environments-${name}`, ENVIRONMENTS_MAX),
      {
        name: `worker-${name}`,
        machine: frontEnd,
        config: { ...frontEnds, ...methodsOf(application, fn), threads: ENVIRONMENTS_MAX },
        costs: httpCosts(costs, plan.applicationCosts, language),
        pools: [{ name: "environments", threads: ENVIRONMENTS_MAX, shared: true }],
      },
      links,
    );
  });
  addServices(plan, frontEnds);
  const webServers = addWebServers(plan, plan.machine("gateway", gatewayCores, cluster), frontEnds);
  const atGateway = (method: number) => ({ targets: [gatewayAddress], number: method });
  const clients = addClients(plan, webServers, atGateway, 0);
  return { simulation: plan.simulation, gateway: gatewayAddress, workers, webServers, clients };
}
