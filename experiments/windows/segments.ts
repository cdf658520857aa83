/** Divides the measured time into segments, at each start and end of a fault or of a workload that starts late. */

import { systemOf } from "../../models/registry.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Interval } from "../faults/timeline.ts";
import { twinOf } from "../faults/twin.ts";
import { demandOf } from "../inputs/demand.ts";
import { knownOperations, replaysRecording } from "../inputs/system-queries.ts";
import { type Impact, partialLossesOf } from "../result/impact.ts";
import type { FaultPeriodResult } from "../result/result.ts";
import type { WindowLabel } from "../result/windows.ts";

/** The time in which a fault or a workload is active. */
export interface Span extends Interval {
  readonly cause: string;
  /** The kind of the window that follows it. */
  readonly next: "after" | "resumed";
}

export type Segment = Interval & WindowLabel;

/** Segments with the same key form one window. */
export const keyOf = ({ kind, causes, following }: WindowLabel): string =>
  JSON.stringify([kind, causes.toSorted(), following?.toSorted()]);

export const labelOf = ({ kind, causes, following }: WindowLabel): WindowLabel => ({
  kind,
  causes,
  ...(following && { following }),
});

/** Leaves out the faults that touched nothing, and those that the twin has too. `periods` must be in time order. */
export function faultSpans(scenario: AnyScenario, periods: readonly FaultPeriodResult[]): Span[] {
  const standing = twinOf(scenario).faults.labels;
  const own = periods.filter(
    ({ fault, fromNanos, untilNanos, untouched }) =>
      !untouched && !(fromNanos <= scenario.warmupNanos && untilNanos === null && standing.includes(fault)),
  );
  return own.map(({ fault: cause, kind, fromNanos, untilNanos, operations }): Span => {
    if (untilNanos !== null && untilNanos > fromNanos) return { cause, fromNanos, untilNanos, next: "after" };
    const isInstant = untilNanos !== null || kind === "reset";
    const nextNanos = isInstant ? own.find((each) => each.fromNanos > fromNanos)?.fromNanos : undefined;
    return {
      cause,
      fromNanos,
      untilNanos: outageEndOf(operations) ?? nextNanos ?? Infinity,
      next: "resumed",
    };
  });
}

/** Returns when service resumed for the operation that lost most, or undefined if it did not or lost nothing. */
function outageEndOf(impacts: readonly Impact[]): Nanos | undefined {
  const losses = impacts.flatMap((impact) =>
    [...(impact.losses ?? []).filter(({ kind }) => kind === "outage"), ...partialLossesOf(impact)].map(
      (loss) => ({ ...loss, impact }),
    ),
  );
  const [worst] = losses.toSorted((a, b) => b.count - a.count);
  if (worst?.impact.recovery.kind !== "recovered" || worst.impact.unserved?.goesOn) return undefined;
  return Math.max(...losses.filter(({ impact }) => impact === worst.impact).map((each) => each.untilNanos));
}

/** Returns the workloads that start in the measured time, provided that an earlier one gives them a baseline. */
export function lateWorkloadSpans(scenario: AnyScenario): Span[] {
  const system = systemOf(scenario);
  if (system.workloadNames(scenario).length < 2 || replaysRecording(scenario)) return [];
  const operations = [...system.countedOperations(scenario), ...(knownOperations(scenario) ?? [])];
  const loads = operations.flatMap((operation) => system.offeredLoad(scenario, operation));
  const spans = [...new Map(loads.map((load) => [load.name, load]))].flatMap(([name, load]): Span[] => {
    const demand = demandOf(scenario, [load]);
    if (demand.length === 0) return [];
    const [{ fromNanos }, { untilNanos }] = [demand[0]!, demand.at(-1)!];
    return [{ cause: `workload ${name}`, fromNanos, untilNanos, next: "after" }];
  });
  const late = spans.filter(({ fromNanos }) => fromNanos > scenario.warmupNanos);
  const firstNanos = Math.min(...late.map(({ fromNanos }) => fromNanos));
  return spans.some((each) => !late.includes(each) && each.untilNanos > firstNanos) ? late : [];
}

/** Returns adjacent segments, from the start of the first span to the end of the measured time. */
export function segmentsOf(spans: readonly Span[], measured: Interval): Segment[] {
  const waiting = spans.toSorted((a, b) => a.fromNanos - b.fromNanos).reverse();
  const edges = [...new Set(spans.flatMap((each) => [each.fromNanos, each.untilNanos]))].sort(
    (a, b) => a - b,
  );
  const segments: Segment[] = [];
  let active: Span[] = [];
  for (const [i, edgeNanos] of edges.entries()) {
    while (waiting.at(-1)?.fromNanos === edgeNanos) active.push(waiting.pop()!);
    const ended = active.filter(({ untilNanos }) => untilNanos <= edgeNanos);
    active = active.filter(({ untilNanos }) => untilNanos > edgeNanos);
    const fromNanos = Math.max(edgeNanos, measured.fromNanos);
    const untilNanos = Math.min(edges[i + 1] ?? Infinity, measured.untilNanos);
    if (fromNanos >= untilNanos || active.length + ended.length === 0) continue;
    const label = labelAt(active, ended);
    const continued = segments.length > 0 && keyOf(segments.at(-1)!) === keyOf(label) && segments.pop();
    segments.push({ ...label, fromNanos: continued ? continued.fromNanos : fromNanos, untilNanos });
  }
  return segments;
}

function labelAt(active: readonly Span[], ended: readonly Span[]): WindowLabel {
  const causesOf = (spans: readonly Span[]): string[] => [...new Set(spans.map(({ cause }) => cause))];
  if (active.length === 0) return { kind: ended[0]!.next, causes: causesOf(ended) };
  // Under a permanent fault, the times before and after another fault would otherwise share a window.
  const isFollowing = ended.length > 0 && active.every(({ untilNanos }) => untilNanos === Infinity);
  return { kind: "during", causes: causesOf(active), ...(isFollowing && { following: causesOf(ended) }) };
}
