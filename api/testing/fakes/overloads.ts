/**
 * Once a method that is not `async` has returned a promise, each of its calls is an operation. Another overload may be
 * synchronous, as Level's `batch()` returns a builder although `batch([...])` returns a promise. If a function ignores the
 * promise of such a call, the run repeats, and learns about that overload separately.
 */

import { WatchedPromise } from "../../../models/async/scope.ts";
import type { Outcome } from "../../../models/system/operations/trace.ts";
import { isError } from "../../../models/system/user-code/error-details.ts";
import { type Site, sourceLineOf } from "../../../models/system/user-code/source-line.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { isObject, type Method } from "./shapes.ts";

/** A call that is an operation only because an earlier call of its method has returned a promise. */
export interface PredictedCall {
  /** The method's entry of `learnt`. */
  readonly entry: string;
  readonly method: Method;
  readonly given: readonly unknown[];
  readonly promise: Promise<unknown>;
  readonly operation: { readonly site: Site; readonly hasReturnedPromise: boolean | undefined };
}

/** State that all runs of one search share. */
export interface OverloadMemory {
  /** For each form of call that a function has awaited, whether a result was synchronous. A run without faults creates the map. */
  awaitedForms?: Map<string, boolean>;
}

/** Describes an argument by its type and flags, because its other data may differ in every run. */
function shapeOf(value: unknown): string {
  if (!isObject(value)) return typeof value === "boolean" || value === null ? String(value) : typeof value;
  if (isProxy(value)) return "proxy";
  if (Object.getPrototypeOf(value) !== Object.prototype) return Array.isArray(value) ? "array" : typeof value;
  const fields = Object.entries(Object.getOwnPropertyDescriptors(value));
  return `{${fields.flatMap(([key, { value }]) => (typeof value === "boolean" ? `${key}: ${value}` : []))}}`;
}

type Call = Pick<PredictedCall, "entry" | "given">;

/** Returns a text such as `db.batch(array)`. */
const formOf = ({ entry, given }: Call): string => `${entry}(${given.map(shapeOf)})`;
const overloadAt = (site: Site, call: Call): string => `${formOf(call)} at ${sourceLineOf(site)}`;

const isMock = (method: Method): boolean =>
  ["mock", "isSinonProxy"].some((key) => Object.hasOwn(method, key));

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
  const overload = overloadAt(captureSite(), { entry, given });
  return learnt.has(isSeparate(overload)) ? overload : entry;
}

/** Whether a function has ignored a call that may be synchronous. A run that passes needs proof, because a repetition is visible. */
export const mayBeSynchronous = ({ promise, operation }: PredictedCall, outcome: Outcome): boolean =>
  WatchedPromise.isIgnored(promise) && !(operation.hasReturnedPromise ?? "value" in outcome);

/** Returns the entries of `learnt` that make the mistaken calls of a run direct, until they return a promise themselves. */
export function overloadsIn(
  calls: readonly PredictedCall[],
  { awaitedForms }: OverloadMemory,
  outcome: Outcome,
): string[] {
  // The first run of a replay cannot tell which calls its fault has kept from their `await`.
  if (awaitedForms === undefined) return [];
  for (const call of calls.filter(({ promise }) => !WatchedPromise.isIgnored(promise))) {
    const form = formOf(call);
    awaitedForms.set(form, awaitedForms.get(form) || call.operation.hasReturnedPromise === false);
  }
  const isTypeError = "error" in outcome && isError(outcome.error) && outcome.error.name === "TypeError";
  function needsAwait(call: PredictedCall): boolean {
    const wasSynchronous = awaitedForms!.get(formOf(call));
    // A fault may have skipped the `await`. Making the call direct would move that fault, and could hide a failure.
    if (wasSynchronous) return true;
    // A cache or a mock returns a promise only sometimes. Only a misuse of the promise suggests another kind of result.
    return !isTypeError && (wasSynchronous === false || isMock(call.method));
  }
  return calls
    .filter((call) => mayBeSynchronous(call, outcome) && !needsAwait(call))
    .flatMap((call) => [hasOverloads(call.entry), isSeparate(overloadAt(call.operation.site, call))]);
}
