/**
 * Timeouts and retries, as clients and application code apply them (docs/models/services.md).
 *
 * A timeout ends only the caller's wait. The callee is not notified and keeps running. Requests carry the time
 * at which their caller stops waiting, but only so that results can count the work that finishes after it.
 */

import type { Effects } from "../../sim/machine.ts";
import { FOREVER, type Nanos } from "../../sim/units.ts";
import { callCounter } from "../system/run/call-counters.ts";
import type { CallPolicy, RetryPolicy } from "./application.ts";
import type { CallInput } from "./messages.ts";

/** The state of a process that may retry. */
export interface RetryingCaller {
  /** A token bucket of retries for each target. Absent until a call has a budget. */
  retryTokens?: Map<string, number>;
}

type PolicyEffects = Pick<Effects, "count" | "sample" | "now" | "spentNanos">;

/** Ten deposits of 0.1 add up to slightly less than 1 in floating point. */
const ONE_TOKEN = 1 - 1e-9;

/** Counts an attempt that follows `failures` failed ones. A first attempt adds to the retry budget. */
export function beginAttempt(
  caller: RetryingCaller,
  { target, retry }: CallPolicy,
  failures: number,
  out: PolicyEffects,
): void {
  out.count(callCounter("attempts", target));
  if (failures > 0) return;
  out.count(callCounter("calls", target));
  if (retry?.budget === undefined) return;
  caller.retryTokens ??= new Map();
  const tokens = caller.retryTokens.get(target) ?? retry.budgetReserve;
  caller.retryTokens.set(target, Math.min(retry.budgetReserve, tokens + retry.budget));
}

/** Returns the wait before the attempt that follows `failures` failed ones, or undefined if the call has failed. */
export function nextBackoff(
  caller: RetryingCaller,
  { target, retry }: CallPolicy,
  failures: number,
  out: PolicyEffects,
): Nanos | undefined {
  if (retry !== undefined && failures < retry.attempts) {
    if (retry.budget === undefined || takeToken(caller, target)) return backoffNanos(retry, failures, out);
    out.count(callCounter("retriesDenied", target));
  }
  out.count(callCounter("failed", target));
  return undefined;
}

function takeToken({ retryTokens }: RetryingCaller, target: string): boolean {
  const tokens = retryTokens!.get(target)!;
  if (tokens < ONE_TOKEN) return false;
  retryTokens!.set(target, tokens - 1);
  return true;
}

function backoffNanos(retry: RetryPolicy, failures: number, out: PolicyEffects): Nanos {
  let nanos = retry.backoffNanos;
  // The operator ** may round differently on other machines.
  for (let i = 1; i < failures; i++) nanos *= retry.multiplier;
  const shortening = retry.jitter === 0 ? 0 : retry.jitter * out.sample();
  return Math.round(Math.min(nanos, retry.backoffMaxNanos) * (1 - shortening));
}

/** Returns when an attempt that begins now times out. */
export const expiryOf = (timeoutNanos: Nanos, out: PolicyEffects): Nanos =>
  out.now + out.spentNanos + timeoutNanos;

type Deadline = { readonly deadlineNanos?: Nanos | undefined };

/** Returns the input of a call. Its deadline is the earlier of its own timeout and its caller's deadline. */
export function callInput(
  { request, variables, deadlineNanos }: Pick<CallInput, "request" | "variables"> & Deadline,
  value: unknown,
  async: boolean,
  timeoutNanos: Nanos | undefined,
  out: PolicyEffects,
): CallInput {
  const input = value === undefined ? { request, variables } : { request, variables, value };
  if (async || (deadlineNanos === undefined && timeoutNanos === undefined)) return input;
  const ownNanos = timeoutNanos === undefined ? FOREVER : expiryOf(timeoutNanos, out);
  return { ...input, deadlineNanos: Math.min(ownNanos, deadlineNanos ?? FOREVER) };
}

/** Whether the caller, or a caller further up, has stopped waiting. */
export const isAbandoned = ({ deadlineNanos }: Deadline, out: PolicyEffects): boolean =>
  deadlineNanos !== undefined && out.now + out.spentNanos > deadlineNanos;
