/** What experiments want to know of scenarios of systems that are described in one value. */

import { HOST_NETWORK_SETTINGS } from "../../../models/system/hardware.ts";
import { operationsOfClients } from "../../../models/system/operation-names.ts";
import type { DefinedScenario } from "../../format/scenario.ts";
import type { Answers } from "../answers.ts";
import { constantsIn } from "../constants.ts";
import { definedSystem } from "./known.ts";

export const aboutDefined: Answers<DefinedScenario> = {
  loadsOf: ({ workloads }, operation) => workloads.flatMap((each) => partOf(each, operation)),
  countedIn: ({ workloads }) => [
    ...new Set(workloads.flatMap(({ mix }) => Object.keys(mix).filter((name) => (mix[name] ?? 0) > 0))),
  ],
  hasInvariants: ({ system }) => definedSystem(system)?.check !== undefined,
  constantsOf: (scenario) => constantsIn("network", HOST_NETWORK_SETTINGS, scenario),
  operationsOf: ({ workloads }) => [
    ...new Set(workloads.flatMap(({ mix }) => operationsOfClients("", mix, false))),
  ],
  roomFor: { threads: {}, cores: {}, disk: {}, nic: {} },
  roomOtherwise: [],
};

/** As much of a load as one of its operations is. */
function partOf(load: DefinedScenario["workloads"][number], operation: string): (typeof load)[] {
  const { arrival, mix } = load;
  const share = (mix[operation] ?? 0) / Object.values(mix).reduce((sum, each) => sum + each, 0);
  if (share === 0) return [];
  return [
    "perSecond" in arrival
      ? { ...load, arrival: { ...arrival, perSecond: share * arrival.perSecond } }
      : load,
  ];
}
