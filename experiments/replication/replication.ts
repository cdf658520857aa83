/** Runs one replication: a scenario with one seed. The result is plain data, so that it can cross threads. */

import { systemOf } from "../../models/registry.ts";
import type { OperationsExplanation } from "../../models/system/operations/explanation.ts";
import type { OperationMonitor } from "../../models/system/operations/monitor.ts";
import type { PoolTraits } from "../../models/system/resource-pools.ts";
import { collectHistory } from "../../models/system/run/history.ts";
import { PROGRESS, PROGRESS_RULE, type RequestKindStatus } from "../../models/system/run/progress.ts";
import type { Running } from "../../models/system/run/running.ts";
import type { System } from "../../models/system/system.ts";
import { installZones } from "../../scenarios/format/faults/zones.ts";
import { type ByPercentile, byPercentile, PER_MILLE } from "../../scenarios/format/metrics.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { type Trace, type TraceRequest, traceRecorder } from "../../scenarios/tracing/trace.ts";
import type { FaultPeriod, FaultPlan } from "../../sim/faults/fault.ts";
import { installLiveFaults, type LiveFaults } from "../../sim/faults/injector.ts";
import type { OperationId } from "../../sim/machine.ts";
import { latencyBuckets, withBuckets } from "../../sim/metrics/histogram.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { type BlockedOperations, type EndedRun, watchBlocked } from "../faults/blocked-operations.ts";
import { explainRun, firedIn, monitorOperations, operationFaultsEnd } from "../faults/operation-faults.ts";
import {
  agesOf,
  countsOf,
  killedIn,
  longWaitOf,
  overdueIn,
  STUCK_NANOS,
  unansweredIn,
  unfinished,
  unsuccessfulStartsOf,
  waitingIn,
} from "../faults/pending-operations.ts";
import { faultsOf, type ReplicationFaults } from "../faults/results.ts";
import { type Timeline, timelinesOf } from "../faults/timeline.ts";
import { isWorthSharing, type TwinRun, twinOf } from "../faults/twin.ts";
import { hasFaults, replaysRecording } from "../inputs/system-queries.ts";
import type { InstanceSeries, PoolSeries, TimeBins, ViolationResult } from "../result/result.ts";
import { faultBoundaries, timeBins, type UnsuccessfulStarts } from "../result/time-bins.ts";
import { completedInWarmup, hasMissedBound, type LatencyBound } from "./early-stop.ts";
import { type StationRow, stationRows } from "./station-rows.ts";
import { type BackgroundSeries, watchBackground } from "./watch-background.ts";
import { type GroupCpuTime, watchCpuTime } from "./watch-cpu-time.ts";
import { type InstanceTotals, watchInstances } from "./watch-instances.ts";
import { watchWorkloads } from "./watch-workloads.ts";

/** @internal */
export interface ReplicationSpec {
  readonly scenario: AnyScenario;
  readonly seed: number;
  readonly replication: number;
  readonly mode: "fast" | "checked";
  /** Whether to record the history of client operations and their results. */
  readonly history?: boolean;
  /** Whether to record the clients' calls of functions, if the system hosts applications. */
  readonly callHistory?: boolean;
  /** The causal trace to record. Only `runTraced` reads this field. */
  readonly trace?: TraceRequest | undefined;
  /** Whether to record the requests and operations of function code. Needs fast mode. */
  readonly recordsOperations?: boolean;
  /** Whether to continue after the end, to find the operations that dropped messages left waiting. */
  readonly findsBlocked?: boolean;
  /** The approximate number of intervals in the time series. The default suits charts. */
  readonly points?: number;
  /** Ends the run early once it is certain to miss one of these bounds. */
  readonly stopAtMiss?: readonly LatencyBound[];
  /** Present if a cache stores twin runs. `known` is the one that it has for this scenario and seed. */
  readonly sharedTwin?: { readonly known: TwinRun | undefined };
}

export interface ReplicationProgress {
  readonly simulatedNanos: Nanos;
  readonly events: number;
}

