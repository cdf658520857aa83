/**
 * Keeps the overhead of calls from being counted twice. The recorded times include the network and the RPC
 * library, and `system: rpc` charges for both again. That charge is taken out of a call's transport time (the
 * caller's wait minus the callee's duration), and any rest out of the callee's self time.
 */

import type { Execution } from "./executions.ts";
import { selfNanos } from "./steps.ts";

/**
 * The median latency of an empty call between two idle functions of one language on `system: rpc`. An empty
 * request from a client takes about as long. A test compares these times with the model.
 */
export const CALL_NANOS = {
  cpp: 110_000,
  go: 172_000,
  java: 172_000,
  node: 285_000,
  python: 335_000,
} as const;
/** The same for publishing a message. */
export const PUBLISH_NANOS = 230_000;
/** The time that a caller's socket calls and wake-up add to the latency of a generic store. */
export const STORE_NANOS = 30_000;
/** About the CPU time that `system: rpc` charges for a call, at both ends together. */
export const CALL_CPU_NANOS = 200_000;

type Language = keyof typeof CALL_NANOS;

const ALIASES = new Map([
  ["c++", "cpp"],
  ["nodejs", "node"],
]);

/** Translates the language that a tracer reports. Returns undefined if applications do not have it. */
export function knownLanguage(reported: string): Language | undefined {
  const name = ALIASES.get(reported) ?? reported;
  return Object.hasOwn(CALL_NANOS, name) ? (name as Language) : undefined;
}

export const isSingleThreaded = (reported: string): boolean =>
  ["node", "python"].includes(knownLanguage(reported) ?? "");

/** Returns the self time without the part that `system: rpc` charges as the overhead of the call. */
export const ownNanos = (execution: Execution): number =>
  Math.max(0, selfNanos(execution) + Math.min(0, excessNanos(execution)));

/** Returns the transport time of a call minus the model's charge, which is negative if the model is slower. */
export function excessNanos({ start, end, language, caller }: Execution): number {
  if (caller === undefined) return 0;
  const charge = (reported: string): number => CALL_NANOS[knownLanguage(reported) ?? "go"];
  return caller.waitedNanos - (end - start) - (charge(caller.language) + charge(language)) / 2;
}
