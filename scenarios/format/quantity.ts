/**
 * Parses and formats quantities such as `300us`, `1KiB`, `20k/s`, `10Gbps` and `95%`. The unit is always
 * required, because a bare 300 is easy to misread.
 */

/** A dimension, such as time or size, and its units. */
export interface QuantityKind {
  /** The name in messages, as in "is not a time". */
  readonly noun: string;
  /** The size of each unit in the base unit, largest first. The last entry is the base unit. */
  readonly units: Readonly<Record<string, number>>;
  /** Other spellings of units, never printed. */
  readonly aliases: Readonly<Record<string, string>>;
  /** The units to suggest if the user omits one. */
  readonly hints: readonly string[];
  readonly example: string;
  /** Whether the parsed number must be an integer. */
  readonly integer: boolean;
  /** The maximum number of decimals when formatting. */
  readonly decimals: number;
  /** The maximum. A run with a larger value would never finish. */
  readonly max?: number;
  /** The minimum for values other than 0. */
  readonly min?: number;
}

export type Parsed<T> =
  | { readonly ok: true; readonly value: T }
  /** `reason` completes the sentence "found X, which ..." or "found X, but it ...". */
  | { readonly ok: false; readonly reason: string };

/** In nanoseconds. */
export const TIME: QuantityKind = {
  noun: "a time",
  units: {
    d: 86_400_000_000_000,
    h: 3_600_000_000_000,
    min: 60_000_000_000,
    s: 1_000_000_000,
    ms: 1_000_000,
    us: 1_000,
    ns: 1,
  },
  aliases: { µs: "us", μs: "us" },
  hints: ["us", "ms", "s"],
  example: "300us",
  integer: true,
  decimals: 1,
};

/** In fractional nanoseconds, since a per-byte cost can be less than 1 ns. */
export const FINE_TIME: QuantityKind = { ...TIME, example: "1.5us", integer: false, decimals: 3 };

/** In bytes. */
export const SIZE: QuantityKind = {
  noun: "a size",
  units: {
    GiB: 1_073_741_824,
    GB: 1_000_000_000,
    MiB: 1_048_576,
    MB: 1_000_000,
    KiB: 1_024,
    KB: 1_000,
    B: 1,
  },
  aliases: { kB: "KB" },
  hints: ["B", "KiB", "MiB"],
  example: "1KiB",
  integer: true,
  decimals: 0,
};

/** Memory multiplied by time, in GiB-seconds. */
export const MEMORY_TIME: QuantityKind = {
  noun: "a memory cost",
  units: { "GiB*h": 3_600, "GiB*s": 1, "GB*s": 1e9 / 2 ** 30, "MiB*s": 1 / 1_024 },
  aliases: { GiB·h: "GiB*h", GiB·s: "GiB*s", "GiB-s": "GiB*s", "GB-s": "GB*s" },
  hints: ["GiB*s", "GiB*h"],
  example: "500GiB*s",
  integer: false,
  decimals: 3,
};

/** Per second. */
export const RATE: QuantityKind = {
  noun: "a rate",
  units: { "M/s": 1_000_000, "k/s": 1_000, "/s": 1 },
  aliases: { "K/s": "k/s" },
  hints: ["/s", "k/s"],
  example: "20k/s",
  integer: false,
  decimals: 3,
  max: 100_000_000,
  // The interval between arrivals must stay finite.
  min: 1e-200,
};

/** In bits per second, as networks are measured. */
export const BIT_RATE: QuantityKind = {
  noun: "a bandwidth",
  units: {
    "GB/s": 8_000_000_000,
    Gbps: 1_000_000_000,
    "MB/s": 8_000_000,
    Mbps: 1_000_000,
    "KB/s": 8_000,
    Kbps: 1_000,
    "B/s": 8,
    bps: 1,
  },
  aliases: { kbps: "Kbps", "kB/s": "KB/s" },
  hints: ["Mbps", "Gbps"],
  example: "10Gbps",
  integer: true,
  decimals: 1,
};

/** In bytes per second, as disks are measured. */
export const BYTE_RATE: QuantityKind = {
  noun: "a bandwidth",
  units: {
    "GB/s": 1_000_000_000,
    "GiB/s": 1_073_741_824,
    Gbps: 125_000_000,
    "MiB/s": 1_048_576,
    "MB/s": 1_000_000,
    Mbps: 125_000,
    "KiB/s": 1_024,
    "KB/s": 1_000,
    "B/s": 1,
  },
  aliases: { GBps: "GB/s", MBps: "MB/s", "kB/s": "KB/s" },
  hints: ["MB/s", "GB/s"],
  example: "1GB/s",
  integer: true,
  decimals: 1,
};

/** A plain number: a factor. */
export const FACTOR: QuantityKind = {
  noun: "a factor",
  units: { "": 1 },
  aliases: {},
  hints: [],
  example: "0.97",
  integer: false,
  decimals: 9,
};

/** A slowdown factor, such as `10x`. */
export const SLOWDOWN: QuantityKind = {
  noun: "a slowdown",
  units: { x: 1 },
  aliases: { "×": "x" },
  hints: ["x"],
  example: "10x",
  integer: false,
  decimals: 3,
};

