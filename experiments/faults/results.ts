/**
 * The fault results of one replication: each fault's impact, the view changes, and close-ups (fine-grained
 * time series around a fault).
 */

import type { Running } from "../../models/system/run/running.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { Fault, FaultPeriod } from "../../sim/faults/fault.ts";
import type { FaultLog } from "../../sim/faults/injector.ts";
import type { OperationId } from "../../sim/machine.ts";
import { exp } from "../../sim/random/deterministic-math.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { largest } from "../../sim/random/distribution.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { isSentByLoops } from "../inputs/demand.ts";
import { reconfigurationsOf } from "../inputs/system-queries.ts";
import type { CloseUpResult, FaultPeriodResult, ViewChangeResult } from "../result/result.ts";
import type { UnsuccessfulStarts } from "../result/time-bins.ts";
import type { Period } from "./attribution.ts";
import { isClient } from "./callers.ts";
import { closeUpOf } from "./close-up.ts";
import { type MeasuredFaults, measureFaults } from "./measure-faults.ts";
import { awaitedIn } from "./pending-operations.ts";
import { firstAtOrAfter, type Timeline, timelinesOf } from "./timeline.ts";

export interface ReplicationFaults extends MeasuredFaults {
  readonly viewChanges: readonly ViewChangeResult[];
  readonly closeUps: readonly CloseUpResult[];
  /** For each fault of the plan, with timed faults first. Absent in replications of earlier versions. */
  readonly occurrences?: readonly Occurrences[];
}

interface Occurrences {
  /** How often the fault was due to begin. */
  readonly due: number;
  /** How many of those times it matched no process. */
  readonly targetless: number;
}

/** The impact of only this many faults is stored. A run with thousands of faults repeats the same few. */
const IMPACTS_MAX = 100;
const CLOSE_UPS_MAX = 3;
/** The margin before and after the fault, as a fraction of the time until recovery. */
const CLOSE_UP_MARGIN = 0.2;
const CLOSE_UP_MARGIN_NANOS_MIN = 20 * MILLISECOND;

export interface FaultObservations {
  readonly running: Running;
  readonly faultLog: FaultLog;
  readonly runTwin: () => readonly Timeline[];
  /** Operations that never completed because a fault killed their function. */
  readonly killed: ReadonlySet<OperationId>;
  readonly unsuccessfulStarts: UnsuccessfulStarts;
}

export function faultsOf(
  scenario: AnyScenario,
  replication: number,
  seen: FaultObservations,
): ReplicationFaults {
  const { running, faultLog, killed, runTwin } = seen;
  const { simulation, startUpNanos, sections: { viewChanges: changes = [] } = {} } = running;
  const endNanos = scenario.warmupNanos + scenario.durationNanos;
  const timelines = timelinesOf(running, awaitedIn(running), killed, ({ process, stepNanos }) => {
    const { name } = simulation.processes[process]!;
    const isFatal = ({ fault, struck, fromNanos, untilNanos }: FaultPeriod): boolean =>
      (fault.kind === "crash" ||
        (fault.kind === "pause" && untilNanos === undefined && struck.every(isClient))) &&
      fromNanos >= stepNanos &&
      struck.includes(name);
    return isClient(name) ? faultLog.periods.find(isFatal)?.fromNanos : undefined;
  });
  const spans = [
    ...faultLog.periods.map((period, i) => spanOf(scenario, period, faultLog.isUntouched(i), startUpNanos)),
    ...reconfigurationsOf(scenario).map(reconfigurationPeriod),
  ].sort((a, b) => a.fromNanos - b.fromNanos || Number(a.fault > b.fault) - Number(a.fault < b.fault));
  const effective = spans.filter(({ untouched }) => !untouched);
  const wakes = simulation.processes.flatMap(({ options }) => (options.costs && options.wakeLatency) ?? []);
  const { periods, service, ...rest } = measureFaults({
    scenario,
    replication,
    periods: spans,
    engines: simulation.processes.flatMap(({ role, name }) => (role === "engine" ? name : [])),
    timelines,
    runTwin,
    measured: { fromNanos: scenario.warmupNanos, untilNanos: simulation.nowNanos - startUpNanos },
    faultStartsNanos: effective.map(({ fromNanos }) => fromNanos),
    faultEndsNanos: effective.flatMap(({ untilNanos }) => untilNanos ?? []).sort((a, b) => a - b),
    viewChangesNanos: changes.map(({ frozenNanos }) => frozenNanos - startUpNanos),
    hasLoops: timelines.some(({ operation }) => isSentByLoops(scenario, operation)),
    stallNanos: Math.max(0, ...Array.from(new Set(wakes), delayBound)),
  });
  const reason = service.some(({ notRecovered }) => notRecovered) ? running.diagnose?.() : undefined;
  const viewChanges = viewChangesOf(replication, periods, running, timelines);
  return {
    periods: periods.map((period, i) => (i < IMPACTS_MAX ? period : withoutImpact(period))),
    service: service.map((each) => (each.notRecovered && reason !== undefined ? { ...each, reason } : each)),
    viewChanges,
    ...rest,
    closeUps: replication === 0 ? closeUpsOf(periods, viewChanges, timelines, seen, endNanos) : [],
    occurrences: occurrencesOf(scenario, seen, endNanos),
  };
}

