/** The systems that Nightcore is compared with, each as a `System` (docs/models/baselines.md). */

import type { Nanos } from "../../sim/units.ts";
import type { ApplicationScenario } from "../applications/hosting/scenario.ts";
import { deploymentOf, runningApplication } from "../applications/hosting/start.ts";
import { hostsApplications, storeFaults } from "../applications/hosting/system.ts";
import { RUNTIME_PHASES } from "../nightcore/deployment/phases.ts";
import { instanceResourcePools } from "../nightcore/deployment/resource-pools.ts";
import type { Running } from "../system/run/running.ts";
import type { System } from "../system/system.ts";
import {
  type BaselineConfig,
  LAMBDA_SETTINGS,
  type LambdaConfig,
  OPENFAAS_SETTINGS,
  type OpenFaasConfig,
  RPC_SETTINGS,
  type RpcConfig,
} from "./config.ts";
import { COSTS } from "./costs.ts";
import { exploredBaseline } from "./explored.ts";
import { createLambda, throttlingWarnings } from "./lambda.ts";
import { createOpenFaas } from "./openfaas.ts";
import type { ProxyState } from "./proxy.ts";
import { BASELINE_ROLES, type Baseline, selectBaselineProcesses } from "./role-selectors.ts";
import { createRpc } from "./rpc.ts";

export interface BaselineScenario extends ApplicationScenario {
  readonly rpc: RpcConfig;
  readonly openfaas: OpenFaasConfig;
  readonly lambda: LambdaConfig;
  /** Calls time out as they do on Nightcore, so that variants are comparable. */
  readonly nightcore: { readonly callTimeoutNanos: Nanos };
}

function baseline(
  name: Baseline,
  { summary, settings }: Pick<System, "summary" | "settings">,
  create: (config: BaselineConfig, scenario: BaselineScenario) => Pick<Running, "simulation" | "sections">,
): System<BaselineScenario> {
  // There is only one gateway.
  const targets = BASELINE_ROLES[name].map((role) => (role === "gateway" ? role : `any ${role}`));
  return {
    ...hostsApplications({ costs: COSTS, hasLog: false, observesHandlers: false }),
    name,
    summary,
    settings,
    phases: RUNTIME_PHASES,
    mutations: {},
    explored: exploredBaseline(name, summary),
    start(scenario, options) {
      const { callTimeoutNanos } = scenario.nightcore;
      const { simulation, sections } = create(
        { ...deploymentOf(scenario, options), callTimeoutNanos },
        scenario,
      );
      const nodes = name === "lambda" ? 1 : scenario.cluster.nodes;
      const instances = instanceResourcePools(scenario.application, nodes, () => {
        // Only OpenFaaS and Lambda have instances, and their gateway is the first process.
        const pool = (simulation.stateOf(0) as ProxyState | undefined)?.pool;
        return pool === undefined ? [] : [pool];
      });
      return {
        ...runningApplication(simulation, scenario.application, instances),
        ...(sections && { sections }),
        // The servers are up from the start.
        startUpNanos: 0,
        holdersOf: () => selectBaselineProcesses(simulation, name),
      };
    },
    scenarioFaults: (scenario) => [
      ...targets.flatMap((target) => [{ crash: target }, { pause: target }, { reset: target }]),
      ...storeFaults(scenario),
    ],
  };
}

export const rpc = baseline(
  "rpc",
  { summary: "containerized RPC servers", settings: RPC_SETTINGS },
  (config, scenario) => createRpc({ ...config, rpc: scenario.rpc }),
);

export const openFaas = baseline(
  "openfaas",
  { summary: "OpenFaaS, where every call passes through the gateway", settings: OPENFAAS_SETTINGS },
  (config, scenario) => createOpenFaas({ ...config, openfaas: scenario.openfaas }),
);

export const lambda: System<BaselineScenario> = {
  ...baseline("lambda", { summary: "AWS Lambda", settings: LAMBDA_SETTINGS }, (config, scenario) =>
    createLambda({ ...config, lambda: scenario.lambda }),
  ),
  warnings: throttlingWarnings,
  presentation: { sliders: ["lambda.concurrency"] },
};
