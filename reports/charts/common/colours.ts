/**
 * Gives each operation and variant the same colour in every chart. Vega assigns colours by a name's index in
 * the scale's domain, so all charts of a report share one domain, and each legend lists only the names that
 * its chart draws.
 */

import type { ScenarioResult } from "../../../experiments/result/result.ts";
import { distinctOperations } from "../../documents/run/variant.ts";
import { COLOURS_COUNT } from "./theme.ts";

/** Fixed palette indexes, the same in every report. Other operations get the free indexes in order. */
const PALETTE_INDEXES: Readonly<Record<string, number>> = {
  append: 0,
  readPrev: 1,
  readNext: 2,
  checkTail: 3,
  readNextBlock: 4,
  trim: 5,
  setAuxData: 7,
  request: 6,
  push: 1,
  pop: 2,
  delivery: 3,
};

/** Returns a colour domain with each operation at its palette index. Unused indexes hold placeholders. */
export function operationDomain(operations: readonly string[]): string[] {
  const domain: (string | undefined)[] = [];
  const others = operations.filter((operation) => {
    const place = Object.hasOwn(PALETTE_INDEXES, operation) ? PALETTE_INDEXES[operation]! : undefined;
    if (place === undefined || domain[place] !== undefined) return true;
    domain[place] = operation;
    return false;
  });
  for (const operation of others) {
    const free = Array.from({ length: COLOURS_COUNT }, (_, place) => place).find(
      (place) => domain[place] === undefined,
    );
    domain[free ?? Math.max(COLOURS_COUNT, domain.length)] = operation;
  }
  return Array.from(domain, (operation, place) => operation ?? `(${place})`);
}

/** Returns the colour domain for all operations that a result's tables and charts show. */
export const operationsOf = ({ variants }: Pick<ScenarioResult, "variants">): string[] =>
  operationDomain([
    ...new Set(variants.flatMap((variant) => distinctOperations(variant).map(({ operation }) => operation))),
  ]);

export const variantsOf = ({
  variants,
}: {
  readonly variants: readonly { readonly variant: string }[];
}): string[] => variants.map(({ variant }) => variant);

const DASHES = [
  [1, 0],
  [6, 3],
  [2, 3],
  [8, 3, 2, 3],
  [4, 2, 1, 2, 1, 2],
  [12, 3],
  [1, 4],
  [5, 5],
];

/** A legend's stroke must be long enough to show its dashes. Its symbol is square, so the height is clipped. */
const LONG_STROKE = { symbolSize: 324, clipHeight: 12 };

interface Shown {
  /** The legend's entries, in order. */
  readonly names: readonly string[];
  /** Forces line symbols in the legend, although the hover layer draws points on the lines. */
  readonly symbol?: "stroke";
}

/** Returns the colour encoding of a field whose values are all in `domain`. */
export const colourOf = (field: string, domain: readonly string[], { names, symbol }: Shown) => ({
  field,
  type: "nominal",
  scale: { domain },
  legend: { values: names, ...(symbol && { symbolType: symbol, ...LONG_STROKE }) },
});

/**
 * Returns a dash encoding, so that crossing lines differ in more than colour. It shares the colour's legend
 * if both use the same field.
 */
export function dashesOf(field: string, domain: readonly string[], shown: Shown) {
  const range = domain.map(
    (_, place) => DASHES[(place + Math.floor(place / COLOURS_COUNT)) % DASHES.length]!,
  );
  return { ...colourOf(field, domain, shown), scale: { domain, range } };
}

/** Marker shapes that stay distinct when small and grey. The paths are a star, an hourglass, a bow tie and a bar. */
const SHAPES = [
  "circle",
  "square",
  "triangle-up",
  "diamond",
  "triangle-down",
  "cross",
  "M0,-1.2L.29,-.4L1.14,-.37L.47,.15L.7,.97L0,.5L-.7,.97L-.47,.15L-1.14,-.37L-.29,-.4Z",
  "triangle-left",
  "triangle-right",
  "M-.9,-1H.9L-.9,1H.9Z",
  "M-1,-.9V.9L1,-.9V.9Z",
  "M-1.2,-.4H1.2V.4H-1.2Z",
];

/** Returns a marker encoding, so that series differ in more than colour. */
export function markersOf(field: string, domain: readonly string[], { names }: Shown) {
  const range = domain.map((_, place) => SHAPES[place % SHAPES.length]!);
  return { ...colourOf(field, domain, { names }), scale: { domain, range } };
}
