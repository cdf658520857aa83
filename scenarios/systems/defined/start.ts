/** Running a scenario of a system that is described in one value. */

import { createSystem } from "../../../models/system/deployment.ts";
import type { Running, RunOptions } from "../../../models/system/running.ts";
import { FOREVER } from "../../../sim/units.ts";
import type { DefinedScenario } from "../../format/scenario.ts";
import { type AnySystem, definedSystem } from "./known.ts";
import { phasesOf } from "./phases.ts";

export function startDefined(scenario: DefinedScenario, options: RunOptions): Running {
  const system = systemOf(scenario);
  const { settings, network, disk, mutation, check, warmupNanos, workloads } = scenario;
  const { seed, mode, completions, history, seriesIntervalNanos } = options;
  const { simulation, nodes, promises, startUpNanos } = createSystem(system, {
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
  return {
    simulation,
    startUpNanos,
    playersOf: () => nodes,
    invariants: promises,
    viewChanges: [],
    anatomy: undefined,
    pools: undefined,
    places: () => [],
    phases: phasesOf(system),
    poolOf: () => undefined,
  };
}

/** The program of a scenario's system, which its reader and every thread that runs it have been given. */
export function systemOf({ system }: Pick<DefinedScenario, "system">): AnySystem {
  const known = definedSystem(system);
  if (known === undefined) throw new Error(`nobody has said what ${system} is`);
  return known;
}
