/** The systems that Nightcore is compared with, each as a `System` (docs/models/baselines.md). */

import { FOREVER, type Nanos } from "../../sim/units.ts";
import type { HealthCheckConfig } from "../applications/health-checks.ts";
import type { ApplicationScenario } from "../applications/hosting/scenario.ts";
import { applicationRows, selectService } from "../applications/hosting/service-selector.ts";
import { deploymentOf, runningApplication } from "../applications/hosting/start.ts";
import { hostsApplications, storeFaults } from "../applications/hosting/system.ts";
import { dynamodbLimit } from "../applications/hosting/throttled-keys.ts";
import { callTimeoutWarnings } from "../applications/hosting/warnings.ts";
import { RUNTIME_PHASES } from "../nightcore/deployment/phases.ts";
import type { Running } from "../system/run/running.ts";
import type { System } from "../system/system.ts";
import { followAsyncCalls } from "./async-calls.ts";
import { gatewayRetries } from "./background-work.ts";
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
import { diagnoseReplicas } from "./diagnosis.ts";
import { exploredBaseline } from "./explored.ts";
import { createLambda, throttlingWarnings } from "./lambda.ts";
import { createOpenFaas } from "./openfaas.ts";
import { baselineResourcePools } from "./resource-pools.ts";
import { BASELINE_ROLES, type Baseline, selectBaselineProcesses } from "./role-selectors.ts";
import { createRpc } from "./rpc.ts";

export interface BaselineScenario extends ApplicationScenario {
  readonly rpc: RpcConfig;
  readonly openfaas: OpenFaasConfig;
  readonly lambda: LambdaConfig;
  /** The timeout is 0 unless the scenario sets it. */
  readonly nightcore: { readonly callTimeoutNanos: Nanos };
  /** How long health checks take to remove a replica. Absent if they are off. */
  readonly detectionNanos?: Nanos;
  /** How long a probe waits for its reply. Absent if there is no limit. */
  readonly probeTimeoutNanos?: Nanos;
}

/** A run without faults needs no probes, because they cost nothing and would all succeed. */
function healthCheckOf({
  detectionNanos,
  probeTimeoutNanos = FOREVER,
  faults: { plan },
}: BaselineScenario): HealthCheckConfig | undefined {
  const starts = [
    ...plan.timed.map(({ atNanos }) => atNanos),
    ...(plan.repeated ?? []).map(({ fromNanos }) => fromNanos),
  ];
  if (detectionNanos === undefined || starts.length === 0) return undefined;
  return { detectionNanos, timeoutNanos: probeTimeoutNanos, fromNanos: Math.min(...starts) };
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
    warnings: callTimeoutWarnings,
    throttlingLimit: dynamodbLimit,
    explored: exploredBaseline(name, summary),
    start(scenario, options) {
      const { callTimeoutNanos } = scenario.nightcore;
      const { simulation, sections } = create(
        { ...deploymentOf(scenario, options), callTimeoutNanos, healthCheck: healthCheckOf(scenario) },
        scenario,
      );
      const nodes = name === "lambda" ? 1 : scenario.cluster.nodes;
      const pools = baselineResourcePools(simulation, scenario.application, nodes);
      return {
        ...runningApplication(simulation, scenario, pools),
        ...followAsyncCalls(simulation),
        ...(sections && { sections }),
        ...(name !== "rpc" && { backgroundWork: () => [gatewayRetries(simulation)] }),
        // The servers are up from the start.
        startUpNanos: 0,
        holdersOf: (part) => selectService(simulation, part) ?? selectBaselineProcesses(simulation, name),
        diagnose: () => diagnoseReplicas(simulation, scenario.application),
      };
    },
    faultRoles: ({ detectionNanos = 0, probeTimeoutNanos = 0 }) => ({
      rowsOf: applicationRows,
      detectionNanos: detectionNanos + probeTimeoutNanos,
    }),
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
  warnings: (counters) => [...throttlingWarnings(counters), ...callTimeoutWarnings(counters)],
  rejectingLimit: (counters) => (counters.has("proxy.throttled") ? "Lambda's concurrency limit" : undefined),
  presentation: { sliders: ["lambda.concurrency"] },
};
