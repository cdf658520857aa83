/**
 * A method of ioredis, pg or the AWS SDK returns a promise, but also accepts a Node-style callback. A function that waits for
 * that callback has not forgotten an `await`, so the run repeats with a direct call, as for any method with such a callback.
 */

import { promiseHooks } from "node:v8";
import { type Scope, WatchedPromise } from "../../../models/async/scope.ts";
import { isError } from "../../../models/system/user-code/error-details.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { firstParameterOf, sourceOf } from "./identity/method-source.ts";
import { isAsync, isFunction, isObject, isThenable, type Method } from "./shapes.ts";

const ERROR_NAME = /^_*(er|ex|err(or)?|\w+Err(or)?|exception|failure)\d*$/;

export const hasErrorParameter = (callback: Method): boolean => ERROR_NAME.test(firstParameterOf(callback));

function optionsIn(value: unknown): unknown[] {
  const isPlain = isObject(value) && !isProxy(value) && Object.getPrototypeOf(value) === Object.prototype;
  return isPlain ? Object.values(Object.getOwnPropertyDescriptors(value)).map((each) => each.value) : [];
}

/** Returns the last function in the arguments, or else one in their options, as in `get({ success })`. */
const callbackIn = (given: readonly unknown[]): Method | undefined =>
  given.findLast(isFunction) ?? given.flatMap(optionsIn).find(isFunction);

/** Returns the entry of `learnt` that makes a call direct, or undefined if the call cannot be in Node's style. */
export function callsBackEntry(entry: string, given: readonly unknown[]): string | undefined {
  const callback = callbackIn(given);
  if (callback === undefined) return undefined;
  const place = callback === given.at(-1) ? "last" : "other";
  return `${entry}(${place}${isAsync(callback) ? ", async" : ""}) calls back`;
}

/** The body of a lock or a transaction may get no argument either, but then it has no parameter. */
const isErrorFirst = (callback: Method, given: readonly unknown[]): boolean =>
  given.length + callback.length > 0 && ((given[0] ?? null) === null || isError(given[0]));

/** The number of calls of stand-ins that had a callback. `CallbackStyle` compares it before and after an invocation. */
let callsWithCallback = 0;

export function noteCall(given: readonly unknown[]): void {
  if (callbackIn(given) !== undefined) callsWithCallback++;
}

/** Collects the signs that a call with a callback is in Node's style. */
export class CallbackStyle {
  /** Whether the method has returned nothing, or the callback has woken its function, continues a chain or has a parameter for an error. */
  isClear = false;
  /** Whether the callback has got an error or its absence, and neither it nor the method is `async`. */
  isPossible = false;
  readonly callback: Method;
  /** Any other callback, such as the option `onError`, counts only if it wakes its function or continues a chain. */
  private readonly isLast: boolean;
  private readonly method: Method;
  private readonly deliveries: WeakSet<object>;

  /** `given` are the function's own arguments, without relays. `deliveries` are the promises that relays return. */
  constructor(method: Method, given: readonly unknown[], deliveries: WeakSet<object>) {
    this.method = method;
    this.callback = callbackIn(given)!;
    this.isLast = this.callback === given.at(-1);
    this.deliveries = deliveries;
  }

  noteResult(result: unknown): void {
    this.isClear ||= result === undefined || result === null;
  }

  noteArguments(given: readonly unknown[]): void {
    if (this.isClear || !this.isLast || !isErrorFirst(this.callback, given)) return;
    const name = firstParameterOf(this.callback);
    // A lone `e` or `_` that gets nothing may also be a missing entry or an event.
    this.isClear =
      ERROR_NAME.test(name) || (/^(_+|_?e)$/.test(name) && (given.length > 1 || isError(given[0])));
  }

