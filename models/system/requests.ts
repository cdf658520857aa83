/**
 * The API of generator code: client operations, and roles written with `sequentialRole`
 * (docs/guides/custom-protocol.md). coroutines.ts executes the requests.
 *
 *     *append(client) {
 *       const token = yield* ask<Token>(client.topology.sequencer, { kind: "token" });
 *       return ok({ position: token.position });
 *     }
 *
 * Generator code must be deterministic. It reads the time, samples random numbers and keeps data between
 * operations only through these functions.
 */

import type { Address, Outcome, Tagged } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import type { Nanos } from "../../sim/units.ts";

/** Any message. The second form lets an object literal have more fields than `kind`. */
export type AnyMessage = Tagged | (Tagged & { readonly [field: string]: unknown });

/** A request message and its destination. */
export interface RpcRequest {
  readonly to: Address;
  readonly message: AnyMessage;
}

/** A request that generator code yields to its driver. */
export type ClientRequest =
  | {
      readonly kind: "ask";
      readonly questions: readonly RpcRequest[];
      readonly withinNanos: Nanos | undefined;
      readonly enough: number;
    }
  | { readonly kind: "pause"; readonly nanos: Nanos }
  | { readonly kind: "clock" }
  | { readonly kind: "choose"; readonly options: number; readonly isJitter?: true }
  | { readonly kind: "sample"; readonly distribution: Distribution }
  | { readonly kind: "recall" }
  | { readonly kind: "remember"; readonly value: unknown };

/** Generator code that returns a value. */
export type Step<Value> = Generator<ClientRequest, Value, unknown>;

/** The outcome and the output of an operation. */
export interface OperationResult {
  readonly outcome: Outcome;
  readonly output: unknown;
}

/** The operation took effect. */
export const ok = (output?: unknown): OperationResult => ({ outcome: "ok", output });
/** The operation did not take effect and never will. */
export const failed = (output?: unknown): OperationResult => ({ outcome: "failed", output });
/** The operation may have taken effect, or may do so later. */
export const unknown = (output?: unknown): OperationResult => ({ outcome: "unknown", output });

/**
 * Sends a message and returns the reply, which the receiver builds with `replyTo`. Returns undefined if no
 * reply arrives within `withinNanos`. Without a timeout, waits until the run ends.
 */
export function* ask<Reply extends Tagged>(
  to: Address,
  message: AnyMessage,
  withinNanos?: Nanos,
): Step<Reply | undefined> {
  const replies = yield { kind: "ask", questions: [{ to, message }], withinNanos, enough: 1 };
  return (replies as (Reply | undefined)[])[0];
}

/**
 * Sends several messages concurrently and waits for `enough` replies (default: all) or the timeout. Returns
 * the replies in the order of the requests, with undefined for each one that has not arrived.
 */
export function* askAll<Reply extends Tagged>(
  questions: readonly RpcRequest[],
  withinNanos?: Nanos,
  enough: number = questions.length,
): Step<(Reply | undefined)[]> {
  if (enough <= 0) return questions.map(() => undefined);
  return (yield { kind: "ask", questions, withinNanos, enough }) as (Reply | undefined)[];
}

/** Waits for a duration of simulated time. */
export function* sleep(nanos: Nanos): Step<void> {
  yield { kind: "pause", nanos };
}

/** Returns the time on this process's clock. */
export function* now(): Step<Nanos> {
  return (yield { kind: "clock" }) as Nanos;
}

/** Returns a random integer in [0, options). */
export function* choose(options: number): Step<number> {
  return (yield { kind: "choose", options }) as number;
}

/** Like `choose`, for a number that affects only timing, such as a backoff. Exploration always gets 0. */
export function* jitter(options: number): Step<number> {
  return (yield { kind: "choose", options, isJitter: true }) as number;
}

/** Returns a sample of a distribution. */
export function* sample(distribution: Distribution): Step<number> {
  return (yield { kind: "sample", distribution }) as number;
}

/**
 * Returns the value that this process last passed to `remember`; undefined after a crash. Do not modify it.
 */
export function* recall<Value>(): Step<Value | undefined> {
  return (yield { kind: "recall" }) as Value | undefined;
}

/** Stores plain data for the other operations of this process, both concurrent and later ones. */
export function* remember(value: unknown): Step<void> {
  yield { kind: "remember", value };
}

/** Builds the reply to a message that was sent with `ask`. The receiving machine sends it to the sender. */
export function replyTo<Reply extends Tagged>(message: Tagged, reply: Reply): Reply {
  const { request } = message as Tagged & { readonly request?: number };
  return withRequest(reply, request);
}

/** Returns a copy of the message with the number of a request. */
export function withRequest<Message extends Tagged>(message: Message, request: number | undefined): Message {
  return { ...message, request };
}
