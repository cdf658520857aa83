/** Building blocks that several charts share: axes with readable units, intervals and tooltips. */

import { showable } from "../../../scenarios/format/characters.ts";
import { textWidthPixels } from "../../render/font.ts";
import { nanosUnit, type Unit } from "../../render/format.ts";
import { type Fields, HOVER_LAYER, type Row } from "./chart.ts";

/**
 * Returns a Vega expression that formats the nanoseconds in `value` with a suitable unit. Using an expression
 * keeps specifications free of custom functions.
 */
export function nanosExpression(value: string, digits: number): string {
  const scaled = (size: string, symbol: string): string =>
    `format(${value} / ${size}, '.${digits}~r') + ' ${symbol}'`;
  // A value that would round up to 1000 of one unit uses the next unit.
  const reaches = (size: number): string => `${value} >= ${size - size / (2 * 10 ** digits)}`;
  return (
    `${reaches(1e9)} ? ${scaled("1e9", "s")} : ${reaches(1e6)} ? ${scaled("1e6", "ms")} : ` +
    `${reaches(1e3)} ? ${scaled("1e3", "us")} : ${scaled("1", "ns")}`
  );
}

/** Returns a Vega expression that formats a rate, such as `46.1 k/s`. */
export const perSecondExpression = (value: string): string =>
  `${value} >= 1e9 ? format(${value} / 1e9, '.3~r') + ' G/s' : ${value} >= 1e6 ? format(${value} / 1e6, '.3~r') + ' M/s' : ` +
  `${value} >= 1e3 ? format(${value} / 1e3, '.3~r') + ' k/s' : format(${value}, '.3~r') + ' /s'`;

/** Returns the minimum and maximum of the positive values, or [1, 10] if there are none. */
export function positiveExtent(values: Iterable<number | null>): readonly [number, number] {
  let least = Number.POSITIVE_INFINITY;
  let greatest = 0;
  for (const value of values) {
    if (value === null || value <= 0) continue;
    least = Math.min(least, value);
    greatest = Math.max(greatest, value);
  }
  return greatest === 0 ? [1, 10] : [least, greatest];
}

/** Values need a logarithmic axis if the largest is this many times the smallest. */
const LOG_AXIS_RATIO = 20;

export const needsLogAxis = (values: readonly number[]): boolean =>
  Math.min(...values) > 0 && Math.max(...values) >= LOG_AXIS_RATIO * Math.min(...values);

const TICKS_MAX = 9;
const TICKS_MIN = 3;
/**
 * Tick positions within a decade, from coarse to fine. A narrow range needs fine steps to get enough ticks.
 */
const TICK_STEPS = [
  [1],
  [1, 2, 5],
  [1, 1.5, 2, 3, 4, 5, 7],
  [1, 1.2, 1.4, 1.6, 1.8, 2, 2.5, 3, 3.5, 4, 4.5, 5, 6, 7, 8, 9],
] as const;

/**
 * Returns the ticks of a logarithmic axis: normally 1, 2 and 5 times the powers of ten, but fewer for a wide
 * range and more for a narrow one.
 */
export function logTicks(least: number, greatest: number): readonly number[] {
  const ticksOf = (steps: readonly number[]): number[] => {
    const ticks: number[] = [];
    for (let power = Math.floor(Math.log10(least)); power <= Math.ceil(Math.log10(greatest)); power += 1) {
      // Parsed from a string, because 2 * 10 ** -7 is not the double nearest to 2e-7.
      for (const step of steps) ticks.push(Number(`${step}e${power}`));
    }
    return ticks.filter((tick) => tick >= least * 0.999 && tick <= greatest * 1.001);
  };
  const [powers, usual, ...finer] = TICK_STEPS.map(ticksOf);
  if (usual!.length > TICKS_MAX) return powers!;
  return [usual!, ...finer].find((ticks) => ticks.length >= TICKS_MIN) ?? finer.at(-1)!;
}

/** Returns a logarithmic scale and axis for latencies in nanoseconds. */
export function latencyEncoding(values: Iterable<number | null>, title: string, headroom = 1.15) {
  const [least, greatest] = positiveExtent(values);
  // Pad the domain, so that the extreme points do not sit on the frame.
  const domain = [least / 1.15, greatest * headroom];
  return {
    type: "quantitative",
    scale: { type: "log", domain, nice: false, clamp: true },
    axis: {
      title,
      values: logTicks(domain[0]!, domain[1]!),
      labelExpr: nanosExpression("datum.value", 3),
    },
  };
}

/** A latency axis extends at most this factor beyond the outermost points to show an interval. */
const INTERVAL_REACH = 3;

/** Returns the values that a latency axis must cover. Very wide intervals are cut off and do not stretch it. */
export function extentWithIntervals(points: readonly number[], bounds: readonly (number | null)[]): number[] {
  const [least, greatest] = positiveExtent(points);
  const within = (bound: number): number =>
    Math.min(Math.max(bound, least / INTERVAL_REACH), greatest * INTERVAL_REACH);
  return [...points, ...bounds.filter((bound) => bound !== null).map(within)];
}

/** Separates the essential part of a label from the part that a narrow chart omits. */
export const LABEL_DETAIL = " · ";
const LABEL_PIXELS = 11;