/** The occupancy of each resource pool, sampled once per interval from the start of the warm-up. @internal */
export interface OccupancySeries {
  readonly intervalNanos: Nanos;
  /** Pools that others depend on come first. */
  readonly pools: (PoolTraits & {
    readonly count: number[];
    readonly busy: number[];
    readonly waiting: number[];
    /** Empty or absent unless the pool has `ResourcePool.started`. */
    readonly started?: number[];
  })[];
}

/** @internal */
export interface ReplicationResult {
  readonly seed: number;
  readonly digest: string;
  readonly events: number;
  /** The length of the measured time, if `stopAtMiss` ended the run early. */
  readonly stoppedAfterNanos?: Nanos;
  readonly operations: readonly (ByPercentile<number> & {
    readonly operation: string;
    readonly count: number;
    readonly failed: number;
    readonly unknown: number;
    readonly meanNanos: number;
    readonly maxNanos: number;
    /** The latency histogram: ascending latencies, and their counts in a parallel array. */
    readonly latencies: readonly number[];
    readonly counts: readonly number[];
  })[];
  /** Absent unless the scenario has several workloads. `unanswered` counts by operation. */
  readonly workloads?: readonly {
    readonly workload: string;
    readonly operations: ReplicationResult["operations"];
    readonly unanswered: Readonly<Record<string, number>>;
  }[];
  /** The successful operations that `operations` omits because they ended in the warm-up. */
  readonly completedInWarmup: Readonly<Record<string, number>>;
  /** For each operation, how many more were in flight at the end of the measured time than at its start. */
  readonly inFlightGrowth: Readonly<Record<string, number>>;
  readonly stations: readonly StationRow[];
  /** Absent if the system does not label its costs. */
  readonly cpuTime?: readonly GroupCpuTime[];
  readonly messages: readonly { readonly kind: string; readonly count: number; readonly bytes: number }[];
  readonly counters: Readonly<Record<string, number>>;
  readonly series: {
    readonly intervalNanos: Nanos;
    readonly operations: readonly {
      readonly operation: string;
      readonly completed: readonly number[];
      readonly p50Nanos: readonly (number | null)[];
      readonly p99Nanos: readonly (number | null)[];
    }[];
    readonly stations: readonly {
      readonly station: string;
      readonly role: string;
      readonly utilisation: readonly number[];
      readonly queueLength: readonly number[];
    }[];
    readonly bins?: TimeBins | undefined;
    readonly pools: PoolSeries | undefined;
    readonly instances?: InstanceSeries;
  };
  /** Absent if no function has instance settings. */
  readonly instances?: readonly InstanceTotals[];
  /** The resource pools, in which calls wait outside any station. */
  readonly occupancy: OccupancySeries;
  /** The other places where work can pile up. */
  readonly background: BackgroundSeries;
  /** Phases of sampled appends, in nanoseconds. */
  readonly anatomy:
    | { readonly phases: readonly string[]; readonly appends: readonly (readonly number[])[] }
    | undefined;
  readonly violations: readonly ViolationResult[];
  /** The total number of violations, by invariant. */
  readonly violationCounts: Readonly<Record<string, number>>;
  /** Undefined if the scenario has no faults and no reconfigurations. */
  readonly faults: ReplicationFaults | undefined;
  /** Only with `sharedTwin`, and only if the twin had to be simulated. */
  readonly newTwin?: TwinRun;
  /** Operations that were still pending at the end, more than a second after they began. */
  readonly stuck: readonly { readonly operation: string; readonly count: number }[];
  /** Other pending operations that had waited more than twice the longest latency. */
  readonly overdue?: readonly { readonly operation: string; readonly count: number }[];
  /** Operations whose function was killed before they completed. */
  readonly lost: readonly { readonly operation: string; readonly count: number }[];
  /** The ages of the operations that were pending at the end, except those that are lost or loop by design. */
  readonly pendingAges?: readonly { readonly operation: string; readonly agesNanos: readonly Nanos[] }[];
  /** Only with `findsBlocked`, and only if there are any. */
  readonly blocked?: BlockedOperations;
  /** Warnings about probable bugs in user code. Absent in replications of earlier versions. */
  readonly userCodeWarnings?: readonly string[];
  /** Only if the scenario sets `progressWithin`. */
  readonly requestStatuses?: readonly RequestKindStatus[];
  /** Whether each of the scenario's `operationFaults` was injected. Absent if it has none. */
  readonly firedOperationFaults?: readonly boolean[];
  /** Only with `recordsOperations`. */
  readonly operationTrace?: OperationsExplanation;
  /** The history, one line per operation. Undefined unless requested. */
  readonly history: readonly string[] | undefined;
  /** The lines of `System.recordCalls`. Absent unless requested. */
  readonly callHistory?: readonly string[];
  /** The trace requested by `ReplicationSpec.trace`. */
  readonly trace?: Trace;
}

