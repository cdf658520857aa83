/** Running a scenario of the log. */

import { APPEND_PHASES, createAppendAnatomy } from "../../../models/boki/deployment/append-anatomy.ts";
import {
  createDeployment,
  type Deployment,
  START_UP_NANOS,
} from "../../../models/boki/deployment/cluster.ts";
import { LOG_PHASES } from "../../../models/boki/deployment/phases.ts";
import { placesOf } from "../../../models/boki/deployment/resource-pools.ts";
import { playersOf } from "../../../models/boki/deployment/role-selectors.ts";
import { createViewChanges } from "../../../models/boki/deployment/view-changes.ts";
import { createInvariants } from "../../../models/boki/invariants/invariants.ts";
import { INVARIANTS } from "../../../models/boki/invariants/violations.ts";
import { observerOf, type Running, type RunOptions } from "../../../models/system/running.ts";
import { hasFaults, type Scenario } from "../../format/scenario.ts";

/** One append in so many is followed for the anatomy. */
const ANATOMY_EVERY = 16;

export function startBoki(scenario: Scenario, options: RunOptions): Running {
  const { seed, mode, completions, history, seriesIntervalNanos, calmFromNanos } = options;
  const { warmupNanos } = scenario;
  const anatomy = createAppendAnatomy(ANATOMY_EVERY, START_UP_NANOS + warmupNanos);
  const invariants = scenario.check
    ? createInvariants({
        blockingReadLimitNanos: scenario.boki.blockingReadLimitNanos,
        inspected: (): Deployment => deployment,
        calmFromNanos: START_UP_NANOS + calmFromNanos,
      })
    : undefined;
  const viewChanges = hasFaults(scenario) ? createViewChanges() : undefined;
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
    ...observerOf(
      [anatomy, invariants, viewChanges].flatMap((each) => (each === undefined ? [] : [each.observe])),
    ),
  });
  return {
    simulation: deployment.simulation,
    startUpNanos: START_UP_NANOS,
    playersOf: (part) => playersOf(part, deployment),
    invariants: invariants && { ...invariants, rules: INVARIANTS },
    viewChanges: viewChanges?.changes ?? [],
    anatomy: { phases: APPEND_PHASES, appends: anatomy.appends },
    pools: undefined,
    places: () => placesOf(deployment),
    phases: LOG_PHASES,
    poolOf: (station, role) =>
      role === "worker" && !station.endsWith("/cores")
        ? `engine-${station.slice("worker-".length, station.indexOf("."))}/workers`
        : undefined,
  };
}
