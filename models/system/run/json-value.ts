/** The values in the lines of a history (docs/reference/history-formats.md, "Call histories"). */

/** Returns a copy that JSON can hold. The checkers take null to mean "no value". */
export function jsonValueOf(value: unknown): unknown {
  try {
    return JSON.parse(JSON.stringify(value, replaceNonJson) ?? "null");
  } catch {
    // The value contains itself, or one of its getters or `toJSON` methods has thrown.
    return "(not serializable)";
  }
}

function replaceNonJson(_key: string, value: unknown): unknown {
  if (value instanceof Map || value instanceof Set) return [...value];
  if (typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value)))
    return String(value);
  return value;
}