const withoutImpact = ({ together, ...period }: FaultPeriodResult): FaultPeriodResult => ({
  ...period,
  operations: [],
  ...(together && { together: [] }),
});

/** Returns the period from the start of each fault until it had ended and all operations had recovered. */
export function disturbedBy(
  faults: ReplicationFaults | undefined,
): { readonly fromNanos: Nanos; readonly untilNanos: Nanos }[] {
  return (faults?.periods ?? []).map(({ fromNanos, untilNanos, operations }) => ({
    fromNanos,
    untilNanos: Math.max(
      untilNanos ?? Number.POSITIVE_INFINITY,
      ...operations.map(({ during }) => during.untilNanos),
    ),
  }));
}

function occurrencesOf(
  { faults }: AnyScenario,
  { faultLog: { attempts }, running: { startUpNanos } }: FaultObservations,
  endNanos: Nanos,
): Occurrences[] {
  // A fault that begins at the last instant of the run cannot affect it.
  const inTime = attempts.filter(({ atNanos }) => atNanos - startUpNanos < endNanos);
  return faults.labels.map((_, index) => {
    const own = inTime.filter((each) => each.index === index);
    return { due: own.length, targetless: own.filter(({ hadTarget }) => !hadTarget).length };
  });
}

/**
 * Returns a practical upper bound on a delay: about 1 sample in 700 exceeds it, even in the slowest part of a
 * mixture.
 */
function delayBound(delay: Distribution): Nanos {
  if (delay.kind === "exponential") return (delay.floor ?? 0) + 6.5 * delay.mean;
  if (delay.kind === "lognormal") return (delay.floor ?? 0) + delay.median * exp(3 * delay.sigma);
  if (delay.kind !== "mixture") return largest(delay);
  return Math.max(0, ...delay.parts.filter((_, i) => delay.weights[i]! > 0).map(delayBound));
}

function spanOf(
  { faults: { labels, plan } }: AnyScenario,
  { index, fault, struck, fromNanos, untilNanos }: FaultPeriod,
  isUntouched: boolean,
  startNanos: Nanos,
): Period {
  return {
    fault: labels[index]!,
    kind: fault.kind,
    struck: withoutOwnWorkers(struck),
    fromNanos: fromNanos - startNanos,
    untilNanos: untilNanos === undefined ? null : untilNanos - startNanos,
    ...(isUntouched && { untouched: true }),
    onlySlows: onlySlows(fault),
    isTemporary: index >= plan.timed.length || plan.timed[index]!.forNanos !== undefined,
  };
}

/** Whether a fault only makes messages, steps or disk accesses take longer. */
export function onlySlows(fault: Fault): boolean {
  if (fault.kind !== "link" && fault.kind !== "disk") return fault.kind === "slowCpu";
  const slowing = ["extraLatency", "slowdown", "reorder"];
  return Object.entries(fault.rule).every(([effect, value]) => !value || slowing.includes(effect));
}

/** An operator's reconfiguration is not a fault, but it affects clients like one. */
function reconfigurationPeriod({ atNanos }: { readonly atNanos: Nanos }): Period {
  return {
    fault: "reconfiguration",
    kind: "reconfigure",
    struck: [],
    fromNanos: atNanos,
    untilNanos: atNanos,
    isTemporary: false,
  };
}

