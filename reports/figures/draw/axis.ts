/** Chooses the unit, scale and ticks of a figure's axis. */

import { InputError } from "../../../scenarios/format/input-error.ts";
import { logTicks } from "../../charts/common/parts.ts";
import { type Dimension, readQuantity } from "../../charts/common/setting.ts";
import { nanosUnit, type Unit } from "../../render/format.ts";
import type { FigureAxis } from "../figure.ts";
import { unitOfLabel } from "./label-unit.ts";

/** The user's choices for one axis. */
export interface AxisOptions {
  readonly label?: string | undefined;
  /** `LOW..HIGH`, of which one may be missing. */
  readonly range?: string | undefined;
  readonly scale?: "linear" | "log" | undefined;
}

export interface Axis {
  readonly title: string;
  readonly unit: Unit;
  readonly isLog: boolean;
  /** In `unit`. */
  readonly domain: readonly [number, number];
  /** The Vega-Lite properties that place and label the ticks. */
  readonly ticks: Readonly<Record<string, unknown>>;
  /** Set if the user's label may name a unit that the axis does not follow. */
  readonly warning?: string;
}

export interface AxisData {
  readonly name: "x" | "y";
  readonly values: readonly number[];
  /** The ends of the confidence intervals, which stretch the axis only a little. */
  readonly bounds: readonly number[];
  /** The axis is logarithmic by default if the largest value is this many times the smallest. */
  readonly logRatio: number;
  /** Whether the axis ends exactly at the outermost values. Otherwise it leaves room for markers. */
  readonly isTight?: boolean;
  /** Whether a logarithmic axis starts at a power of ten, so that the shortest bar has a visible length. */
  readonly isOfBars?: boolean;
  readonly lengthPixels: number;
}

function unitFor(dimension: Dimension, typical: number): Unit {
  switch (dimension) {
    case "nanos": {
      const { size, symbol } = nanosUnit(typical);
      return { size, symbol: symbol.replace("us", "µs") };
    }
    case "rate":
      return { size: 1, symbol: "/s" };
    case "bits":
      return typical >= 1e9 ? { size: 1e9, symbol: "Gbps" } : { size: 1e6, symbol: "Mbps" };
    case "share":
      return { size: 0.01, symbol: "%" };
    case "bytes":
      return { size: 1, symbol: "B" };
    case "factor":
      return { size: 1, symbol: "×" };
    case "number":
      return { size: 1, symbol: "" };
  }
}

/** Formats ticks as `0.5`, `200` or `10k`. Small values avoid the SI prefix "m", because the axis has a unit. */
const NUMBER_LABEL = "format(datum.value, abs(datum.value) >= 1e3 ? '~s' : '~f')";
const FULL_LABEL = "format(datum.value, ',~f')";
/** Sizes span too many powers of two for one unit, so each tick has its own. */
const BYTES_LABEL = `${["GiB", "MiB", "KiB"]
  .map(
    (symbol, i) =>
      `datum.value >= ${1024 ** (3 - i)} ? format(datum.value / ${1024 ** (3 - i)}, '.3~r') + ' ${symbol}' : `,
  )
  .join("")}datum.value + ' B'`;

/** A value that a confidence interval may reach, as a multiple of the outermost point. */
const INTERVAL_REACH = 1.5;
const TICK_PIXELS = { x: 45, y: 28 };
const LABEL_PIXELS = { x: 26, y: 17 };
const SETTING_TICKS_MAX = 8;

