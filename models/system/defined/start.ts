/** Builds the deployment for one run of a scenario of a `defineSystem` value. */

import { FOREVER } from "../../../sim/units.ts";
import type { AnyDefinition } from "../definition.ts";
import { createSystem } from "../deployment.ts";
import type { Running, RunOptions } from "../run/running.ts";
import type { StandardScenario } from "../scenario.ts";

export function startDefined(
  system: AnyDefinition,
  scenario: StandardScenario,
  options: RunOptions,
): Running {
  const { settings, network, disk, mutation, check, warmupNanos, workloads } = scenario;
  const { seed, mode, completions, history, seriesIntervalNanos } = options;
  const { simulation, nodes, dynamicRoles, invariants, startUpNanos } = createSystem(system, {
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
    mutation: Object.keys(system.mutations ?? {})[mutation - 1],
    clients: workloads.map(({ stopNanos = FOREVER, ...workload }) => ({ ...workload, stopNanos })),
  });
  return { simulation, startUpNanos, holdersOf: (part) => dynamicRoles.get(part)?.() ?? nodes, invariants };
}
