/** Compares a run with its baseline, and chooses between the twin run and its free approximation. */

import { systemOf } from "../../models/registry.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { sum } from "../../sim/metrics/sum.ts";
import type { Nanos } from "../../sim/units.ts";
import { activeWithin, demandFor } from "../inputs/demand.ts";
import { replaysRecording } from "../inputs/system-queries.ts";
import { CHANGE_MIN, type Impact, type Loss, lostNanosOf, unservedIn } from "../result/impact.ts";
import type { FaultPeriodResult, OutageResult, ServiceResult } from "../result/result.ts";
import { attribute, type Period } from "./attribution.ts";
import {
  type Baseline,
  demandEndOf,
  RARE_COMPLETIONS,
  repeatedBaseline,
  steadyPeriodBefore,
  twinBaseline,
  withDrift,
} from "./baseline.ts";
import { downTimesOf, type FaultedCallers, stuckSince, withoutOrphans } from "./callers.ts";
import { episodesOf } from "./episodes.ts";
import { kindsOf } from "./kinds.ts";
import { latencyCurve } from "./latency-curve.ts";
import { missFinder } from "./misses.ts";
import type { RunEvents } from "./observation.ts";
import { pooled } from "./pooling.ts";
import { summariseService } from "./service.ts";
import { silencesOf } from "./silences.ts";
import {
  attemptsOf,
  emptyTimeline,
  type Interval,
  lengthOf,
  longestGap,
  merged,
  overdueAge,
  type RecentPast,
  type Timeline,
} from "./timeline.ts";

export interface MeasuredFaults {
  readonly periods: readonly FaultPeriodResult[];
  readonly service: readonly ServiceResult[];
  readonly outages: readonly (Pick<OutageResult, "operation"> & { readonly longestNanos: Nanos })[];
  /** The operations that the faults left without a response, and the age from which a pending one counts. */
  readonly overdue?: readonly { readonly operation: string; readonly afterNanos: Nanos }[];
}