/** A run is simulated in this many slices. Each ends with a progress report and a sample of the pools. */
const SLICES = 200;
/**
 * Each sample is taken earlier by this fraction of a slice (the golden ratio). Evenly spaced samples could
 * alias with a constant arrival rate.
 */
const SAMPLE_SHIFT = (Math.sqrt(5) - 1) / 2;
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
/** A run that stops early still measures this fraction of its duration, so that it shows the bottleneck. */
const MEASURED_SHARE_MIN = 0.1;

/** A running deployment together with its system's phase names, as a tracer needs it. @internal */
export type Traceable = Running & Pick<System, "phases">;

/** A replication that is built but not started. Its warm-up begins at `running.startUpNanos`. @internal */
export interface Replication {
  readonly running: Traceable;
  readonly periods: readonly FaultPeriod[];
  readonly faultLog: LiveFaults;
  readonly monitor: OperationMonitor | undefined;
  readonly intervalNanos: Nanos;
}

/** @internal */
export function buildReplication(spec: ReplicationSpec, withFaults = hasFaults(spec.scenario)): Replication {
  const { scenario, seed, mode, history = false } = spec;
  if (scenario.detectWarmup) throw new Error("warmup: auto must be resolved before a replication is built");
  const { points = withFaults ? POINTS_WANTED_WITH_FAULTS : POINTS_WANTED } = spec;
  const intervalNanos = intervalFor(scenario.warmupNanos + scenario.durationNanos, points);
  const system = systemOf(scenario);
  const deployed = system.start(scenario, {
    seed,
    mode,
    completions: withFaults || scenario.operationFaults !== undefined,
    history,
    seriesIntervalNanos: Math.min(intervalNanos, STEP_NANOS_MAX),
    healedFromNanos: healedFrom(scenario),
  });
  const running = { ...deployed, phases: system.phases };
  running.simulation.seriesSteps = Math.max(1, intervalNanos / STEP_NANOS_MAX);
  const plan = installZones(running.simulation, scenario.zones, scenario.faults.plan);
  const faultLog = installLiveFaults(running.simulation, shiftPlan(plan, running.startUpNanos), {
    resolve: (part) => running.holdersOf(part),
  });
  const monitor = monitorOperations(scenario, running, spec.recordsOperations === true);
  return { running, periods: faultLog.periods, faultLog, monitor, intervalNanos };
}

/**
 * Returns a function that runs the same seed without the faults until a simulation time, as the baseline for
 * their impact. Later calls continue that run.
 */
function twinRunner({ scenario, seed, replication }: ReplicationSpec): (endNanos: Nanos) => Replication {
  let twin: Replication | undefined;
  return (endNanos) => {
    if (twin === undefined) {
      twin = buildReplication({ scenario: twinOf(scenario), seed, replication, mode: "fast" }, true);
      twin.running.simulation.start();
    }
    twin.running.simulation.run(endNanos);
    return twin;
  };
}

const endedRun = ({ running, periods, faultLog }: Replication): EndedRun => ({
  running,
  faultLog,
  killed: () => killedIn(running, periods),
});

