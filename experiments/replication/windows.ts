/** Chooses the windows and the baseline of a replication, and measures them. */

import type { Running } from "../../models/system/run/running.ts";
import type { OperationId } from "../../sim/machine.ts";
import { BEFORE_NANOS } from "../faults/baseline.ts";
import { kindsOf } from "../faults/kinds.ts";
import type { Pending } from "../faults/pending-operations.ts";
import {
  completedWithin,
  type Interval,
  latencyOf,
  lengthOf,
  overdueAge,
  periodStats,
  type Timeline,
  timelinesOf,
} from "../faults/timeline.ts";
import { costsOf } from "../windows/costs.ts";
import { measureWindows, type RunRecord } from "../windows/measure-windows.ts";
import { faultSpans, lateWorkloadSpans, segmentsOf } from "../windows/segments.ts";
import type { Measured } from "./replication-result.ts";
import type { ReplicationSpec } from "./spec.ts";
import { utilisationsOf } from "./utilisations.ts";

interface Ended {
  readonly running: Running;
  readonly killed: ReadonlySet<OperationId>;
  /** The pending operations that count as failures. */
  readonly unanswered: Pending;
  /** Undefined if the faults were measured without a twin run. */
  readonly twin: RunRecord | undefined;
}

/** @internal */
export function windowsOf(
  { scenario, replication }: ReplicationSpec,
  { faults, stations, series, background }: Measured,
  { running, killed, unanswered, twin }: Ended,
): Pick<Measured, "faults" | "windows" | "usualFailures" | "usualSuccesses"> {
  const { simulation, startUpNanos } = running;
  const measured = { fromNanos: scenario.warmupNanos, untilNanos: simulation.nowNanos - startUpNanos };
  const spans = faults === undefined ? lateWorkloadSpans(scenario) : faultSpans(scenario, faults.periods);
  const segments = segmentsOf(spans, measured);
  if (segments.length === 0 && faults === undefined) return { faults };
  const timelines = timelinesOf(running, unanswered, killed);
  const untilNanos = segments[0]?.fromNanos ?? measured.untilNanos;
  const before = {
    fromNanos: Math.max(measured.fromNanos, faults ? untilNanos - BEFORE_NANOS : 0),
    untilNanos,
  };
  const usual = twin && { ...twin, timelines: withoutInFlight(twin.timelines, measured) };
  const run = { timelines, utilisations: utilisationsOf(stations, series, background) };
  const windows = measureWindows(run, segments, usual ?? before);
  const active = windows.filter(({ kind }) => kind === "during");
  const merged = segments
    .filter(({ kind }) => kind === "during")
    .map((each) => ({ ...each, causes: [], following: [] }));
  const [during] = faults && active.length > 1 ? measureWindows(run, merged, usual ?? before) : active;
  const withCosts = faults && {
    ...faults,
    service: faults.service.map((each) => ({
      ...each,
      costs: costsOf(each.operation, during, usual ?? run, usual || !during ? measured : before),
    })),
  };
  if (segments.length === 0) return { faults: withCosts };
  return {
    faults: withCosts,
    windows: windows.map((each) => ({ replication, ...each })),
    usualFailures: usual ? failuresIn(usual, measured, measured) : failuresIn(run, before, measured),
    ...(twin && {
      usualSuccesses: twin.timelines.map((each) => ({
        operation: each.operation,
        count: completedWithin(each, measured.fromNanos, Infinity),
      })),
    }),
  };
}

/** Removes the pending operations that are too young to count as unanswered. */
function withoutInFlight(timelines: readonly Timeline[], { fromNanos, untilNanos }: Interval): Timeline[] {
  const judged = timelines.map((timeline) => {
    const overdueNanos = overdueAge(timeline, periodStats(timeline, fromNanos, untilNanos).maxNanos ?? 0);
    const misses = timeline.misses.filter(
      (each) => each.outcome !== "pending" || latencyOf(each) > overdueNanos,
    );
    return { ...timeline, misses };
  });
  return judged.map((each) => {
    const kinds = kindsOf(each, judged);
    const misses = kinds.flatMap((kind) => kind.misses).sort((a, b) => a.startNanos - b.startNanos);
    return kinds.length === 0 ? each : { ...each, misses };
  });
}

/** Counts the failures of a period by outcome, and scales them to the measured time. */
function failuresIn(
  { timelines }: RunRecord,
  period: Interval,
  measured: Interval,
): NonNullable<Measured["usualFailures"]> {
  const untilNanos = period === measured ? Infinity : period.untilNanos;
  return timelines.map(({ operation, misses }) => {
    const own = misses.filter(({ endNanos }) => period.fromNanos <= endNanos && endNanos < untilNanos);
    const count = (outcome: (typeof own)[number]["outcome"]): number =>
      (own.filter((each) => each.outcome === outcome).length * lengthOf(measured)) / lengthOf(period);
    return { operation, failed: count("failed"), unknown: count("unknown"), unanswered: count("pending") };
  });
}
