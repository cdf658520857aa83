/**
 * A real client rejects as soon as the caller's `AbortSignal` aborts. A fake cannot do that while a fault delays its request or its
 * reply, so bokisim does it for a service with `obeysSignals`. Some clients use a signal differently, so the default is a warning.
 */

import type { Outcome } from "../../../models/system/operations/trace.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { isObject, tagOf } from "./shapes.ts";

/** Returns the values that are signals, and the signal of each `Request` or object of options. */
export const signalsAmong = (values: readonly unknown[], readsGetters = false): AbortSignal[] =>
  values
    .flatMap((each) => [each, isObject(each) && !isProxy(each) && signalOf(each, readsGetters)])
    .filter((each): each is AbortSignal => isObject(each) && !isProxy(each) && tagOf(each) === "AbortSignal");

/** A getter can run the user's code, so without `obeysSignals` only that of a `Request` is read. */
const signalOf = (holder: object, readsGetters: boolean): unknown =>
  readsGetters || tagOf(holder) === "Request"
    ? (holder as Request).signal
    : Reflect.getOwnPropertyDescriptor(holder, "signal")?.value;

export const ignoredSignal = (method: string, service: string): string =>
  `${method}(...) succeeded although its AbortSignal had aborted while the reply was delayed, so the code that handles the abort was not tested. If the real client rejects then, as fetch does, give external("${service}", ...) the option { obeysSignals: true }. Otherwise set that option to false.`;

/**
 * Starts a request unless a signal has already aborted. Calls `settle` once, with the request's outcome or with the reason of the first
 * abort. An aborted request is not withdrawn, because a server may have received it.
 */
export function untilAborted(
  signals: readonly AbortSignal[],
  start: (settle: (outcome: Outcome) => void) => void,
  settle: (outcome: Outcome, isAborted: boolean) => void,
): void {
  const aborted = signals.find((signal) => signal.aborted);
  if (aborted !== undefined) {
    settle({ error: aborted.reason }, true);
    return;
  }
  let isSettled = false;
  function end(outcome: Outcome, isAborted = false): void {
    if (isSettled) return;
    isSettled = true;
    for (const signal of signals) signal.removeEventListener("abort", onAbort);
    settle(outcome, isAborted);
  }
  const onAbort = ({ target }: Event): void => end({ error: (target as AbortSignal).reason }, true);
  for (const signal of signals) signal.addEventListener("abort", onAbort);
  start(end);
}