/** Returns a function that runs another scenario with the same seed until a simulation time. */
function controlRunner({
  seed,
  replication,
}: ReplicationSpec): (scenario: AnyScenario, endNanos: Nanos) => EndedRun {
  return (scenario, endNanos) => {
    const control = buildReplication({ scenario, seed, replication, mode: "fast" });
    control.running.simulation.start();
    control.running.simulation.run(endNanos);
    return endedRun(control);
  };
}

function timelinesSoFar({ running, periods }: Replication): Timeline[] {
  const whole = { fromNanos: running.startUpNanos, untilNanos: running.simulation.nowNanos };
  return timelinesOf(running.simulation.recorder, killedIn(running, periods), whole);
}

/** The result of a replication without its violations. */
type Measured = Omit<ReplicationResult, "violations" | "violationCounts">;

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
  const { scenario, seed, replication, history = false } = spec;
  const { warmupNanos, durationNanos } = scenario;
  const totalNanos = warmupNanos + durationNanos;
  const withFaults = hasFaults(scenario);
  const built = buildReplication(spec);
  const { running, periods, faultLog, monitor, intervalNanos } = built;
  const { simulation, startUpNanos, invariants, sections = {} } = running;
  const { anatomy } = sections;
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
  const runner = instances ?? simulation;
  let stoppedAfterNanos: Nanos | undefined;
  let slice = 1;
  let isSampled = false;
  const runTwin = twinRunner(spec);

  function advance(untilNanos: Nanos): void {
    while (slice <= SLICES && stoppedAfterNanos === undefined) {
      const early = isSampled ? 0 : (slice * SAMPLE_SHIFT) % 1;
      const nextNanos = Math.floor((totalNanos * (slice - early)) / SLICES);
      runner.run(startUpNanos + Math.min(nextNanos, untilNanos));
      if (nextNanos > untilNanos) return;
      if (isSampled) endSlice();
      else occupancy.look();
      isSampled = !isSampled;
    }
  }

  function endSlice(): void {
    pools?.look();
    instances?.look();
    background.look(simulation.nowNanos - startUpNanos);
    report({ simulatedNanos: simulation.nowNanos - startUpNanos, events: simulation.events });
    const measuredNanos = simulation.nowNanos - startUpNanos - warmupNanos;
    const mayStop = slice < SLICES && measuredNanos >= MEASURED_SHARE_MIN * durationNanos;
    if (mayStop && spec.stopAtMiss && hasMissedBound(spec.stopAtMiss, simulation.recorder.results())) {
      stoppedAfterNanos = measuredNanos;
    }
    slice++;
  }

  let twin = spec.sharedTwin?.known;
  function twinTimelines(): readonly Timeline[] {
    const untilNanos = simulation.nowNanos;
    if (twin?.untilNanos !== untilNanos)
      twin = { untilNanos, timelines: timelinesSoFar(runTwin(untilNanos)) };
    return twin.timelines;
  }

  const faultsWith = (killed: ReadonlySet<OperationId>, unsuccessfulStarts: UnsuccessfulStarts) =>
    withFaults
      ? faultsOf(scenario, replication, {
          running,
          faultLog,
          runTwin: twinTimelines,
          killed,
          unsuccessfulStarts,
        })
      : undefined;

  function faultsSoFar(): ReplicationFaults | undefined {
    const killed = killedIn(running, periods);
    return faultsWith(killed, unsuccessfulStartsOf(running, unansweredIn(running, killed, STUCK_NANOS)));
  }

  function measure(): Measured {
    const drainedNanos =
      stoppedAfterNanos === undefined ? drain(running, periods, scenario.drainNanos ?? 0) : 0;
    const killed = killedIn(running, periods);
    // Cold starts, recorded calls and sleeps can take many seconds. A drained run has already waited for them.
    const sleeps = !withFaults && system.hasTimedWaits?.(scenario) === true;
    const mayBeSlow = (instances !== undefined || replaysRecording(scenario) || sleeps) && drainedNanos === 0;
    const unanswered = unansweredIn(running, killed, mayBeSlow ? longWaitOf(simulation) : STUCK_NANOS);
    const unsuccessfulStarts = unsuccessfulStartsOf(running, unanswered);
    const faults = faultsWith(killed, unsuccessfulStarts);
    const waiting = waitingIn(running, killed);
    const boundariesNanos = [warmupNanos, ...faultBoundaries(faults?.periods ?? [])];
    const overdue = overdueIn(simulation, waiting);
    const workloads = workloadRecords?.([...unanswered, ...overdue].map(({ operation }) => operation)).map(
      (each) => ({
        workload: each.workload,
        operations: operationsOf(each),
        unanswered: Object.fromEntries(countsOf(each.unanswered)),
      }),
    );
    const windowNanos = stoppedAfterNanos ?? durationNanos + drainedNanos;
    return {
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
        ...(instances && { instances: instances.series }),
      },
      ...(instances && { instances: instances.totals() }),
      occupancy: occupancy.series,
      background: background.series(),
      anatomy,
      faults,
      overdue: countsOf(overdue.map(({ name }) => name)).map(([operation, count]) => ({ operation, count })),
      pendingAges: agesOf(simulation, waiting),
      ...unfinished(unanswered, killed),
      userCodeWarnings: running.userCodeWarnings?.() ?? [],
      ...(scenario.operationFaults && { firedOperationFaults: firedIn(scenario, monitor!) }),
      history: collector?.lines(startUpNanos),
      ...(callLines && { callHistory: callLines(startUpNanos) }),
    };
  }

  function check(measured: Measured): ReplicationResult {
    // Copy the results first, because they refer to counters that settling would change.
    const checksProgress = scenario.progressNanos !== undefined && stoppedAfterNanos === undefined;
    const findBlocked = spec.findsBlocked
      ? watchBlocked(scenario, endedRun(built), controlRunner(spec))
      : undefined;
    const continues = running.settle !== undefined || checksProgress || findBlocked !== undefined;
    const result = continues ? structuredClone(measured) : measured;
    // The requests of the progress check would hide the end of the run.
    const operationTrace = explainRun(scenario, built);
    const warnings = running.settle?.(periods) ?? [];
    invariants?.finish(simulation.nowNanos);
    // The invariants do not cover the progress check, in which a call that loops would count as unanswered.
    const violations = (invariants?.violations ?? []).map((each) => ({
      ...each,
      rule: system.invariants![each.invariant]!,
    }));
    const violationCounts = Object.fromEntries(invariants?.counts ?? []);
    const twinAt =
      withFaults || scenario.operationFaults ? (nanos: Nanos) => runTwin(nanos).running : undefined;
    const healedNanos = startUpNanos + healedFrom(scenario);
    const progress = checksProgress ? running.checkProgress?.(healedNanos, twinAt) : undefined;
    if (progress?.stall !== undefined) {
      violations.push({
        invariant: PROGRESS,
        rule: PROGRESS_RULE,
        atNanos: simulation.nowNanos,
        message: progress.stall,
      });
      violationCounts[PROGRESS] = 1;
    }
    const blocked = findBlocked?.();
    const newTwin = spec.sharedTwin && twin !== spec.sharedTwin.known ? twin : undefined;
    return {
      ...result,
      ...(newTwin && isWorthSharing(newTwin) && { newTwin }),
      ...(blocked && { blocked }),
      ...(operationTrace && { operationTrace }),
      ...(progress && { requestStatuses: progress.requests }),
      violations: violations.map(({ invariant, rule, atNanos, message }) => ({
        invariant,
        rule,
        replication,
        atNanos: atNanos - startUpNanos,
        message,
      })),
      violationCounts,
      userCodeWarnings: [...result.userCodeWarnings!, ...warnings, ...(progress?.warnings ?? [])],
    };
  }

  function finish(): MeasuredReplication {
    advance(totalNanos);
    const measured = measure();
    return { measured, check: () => check(measured) };
  }

  const advanceTwin = (): void => void runTwin(simulation.nowNanos);

  return { ...built, advance, advanceTwin, faultsSoFar, finish };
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

