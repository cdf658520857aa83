/** How a workflow library records a value (docs/guides/workflows.md). */

import { childrenOf, dataKindOf, typeOf } from "../../../sim/structures/plain-data.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";
import { warnOnce } from "../../system/user-code/warn-once.ts";

/**
 * Returns a callee's result as its caller gets it. Plain data is unchanged. The real libraries record JSON, so an
 * instance with a JSON form, such as a Date, arrives in that form.
 */
export function asRecorded(result: unknown, caller: string): unknown {
  const instances = instancesIn(result, new Set());
  for (const instance of instances) {
    const type = typeOf(instance);
    const outcome = hasJsonForm(instance)
      ? "The caller gets the result of its toJSON method, which for a Date is a string"
      : "bokisim keeps its type, but a real library records JSON and would lose it";
    warnOnce(
      `result ${caller} ${type}`,
      () => `A workflow that ${caller} calls returns ${type}, which is not plain data. ${outcome}.`,
    );
  }
  return instances.some(hasJsonForm) ? withJsonForms(result) : result;
}

function instancesIn(value: unknown, seen: Set<unknown>): unknown[] {
  const kind = dataKindOf(value);
  if (kind === "primitive" || seen.has(value)) return [];
  seen.add(value);
  return kind === "opaque" ? [value] : childrenOf(value, kind).flatMap((each) => instancesIn(each, seen));
}

const hasJsonForm = (value: unknown): value is { toJSON(): unknown } =>
  typeof (value as { toJSON?: unknown }).toJSON === "function";

function withJsonForms(value: unknown, ancestors: readonly unknown[] = []): unknown {
  if (ancestors.includes(value)) throw cyclic();
  const child = (each: unknown): unknown => withJsonForms(each, [...ancestors, value]);
  switch (dataKindOf(value)) {
    case "opaque":
      return hasJsonForm(value) ? value.toJSON() : value;
    case "array":
      return (value as unknown[]).map(child);
    case "record":
      return Object.fromEntries(Object.entries(value as object).map(([name, each]) => [name, child(each)]));
    case "map":
      return new Map(Array.from(value as Map<unknown, unknown>, ([key, each]) => [child(key), child(each)]));
    case "set":
      return new Set(Array.from(value as Set<unknown>, child));
    default:
      return value;
  }
}

const cyclic = (): Error => userCodeError("a workflow's value contains itself, so it cannot be recorded");

/**
 * Returns the length of a value's JSON. A BigInt counts with its digits. Loading Vega-Lite gives every Set a `toJSON`
 * method, which must not change a run.
 */
export function jsonLengthOf(value: unknown): number {
  try {
    const text = JSON.stringify(value);
    if (!text.includes('"Set(')) return text.length;
  } catch {
    // The copy below is slow, so only a value that needs it gets one.
  }
  try {
    return JSON.stringify(measurable(value)).length;
  } catch {
    throw cyclic();
  }
}

function measurable(value: unknown): unknown {
  if (typeof value === "bigint") return String(value);
  if (value instanceof Set) return {};
  if (typeof value !== "object" || value === null || hasJsonForm(value)) return value;
  if (Array.isArray(value)) return value.map(measurable);
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, measurable(each)]));
}
