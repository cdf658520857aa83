/** Reports a load sweep: simulated latency by load, compared with any measurements of the real system. */

import { combinedFailures } from "../../experiments/run/failures.ts";
import type { Estimate, OperationFailures } from "../../experiments/run/result.ts";
import { measuredAt, type SweepQuestion, type SweepResult } from "../../experiments/sweep/sweep.ts";
import type { SweepMetric, SweepPoint } from "../../experiments/sweep/sweep-types.ts";
import { SWEEP_METRICS } from "../../experiments/sweep/sweep-types.ts";
import { shownMetric } from "../../scenarios/format/metric-names.ts";
import { estimateNanos, formatCount, formatDifference, formatNanos } from "../render/format.ts";
import type { Cell } from "../render/table-description.ts";
import {
  type ColumnOf,
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
} from "../render/table-description.ts";
import { failuresCell } from "./failure-rates.ts";
import { closeness } from "./measurements.ts";
import { isOverloadedRun, overloadSentence } from "./overload.ts";

/** An operation, and the latency metrics to show for it. */
export interface ShownOperation {
  readonly operation: string;
  readonly metrics: readonly SweepMetric[];
}

/** A latency at one load. */
export interface LoadLatency {
  readonly operation: string;
  readonly metric: SweepMetric;
  readonly offeredPerSecond: number;
  /** Undefined if the point has not been run or the operation never completed. */
  readonly simulated: Estimate | undefined;
  readonly measuredNanos: number | undefined;
  /** The relative error of the simulated mean against the measured value. */
  readonly difference: number | undefined;
}

/**
 * Returns the requested metric if there is one. Otherwise returns p50, p99 and any measured percentiles of
 * each operation that has measurements, or of the default operation if none has.
 */
export function shownOperations(
  { points }: SweepResult,
  { operation, metric, isAsked }: SweepQuestion,
): ShownOperation[] {
  if (isAsked) return [{ operation, metrics: [metric] }];
  const measured = points.flatMap(({ load }) => load!.measured);
  const names = new Set(measured.map((each) => each.operation));
  return [...(names.size > 0 ? names : [operation])].map((name) => {
    const own = measured.filter((each) => each.operation === name).map((each) => each.metric);
    const metrics = SWEEP_METRICS.filter((each) => ["p50", "p99", ...own].includes(each));
    return { operation: name, metrics };
  });
}

export function loadLatencies(
  { points }: SweepResult,
  { operation, metrics }: ShownOperation,
): LoadLatency[] {
  return metrics.flatMap((metric) =>
    points.map((point): LoadLatency => {
      const { offeredPerSecond, measured } = point.load!;
      const simulated = measuredAt(point, { operation, metric });
      const measuredNanos = measured.find(
        (each) => each.operation === operation && each.metric === metric,
      )?.nanos;
      const isCompared = simulated !== undefined && measuredNanos !== undefined;
      const difference = isCompared ? simulated.mean / measuredNanos - 1 : undefined;
      return { operation, metric, offeredPerSecond, simulated, measuredNanos, difference };
    }),
  );
}

const isMeasured = ({ measuredNanos }: LoadLatency): boolean => measuredNanos !== undefined;

/** Formats a load as `3,000/s`, which matches the variant names of the published scenarios. */
const formatLoad = (perSecond: number): string =>
  `${perSecond < 100 ? Number(perSecond.toPrecision(3)) : formatCount(Number(perSecond.toPrecision(4)))}/s`;

/** The latencies of one operation, with one row for each load. */
export function loadTable(result: SweepResult, shown: ShownOperation): Table {
  const { points } = result;
  const columns = shown.metrics.flatMap((metric): (ColumnOf<number> | false)[] => {
    const latencies = loadLatencies(result, { ...shown, metrics: [metric] });
    const hasMeasured = latencies.some(isMeasured);
    return [
      numberColumn(`${shown.operation} ${shownMetric(metric)}`, (i) => {
        const { simulated } = latencies[i]!;
        return simulated === undefined ? missingCell(points[i]!) : estimateCell(estimateNanos(simulated));
      }),
      hasMeasured && numberColumn("measured", (i) => optional(latencies[i]!.measuredNanos, formatNanos)),
      hasMeasured && numberColumn("difference", (i) => optional(latencies[i]!.difference, formatDifference)),
    ];
  });
  return tableOf(
    `${shown.operation} by load`,
    [...points.keys()],
    [
      numberColumn("load", (i) => formatLoad(points[i]!.load!.offeredPerSecond)),
      points.some((point) => failuresAt(point, shown.operation)) &&
        numberColumn("failures", (i) => failuresCellAt(points[i]!, shown.operation)),
      ...columns,
    ],
  );
}

