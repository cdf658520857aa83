/** How long a deployment takes to start. Scenario time, warm-up and load begin afterwards. */

import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { DeploymentConfig } from "../../applications/deployment.ts";
import { INITIAL_WORKERS } from "../protocol/config.ts";
import { COSTS, type Costs } from "./costs.ts";

/** Long enough for hundreds of workers that are launched concurrently to connect. */
export const START_UP_NANOS: Nanos = SECOND;

/** Almost every launch takes less time than this. */
const LAUNCH_DELAY_NANOS: Nanos = 400 * MILLISECOND;
/** Allows for uneven scheduling and for CPU time taken by other tenants. */
const MARGIN = 1.25;

/**
 * Returns the start-up time in whole seconds. It exceeds one second if launching the initial workers keeps a
 * node's cores busy for long.
 */
export function startUpOf(config: Pick<DeploymentConfig, "application" | "cluster" | "costs">): Nanos {
  const { launchCpp, launchShared } = { ...COSTS, ...(config.costs as Partial<Costs>) };
  const { coresPerNode, siblingSlowdown } = config.cluster;
  let allNanos = 0;
  // The workers of one process start sequentially.
  let longestNanos = 0;
  for (const { language, minWorkers = INITIAL_WORKERS } of config.application.functions) {
    allNanos += minWorkers * (language === "cpp" ? launchCpp : launchShared);
    if (language !== "cpp") longestNanos = Math.max(longestNanos, minWorkers * launchShared);
  }
  const busyNanos = siblingSlowdown * Math.max(allNanos / coresPerNode, longestNanos);
  return START_UP_NANOS * Math.ceil((MARGIN * busyNanos + LAUNCH_DELAY_NANOS) / START_UP_NANOS);
}
