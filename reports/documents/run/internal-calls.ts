/** The fraction of Nightcore's function calls that are internal (docs/reference/reports.md, "Internal calls"). */

import type { VariantResult } from "../../../experiments/result/result.ts";
import { formatShare } from "../../render/format.ts";

/** A brief comparison shows the fractions if they are at least this far apart, which noise rarely causes. */
const NOTABLE_SPREAD = 0.05;

/**
 * Returns the fraction of the calls to Nightcore's engines that came from functions, from 0 to 1. It counts the
 * calls that arrive rather than `dispatch` messages, which omit calls that were rejected or are still queued.
 *
 * It is undefined for other systems, and if no call used the fast path. The messages then do not show whether
 * there were no nested calls, or whether they went through the gateway.
 */
export function internalCallShare({ messages }: VariantResult): number | undefined {
  const countOf = (name: string): number => messages.find(({ kind }) => kind === name)?.count ?? 0;
  const internal = countOf("invoke");
  const external = countOf("externalCall");
  return internal === 0 || external === 0 ? undefined : internal / (internal + external);
}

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
