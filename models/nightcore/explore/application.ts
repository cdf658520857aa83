/**
 * The application with which Nightcore and the baselines are explored: the function `outer` calls the
 * function `inner`. Each runtime is built by its ordinary deployment code.
 */

import type { Address } from "../../../sim/machine.ts";
import type { LinkProfile } from "../../../sim/network/network.ts";
import type { Host, Simulation } from "../../../sim/simulation.ts";
import type { Language } from "../../applications/application.ts";
import { CLUSTER_DEFAULTS, type DeploymentConfig } from "../../applications/deployment.ts";
import type { Deployment, Operation } from "../../system/definition.ts";
import { type HistoryInvariant, history } from "../../system/invariant-forms.ts";
import { ask, ok, unknown } from "../../system/requests.ts";
import { applicationOf, CASE_NETWORK } from "../fuzz/case.ts";
import { type Call, type Result, web } from "./web.ts";

export interface ApplicationShape {
  readonly nodes: number;
  readonly language: Language;
  /** The fixed size of each worker pool. */
  readonly workers: number;
  readonly payloadBytes: number;
}

export interface RuntimeTopology {
  readonly web: Address;
  readonly payloadBytes: number;
}

/** A runtime that has not started, and the server that accepts the calls of each function. */
export interface BuiltRuntime {
  readonly simulation: Simulation;
  readonly entries: readonly Address[];
}

export const FUNCTIONS = ["outer", "inner"] as const;

const CONNECTIONS_MAX = 65_536;

/** Builds a runtime, then copies its hosts and processes into the deployment, at the same addresses. */
export function addRuntime(
  { add, lowLevel }: Deployment<unknown>,
  { nodes, language, workers, payloadBytes }: ApplicationShape,
  create: (config: DeploymentConfig) => BuiltRuntime,
): RuntimeTopology {
  const common = { language, minWorkers: workers, maxWorkers: workers, outputBytes: payloadBytes };
  const application = applicationOf({
    functions: [
      { ...common, name: "outer", steps: [{ op: "call", fn: "inner", inputBytes: payloadBytes }] },
      { ...common, name: "inner", steps: [] },
    ],
    requests: [{ fn: "outer", inputBytes: payloadBytes, atNanos: 0, count: 0, gapNanos: 0, connections: 1 }],
  });
  const { simulation, entries } = create({
    seed: lowLevel.seed,
    mode: "fast",
    free: true,
    application: { ...application, stores: [] },
    cluster: { ...CLUSTER_DEFAULTS, nodes, gatewayConnections: 4 },
    network: CASE_NETWORK,
    costs: {},
    clients: [],
  });
  const hosts = new Map<Host, Host>();
  for (const { name, role, host, options } of simulation.processes) {
    if (!hosts.has(host)) hosts.set(host, lowLevel.addHost(host.name, false));
    const { machine, config, programs } = options;
    lowLevel.addProcess({ name, role, machine, config, programs, host: hosts.get(host)! });
  }
  // The roles name the connections that they send on, which the kernel allows only on pinned links.
  const link: LinkProfile = {
    name: "network",
    latency: lowLevel.latency,
    connections: CONNECTIONS_MAX,
    pinned: true,
    keepAliveNanos: 0,
  };
  lowLevel.route(() => link);
  return { web: add("web", { name: "web", machine: web, config: entries }), payloadBytes };
}

const callOf = (fn: (typeof FUNCTIONS)[number], description: string): Operation<RuntimeTopology> => ({
  description,
  *run({ topology, id }) {
    const call: Call = { kind: "call", method: FUNCTIONS.indexOf(fn), id, inputBytes: topology.payloadBytes };
    const result = (yield* ask<Result>(topology.web, call))!;
    // A call that fails may still have run.
    return result.status === 200 ? ok({ id, outputOf: result.output }) : unknown(result.status);
  },
});

export const CALLS: Readonly<Record<string, Operation<RuntimeTopology>>> = {
  outer: callOf("outer", "Call a function that makes a nested call."),
  inner: callOf("inner", "Call the nested function directly."),
};

export const OWN_OUTPUT: HistoryInvariant = history(
  "every response is computed from its own request",
  (events) => {
    const wrong = events
      .filter(({ type }) => type === "ok")
      .map(({ value }) => value as { readonly id: number; readonly outputOf: number })
      .find(({ id, outputOf }) => id !== outputOf);
    return wrong === undefined || `request ${wrong.id} received the output of request ${wrong.outputOf}`;
  },
);

export const APPLICATION_ASSUMPTIONS: readonly string[] = [
  "The application has two functions, and outer calls inner. It has no stores, queues or asynchronous calls.",
  "Messages between two processes arrive in order, even on different connections. Calls do not time out.",
];
