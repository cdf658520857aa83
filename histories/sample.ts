/** Helpers for recognising a history's model from its operation names and the shapes of its values. */

import type { History, Operation } from "./history.ts";

/** The input of `recognises`: a history's operations and the set of their names. */
export interface Sample {
  /** The distinct operation names. An operation without a name contributes "". */
  readonly names: ReadonlySet<string>;
  readonly operations: readonly Operation[];
}

export function sampleOf({ operations }: Pick<History, "operations">): Sample {
  return { names: new Set(operations.map(({ name }) => name)), operations };
}

/** Whether all operation names are in `allowed`. */
export const hasOnly = ({ names }: Sample, allowed: readonly string[]): boolean =>
  [...names].every((name) => allowed.includes(name));

/**
 * Returns the first non-null output of a successful operation with this name, or undefined if there is none.
 */
export function returnedBy({ operations }: Sample, name: string): unknown {
  const isTelling = (operation: Operation): boolean =>
    operation.name === name && operation.outcome === "ok" && (operation.output ?? null) !== null;
  return operations.find(isTelling)?.output;
}

/** Whether the value is a parsed EDN map or JSON object. */
export const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * Whether a read is invoked with a template such as `[nil nil]`. The values then have parts with a meaning,
 * such as a version number, and comparing them as a whole would report false violations.
 */
export const isStructuredRead = ({ name, input }: Operation): boolean =>
  name === "read" && Array.isArray(input) && input.at(-1) === null;
