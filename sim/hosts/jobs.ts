/** The encoding of the jobs that wait for a thread or a core (executor.ts). */

import type { TimerEntry } from "../events/timer-entry.ts";
import type { Tagged, TimerName } from "../machine.ts";
import type { HandOff } from "../network/transport.ts";
import type { InputId, InputKind } from "../trace/records.ts";

/** A job is one integer: its kind in the low bits, and above them the tracer's ID of its input, or 0. */
export const JOB_MESSAGE = 0;
export const JOB_TIMER = 1;
export const JOB_HAND_OFF = 2;
/**
 * I/O without a step: reading a message (the payload is a `Reading`), or writing an event loop's outbox (no
 * payload).
 */
export const JOB_IO = 3;
const KIND_BITS = 2;
const KIND_MASK = 3;
export const TRACED_AS: readonly InputKind[] = ["message", "timer", "handOff"];

export function jobOf(kind: number, trace: InputId): number {
  return kind | (trace << KIND_BITS);
}

export function kindOfJob(job: number): number {
  return job & KIND_MASK;
}

export function traceOfJob(job: number): InputId {
  return job >> KIND_BITS;
}

export function nameOfInput(kind: number, payload: unknown): TimerName {
  switch (kind) {
    case JOB_TIMER:
      return (payload as TimerEntry).name;
    case JOB_HAND_OFF:
      return (payload as HandOff).message.kind;
    default:
      return (payload as Tagged).kind;
  }
}
