/** The fault budget of Nightcore with Boki's log. It is that of the log, because Nightcore has none. */

import type { FaultPeriod } from "../../sim/faults/fault.ts";
import { brokenLogAssumptions } from "../boki/deployment/broken-assumptions.ts";
import type { BrokenAssumption } from "../system/run/fault-budget.ts";
import type { NightcoreBokiScenario } from "./start.ts";

/** See `System.brokenAssumptions`. */
export const brokenAssumptions = (
  { cluster, network, log }: NightcoreBokiScenario,
  periods: readonly FaultPeriod[],
): BrokenAssumption[] =>
  brokenLogAssumptions(
    {
      population: { ...log.cluster, engines: cluster.nodes, spareEngines: 0 },
      settings: log.boki,
      network: { latency: network.latency, zookeeperDelay: log.zookeeperDelay },
      defects: log.defects,
    },
    periods,
  );
