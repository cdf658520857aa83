/** Builds the deployment for one run of an application on Nightcore. */

import type { ApplicationScenario } from "../../applications/hosting/scenario.ts";
import { selectService } from "../../applications/hosting/service-selector.ts";
import { deploymentOf, runningApplication } from "../../applications/hosting/start.ts";
import { instanceSections } from "../../instances/usage.ts";
import { observerOf } from "../../system/invariants.ts";
import { backlogNanosOf } from "../../system/run/backlog.ts";
import type { Running, RunOptions } from "../../system/run/running.ts";
import type { EngineState } from "../engine/state.ts";
import { createRuntimeInvariants } from "../invariants/invariants.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import { executionsOf } from "../worker/state.ts";
import { followAsyncCalls } from "./async-calls.ts";
import { createNightcore, type NightcoreDeployment } from "./cluster.ts";
import { measureHandlers } from "./handler-latency.ts";
import { poolSizes } from "./pool-sizes.ts";
import { resourcePoolsOf } from "./resource-pools.ts";
import { selectProcesses } from "./role-selectors.ts";
import { startUpOf } from "./start-up.ts";

export interface NightcoreScenario extends ApplicationScenario {
  readonly nightcore: NightcoreConfig;
}

export function startNightcore(scenario: NightcoreScenario, options: RunOptions): Running {
  const { application, nightcore, mutation } = scenario;
  const functions = application.functions.map(({ name }) => name);
  const startUpNanos = startUpOf(scenario);
  const invariants = scenario.check
    ? createRuntimeInvariants({
        settings: nightcore,
        functions,
        healedFromNanos: startUpNanos + options.healedFromNanos,
        detectionNanos: scenario.network.keepAliveNanos,
        backlogNanos: () => backlogNanosOf(deployment.simulation),
        clockOf: (process) => deployment.simulation.clockOf(process),
      })
    : undefined;
  const handlers = measureHandlers(scenario, () => deployment.simulation);
  const deployment: NightcoreDeployment = createNightcore({
    ...deploymentOf(scenario, options),
    nightcore,
    mutation,
    startUpNanos,
    ...observerOf(invariants?.observe, handlers),
  });
  followAsyncCalls(deployment);
  return {
    ...runningApplication(
      deployment.simulation,
      scenario,
      resourcePoolsOf(deployment, application),
      executionsOf,
    ),
    startUpNanos,
    holdersOf: (part) =>
      selectService(deployment.simulation, part) ?? selectProcesses(part, deployment, functions),
    invariants,
    sections: {
      pools: { functions, sizes: () => poolSizes(deployment, functions.length) },
      ...instanceSections(
        deployment.simulation,
        application.functions,
        deployment.nodes.map(({ engine }) => engine),
        (state: EngineState) => state.instances?.pool,
      ),
    },
  };
}
