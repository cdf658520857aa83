/** The types that all groups of checks share. */

import type { Simulation } from "../../../sim/simulation.ts";
import type { Deployment } from "../deployment/cluster.ts";
import type { Reference } from "./reference.ts";
import type { Violations } from "./violations.ts";

/** Read-only access to process states and disks, for checks that need more than observations. */
export interface Inspected extends Pick<Deployment, "engines" | "storages"> {
  /** For engines and workers, `stateOf` returns only the part of the state that belongs to the log. */
  readonly simulation: Pick<Simulation, "stateOf" | "processes" | "recorder">;
}

export interface CheckContext {
  readonly reference: Reference;
  readonly violations: Violations;
  readonly inspected: () => Inspected;
}
