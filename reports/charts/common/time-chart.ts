/** The shared frame of the time-series charts: the time axis, the warm-up, the faults and the tooltips. */

import type { Unit } from "../../render/format.ts";
import type { ChartContent, Fields, Row } from "./chart.ts";
import { colourOf, dashesOf } from "./colours.ts";
import { type FaultLanes, type FaultsShown, faultLanes, type Span } from "./fault-lanes.ts";
import { hoverLayer, timeEncoding, timeUnit, tooltipFor } from "./parts.ts";
import { PERIOD_COLOUR, PERIOD_OPACITY } from "./theme.ts";

export interface TimeFrame extends FaultLanes {
  /** The `time` of a row is in this unit, and relative to `originNanos`. */
  readonly unit: Unit;
  readonly originNanos: number;
  readonly timeTitle: string;
  readonly x: object;
  readonly height: number;
}

export function wholeRun(warmupNanos: number, endNanos: number, faults: FaultsShown): TimeFrame {
  const unit = timeUnit(endNanos);
  const lanes = faultLanes(faults, { fromNanos: 0, untilNanos: endNanos }, unit);
  return {
    unit,
    originNanos: 0,
    timeTitle: `time (${unit.symbol})`,
    x: timeEncoding("time", unit, endNanos),
    height: 220,
    config: lanes.config,
    layers: [...warmupLayers(warmupNanos, unit), ...lanes.layers],
  };
}

/** Returns the frame of a close-up of the fault that began at `originNanos`. */
export function aroundFault(span: Span, originNanos: number, faults: FaultsShown): TimeFrame {
  const unit = timeUnit(span.untilNanos - span.fromNanos);
  const timeTitle = `time since the fault began (${unit.symbol})`;
  const domain = [span.fromNanos, span.untilNanos].map((nanos) => (nanos - originNanos) / unit.size);
  const whole = timeEncoding("time", unit, span.untilNanos);
  const x = { ...whole, scale: { ...whole.scale, domain }, axis: { ...whole.axis, title: timeTitle } };
  return { unit, originNanos, timeTitle, x, height: 200, ...faultLanes(faults, span, unit, originNanos) };
}

interface TimeSeries {
  readonly rows: readonly Row[];
  /** The fields that identify a line. The first one chooses its colour. */
  readonly keys: readonly [string, ...string[]];
  /** The report's colour domain, if other charts show the same series. */
  readonly palette?: readonly string[] | undefined;
  /** The colour, if its legend must not show strokes, and the order of stacked series. */
  readonly encoding?: { readonly color: object; readonly order?: object };
  readonly y: object;
  /** The values in the data table, and in the tooltip unless there is a `text`. */
  readonly values: Fields;
  /** A Vega expression that formats the value for the tooltip. */
  readonly text?: { readonly title: string; readonly expression: string };
  readonly layers: (
    encoding: Readonly<Record<"x" | "y" | "color" | "strokeDash", object>>,
  ) => readonly object[];
}

export function timeChart(frame: TimeFrame, series: TimeSeries): ChartContent {
  const { rows, keys, y, values, text } = series;
  const { x, height, config } = frame;
  const [field] = keys;
  const shown = { names: [...new Set(rows.map((row) => String(row[field])))], symbol: "stroke" } as const;
  const { palette = shown.names } = series;
  const encoding = { x, y, color: colourOf(field, palette, shown), ...series.encoding };
  // Lines often coincide, and then a solid one would hide the others.
  const strokeDash = dashesOf(field, palette, shown);
  const names = Object.fromEntries(keys.map((key) => [key, key]));
  // A tooltip would cut the unit off the long title of a close-up.
  const time = `time (${frame.unit.symbol})`;
  const tooltip = tooltipFor({ ...names, time, ...(text ? { text: text.title } : values) });
  return {
    columns: { ...names, time: frame.timeTitle, ...values },
    rows,
    spec: {
      height,
      config,
      ...(text && { transform: [{ calculate: text.expression, as: "text" }] }),
      layer: [
        ...frame.layers,
        ...series.layers({ ...encoding, strokeDash }),
        hoverLayer({ ...encoding, tooltip }),
      ],
    },
  };
}

/** Returns the layers that shade the warm-up, or none if there is no warm-up. */
function warmupLayers(warmupNanos: number, unit: Unit): FaultLanes["layers"] {
  if (warmupNanos <= 0) return [];
  const data = { values: [{ start: 0, end: warmupNanos / unit.size }] };
  const x = { field: "start", type: "quantitative" };
  return [
    {
      data,
      mark: { type: "rect", color: PERIOD_COLOUR, opacity: PERIOD_OPACITY },
      encoding: { x, x2: { field: "end" } },
    },
    {
      data,
      mark: { type: "text", align: "left", baseline: "top", dx: 4, dy: 3, text: "warm-up" },
      encoding: { x, y: { value: 0 } },
    },
  ];
}
