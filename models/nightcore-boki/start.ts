/** Builds the deployment for one run of an application on Nightcore with Boki's log. */

import { deploymentOf, runningApplication } from "../applications/hosting/start.ts";
import { flushWork } from "../boki/deployment/background-work.ts";
import { diagnoseLog } from "../boki/deployment/diagnosis.ts";
import { logSizeOf } from "../boki/deployment/log-size.ts";
import { createViewChanges } from "../boki/deployment/view-changes.ts";
import { livenessLimitsOf } from "../boki/invariants/liveness-limits.ts";
import type { BokiConfig, NetworkConfig } from "../boki/protocol/config.ts";
import type { DefectId } from "../boki/protocol/defects.ts";
import { instanceSections } from "../instances/usage.ts";
import { followAsyncCalls } from "../nightcore/deployment/async-calls.ts";
import { measureHandlers } from "../nightcore/deployment/handler-latency.ts";
import { poolSizes } from "../nightcore/deployment/pool-sizes.ts";
import { resourcePoolsOf } from "../nightcore/deployment/resource-pools.ts";
import type { NightcoreScenario } from "../nightcore/deployment/start.ts";
import { executionsOf } from "../nightcore/worker/state.ts";
import type { DiskConfig } from "../system/constants/hardware.ts";
import { type Checker, monitorInvariants, observerOf, type Reporter } from "../system/invariants.ts";
import type { Running, RunOptions } from "../system/run/running.ts";
import { injectsFaults } from "../system/scenario.ts";
import type { NightcoreBokiConfig } from "./cluster.ts";
import { combinedStartUpOf, createNightcoreBoki, type NightcoreBokiDeployment } from "./cluster.ts";
import type { CombinedEngineState } from "./engine.ts";
import type { CombinedGatewayState } from "./gateway.ts";
import { byModel, hasForgotten, holdersOf, runtimePart } from "./inspect.ts";
import { COMBINED_INVARIANTS, createCombinedChecker } from "./invariants.ts";

/** The configuration of the shared log. Its engines run on the worker nodes. */
export interface SharedLogScenario {
  readonly cluster: NightcoreBokiConfig["logCluster"];
  readonly boki: BokiConfig;
  readonly disk: DiskConfig;
  readonly zookeeperDelay: NetworkConfig["zookeeperDelay"];
  /** The enabled defects of the released log. */
  readonly defects: readonly DefectId[];
}

export interface NightcoreBokiScenario extends NightcoreScenario {
  readonly log: SharedLogScenario;
}

export function startNightcoreBoki(scenario: NightcoreBokiScenario, options: RunOptions): Running {
  const { application, nightcore, mutation, log } = scenario;
  const functions = application.functions.map(({ name }) => name);
  const startUpNanos = combinedStartUpOf(scenario);
  const healedFromNanos = startUpNanos + options.healedFromNanos;
  const createChecker = (violations: Reporter): Checker => {
    const limits = livenessLimitsOf({
      boki: log.boki,
      latency: scenario.network.latency,
      hasFaults: injectsFaults(scenario) || scenario.operationFaults !== undefined,
      timesOut: true,
    });
    // The gateway sends no calls to a restarted engine until ZooKeeper lists it.
    const detectionNanos = scenario.network.keepAliveNanos + limits.recoveryNanos;
    return createCombinedChecker(violations, () => deployment, {
      runtime: { settings: nightcore, functions, healedFromNanos, detectionNanos },
      log: { ...limits, healedFromNanos },
    });
  };
  const invariants = scenario.check ? monitorInvariants(COMBINED_INVARIANTS, createChecker) : undefined;
  const viewChanges = injectsFaults(scenario) ? createViewChanges() : undefined;
  const handlers = measureHandlers(scenario, () => deployment.simulation);
  const deployment: NightcoreBokiDeployment = createNightcoreBoki({
    ...deploymentOf(scenario, options),
    nightcore,
    mutation,
    boki: log.boki,
    logCluster: log.cluster,
    disk: log.disk,
    zookeeperDelay: log.zookeeperDelay,
    defects: log.defects,
    ...observerOf(
      invariants?.observe,
      (viewChanges ?? handlers) && byModel(() => deployment, viewChanges?.observe, handlers),
    ),
  });
  followAsyncCalls(deployment, (state) => (state as CombinedEngineState | CombinedGatewayState).runtime);
  return {
    ...runningApplication(
      deployment.simulation,
      scenario,
      resourcePoolsOf(runtimePart(deployment), application),
      executionsOf,
    ),
    startUpNanos,
    backgroundWork: () => flushWork(deployment.simulation, scenario.costs),
    holdersOf: (part) => holdersOf(part, deployment, functions),
    diagnose: () => diagnoseLog(deployment.simulation, (role) => (role === "engines" ? undefined : "log")),
    hasForgotten: (process, operation) => hasForgotten(deployment, process, operation),
    invariants,
    sections: {
      viewChanges: viewChanges?.changes ?? [],
      logSize: logSizeOf(deployment.simulation, log.boki.userlogReplicas),
      pools: { functions, sizes: () => poolSizes(runtimePart(deployment), functions.length) },
      ...instanceSections(
        deployment.simulation,
        application.functions,
        deployment.nodes.map(({ engine }) => engine),
        (state: CombinedEngineState) => state.runtime.instances?.pool,
      ),
    },
  };
}
