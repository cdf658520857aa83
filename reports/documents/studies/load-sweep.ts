/** Reports a load sweep: simulated latency by load, compared with any measurements of the real system. */

import { worstFailures } from "../../../experiments/compare/caveats.ts";
import type { Estimate, OperationFailures } from "../../../experiments/result/result.ts";
import { assess, type Finding, hasStoppedServing } from "../../../experiments/run/health.ts";
import { isLowerBound } from "../../../experiments/run/metrics.ts";
import { mainOperation } from "../../../experiments/run/operation-order.ts";
import {
  measuredAt,
  operationAt,
  runsAt,
  type SweepQuestion,
  type SweepSubject,
} from "../../../experiments/sweep/question.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import type { SweepMetric, SweepPoint } from "../../../experiments/sweep/sweep-types.ts";
import { hasVariantFactor } from "../../../experiments/sweep/variant-factor.ts";
import {
  isLatencyMetric,
  isMetric,
  isOfSuccesses,
  LATENCY_METRICS,
  type OperationMetric,
  shownMetric,
  type WithDeadline,
} from "../../../scenarios/format/metrics.ts";
import { formatCount, type ShownEstimate } from "../../render/format.ts";
import type { Cell } from "../../render/table-description.ts";
import {
  type ColumnOf,
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";
import { failuresCell } from "../failure-rates.ts";
import { hasServiceFinding, healthCell } from "../findings.ts";
import { asLowerBound, formatOf, metricName } from "../metrics.ts";
import { closeness, differenceOf, formatRelative, hasDifference } from "../run/measurements.ts";

/** An operation, and the latency metrics to show for it. */
export interface ShownOperation extends SweepSubject, WithDeadline {
  readonly metrics: readonly SweepMetric[];
  /** Set for a measured metric, such as the throughput, that is shown in addition to the latencies. */
  readonly isExtra?: boolean;
}

/** A latency at one load. */
export interface LoadLatency {
  readonly point: SweepPoint;
  readonly operation: string;
  readonly metric: SweepMetric;
  readonly offeredPerSecond: number;
  /** Undefined if the point has not been run or the operation never completed. */
  readonly simulated: Estimate | undefined;
  readonly measured: number | undefined;
  /** The relative error of the simulated mean against the measured value. */
  readonly difference: number | undefined;
}

/**
 * Returns the requested metric if there is one. Otherwise returns p50, p99 and any measured percentiles of
 * each operation that has measurements, or of the default operation if none has.
 */
export function shownOperations(
  { points, over }: SweepResult,
  { operation, metric, isChosen, isPerPoint, ...deadline }: SweepQuestion,
): ShownOperation[] {
  if (isChosen) return [{ operation, metrics: [metric], ...deadline }];
  // Lines with different main operations are compared on those, and each is shown with its own measurements.
  const isJoint = isPerPoint === true && hasVariantFactor({ over });
  const measured = points.flatMap((point) =>
    measuredAtLoad(point).map((each) =>
      isJoint && each.operation === operationAt(point, { operation, isPerPoint })
        ? { ...each, operation }
        : each,
    ),
  );
  const names = new Set(measured.map((each) => each.operation));
  return [...(isJoint || names.size === 0 ? new Set([operation, ...names]) : names)].flatMap((name) => {
    const own = measured.filter((each) => each.operation === name);
    const subject = { operation: name, ...(isPerPoint && name === operation && { isPerPoint }) };
    const metrics = LATENCY_METRICS.filter((each) =>
      ["p50", "p99", ...own.map((one) => one.metric)].includes(each),
    );
    // Metrics with other units cannot share the latencies' chart.
    const others = own
      .filter((each) => !isLatencyMetric(each.metric))
      .map(({ operation: _, metric, value: __, ...rest }) => ({
        ...subject,
        metrics: [metric],
        ...rest,
        isExtra: true,
      }));
    return [{ ...subject, metrics }, ...new Map(others.map((each) => [JSON.stringify(each), each])).values()];
  });
}

/** Returns the measurements at a point that a sweep can compare. It keeps only the metrics of operations. */
export function measuredAtLoad({ load }: SweepPoint): (OperationMetric & { readonly value: number })[] {
  const { measured = [], measuredValues = [] } = load ?? {};
  return [
    ...measured.map(({ operation, metric, nanos }) => ({ operation, metric, value: nanos })),
    ...measuredValues.flatMap(({ operation, metric, ...rest }) =>
      operation !== undefined && isMetric(metric) ? [{ operation, metric, ...rest }] : [],
    ),
  ];
}

export function loadLatencies({ points }: SweepResult, shown: ShownOperation): LoadLatency[] {
  return shown.metrics.flatMap((metric) =>
    points.map((point): LoadLatency => {
      const operation = operationAt(point, shown);
      const { offeredPerSecond } = point.load!;
      const simulated = measuredAt(point, { ...shown, metric });
      const measured = measuredAtLoad(point).find(
        (each) =>
          each.operation === operation &&
          each.metric === metric &&
          each.deadlineNanos === shown.deadlineNanos,
      )?.value;
      const isCompared = simulated !== undefined && measured !== undefined;
      const difference = isCompared ? differenceOf(simulated.mean, measured) : undefined;
      return { point, operation, metric, offeredPerSecond, simulated, measured, difference };
    }),
  );
}

export const isMeasured = ({ measured }: LoadLatency): boolean => measured !== undefined;

/** Formats a load as `3,000/s`, which matches the variant names of the published scenarios. */
const formatLoad = (perSecond: number): string =>
  `${perSecond < 100 ? Number(perSecond.toPrecision(3)) : formatCount(Number(perSecond.toPrecision(4)))}/s`;

/** The latencies of one operation, with one row for each load. `line` is the name of one of several lines. */
export function loadTable(result: SweepResult, shown: ShownOperation, line?: string): Table {
  const { points } = result;
  const columns = shown.metrics.flatMap((metric): (ColumnOf<number> | false)[] => {
    const latencies = loadLatencies(result, { ...shown, metrics: [metric] });
    const hasMeasured = latencies.some(isMeasured);
    return [
      numberColumn(metricName({ ...shown, metric }), (i) => valueCellAt(points[i]!, { ...shown, metric })),
      hasMeasured &&
        numberColumn("measured", (i) => optional(latencies[i]!.measured, formatOf(metric).value)),
      hasMeasured && numberColumn("difference", (i) => optional(latencies[i]!.difference, formatRelative)),
    ];
  });
  return tableOf(
    `${line === undefined ? "" : `${line}: `}${shown.isExtra ? metricName({ ...shown, metric: shown.metrics[0]! }) : shown.operation} by load`,
    [...points.keys()],
    [
      line !== undefined && textColumn("variant", () => line),
      numberColumn("load", (i) => formatLoad(points[i]!.load!.offeredPerSecond)),
      points
        .map(findingsAt)
        .some(
          (findings) =>
            hasServiceFinding(findings) ||
            (line !== undefined && findings.some(({ kind }) => kind === "overload")),
        ) && textColumn("health", (i) => healthCell(findingsAt(points[i]!))),
      points.some((point) => failuresAt(point, shown)) &&
        numberColumn("failures", (i) => failuresCellAt(points[i]!, shown)),
      ...columns,
    ],
    { notes: result.seeds.length > 1 ? ["Each value is the mean of the runs' values."] : [] },
  );
}

export const failuresAt = (point: SweepPoint, subject: SweepSubject): OperationFailures | undefined =>
  worstFailures(runsAt(point), operationAt(point, subject));

export const failuresCellAt = (point: SweepPoint, subject: SweepSubject): Cell | string =>
  point.runs.some((run) => run) ? failuresCell(failuresAt(point, subject)) : "";

/** Runs of earlier versions do not name their main operation. */
export const findingsAt = (point: SweepPoint): Finding[] =>
  assess(runsAt(point).map((run) => ({ ...run, main: mainOperation(run) ?? "" })));

/** Returns why a point's value is incomplete, or undefined if it is not. */
export function caveatAt(
  point: SweepPoint,
  question: SweepQuestion,
): "not recovered" | "survivors only" | undefined {
  const runs = runsAt(point);
  const wanted = { ...question, operation: operationAt(point, question) };
  if (runs.some(({ service }) => isLowerBound(service, wanted))) return "not recovered";
  return isOfSuccesses(question.metric) && hasStoppedServing(runs, wanted.operation)
    ? "survivors only"
    : undefined;
}

/** Formats the metric at a point, or returns undefined if it has no value there. */
export function shownAt(point: SweepPoint, question: SweepQuestion): ShownEstimate | undefined {
  const found = measuredAt(point, question);
  if (found === undefined) return undefined;
  const shown = formatOf(question.metric).estimate(found);
  const caveat = caveatAt(point, question);
  if (caveat === "survivors only") return { mean: `${shown.mean} (survivors)`, interval: null };
  return caveat === undefined ? shown : asLowerBound(shown);
}

export function valueCellAt(point: SweepPoint, question: SweepQuestion): Cell {
  const shown = shownAt(point, question);
  return shown === undefined ? missingCell(point) : estimateCell(shown);
}

const optional = (value: number | undefined, format: (value: number) => string): string =>
  value === undefined ? "" : format(value);

/** The cell of a point that has no value: it was not run, or the operation never completed. */
const missingCell = ({ runs }: SweepPoint): string => (runs.some((run) => run) ? "–" : "not run");

/** Summarises the sweep in a few sentences, the most important first. */
export function loadSentences(result: SweepResult, question: SweepQuestion): string[] {
  const shown = shownOperations(result, question);
  const latencies = shown.flatMap((each) => loadLatencies(result, each));
  return latencies.some(isMeasured)
    ? measuredSentences(latencies)
    : shown.flatMap((each) => rise(result, each));
}

export function measuredSentences(latencies: readonly LoadLatency[]): string[] {
  const compared = latencies.filter(hasDifference);
  const isLatency = latencies.filter(isMeasured).every(({ metric }) => isLatencyMetric(metric));
  const missing = latencies.filter(isMeasured).length - compared.length;
  const unfinished =
    missing === 0
      ? []
      : [`${missing} more measured ${isLatency ? "latencies" : "values"} have not been simulated yet.`];
  const kinds = closeness(compared);
  if (kinds.length === 0) return unfinished;
  const furthest = kinds.map(({ of }) => {
    const { operation, metric, offeredPerSecond, difference } = of.reduce((most, each) =>
      Math.abs(each.difference) > Math.abs(most.difference) ? each : most,
    );
    return `${formatRelative(difference)} (${operation} ${shownMetric(metric)} at ${formatLoad(offeredPerSecond)})`;
  });
  const loads = latencies.filter(isMeasured).map(({ offeredPerSecond }) => offeredPerSecond);
  const lowest = Math.min(...loads);
  const isBelow = latencies.some(({ offeredPerSecond }) => offeredPerSecond < lowest);
  return [
    `Simulated vs. measured${isLatency ? " latency" : ""}: ${kinds.map(({ words }) => words).join(", ")}.`,
    `Largest differences: ${new Intl.ListFormat("en-GB").format(furthest)}.`,
    ...unfinished,
    ...(isBelow ? [`There are no measurements below ${formatLoad(lowest)}.`] : []),
  ];
}

/** Reports the latency at the lowest and the highest load, for sweeps without measurements. */
export function rise(result: SweepResult, shown: ShownOperation): string[] {
  return shown.metrics.flatMap((metric) => {
    const own = loadLatencies(result, { ...shown, metrics: [metric] }).filter(({ simulated }) => simulated);
    const [first, last] = [own[0], own.at(-1)];
    if (first === undefined || last === undefined || first === last) return [];
    const describe = ({ simulated, offeredPerSecond }: LoadLatency): string =>
      `${formatOf(metric).value(simulated!.mean)} at ${formatLoad(offeredPerSecond)}`;
    return [`${metricName({ ...shown, metric })}: ${describe(first)}, ${describe(last)}.`];
  });
}
