/** Short, seeded runs of a shared log for tests. */

import { NETWORK_DEFAULTS } from "../../../models/boki/protocol/config.ts";
import { DISK_DEFAULTS } from "../../../models/system/constants/hardware.ts";
import { createSystem, type SystemConfig } from "../../../models/system/defined/deployment.ts";
import type { SystemDefinition } from "../../../models/system/definition.ts";
import { defaultsOf, type Settings, type ValuesOf } from "../../../models/system/settings.ts";
import type { FaultPlan } from "../../../sim/faults/fault.ts";
import { installFaults } from "../../../sim/faults/injector.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";

export interface RunOptions<S extends Settings> extends Partial<Omit<SystemConfig<S>, "settings">> {
  readonly settings?: Partial<ValuesOf<S>>;
  readonly faults?: FaultPlan;
  readonly untilNanos?: Nanos;
  /** Called with the simulation before it starts. */
  readonly prepare?: (simulation: Simulation) => void;
}

export function runLog<S extends Settings, Topology>(
  system: SystemDefinition<S, Topology>,
  { settings, faults, untilNanos = SECOND, prepare, ...options }: RunOptions<S>,
) {
  const deployment = createSystem(system, {
    seed: 1,
    mode: "fast",
    mutation: undefined,
    check: true,
    disk: DISK_DEFAULTS,
    clients: [],
    network: { ...NETWORK_DEFAULTS, coresPerHost: 8 },
    ...options,
    settings: { ...defaultsOf(system.settings), ...settings },
  });
  const { simulation, invariants } = deployment;
  if (faults !== undefined) installFaults(simulation, faults);
  prepare?.(simulation);
  simulation.start();
  simulation.run(untilNanos);
  invariants?.finish(untilNanos);
  return {
    ...deployment,
    /** The names of the violated invariants, in order of violation. */
    violated: [...new Set((invariants?.violations ?? []).map(({ invariant }) => invariant))],
    digest: String(simulation.digest),
    outputs: (operation: string): unknown[] => {
      const names = new Map<number, string>();
      return simulation.recorder.history.flatMap(({ type, name, operation: id, value }) => {
        if (type === "invoke") names.set(id, name);
        return type === "ok" && name === operation ? [value] : [];
      });
    },
  };
}
