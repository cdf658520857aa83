/**
 * What an operation of a client is written with: a generator function that asks and waits (docs/guides/custom-protocol.md).
 *
 *     *append(client) {
 *       const token = yield* ask<Token>(client.places.sequencer, { kind: "token" });
 *       return ok({ position: token.position });
 *     }
 *
 * An operation is a function of its arguments and of what these give it: it reads no clock, draws no numbers and keeps nothing outside itself
 * but by them.
 */

import type { Address, Outcome, Tagged } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import type { Nanos } from "../../sim/units.ts";

/** A message of any kind; with the second form also one that is written in place, fields and all. */
export type AnyMessage = Tagged | (Tagged & { readonly [field: string]: unknown });

/** A message to a process that will answer it. */
export interface Question {
  readonly to: Address;
  readonly message: AnyMessage;
}

/** What an operation asks of the client that carries it out. */
export type ClientRequest =
  | {
      readonly kind: "ask";
      readonly questions: readonly Question[];
      readonly withinNanos: Nanos | undefined;
      readonly enough: number;
    }
  | { readonly kind: "pause"; readonly nanos: Nanos }
  | { readonly kind: "clock" }
  | { readonly kind: "choose"; readonly options: number }
  | { readonly kind: "sample"; readonly distribution: Distribution }
  | { readonly kind: "recall" }
  | { readonly kind: "remember"; readonly value: unknown };

/** A part of an operation that gives a value. */
export type Step<Value> = Generator<ClientRequest, Value, unknown>;

/** How an operation ended, and what it gave. */
export interface Ended {
  readonly outcome: Outcome;
  readonly output: unknown;
}

/** The operation has done what it was to do. */
export const ok = (output?: unknown): Ended => ({ outcome: "ok", output });
/** It has not, and never will. */
export const failed = (output?: unknown): Ended => ({ outcome: "failed", output });
/** Nobody here knows whether it has, or will. */
export const unknown = (output?: unknown): Ended => ({ outcome: "unknown", output });

/**
 * Sends a message and waits for the answer: the message that has its `request` (`answer` makes one). Undefined: none came within that time;
 * without a time it is waited for as long as the run lasts.
 */
export function* ask<Reply extends Tagged>(
  to: Address,
  message: AnyMessage,
  withinNanos?: Nanos,
): Step<Reply | undefined> {
  const [reply] = (yield { kind: "ask", questions: [{ to, message }], withinNanos, enough: 1 }) as (
    | Reply
    | undefined
  )[];
  return reply;
}

/**
 * Sends several messages at once, and waits until `enough` have been answered (default: all) or the time is over. Answers are in the order of the
 * questions; those that have not come are undefined.
 */
export function* askAll<Reply extends Tagged>(
  questions: readonly Question[],
  withinNanos?: Nanos,
  enough: number = questions.length,
): Step<(Reply | undefined)[]> {
  if (enough <= 0) return questions.map(() => undefined);
  return (yield { kind: "ask", questions, withinNanos, enough }) as (Reply | undefined)[];
}

/** Waits for a time. */
export function* pause(nanos: Nanos): Step<void> {
  yield { kind: "pause", nanos };
}

/** The time by the client's clock. */
export function* clock(): Step<Nanos> {
  return (yield { kind: "clock" }) as Nanos;
}

/** An integer in [0, options). */
export function* choose(options: number): Step<number> {
  return (yield { kind: "choose", options }) as number;
}

/** A draw from a distribution. */
export function* sample(distribution: Distribution): Step<number> {
  return (yield { kind: "sample", distribution }) as number;
}

/** What operations of this client have last remembered, plain data that is not to be changed; undefined: nothing yet, or the client has crashed since. */
export function* recall<Value>(): Step<Value | undefined> {
  return (yield { kind: "recall" }) as Value | undefined;
}

/** For later operations of this client, and for those that are under way. */
export function* remember(value: unknown): Step<void> {
  yield { kind: "remember", value };
}

/** For machines: the answer to a message that a client waits for, to be sent to where that came from. */
export function answer<Reply extends Tagged>(message: Tagged, reply: Reply): Reply {
  const { request } = message as Tagged & { readonly request?: number };
  return { ...reply, request };
}
