/** Builds a replication: deploys the scenario's system and installs its faults. */

import { systemOf } from "../../models/registry.ts";
import { watchDecisions } from "../../models/system/design/calls.ts";
import { withDesign } from "../../models/system/design/designs.ts";
import type { OperationMonitor } from "../../models/system/operations/monitor.ts";
import type { Running } from "../../models/system/run/running.ts";
import type { System } from "../../models/system/system.ts";
import { installZones } from "../../scenarios/format/faults/zones.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { FaultPeriod, FaultPlan } from "../../sim/faults/fault.ts";
import { installLiveFaults, type LiveFaults } from "../../sim/faults/injector.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { monitorOperations, operationFaultsEnd } from "../faults/operation-faults.ts";
import { hasFaults } from "../inputs/system-queries.ts";
import { lateWorkloadSpans } from "../windows/segments.ts";
import type { ReplicationSpec } from "./spec.ts";

/**
 * The interval lengths for time series. The longest suffices for a warm-up and a duration of seven days each.
 */
const INTERVALS_MILLIS = [
  1, 2, 5, 10, 20, 50, 100, 200, 400, 600, 1_200, 2_400, 6_000, 12_000, 30_000, 60_000, 120_000, 300_000,
  600_000, 1_200_000, 3_600_000, 7_200_000, 18_000_000,
];
/**
 * Longer intervals are built from steps of this length. Step ends are events of the run, so changing them
 * would change the digest.
 */
const STEP_NANOS_MAX = 1_200 * MILLISECOND;
const POINTS_WANTED = 80;
/** Runs with faults need a finer resolution, because a fault is short compared with the run. */
const POINTS_WANTED_WITH_FAULTS = 300;

/** A running deployment together with its system's phase names, as a tracer needs it. @internal */
export type Traceable = Running & Pick<System, "phases">;

/** A replication that is built but not started. Its warm-up begins at `running.startUpNanos`. @internal */
export interface Replication {
  readonly running: Traceable;
  readonly periods: readonly FaultPeriod[];
  readonly faultLog: LiveFaults;
  readonly monitor: OperationMonitor | undefined;
  readonly intervalNanos: Nanos;
  calledDecisions(): readonly string[];
}

/** @internal */
export function buildReplication(spec: ReplicationSpec, withFaults = hasFaults(spec.scenario)): Replication {
  const { scenario, seed, mode, history = false } = spec;
  if (scenario.detectWarmup) throw new Error("warmup: auto must be resolved before a replication is built");
  const { points = withFaults ? POINTS_WANTED_WITH_FAULTS : POINTS_WANTED } = spec;
  const intervalNanos = intervalFor(scenario.warmupNanos + scenario.durationNanos, points);
  const system = systemOf(scenario);
  const deployed = withDesign(scenario, () =>
    system.start(scenario, {
      seed,
      mode,
      completions:
        withFaults || scenario.operationFaults !== undefined || lateWorkloadSpans(scenario).length > 0,
      history,
      seriesIntervalNanos: Math.min(intervalNanos, STEP_NANOS_MAX),
      healedFromNanos: healedFrom(scenario),
    }),
  );
  const running = { ...deployed, phases: system.phases };
  running.simulation.periods.seriesSteps = Math.max(1, intervalNanos / STEP_NANOS_MAX);
  const plan = installZones(running.simulation, scenario.zones, scenario.faults.plan);
  const faultLog = installLiveFaults(running.simulation, shiftPlan(plan, running.startUpNanos), {
    resolve: (part) => running.holdersOf(part),
  });
  const monitor = monitorOperations(scenario, running, spec.recordsOperations === true);
  return {
    running,
    periods: faultLog.periods,
    faultLog,
    monitor,
    intervalNanos,
    calledDecisions: watchDecisions(scenario),
  };
}

/** Shifts all times of a fault plan by `byNanos`. */
function shiftPlan({ timed, repeated = [], healAtNanos }: FaultPlan, byNanos: Nanos): FaultPlan {
  return {
    timed: timed.map((each) => ({ ...each, atNanos: each.atNanos + byNanos })),
    repeated: repeated.map((each) => ({
      ...each,
      fromNanos: each.fromNanos + byNanos,
      ...(each.untilNanos === undefined ? {} : { untilNanos: each.untilNanos + byNanos }),
    })),
    ...(healAtNanos === undefined ? {} : { healAtNanos: healAtNanos + byNanos }),
  };
}

/**
 * Returns the time since start-up at which all faults have healed. Liveness invariants apply from then on.
 */
export function healedFrom(scenario: AnyScenario): Nanos {
  const { timed, repeated = [], healAtNanos = Number.POSITIVE_INFINITY } = scenario.faults.plan;
  const ends = [
    scenario.operationFaults === undefined ? 0 : operationFaultsEnd(scenario),
    ...timed.map(({ atNanos, forNanos = Number.POSITIVE_INFINITY, fault }) =>
      fault.kind === "reset" ? atNanos : atNanos + forNanos,
    ),
    ...repeated.map(() => Number.POSITIVE_INFINITY),
  ];
  return Math.min(healAtNanos, Math.max(...ends));
}

function intervalFor(totalNanos: Nanos, points: number): Nanos {
  const millis = INTERVALS_MILLIS.find((each) => totalNanos / (each * MILLISECOND) <= points);
  return (millis ?? INTERVALS_MILLIS.at(-1)!) * MILLISECOND;
}