/** Returns a sampler for the sizes of worker pools, or undefined if the system has none. */
function watchPools({ sections: { pools } = {} }: Running, intervalNanos: Nanos) {
  if (pools === undefined) return undefined;
  const functions = pools.functions.map((name) => ({
    name,
    workers: [] as number[],
    running: [] as number[],
    waiting: [] as number[],
  }));
  const look = (): void => {
    pools.sizes().forEach(({ workers, running, waiting }, fn) => {
      const seen = functions[fn]!;
      seen.workers.push(workers);
      seen.running.push(running);
      seen.waiting.push(waiting);
    });
  };
  look();
  return { look, series: { intervalNanos, functions } };
}

/** Returns a sampler for all resource pools in which calls can wait. */
function watchOccupancy({ resourcePools }: Running, intervalNanos: Nanos) {
  const seen = new Map<string, OccupancySeries["pools"][number]>();
  const series: OccupancySeries = { intervalNanos, pools: [] };
  const look = (): void => {
    for (const pool of resourcePools?.() ?? []) {
      const { name, count, busy, waiting, started } = pool;
      let one = seen.get(name);
      if (one === undefined) {
        one = { ...pool, count: [], busy: [], waiting: [], started: [] };
        seen.set(name, one);
        series.pools.push(one);
      }
      one.count.push(count);
      one.busy.push(busy);
      one.waiting.push(waiting);
      if (started !== undefined) one.started?.push(started);
    }
  };
  return { look, series };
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
function healedFrom(scenario: AnyScenario): Nanos {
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

/**
 * With more stations than this, the series of idle ones are omitted. Their zeros would make up most of the
 * result.
 */
const QUIET_SERIES_MAX = 10_000;

function seriesOf(
  { simulation, startUpNanos, poolOf }: Running,
  intervalNanos: Nanos,
  boundariesNanos: readonly Nanos[],
  unsuccessfulStarts: UnsuccessfulStarts,
): Omit<ReplicationResult["series"], "pools"> {
  // Skips the first interval, which covers the start-up.
  const startUp = startUpNanos > 0 ? 1 : 0;
  const pools = new Map<string, { role: string; members: number; busy: number[]; queued: number[] }>();
  const isPooled = (station: string, role: string) => poolOf?.(station, role) !== undefined;
  for (const [{ station, role, busyShare, queueAreaNanos }, alike] of simulation.stationReport.series(
    isPooled,
  )) {
    const name = poolOf?.(station, role) ?? station;
    const pool = pools.get(name);
    if (pool === undefined) {
      const [busy, queued] = [busyShare.slice(startUp), queueAreaNanos.slice(startUp)];
      pools.set(name, { role, members: alike, busy, queued });
      continue;
    }
    pool.members += alike;
    for (let i = 0; i < pool.busy.length; i++) {
      pool.busy[i]! += busyShare[startUp + i]!;
      pool.queued[i]! += queueAreaNanos[startUp + i]!;
    }
  }
  const isQuiet = ({
    busy,
    queued,
  }: {
    readonly busy: readonly number[];
    readonly queued: readonly number[];
  }) => busy.every((each) => each === 0) && queued.every((each) => each === 0);
  const shown = [...pools].filter(([, pool]) => pools.size <= QUIET_SERIES_MAX || !isQuiet(pool));
  return {
    intervalNanos,
    operations: simulation.recorder.results().map((stats) => ({
      operation: stats.name,
      completed: stats.completed.slice(startUp),
      p50Nanos: stats.p50Nanos.slice(startUp),
      p99Nanos: stats.p99Nanos.slice(startUp),
    })),
    bins: timeBins(
      simulation.recorder.results().map((stats) => ({
        operation: stats.name,
        completed: stats.completed.slice(startUp),
        unsuccessfulStartsNanos: unsuccessfulStarts.get(stats.name) ?? [],
        quantilesNanos: stats.quantilesNanos.slice(startUp),
      })),
      { fromNanos: 0, intervalNanos, boundariesNanos },
    ),
    stations: shown.map(([station, { role, members, busy, queued }]) => ({
      station,
      role,
      utilisation: busy.map((share) => share / members),
      queueLength: queued.map((areaNanos) => areaNanos / intervalNanos),
    })),
  };
}
