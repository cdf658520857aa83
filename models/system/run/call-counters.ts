/** The counters from which results report attempts, timeouts and wasted work (docs/reference/results.md). */

export const CALL_EVENTS = [
  "calls",
  "attempts",
  "timeouts",
  "retriesDenied",
  "failed",
  "rejected",
  "wasted",
] as const;
export type CallEvent = (typeof CALL_EVENTS)[number];

/** Returns the name of the counter for the calls to `target`. */
export const callCounter = (event: CallEvent, target: string): string => `calls.${target}.${event}`;

const CALL_COUNTER = new RegExp(`^calls\\.(.+)\\.(?:${CALL_EVENTS.join("|")})$`);

/** Returns the target that a counter belongs to, or undefined if it is not one of these counters. */
export const targetOfCounter = (counter: string): string | undefined => CALL_COUNTER.exec(counter)?.[1];
