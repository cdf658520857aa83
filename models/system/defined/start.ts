/** Builds the deployment for one run of a scenario of a `defineSystem` value. */

import { FOREVER } from "../../../sim/units.ts";
import type { AnyDefinition } from "../definition.ts";
import type { Running, RunOptions } from "../run/running.ts";
import type { StandardScenario } from "../scenario.ts";
import { createSystem } from "./deployment.ts";
import { settleRun } from "./settle.ts";

export function startDefined(
  system: AnyDefinition,
  scenario: StandardScenario,
  options: RunOptions,
): Running {
  const { settings, network, disk, mutation, check, warmupNanos, workloads } = scenario;
  const { seed, mode, completions, history, seriesIntervalNanos } = options;
  const endNanos = warmupNanos + scenario.durationNanos;
  const quietNanos = (system.startUpNanos?.(settings) ?? 0) + Math.max(endNanos, options.healedFromNanos);
  const deployment = createSystem(system, {
    seed,
    mode,
    completions,
    history,
    seriesIntervalNanos,
    warmupNanos,
    settings,
    network,
    disk,
    check,
    quietNanos,
    mutation: Object.keys(system.mutations ?? {})[mutation - 1],
    clients: workloads.map(({ stopNanos = FOREVER, ...workload }) => ({ ...workload, stopNanos })),
  });
  const { simulation, nodes, dynamicRoles, invariants, startUpNanos, backgroundWork } = deployment;
  return {
    simulation,
    startUpNanos,
    holdersOf: (part) => dynamicRoles.get(part)?.() ?? nodes,
    invariants,
    backgroundWork,
    stopLoad: deployment.stopLoad,
    ...(check && { settle: (periods) => settleRun(system, deployment, quietNanos, periods) }),
  };
}