export function axisOf(
  { title, dimension, isSetting, symbol }: FigureAxis,
  data: AxisData,
  options: AxisOptions,
): Axis {
  const { name, values } = data;
  const isLog = options.scale === undefined ? isWide(values, data.logRatio) : options.scale === "log";
  const shown = isLog ? values.filter((value) => value > 0) : values;
  if (shown.length === 0) throw new InputError(`--${name}-scale log: all values are 0`);
  const [least, greatest] = extentOf(shown);
  const { label } = options;
  const { unit: named, isAmbiguous } = unitOfLabel(label ?? "", dimension, symbol);
  const ends = rangeOf(name, options.range, dimension);
  const top = ends[1]?.hasUnit ? ends[1].value : greatest;
  const unit = named ?? unitFor(dimension, isLog ? Math.sqrt(least * top) : top);
  const bounds = data.bounds.filter(
    (bound) => bound >= least / INTERVAL_REACH && bound <= greatest * INTERVAL_REACH,
  );
  const automatic = domainOf([...shown, ...bounds], dimension, isLog, data);
  const [low, high] = automatic.map((end, i) => {
    const given = ends[i];
    return given === undefined ? end / unit.size : given.value / (given.hasUnit ? unit.size : 1);
  }) as [number, number];
  if (isLog && low <= 0)
    throw new InputError(
      `--${name}-range: a logarithmic axis must start above 0. Raise it, or add --${name}-scale linear`,
    );
  if (low >= high)
    throw new InputError(
      `--${name}-range ${options.range} is empty: the axis would run from ${Number(low.toPrecision(3))} to ${Number(high.toPrecision(3))} ${unit.symbol}`.trim(),
    );
  const own = [...new Set(shown.map((value) => value / unit.size))].filter(
    (each) => each >= low && each <= high,
  );
  const isFew =
    isSetting &&
    own.length <= SETTING_TICKS_MAX &&
    (isLog || dimension === "bytes" || own.every(Number.isInteger));
  const tickCount = Math.max(2, Math.round(data.lengthPixels / TICK_PIXELS[name]));
  const linear = dimension === "bytes" ? { values: binaryTicks(low, high, tickCount) } : { tickCount };
  const positions = isFew
    ? { values: own.toSorted((a, b) => a - b) }
    : isLog
      ? { values: roomyLogTicks(low, high, data) }
      : linear;
  // The default title already includes the unit of plain numbers.
  const written = label === undefined ? unit.symbol : (symbol ?? unit.symbol);
  const labelExpr = tickLabel(dimension, isAmbiguous ? written : undefined);
  const ticksAre = written === "" ? "are plain numbers" : `show their unit, ${written}`;
  return {
    title: named !== undefined || label === "" ? label! : titled(label ?? title, dimension, written),
    ...(isAmbiguous &&
      dimension !== "bytes" && {
        warning: `Warning: plot does not understand the unit in --${name}-label ${JSON.stringify(label)}, so the ticks ${ticksAre}. See "Units in labels" in docs/reference/figures.md.`,
      }),
    unit,
    isLog,
    domain: [low, high],
    ticks: { ...positions, labelExpr, labelOverlap: "greedy" },
  };
}

/** Returns about `count` multiples of a power of two, which are round numbers of KiB or MiB. */
function binaryTicks(low: number, high: number, count: number): number[] {
  const step = 2 ** Math.max(0, Math.round(Math.log2((high - low) / count)));
  const first = Math.ceil(low / step);
  return Array.from({ length: Math.floor(high / step) - first + 1 }, (_, i) => (first + i) * step);
}

/** Keeps only the powers of ten if the usual ticks would be too close for all of their labels. */
function roomyLogTicks(low: number, high: number, { name, lengthPixels }: AxisData): readonly number[] {
  const ticks = logTicks(low, high);
  const powers = ticks.filter((tick) => /^1e/.test(tick.toExponential()));
  const doublingPixels = lengthPixels / Math.log2(high / low);
  return doublingPixels < LABEL_PIXELS[name] && powers.length > 1 ? powers : ticks;
}

