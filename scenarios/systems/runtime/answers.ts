/** What experiments want to know of scenarios of applications. */

import { COSTS as APPLICATION_COSTS } from "../../../models/applications/costs.ts";
import { CLUSTER_SETTINGS, type ClientsConfig } from "../../../models/applications/deployment.ts";
import { NETWORK_SETTINGS } from "../../../models/applications/network.ts";
import { COSTS as BASELINE_COSTS } from "../../../models/baselines/costs.ts";
import { COSTS as LOG_COSTS } from "../../../models/boki/deployment/costs.ts";
import { COSTS } from "../../../models/nightcore/deployment/costs.ts";
import { ALL_REQUESTS, isHandler } from "../../../models/system/operation-names.ts";
import { isNightcore, type Runtime, type RuntimeScenario } from "../../format/scenario.ts";
import type { Answers } from "../answers.ts";
import { constantsIn, costConstants } from "../constants.ts";
import { measurableOperations, requestOperations } from "./measured-operations.ts";

/** What steps cost in a system, and in applications. */
function costsOf(system: Runtime): Readonly<Record<string, number>> {
  if (!isNightcore(system)) return { ...APPLICATION_COSTS, ...BASELINE_COSTS };
  const ofRuntime: Readonly<Record<string, number>> = { ...APPLICATION_COSTS, ...COSTS };
  if (system === "nightcore") return ofRuntime;
  // A field sets both parts' cost of that name: where they have different ones, neither can be varied by it.
  const ofLog: Readonly<Record<string, number>> = LOG_COSTS;
  const isOne = ([name, value]: [string, number]): boolean =>
    (ofRuntime[name] ?? value) === value && (ofLog[name] ?? value) === value;
  return Object.fromEntries(Object.entries({ ...ofLog, ...ofRuntime }).filter(isOne));
}

/** What the requests of clients are measured as: together, and each kind that they make. */
function requestsMeasured({ application }: RuntimeScenario, { own, mix = application.mix }: ClientsConfig) {
  if (own !== undefined) return [own.name];
  const kinds = requestOperations(application).slice(1);
  return [ALL_REQUESTS, ...kinds.filter((_, kind) => mix[kind]! > 0)];
}

export const aboutRuntime: Answers<RuntimeScenario> = {
  // What functions measure may be anybody's; what runs lost workflows again is no client.
  loadsOf(scenario, operation) {
    const own = scenario.clients.filter((each) => requestsMeasured(scenario, each).includes(operation));
    return own.length > 0 ? own : scenario.clients.filter((each) => each.own === undefined);
  },
  requestsOf: (scenario, load) => requestsMeasured(scenario, load as ClientsConfig),
  countedIn: () => [ALL_REQUESTS],
  operationsOf({ system, application, measurements, expectations }) {
    // Functions decide what they ask of the log, and programs what they measure.
    const runsPrograms = application.methods.some(({ code }) => code.some(({ op }) => op === "program"));
    if (system === "nightcore-boki" || runsPrograms) return undefined;
    // Handlers are measured where something is asked of them.
    const asked = new Set([...measurements, ...expectations].map(({ operation }) => operation));
    return measurableOperations(system, application).filter((each) => asked.has(each) || !isHandler(each));
  },
  hasInvariants: ({ system }) => isNightcore(system),
  constantsOf: (scenario) => [
    ...costConstants(costsOf(scenario.system), scenario.costs),
    ...constantsIn("network", NETWORK_SETTINGS, scenario),
    ...constantsIn("cluster", CLUSTER_SETTINGS, scenario),
  ],
  // Where both parts of `nightcore-boki` have a field, it is that of the part that the station belongs to.
  roomFor: {
    threads: {
      gateway: ["nightcore.gatewayThreads"],
      engine: ["nightcore.engineThreads", "cluster.nodes"],
      launcher: ["cluster.nodes"],
      worker: ["cluster.nodes"],
      web: ["cluster.webServers"],
      storage: ["boki.storageThreads", "log.storages"],
      sequencer: ["boki.sequencerThreads"],
    },
    cores: {
      gateway: ["cluster.gatewayCores"],
      engine: ["cluster.coresPerNode", "cluster.nodes"],
      worker: ["cluster.coresPerNode", "cluster.nodes"],
      web: ["cluster.gatewayCores"],
      store: ["cluster.serviceCores"],
      queue: ["cluster.serviceCores"],
      storage: ["log.coresPerHost", "log.storages"],
      sequencer: ["log.coresPerHost"],
    },
    nic: { engine: ["cluster.nodes"], storage: ["log.storages"] },
    disk: { storage: ["log.storages"] },
  },
  roomOtherwise: ["cluster.nodes"],
};
