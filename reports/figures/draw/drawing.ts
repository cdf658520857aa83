/** The input and output of drawing a figure, and the rows that all types of figure draw from. */

import type { Estimate } from "../../../experiments/result/result.ts";
import type { Row } from "../../charts/common/chart.ts";
import { colourOf, markersOf } from "../../charts/common/colours.ts";
import { type Figure, type FigurePoint, namesIn } from "../figure.ts";
import { CAVEATS, type Caveat } from "../saved/configuration.ts";
import { type Axis, type AxisData, type AxisOptions, isInside } from "./axis.ts";
import { KEYS, type Key, type Legend, labelRoom } from "./legends.ts";
import { wrapped, wrappedNames } from "./text.ts";

export interface Layout {
  /** The width of the figure without its margins. */
  readonly widthPixels: number;
  /** The height of the plot, without legends and axes. */
  readonly plotPixels: number;
  readonly x: AxisOptions;
  readonly y: AxisOptions;
  /** Set for the chart of a report, whose final width is known only to the browser. */
  readonly page?: {
    readonly tooltip: readonly object[] | undefined;
    readonly palette: readonly string[] | undefined;
  };
}

export interface Drawing {
  /** Bars have no x axis with a unit. */
  readonly x?: Axis;
  readonly y: Axis;
  readonly rows: readonly Row[];
  /** The height that the labels of flat bars need. */
  readonly plotPixelsMin?: number;
  /** The Vega-Lite specification without title, data, width and theme. */
  readonly spec: Readonly<Record<string, unknown>>;
}

/** Returns the numbers that one axis must cover. */
export function numbersOn(figure: Figure, name: "x" | "y"): Pick<AxisData, "name" | "values" | "bounds"> {
  const { extent } = figure[name];
  if (extent !== undefined) return { name, values: extent, bounds: [] };
  const estimates = figure.points.flatMap((point) => (point.y === undefined ? [] : (point[name] ?? [])));
  return {
    name,
    values: estimates.map(({ mean }) => mean),
    bounds: estimates.flatMap(({ low, high }) => [low, high].filter((each) => each !== null)),
  };
}

/** Converts a number to the axis' unit. Twelve digits keep any measured value, and drop the error of the division. */
export const inUnit = (value: number | null | undefined, axis: Axis | undefined): number | null =>
  value === null || value === undefined || axis === undefined
    ? null
    : Number((value / axis.unit.size).toPrecision(12));

export function isVisible({ x, y }: FigurePoint, axes: Pick<Drawing, "x" | "y">): boolean {
  const isOn = (value: Estimate | undefined, axis: Axis | undefined): boolean =>
    axis === undefined || (value !== undefined && isInside(axis, inUnit(value.mean, axis)!));
  return isOn(x, axes.x) && isOn(y, axes.y);
}

/** Returns a point's row. A logarithmic axis cannot place 0, so the row has no value there. */
export function rowOf(
  point: FigurePoint,
  axes: Pick<Drawing, "x" | "y">,
  series: string,
  group: string,
): Row {
  const fields = (name: "x" | "y"): Row => {
    const [value, axis] = [point[name], axes[name]];
    if (axis === undefined) return {};
    const mean = inUnit(value?.mean, axis);
    return {
      [name]: axis.isLog && mean !== null && mean <= 0 ? null : mean,
      [`${name}Low`]: inUnit(value?.low, axis),
      [`${name}High`]: inUnit(value?.high, axis),
    };
  };
  return {
    series,
    group,
    variant: point.variant,
    ...fields("x"),
    ...fields("y"),
    note: point.isMeasured ? KEYS.measured : point.caveat ? KEYS[point.caveat] : null,
    isInside: Number(isVisible(point, axes)),
    ...(point.label !== undefined && { label: point.label, metric: point.metric }),
    ...(point.only && { only: point.only }),
  };
}

export const SIMULATED = { filter: `datum.note !== '${KEYS.measured}'` };
export const MEASURED = { filter: `datum.note === '${KEYS.measured}'` };
export const INSIDE = { filter: "datum.isInside" };

/** Returns the transforms that cut the intervals along one axis off at its ends, as `from` and `until`. */
export const intervalTransforms = (name: "x" | "y", { domain: [low, high] }: Axis): object[] => [
  INSIDE,
  { filter: `datum.${name}Low !== null` },
  { calculate: `max(datum.${name}Low, ${low})`, as: "from" },
  { calculate: `min(datum.${name}High, ${high})`, as: "until" },
];

export const hasIntervals = (rows: readonly Row[], name: "x" | "y"): boolean =>
  rows.some((row) => row.isInside && (row[`${name}Low`] ?? null) !== null);

export const hasMeasured = (rows: readonly Row[]): boolean =>
  rows.some(({ note, isInside }) => isInside && note === KEYS.measured);

export const caveatsIn = (rows: readonly Row[]): Caveat[] =>
  (Object.keys(CAVEATS) as Caveat[]).filter((key) =>
    rows.some(({ note, isInside }) => isInside && note === KEYS[key]),
  );

/** Returns the entries of the key to the rows. */
export const keysOf = (rows: readonly Row[]): Key[] => [
  ...(hasIntervals(rows, "x") || hasIntervals(rows, "y") ? (["interval"] as const) : []),
  ...(hasMeasured(rows) ? (["measured"] as const) : []),
  ...caveatsIn(rows),
];

/** Returns the legend's label for each series or group. A page shortens long labels itself (page/fit.js). */
export const legendLabels = (figure: Figure, field: "series" | "group", { widthPixels, page }: Layout) =>
  wrappedNames(namesIn(figure, field), (name) => (page ? name : wrapped(name, labelRoom(widthPixels))));

/** Returns the colour and the marker of each series, which share one legend. */
export function seriesEncodings(
  names: readonly string[],
  legend: Legend | undefined,
  { page }: Layout,
): { readonly color: object; readonly shape: object } {
  const domain = page?.palette ?? names;
  return {
    color: { ...colourOf("series", domain, { names }), legend: legend?.properties ?? null },
    shape: { ...markersOf("series", domain, { names }), legend: legend?.properties ?? null },
  };
}

export const tooltipOf = (axes: Pick<Drawing, "x" | "y">, { page }: Layout): readonly object[] =>
  page?.tooltip ?? [
    { field: "variant", type: "nominal" },
    ...Object.entries(axes).map(([field, { title }]) => ({
      field,
      type: "quantitative",
      title,
      format: ",.4~r",
    })),
  ];

/** The width that the y axis typically takes. */
export const Y_AXIS_PIXELS = 50;

/** Returns an axis' title, wrapped to its length. A title beside the plot may be a little longer than the plot. */
export const titleLines = ({ title }: Pick<Axis, "title">, name: "x" | "y", layout: Layout): string[] =>
  wrapped(title, name === "x" ? layout.widthPixels - Y_AXIS_PIXELS - 20 : layout.plotPixels + 20).split("\n");

/** The series and the key have separate legends for the same channels. */
export const SEPARATE_KEY = {
  scale: { color: "independent", shape: "independent", stroke: "independent", strokeDash: "independent" },
};
