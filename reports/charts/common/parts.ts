/** Parts that several charts share: axes in human units, the pointer's layer, the shaded warm-up. */

import { showable } from "../../../scenarios/format/characters.ts";
import { textWidthPixels } from "../../render/font.ts";
import { nanosUnit, type Unit } from "../../render/format.ts";
import { HOVER_LAYER, type Row } from "./chart.ts";
import { PERIOD_COLOUR, PERIOD_OPACITY } from "./theme.ts";

/** A Vega expression that writes the nanoseconds of `value` in the unit that fits; charts stay free of custom functions. */
export function nanosExpression(value: string, digits: number): string {
  const scaled = (size: string, symbol: string): string =>
    `format(${value} / ${size}, '.${digits}~r') + ' ${symbol}'`;
  // What is rounded up to a thousand of one unit is one of the next.
  const reaches = (size: number): string => `${value} >= ${size - size / (2 * 10 ** digits)}`;
  return (
    `${reaches(1e9)} ? ${scaled("1e9", "s")} : ${reaches(1e6)} ? ${scaled("1e6", "ms")} : ` +
    `${reaches(1e3)} ? ${scaled("1e3", "us")} : ${scaled("1", "ns")}`
  );
}

/** A Vega expression for rates: `46.1 k/s`. */
export const perSecondExpression = (value: string): string =>
  `${value} >= 1e9 ? format(${value} / 1e9, '.3~r') + ' G/s' : ${value} >= 1e6 ? format(${value} / 1e6, '.3~r') + ' M/s' : ` +
  `${value} >= 1e3 ? format(${value} / 1e3, '.3~r') + ' k/s' : format(${value}, '.3~r') + ' /s'`;

/** The least and the greatest of the positive values; [1, 10] when there are none. */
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

const TICKS_MAX = 9;
const TICKS_MIN = 3;
/** From few to many; in a narrow range a tick or two would not say where a point lies. */
const TICK_STEPS = [
  [1],
  [1, 2, 5],
  [1, 1.5, 2, 3, 4, 5, 7],
  [1, 1.2, 1.4, 1.6, 1.8, 2, 2.5, 3, 3.5, 4, 4.5, 5, 6, 7, 8, 9],
] as const;

/** Ticks of a logarithmic axis: 1, 2 and 5 times the powers of ten, fewer or more where the range is wide or narrow. */
export function logTicks(least: number, greatest: number): readonly number[] {
  const ticksOf = (steps: readonly number[]): number[] => {
    const ticks: number[] = [];
    for (let power = Math.floor(Math.log10(least)); power <= Math.ceil(Math.log10(greatest)); power += 1) {
      // Written out as decimal: 2 * 10 ** -7 would not be the double nearest to 2e-7.
      for (const step of steps) ticks.push(Number(`${step}e${power}`));
    }
    return ticks.filter((tick) => tick >= least * 0.999 && tick <= greatest * 1.001);
  };
  const [powers, usual, ...finer] = TICK_STEPS.map(ticksOf);
  if (usual!.length > TICKS_MAX) return powers!;
  return [usual!, ...finer].find((ticks) => ticks.length >= TICKS_MIN) ?? finer.at(-1)!;
}

/** Scale and axis of a latency in nanoseconds, logarithmic. */
export function latencyEncoding(values: Iterable<number | null>, title: string, headroom = 1.15) {
  const [least, greatest] = positiveExtent(values);
  // A little air, so that the extreme points do not sit on the frame.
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

/** Between what a label must say and what it may leave out in a narrow chart. */
export const LABEL_DETAIL = " · ";

/**
 * Labels behind horizontal bars, whole at every width: the axis, from nothing, leaves room behind the longest bar, and where that would be
 * most of the chart labels are short. `text` is a mark's, whose rows have their `label`.
 */
export function barLabels(greatest: number, labels: readonly string[], sizePixels = 11) {
  const roomFor = (texts: readonly string[]): number =>
    Math.ceil(Math.max(0, ...texts.map((text) => textWidthPixels(text, sizePixels)))) + 12;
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
    text: { expr: `${isWide} ? datum.label : split(datum.label, '${LABEL_DETAIL}')[0]` },
  };
}

/** From nothing to `greatest`, with room above the lines for the word in the shaded warm-up. */
export const belowWords = (greatest: number) => ({ domain: [0, greatest * 1.15 || 1], nice: false });

/** Scale and axis of a rate, from zero. */
export function perSecondEncoding(title: string, scale: object = { zero: true, nice: true }) {
  return {
    type: "quantitative",
    scale,
    axis: { title, labelExpr: perSecondExpression("datum.value"), tickCount: 5 },
  };
}

/** Scale and axis of a share, 0 to 100 %. */
export function shareEncoding(title: string) {
  return {
    type: "quantitative",
    scale: { domain: [0, 1], clamp: true },
    axis: { title, format: ".0%", tickCount: 5 },
  };
}

/** The unit for a time axis that reaches to `endNanos`. */
export const timeUnit = (endNanos: number): Unit => nanosUnit(endNanos);

/** The x axis of virtual time; the field holds it in the unit of `timeUnit`. */
export function timeEncoding(field: string, unit: Unit, endNanos: number) {
  return {
    field,
    type: "quantitative",
    scale: { domain: [0, endNanos / unit.size], nice: false },
    axis: { title: `virtual time (${unit.symbol})`, grid: false, tickCount: 8 },
  };
}

/** Rows by their numbers, from the top, with their names: histories and diagrams have one for each process. */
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
      // In an expression the name is text in a text, which nobody else makes showable.
      labelExpr: `${JSON.stringify(names.map(showable))}[datum.value]`,
    },
  };
}

/** Points that show themselves and their tooltip when the pointer is near. */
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

/** Shades the warm-up, which the tables leave out; nothing without one. */
export function warmupLayers(warmupNanos: number, unit: Unit): readonly Readonly<Record<string, unknown>>[] {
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

/** Thins to at most `countMax` elements, first and last kept, evenly by index. */
export function thinned<T>(values: readonly T[], countMax: number): readonly T[] {
  if (values.length <= countMax) return values;
  return Array.from(
    { length: countMax },
    (_, index) => values[Math.round((index * (values.length - 1)) / (countMax - 1))]!,
  );
}

/** Rounded to a precision that no picture shows, so that pages stay small. */
export const compact = (value: number): number => Number(value.toPrecision(5));

export const INTERVALS = "; thin lines are 95 % confidence intervals";

/** What a caption says of intervals, with those that have some. `low`: the field of a row where one begins. */
export const intervalsText = (rows: readonly Row[], low: string, there: string): string =>
  rows.some((row) => row[low] !== null) ? there : "";
