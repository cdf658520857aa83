/**
 * Helpers for the set workloads of Jepsen and Maelstrom: `add` or `broadcast` inserts an element, and `read`
 * returns all elements.
 */

import { canonical } from "../canonical.ts";
import { hasOnly, returnedBy, type Sample } from "../sample.ts";

const ADDS: readonly string[] = ["add", "broadcast"];
export const SET_OPERATIONS = [...ADDS, "read"];
export const isAdd = ({ name }: { readonly name: string }): boolean => ADDS.includes(name);

/**
 * Returns a map key that is equal exactly for equal elements. Numbers and strings, the common cases, are
 * returned unchanged.
 */
export const elementKey = (element: unknown): unknown =>
  typeof element === "number" || typeof element === "string" ? element : `\u0000${canonical(element)}`;

/** Distinguishes a set from a counter, which has the same operation names. */
export function isSet(sample: Sample): boolean {
  if (!hasOnly(sample, SET_OPERATIONS)) return false;
  const read = returnedBy(sample, "read");
  return Array.isArray(read) || (read === undefined && !hasOnly(sample, ["read"]));
}