export const failuresAt = ({ runs }: SweepPoint, operation: string): OperationFailures | undefined =>
  combinedFailures(
    runs.flatMap((run) => run ?? []),
    operation,
  );

export const failuresCellAt = (point: SweepPoint, operation: string): Cell | string =>
  point.runs.some((run) => run) ? failuresCell(failuresAt(point, operation)) : "";

export const isOverloaded = ({ runs }: SweepPoint): boolean => runs.some(isOverloadedRun);

const optional = (value: number | undefined, format: (value: number) => string): string =>
  value === undefined ? "" : format(value);

/** The cell of a point that has no value: it was not run, or the operation never completed. */
export const missingCell = ({ runs }: SweepPoint): string => (runs.some((run) => run) ? "–" : "not run");

/** Summarises the sweep in a few sentences, the most important first. */
export function loadSentences(result: SweepResult, question: SweepQuestion): string[] {
  const shown = shownOperations(result, question);
  const latencies = shown.flatMap((each) => loadLatencies(result, each));
  return [
    ...(latencies.some(isMeasured)
      ? measuredSentences(latencies)
      : shown.flatMap((each) => rise(result, each))),
    ...overloaded(result),
  ];
}

function measuredSentences(latencies: readonly LoadLatency[]): string[] {
  const compared = latencies.filter(
    (each): each is LoadLatency & { readonly difference: number } => each.difference !== undefined,
  );
  const missing = latencies.filter(isMeasured).length - compared.length;
  const unfinished = missing === 0 ? [] : [`${missing} more measured latencies have not been simulated yet.`];
  const kinds = closeness(compared);
  if (kinds.length === 0) return unfinished;
  const furthest = kinds.map(({ of }) => {
    const { operation, metric, offeredPerSecond, difference } = of.reduce((most, each) =>
      Math.abs(each.difference) > Math.abs(most.difference) ? each : most,
    );
    return `${formatDifference(difference)} (${operation} ${shownMetric(metric)} at ${formatLoad(offeredPerSecond)})`;
  });
  const loads = latencies.filter(isMeasured).map(({ offeredPerSecond }) => offeredPerSecond);
  const lowest = Math.min(...loads);
  const isBelow = latencies.some(({ offeredPerSecond }) => offeredPerSecond < lowest);
  return [
    `Simulated vs. measured latency: ${kinds.map(({ words }) => words).join(", ")}.`,
    `Largest differences: ${furthest.join(" and ")}.`,
    ...unfinished,
    ...(isBelow ? [`There are no measurements below ${formatLoad(lowest)}.`] : []),
  ];
}

/** Reports the latency at the lowest and the highest load, for sweeps without measurements. */
function rise(result: SweepResult, shown: ShownOperation): string[] {
  return shown.metrics.flatMap((metric) => {
    const own = loadLatencies(result, { ...shown, metrics: [metric] }).filter(({ simulated }) => simulated);
    const [first, last] = [own[0], own.at(-1)];
    if (first === undefined || last === undefined || first === last) return [];
    const describe = ({ simulated, offeredPerSecond }: LoadLatency): string =>
      `${formatNanos(simulated!.mean)} at ${formatLoad(offeredPerSecond)}`;
    return [`${shown.operation} ${shownMetric(metric)}: ${describe(first)}, ${describe(last)}.`];
  });
}

function overloaded({ points }: SweepResult): string[] {
  const loads = points.filter(isOverloaded).map(({ load }) => formatLoad(load!.offeredPerSecond));
  if (loads.length === 0) return [];
  const isFromThere = points.slice(points.findIndex(isOverloaded)).every(isOverloaded);
  const where = loads.length > 1 && isFromThere ? `At ${loads[0]} and above` : `At ${loads.join(", ")}`;
  return [overloadSentence(where)];
}
