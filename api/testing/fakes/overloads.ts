/**
 * Once a method that is not `async` has returned a promise, each of its calls is an operation. Another overload may be
 * synchronous, as Level's `batch()` returns a builder although `batch([...])` returns a promise. If a function treats such a
 * call as synchronous, the run repeats, and that call reaches the fake directly unless it returns a promise too.
 */

import { type Scope, WatchedPromise } from "../../../models/async/scope.ts";
import { isMock } from "../../../models/system/user-code/members.ts";
import { framesOfUser, type Site } from "../../../models/system/user-code/source-line.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { isObject, type Method } from "./shapes.ts";

/** A call that is an operation only because an earlier call of its method has returned a promise. */
export interface PredictedCall {
  /** Whether the function has read a member that no promise has. */
  isMisread: boolean;
  /** The method's key in `TestDeployment.learnt`. */
  readonly entry: string;
  readonly method: Method;
  readonly given: readonly unknown[];
  readonly scope: Scope;
  readonly promise: Promise<unknown>;
  readonly operation: { readonly site: Site; readonly hasReturnedPromise: boolean | undefined };
}

/** State that all runs of one search share. */
export interface OverloadMemory {
  /** The signatures of the calls that functions have awaited. The first run without faults creates the set. */
  awaitedSignatures?: Set<string>;
}

type Learnt = ReadonlyMap<string, unknown>;
type Call = Pick<PredictedCall, "entry" | "given">;

/** Describes an argument by its type and flags, because its other data may differ in every run. */
function typeOf(value: unknown): string {
  if (!isObject(value)) return typeof value === "boolean" || value === null ? String(value) : typeof value;
  if (isProxy(value)) return "proxy";
  if (Object.getPrototypeOf(value) !== Object.prototype) return Array.isArray(value) ? "array" : typeof value;
  const fields = Object.entries(Object.getOwnPropertyDescriptors(value));
  return `{${fields.flatMap(([key, { value }]) => (typeof value === "boolean" ? `${key}: ${value}` : []))}}`;
}

/** Returns a text such as `db.batch(array)`. */
const signatureOf = ({ entry, given }: Call): string => `${entry}(${given.map(typeOf)})`;
const overloadAt = (site: Site, call: Call): string => `${signatureOf(call)} ${framesOfUser(site)[0]}`;

/** These suffixes form keys of `TestDeployment.learnt`, after a method and after one of its overloads. */
const HAS_OVERLOADS = " may have overloads";
const IS_SEPARATE = " may be synchronous";

/** Returns the key under which a test learns about the running call: that of its overload if it has one, or else of its method. */
export function entryOfCall(call: Call, learnt: Learnt, captureSite: () => Site): string {
  // Formatting a stack is slow, so methods without overloads skip it.
  if (!learnt.has(call.entry + HAS_OVERLOADS)) return call.entry;
  const overload = overloadAt(captureSite(), call);
  return learnt.has(overload + IS_SEPARATE) ? overload : call.entry;
}

/** Whether a test has found an overload that is not an operation. */
export const hasSynchronousOverloads = (learnt: Learnt): boolean =>
  [...learnt.keys()].some(
    (key) => key.endsWith(IS_SEPARATE) && !learnt.has(key.slice(0, -IS_SEPARATE.length)),
  );

/** Returns the keys to add to `TestDeployment.learnt` for the calls that a run may wrongly have made operations. */
export function overloadsIn(
  calls: readonly PredictedCall[],
  { awaitedSignatures }: OverloadMemory,
  hasFailed: boolean,
): string[] {
  for (const call of calls)
    if (!WatchedPromise.isIgnored(call.promise)) awaitedSignatures?.add(signatureOf(call));
  function isMistaken(call: PredictedCall): boolean {
    const { promise, operation, scope, method } = call;
    if (!WatchedPromise.isIgnored(promise) || operation.hasReturnedPromise) return false;
    // A test can count its runs, so a run that passes is repeated only if it has certainly gone wrong.
    if (!hasFailed) return call.isMisread && operation.hasReturnedPromise === false;
    if (call.isMisread && !scope.hasLeftOperation) return true;
    // A cache or a mock returns a promise only sometimes, so its caller has forgotten an `await`, or a fault has skipped it.
    return awaitedSignatures?.has(signatureOf(call)) === false && !isMock(method);
  }
  return calls
    .filter(isMistaken)
    .flatMap((call) => [call.entry + HAS_OVERLOADS, overloadAt(call.operation.site, call) + IS_SEPARATE]);
}
