/**
 * One colour for an operation, and one for a variant, in every chart: whoever has learned that appends are blue looks for blue. Colours
 * go by the place of a name in the domain of a scale, so all charts of a report have the same domain, and their legends show what is
 * drawn.
 */

import type { ScenarioResult } from "../../../experiments/run/result.ts";
import { distinctOperations } from "../../documents/variant.ts";
import { COLOURS_COUNT } from "./theme.ts";

/** Places in the list of colours, the same in every report; other operations get those that are left, in their order. */
const PLACES: Readonly<Record<string, number>> = {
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

/** All operations of a report, each at the place of its colour. What stands at places that nobody has is never drawn. */
export function operationDomain(operations: readonly string[]): string[] {
  const domain: (string | undefined)[] = [];
  const others = operations.filter((operation) => {
    const place = Object.hasOwn(PLACES, operation) ? PLACES[operation]! : undefined;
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

/** The domain of all operations that tables and charts of a result show. */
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

interface Shown {
  /** What the legend names, in its order. */
  readonly names: readonly string[];
  /** Lines are shown as such although points for the pointer lie on them. */
  readonly symbol?: "stroke";
}

/** The colour of a field whose names all have their place in `domain`. */
export const colourOf = (field: string, domain: readonly string[], { names, symbol }: Shown) => ({
  field,
  type: "nominal",
  scale: { domain },
  legend: { values: names, ...(symbol && { symbolType: symbol }) },
});

/** Lines that cross are told apart by their dashes too, not only by their colours; with the same field as the colour they share its legend. */
export function dashesOf(field: string, domain: readonly string[], shown: Shown) {
  const range = domain.map(
    (_, place) => DASHES[(place + Math.floor(place / COLOURS_COUNT)) % DASHES.length]!,
  );
  return { ...colourOf(field, domain, shown), scale: { domain, range } };
}
