/** Detects whether variants differ in a single numeric setting, in which case charts draw them as a line. */

import type { ScenarioResult } from "../../../experiments/result/result.ts";
import {
  BIT_RATE,
  parseQuantity,
  type QuantityKind,
  RATE,
  SIZE,
  SLOWDOWN,
  TIME,
} from "../../../scenarios/format/quantity.ts";

export type Dimension = "nanos" | "bytes" | "bits" | "rate" | "share" | "factor" | "number";

const KINDS: readonly (readonly [Dimension, QuantityKind])[] = [
  ["nanos", TIME],
  ["bytes", SIZE],
  ["rate", RATE],
  ["bits", BIT_RATE],
  ["factor", SLOWDOWN],
];

export interface Quantity {
  readonly dimension: Dimension;
  readonly value: number;
}

/**
 * Parses a number or a quantity in scenario syntax, such as `300us`, `1KiB`, `10Gbps`, `95%`, `10x` or `5k/s`.
 * Returns undefined for anything else.
 */
export function readQuantity(written: unknown): Quantity | undefined {
  if (typeof written === "number") return { dimension: "number", value: written };
  if (typeof written !== "string" || written.trim() === "") return undefined;
  // A sweep keeps its values as `--over` gave them, with any quotes.
  const inQuotes = /^(["'])(.*)\1$/.exec(written);
  if (inQuotes !== null) return readQuantity(inQuotes[2]);
  if (Number.isFinite(Number(written))) return { dimension: "number", value: Number(written) };
  const share = /^\s*([\d.]+)\s*%\s*$/.exec(written);
  if (share !== null) return { dimension: "share", value: Number(share[1]) / 100 };
  for (const [dimension, kind] of KINDS) {
    const parsed = parseQuantity(kind, written);
    if (parsed.ok) return { dimension, value: parsed.value };
  }
  return undefined;
}

export interface VariedQuantity {
  /** The paths of the settings that have this value, such as `boki.globalCut`. */
  readonly paths: readonly string[];
  readonly dimension: Dimension;
  /** The value in each variant, in the order of the result. */
  readonly values: readonly number[];
}

/**
 * Returns the single quantity that distinguishes the variants, if there is one. All variants must set the
 * same fields, each must set all of them to one value, and no two may use the same value.
 */
export function variedQuantity(result: ScenarioResult): VariedQuantity | undefined {
  // A line through two points shows no more than two bars would, and hides the variants' names.
  if (result.variants.length < 3) return undefined;
  const paths = Object.keys(result.variants[0]!.settings);
  if (paths.length === 0) return undefined;
  const quantities: Quantity[] = [];
  for (const { settings } of result.variants) {
    const written = paths.map((path) => settings[path]);
    const quantity = readQuantity(written[0]);
    const sameFields = Object.keys(settings).length === paths.length;
    if (quantity === undefined || !sameFields || written.some((each) => each !== written[0]))
      return undefined;
    quantities.push(quantity);
  }
  // A plain `0` is compatible with any unit.
  const dimension = quantities.find((each) => each.dimension !== "number")?.dimension ?? "number";
  const sameDimension = quantities.every(
    (each) => each.dimension === dimension || (each.dimension === "number" && each.value === 0),
  );
  const values = quantities.map((quantity) => quantity.value);
  if (!sameDimension || new Set(values).size !== values.length) return undefined;
  // The axis of a curve starts at 0.
  if (values.some((value) => value < 0)) return undefined;
  return { paths, dimension, values };
}