  /**
   * Invokes a callback, and notices whether it settles a promise of its function. That proves nothing for a listener or for the
   * async body of a transaction, unless it gets an error or its absence.
   */
  invoke(invoked: Method, call: () => unknown, given: readonly unknown[], isOpen: boolean): unknown {
    const isShaped = isErrorFirst(this.callback, given);
    const isPlain = !isAsync(invoked);
    if (this.isClear || !(isShaped || (isOpen && isPlain))) return call();
    const created = new Set<Promise<unknown>>();
    const stop = promiseHooks.createHook({
      init: (promise) => void created.add(promise),
      settled: (promise) => void (this.isClear ||= !created.has(promise)),
    });
    try {
      const [before, result] = [callsWithCallback, call()];
      // A callback that starts the next call of a chain wakes its function only later.
      this.isClear ||= isShaped && (callsWithCallback > before || this.deliveries.has(result as object));
      // The callback of `update(key, (old) => ...)` gets undefined for a new key, and returns data.
      const isUpdate =
        given.length === 1 && given[0] === undefined && (result ?? null) !== null && !isThenable(result);
      this.isPossible ||= this.isLast && isShaped && isPlain && !isUpdate && !isAsync(this.method);
      return result;
    } finally {
      stop();
    }
  }
}

/** Makes a direct call, and also returns whether the method has handled its own promise, as it does to invoke a callback. */
export function noticingHandler(
  call: () => unknown,
  given: readonly unknown[],
): { readonly result: unknown; readonly isHandled: boolean } {
  if (callbackIn(given) === undefined) return { result: call(), isHandled: false };
  const handled = new Set<unknown>();
  const stop = promiseHooks.onInit((_, parent) => void (parent && handled.add(parent)));
  try {
    const result = call();
    return { result, isHandled: handled.has(result) };
  } finally {
    stop();
  }
}

export interface CallWithCallback {
  /** The entry of `learnt` that makes such a call direct. */
  readonly entry: string;
  readonly scope: Scope;
  readonly promise: Promise<unknown>;
  readonly style: CallbackStyle;
  readonly operation: { readonly hasThrown: boolean; readonly wrappingEntry: string | undefined };
}

/** Returns the entry that makes a call direct. Only a wrapper shows the style, so a call without one gets that first. */
const remedyFor = ({ entry, style, operation }: CallWithCallback): string | string[] =>
  style.isClear || style.isPossible ? entry : (operation.wrappingEntry ?? []);

export const isIgnored = ({ promise }: CallWithCallback): boolean => WatchedPromise.isIgnored(promise);

/** State that all runs of one search share. */
export interface CallbackMemory {
  /** The source texts of the callbacks whose calls a function has awaited. The first run without faults creates the set. */
  awaitedCallbacks?: Set<string>;
}

/** Returns the entries for the calls that have been mistaken for a forgotten `await`, or that a later run would mistake. */
export function mistakenIn(
  calls: readonly CallWithCallback[],
  { awaitedCallbacks }: CallbackMemory,
  hasFailed: boolean,
): string[] {
  for (const call of calls) if (!isIgnored(call)) awaitedCallbacks?.add(sourceOf(call.style.callback));
  return calls.filter(isIgnored).flatMap((call) => {
    const { entry, scope, style, operation } = call;
    // A fault may stop a function before its `await`, so the search's earlier runs count too. `runOnce` has none.
    const isEverAwaited = awaitedCallbacks?.has(sourceOf(style.callback));
    // A library handles the failure of its own promise, but the operation's promise causes an unhandled rejection.
    if (scope.hasLeftOperation || (hasFailed && operation.hasThrown && !isEverAwaited))
      return remedyFor(call);
    // A function that throws is not checked for an `await`, but a timeout would reject the promise that it ignores.
    return scope.isOver && isEverAwaited === false && style.isClear ? entry : [];
  });
}

/** Returns the entries for the calls whose functions may be stuck because a callback has resumed them in the fake. */
export const stuckIn = (calls: readonly CallWithCallback[]): string[] =>
  calls.filter((call) => isIgnored(call) && call.scope.isStuck).flatMap(remedyFor);
