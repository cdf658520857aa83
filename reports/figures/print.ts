/** Lays a figure out for print, at its final size, as a self-contained Vega-Lite specification. */

import type { TopLevelSpec } from "vega-lite";
import { InputError } from "../../scenarios/format/input-error.ts";
import { chartSpec } from "../charts/common/chart.ts";
import { themeConfig } from "../charts/common/theme.ts";
import { sizeOf, specSvg } from "../render/svg.ts";
import type { AxisOptions } from "./draw/axis.ts";
import { drawBars } from "./draw/bars.ts";
import { drawCurves } from "./draw/curves.ts";
import { type Drawing, isVisible } from "./draw/drawing.ts";
import { drawCdf, drawTimeline } from "./draw/lines.ts";
import { drawMatrix } from "./draw/matrix.ts";
import { LINE_PIXELS, TEXT_PIXELS, TITLE_PIXELS, wrapped } from "./draw/text.ts";
import type { Figure } from "./figure.ts";

export interface PrintOptions {
  readonly title?: string | undefined;
  readonly widthInches: number;
  /** By default, the height follows from the width, the legends and the number of bars. */
  readonly heightInches?: number | undefined;
  readonly x: AxisOptions;
  readonly y: AxisOptions;
}

export interface PrintedFigure {
  readonly figure: Figure;
  readonly drawing: Drawing;
  readonly spec: TopLevelSpec;
  readonly widthInches: number;
  /** Undefined if it follows from the content. */
  readonly heightInches: number | undefined;
  /** The figure's notes, and those about its axes. */
  readonly notes: readonly string[];
}

const PIXELS_PER_INCH = 96;
const PADDING_PIXELS = 2;
const PLOT_PIXELS_MIN = 50;
const INK = "#000000";
const DRAW = {
  curves: drawCurves,
  bars: drawBars,
  cdf: drawCdf,
  timeline: drawTimeline,
  matrix: drawMatrix,
} as const;

export async function printed(figure: Figure, options: PrintOptions): Promise<PrintedFigure> {
  const { widthInches, heightInches, x } = options;
  if (figure.type === "bars" && (x.range ?? x.scale) !== undefined)
    throw new InputError(
      "bars have their values on the y axis, even if they lie flat. Use --y-range or --y-scale",
    );
  if (figure.type === "matrix" && [x, options.y].some(({ label, range, scale }) => label ?? range ?? scale))
    throw new InputError("a matrix has no axes with a label, a range or a scale. Use --title or --rename");
  const usualPixels = Math.round(Math.min(Math.max(0.45 * widthInches * PIXELS_PER_INCH, 110), 200));
  const usual = laidOut(figure, options, usualPixels);
  const { drawing, spec } =
    heightInches === undefined ? usual : await withHeight(figure, options, usual, heightInches);
  const hidden = figure.points.filter((point) => point.y !== undefined && !isVisible(point, drawing)).length;
  const isSummary = figure.type === "curves" || figure.type === "bars";
  const note = `${hidden} ${hidden === 1 ? "value lies" : "values lie"} outside the axes.`;
  const warnings = [drawing.x, drawing.y].flatMap((axis) => axis?.warning ?? []);
  const notes = [...figure.notes, ...(isSummary && hidden > 0 ? [note] : []), ...warnings];
  return { figure, drawing, spec, widthInches, heightInches, notes };
}

type LaidOut = Pick<PrintedFigure, "drawing" | "spec">;

function laidOut(
  figure: Figure,
  { title = "", widthInches, x, y }: PrintOptions,
  plotPixels: number,
): LaidOut {
  const width = Math.round(widthInches * PIXELS_PER_INCH);
  const widthPixels = width - 2 * PADDING_PIXELS;
  const drawing = DRAW[figure.type](figure, { widthPixels, plotPixels, x, y });
  const spec = {
    ...drawing.spec,
    title: title === "" ? undefined : wrapped(title, widthPixels, { sizePixels: TITLE_PIXELS }).split("\n"),
    config: printConfig(drawing),
  };
  const chart = {
    name: "figure",
    title,
    description: describe(figure),
    columns: {},
    rows: drawing.rows,
    spec,
  };
  return { drawing, spec: chartSpec(chart, width) };
}

/** Gives the plot what the legends and axes leave of the height. Only Vega knows how much they take. */
async function withHeight(
  figure: Figure,
  options: PrintOptions,
  usual: LaidOut,
  inches: number,
): Promise<LaidOut> {
  const { height: usualPixels } = sizeOf(await specSvg(usual.spec, "figure", { strict: false }));
  const aroundPixels = usualPixels - Number(usual.drawing.spec.height);
  const height = Math.round(inches * PIXELS_PER_INCH);
  const { drawing, spec } = laidOut(figure, options, Math.max(PLOT_PIXELS_MIN, height - aroundPixels));
  const neededPixels = aroundPixels + (drawing.plotPixelsMin ?? PLOT_PIXELS_MIN);
  if (height < neededPixels) {
    const needed = Math.ceil((10 * neededPixels) / PIXELS_PER_INCH) / 10;
    throw new InputError(`--height is too small: with its legends and labels, this figure needs ${needed}in`);
  }
  return {
    drawing,
    spec: { ...spec, height, autosize: { type: "fit", contains: "padding" } } as TopLevelSpec,
  };
}

/** Says what a figure shows, such as `Curves of p99 latency against throughput`. */
export function describe({ type, x, y }: Figure): string {
  const values = y.title || "several metrics";
  switch (type) {
    case "curves":
      return `Curves of ${values} against ${x.title}`;
    case "bars":
      return `Bars of ${values}`;
    case "matrix":
      return `Fault matrix of ${values}`;
    case "cdf":
      return `Distribution of ${x.title}`;
    case "timeline":
      return `Time line of ${values}`;
  }
}

/** Returns the light theme with black text and axes, and with the thin lines and small gaps of a small figure. */
function printConfig({ spec }: Drawing): object {
  const theme = themeConfig("light", PADDING_PIXELS);
  const text = { labelColor: INK, titleColor: INK, labelFontSize: TEXT_PIXELS, titleFontSize: TEXT_PIXELS };
  return {
    ...theme,
    lineBreak: "\n",
    title: { ...theme.title, color: INK, fontSize: TITLE_PIXELS, offset: 4, frame: "bounds" },
    axis: {
      ...theme.axis,
      ...text,
      labelLimit: 0,
      titlePadding: 4,
      titleLineHeight: LINE_PIXELS,
      labelPadding: 2,
      tickSize: 3,
      domainColor: INK,
      tickColor: INK,
      domainWidth: 0.7,
      tickWidth: 0.7,
      gridWidth: 0.7,
    },
    axisXQuantitative: { labelFlush: 12 },
    legend: {
      ...theme.legend,
      ...text,
      offset: 6,
      rowPadding: 1,
      ...(spec.config as { readonly legend: object }).legend,
    },
    line: { ...theme.line, strokeWidth: 1.3, strokeCap: "butt" },
    rule: { color: INK },
    text: { color: INK, fontSize: TEXT_PIXELS },
  };
}
