/** Draws a report's curves and bars with the code of `bokisim plot`, and adds the tooltips and data table of a page. */

import type { Estimate } from "../../experiments/result/result.ts";
import type { OperationMetric } from "../../scenarios/format/metrics.ts";
import { meanLabel } from "../documents/metrics.ts";
import type { AxisOptions } from "../figures/draw/axis.ts";
import { drawBars } from "../figures/draw/bars.ts";
import { type CurvesDrawing, drawCurves } from "../figures/draw/curves.ts";
import { type Drawing, INSIDE, type Layout } from "../figures/draw/drawing.ts";
import type { Figure, FigureAxis, FigurePoint } from "../figures/figure.ts";
import { dimensionOf } from "../figures/variables.ts";
import { isTooNoisy, withShownInterval } from "../render/format.ts";
import type { Chart, ChartContent, Fields, Row } from "./common/chart.ts";
import { compact, hoverLayer, tooltipFor } from "./common/parts.ts";

const PLOT_PIXELS = 280;
/** Ticks and titles are chosen for a narrow chart, so that they also suit a phone. Upright bars need more room. */
const WIDTH_PIXELS = { usual: 440, uprightBars: 680 };

export interface ChartPoint extends Partial<FigurePoint> {
  /** The fields of the tooltip and the data table. The drawing adds its own, such as `series`, `x` and `y`. */
  readonly row?: Row;
}

export type ChartAxis = FigureAxis & Pick<AxisOptions, "scale">;

export interface FigureChart extends Omit<Chart, keyof ChartContent> {
  /** At least one point must have a value. */
  readonly points: readonly ChartPoint[];
  readonly x?: ChartAxis;
  readonly y: ChartAxis;
  /** The title of each field in the data table. The titles of `x` and `y` get the unit of their axis. */
  readonly columns: Fields;
  /** The title of each field in the tooltip. By default, the tooltip has the variant and the coordinates. */
  readonly tooltip?: Fields;
  /** The report's colour domain, if other charts show the same series. */
  readonly palette?: readonly string[];
}

interface CurveOptions {
  /** Whether a line connects its points in their given order, instead of from left to right. */
  readonly mayTurnBack?: boolean;
  /** Returns the layers to draw on top of the curves. */
  readonly annotations?: (drawing: CurvesDrawing) => readonly object[];
  /** The gap between the legend and the plot, for annotations above the plot. */
  readonly legendOffsetPixels?: number;
}

export function barChart(chart: FigureChart): Chart {
  const widthPixels = WIDTH_PIXELS[chart.points.some(({ label }) => label) ? "usual" : "uprightBars"];
  return chartOf(chart, drawBars(figureOf("bars", chart), layoutOf(chart, widthPixels)));
}

export function curveChart(chart: FigureChart, options: CurveOptions = {}): Chart {
  const { mayTurnBack, annotations, legendOffsetPixels } = options;
  const drawing = drawCurves(figureOf("curves", chart), layoutOf(chart, WIDTH_PIXELS.usual));
  const layer = [
    ...(drawing.spec.layer as readonly object[]),
    ...(annotations?.(drawing) ?? []),
    // Lines and intervals cover the markers, so the tooltip follows the nearest point.
    { ...hoverLayer(drawing.encoding), transform: [INSIDE] },
  ];
  const rows = mayTurnBack ? drawing.rows : drawing.rows.map((row) => ({ ...row, order: row.x! }));
  return chartOf(chart, { ...drawing, rows, spec: { ...drawing.spec, layer } }, legendOffsetPixels);
}

/** Returns the axis of a metric's mean over runs. Its title leaves the parentheses to the unit. */
export const meanAxis = (wanted: OperationMetric, runs: number): ChartAxis => ({
  title: meanLabel(wanted, runs).replace(/ \(([^()]+)\)$/, ", $1"),
  dimension: dimensionOf(wanted.metric),
});

/** Rounds an estimate for a row, with the interval that tables show. */
export function rounded(estimate: Estimate): Estimate & { readonly isTooNoisy?: true } {
  const { mean, low, high } = withShownInterval(estimate);
  return {
    mean: compact(mean),
    low: low && compact(low),
    high: high && compact(high),
    ...(isTooNoisy(estimate) && { isTooNoisy: true }),
  };
}

/** Returns the extent of a y axis that reaches the top of every confidence interval. */
export const wholeIntervals = (points: readonly ChartPoint[]): number[] =>
  points.flatMap(({ y }) => (y === undefined ? [] : [y.mean, y.high ?? y.mean]));

/** Returns the end of a caption's sentence, which is empty if no point has a confidence interval. */
export const withIntervals = (points: readonly ChartPoint[]): string =>
  points.some(({ y }) => y !== undefined && y.low !== null)
    ? ", with 95% confidence intervals as thin lines"
    : "";

const figureOf = (type: Figure["type"], { points, x, y }: FigureChart): Figure => ({
  type,
  points: points.map((point) => ({ series: "", group: "", variant: "", metric: "", ...point })),
  x: x ?? { title: "", dimension: "number" },
  // The interval of a fraction must not suggest more than 100%.
  y: y.dimension === "share" ? { ...y, extent: y.extent?.map((value) => Math.min(1, value)) } : y,
  notes: [],
});

function layoutOf({ points, x, y, tooltip, palette }: FigureChart, widthPixels: number): Layout {
  // A logarithmic axis would hide a value of 0.
  const scale = points.some((point) => point.y?.mean === 0) ? "linear" : y.scale;
  return {
    widthPixels,
    plotPixels: PLOT_PIXELS,
    x: { scale: x?.scale },
    y: { scale },
    page: { tooltip: tooltip && tooltipFor(tooltip), palette },
  };
}

function chartOf(chart: FigureChart, drawing: Drawing, offset?: number): Chart {
  const { name, title, isWide = false, points } = chart;
  const isNoisy = points.some(({ y }) => y && "isTooNoisy" in y);
  const description = `${chart.description}${isNoisy ? " Some values are too noisy for an interval." : ""}`;
  const columns = Object.entries(chart.columns).map(([field, title]) => {
    const symbol = field === "x" || field === "y" ? drawing[field]?.unit.symbol : undefined;
    return [field, symbol ? `${title} (${symbol})` : title];
  });
  const [foot, top] = drawing.y.domain;
  const isCut = drawing.rows.some(
    ({ yLow, yHigh }) => yLow !== null && (Number(yLow) < foot || Number(yHigh) > top),
  );
  return {
    name,
    title,
    description: isCut
      ? `${description} An interval that reaches the edge may continue beyond it.`
      : description,
    isWide,
    columns: Object.fromEntries(columns),
    rows: drawing.rows.map((row, i) => ({ ...row, ...points[i]!.row })),
    spec: { ...drawing.spec, config: { lineBreak: "\n", ...(offset && { legend: { offset } }) } },
  };
}
