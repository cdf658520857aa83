/** Lays a figure out for print, at its final size, as a self-contained Vega-Lite specification. */

import type { TopLevelSpec } from "vega-lite";
import { InputError } from "../../scenarios/format/input-error.ts";
import { chartSpec } from "../charts/common/chart.ts";
import { themeConfig } from "../charts/common/theme.ts";
import type { AxisOptions } from "./draw/axis.ts";
import { drawBars } from "./draw/bars.ts";
import { drawCurves } from "./draw/curves.ts";
import { type Drawing, isVisible } from "./draw/drawing.ts";
import { drawCdf, drawTimeline } from "./draw/lines.ts";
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
  /** The figure's notes, and one about points that the axes hide. */
  readonly notes: readonly string[];
}

export const PIXELS_PER_INCH = 96;
const PADDING_PIXELS = 2;
/** What legends and the x axis typically take of a given height. */
const AROUND_PLOT_PIXELS = 70;
const INK = "#000000";
const DRAW = { curves: drawCurves, bars: drawBars, cdf: drawCdf, timeline: drawTimeline } as const;

export function printed(figure: Figure, options: PrintOptions): PrintedFigure {
  const { title = "", widthInches, heightInches, x, y } = options;
  if (figure.type === "bars" && (x.range ?? x.scale) !== undefined)
    throw new InputError(
      "bars have their values on the y axis, even if they lie flat. Use --y-range or --y-scale",
    );
  const width = Math.round(widthInches * PIXELS_PER_INCH);
  const widthPixels = width - 2 * PADDING_PIXELS;
  const height = heightInches && Math.round(heightInches * PIXELS_PER_INCH);
  const plotPixels = height
    ? Math.max(40, height - AROUND_PLOT_PIXELS)
    : Math.round(Math.min(Math.max(0.45 * width, 110), 200));
  const drawing = DRAW[figure.type](figure, { widthPixels, plotPixels, x, y });
  const spec = {
    ...drawing.spec,
    title: title === "" ? undefined : wrapped(title, widthPixels, { sizePixels: TITLE_PIXELS }).split("\n"),
    ...(height && { height, autosize: { type: "fit", contains: "padding" } }),
    config: printConfig(drawing),
  };
  const chart = {
    name: "figure",
    title,
    description: describe(figure),
    columns: [],
    rows: drawing.rows,
    spec,
  };
  const hidden = figure.points.filter((point) => point.y !== undefined && !isVisible(point, drawing)).length;
  const isSummary = figure.type === "curves" || figure.type === "bars";
  const note = `${hidden} ${hidden === 1 ? "value lies" : "values lie"} outside the axes.`;
  const notes = [...figure.notes, ...(isSummary && hidden > 0 ? [note] : [])];
  return { figure, drawing, spec: chartSpec(chart, width), widthInches, notes };
}

/** Says what a figure shows, such as `Curves of p99 latency against throughput`. */
export function describe({ type, x, y }: Figure): string {
  const values = y.title || "several metrics";
  switch (type) {
    case "curves":
      return `Curves of ${values} against ${x.title}`;
    case "bars":
      return `Bars of ${values}`;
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
