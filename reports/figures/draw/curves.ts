/** Draws curves: a marker for each series, and a dash for each metric. */

import { dashesOf } from "../../charts/common/colours.ts";
import { PERIOD_COLOUR } from "../../charts/common/theme.ts";
import type { Figure, FigurePoint } from "../figure.ts";
import { axisOf, encodingOf } from "./axis.ts";
import {
  caveatsIn,
  type Drawing,
  hasIntervals,
  hasMeasured,
  INSIDE,
  intervalTransforms,
  keysOf,
  type Layout,
  legendLabels,
  MEASURED,
  numbersOn,
  rowOf,
  SEPARATE_KEY,
  SIMULATED,
  seriesEncodings,
  titleLines,
  tooltipOf,
  Y_AXIS_PIXELS,
} from "./drawing.ts";
import { keyLayer, legendLayout, legendOf } from "./legends.ts";

/** Past saturation, latency grows by orders of magnitude and would flatten the rest of a linear axis. */
const LATENCY_LOG_RATIO = 25;
const SETTING_LOG_RATIO = 30;

/** The areas of markers and the width of intervals. A page has more room than a column of a paper. */
const SIZES = {
  print: { simulated: 36, measured: 60, interval: 0.8 },
  page: { simulated: 50, measured: 170, interval: 1.3 },
};

export interface CurvesDrawing extends Drawing {
  /** The encoding of the points, for further layers on the same axes. */
  readonly encoding: Readonly<Record<"x" | "y" | "color" | "tooltip", object>>;
}

export function drawCurves(figure: Figure, layout: Layout): CurvesDrawing {
  const { widthPixels, plotPixels, page } = layout;
  const xRatio = figure.x.isSetting ? SETTING_LOG_RATIO : Number.POSITIVE_INFINITY;
  const yRatio = figure.y.dimension === "nanos" ? LATENCY_LOG_RATIO : Number.POSITIVE_INFINITY;
  const axes = {
    x: axisOf(
      figure.x,
      { ...numbersOn(figure, "x"), logRatio: xRatio, lengthPixels: widthPixels - Y_AXIS_PIXELS },
      layout.x,
    ),
    y: axisOf(figure.y, { ...numbersOn(figure, "y"), logRatio: yRatio, lengthPixels: plotPixels }, layout.y),
  };
  const [series, groups] = [legendLabels(figure, "series", layout), legendLabels(figure, "group", layout)];
  const rows = figure.points.map((point, order) => ({
    ...rowOf(point, axes, series.get(point.series)!, groups.get(point.group)!),
    order,
  }));
  const x = encodingOf(axes.x, "x", titleLines(axes.x, "x", layout), { grid: false });
  const y = encodingOf(axes.y, "y", titleLines(axes.y, "y", layout));
  const [names, dashes] = [[...series.values()], [...groups.values()]];
  const legend = names[0] === "" ? undefined : legendOf(names, "marker", widthPixels);
  const dashLegend = dashes.length > 1 ? legendOf(dashes, "stroke", widthPixels) : undefined;
  const { color, shape } = seriesEncodings(names, legend, layout);
  const strokeDash = dashLegend && {
    ...dashesOf("group", dashes, { names: dashes }),
    legend: { ...dashLegend.properties, symbolStrokeColor: PERIOD_COLOUR },
  };
  const tooltip = tooltipOf(axes, layout);
  const sizes = SIZES[page ? "page" : "print"];
  const interval = (name: "x" | "y") => ({
    transform: intervalTransforms(name, axes[name]),
    // With few seeds the intervals are long, and must not be mistaken for the curves.
    mark: { type: "rule", strokeWidth: sizes.interval, opacity: 0.55 },
    encoding: { x, y, [name]: { ...{ x, y }[name], field: "from" }, [`${name}2`]: { field: "until" }, color },
  });
  const key = keyLayer(keysOf(rows), caveatsIn(rows), { x, y }, widthPixels);
  const except = (only: FigurePoint["only"]): object[] =>
    figure.points.some((point) => point.only === only) ? [{ filter: `datum.only !== '${only}'` }] : [];
  const layer = [
    // The first layer determines the legend's symbols.
    {
      transform: [SIMULATED, INSIDE, ...except("line")],
      mark: { type: "point", filled: true, size: sizes.simulated, opacity: 1 },
      encoding: { x, y, color, shape, tooltip },
    },
    {
      transform: [SIMULATED, ...except("marker")],
      mark: { type: "line", clip: true },
      // A curve turns back if throughput falls under overload, so its points are not connected in order of x.
      encoding: { x, y, color, order: { field: "order" }, ...(strokeDash && { strokeDash }) },
    },
    ...(["x", "y"] as const).filter((name) => hasIntervals(rows, name)).map(interval),
    ...(hasMeasured(rows)
      ? [
          {
            transform: [MEASURED, INSIDE],
            mark: { type: "point", filled: false, size: sizes.measured, strokeWidth: 1, opacity: 1 },
            encoding: { x, y, color, shape, tooltip },
          },
        ]
      : []),
  ];
  const widths = [legend?.widthPixels ?? 0, dashLegend?.widthPixels ?? 0, key.widthPixels];
  return {
    ...axes,
    rows,
    encoding: { x, y, color: { ...color, legend: null }, tooltip },
    spec: {
      height: plotPixels,
      layer: [{ layer }, ...key.layers],
      resolve: SEPARATE_KEY,
      config: { legend: legendLayout(widths, widthPixels) },
    },
  };
}
