/** How long a deployment takes to come up. A run's own clock, its warm-up and its load begin after that. */

import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { DeploymentConfig } from "../../applications/deployment.ts";
import { INITIAL_WORKERS } from "../protocol/config.ts";
import { COSTS, type Costs } from "./costs.ts";

/** Of hundreds of workers that are launched at once, the last has connected. */
export const START_UP_NANOS: Nanos = SECOND;

/** Hardly a launch is delayed for longer. */
const LAUNCH_DELAY_NANOS: Nanos = 400 * MILLISECOND;
/** Processors are shared unevenly, and neighbours take some of them. */
const MARGIN = 1.25;

/** Whole seconds, more than one where the first workers of all functions keep a node's processors busy for longer. */
export function startUpOf(config: Pick<DeploymentConfig, "application" | "cluster" | "costs">): Nanos {
  const { launchCpp, launchShared } = { ...COSTS, ...(config.costs as Partial<Costs>) };
  const { coresPerNode, siblingSlowdown } = config.cluster;
  let allNanos = 0;
  // The workers of one process start one after the other.
  let longestNanos = 0;
  for (const { language, minWorkers = INITIAL_WORKERS } of config.application.functions) {
    allNanos += minWorkers * (language === "cpp" ? launchCpp : launchShared);
    if (language !== "cpp") longestNanos = Math.max(longestNanos, minWorkers * launchShared);
  }
  const busyNanos = siblingSlowdown * Math.max(allNanos / coresPerNode, longestNanos);
  return START_UP_NANOS * Math.ceil((MARGIN * busyNanos + LAUNCH_DELAY_NANOS) / START_UP_NANOS);
}
