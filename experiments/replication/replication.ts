/** Runs one replication, which is a scenario with one seed: starts it, advances it and finishes it. */

import { systemOf } from "../../models/registry.ts";
import { collectHistory } from "../../models/system/run/history.ts";
import { traceRecorder } from "../../scenarios/tracing/trace.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { Nanos } from "../../sim/units.ts";
import type { ReplicationFaults } from "../faults/results.ts";
import { hasFaults } from "../inputs/system-queries.ts";
import { buildReplication, type Replication, type Traceable } from "./build.ts";
import { checkReplication } from "./check.ts";
import { hasMissedBound } from "./early-stop.ts";
import { faultsSoFar, measure, type WatchedReplication } from "./measure.ts";
import type { Measured, ReplicationResult } from "./replication-result.ts";
import type { ReplicationProgress, ReplicationSpec } from "./spec.ts";
import { twinRunner } from "./twin-runner.ts";
import { watchBackground } from "./watch-background.ts";
import { watchCpuTime } from "./watch-cpu-time.ts";
import { watchInstances } from "./watch-instances.ts";
import { watchLogSize } from "./watch-log-size.ts";
import { watchOccupancy, watchPools } from "./watch-pools.ts";
import { watchWorkloads } from "./watch-workloads.ts";

/** A run is simulated in this many slices. Each ends with a progress report and a sample of the pools. */
const SLICES = 200;
/**
 * Each sample is taken earlier by this fraction of a slice (the golden ratio). Evenly spaced samples could
 * alias with a constant arrival rate.
 */
const SAMPLE_SHIFT = (Math.sqrt(5) - 1) / 2;
/** A run that stops early still measures this fraction of its duration, so that it shows the bottleneck. */
const MEASURED_SHARE_MIN = 0.1;

/** `check` may continue the simulation, to let the system settle. @internal */
export interface MeasuredReplication {
  readonly measured: Measured;
  check(): ReplicationResult;
}

/** A replication that has started up. Pausing it between calls does not change its result. @internal */
export interface StartedReplication extends Replication {
  /** Runs until a time since the start of the warm-up, but not beyond the end of the duration. */
  advance(untilNanos: Nanos): void;
  /** Runs the twin up to the current time, which `faultsSoFar` would otherwise do in one go. */
  advanceTwin(): void;
  /** Returns the impact of the faults up to now, or undefined if the scenario has none. */
  faultsSoFar(): ReplicationFaults | undefined;
  /** Runs to the end of the duration. Call it once. */
  finish(): MeasuredReplication;
}

/** Runs a replication and checks it. The parameters are those of `startReplication`. @internal */
export function runReplication(...args: Parameters<typeof startReplication>): ReplicationResult {
  return measureReplication(...args).check();
}

/** Runs a replication to the end of its duration. The parameters are those of `startReplication`. @internal */
export function measureReplication(...args: Parameters<typeof startReplication>): MeasuredReplication {
  return startReplication(...args).finish();
}

/**
 * Builds a replication and runs its start-up. `prepare` is called before the simulation starts, for example
 * to attach a tracer. @internal
 */
export function startReplication(
  spec: ReplicationSpec,
  report: (progress: ReplicationProgress) => void = () => {},
  prepare: (running: Traceable, periods: readonly FaultPeriod[]) => void = () => {},
): StartedReplication {
  const { scenario, history = false } = spec;
  const { warmupNanos, durationNanos } = scenario;
  const totalNanos = warmupNanos + durationNanos;
  const withFaults = hasFaults(scenario);
  const built = buildReplication(spec);
  const { running, periods } = built;
  const { simulation, startUpNanos } = running;
  const system = systemOf(scenario);
  const collector = history ? collectHistory(system, simulation) : undefined;
  const callLines = spec.callHistory ? system.recordCalls?.(scenario, simulation) : undefined;
  const workloadRecords = watchWorkloads(running, system.workloadNames(scenario));
  const cpuTime = watchCpuTime(running);
  prepare(running, periods);
  simulation.start();
  simulation.run(startUpNanos);
  const pools = watchPools(running, Math.floor(totalNanos / SLICES));
  const occupancy = watchOccupancy(running, Math.floor(totalNanos / SLICES));
  const background = watchBackground(running, scenario, totalNanos / SLICES, withFaults);
  const instances = watchInstances(running, warmupNanos, Math.floor(totalNanos / SLICES));
  const logSize = watchLogSize(running, Math.floor(totalNanos / SLICES));
  const watched: WatchedReplication = {
    ...built,
    spec,
    twin: twinRunner(spec),
    watchers: {
      collector,
      callLines,
      workloadRecords,
      cpuTime,
      pools,
      occupancy,
      background,
      instances,
      logSize,
    },
  };
  const runner = instances ?? simulation;
  let stoppedAfterNanos: Nanos | undefined;
  let slice = 1;
  let isSampled = false;

  function advance(untilNanos: Nanos): void {
    while (slice <= SLICES && stoppedAfterNanos === undefined) {
      const early = isSampled ? 0 : (slice * SAMPLE_SHIFT) % 1;
      const nextNanos = Math.floor((totalNanos * (slice - early)) / SLICES);
      runner.run(startUpNanos + Math.min(nextNanos, untilNanos));
      if (nextNanos > untilNanos) return;
      if (isSampled) endSlice();
      else occupancy.sample();
      isSampled = !isSampled;
    }
  }

  function endSlice(): void {
    pools?.sample();
    instances?.sample();
    logSize?.sample();
    background.sample(simulation.nowNanos - startUpNanos);
    report({ simulatedNanos: simulation.nowNanos - startUpNanos, events: simulation.events });
    const measuredNanos = simulation.nowNanos - startUpNanos - warmupNanos;
    const mayStop = slice < SLICES && measuredNanos >= MEASURED_SHARE_MIN * durationNanos;
    if (mayStop && spec.stopAtMiss && hasMissedBound(spec.stopAtMiss, simulation.recorder.results())) {
      stoppedAfterNanos = measuredNanos;
    }
    slice++;
  }

  function finish(): MeasuredReplication {
    advance(totalNanos);
    const measured = measure(watched, stoppedAfterNanos);
    return { measured, check: () => checkReplication(watched, measured) };
  }

  const advanceTwin = (): void => void watched.twin.runUntil(simulation.nowNanos);

  return { ...built, advance, advanceTwin, faultsSoFar: () => faultsSoFar(watched), finish };
}

/** Runs a replication and records the trace that the spec requests. @internal */
export function runTraced(
  spec: ReplicationSpec,
  report?: (progress: ReplicationProgress) => void,
): ReplicationResult {
  if (spec.trace === undefined) return runReplication(spec, report);
  const { name, warmupNanos, durationNanos, faults } = spec.scenario;
  const labelOf = ({ index }: FaultPeriod) => faults.labels[index]!;
  const recorder = traceRecorder({ name, warmupNanos, durationNanos, labelOf }, spec.seed, spec.trace);
  const { check } = measureReplication(spec, report, recorder.attach);
  // The trace ends with the measurement, but the recorder would add the operations that complete afterwards.
  const trace = recorder.trace();
  const operations = [...trace.operations];
  return { ...check(), trace: { ...trace, operations } };
}
