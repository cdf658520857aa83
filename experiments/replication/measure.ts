/** Turns the state of a simulated replication into measurements. */

import { systemOf } from "../../models/registry.ts";
import type { collectHistory } from "../../models/system/run/history.ts";
import type { Running } from "../../models/system/run/running.ts";
import { byPercentile, PER_MILLE } from "../../scenarios/format/metrics.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { OperationId } from "../../sim/machine.ts";
import { latencyBuckets, withBuckets } from "../../sim/metrics/histogram.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { firedIn } from "../faults/operation-faults.ts";
import { overdueIn } from "../faults/overdue-operations.ts";
import {
  agesOf,
  countsOf,
  killedIn,
  longWaitOf,
  STUCK_NANOS,
  unansweredIn,
  unfinished,
  unsuccessfulStartsOf,
  waitingIn,
} from "../faults/pending-operations.ts";
import { faultsOf, onlySlows, type ReplicationFaults } from "../faults/results.ts";
import type { Timeline } from "../faults/timeline.ts";
import { hasFaults, replaysRecording } from "../inputs/system-queries.ts";
import type { LogSizeSeries, PoolSeries } from "../result/result.ts";
import { faultBoundaries, type UnsuccessfulStarts } from "../result/time-bins.ts";
import type { Replication } from "./build.ts";
import { controlRunner } from "./control-run.ts";
import { completedInWarmup } from "./early-stop.ts";
import type { Measured, OccupancySeries, ReplicationResult } from "./replication-result.ts";
import { seriesOf } from "./series.ts";
import type { ReplicationSpec } from "./spec.ts";
import { stationRows } from "./station-rows.ts";
import type { TwinRun } from "./twin-run.ts";
import type { TwinRunner } from "./twin-runner.ts";
import type { watchBackground } from "./watch-background.ts";
import type { watchCpuTime } from "./watch-cpu-time.ts";
import type { watchInstances } from "./watch-instances.ts";
import type { Sampler } from "./watch-pools.ts";
import type { watchWorkloads } from "./watch-workloads.ts";
import { windowsOf } from "./windows.ts";

/** A started replication, with everything that observes it. */
export interface WatchedReplication extends Replication {
  readonly spec: ReplicationSpec;
  readonly twin: TwinRunner;
  readonly watchers: {
    readonly collector: ReturnType<typeof collectHistory> | undefined;
    readonly callLines: ((startUpNanos: Nanos) => readonly string[]) | undefined;
    readonly workloadRecords: ReturnType<typeof watchWorkloads>;
    readonly cpuTime: ReturnType<typeof watchCpuTime>;
    readonly pools: Sampler<PoolSeries> | undefined;
    readonly logSize: Sampler<LogSizeSeries> | undefined;
    readonly occupancy: Sampler<OccupancySeries>;
    readonly background: ReturnType<typeof watchBackground>;
    readonly instances: ReturnType<typeof watchInstances>;
  };
}

/** Measures a replication that has ended. Unless it stopped early, it first drains if the scenario says so. */
export function measure(run: WatchedReplication, stoppedAfterNanos: Nanos | undefined): Measured {
  const { running, periods, monitor, intervalNanos } = run;
  const { collector, callLines, workloadRecords, cpuTime, pools, occupancy, background, instances, logSize } =
    run.watchers;
  const { scenario, seed } = run.spec;
  const { warmupNanos, durationNanos } = scenario;
  const { simulation, startUpNanos } = running;
  const drainedNanos =
    stoppedAfterNanos === undefined ? drain(running, periods, scenario.drainNanos ?? 0) : 0;
  const killed = killedIn(running, periods);
  // Cold starts, recorded calls and sleeps can take many seconds. A drained run has already waited for them.
  const sleeps = systemOf(scenario).hasTimedWaits?.(scenario) === true;
  const mayBeSlow = (instances !== undefined || replaysRecording(scenario) || sleeps) && drainedNanos === 0;
  const isSlowed = periods.length > 0 && periods.every(({ fault }) => onlySlows(fault));
  const stuckNanos = mayBeSlow || isSlowed ? longWaitOf(simulation) : STUCK_NANOS;
  const unanswered = unansweredIn(running, killed, stuckNanos);
  const unsuccessfulStarts = unsuccessfulStartsOf(running, unanswered);
  let twin: TwinRun | undefined;
  const faults = faultsWith(run, killed, unsuccessfulStarts, () => {
    twin = run.twin.finish(simulation.nowNanos);
    return twin.timelines;
  });
  if (run.spec.sharedTwin?.isNeeded) run.twin.finish(simulation.nowNanos);
  const waiting = waitingIn(running, killed);
  const boundariesNanos = [warmupNanos, ...faultBoundaries(faults?.periods ?? [])];
  const counted = new Set(unanswered.map(({ operation }) => operation));
  const overdue = overdueIn(
    simulation,
    waiting.filter(({ operation }) => !counted.has(operation)),
    {
      faults,
      stuckNanos,
      repeat: () => controlRunner(run.spec)({ ...scenario, check: false }, simulation.nowNanos),
    },
  );
  const workloads = workloadRecords?.([...unanswered, ...overdue].map(({ operation }) => operation)).map(
    (each) => ({
      workload: each.workload,
      operations: operationsOf(each),
      unanswered: Object.fromEntries(countsOf(each.unanswered)),
    }),
  );
  const windowNanos = stoppedAfterNanos ?? durationNanos + drainedNanos;
  const measured: Measured = {
    seed,
    digest: simulation.digest.toString(),
    events: simulation.events,
    ...(stoppedAfterNanos !== undefined && { stoppedAfterNanos }),
    operations: operationsOf(simulation),
    ...(workloads && { workloads }),
    completedInWarmup: Object.fromEntries(
      simulation.recorder.results().map((stats) => [stats.name, completedInWarmup(stats)]),
    ),
    inFlightGrowth: inFlightGrowthOf(simulation, killed),
    stations: stationRows(running, windowNanos),
    ...(cpuTime && { cpuTime: cpuTime(windowNanos) }),
    messages: simulation.messageCounts(),
    counters: Object.fromEntries([...simulation.recorder.counts(), ...(running.finalCounts?.() ?? [])]),
    series: {
      ...seriesOf(running, intervalNanos, boundariesNanos, unsuccessfulStarts),
      pools: pools?.series,
      ...(logSize && { logSize: logSize.series }),
      ...(instances && { instances: instances.series }),
    },
    ...(instances && { instances: instances.totals() }),
    occupancy: occupancy.series,
    background: background.series(),
    anatomy: running.sections?.anatomy,
    faults,
    overdue: countsOf(overdue.map(({ name }) => name)).map(([operation, count]) => ({ operation, count })),
    pendingAges: agesOf(simulation, waiting),
    ...unfinished(unanswered, killed),
    warnings: running.userCodeWarnings?.() ?? [],
    ...(scenario.operationFaults && { firedOperationFaults: firedIn(scenario, monitor!) }),
    history: collector?.lines(startUpNanos),
    ...(callLines && { callHistory: callLines(startUpNanos) }),
  };
  const ended = { running, killed, unanswered: [...unanswered, ...overdue], twin };
  return { ...measured, ...windowsOf(run.spec, { ...measured, background: background.series(0) }, ended) };
}

