/** Decides what a figure shows: the user's choices, completed with defaults (docs/reference/figures.md). */

import { InputError } from "../../scenarios/format/input-error.ts";
import { abridged, guess } from "../../scenarios/format/problems.ts";
import { arrange, type Cell } from "./arrange.ts";
import { defaultBars, defaultCurves, defaultType, defaultX, hasDetails, measuredParts } from "./defaults.ts";
import { cdf, timeline } from "./detail-points.ts";
import { type Figure, type FigureType, namesIn, SERIES_MAX } from "./figure.ts";
import { requestedMatrix } from "./matrix-points.ts";
import type { SavedResult } from "./saved/configuration.ts";
import { renamed, selected } from "./select.ts";
import { bars, curves } from "./summary-points.ts";
import {
  expectValues,
  listed,
  metricVariable,
  operationsIn,
  settingVariable,
  type Variable,
  variablesNamed,
} from "./variables.ts";
import { settingNamed, settingPaths, withSetting } from "./x-setting.ts";

export interface FigureRequest {
  readonly type?: FigureType | undefined;
  readonly x?: string | undefined;
  readonly y?: readonly string[] | undefined;
  readonly series?: readonly string[] | undefined;
  readonly rename?: readonly string[] | undefined;
  /** A logarithmic y axis turns a CDF into a figure of the tail. */
  readonly yScale?: "linear" | "log" | undefined;
}

/** The values of `--x` that are not variables, and the type of figure that each implies. */
const X_WORDS: Readonly<Record<string, FigureType>> = { variant: "bars", metric: "bars", time: "timeline" };

const DASHED_GROUPS_MAX = 4;

export function planFigure(results: readonly SavedResult[], request: FigureRequest): Figure {
  const { type = request.x === undefined && results[0]!.matrix ? "matrix" : undefined } = request;
  if (type === "matrix") {
    if (request.x !== undefined)
      throw new InputError("--x does not apply to a matrix. Choose its metric with --y");
    const matrix = renamed(
      requestedMatrix(results, request.y ?? [], request.series ?? []),
      request.rename ?? [],
    );
    return { ...matrix, notes: [...matrix.notes, ...sourceNotes(results, [])] };
  }
  const sources = results.map((each) =>
    showsCurve(results, request) && each.curve?.length ? { ...each, configurations: each.curve } : each,
  );
  const all = sources.flatMap(({ configurations }) => configurations);
  const isWord = request.x === undefined || Object.hasOwn(X_WORDS, request.x) || request.x === "load";
  const xPath = isWord ? undefined : settingNamed(request.x!, all);
  const placed = xPath === undefined ? { results: sources, notes: [] } : withSetting(sources, xPath);
  const cells = selected(arrange(placed.results, xPath), request.series ?? []);
  const cost = (request.y ?? request.x ?? type) === undefined && results[0]!.leadingCost;
  const figure = renamed(
    figureOf(cells, cost ? { ...request, y: [cost] } : request, xPath),
    request.rename ?? [],
  );
  checkReadable(figure);
  return { ...figure, notes: [...figure.notes, ...placed.notes, ...sourceNotes(results, cells)] };
}

/** Whether a capacity search contributes its latency curves, instead of its capacities. */
function showsCurve(results: readonly SavedResult[], { type, x, y = [] }: FigureRequest): boolean {
  if (y.length > 0) return !y.includes("capacity");
  const hasCurves = results.every(({ curve }) => curve?.length !== 0);
  const isOverSetting =
    x !== undefined &&
    x !== "load" &&
    settingNamed(
      x,
      results.flatMap(({ configurations }) => configurations),
    ) !== undefined;
  return hasCurves && !isOverSetting && type !== "bars" && x !== "variant";
}

function figureOf(cells: readonly Cell[], request: FigureRequest, xPath: string | undefined): Figure {
  const { x, y = [] } = request;
  const operations = operationsIn(cells);
  const areOperations =
    y.length > 0 && y.flatMap((text) => namesOf(text, operations)).every((name) => operations.includes(name));
  if (
    request.type === "cdf" ||
    (request.type === undefined && x === undefined && areOperations && hasDetails(cells))
  )
    return cdfFigure(cells, request);
  const ys = y.flatMap((text) => variablesNamed("--y", text, cells));
  checkComparable(ys);
  const xVariable = x === undefined || Object.hasOwn(X_WORDS, x) ? undefined : xVariableOf(x, xPath, cells);
  const implied =
    x === undefined ? undefined : xVariable ? "curves" : Object.hasOwn(X_WORDS, x) ? X_WORDS[x] : "bars";
  const type = request.type ?? implied ?? defaultType(cells, ys);
  if (
    implied !== undefined &&
    implied !== type &&
    !(type === "bars" && (xPath !== undefined || x === "load"))
  )
    throw new InputError(`--x ${JSON.stringify(x)} needs --type ${implied}, but --type is ${type}`);
  if (type === "curves" || type === "bars") for (const each of ys) expectValues("--y", each, cells);
  if (xVariable !== undefined) expectValues("--x", xVariable, cells);
  switch (type) {
    case "cdf":
      return cdfFigure(cells, request);
    case "timeline":
      expectDetails(cells, "a time line");
      return timeline(cells, ys.length > 0 ? ys : [metricVariable({ metric: "throughput" }, cells)]);
    case "curves": {
      const shown = ys.length > 0 ? ys : defaultCurves(cells);
      const along = xVariable ?? defaultX(cells, shown);
      if (along !== undefined) return curves(cells, along, shown);
      throw new InputError(
        "the results have no setting in common that curves could follow. Choose an axis with --x, or use --type bars",
      );
    }
    default: {
      const shown = ys.length > 0 ? ys : defaultBars(cells);
      const isOfOneSubject = shown.every(({ words }) => words[0] === shown[0]!.words[0]);
      const isByMetric =
        x === undefined ? shown.length > 1 && (!isOfOneSubject || cells.length === 1) : x === "metric";
      return bars(cells, shown, isByMetric ? "metric" : "variant");
    }
  }
}