/** Returns the expression that formats a tick. With `symbol`, each tick can be read without the axis' title. */
function tickLabel(dimension: Dimension, symbol: string | undefined): string {
  if (dimension === "bytes") return BYTES_LABEL;
  if (dimension === "factor") return `${FULL_LABEL} + '×'`;
  if (symbol === "/s") return `${NUMBER_LABEL} + '/s'`;
  if (symbol === undefined) return dimension === "nanos" ? FULL_LABEL : NUMBER_LABEL;
  return `${FULL_LABEL} + '${/^\p{L}./u.test(symbol) || dimension === "nanos" ? " " : ""}${symbol}'`;
}

function titled(title: string, dimension: Dimension, symbol: string): string {
  if (symbol === "" || dimension === "bytes" || dimension === "factor") return title;
  const words = dimension === "rate" ? "per second" : symbol;
  return title === "" ? words : `${title} (${words})`;
}

/** A long CDF or time line has too many values for `Math.max`. */
const extentOf = (values: readonly number[]): [number, number] => [
  values.reduce((least, each) => Math.min(least, each)),
  values.reduce((greatest, each) => Math.max(greatest, each)),
];

function isWide(values: readonly number[], ratio: number): boolean {
  const [least, greatest] = extentOf(values);
  return least > 0 && greatest / least >= ratio;
}

function domainOf(
  values: readonly number[],
  dimension: Dimension,
  isLog: boolean,
  { isTight, isOfBars }: AxisData,
): number[] {
  const [least, greatest] = extentOf(values);
  if (isLog) {
    const margin = isTight && least < greatest ? 1 : Math.max(1.15, (greatest / least) ** 0.07);
    return [isOfBars ? 10 ** Math.floor(Math.log10(least / margin)) : least / margin, greatest * margin];
  }
  const top = greatest * (isTight ? 1 : 1.08) || 1;
  return [0, dimension === "share" && greatest <= 1 ? Math.min(1, top) : top];
}

interface End {
  readonly value: number;
  /** Whether the value is in the base unit. Otherwise it is in the unit of the axis. */
  readonly hasUnit: boolean;
}

function rangeOf(name: string, text: string | undefined, dimension: Dimension): (End | undefined)[] {
  if (text === undefined) return [];
  const wrong = (reason: string) => new InputError(`--${name}-range ${JSON.stringify(text)}: ${reason}`);
  const ends = text.split("..").map((each) => each.trim());
  if (ends.length !== 2 || ends.every((each) => each === ""))
    throw wrong("expected LOW..HIGH, such as 0..20 or 1ms..50ms. One end may be missing");
  return ends.map((end) => {
    if (end === "") return undefined;
    // Ticks abbreviate large numbers, so `20k` means what it means on the axis.
    const [, digits, prefix] = /^([\d.]+)([kM])$/.exec(end) ?? [];
    const quantity = readQuantity(digits === undefined ? end : Number(digits) * (prefix === "k" ? 1e3 : 1e6));
    if (quantity === undefined || !Number.isFinite(quantity.value)) throw wrong(`"${end}" is not a number`);
    const hasUnit = quantity.dimension !== "number";
    if (hasUnit && quantity.dimension !== dimension)
      throw wrong(`the axis is not measured in the unit of "${end}"`);
    return {
      value: quantity.value,
      hasUnit: hasUnit || (prefix !== undefined && (dimension === "rate" || dimension === "number")),
    };
  });
}

/** Returns the Vega-Lite encoding of a field on the axis. `title` is the axis' title as it is to be drawn. */
export const encodingOf = (
  axis: Axis,
  field: string,
  title: string | readonly string[],
  more: object = {},
) => ({
  field,
  type: "quantitative",
  scale: { ...(axis.isLog ? { type: "log" } : { zero: false }), domain: axis.domain, nice: false },
  axis: { title: axis.title === "" ? null : title, ...axis.ticks, ...more },
});

export const isInside = ({ domain: [low, high] }: Axis, value: number): boolean =>
  value >= low - 1e-9 * Math.abs(low) && value <= high + 1e-9 * Math.abs(high);
