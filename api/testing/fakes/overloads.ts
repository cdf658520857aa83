/**
 * Once a method that is not `async` has returned a promise, each of its calls is an operation. Another overload may be
 * synchronous, as Level's `batch()` returns a builder although `batch([...])` returns a promise. If a function ignores the
 * promise of such a call, the run repeats, and learns about that overload separately.
 */

import { WatchedPromise } from "../../../models/async/scope.ts";
import { type Site, sourceLineOf } from "../../../models/system/user-code/source-line.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { isObject } from "./shapes.ts";

/** A call that is an operation only because an earlier call of its method has returned a promise. */
export interface PredictedCall {
  /** The method's entry of `learnt`. */
  readonly entry: string;
  readonly given: readonly unknown[];
  readonly promise: Promise<unknown>;
  readonly operation: { readonly site: Site; readonly hasReturnedPromise: boolean | undefined };
}

/** State that all runs of one search share. */
export interface OverloadMemory {
  /** The synchronous overloads whose calls a function has awaited. The first run without faults creates the set. */
  awaitedOverloads?: Set<string>;
}

/** Describes an argument by its type and flags, because its other data may differ in every run. */
function shapeOf(value: unknown): string {
  if (!isObject(value)) return typeof value === "boolean" || value === null ? String(value) : typeof value;
  if (isProxy(value)) return "proxy";
  if (Object.getPrototypeOf(value) !== Object.prototype) return Array.isArray(value) ? "array" : typeof value;
  const fields = Object.entries(Object.getOwnPropertyDescriptors(value));
  return `{${fields.flatMap(([key, { value }]) => (typeof value === "boolean" ? `${key}: ${value}` : []))}}`;
}

const overloadAt = (site: Site, entry: string, given: readonly unknown[]): string =>
  `${entry}(${given.map(shapeOf)}) at ${sourceLineOf(site)}`;

const overloadOf = ({ operation, entry, given }: PredictedCall): string =>
  overloadAt(operation.site, entry, given);

/** These return entries of `learnt`. */
const hasOverloads = (entry: string): string => `${entry} may have overloads`;
const isSeparate = (overload: string): string => `${overload} may be synchronous`;

/** Returns the entry of `learnt` for the running call: that of its overload if it has one, or else that of its method. */
export function entryOfCall(
  entry: string,
  given: readonly unknown[],
  learnt: ReadonlyMap<string, unknown>,
  captureSite: () => Site,
): string {
  // Formatting a stack is slow, so other methods skip it.
  if (!learnt.has(hasOverloads(entry))) return entry;
  const overload = overloadAt(captureSite(), entry, given);
  return learnt.has(isSeparate(overload)) ? overload : entry;
}

export const mayBeSynchronous = ({ promise, operation }: PredictedCall): boolean =>
  WatchedPromise.isIgnored(promise) && operation.hasReturnedPromise !== true;

/** Returns the entries of `learnt` that make the mistaken calls of a run direct, until they return a promise themselves. */
export function overloadsIn(
  calls: readonly PredictedCall[],
  { awaitedOverloads }: OverloadMemory,
  hasFailed: boolean,
): string[] {
  for (const call of calls)
    if (call.operation.hasReturnedPromise === false && !WatchedPromise.isIgnored(call.promise))
      awaitedOverloads?.add(overloadOf(call));
  // A fault may stop a function before its `await`. Making that call direct would move the fault, and could hide a failure.
  return calls
    .filter((call) => mayBeSynchronous(call) && (hasFailed || call.operation.hasReturnedPromise === false))
    .filter((call) => awaitedOverloads?.has(overloadOf(call)) === false)
    .flatMap((call) => [hasOverloads(call.entry), isSeparate(overloadOf(call))]);
}
