/**
 * A method of ioredis, pg or the AWS SDK returns a promise, but also accepts a Node-style callback. A function that waits for
 * that callback has not forgotten an `await`, so the run repeats with a direct call, as for any method with such a callback.
 */

import { type Scope, WatchedPromise } from "../../../models/async/scope.ts";
import { isError } from "../../../models/system/user-code/error-details.ts";
import { isAsync, isFunction, type Method } from "./shapes.ts";

/** Whether a call could be in Node's style. A method that is declared `async` is meant to be awaited. */
export const mayCallBack = (method: Method, given: readonly unknown[]): boolean =>
  !isAsync(method) && isFunction(given.at(-1)) && !isAsync(given.at(-1));

/** The body of a lock or a transaction may get no argument either, but then it has no parameter. */
export const isErrorFirst = (callback: Method, given: readonly unknown[]): boolean =>
  given.length + callback.length > 0 && ((given[0] ?? null) === null || isError(given[0]));

export interface CallWithCallback {
  /** The entry of `learnt` that makes such a call direct. */
  readonly entry: string;
  readonly scope: Scope;
  readonly promise: Promise<unknown>;
  readonly operation: { readonly hasNodeStyle: boolean };
}

/** Returns the entries for the calls that have been mistaken for a forgotten `await`. */
export const mistakenIn = (calls: readonly CallWithCallback[]): string[] =>
  calls
    .filter(({ scope, promise }) => scope.hasLeftOperation && WatchedPromise.isIgnored(promise))
    .flatMap(({ entry, operation }) => (operation.hasNodeStyle ? entry : []));
