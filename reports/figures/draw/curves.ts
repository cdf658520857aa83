/** Draws curves: a marker for each series, and a dash for each metric. */

import { colourOf, dashesOf, markersOf } from "../../charts/common/colours.ts";
import { PERIOD_COLOUR } from "../../charts/common/theme.ts";
import type { Figure } from "../figure.ts";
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
  titleLines,
  Y_AXIS_PIXELS,
} from "./drawing.ts";
import { keyLayer, legendLayout, legendOf } from "./legends.ts";

/** Past saturation, latency grows by orders of magnitude and would flatten the rest of a linear axis. */
const LATENCY_LOG_RATIO = 25;
const SETTING_LOG_RATIO = 30;

export function drawCurves(figure: Figure, layout: Layout): Drawing {
  const { widthPixels, plotPixels } = layout;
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
  const color = { ...colourOf("series", names, { names }), legend: legend?.properties ?? null };
  const shape = { ...markersOf("series", names, { names }), legend: legend?.properties ?? null };
  const strokeDash = dashLegend && {
    ...dashesOf("group", dashes, { names: dashes }),
    legend: { ...dashLegend.properties, symbolStrokeColor: PERIOD_COLOUR },
  };
  const tooltip = [
    { field: "variant", type: "nominal" },
    { field: "x", type: "quantitative", title: axes.x.title, format: ",.4~r" },
    { field: "y", type: "quantitative", title: axes.y.title, format: ",.4~r" },
  ];
  const interval = (name: "x" | "y") => ({
    transform: intervalTransforms(name, axes[name]),
    // With few seeds the intervals are long, and must not be mistaken for the curves.
    mark: { type: "rule", strokeWidth: 0.8, opacity: 0.55 },
    encoding: { x, y, [name]: { ...{ x, y }[name], field: "from" }, [`${name}2`]: { field: "until" }, color },
  });
  const key = keyLayer(keysOf(rows), caveatsIn(rows), { x, y }, widthPixels);
  const layer = [
    // The first layer determines the legend's symbols.
    {
      transform: [SIMULATED, INSIDE],
      mark: { type: "point", filled: true, size: 36, opacity: 1 },
      encoding: { x, y, color, shape, tooltip },
    },
    {
      transform: [SIMULATED],
      mark: { type: "line", clip: true },
      // A curve turns back if throughput falls under overload, so its points are not connected in order of x.
      encoding: { x, y, color, order: { field: "order" }, ...(strokeDash && { strokeDash }) },
    },
    ...(["x", "y"] as const).filter((name) => hasIntervals(rows, name)).map(interval),
    ...(hasMeasured(rows)
      ? [
          {
            transform: [MEASURED, INSIDE],
            mark: { type: "point", filled: false, size: 60, strokeWidth: 1, opacity: 1 },
            encoding: { x, y, color, shape, tooltip },
          },
        ]
      : []),
  ];
  const widths = [legend?.widthPixels ?? 0, dashLegend?.widthPixels ?? 0, key.widthPixels];
  return {
    ...axes,
    rows,
    spec: {
      height: plotPixels,
      layer: [{ layer }, ...key.layers],
      resolve: SEPARATE_KEY,
      config: { legend: legendLayout(widths, widthPixels) },
    },
  };
}
