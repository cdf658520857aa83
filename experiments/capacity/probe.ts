/** A probe: one run of a variant at one load, checked against the SLO. */

import { systemOf } from "../../models/registry.ts";
import { ScenarioError } from "../../scenarios/format/problems.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { applicationsOf, loadAny } from "../../scenarios/systems/load.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { growingBacklog, LIKELY, worstBacklog } from "../bottlenecks/backlog.ts";
import { demandFor, requestsWithin } from "../inputs/demand.ts";
import { hasFaults } from "../inputs/system-queries.ts";
import type { LatencyBound } from "../replication/early-stop.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { ReplicationSpec } from "../replication/spec.ts";
import type { VariantResult } from "../result/result.ts";
import { evaluateExpectation } from "../run/expectations.ts";
import { arrivalsIn, COMPLETED_FRACTION_MIN } from "../run/failures.ts";
import { assess, type Finding, healthOf } from "../run/health.ts";
import { variantResult } from "../run/run.ts";
import { lackingSamples } from "../run/sample-warnings.ts";
import { withSeed } from "../run/seeds.ts";
import { SETTLING_POINTS, type Settling, settlingOf, type Tolerance } from "../run/steady-state.ts";
import { warmupSetting } from "../run/warmup.ts";
import { boundedLatency, type Condition, operationsCovered } from "./conditions.ts";
import { allowedFailures, failedShareOf } from "./failures.ts";
import { type BrokenCondition, type BusyStations, busyStations } from "./limit.ts";
import { type RateField, settingsFor, totalPerSecond } from "./load.ts";
import type { CapacityProbe, CurvePoint } from "./result.ts";

/** Arrivals practically never exceed their expected number by more standard deviations than this. */
const ARRIVAL_DEVIATIONS = 4;
/** A queue that grows by no more than this many calls is not held against a load. */
const IN_FLIGHT_MAX = 3;
/** Latency fluctuates widely near the capacity, so only large changes count as a transient there. */
const NEAR_CAPACITY: Tolerance = { transient: 0.25, drift: 0.25 };

export type Prober = (subject: Subject, request: ProbeRequest, signal: AbortSignal) => Promise<Probe>;

export interface Executor {
  readonly probe: Prober;
  readonly run: (spec: ReplicationSpec, signal: AbortSignal) => Promise<ReplicationResult>;
}

/** One variant whose capacity is searched, with everything needed to run it. */
export interface Subject extends Executor {
  readonly variant: string;
  readonly text: string;
  readonly file: string;
  /** The scenario as loaded when the search began. */
  readonly base: AnyScenario;
  /** The `--set` values that turn the scenario into this variant. */
  readonly settings: readonly string[];
  readonly fields: readonly RateField[];
  readonly conditions: readonly Condition[];
  readonly warmupNanos: Nanos;
}

export interface ProbeRequest {
  readonly seed: number;
  /** The multiple of the scenario's load. */
  readonly factor: number;
  /** Runs for the whole duration even if the target is missed. */
  readonly toEnd?: boolean;
  /** The time from which `Probe.settling` looks for transients. Default: the end of the warm-up. */
  readonly settlingFromNanos?: Nanos;
}

/** The measurements of one run that explain why it met or missed the SLO. */
export interface Probe extends Pick<VariantResult, "violationCounts" | "events"> {
  readonly factor: number;
  readonly held: boolean;
  /** The highest utilisation of any station. */
  readonly utilisation: number;
  /** The calls that ended per second. */
  readonly servedPerSecond: number;
  /** Whether the system fell behind its arrivals. */
  readonly isBehind: boolean;
  readonly findings: readonly Finding[];
  readonly stations: BusyStations;
  readonly broken: readonly BrokenCondition[];
  readonly settling: readonly Settling[];
  readonly summary: CapacityProbe;
  readonly point: CurvePoint;
}

/** Loads the variant with further settings. */
export const scenarioOf = (
  { text, file, base, settings, warmupNanos }: Subject,
  more: readonly string[] = [],
  seed?: number,
): AnyScenario =>
  loadAny(text, file, {
    ...withSeed([...settings, warmupSetting(warmupNanos), ...more], seed),
    ...applicationsOf(base),
  });

