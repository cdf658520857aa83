/** A scenario of Boki's log: the deployment, its workloads, and the operator's reconfigurations. */

import type { DiskConfig } from "../system/constants/hardware.ts";
import type { Scenario } from "../system/scenario.ts";
import type { Reconfiguration } from "./control/operator.ts";
import type { BokiConfig, ClusterConfig, NetworkConfig } from "./protocol/config.ts";
import type { DefectId } from "./protocol/defects.ts";
import type { WorkloadConfig } from "./workload/config.ts";

export interface BokiScenario extends Scenario {
  readonly system: "boki";
  /** The enabled defects of the released code, including those that the profile enables. */
  readonly defects: readonly DefectId[];
  readonly cluster: ClusterConfig;
  readonly boki: BokiConfig;
  readonly network: NetworkConfig;
  readonly disk: DiskConfig;
  readonly workloads: readonly WorkloadConfig[];
  /** Times count from the start of the warm-up. */
  readonly reconfigurations: readonly Reconfiguration[];
}
