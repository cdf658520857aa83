/**
 * Captures the state of one process at a given time, and the changes that each later step makes
 * (docs/guides/debugger.md).
 */

import { suggestion } from "../../scenarios/format/problems.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { ExplanationError } from "../../scenarios/tracing/explanation.ts";
import { type Patch, type Plain, patchesBetween, plainOf } from "../../scenarios/tracing/plain-state.ts";
import type { Nanos } from "../../sim/units.ts";
import { buildReplication } from "../replication/build.ts";
import type { ReplicationProgress } from "../replication/spec.ts";

/** @internal */
export interface StatesSpec {
  readonly scenario: AnyScenario;
  readonly variant: string;
  readonly seed: number;
  readonly replication: number;
  /** Name of the process. */
  readonly node: string;
  /** The time of the snapshot, counted from the start of the warm-up. */
  readonly atNanos: Nanos;
  /** The end of the period whose changes are recorded. Undefined records only the snapshot. */
  readonly untilNanos: Nanos | undefined;
  /** Omits the steps that do not change the state. */
  readonly changesOnly?: boolean | undefined;
}

/** One step of a process and the changes that it made. */
export interface StateChange {
  /**
   * The start of the step. The state changes at this time; the step's messages leave after its CPU time has
   * elapsed.
   */
  readonly atNanos: Nanos;
  /** The inputs that the step handled. Empty if the change is a restart of the process. */
  readonly inputs: readonly { readonly kind: string; readonly name: string; readonly from: string | null }[];
  readonly patches: readonly Patch[];
}

/** The state of a process at a given time, and its changes step by step until a later time. */
export interface States {
  readonly format: "bokisim-states-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  readonly file: string;
  readonly variant: string;
  readonly seed: number;
  readonly node: string;
  readonly atNanos: Nanos;
  readonly untilNanos: Nanos | null;
  /** Whether the process was up. If it was down, `state` is its last state. */
  readonly up: boolean;
  readonly state: Plain;
  readonly changes: readonly StateChange[];
}

/**
 * The maximum number of recorded steps. Each copies the state twice, and a longer list would be unreadable.
 */
export const STEPS_MAX = 500;
const SLICES = 100;

/**
 * Runs the simulation and captures the states. Throws `ExplanationError` if the request is invalid. @internal
 */
export function statesOf(
  spec: StatesSpec,
  version: string,
  report: (progress: ReplicationProgress) => void = () => {},
): States {
  const { scenario, variant, seed, replication, node, atNanos, untilNanos } = spec;
  const endNanos = scenario.warmupNanos + scenario.durationNanos;
  const last = untilNanos ?? atNanos;
  if (last > endNanos) {
    throw new ExplanationError(
      `${last / 1e9} s is after the run ends at ${endNanos / 1e9} s (including the warm-up)`,
    );
  }
  const { running } = buildReplication({ scenario, seed, replication, mode: "fast" });
  const { simulation, startUpNanos } = running;
  const names = simulation.processes.map(({ name }) => name);
  const address = names.indexOf(node);
  if (address < 0) {
    throw new ExplanationError(`no process is named ${node}${suggestion(node, names, "processes")}`);
  }
  // Starts a lazily started process now, so that it has a state. This does not affect the run.
  const { cell } = simulation.wake(address);
  simulation.start();
  simulation.run(startUpNanos);
  for (let slice = 1; slice <= SLICES; slice++) {
    simulation.run(startUpNanos + Math.floor((atNanos * slice) / SLICES));
    report({ simulatedNanos: simulation.nowNanos - startUpNanos, events: simulation.events });
  }
  const { up } = simulation.processes[address]!;
  const state = plainOf(cell[0]);
  const changes: StateChange[] = [];
  if (untilNanos !== undefined) {
    let before = state;
    const changed = (inputs: StateChange["inputs"]): void => {
      const after = plainOf(cell[0]);
      const patches = patchesBetween(before, after);
      before = after;
      if ((inputs.length === 0 || spec.changesOnly === true) && patches.length === 0) return;
      changes.push({ atNanos: simulation.nowNanos - startUpNanos, inputs, patches });
      if (changes.length > STEPS_MAX) {
        throw new ExplanationError(
          `${node} takes more than ${STEPS_MAX} steps in that period; choose a shorter one that ends before ${changes.at(-1)!.atNanos / 1e9}s`,
        );
      }
    };
    simulation.followSteps(address, {
      // If the state changed between two steps, the process has restarted.
      before: () => changed([]),
      after: (kind, name, from) =>
        changed([{ kind, name: String(name), from: from === undefined ? null : names[from]! }]),
    });
    simulation.run(startUpNanos + untilNanos);
    changed([]);
  }
  return {
    format: "bokisim-states-1",
    bokisimVersion: version,
    scenario: scenario.name,
    file: scenario.file,
    variant,
    seed,
    node,
    atNanos,
    untilNanos: untilNanos ?? null,
    up,
    state,
    changes,
  };
}
