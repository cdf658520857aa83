/** What experiments want to know of scenarios of the log. */

import { COSTS } from "../../../models/boki/deployment/costs.ts";
import { CLUSTER_SETTINGS, NETWORK_SETTINGS } from "../../../models/boki/protocol/config.ts";
import type { Arrival } from "../../../models/system/arrivals.ts";
import { operationsOfClients } from "../../../models/system/operation-names.ts";
import type { Scenario } from "../../format/scenario.ts";
import type { Answers } from "../answers.ts";
import { constantsIn, costConstants } from "../constants.ts";

export const aboutLog: Answers<Scenario> = {
  // Clients in a loop measure operations that their mix does not name: those may be anybody's.
  loadsOf({ workloads }, operation) {
    const own = workloads.filter((each) => measuredBy(each).includes(operation));
    return own.length > 0 ? own : workloads;
  },
  countedIn: ({ workloads }) =>
    workloads.filter(({ arrival }) => isOpen(arrival)).map(({ name }) => `call ${name}`),
  constantsOf: (scenario) => [
    ...costConstants(COSTS, scenario.costs),
    ...constantsIn("network", NETWORK_SETTINGS, scenario),
    ...constantsIn("cluster", CLUSTER_SETTINGS, scenario),
  ],
  operationsOf: ({ workloads }) => [...new Set(workloads.flatMap(measuredBy))],
  roomFor: {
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
  roomOtherwise: ["cluster.workersPerEngine"],
};

const measuredBy = ({ name, mix, arrival }: Scenario["workloads"][number]): string[] =>
  operationsOfClients(name, mix, isOpen(arrival));

const isOpen = ({ kind }: Arrival): boolean => kind !== "closedLoop" && kind !== "paced";
