/** Counts the operations of each window, and takes their percentiles (docs/reference/results.md, "Windows"). */

import { sum } from "../../sim/metrics/sum.ts";
import { firstWhere } from "../../sim/structures/binary-search.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { completedWithin, type Interval, latenciesOf, lengthOf, type Timeline } from "../faults/timeline.ts";
import type { WindowFigures, WindowMeasurements, WindowResult } from "../result/windows.ts";
import { keyOf, labelOf, type Segment } from "./segments.ts";
import { busiestIn, type Utilisation } from "./utilisation.ts";

/** The facts about a run. Its timelines have only those pending operations that count as unanswered. */
export interface RunRecord {
  readonly timelines: readonly Timeline[];
  readonly utilisations: readonly Utilisation[];
}

/** The baseline is a twin run, or a period of the run itself that ends before the first segment begins. */
export function measureWindows(
  run: RunRecord,
  segments: readonly Segment[],
  baseline: RunRecord | Interval,
): Omit<WindowResult, "replication">[] {
  const isTwin = "timelines" in baseline;
  const before: Segment[] = isTwin ? [] : [{ ...baseline, kind: "after", causes: [] }];
  const measure = measurerOf(run, [...before, ...segments]);
  const measureTwin = isTwin ? measurerOf(baseline, segments) : undefined;
  return [...Map.groupBy(segments, keyOf).values()].map((own) => {
    const usual = measureTwin?.(own) ?? measure(before);
    return {
      ...labelOf(own[0]!),
      ...measure(own, usual),
      baseline: { source: isTwin ? "twin" : "before", ...usual },
    };
  });
}

/** Assigns each operation to a segment, and returns a function that measures some of those segments together. */
function measurerOf(
  { timelines, utilisations }: RunRecord,
  all: readonly Segment[],
): (segments: readonly Segment[], baseline?: WindowMeasurements) => WindowMeasurements {
  const assigned = timelines.map(({ atNanos, latenciesNanos, misses }) => ({
    latencies: Map.groupBy(latenciesNanos, (nanos, i) => segmentOf(all, atNanos[i]! - nanos, atNanos[i]!)),
    misses: Map.groupBy(misses, ({ outcome, startNanos, endNanos }) =>
      segmentOf(all, startNanos, outcome === "pending" || outcome === "killed" ? Infinity : endNanos),
    ),
  }));
  return (segments, baseline) => {
    const operations = timelines.map((timeline, i): WindowFigures => {
      const { operation } = timeline;
      const latencies = segments.flatMap((each) => assigned[i]!.latencies.get(each) ?? []);
      const completed = sum(
        segments.map((each) => completedWithin(timeline, each.fromNanos, each.untilNanos)),
      );
      const usualNanos = baseline?.operations.find((each) => each.operation === operation)?.p99Nanos;
      const slow = latencies.filter((nanos) => nanos > 2 * (usualNanos ?? Infinity));
      return {
        operation,
        completed,
        throughputPerSecond: (completed * SECOND) / sum(segments.map(lengthOf)),
        failures: sum(segments.map((each) => assigned[i]!.misses.get(each)?.length ?? 0)),
        ...latenciesOf(latencies),
        ...(slow.length > 0 && {
          slow: { share: slow.length / latencies.length, p50Nanos: latenciesOf(slow).p50Nanos! },
        }),
      };
    });
    const periods = segments.map(({ fromNanos, untilNanos }) => ({ fromNanos, untilNanos }));
    const busiest = busiestIn(utilisations, periods);
    return { periods, operations, ...(busiest && { busiest }) };
  };
}

/**
 * A fault also hits the operations that began before it, and they often end after it. An operation therefore counts
 * for the fault in which it spent most time, or for its first one if it never ended. Others count where they began.
 */
function segmentOf(segments: readonly Segment[], startNanos: Nanos, endNanos: Nanos): Segment | undefined {
  const first = firstWhere(0, segments.length, (i) => segments[i]!.untilNanos > startNanos);
  let found = (segments[first]?.fromNanos ?? Infinity) <= startNanos ? segments[first] : undefined;
  let longestNanos = 0;
  for (let i = first; i < segments.length && segments[i]!.fromNanos <= endNanos; i++) {
    const segment = segments[i]!;
    if (segment.kind !== "during") continue;
    if (endNanos === Infinity) return segment;
    // An operation that ends at the fault's first instant may have failed because of it.
    const nanos = 1 + Math.min(endNanos, segment.untilNanos) - Math.max(startNanos, segment.fromNanos);
    if (nanos > longestNanos) [found, longestNanos] = [segment, nanos];
  }
  return found;
}
