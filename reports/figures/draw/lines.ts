/** Draws CDFs and time lines, which have too many points for markers. Each series has its own dash. */

import { InputError } from "../../../scenarios/format/input-error.ts";
import type { Row } from "../../charts/common/chart.ts";
import { colourOf, dashesOf } from "../../charts/common/colours.ts";
import { faultLanes } from "../../charts/common/fault-lanes.ts";
import { PERIOD_COLOUR } from "../../charts/common/theme.ts";
import { distinctLabels } from "../../page/fit.js";
import { type Figure, namesIn } from "../figure.ts";
import { CAVEATS } from "../saved/configuration.ts";
import { type Axis, axisOf, encodingOf } from "./axis.ts";
import {
  type Drawing,
  hasMeasured,
  INSIDE,
  type Layout,
  MEASURED,
  numbersOn,
  rowOf,
  SEPARATE_KEY,
  SIMULATED,
  titleLines,
  Y_AXIS_PIXELS,
} from "./drawing.ts";
import { keyLayer, labelRoom, legendLayout, legendOf } from "./legends.ts";
import { TEXT_PIXELS, widthOf, wrapped, wrappedNames } from "./text.ts";

const LATENCY_LOG_RATIO = 25;

/** Returns the rows and the encodings of the series. A line has no point to mark, so its label has the caveat. */
function seriesOf(figure: Figure, axes: Pick<Drawing, "x" | "y">, { widthPixels }: Layout) {
  const labels = wrappedNames(namesIn(figure, "series"), (name) => {
    const { caveat } = figure.points.find(({ series }) => series === name)!;
    const text = caveat === undefined ? name : name === "" ? CAVEATS[caveat] : `${name} (${CAVEATS[caveat]})`;
    return wrapped(text, labelRoom(widthPixels));
  });
  const names = [...labels.values()];
  const legend = names[0] === "" ? undefined : legendOf(names, "stroke", widthPixels);
  return {
    rows: figure.points.map((point): Row => rowOf(point, axes, labels.get(point.series)!, "")),
    color: { ...colourOf("series", names, { names }), legend: legend?.properties ?? null },
    strokeDash: { ...dashesOf("series", names, { names }), legend: legend?.properties ?? null },
    legendPixels: legend?.widthPixels ?? 0,
  };
}

const measuredLayers = (rows: readonly Row[], encoding: object): object[] =>
  hasMeasured(rows)
    ? [
        {
          transform: [MEASURED, INSIDE],
          mark: { type: "point", filled: false, size: 40, strokeWidth: 1, opacity: 1 },
          encoding,
        },
      ]
    : [];

export function drawCdf(figure: Figure, layout: Layout): Drawing {
  const { widthPixels, plotPixels } = layout;
  const isTail = layout.y.scale === "log";
  const lengthPixels = widthPixels - Y_AXIS_PIXELS;
  const percent = { name: "y", values: [0, 1], bounds: [], logRatio: Number.POSITIVE_INFINITY } as const;
  const axes = {
    x: axisOf(figure.x, { ...numbersOn(figure, "x"), logRatio: LATENCY_LOG_RATIO, lengthPixels }, layout.x),
    y: axisOf(figure.y, { ...percent, lengthPixels: plotPixels }, { ...layout.y, scale: "linear" }),
  };
  const { rows, color, strokeDash, legendPixels } = seriesOf(figure, axes, layout);
  const x = encodingOf(axes.x, "x", titleLines(axes.x, "x", layout), { grid: false });
  const title = titleLines(axes.y, "y", layout);
  const y = isTail ? tailEncoding(axes.y, rows, title) : encodingOf(axes.y, "y", title);
  const key = keyLayer(hasMeasured(rows) ? ["measured"] : [], [], { x, y }, widthPixels);
  const layer = [
    {
      transform: [SIMULATED],
      mark: { type: "line", clip: true },
      encoding: { x, y, color, strokeDash },
    },
    ...measuredLayers(rows, { x, y, color }),
  ];
  return {
    ...axes,
    rows,
    spec: {
      height: plotPixels,
      ...(isTail && { transform: [{ calculate: "100 - datum.y", as: "slower" }] }),
      layer: [{ layer }, ...key.layers],
      resolve: SEPARATE_KEY,
      config: { legend: legendLayout([legendPixels, key.widthPixels], widthPixels) },
    },
  };
}

