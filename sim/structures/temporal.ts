/**
 * Recognises the values of `Temporal`. They are immutable and have no fields, so code that compares or shows fields
 * would find them all equal. This module does not use the global, which some browsers and builds of Node.js lack.
 */

const TAG = /^\[object Temporal\.(Instant|Duration|ZonedDateTime|Plain\w+)\]$/;

const typeOf = (value: unknown): string | undefined => TAG.exec(Object.prototype.toString.call(value))?.[1];

export const isTemporal = (value: unknown): boolean => typeOf(value) !== undefined;

/** Returns a text such as `PlainDate(2025-01-01)`, or undefined for any other value. */
export function temporalText(value: unknown): string | undefined {
  const type = typeOf(value);
  return type && `${type}(${String(value)})`;
}

/** Returns a negative number if `a` is earlier, and undefined if the two have no order. */
export function compareTemporal(a: unknown, b: unknown): number | undefined {
  if (typeOf(a) !== typeOf(b)) return undefined;
  if (String(a) === String(b)) return 0;
  try {
    return ((a as object).constructor as { compare?(a: unknown, b: unknown): number }).compare?.(a, b);
  } catch {
    // A duration in months has no length without a starting date.
    return undefined;
  }
}
