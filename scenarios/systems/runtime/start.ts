/** Running a scenario of an application, on whichever system it names. */

import type { DeploymentConfig } from "../../../models/applications/deployment.ts";
import { applicationPlacesOf } from "../../../models/applications/places.ts";
import { createLambda } from "../../../models/baselines/lambda.ts";
import { createOpenFaas } from "../../../models/baselines/openfaas.ts";
import { type Baseline, baselinePlayers } from "../../../models/baselines/parts.ts";
import { createRpc } from "../../../models/baselines/rpc.ts";
import { createNightcore, type NightcoreDeployment } from "../../../models/nightcore/deployment/cluster.ts";
import { RUNTIME_PHASES } from "../../../models/nightcore/deployment/phases.ts";
import { poolSizes } from "../../../models/nightcore/deployment/pools.ts";
import { placesOf } from "../../../models/nightcore/deployment/resource-pools.ts";
import { playersOf } from "../../../models/nightcore/deployment/role-selectors.ts";
import { startUpOf } from "../../../models/nightcore/deployment/start-up.ts";
import { createRuntimeInvariants } from "../../../models/nightcore/invariants/invariants.ts";
import { RUNTIME_INVARIANTS } from "../../../models/nightcore/invariants/violations.ts";
import { loopingSince } from "../../../models/nightcore/worker/loops.ts";
import { observerOf, type Running, type RunOptions } from "../../../models/system/running.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { RuntimeScenario } from "../../format/scenario.ts";
import { deploymentOf, measureHandlers, runtimePool } from "./application.ts";
import { startStack } from "./stack.ts";
import { tablesNeverWritten } from "./tables.ts";

export function startRuntime(scenario: RuntimeScenario, options: RunOptions): Running {
  const { system } = scenario;
  if (system === "nightcore-boki") return startStack(scenario, options);
  return system === "nightcore"
    ? startNightcore(scenario, options)
    : startBaseline(scenario, system, deploymentOf(scenario, options));
}

function startNightcore(scenario: RuntimeScenario, options: RunOptions): Running {
  const { application, nightcore, mutation } = scenario;
  const functions = application.functions.map(({ name }) => name);
  const startUpNanos = startUpOf(scenario);
  const invariants = scenario.check
    ? createRuntimeInvariants({
        settings: nightcore,
        functions,
        calmFromNanos: startUpNanos + options.calmFromNanos,
      })
    : undefined;
  const handlers = measureHandlers(scenario, () => deployment.simulation);
  const deployment: NightcoreDeployment = createNightcore({
    ...deploymentOf(scenario, options),
    nightcore,
    mutation,
    ...observerOf([
      ...(invariants === undefined ? [] : [invariants.observe]),
      ...(handlers === undefined ? [] : [handlers]),
    ]),
  });
  const workers = placesOf(deployment, application);
  const others = applicationPlacesOf(deployment.simulation, application);
  return {
    simulation: deployment.simulation,
    startUpNanos,
    playersOf: (part) => playersOf(part, deployment, functions),
    loopingSince: (nanos) => loopingSince(deployment, nanos),
    invariants: invariants && { ...invariants, rules: RUNTIME_INVARIANTS },
    viewChanges: [],
    anatomy: undefined,
    pools: { functions, sizes: () => poolSizes(deployment, functions.length) },
    places: () => [...workers(), ...others()],
    phases: RUNTIME_PHASES,
    slips: () => tablesNeverWritten(deployment.simulation, application),
    poolOf: runtimePool,
  };
}

/** Servers are up from the start, so nothing comes before the scenario's times. */
function startBaseline(scenario: RuntimeScenario, system: Baseline, config: DeploymentConfig): Running {
  const simulation = createBaseline(scenario, system, config);
  return {
    simulation,
    startUpNanos: 0,
    playersOf: () => baselinePlayers(simulation, system),
    invariants: undefined,
    viewChanges: [],
    anatomy: undefined,
    pools: undefined,
    places: applicationPlacesOf(simulation, scenario.application),
    phases: RUNTIME_PHASES,
    slips: () => tablesNeverWritten(simulation, scenario.application),
    poolOf: runtimePool,
  };
}

function createBaseline(scenario: RuntimeScenario, system: Baseline, config: DeploymentConfig): Simulation {
  const { rpc, openfaas, lambda } = scenario;
  const common = { ...config, callTimeoutNanos: scenario.nightcore.callTimeoutNanos };
  switch (system) {
    case "rpc":
      return createRpc({ ...common, rpc }).simulation;
    case "openfaas":
      return createOpenFaas({ ...common, openfaas }).simulation;
    case "lambda":
      return createLambda({ ...common, lambda }).simulation;
  }
}