/** Returns an axis that is logarithmic in the percentage of slower operations, so that 90, 99 and 99.9 are evenly spaced. */
function tailEncoding(
  { domain: [low, high], title: text }: Axis,
  rows: readonly Row[],
  title: readonly string[],
) {
  if (low >= 100) throw new InputError("--y-range: a percentile axis must start below 100");
  const fewest = rows.reduce((least, row) => Math.min(least, 100 - Number(row.y)), 50);
  const domain = [100 - low, high < 100 ? 100 - high : fewest / 1.3];
  const values = [50, 10, 1, 0.1, 0.01, 0.001, 0.0001].filter(
    (tick) => tick <= domain[0]! && tick >= domain[1]! * 0.999,
  );
  return {
    field: "slower",
    type: "quantitative",
    scale: { type: "log", domain, nice: false },
    axis: { title: text === "" ? null : title, values, labelExpr: "format(100 - datum.value, '.4~f')" },
  };
}

export function drawTimeline(figure: Figure, layout: Layout): Drawing {
  const { widthPixels, plotPixels } = layout;
  if (layout.x.scale === "log")
    throw new InputError("--x-scale log does not apply to a time line, which starts at 0");
  const lengthPixels = widthPixels - Y_AXIS_PIXELS;
  const edges = figure.points.map(({ x }) => x!.high!);
  const time = {
    name: "x",
    values: edges,
    bounds: [],
    logRatio: Number.POSITIVE_INFINITY,
    isTight: true,
  } as const;
  const xAxis = axisOf(figure.x, { ...time, lengthPixels }, layout.x);
  const [fromNanos, untilNanos] = xAxis.domain.map((end) => end * xAxis.unit.size) as [number, number];
  // The y axis fits the chosen period.
  const inPeriod = figure.points.filter(
    ({ x, y }) => y !== undefined && x!.high! > fromNanos && x!.low! < untilNanos,
  );
  if (inPeriod.length === 0)
    throw new InputError(`--x-range ${layout.x.range}: the runs have no value in this period`);
  const logRatio = figure.y.dimension === "nanos" ? LATENCY_LOG_RATIO : Number.POSITIVE_INFINITY;
  const numbers = numbersOn({ ...figure, points: inPeriod }, "y");
  const axes = {
    x: xAxis,
    y: axisOf(figure.y, { ...numbers, logRatio, lengthPixels: plotPixels }, layout.y),
  };
  const { rows, color, strokeDash, legendPixels } = seriesOf(figure, axes, layout);
  const x = encodingOf(axes.x, "time", titleLines(axes.x, "x", layout), { grid: false });
  const y = encodingOf(axes.y, "y", titleLines(axes.y, "y", layout));
  const { warmupNanos, faults } = figure.events!;
  const warmup = {
    fromNanos: Math.max(0, fromNanos),
    untilNanos: Math.min(warmupNanos, untilNanos),
    text: "warm-up",
  };
  const hasWarmup = warmup.untilNanos > warmup.fromNanos;
  // The label of a lane has one line, which it shares with the number of occurrences.
  const names = distinctLabels(
    faults.periods.map(({ fault }) => fault),
    lengthPixels - widthOf(" (100 times)") - 10,
    TEXT_PIXELS,
    widthOf,
  );
  const periods = faults.periods.map((period) => ({ ...period, fault: names.get(period.fault)! }));
  // The warm-up gets a lane like a fault, because a label inside the plot could cross a line.
  const outageLanes = hasWarmup ? [{ name: warmup.text, colour: PERIOD_COLOUR, bars: [warmup] }] : [];
  const lanes = faultLanes({ ...faults, periods, outageLanes }, { fromNanos, untilNanos }, xAxis.unit);
  const { legend: offset = {} } = lanes.config as { readonly legend?: object };
  const atMiddle = { x: { ...x, field: "x" }, y };
  const key = keyLayer(hasMeasured(rows) ? ["measured"] : [], [], atMiddle, widthPixels);
  const layer = [
    ...lanes.layers,
    {
      // Each bin is level from its start to its end.
      transform: [SIMULATED, { fold: ["xLow", "xHigh"], as: ["edge", "time"] }],
      mark: { type: "line", clip: true },
      encoding: { x, y, color, strokeDash },
    },
    ...measuredLayers(rows, { ...atMiddle, color }),
  ];
  return {
    ...axes,
    rows,
    spec: {
      height: plotPixels,
      ...(key.layers.length === 0 ? { layer } : { layer: [{ layer }, ...key.layers], resolve: SEPARATE_KEY }),
      config: { legend: { ...legendLayout([legendPixels, key.widthPixels], widthPixels), ...offset } },
    },
  };
}