/** Whether the variant is still a valid scenario with further settings. */
export function accepts(subject: Subject, more: readonly string[]): boolean {
  try {
    scenarioOf(subject, more);
    return true;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

export async function runProbe(
  subject: Subject,
  request: ProbeRequest,
  simulate: (spec: ReplicationSpec) => Promise<ReplicationResult>,
): Promise<Probe> {
  const { fields, conditions, warmupNanos } = subject;
  const { seed, factor, toEnd = false, settlingFromNanos = warmupNanos } = request;
  const planned = scenarioOf(subject, settingsFor(fields, factor), seed);
  // The failure rate of a run with faults is only known at its end.
  const stopAtMiss = toEnd || hasFaults(planned) ? [] : latencyBounds(planned, conditions);
  const resolution = request.settlingFromNanos === undefined ? {} : { points: SETTLING_POINTS };
  const run = await simulate({
    scenario: planned,
    seed,
    replication: 0,
    mode: "fast",
    stopAtMiss,
    ...resolution,
  });
  const { stoppedAfterNanos } = run;
  const scenario = { ...planned, durationNanos: stoppedAfterNanos ?? planned.durationNanos };
  const variant = variantResult(
    { name: subject.variant, settings: {}, scenario },
    [run],
    undefined,
    conditions.map(({ expectation }) => expectation),
  );
  const { operations, faults, instances } = variant;
  const evaluated = conditions.flatMap((condition) =>
    operationsCovered(condition, variant).map((operation) => ({
      operation: operation ?? null,
      ...evaluateExpectation({ ...condition.expectation, operation }, operations, faults, instances, variant),
    })),
  );
  const broken: BrokenCondition[] = evaluated
    .filter(({ held }) => !held)
    .map(({ expression, operation, measured }) => ({ expression, operation, value: measured }));

  const perSecond = totalPerSecond(fields, factor);
  const failedShare = failedShareOf(scenario, conditions, run);
  const findings = assess([healthOf(variant)]);
  const overload = findings.find((each) => each.kind === "overload");
  const { arrived, growth, queued } = arrivalsIn(scenario, [run]);
  const completed = Math.min(
    arrived === 0 ? 1 : 1 - growth / arrived,
    overload === undefined ? 1 : overload.servedPerSecond / overload.offeredPerSecond,
  );
  // A few calls are always in flight at the end, and in a very short run they are a large fraction.
  const isBehind = overload !== undefined || (completed < COMPLETED_FRACTION_MIN && queued > IN_FLIGHT_MAX);
  if (findings.some((each) => each.kind === "notRecovered" && each.worst.notRecovered === "stopped")) {
    broken.push({ expression: "recovered", operation: null, value: null });
  } else if (failedShare > allowedFailures(scenario, conditions)) {
    broken.push({ expression: "failed", operation: null, value: failedShare });
  } else if (isBehind) {
    broken.push({ expression: "answered", operation: null, value: completed });
  }
  // If the load has already failed, a growing queue at a station is probably just the clients' own calls.
  const backlog =
    growingBacklog(run.occupancy, warmupNanos) ??
    (broken.length === 0 ? worstBacklog(run, scenario, LIKELY) : undefined);
  if (backlog !== undefined) {
    broken.push({
      expression: "backlog",
      operation: null,
      value: backlog.growthPerSecond,
      place: backlog.place,
      ...(backlog.unit && { unit: backlog.unit }),
    });
  }

  const fewSamples = conditions.flatMap((condition) =>
    operationsCovered(condition, variant).flatMap(
      (operation) => lackingSamples({ ...condition.expectation, operation }, operations) ?? [],
    ),
  );
  const held = evaluated.length > 0 && broken.length === 0 && stoppedAfterNanos === undefined;
  return {
    factor,
    held,
    utilisation: variant.stations.reduce((most, { utilisation }) => Math.max(most, utilisation.mean), 0),
    servedPerSecond: ((arrived - growth) * SECOND) / scenario.durationNanos,
    isBehind,
    findings,
    stations: busyStations(variant),
    broken,
    settling: settlingOf(run, settlingFromNanos, NEAR_CAPACITY),
    violationCounts: variant.violationCounts,
    events: run.events,
    summary: {
      perSecond,
      held,
      measured: evaluated.map(({ expression, measured }, i) => ({
        expression: conditions.length === evaluated.length ? expression : `${expression} #${i + 1}`,
        value: measured,
      })),
      ...(backlog !== undefined && { backlog: backlog.place }),
      ...(failedShare > 0 && { failedShare }),
      ...(stoppedAfterNanos !== undefined && { stoppedAfterNanos }),
      ...(fewSamples.length > 0 && { fewSamples }),
    },
    point: {
      seed,
      offeredPerSecond: perSecond,
      operations: operations.map(({ operation, throughputPerSecond, p50Nanos, p99Nanos }) => ({
        operation,
        completedPerSecond: throughputPerSecond.mean,
        p50Nanos: p50Nanos.mean,
        p99Nanos: p99Nanos.mean,
      })),
    },
  };
}

/** Returns the latency bounds on the operations whose number of arrivals is known in advance. */
function latencyBounds(scenario: AnyScenario, conditions: readonly Condition[]): LatencyBound[] {
  const counted = systemOf(scenario).countedOperations(scenario);
  return conditions.flatMap((condition) => {
    const of = boundedLatency(condition);
    if (of === undefined) return [];
    return counted.flatMap((operation) => {
      if (!condition.everyOperation && operation !== condition.expectation.operation) return [];
      const arrivals = requestsWithin(demandFor(scenario, operation), 0, Number.POSITIVE_INFINITY);
      if (arrivals === undefined || arrivals === 0) return [];
      const arrivalsMax = arrivals + ARRIVAL_DEVIATIONS * Math.sqrt(arrivals);
      return [{ operation, of, latencyNanos: condition.expectation.value, arrivalsMax }];
    });
  });
}