/** A count, either unitless or in bytes with a unit. */
export const AMOUNT: QuantityKind = {
  noun: "a number",
  units: { ...SIZE.units, "": 1 },
  aliases: SIZE.aliases,
  hints: [],
  example: "500",
  integer: true,
  decimals: 0,
};

export const isUnitless = (kind: QuantityKind): boolean => Object.hasOwn(kind.units, "");

const NUMBER = /^([+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)\s*(.*)$/;
/** The relative floating-point error to tolerate when a decimal fraction is multiplied by a unit. */
const ROUNDING = 1e-15;

/** Parses a quantity and returns its value in the base unit. */
export function parseQuantity(kind: QuantityKind, text: string): Parsed<number> {
  const notOne = `is not ${kind.noun}, such as ${isUnitless(kind) ? kind.example : `"${kind.example}"`}`;
  const match = NUMBER.exec(text.trim());
  if (match === null) return wrong(notOne);
  const [, digits = "", unit = ""] = match;
  if (unit === "" && !isUnitless(kind)) return wrong(needsUnit(kind, digits));
  const factor = Object.hasOwn(kind.units, unit)
    ? kind.units[unit]
    : Object.hasOwn(kind.aliases, unit)
      ? kind.units[kind.aliases[unit]!]
      : undefined;
  const units = Object.keys(kind.units).reverse();
  if (factor === undefined && units.length === 1) return wrong(notOne);
  if (factor === undefined) {
    const meant = units.find((each) => each.toLowerCase() === unit.toLowerCase());
    const guess = meant === undefined ? "" : `; did you mean "${digits}${meant}"?`;
    const known = units.filter((each) => each !== "").join(", ");
    return wrong(`has the unknown unit "${unit}"; the units of ${kind.noun} are ${known}${guess}`);
  }
  const exact = Number(digits) * factor;
  const rounded = Math.round(exact);
  const isWhole = Math.abs(exact - rounded) <= (factor === 1 ? 0 : ROUNDING * Math.abs(exact));
  if (exact < 0) return wrong("must not be negative");
  if (exact > Number.MAX_SAFE_INTEGER) return wrong("is too large");
  if (exact > 0 && exact < (kind.min ?? 0)) return wrong("is too small");
  if (kind.max !== undefined && exact > kind.max)
    return wrong(`is too large; the maximum is ${formatQuantity(kind, kind.max)}`);
  if (kind.integer && !isWhole) {
    const unit = kind.units === TIME.units ? "nanoseconds" : units[0];
    return wrong(unit === "" ? "must be an integer" : `must be a whole number of ${unit}`);
  }
  // Adding 0 turns a negative zero into zero.
  return { ok: true, value: (isWhole ? rounded : exact) + 0 };
}

/** The shortest text that `parseQuantity` reads as this number. */
export function formatQuantity(kind: QuantityKind, value: number): string {
  const units = Object.entries(kind.units);
  for (const [unit, factor] of units) {
    const text = `${Number((value / factor).toFixed(kind.decimals))}${unit}`;
    if (value < factor || text.includes("e")) continue;
    const parsed = parseQuantity(kind, text);
    if (parsed.ok && parsed.value === value) return text;
  }
  return `${value}${units.at(-1)![0]}`;
}

/** Formats a measured value with three significant digits: `309 ms`, `3.01 k/s`. */
export function readable(kind: QuantityKind, value: number): string {
  const units = Object.entries(kind.units);
  const [unit, factor] = units.find(([, each]) => value >= each) ?? units.at(-1)!;
  return `${Number((value / factor).toPrecision(3))} ${unit}`;
}

export { formatCount as readableCount } from "../../sim/counts.ts";

/** Parses a fraction from 0 to 1, written as `95%` or 0.95. */
export function parseShare(found: unknown): Parsed<number> {
  const parsed = parseNumber(found);
  if (!parsed.ok) return wrong('is not a fraction, such as "95%" or 0.95');
  if (parsed.value < 0 || parsed.value > 1) return wrong("must be from 0% to 100%");
  return parsed;
}

/** Parses a number or a percentage. */
export function parseNumber(found: unknown): Parsed<number> {
  if (typeof found === "number" && Number.isFinite(found)) return { ok: true, value: found };
  const match = typeof found === "string" ? /^([+-]?\d+(?:\.\d+)?)\s*%$/.exec(found.trim()) : null;
  if (match === null) return wrong("is not a number");
  const value = hundredth(Number(match[1]));
  return Number.isFinite(value) ? { ok: true, value } : wrong("is too large");
}

/** Divides by 100 and rounds away the floating-point error, so that 99.9 gives exactly 0.999. */
export function hundredth(percent: number): number {
  return Number((percent / 100).toPrecision(15));
}

/** Formats a fraction so that `parseShare` returns exactly the same number. */
export function formatShare(share: number): string {
  const text = `${Number((share * 100).toFixed(6))}%`;
  const parsed = parseShare(text);
  return parsed.ok && parsed.value === share ? text : String(share);
}

function needsUnit(kind: QuantityKind, digits: string): string {
  const forms = kind.hints.map((unit) => `${digits}${unit}`);
  const others = forms.length > 1 ? `${forms.slice(0, -1).join(", ")} or ` : "";
  return `has no unit; ${kind.noun} is written as ${others}${forms.at(-1)}`;
}

function wrong(reason: string): { readonly ok: false; readonly reason: string } {
  return { ok: false, reason };
}
