/** Reads the instance pools of a run for its results. */

import type { Address } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Nanos } from "../../sim/units.ts";
import type { InstanceUsage, ResultSections } from "../system/run/result-sections.ts";
import type { ScaledFunction } from "./spec.ts";
import { type FunctionState, type InstancePool, noTotals, secondsBetween, type Totals } from "./state.ts";

/**
 * Returns the `instances` section, or no section if no function has instance settings. `holders` are the
 * processes that embed a pool, and `poolOf` finds the pool in the state of one. Call it before the run starts,
 * because it saves the totals of a pool whose process crashes.
 */
export function instanceSections<State>(
  simulation: Simulation,
  functions: readonly ScaledFunction[],
  holders: readonly Address[],
  poolOf: (state: State) => InstancePool | undefined,
): Pick<ResultSections, "instances"> {
  const managed = functions.flatMap(({ instances }, fn) => (instances === undefined ? [] : [fn]));
  if (managed.length === 0) return {};
  let ofCrashed = functions.map(noTotals);
  simulation.keep("instances", {
    save: () => structuredClone(ofCrashed),
    restore(saved) {
      ofCrashed = structuredClone(saved as Totals[]);
    },
  });
  simulation.followLifecycle((_event, _addresses, lastStates) => {
    for (const address of holders.filter((each) => lastStates.has(each))) {
      const pool = poolOf(lastStates.get(address) as State);
      if (pool !== undefined) addCrashed(ofCrashed, pool, simulation.nowNanos);
    }
  });

  function usage(nowNanos: Nanos): InstanceUsage[] {
    const pools = holders.flatMap((address) =>
      simulation.isUp(address) ? (poolOf(simulation.stateOf(address) as State) ?? []) : [],
    );
    return managed.map((fn) => {
      const { memoryBytes } = functions[fn]!.instances!;
      const sum = { ...ofCrashed[fn]!, starting: 0, busy: 0, idle: 0, memoryBytes };
      for (const pool of pools) {
        const state = pool.functions[fn];
        if (state === undefined) continue;
        addTotals(sum, state, nowNanos);
        sum.starting += state.starting;
        sum.busy += state.size - state.starting - state.idle.length;
        sum.idle += state.idle.length;
      }
      return sum;
    });
  }
  return { instances: { functions: managed.map((fn) => functions[fn]!.name), usage } };
}

const TOTALS = Object.keys(noTotals()) as (keyof Totals)[];

function addTotals(
  sum: Totals,
  { totals, accruedNanos, size, starting, idle }: FunctionState,
  nowNanos: Nanos,
): void {
  for (const name of TOTALS) sum[name] += totals[name];
  const seconds = secondsBetween(accruedNanos, nowNanos);
  sum.busySeconds += seconds * (size - idle.length);
  sum.startingSeconds += seconds * starting;
  sum.idleSeconds += seconds * idle.length;
}

/** Adds the totals of a pool whose instances all stop now. */
function addCrashed(sums: readonly Totals[], pool: InstancePool, nowNanos: Nanos): void {
  pool.functions.forEach((state, fn) => {
    if (state !== undefined) addTotals(sums[fn]!, state, nowNanos);
  });
  for (const { fn, startedNanos } of pool.instances.values()) {
    sums[fn]!.stopped++;
    sums[fn]!.lifetimeSeconds += secondsBetween(startedNanos, nowNanos);
  }
}
