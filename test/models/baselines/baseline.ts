/** Test deployments of Nightcore's baselines. */

import { CLUSTER_DEFAULTS, type DeploymentConfig } from "../../../models/applications/deployment.ts";
import { NETWORK_DEFAULTS } from "../../../models/applications/network.ts";
import {
  LAMBDA_SETTINGS,
  type LambdaConfig,
  OPENFAAS_SETTINGS,
  RPC_SETTINGS,
} from "../../../models/baselines/config.ts";
import { createLambda } from "../../../models/baselines/lambda.ts";
import { createOpenFaas } from "../../../models/baselines/openfaas.ts";
import type { Baseline } from "../../../models/baselines/role-selectors.ts";
import { createRpc } from "../../../models/baselines/rpc.ts";
import { defaultsOf } from "../../../models/system/settings.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { noopApplication, ONE_AT_A_TIME } from "../nightcore/noop.ts";

/** Builds a baseline without starting it. By default, one closed-loop client calls `noop`. */
export function createBaseline(
  system: Baseline,
  more: Partial<DeploymentConfig> = {},
  lambda: Partial<LambdaConfig> = {},
): Simulation {
  const config = {
    seed: 1,
    mode: "fast",
    application: noopApplication(0),
    cluster: CLUSTER_DEFAULTS,
    network: NETWORK_DEFAULTS,
    costs: {},
    clients: [{ name: "one", load: ONE_AT_A_TIME }],
    callTimeoutNanos: 5_000 * MILLISECOND,
    ...more,
  } as const;
  switch (system) {
    case "rpc":
      return createRpc({ ...config, rpc: defaultsOf(RPC_SETTINGS) }).simulation;
    case "openfaas":
      return createOpenFaas({ ...config, openfaas: defaultsOf(OPENFAAS_SETTINGS) }).simulation;
    case "lambda":
      return createLambda({ ...config, lambda: { ...defaultsOf(LAMBDA_SETTINGS), ...lambda } }).simulation;
  }
}

export function run(simulation: Simulation, forNanos: Nanos): Simulation {
  simulation.start();
  simulation.run(forNanos);
  return simulation;
}

export function requestsOf({ recorder }: Simulation) {
  return recorder.results().find(({ name }) => name === "request")!;
}
