/** Boki's shared log as a `System`. The roles are in the folders next to this file (docs/models/boki.md). */

import type { Arrival } from "../system/load/arrivals.ts";
import { loadOf } from "../system/run/offered-load.ts";
import { operationsOfClients } from "../system/run/operation-names.ts";
import type { FuzzTarget, Scaling } from "../system/system.ts";
import { HISTORY_OBSERVATIONS } from "./client/call-order.ts";
import { historyLines } from "./client/history-lines.ts";
import { brokenLogAssumptions } from "./deployment/broken-assumptions.ts";
import { COSTS } from "./deployment/costs.ts";
import { logFaultRoles } from "./deployment/fault-roles.ts";
import { LOG_PHASES } from "./deployment/phases.ts";
import { startBoki } from "./deployment/start.ts";
import { BOKI_CORE } from "./explore/core.ts";
import type { LogCase } from "./fuzz/case.ts";
import { BOKI_FUZZING } from "./fuzz/fuzzing.ts";
import { INVARIANTS } from "./invariants/violations.ts";
import { LOG_PICTURE } from "./picture/picture.ts";
import { BOKI_SETTINGS, CLUSTER_SETTINGS, NETWORK_SETTINGS } from "./protocol/config.ts";
import { DEFECTS } from "./protocol/defects.ts";
import { MUTATIONS } from "./protocol/mutations.ts";
import type { BokiScenario } from "./scenario.ts";
import type { WorkloadConfig } from "./workload/config.ts";
import { OPERATIONS } from "./workload/operations.ts";

const SCALING: Scaling = {
  stations: {
    threads: {
      gateway: ["boki.gatewayThreads"],
      engine: ["boki.engineThreads", "cluster.engines"],
      storage: ["boki.storageThreads", "cluster.storages"],
      sequencer: ["boki.sequencerThreads"],
      worker: ["cluster.workersPerEngine", "cluster.engines"],
    },
    cores: {
      gateway: ["cluster.coresPerHost"],
      engine: ["cluster.coresPerHost", "cluster.engines"],
      storage: ["cluster.coresPerHost", "cluster.storages"],
      sequencer: ["cluster.coresPerHost"],
      worker: ["cluster.coresPerHost", "cluster.engines"],
    },
    nic: { engine: ["cluster.engines"], storage: ["cluster.storages"] },
    disk: { storage: ["cluster.storages"] },
  },
  otherwise: ["cluster.workersPerEngine"],
};

export const boki: FuzzTarget<LogCase, BokiScenario> = {
  name: "boki",
  summary: "Boki's shared log, ordered by a replicated metalog",
  settings: BOKI_SETTINGS,
  operations: OPERATIONS,
  phases: LOG_PHASES,
  decisions: ["orderedCount", "reportDelay", "cutDelay", "readReplica", "pickNode"],
  exploredDecisions: { orderedCount: { storages: 3 } },
  invariants: INVARIANTS,
  mutations: MUTATIONS,
  defects: DEFECTS,

  start: startBoki,
  measuredOperations: ({ workloads }) => [...new Set(workloads.flatMap(measuredBy))],
  workloadNames: ({ workloads }) => workloads.map(({ name }) => name),
  offeredLoad({ workloads }, operation) {
    // Looping clients also measure operations that their mix does not name, so any workload may be the
    // source.
    const own = workloads.filter((each) => measuredBy(each).includes(operation));
    return (own.length > 0 ? own : workloads).map((each) => loadOf(each));
  },
  countedOperations: ({ workloads }) =>
    workloads.filter(({ arrival }) => isOpenLoop(arrival)).map(({ name }) => `call ${name}`),
  constants: () => ({ costs: COSTS, sections: { network: NETWORK_SETTINGS, cluster: CLUSTER_SETTINGS } }),
  scaling: SCALING,
  reconfigurations: (scenario) => scenario.reconfigurations,
  historyLines,
  historyObservations: HISTORY_OBSERVATIONS,
  faultRoles: (scenario) => logFaultRoles(scenario.boki),
  fuzz: BOKI_FUZZING,
  brokenAssumptions: ({ cluster, boki, network, defects }, periods) =>
    brokenLogAssumptions({ population: cluster, settings: boki, network, defects }, periods),
  explored: BOKI_CORE,
  presentation: {
    columns: [
      ["client", "gateway", "worker"],
      ["engine"],
      ["storage"],
      ["sequencer"],
      ["zookeeper", "controller", "operator"],
    ],
    leaders: ["primary"],
    sliders: ["cluster.engines", "cluster.storages", "boki.localCut", "boki.globalCut"],
    picture: LOG_PICTURE,
  },
};

const measuredBy = ({ name, mix, arrival }: WorkloadConfig): string[] =>
  operationsOfClients(name, mix, isOpenLoop(arrival));

const isOpenLoop = ({ kind }: Arrival): boolean => kind !== "closedLoop" && kind !== "paced";
