/** The variants of a sweep with several lines. In the result, they are the first factor. */

import type { SweepResult } from "./result.ts";

/** The `path` under which `over` lists the variants. No scenario has a field of this name. @internal */
export const VARIANT_FACTOR = "variant";

/** @internal */
export const hasVariantFactor = ({ over }: Pick<SweepResult, "over">): boolean =>
  over[0]?.path === VARIANT_FACTOR;

/** Splits a sweep that has the variant factor into one ordinary sweep for each line. @internal */
export function sweepsByLine(result: SweepResult): { readonly name: string; readonly sweep: SweepResult }[] {
  const [lines, ...over] = result.over;
  return lines!.values.map((name) => {
    const points = result.points
      .filter(({ values }) => values[0] === name)
      .map((point) => ({ ...point, values: point.values.slice(1) }));
    return { name, sweep: { ...result, over, points } };
  });
}
