/**
 * Builds a deployment like AWS Lambda (docs/models/baselines.md). Internal and external calls both pass
 * through one gateway, and each call runs in a separate execution environment. The internals of the gateway
 * are not public, so it is modelled as a single delay. The gateway also enforces the account's concurrency
 * limit, which all functions share, and holds the environments of functions that have instance settings.
 */

import { type CpuSplit, createCpuSplit } from "../../sim/cpu-kinds.ts";
import type { Address, CostModel } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { createBuilder } from "../applications/builder.ts";
import { frontEnd } from "../applications/front-end/front-end.ts";
import type { ApplicationMessage } from "../applications/messages.ts";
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
import type { StartRate } from "../instances/token-bucket.ts";
import { instanceSections } from "../instances/usage.ts";
import type { ResultSections } from "../system/run/result-sections.ts";
import { type Warning, warning } from "../system/run/warning.ts";
import { type BaselineConfig, type LambdaConfig, methodsOf } from "./config.ts";
import { blackBoxCosts, costsOf, httpCosts } from "./costs.ts";
import { type ProxyState, proxy } from "./proxy.ts";

export interface LambdaDeployment {
  readonly simulation: Simulation;
  readonly gateway: Address;
  /** Indexed by function. One process represents all environments of a function. */
  readonly workers: readonly Address[];
  readonly webServers: readonly Address[];
  readonly clients: readonly Address[];
  readonly sections: ResultSections;
}

/**
 * A caller's connections to the gateway, as a multiple of the concurrency limit. Calls in the gateway's delay
 * also hold a connection, so a pool of only the limit's size would queue calls before Lambda throttles them.
 */
const CONNECTIONS_PER_EXECUTION = 4;
const CONNECTIONS_MIN = 4_000;

/** Each function may add 1,000 environments per 10 s (Lambda Developer Guide, "Scaling behavior"). */
const SCALING_RATE: StartRate = { burst: 1_000, perSecond: 100 };

export function createLambda(config: BaselineConfig & { readonly lambda: LambdaConfig }): LambdaDeployment {
  const { application, cluster, network, free = false, callTimeoutNanos, lambda } = config;
  const { functions, methods } = application;
  const builder = createBuilder({ ...config, sendsProbes: true }, network, createTcpRouting(network), free);
  const plan: ServicesPlan = { ...builder, config, applicationCosts: applicationCostsOf(config) };
  const costs = costsOf(config);
  const { gatewayCores } = cluster;
  const { concurrency } = lambda;
  const connections = Math.max(CONNECTIONS_MIN, CONNECTIONS_PER_EXECUTION * concurrency);
  const links = { connections: Math.max(connections, largestPoolSize(cluster)), index: 0 };

  const gatewayAddress: Address = 0;
  const workers = functions.map((_, fn) => 1 + fn);
  const services = serviceAddresses(application, 1 + functions.length);
  const frontEnds = {
    runtimes: [{ address: gatewayAddress, connections }],
    methods: methods.map((_, target) => ({ runtime: 0, target })),
    ...servicesOf(config, services),
    callTimeoutNanos,
  };
  const specs = functions.map(({ instances }) => instances);
  const hasInstances = specs.some((spec) => spec !== undefined);
  plan.add(
    "gateway",
    plan.machine("service", 1),
    {
      name: "gateway",
      machine: proxy,
      config: {
        upstreams: workers.map((address) => ({ address, connections: concurrency })),
        routes: methods.map(({ fn }) => [fn]),
        delay: lambda.delay,
        reconnectWaitNanos: cluster.reconnectWaitNanos,
        concurrency,
        functionNames: functions.map(({ name }) => name),
        retriesAsyncCalls: true,
        ...(hasInstances && { instances: { specs, overflow: "reject", startRate: SCALING_RATE } }),
      },
      costs: blackBoxCosts(),
    },
    links,
  );
  functions.forEach((spec, fn) => {
    const { name, language, cores } = spec;
    const hasOneCorePerCall = language === "node" || language === "python" || (cores ?? Infinity) < 2;
    plan.add(
      "worker",
      plan.machine(`environments-${name}`, concurrency),
      {
        name: `worker-${name}`,
        machine: frontEnd,
        config: { ...frontEnds, ...methodsOf(application, fn), threads: concurrency, hasOneCorePerCall },
        costs: slowedTo(httpCosts(costs, plan.applicationCosts, language), cores),
        pools: [{ name: "environments", threads: concurrency, shared: true }],
      },
      links,
    );
  });
  addServices(plan, frontEnds);
  const webServers = addWebServers(plan, plan.machine("gateway", gatewayCores, cluster), frontEnds);
  const atGateway = (method: number) => ({ targets: [gatewayAddress], number: method });
  const clients = addClients(plan, webServers, atGateway, 0);
  const { simulation } = plan;
  const sections = instanceSections(simulation, functions, [gatewayAddress], ({ pool }: ProxyState) => pool);
  return { simulation, gateway: gatewayAddress, workers, webServers, clients, sections };
}

/** An environment with less than a core is that much slower. One process stands for all, so they share no quota. */
function slowedTo(costs: CostModel<ApplicationMessage>, cores = 1): CostModel<ApplicationMessage> {
  if (cores >= 1) return costs;
  const factor = 1 / cores;
  const unslowed = createCpuSplit();
  /** Scales a cost, and moves its split from `unslowed` to the caller's. */
  const slowed = (nanos: number, split: CpuSplit | undefined): number => {
    if (split !== undefined)
      for (let kind = 0; kind < split.length; kind++) split[kind]! += factor * unslowed[kind]!;
    unslowed.fill(0);
    return Math.round(factor * nanos);
  };
  return {
    ...costs,
    receiveNanos: (message, split) => slowed(costs.receiveNanos(message, unslowed), split),
    sendNanos: (message, split) => slowed(costs.sendNanos(message, unslowed), split),
    workNanos: (kind, amount, split) => slowed(costs.workNanos(kind, amount, unslowed), split),
  };
}

/** Names the limits that caused failed or late calls. No station's utilization shows them. */
export function throttlingWarnings(counters: ReadonlyMap<string, number>): Warning[] {
  return [...concurrencyWarnings(counters), ...instanceWarnings(counters)];
}

function instanceWarnings(counters: ReadonlyMap<string, number>): Warning[] {
  const throttled = counters.get("proxy.noInstance") ?? 0;
  if (throttled === 0) return [];
  return [
    warning(
      "instanceLimit",
      "",
      `Lambda throttled ${throttled} calls because a function had reached maxInstances or the scaling rate of 1,000 new instances per 10 s. With instances.overflow: queue, such calls wait instead.`,
    ),
  ];
}

function concurrencyWarnings(counters: ReadonlyMap<string, number>): Warning[] {
  const rejected = counters.get("proxy.throttled") ?? 0;
  const retries = counters.get("proxy.asyncRetry") ?? 0;
  const effects = [
    ...(rejected > 0 ? [`rejected ${rejected} calls with status 429`] : []),
    ...(retries > 0 ? [`postponed asynchronous calls ${retries} times`] : []),
  ];
  if (effects.length === 0) return [];
  return [
    warning(
      "concurrencyLimit",
      "",
      `Lambda reached its concurrency limit and ${effects.join(" and ")}. All functions share the limit, including those that wait for a nested call. lambda.concurrency sets it.`,
    ),
  ];
}
