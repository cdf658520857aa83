/** Chooses the type and the axes of a figure where the user did not (docs/reference/figures.md, "Defaults"). */

import { measuredByCode } from "../../experiments/run/operation-order.ts";
import type { Metric } from "../../scenarios/format/metrics.ts";
import { type Cell, isLoad } from "./arrange.ts";
import { isOverTime } from "./detail-points.ts";
import { type FigureType, SERIES_MAX } from "./figure.ts";
import { CPU } from "./saved/configuration.ts";
import { metricVariable, operationsIn, settingVariable, totalVariable, type Variable } from "./variables.ts";

/** Whether all cells come from `run`, which alone saves distributions and time series. */
export const hasDetails = (cells: readonly Cell[]): boolean =>
  cells.every(({ configuration }) => configuration.run !== undefined);

export function defaultType(cells: readonly Cell[], ys: readonly Variable[]): FigureType {
  if (ys.some(({ name }) => name.startsWith(`${CPU}.`))) return "bars";
  // A line through two points shows no more than two bars would, and hides the variants' names.
  if (cells.length > 2 && cells.some(({ along }) => along !== undefined) && hasLine(cells)) return "curves";
  const hasFaults = cells.some(({ configuration }) => configuration.run?.variant.faults !== undefined);
  const lines = cells.length * Math.max(1, ys.length);
  if (hasFaults && hasDetails(cells) && lines <= SERIES_MAX.timeline && ys.every(isOverTime))
    return "timeline";
  return cells.length === 1 && ys.length === 0 && hasDetails(cells) ? "cdf" : "bars";
}

const hasLine = (cells: readonly Cell[]): boolean =>
  new Set(cells.map(({ series }) => series)).size < cells.length;

/** Returns the operations that an application's own code measures, if there are several. */
export function measuredParts(cells: readonly Cell[]): string[] {
  const parts = measuredByCode(operationsIn(cells).map((operation) => ({ operation })))
    .map(({ operation }) => operation)
    .filter((name) => cells.every((cell) => operationsIn([cell]).includes(name)));
  return parts.length > 1 && parts.includes(cells[0]!.main ?? "") ? parts : [];
}

/**
 * Returns the main operation's median and its p99. If a run has too few samples for the p99, it takes the highest
 * percentile that all have, so that no point is missing. Without any latency, it returns the throughput.
 */
function medianAndTail(cells: readonly Cell[]): Variable[] {
  const of = (metric: Metric): Variable => metricVariable({ metric }, cells);
  const served = cells.filter((cell) => of("p50").valueIn(cell) !== undefined);
  if (served.length === 0) return [of("throughput")];
  const tail = (["p99", "p95", "p90"] as const)
    .map(of)
    .find((y) => served.every((cell) => y.valueIn(cell) !== undefined));
  return tail === undefined ? [of("p50")] : [of("p50"), tail];
}

const hasCapacities = (cells: readonly Cell[]): boolean =>
  cells.every(({ configuration }) => configuration.runs.length === 0);

export function defaultCurves(cells: readonly Cell[]): Variable[] {
  if (hasCapacities(cells)) return [totalVariable("capacity")];
  const both = medianAndTail(cells);
  const isMeasured = cells.some((cell) => both.some((each) => each.measuredIn(cell) !== undefined));
  return isMeasured || new Set(cells.map(({ series }) => series)).size === 1 ? both : both.slice(-1);
}

export function defaultBars(cells: readonly Cell[]): Variable[] {
  if (hasCapacities(cells)) return [totalVariable("capacity")];
  const parts = measuredParts(cells);
  if (parts.length > 0 && cells.length <= SERIES_MAX.bars)
    return parts.map((operation) => metricVariable({ operation, metric: "p50" }, cells));
  const both = medianAndTail(cells);
  return cells.some(({ series }) => series !== "") ? both.slice(-1) : both;
}

/** Latency is drawn against the achieved throughput, unless there are measured points, whose throughput is unknown. */
export function defaultX(cells: readonly Cell[], ys: readonly Variable[]): Variable | undefined {
  const paths = [...new Set(cells.flatMap(({ along }) => along ?? []))];
  const throughput = metricVariable({ metric: "throughput" }, cells);
  const isLatency = ys.every(({ metric, dimension }) => metric !== undefined && dimension === "nanos");
  const isMeasured = cells.some((cell) => ys.some((y) => y.measuredIn(cell) !== undefined));
  if (paths.every(isLoad) && isLatency && !isMeasured) return throughput;
  const load = totalVariable("load");
  const isRate = paths.length > 0 && paths.every((path) => isLoad(path) && /(?:^load|\.rate)$/.test(path));
  if (isRate && cells.every((cell) => load.valueIn(cell) !== undefined)) return load;
  const setting = paths.length === 1 ? settingVariable(paths[0]!, cells) : undefined;
  if (setting !== undefined) return setting;
  return isLatency ? throughput : undefined;
}
