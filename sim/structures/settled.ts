/**
 * Converts a value that leaves a step in checked mode. Immer revokes drafts when the step ends, so the value
 * must contain none. It is also frozen, so that a later mutation throws.
 */

import { current, freeze, isDraft, isDraftable } from "immer";

/**
 * Returns the value, deeply frozen, with each draft replaced by its current value. Other objects are modified
 * in place.
 */
export function frozenValue<T>(value: T): T {
  return value === null || typeof value !== "object" ? value : freeze(withoutDrafts(value), true);
}

function withoutDrafts<T>(value: T): T {
  if (value === null || typeof value !== "object") return value;
  if (isDraft(value)) return current(value as object) as T;
  if (!isDraftable(value) || Object.isFrozen(value)) return value;
  if (value instanceof Map) {
    for (const [key, each] of value) value.set(key, withoutDrafts(each));
  } else if (value instanceof Set) {
    const members = [...value];
    value.clear();
    for (const each of members) value.add(withoutDrafts(each));
  } else {
    const fields = value as Record<string, unknown>;
    for (const key of Object.keys(fields)) fields[key] = withoutDrafts(fields[key]);
  }
  return value;
}
