/** Measures what all faults of a run cost each operation (docs/reference/results.md, "Fault metrics"). */

import { emptyTimeline, type Interval, periodStats } from "../faults/timeline.ts";
import type { FaultCosts, WindowResult } from "../result/windows.ts";
import { figuresIn } from "./combine.ts";
import type { RunRecord } from "./measure-windows.ts";

/**
 * `during` is the window of all faults together. It is undefined if no fault touched the measured time. The baseline
 * covers `period` of `usual`, because windows differ between variants and may hold few samples.
 */
export function costsOf(
  operation: string,
  during: Omit<WindowResult, "replication"> | undefined,
  usual: RunRecord,
  period: Interval,
): FaultCosts {
  const timeline = usual.timelines.find((each) => each.operation === operation) ?? emptyTimeline(operation);
  const baseline = periodStats(timeline, period.fromNanos, period.untilNanos);
  const own = during ? figuresIn(during, operation) : baseline;
  const expected = (during ? figuresIn(during.baseline, operation) : baseline)?.throughputPerSecond;
  const perSecond = own?.throughputPerSecond ?? 0;
  return {
    throughputKept: expected ? Math.min(1, perSecond / expected) : null,
    faultThroughputPerSecond: perSecond,
    faultP50Nanos: own?.p50Nanos ?? null,
    faultP99Nanos: own?.p99Nanos ?? null,
    baselineThroughputPerSecond: baseline.throughputPerSecond,
    baselineP50Nanos: baseline.p50Nanos,
    baselineP99Nanos: baseline.p99Nanos,
  };
}