export function faultsSoFar(run: WatchedReplication): ReplicationFaults | undefined {
  const { running, periods } = run;
  const killed = killedIn(running, periods);
  const starts = unsuccessfulStartsOf(running, unansweredIn(running, killed, STUCK_NANOS));
  return faultsWith(run, killed, starts, () => run.twin.timelinesUntil(running.simulation.nowNanos));
}

function faultsWith(
  { spec, running, faultLog }: WatchedReplication,
  killed: ReadonlySet<OperationId>,
  unsuccessfulStarts: UnsuccessfulStarts,
  runTwin: () => readonly Timeline[],
): ReplicationFaults | undefined {
  const { scenario, replication } = spec;
  if (!hasFaults(scenario)) return undefined;
  return faultsOf(scenario, replication, { running, faultLog, runTwin, killed, unsuccessfulStarts });
}

/** Continues a run until the operations in flight at its end have completed. Returns the time that it added. */
function drain(running: Running, periods: readonly FaultPeriod[], nanosMax: Nanos): Nanos {
  const { simulation } = running;
  const endNanos = simulation.nowNanos;
  const isWaiting = (): boolean => {
    const killed = killedIn(running, periods);
    return simulation.recorder
      .pending()
      .some(({ operation, startNanos }) => startNanos <= endNanos && !killed.has(operation));
  };
  let drainedNanos = 0;
  while (drainedNanos < nanosMax && isWaiting()) {
    drainedNanos = Math.min(nanosMax, Math.max(MILLISECOND, Math.ceil(1.25 * drainedNanos)));
    simulation.run(endNanos + drainedNanos);
  }
  return drainedNanos;
}

function operationsOf({ recorder }: Pick<Simulation, "recorder">): ReplicationResult["operations"] {
  return recorder.results().map((stats) => {
    const latency = withBuckets(stats.latency);
    const { latencies, counts } = latencyBuckets(latency);
    // The histogram returns the upper bound of a bucket, which may exceed the largest value.
    const percentile = (percent: number) => Math.min(latency.getValueAtPercentile(percent), stats.maxNanos);
    return {
      operation: stats.name,
      count: stats.count,
      failed: stats.failed,
      unknown: stats.unknown,
      meanNanos: stats.count === 0 ? 0 : stats.sumNanos / stats.count,
      maxNanos: stats.maxNanos,
      ...byPercentile((each) => percentile(PER_MILLE[each] / 10)),
      latencies,
      counts,
    };
  });
}

function inFlightGrowthOf(
  { recorder }: Simulation,
  killed: ReadonlySet<OperationId>,
): Record<string, number> {
  const growth = new Map(recorder.results().map(({ name, carriedOver }) => [name, -carriedOver]));
  for (const { name, operation, startNanos } of recorder.pending()) {
    if (startNanos >= recorder.options.warmupNanos && !killed.has(operation))
      growth.set(name, (growth.get(name) ?? 0) + 1);
  }
  return Object.fromEntries(growth);
}