/**
 * Returns the scale and text for labels at the end of horizontal bars. The scale leaves room after the
 * longest bar, so that no label is clipped. If the labels would take more than half of the width, their short
 * form is used. `text` is for a mark whose rows have a `label` field. `rangeMax` leaves the same room on a
 * scale whose domain is fixed.
 */
export function barLabels(greatest: number, labels: readonly string[]) {
  const roomFor = (texts: readonly string[]): number =>
    Math.ceil(Math.max(0, ...texts.map((text) => textWidthPixels(text, LABEL_PIXELS)))) + 12;
  const whole = roomFor(labels);
  const short = roomFor(labels.map((label) => label.split(LABEL_DETAIL)[0]!));
  const isWide = `width > ${2 * whole}`;
  const room = `(${isWide} ? ${whole} : ${short})`;
  return {
    scale: {
      domainMin: 0,
      domainMax: { expr: `${greatest || 1} * width / max(width / 4, width - ${room})` },
      nice: false,
    },
    rangeMax: { expr: `max(width / 4, width - ${room})` },
    text: { expr: `${isWide} ? datum.label : split(datum.label, '${LABEL_DETAIL}')[0]` },
  };
}

/** Returns a scale from 0 to `greatest`, with headroom for the "warm-up" label. */
export const scaleWithHeadroom = (greatest: number) => ({ domain: [0, greatest * 1.15 || 1], nice: false });

/** Returns a scale and axis for a rate, starting at zero. */
export function perSecondEncoding(title: string, scale: object = { zero: true, nice: true }) {
  return {
    type: "quantitative",
    scale,
    axis: { title, labelExpr: perSecondExpression("datum.value"), tickCount: 5 },
  };
}

/** Returns the unit for a time axis that ends at `endNanos`. */
export const timeUnit = (endNanos: number): Unit => nanosUnit(endNanos);

/** Returns an x axis of simulated time. The field's values must be in the unit from `timeUnit`. */
export function timeEncoding(field: string, unit: Unit, endNanos: number) {
  return {
    field,
    type: "quantitative",
    scale: { domain: [0, endNanos / unit.size], nice: false },
    axis: { title: `simulated time (${unit.symbol})`, grid: false, tickCount: 8 },
  };
}

/** Returns a y axis of named lanes, numbered from the top. Histories and diagrams have one per process. */
export function laneEncoding(field: string, names: readonly string[], labelLimit: number) {
  return {
    field,
    type: "quantitative",
    scale: { domain: [names.length - 0.5, -0.5], nice: false, zero: false },
    axis: {
      title: null,
      grid: false,
      ticks: false,
      domain: false,
      labelLimit,
      values: names.map((_, lane) => lane),
      // These names end up as strings within a string, which `chartSpec` does not escape.
      labelExpr: `${JSON.stringify(names.map(showable))}[datum.value]`,
    },
  };
}

/** Returns a y axis that lists the values of a field from the top, in the order of the rows. */
export const rowEncoding = (
  rows: readonly Row[],
  field: string,
  labelLimit: number,
  { grid = false } = {},
) => ({
  field,
  type: "nominal",
  sort: [...new Set(rows.map((row) => row[field]))],
  axis: { title: null, grid, ticks: false, domain: false, labelLimit },
});

/** Returns the layer of horizontal intervals between two fields, or none if no row has an interval. */
export function intervalLayers(
  rows: readonly Row[],
  style: object,
  place: object,
  [low, high] = ["low", "high"],
): object[] {
  if (rows.every((row) => row[low] === null)) return [];
  const encoding = { x: { field: low, type: "quantitative" }, x2: { field: high }, ...place };
  return [{ transform: [{ filter: `datum.${low} !== null` }], mark: { type: "rule", ...style }, encoding }];
}

/** Returns a tooltip that shows the fields as they are. */
export const tooltipFor = (fields: Fields): object[] =>
  Object.entries(fields).map(([field, title]) => ({ field, type: "nominal", title }));

/** Returns a layer of points that appear, with their tooltip, when the pointer is near. */
export function hoverLayer(encoding: Readonly<Record<string, unknown>>) {
  return {
    name: `${HOVER_LAYER}-points`,
    params: [
      { name: "near", select: { type: "point", nearest: true, on: "pointerover", clear: "pointerout" } },
    ],
    mark: { type: "point", filled: true, size: 60 },
    encoding: {
      ...encoding,
      opacity: { condition: { param: "near", empty: false, value: 1 }, value: 0 },
    },
  };
}

/** Returns at most `countMax` evenly spaced elements, including the first and the last. */
export function thinned<T>(values: readonly T[], countMax: number): readonly T[] {
  if (values.length <= countMax) return values;
  return Array.from(
    { length: countMax },
    (_, index) => values[Math.round((index * (values.length - 1)) / (countMax - 1))]!,
  );
}

/** Rounds to five significant digits, which keeps pages small and is not visible in a chart. */
export const compact = (value: number): number => Number(value.toPrecision(5));

export const INTERVALS = ". Thin lines are 95% confidence intervals";

/**
 * Returns the caption fragment `there` if any row has a confidence interval, whose lower bound is in `low`.
 */
export const intervalsText = (rows: readonly Row[], low: string, there: string): string =>
  rows.some((row) => row[low] !== null) ? there : "";
