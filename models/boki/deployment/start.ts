/** Builds the deployment for one run of a scenario of Boki's log. */

import { timerKey } from "../../../sim/events/timer-key.ts";
import { observerOf } from "../../system/invariants.ts";
import { backlogNanosOf } from "../../system/run/backlog.ts";
import type { Running, RunOptions } from "../../system/run/running.ts";
import { injectsFaults } from "../../system/scenario.ts";
import { createInvariants } from "../invariants/invariants.ts";
import { livenessLimitsOf } from "../invariants/liveness-limits.ts";
import { defectsOf } from "../protocol/defects.ts";
import type { BokiScenario } from "../scenario.ts";
import { STOP } from "../workload/client.ts";
import { APPEND_PHASES, createAppendAnatomy } from "./append-anatomy.ts";
import { flushWork } from "./background-work.ts";
import { createDeployment, type Deployment, START_UP_NANOS } from "./cluster.ts";
import { diagnoseLog } from "./diagnosis.ts";
import { resourcePoolsOf } from "./resource-pools.ts";
import { holdersOf } from "./role-selectors.ts";
import { createViewChanges } from "./view-changes.ts";
import { trackWorkloads } from "./worker-workloads.ts";

/** The latency breakdown samples one in this many appends. */
const ANATOMY_EVERY = 16;

export function startBoki(scenario: BokiScenario, options: RunOptions): Running {
  const { seed, mode, completions, history, seriesIntervalNanos, healedFromNanos } = options;
  const { warmupNanos } = scenario;
  const anatomy = createAppendAnatomy(ANATOMY_EVERY, START_UP_NANOS + warmupNanos);
  const invariants = scenario.check
    ? createInvariants({
        ...livenessLimitsOf({
          boki: scenario.boki,
          latency: scenario.network.latency,
          hasFaults: injectsFaults(scenario),
          timesOut: !defectsOf(scenario.defects).noTimeouts,
        }),
        backlogNanos: () => backlogNanosOf(deployment.simulation),
        inspected: (): Deployment => deployment,
        healedFromNanos: START_UP_NANOS + healedFromNanos,
      })
    : undefined;
  const changesViews = injectsFaults(scenario) || scenario.reconfigurations.length > 0;
  const viewChanges = changesViews ? createViewChanges() : undefined;
  const deployment = createDeployment({
    seed,
    mode,
    cluster: scenario.cluster,
    boki: scenario.boki,
    network: scenario.network,
    disk: scenario.disk,
    costs: scenario.costs,
    workloads: scenario.workloads,
    mutation: scenario.mutation,
    defects: scenario.defects,
    reconfigurations: scenario.reconfigurations,
    completions,
    history,
    warmupNanos,
    seriesIntervalNanos,
    ...observerOf(anatomy.observe, invariants?.observe, viewChanges?.observe),
  });
  return {
    simulation: deployment.simulation,
    startUpNanos: START_UP_NANOS,
    holdersOf: (part) => holdersOf(part, deployment),
    invariants,
    sections: {
      viewChanges: viewChanges?.changes ?? [],
      anatomy: { phases: APPEND_PHASES, appends: anatomy.appends },
    },
    stopLoad() {
      const { processes, timers, nowNanos } = deployment.simulation;
      for (const process of processes)
        if (process.role === "client" && process.up) timers.arm(process, timerKey(STOP), nowNanos);
    },
    diagnose: () => diagnoseLog(deployment.simulation, () => "cluster"),
    backgroundWork: () => flushWork(deployment.simulation, scenario.costs),
    ...(scenario.workloads.length > 1 && { workloadAt: trackWorkloads(deployment.simulation) }),
    resourcePools: () => resourcePoolsOf(deployment),
    poolOf: (station, role) =>
      role === "worker" && !station.endsWith("/cores")
        ? `engine-${station.slice("worker-".length, station.indexOf("."))}/workers`
        : undefined,
  };
}
