/** The fraction of Nightcore's function calls that are internal (docs/reference/reports.md, "Internal calls"). */

import type { VariantResult } from "../../../experiments/result/result.ts";
import { internalCallShare } from "../../../experiments/run/runtime-metrics.ts";
import { formatShare } from "../../render/format.ts";

/** A brief comparison shows the fractions if they are at least this far apart, which noise rarely causes. */
const NOTABLE_SPREAD = 0.05;

/** Returns the sentence that states the fraction, or an empty list if it is unknown. */
export function internalCallNotes(variant: VariantResult): string[] {
  const share = internalCallShare(variant);
  return share === undefined
    ? []
    : [
        `${formatShare(share)} of the function calls are internal (invoke), and the rest external (externalCall).`,
      ];
}

export function internalCallsCell(variant: VariantResult): string {
  const share = internalCallShare(variant);
  return share === undefined ? "–" : formatShare(share);
}

/** Whether the table of variants has a column for the fraction. */
export function showsInternalCalls(variants: readonly VariantResult[], isBrief: boolean): boolean {
  const shares = variants.flatMap((variant) => internalCallShare(variant) ?? []);
  return shares.length > 0 && (!isBrief || Math.max(...shares) - Math.min(...shares) >= NOTABLE_SPREAD);
}
