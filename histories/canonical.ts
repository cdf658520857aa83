import { temporalText } from "../sim/structures/temporal.ts";

/**
 * Serialises a value as JSON with sorted object keys, so that two values are equal exactly if their texts
 * are.
 */
export function canonical(value: unknown): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "null";
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  // Histories built by programs may contain maps, sets and dates. These have no enumerable properties, so
  // they would otherwise all compare equal.
  if (value instanceof Map || value instanceof Set) {
    return `{"${value instanceof Map ? "Map" : "Set"}":[${[...value].map(canonical).sort().join(",")}]}`;
  }
  if (value instanceof Date) return `{"Date":${JSON.stringify(value.getTime())}}`;
  const members = Object.entries(value)
    .filter(([, member]) => member !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, member]) => `${JSON.stringify(name)}:${canonical(member)}`);
  const time = members.length === 0 ? temporalText(value) : undefined;
  if (time !== undefined) return `{"Temporal":${JSON.stringify(time)}}`;
  return `{${members.join(",")}}`;
}
