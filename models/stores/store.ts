/**
 * A simple store, such as Redis or Memcached. It replies to every request and holds no data: the application
 * expresses hits and misses as probabilities. Its CPU costs are in store-costs.ts.
 *
 * Its only state is a count of the commands that belong to one client request (`arrivalOf`). Applications use
 * the count as a barrier: several functions each store one part, and the function that stores the last part
 * continues with the whole.
 */

import type { Machine } from "../../sim/machine.ts";
import type { StoreMessage } from "./messages.ts";

export interface StoreState {
  /** The arrivals so far for each client request that is still incomplete, oldest request first. */
  readonly arrivals: Map<number, number>;
}

/**
 * Failed requests never complete their counts. Beyond this many counts, the oldest is evicted like an expired
 * key.
 */
export const COUNTED_REQUESTS_MAX = 10_000;

export const store: Machine<undefined, StoreState, StoreMessage> = {
  start: () => ({ arrivals: new Map() }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest") throw new Error(`a store cannot handle a ${message.kind} message`);
    out.send(from, replyTo(state, message), message.connection);
  },

  timeout() {},
};

/** Returns the reply to a request, and counts the request if it is part of a join. */
export function replyTo(
  state: StoreState,
  { exchange, connection, replyBytes, request, arrivalOf }: Extract<StoreMessage, { kind: "storeRequest" }>,
): Extract<StoreMessage, { kind: "storeReply" }> {
  const last = request !== undefined && arrivalOf !== undefined && isLastArrival(state, request, arrivalOf);
  return { kind: "storeReply", exchange, connection, replyBytes, last };
}

/** Counts one arrival for a client request. Returns true if it is the last of `arrivalOf`. */
function isLastArrival({ arrivals }: StoreState, request: number, arrivalOf: number): boolean {
  const count = (arrivals.get(request) ?? 0) + 1;
  if (count >= arrivalOf) {
    arrivals.delete(request);
    return true;
  }
  arrivals.set(request, count);
  if (arrivals.size > COUNTED_REQUESTS_MAX) {
    for (const oldest of arrivals.keys()) {
      arrivals.delete(oldest);
      break;
    }
  }
  return false;
}