/** Splits a list of operations at its commas, unless the whole text is one operation. */
const namesOf = (text: string, operations: readonly string[]): string[] =>
  operations.includes(text) ? [text] : text.split(",").map((each) => each.trim());

/** Returns undefined for a setting that is not a number, which can only group bars. */
function xVariableOf(text: string, path: string | undefined, cells: readonly Cell[]): Variable | undefined {
  if (path !== undefined) return settingVariable(path, cells);
  const settings = settingPaths(cells.map(({ configuration }) => configuration)).filter(
    (each) => each !== "load",
  );
  const [only, ...more] = variablesNamed("--x", text, cells, [...settings, ...Object.keys(X_WORDS)]);
  if (more.length > 0)
    throw new InputError(`--x ${JSON.stringify(text)} names several values, but an axis shows one`);
  return only;
}

function cdfFigure(cells: readonly Cell[], { x, y = [], yScale }: FigureRequest): Figure {
  expectDetails(cells, "a CDF");
  if (x !== undefined) throw new InputError("--x does not apply to a CDF. Choose the operations with --y");
  const operations = operationsIn(cells);
  const chosen = y.flatMap((text) => namesOf(text, operations));
  const unknown = chosen.find((name) => !operations.includes(name));
  if (unknown !== undefined) {
    throw new InputError(
      `--y ${JSON.stringify(unknown)}: a CDF shows an operation, without a metric${guess(unknown, operations)}\n  operations: ${listed(operations)}`,
    );
  }
  const names =
    chosen.length > 0 ? chosen : cells.length === 1 ? measuredParts(cells).slice(0, SERIES_MAX.cdf) : [];
  const ys = names.map((operation) => metricVariable({ operation, metric: "p50" }, cells));
  checkComparable(ys);
  return cdf(cells, ys.length > 0 ? ys : [metricVariable({ metric: "p50" }, cells)], yScale === "log");
}

function expectDetails(cells: readonly Cell[], what: string): void {
  if (!hasDetails(cells))
    throw new InputError(`${what} needs the result of run, because the other commands save only summaries`);
}

function checkComparable(ys: readonly Variable[]): void {
  const twice = ys.find(({ name }, i) => ys.findIndex((each) => each.name === name) !== i);
  if (twice !== undefined) throw new InputError(`--y names ${twice.name} twice`);
  const other = ys.find(({ dimension }) => dimension !== ys[0]!.dimension);
  if (other !== undefined)
    throw new InputError(
      `--y: ${ys[0]!.name} and ${other.name} have different units. Draw one figure for each`,
    );
}

function checkReadable(figure: Figure): void {
  if (figure.points.every(({ y }) => y === undefined))
    throw new InputError(["there is nothing to draw.", ...figure.notes].join(" "));
  const series = namesIn(figure, "series");
  const max = SERIES_MAX[figure.type];
  if (series.length > max) {
    throw new InputError(
      `the figure would have ${series.length} series, but at most ${max} can be distinguished. Choose some with --series\n  series: ${listed(series)}`,
    );
  }
  if (figure.type === "curves" && namesIn(figure, "group").length > DASHED_GROUPS_MAX)
    throw new InputError(
      `curves of several series can show at most ${DASHED_GROUPS_MAX} metrics. Use fewer --y`,
    );
}

function sourceNotes(results: readonly SavedResult[], cells: readonly Cell[]): string[] {
  const versions = [...new Set(results.map(({ version }) => version))];
  const warned = cells
    .filter(({ configuration }) => configuration.hasWarnings)
    .map(({ name }) => JSON.stringify(name));
  return [
    ...results
      .filter(({ isStopped }) => isStopped)
      .map(({ file }) => `${file} is incomplete: its command was stopped.`),
    ...(versions.length > 1
      ? [`The results come from different versions of bokisim: ${listed(versions)}.`]
      : []),
    ...(warned.length > 0
      ? [`The report has warnings${cells.length === 1 ? "" : ` about ${abridged(warned)}`}.`]
      : []),
  ];
}
