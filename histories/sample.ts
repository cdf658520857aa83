/** What a history is recognised by: the names of its operations and the shapes of their values. */

import type { History, Operation } from "./history.ts";

/** A history, and the names of its operations. */
export interface Sample {
  /** Names of all operations; "" where events have none. */
  readonly names: ReadonlySet<string>;
  readonly operations: readonly Operation[];
}

export function sampleOf({ operations }: Pick<History, "operations">): Sample {
  return { names: new Set(operations.map(({ name }) => name)), operations };
}

/** Whether a history has no other operations. */
export const hasOnly = ({ names }: Sample, allowed: readonly string[]): boolean =>
  [...names].every((name) => allowed.includes(name));

/** The first value, other than null, that an operation of that name returned; undefined when none did. */
export function returnedBy({ operations }: Sample, name: string): unknown {
  const isTelling = (operation: Operation): boolean =>
    operation.name === name && operation.outcome === "ok" && (operation.output ?? null) !== null;
  return operations.find(isTelling)?.output;
}

/** Whether it is what EDN and JSON make of a map. */
export const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * Whether a read is invoked with a template such as `[nil nil]`. The values then have parts with a meaning,
 * such as a version number, and comparing them as a whole would report false violations.
 */
export const isStructuredRead = ({ name, input }: Operation): boolean =>
  name === "read" && Array.isArray(input) && input.at(-1) === null;
