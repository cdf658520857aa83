/** Tracks whose call each function worker runs. The workers measure the log operations of all workloads. */

import type { Address } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { Observation } from "../protocol/observations.ts";
import type { OnceArgs } from "../workload/programs.ts";

/** Returns `Running.workloadAt`. The workers need `WorkerConfig.reportsCalls`. */
export function trackWorkloads(simulation: Simulation): (worker: Address) => string | undefined {
  const workloads = new Map<Address, string>();
  simulation.addObserver((at, observed) => {
    const observation = observed as Observation;
    if (observation.kind === "callReceived") workloads.set(at, (observation.args as OnceArgs).workload);
  });
  return (worker) => workloads.get(worker);
}
