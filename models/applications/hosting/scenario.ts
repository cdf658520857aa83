/** The part of a scenario that is the same for every system that hosts applications. */

import type { Nanos } from "../../../sim/units.ts";
import type { CollectionSettings } from "../../functions/collection-settings.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import type { Scenario } from "../../system/scenario.ts";
import type { Application } from "../application.ts";
import type { ClientsConfig, ClusterConfig } from "../deployment.ts";
import type { NetworkConfig } from "../network.ts";

export interface ApplicationScenario extends Scenario {
  readonly application: Application;
  readonly cluster: ClusterConfig;
  readonly network: NetworkConfig;
  readonly workflows: WorkflowSettings;
  /** Absent if the log is not garbage-collected. */
  readonly collection?: CollectionSettings;
  readonly clients: readonly ClientsConfig[];
  /** The baselines use this setting too. */
  readonly nightcore: { readonly callTimeoutNanos: Nanos };
}
