/** The members of `System` that are the same for every system that hosts applications. */

import { sum } from "../../../sim/metrics/sum.ts";
import { type OfferedLoad, stopOf } from "../../system/run/offered-load.ts";
import { ALL_REQUESTS, isHandler } from "../../system/run/operation-names.ts";
import { namedOperations } from "../../system/scenario.ts";
import type { Scaling, System, UntimedFault } from "../../system/system.ts";
import type { Application } from "../application.ts";
import { COSTS } from "../costs.ts";
import { CLUSTER_SETTINGS, type ClientsConfig } from "../deployment.ts";
import { NETWORK_SETTINGS } from "../network.ts";
import { hasAsyncFunctions } from "../program-registry.ts";
import { progressDefault } from "../progress/check.ts";
import { recordCalls } from "./call-history.ts";
import {
  declaredMeasures,
  type HostFeatures,
  measurableOperations,
  requestOperations,
} from "./measured-operations.ts";
import { serviceScalingSteps } from "./scaling-steps.ts";
import type { ApplicationScenario } from "./scenario.ts";
import { extrapolationWarning } from "./warnings.ts";

export interface HostingSystem extends HostFeatures {
  /** The system's own CPU costs, in addition to those of applications. */
  readonly costs: Readonly<Record<string, number>>;
}

type SharedMembers = Pick<
  System<ApplicationScenario>,
  | "operations"
  | "measuredOperations"
  | "declaredMeasures"
  | "workloadNames"
  | "offeredLoad"
  | "countedOperations"
  | "constants"
  | "scaling"
  | "scalingSteps"
  | "extrapolation"
  | "runsUserCode"
  | "runsAsyncCode"
  | "hasTimedWaits"
  | "progressDefault"
  | "recordCalls"
  | "presentation"
>;

export const HOST_SCALING: Scaling = {
  stations: {
    threads: {
      launcher: ["cluster.nodes"],
      worker: ["cluster.nodes"],
      server: ["cluster.nodes"],
      web: ["cluster.webServers"],
    },
    cores: {
      gateway: ["cluster.gatewayCores"],
      engine: ["cluster.coresPerNode", "cluster.nodes"],
      worker: ["cluster.coresPerNode", "cluster.nodes"],
      server: ["cluster.coresPerNode", "cluster.nodes"],
      web: ["cluster.gatewayCores"],
      store: ["cluster.serviceCores"],
      queue: ["cluster.serviceCores"],
    },
    nic: { engine: ["cluster.nodes"] },
  },
  otherwise: ["cluster.nodes"],
};

/** The roles in the order in which a request reaches them. */
const COLUMNS = [
  ["client", "web", "gateway"],
  ["engine", "launcher"],
  ["worker"],
  ["store", "queue", "consumer"],
  ["storage"],
  ["sequencer"],
  ["zookeeper", "controller", "operator"],
];

export function hostsApplications(host: HostingSystem): SharedMembers {
  return {
    operations: { [ALL_REQUESTS]: { description: "A request of the application's mix." } },
    measuredOperations(scenario) {
      // Functions decide at run time which log operations they use, and programs what they measure.
      if (host.hasLog || runsUserCode(scenario)) return undefined;
      const named = new Set(namedOperations(scenario));
      return measurableOperations(scenario.application, host).filter(
        (each) => named.has(each) || !isHandler(each),
      );
    },
    declaredMeasures: ({ application }) => declaredMeasures(application),
    workloadNames: ({ clients }) => clients.filter(({ own }) => own === undefined).map(({ name }) => name),
    offeredLoad({ application, clients }, operation) {
      const own = clients.filter((each) => requestsOf(application, each).includes(operation));
      // Any client may cause an operation that functions measure. The workflow restarter is not a client.
      const sources = own.length > 0 ? own : clients.filter((each) => each.own === undefined);
      return sources.map((each) => offeredBy(application, each));
    },
    countedOperations: () => [ALL_REQUESTS],
    constants: () => ({
      costs: { ...COSTS, ...host.costs },
      sections: { network: NETWORK_SETTINGS, cluster: CLUSTER_SETTINGS },
    }),
    scaling: HOST_SCALING,
    scalingSteps: serviceScalingSteps,
    extrapolation: ({ application }, perSecond) => extrapolationWarning(application, perSecond),
    runsUserCode,
    runsAsyncCode: ({ application }) => hasAsyncFunctions(application),
    progressDefault,
    recordCalls,
    hasTimedWaits: ({ application: { stores, methods } }) =>
      stores.some(({ measured }) => measured !== undefined) ||
      methods.some(({ code }) => code.some(({ op }) => op === "sleep")),
    presentation: {
      columns: COLUMNS,
      leaders: host.hasLog ? ["primary"] : [],
      sliders: [
        "cluster.nodes",
        "cluster.coresPerNode",
        ...(host.hasLog ? ["boki.localCut", "boki.globalCut"] : ["cluster.gatewayCores"]),
      ],
    },
  };
}

/** Returns the faults of the application's stores that `fuzz SCENARIO` injects by default. */
export const storeFaults = ({ application }: ApplicationScenario): UntimedFault[] =>
  application.stores.length === 0 ? [] : [{ pause: "any store" }];

/** Returns the methods that run function code, optionally only those of one function. */
export const programMethods = ({ methods, functions }: Application, functionName?: string): string[] =>
  methods
    .filter(({ code }) => code.some(({ op }) => op === "program"))
    .filter(({ fn }) => functionName === undefined || functions[fn]!.name === functionName)
    .map(({ name }) => name);

const runsUserCode = ({ application }: ApplicationScenario): boolean =>
  programMethods(application).length > 0;

function offeredBy(application: Application, clients: ClientsConfig): OfferedLoad {
  const { name, load, stopNanos, requestsMax } = clients;
  const isLimited = requestsMax !== undefined;
  const rate = "rate" in load && !isLimited ? load.rate : undefined;
  const weights = (clients.mix ?? application.mix).filter((weight) => weight > 0);
  const steps = typeof rate === "object" ? rate : [{ fromNanos: 0, perSecond: rate }];
  return {
    name,
    steps,
    stopNanos: stopOf(load, 0, stopNanos),
    requests: requestsOf(application, clients),
    shares: [1, ...weights.map((weight) => weight / sum(weights))],
    ...(isLimited && { isLimited }),
  };
}

/** Returns the operations that measure the clients' requests: all together, then each kind that they make. */
function requestsOf(application: Application, { own, mix = application.mix }: ClientsConfig): string[] {
  if (own !== undefined) return [own.name];
  const kinds = requestOperations(application).slice(1);
  return [ALL_REQUESTS, ...kinds.filter((_, kind) => mix[kind]! > 0)];
}
