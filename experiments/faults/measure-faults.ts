/** Compares a run with its baseline, and chooses between the twin run and its free approximation. */

import { systemOf } from "../../models/registry.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { Nanos } from "../../sim/units.ts";
import { activeWithin, demandFor } from "../bottlenecks/demand.ts";
import type { FaultPeriodResult, OutageResult, ServiceResult } from "../run/result.ts";
import { replaysRecording } from "../run/system-queries.ts";
import { attribute, type Period } from "./attribution.ts";
import {
  type Baseline,
  RARE_COMPLETIONS,
  repeatedBaseline,
  steadyPeriodBefore,
  twinBaseline,
} from "./baseline.ts";
import { type Outage, outagesOf, type RunEvents } from "./outages.ts";
import { summariseService } from "./service.ts";
import { symptomFinder } from "./symptoms.ts";
import { emptyTimeline, type Interval, longestGap, type Timeline } from "./timeline.ts";

export interface MeasuredFaults {
  readonly periods: readonly FaultPeriodResult[];
  readonly service: readonly ServiceResult[];
  readonly outages: readonly (Pick<OutageResult, "operation"> & { readonly longestNanos: Nanos })[];
}

export interface FaultedRun extends RunEvents {
  readonly scenario: AnyScenario;
  readonly replication: number;
  /** In time order. */
  readonly periods: readonly Period[];
  readonly timelines: readonly Timeline[];
  /** Runs the same seed without the faults. */
  readonly runTwin: () => readonly Timeline[];
}

export function measureFaults(run: FaultedRun): MeasuredFaults {
  const { scenario, periods, timelines, measured } = run;
  // A run whose faults touched nothing is its own twin.
  if (periods.every(({ untouched }) => untouched))
    return compare(
      run,
      timelines.map((each) => twinBaseline(each, measured)),
    );
  const before = hasConstantLoad(scenario, timelines, measured)
    ? steadyPeriodBefore(timelines, periods[0]!.fromNanos, measured.fromNanos)
    : undefined;
  if (before !== undefined) {
    const baselines = timelines.map((each) => repeatedBaseline(each, before, measured));
    const approximate = compare(run, baselines);
    const isUndersampled = approximate.service.some((each, i) => needsMoreSamples(each, baselines[i]!));
    if (!isDoubtful(approximate.service) && !isUndersampled) return approximate;
  }
  const twin = run.runTwin();
  // An operation that only a fault causes, such as a replica's catch-up, has nothing to be compared with.
  return compare(
    run,
    twin.map((each) => twinBaseline(each, measured)),
  );
}

const timelineOf = (timelines: readonly Timeline[], name: string): Timeline =>
  timelines.find(({ operation }) => operation === name) ?? emptyTimeline(name);

function hasConstantLoad(scenario: AnyScenario, timelines: readonly Timeline[], measured: Interval): boolean {
  if (replaysRecording(scenario)) return false;
  const names = [
    ...systemOf(scenario).countedOperations(scenario),
    ...timelines.map((each) => each.operation),
  ];
  const loads = names.flatMap((name) => systemOf(scenario).offeredLoad(scenario, name));
  if (loads.some(({ isLimited }) => isLimited)) return false;
  const endNanos = scenario.warmupNanos + scenario.durationNanos;
  return names.every((name) =>
    demandFor(scenario, name).every(
      ({ fromNanos, untilNanos }) => fromNanos <= measured.fromNanos && untilNanos >= endNanos,
    ),
  );
}

/**
 * Whether a conclusion could come from a system that drifts, or from rare events that one second does not
 * contain. Only an outage is certain without the twin.
 */
const isDoubtful = (service: readonly ServiceResult[]): boolean =>
  service.some(({ outageNanos }) => outageNanos > 0)
    ? service.some(({ notRecovered = "stopped" }) => notRecovered !== "stopped")
    : service.some(({ faults }) => faults.length > 0);

/** An outage of this many times the baseline's longest latency is certain, even against a small sample. */
const CERTAIN_OUTAGE_MAXIMA = 100;

/**
 * Whether a rare operation seems to be affected, other than by a long outage. A small sample underestimates the
 * tail, so it can invent an effect but is unlikely to hide one.
 */
const needsMoreSamples = ({ faults, outageNanos }: ServiceResult, { samples, maxNanos }: Baseline): boolean =>
  samples < RARE_COMPLETIONS && faults.length > 0 && outageNanos < CERTAIN_OUTAGE_MAXIMA * maxNanos;

function compare(run: FaultedRun, baselines: readonly Baseline[]): MeasuredFaults {
  const { scenario, replication, measured, stallNanos } = run;
  const operations = baselines.map((baseline) => {
    const own = timelineOf(run.timelines, baseline.timeline.operation);
    const outages = outagesOf(own, baseline, run);
    const symptomsIn = symptomFinder(own, baseline, outages, stallNanos);
    const untilNanos = Math.min(scenario.warmupNanos + scenario.durationNanos, baseline.loadEndNanos);
    const loaded = activeWithin(demandFor(scenario, own.operation), measured.fromNanos, untilNanos);
    return { own, baseline, outages, symptomsIn, loaded };
  });
  const periods = attribute(run.periods, operations, measured).map((each) => ({ replication, ...each }));
  const summaries = summariseService(periods);
  return {
    periods,
    service: operations.map(({ own: { operation }, outages, loaded }): ServiceResult => {
      const summary = summaries.find((each) => each.operation === operation);
      return {
        ...(summary ?? { replication, operation, faults: [], outageNanos: 0, recoveryNanos: 0 }),
        availability: summary?.outageNanos ? availabilityOf(outages, loaded) : 1,
      };
    }),
    outages: operations.map(({ own, loaded }) => ({
      operation: own.operation,
      longestNanos: Math.max(0, ...loaded.map((each) => longestGap(own, each.fromNanos, each.untilNanos))),
    })),
  };
}

/** Returns the fraction of time without an outage, out of the time in which clients sent or awaited operations. */
function availabilityOf(outages: readonly Outage[], loaded: readonly Interval[]): number {
  const lengthOf = (intervals: readonly Interval[]): Nanos =>
    intervals.reduce((sum, { fromNanos, untilNanos }) => sum + untilNanos - fromNanos, 0);
  const wanted = [...loaded, ...outages].map((each) => ({ ...each, perSecond: undefined }));
  return 1 - lengthOf(outages) / lengthOf(activeWithin(wanted, 0, Number.POSITIVE_INFINITY));
}
