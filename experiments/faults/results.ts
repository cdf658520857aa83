/**
 * The fault results of one replication: each fault's impact, the view changes, and close-ups (fine-grained
 * time series around a fault).
 */

import type { ViewChange } from "../../models/system/run/result-sections.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { FaultAttempt, FaultPeriod } from "../../sim/faults/fault.ts";
import type { OperationId } from "../../sim/machine.ts";
import type { Recorder } from "../../sim/metrics/recorder.ts";
import type { Process } from "../../sim/processes/process.ts";
import { exp } from "../../sim/random/deterministic-math.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { largest } from "../../sim/random/distribution.ts";
import { groupBy } from "../../sim/structures/group-by.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { activeWithin } from "../bottlenecks/demand.ts";
import { observedDemand } from "../bottlenecks/observed-demand.ts";
import type { CloseUpResult, FaultPeriodResult, ViewChangeResult } from "../run/result.ts";
import { reconfigurationsOf } from "../run/system-queries.ts";
import type { UnsuccessfulStarts } from "../run/time-bins.ts";
import { attribute, type Period } from "./attribution.ts";
import { closeUpOf } from "./close-up.ts";
import { type Completions, longestOutage } from "./impact.ts";
import { missesOf } from "./unserved.ts";

export interface ReplicationFaults {
  readonly periods: readonly FaultPeriodResult[];
  readonly viewChanges: readonly ViewChangeResult[];
  readonly outages: readonly { readonly operation: string; readonly longestNanos: Nanos }[];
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

const CLOSE_UPS_MAX = 3;
/** The margin before and after the fault, as a fraction of the time until recovery. */
const CLOSE_UP_MARGIN = 0.2;
const CLOSE_UP_MARGIN_NANOS_MIN = 20 * MILLISECOND;

export interface FaultObservations {
  readonly recorder: Recorder;
  /** In simulation time, like `changes`. */
  readonly periods: readonly FaultPeriod[];
  readonly attempts: readonly FaultAttempt[];
  readonly changes: readonly ViewChange[];
  /** The start of the warm-up, in simulation time. */
  readonly startNanos: Nanos;
  /** The run's processes. Their wake-up latencies determine how long a stall can be without any fault. */
  readonly processes: readonly Process[];
  /** Operations that never completed because a fault killed their function. */
  readonly killed: ReadonlySet<OperationId>;
  readonly unsuccessfulStarts: UnsuccessfulStarts;
}

export function faultsOf(
  scenario: AnyScenario,
  replication: number,
  seen: FaultObservations,
): ReplicationFaults {
  const { warmupNanos, durationNanos } = scenario;
  const endNanos = warmupNanos + durationNanos;
  const completions = completionsOf(seen);
  const demandFor = observedDemand(scenario, completions, seen.recorder);
  const periods = [
    ...seen.periods.map((period) => spanOf(scenario, period, seen.startNanos)),
    ...reconfigurationsOf(scenario).map(reconfigurationPeriod),
  ].sort((a, b) => a.fromNanos - b.fromNanos);
  const pending = groupBy(seen.recorder.pending(), ({ name }) => name);
  const observed = seen.recorder.results().map(({ name, failures }, i) => ({
    completions: completions[i]!,
    demand: demandFor(name),
    misses: missesOf(
      completions[i]!,
      [
        ...failures.map((each) => ({ ...each, endNanos: each.endNanos - seen.startNanos })),
        ...(pending.get(name) ?? []).map(({ startNanos, operation }) => ({
          outcome: "unanswered" as const,
          isKilled: seen.killed.has(operation),
          startNanos,
        })),
      ].map((each) => ({ ...each, startNanos: each.startNanos - seen.startNanos })),
      { fromNanos: warmupNanos, untilNanos: periods[0]?.fromNanos ?? endNanos },
      endNanos,
    ),
  }));
  const results = attribute(periods, observed, { fromNanos: warmupNanos, untilNanos: endNanos }).map(
    (period): FaultPeriodResult => ({ replication, ...period }),
  );
  const viewChanges = viewChangesOf(replication, results, seen);
  return {
    periods: results,
    viewChanges,
    outages: completions.map((each) => {
      // A period without load is not an outage.
      const active = activeWithin(demandFor(each.operation), warmupNanos, endNanos);
      const lengths = active.map(
        (stretch) => longestOutage(each, stretch.fromNanos, stretch.untilNanos).lengthNanos,
      );
      return { operation: each.operation, longestNanos: Math.max(0, ...lengths) };
    }),
    closeUps: replication === 0 ? closeUpsOf(results, viewChanges, completions, seen, endNanos) : [],
    occurrences: occurrencesOf(scenario, seen, endNanos),
  };
}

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
  { attempts, startNanos }: FaultObservations,
  endNanos: Nanos,
): Occurrences[] {
  // A fault that begins at the last instant of the run cannot affect it.
  const inTime = attempts.filter(({ atNanos }) => atNanos - startNanos < endNanos);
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

/** Sorts completions by time. They are recorded in step order, which differs slightly. */
function completionsOf({ recorder, startNanos, processes, changes }: FaultObservations): Completions[] {
  const wakes = new Set(processes.flatMap(({ options }) => (options.costs && options.wakeLatency) ?? []));
  const stallNanos = Math.max(0, ...Array.from(wakes, delayBound));
  const viewChangesNanos = changes.map(({ frozenNanos }) => frozenNanos - startNanos);
  return recorder.results().map(({ name, completedAtNanos, latenciesNanos }) => {
    const order = Uint32Array.from(completedAtNanos.keys()).sort(
      (a, b) => completedAtNanos[a]! - completedAtNanos[b]! || a - b,
    );
    return {
      operation: name,
      atNanos: Array.from(order, (i) => completedAtNanos[i]! - startNanos),
      latenciesNanos: Array.from(order, (i) => latenciesNanos[i]!),
      stallNanos,
      viewChangesNanos,
    };
  });
}

function spanOf(
  { faults }: AnyScenario,
  { index, fault, struck, fromNanos, untilNanos }: FaultPeriod,
  startNanos: Nanos,
): Period {
  return {
    fault: faults.labels[index]!,
    kind: fault.kind,
    struck: withoutOwnWorkers(struck),
    fromNanos: fromNanos - startNanos,
    untilNanos: untilNanos === undefined ? null : untilNanos - startNanos,
  };
}

/** An operator's reconfiguration is not a fault, but it affects clients like one. */
function reconfigurationPeriod({ atNanos }: { readonly atNanos: Nanos }): Period {
  return {
    fault: "reconfiguration",
    kind: "reconfigure",
    struck: [],
    fromNanos: atNanos,
    untilNanos: atNanos,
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
  { changes, startNanos }: FaultObservations,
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
    return {
      replication,
      viewId: change.viewId,
      cause: cause?.fault ?? null,
      causeNanos: cause?.fromNanos ?? null,
      trigger,
      frozenNanos,
      sealedNanos: since(change.sealedNanos),
      nextViewNanos: since(change.nextViewNanos),
      firstAppendNanos: since(change.firstAppendNanos),
    };
  });
}

/** Returns close-ups of the first faults, skipping those that an earlier close-up already covers. */
function closeUpsOf(
  periods: readonly FaultPeriodResult[],
  changes: readonly ViewChangeResult[],
  completions: readonly Completions[],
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
      .map((each) => each.firstAppendNanos ?? each.frozenNanos);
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
    closeUps.push(closeUpOf(period, completions, unsuccessfulStarts, fromNanos, untilNanos));
    seenNanos = untilNanos;
  }
  return closeUps;
}
