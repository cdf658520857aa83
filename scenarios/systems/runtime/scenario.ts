/**
 * The systems that host applications share one scenario format, so that a variant can switch between them.
 */

import type { Application } from "../../../models/applications/application.ts";
import { measurableOperations } from "../../../models/applications/hosting/measured-operations.ts";
import { BASELINES } from "../../../models/baselines/role-selectors.ts";
import type { BaselineScenario } from "../../../models/baselines/systems.ts";
import type { NightcoreBokiScenario } from "../../../models/nightcore-boki/start.ts";

export const RUNTIMES = ["nightcore", "nightcore-boki", ...BASELINES] as const;
export type Runtime = (typeof RUNTIMES)[number];

/** Whether functions run on Nightcore, with or without the log. */
export function isNightcore(system: Runtime): system is "nightcore" | "nightcore-boki" {
  return system === "nightcore" || system === "nightcore-boki";
}

export interface RuntimeScenario extends NightcoreBokiScenario, Omit<BaselineScenario, "nightcore"> {
  readonly system: Runtime;
}

/** Returns the operations that `expect` and `measured` may name. */
export const measurableOn = (system: Runtime, application: Application): string[] =>
  measurableOperations(application, {
    hasLog: system === "nightcore-boki",
    observesHandlers: isNightcore(system),
  });