/**
 * Omits the workers of affected engines from a fault's targets, because an engine's workers always fail with
 * it.
 */
function withoutOwnWorkers(struck: readonly string[]): string[] {
  const engines = new Set(struck.filter((name) => name.startsWith("engine-")));
  return struck.filter((name) => {
    const [, engine] = /^worker-(\d+)\./.exec(name) ?? [];
    return engine === undefined || !engines.has(`engine-${engine}`);
  });
}

function viewChangesOf(
  replication: number,
  periods: readonly FaultPeriodResult[],
  { sections: { viewChanges: changes = [] } = {}, startUpNanos: startNanos }: Running,
  timelines: readonly Timeline[],
): ViewChangeResult[] {
  const since = (nanos: Nanos | undefined): Nanos | null => (nanos === undefined ? null : nanos - startNanos);
  const causes = new Set<FaultPeriodResult | undefined>();
  return changes.map((change) => {
    const frozenNanos = change.frozenNanos - startNanos;
    // An operator's request causes one view change at most.
    const cause = periods.findLast(
      (each) => each.fromNanos <= frozenNanos && !(each.kind === "reconfigure" && causes.has(each)),
    );
    const hasEnded = (cause?.untilNanos ?? Number.POSITIVE_INFINITY) <= frozenNanos;
    const trigger =
      cause?.kind === "reconfigure" ? "request" : hasEnded && causes.has(cause) ? "rejoin" : "failure";
    causes.add(cause);
    const [nextViewNanos, firstAppendNanos] = [since(change.nextViewNanos), since(change.firstAppendNanos)];
    const isAwaited =
      nextViewNanos !== null &&
      firstAppendNanos !== null &&
      isAppending(timelines, nextViewNanos, firstAppendNanos);
    return {
      replication,
      viewId: change.viewId,
      cause: cause?.fault ?? null,
      causeNanos: cause?.fromNanos ?? null,
      trigger,
      frozenNanos,
      sealedNanos: since(change.sealedNanos),
      nextViewNanos,
      firstAppendNanos,
      readyNanos: isAwaited ? firstAppendNanos : nextViewNanos,
    };
  });
}

/** Whether an append that completed in the new view was already in flight when that view was installed. */
function isAppending(timelines: readonly Timeline[], viewNanos: Nanos, firstAppendNanos: Nanos): boolean {
  const { atNanos = [], latenciesNanos = [] } =
    timelines.find(({ operation }) => operation === "append") ?? {};
  const first = firstAtOrAfter(atNanos, firstAppendNanos);
  return atNanos.slice(first).some((nanos, i) => nanos - latenciesNanos[first + i]! <= viewNanos);
}

/** Returns close-ups of the first faults, skipping those that an earlier close-up already covers. */
function closeUpsOf(
  periods: readonly FaultPeriodResult[],
  changes: readonly ViewChangeResult[],
  timelines: readonly Timeline[],
  { unsuccessfulStarts }: FaultObservations,
  endNanos: Nanos,
): CloseUpResult[] {
  const closeUps: CloseUpResult[] = [];
  let seenNanos = 0;
  for (const period of periods) {
    if (closeUps.length === CLOSE_UPS_MAX) break;
    if (period.fromNanos < seenNanos) continue;
    const recovered = period.operations.map(({ recovery }) =>
      recovery.kind === "recovered" ? period.fromNanos + recovery.nanos : 0,
    );
    const followed = changes
      .filter(({ causeNanos }) => causeNanos === period.fromNanos)
      .map((each) => each.readyNanos ?? each.frozenNanos);
    const overNanos = Math.max(
      period.untilNanos ?? 0,
      period.fromNanos + CLOSE_UP_MARGIN_NANOS_MIN,
      ...recovered,
      ...followed,
    );
    const marginNanos = Math.max(
      CLOSE_UP_MARGIN_NANOS_MIN,
      Math.ceil((overNanos - period.fromNanos) * CLOSE_UP_MARGIN),
    );
    const fromNanos = Math.max(0, period.fromNanos - marginNanos);
    const untilNanos = Math.min(endNanos, overNanos + marginNanos);
    closeUps.push(closeUpOf(period, timelines, unsuccessfulStarts, fromNanos, untilNanos));
    seenNanos = untilNanos;
  }
  return closeUps;
}