export interface FaultedRun extends RunEvents, FaultedCallers {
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
  const first = periods.find(({ untouched }) => !untouched);
  if (first === undefined)
    return compare(
      run,
      timelines.map((each) => twinBaseline(each, measured)),
    );
  const before = hasConstantLoad(scenario, timelines, measured)
    ? steadyPeriodBefore(timelines, first.fromNanos, measured.fromNanos)
    : undefined;
  if (before !== undefined) {
    const baselines = timelines.map((each) => repeatedBaseline(each, before, measured));
    const approximate = compare(run, baselines);
    if (isCertain(approximate, baselines)) return approximate;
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

/** An outage explains a recovery of up to this multiple of its length. */
const RECOVERY_OUTAGES_MAX = 1.25;

/**
 * Whether the conclusions hold without the twin. Anything but a total outage or the clear absence of an effect
 * could come from a system that drifts, or from rare events that one second does not contain.
 */
function isCertain({ service, periods }: MeasuredFaults, baselines: readonly Baseline[]): boolean {
  const longestNanos = Math.max(0, ...service.map(({ outageNanos }) => outageNanos));
  if (longestNanos === 0)
    return periods.every(({ operations }) => operations.every(({ unchanged }) => unchanged));
  return service.every(
    ({ faults, outageNanos, recoveryNanos, partial, notRecovered = "stopped" }, i) =>
      notRecovered === "stopped" &&
      recoveryNanos <= RECOVERY_OUTAGES_MAX * longestNanos &&
      CHANGE_MIN * outageNanos >= (partial?.totalNanos ?? 0) &&
      (faults.length === 0 || outageNanos > 0 || baselines[i]!.samples >= RARE_COMPLETIONS),
  );
}

function compare(run: FaultedRun, baselines: readonly Baseline[]): MeasuredFaults {
  const { scenario, replication, measured, stallNanos } = run;
  const mayDrift = run.hasLoops && hasConstantLoad(scenario, run.timelines, measured);
  const endNanos = scenario.warmupNanos + scenario.durationNanos;
  const loadedUntil = (operation: string, untilNanos: Nanos): Interval[] =>
    activeWithin(demandFor(scenario, operation), measured.fromNanos, Math.min(endNanos, untilNanos));
  const judged = baselines.map((baseline) => {
    const { operation } = baseline.timeline;
    const own = withoutOrphans(timelineOf(run.timelines, operation), baseline.maxNanos);
    const overdueNanos = overdueAge(own, baseline.maxNanos, recentPastOf(run));
    return { operation, own, baseline, overdueNanos, attempts: attemptsOf(own, overdueNanos) };
  });
  const parts = judged.filter((each) => kindsOf(each, judged).length === 0);
  const operations = judged.map((each) => {
    const { operation, own, overdueNanos } = each;
    const kinds = kindsOf(each, judged);
    const attempts =
      kinds.length === 0
        ? each.attempts
        : kinds.flatMap((kind) => kind.attempts).sort((a, b) => a.startNanos - b.startNanos);
    const baseline = mayDrift ? withDrift(each.baseline) : each.baseline;
    const downTimes = downTimesOf(run, operation, attempts, baseline);
    const loaded = loadedUntil(operation, baseline.loadEndNanos);
    return {
      operation,
      own,
      overdueNanos,
      attempts,
      baseline,
      unknownDemand: downTimes.unknownDemand,
      stuckFromNanos: stuckSince(scenario, operation, parts),
      silences: silencesOf({ own, attempts, baseline, loaded, ...downTimes }, run),
      latencyIn: latencyCurve(baseline, stallNanos),
      missesIn: missFinder(baseline),
      loaded,
    };
  });
  const attributed = attribute(run.periods, operations, run);
  const periods = pooled(attributed, run.periods, operations, run).map((each) => ({ replication, ...each }));
  const summaries = summariseService(periods);
  const impacts = episodesOf(periods).flatMap((episode) => episode.operations);
  const service = operations.map(({ own: { operation }, baseline }): ServiceResult => {
    const summary = summaries.find((each) => each.operation === operation);
    const losses = impacts.flatMap((each) => (each.operation === operation && each.losses) || []);
    const unserved = Math.round(sum(impacts.filter((each) => each.operation === operation).map(unservedIn)));
    return {
      ...(summary ?? { replication, operation, faults: [], outageNanos: 0, recoveryNanos: 0 }),
      ...(losses.length > 0 && { lostOperations: sum(losses.map(({ count }) => count)) }),
      ...(unserved > 0 && { unserved }),
      // An operation that never succeeds even without faults, such as an endless loop, has no availability.
      ...((baseline.maxNanos > 0 || baseline.timeline.atNanos.length > 0) && {
        availability: availabilityOf(losses, loadedUntil(operation, demandEndOf(baseline))),
      }),
    };
  });
  return {
    periods,
    service: service.map((each) => withinKinds(each, kindsOf(each, service))),
    outages: operations.map(({ own, loaded }) => ({
      operation: own.operation,
      longestNanos: Math.max(0, ...loaded.map((each) => longestGap(own, each.fromNanos, each.untilNanos))),
    })),
    overdue: operations.flatMap(({ own: { operation }, overdueNanos }) =>
      impacts.some((each) => each.operation === operation && leavesWaiting(each))
        ? [{ operation, afterNanos: overdueNanos }]
        : [],
    ),
  };
}

/** The kinds may have had their load at different times, so the mean over time can leave their range. */
function withinKinds(total: ServiceResult, kinds: readonly ServiceResult[]): ServiceResult {
  const parts = kinds.flatMap(({ availability }) => availability ?? []);
  if (total.availability === undefined || parts.length === 0) return total;
  return {
    ...total,
    availability: Math.min(Math.max(total.availability, Math.min(...parts)), Math.max(...parts)),
  };
}

const leavesWaiting = ({ unserved }: Impact): boolean =>
  unserved !== undefined && unserved.unanswered > (unserved.killed ?? 0);

function recentPastOf({ periods, measured }: FaultedRun): RecentPast {
  const effective = periods.filter(
    ({ untouched, fromNanos }) => !untouched && fromNanos < measured.untilNanos,
  );
  // A link that loses messages delays operations too, by their retransmissions.
  const delays = ({ kind, onlySlows }: Period): boolean => onlySlows || kind === "link";
  const lasting = effective.find((each) => delays(each) && each.untilNanos === null);
  const other = effective.findLast((each) => !delays(each));
  return {
    lastFaultNanos: effective.at(-1)?.fromNanos ?? 0,
    delayedFromNanos: Math.max(lasting?.fromNanos ?? Infinity, other?.fromNanos ?? 0),
  };
}

/** Returns the served fraction, averaged over the time in which clients sent or awaited operations. */
const availabilityOf = (losses: readonly Loss[], loaded: readonly Interval[]): number =>
  losses.length === 0
    ? 1
    : Math.max(0, 1 - lostNanosOf(losses) / sum(merged([...loaded, ...losses]).map(lengthOf)));
