/** The kinds of operation on a cell (cell.ts), and helpers that interpret their values. */

import { canonical } from "../canonical.ts";
import type { Operation } from "../history.ts";

export type CellOperation = "read" | "write" | "cas" | "append" | "delete";

/**
 * Returns the expected and the new value of a compare-and-set, written `{from, to}`, `{old, new}` or
 * `[from, to]`.
 */
export function expectationOf({ input }: Operation): { readonly from: unknown; readonly to: unknown } {
  if (Array.isArray(input)) return { from: input[0], to: input[1] };
  const named = input as Readonly<Record<string, unknown>>;
  return "from" in named ? { from: named.from, to: named.to } : { from: named.old, to: named.new };
}

/** Whether a compare-and-set swapped the value. Any output other than `false` counts as success. */
export const matched = ({ output }: Operation): boolean => output !== false;

export function isReadOnly(kind: CellOperation, operation: Operation): boolean {
  if (kind === "read") return true;
  if (kind !== "cas") return false;
  const { from, to } = expectationOf(operation);
  return !matched(operation) || canonical(from) === canonical(to);
}
