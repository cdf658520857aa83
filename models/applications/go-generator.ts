/**
 * A load generator in Go, as the published runs of Retwis had it: clients in a closed loop, which ask much less often than their answers take, and
 * now and then measure themselves (docs/models/applications.md, "Clients").
 *
 * *Acknowledgements.* A gateway that writes the header and the body of an answer one after the other, over a connection with Nagle's algorithm, sends the body
 * only when the header is acknowledged. Linux acknowledges at once until it takes a connection for a conversation; then it waits 40 ms for something to
 * send along, and starts over. It counts an exchange towards that if the answer came in a later tick of its clock than the request had left, and three
 * make a conversation (Linux 5.1 to 5.18). So how often a client is held up hangs on how long its answers take. Latencies end with the header.
 *
 * *Garbage.* What requests leave behind is collected every few hundred of them, and clients get hardly on meanwhile. What arrives then is measured late.
 * Most of a collection runs beside the clients, so it holds them up some time after the request that began it. At that very request it would gather
 * those who are close together ever more, until all move in step.
 */

import { MICROSECOND, MILLISECOND, type Nanos } from "../../sim/units.ts";
import { fitted } from "../system/provenance.ts";
import { count, defaultsOf, times } from "../system/settings.ts";

/** What the client's kernel knows of a connection. */
export interface Conversation {
  sentTick: number;
  receivedTick: number;
  exchanges: number;
}

const TICK: Nanos = 4 * MILLISECOND;
/** 40 ms, and what is left of the tick that they end in: 40 to 44 ms, as the published runs show. */
const DELAY_TICKS = 11;
const EXCHANGES = 3;
/** From an acknowledgement to the body that waited for it. */
const ROUND_TRIP: Nanos = 120 * MICROSECOND;

/** After about so long a client is held up again. Clients begin spread over this, as they are after a while. */
export const HELD_UP_EVERY: Nanos = 52 * MILLISECOND;

export const newConversation = (): Conversation => ({ sentTick: 0, receivedTick: 0, exchanges: 0 });

export function noteRequest(conversation: Conversation, now: Nanos): void {
  if (conversation.sentTick < conversation.receivedTick) conversation.exchanges++;
  conversation.sentTick = Math.floor(now / TICK);
}

/** How long after the header, which is here now, the body comes. */
export function bodyDelay(conversation: Conversation, now: Nanos): Nanos {
  let acknowledged = now;
  if (conversation.exchanges >= EXCHANGES) {
    acknowledged = (Math.floor(now / TICK) + DELAY_TICKS) * TICK;
    conversation.exchanges = 0;
  }
  const at = acknowledged + ROUND_TRIP;
  conversation.receivedTick = Math.floor(at / TICK);
  return at - now;
}

export const GENERATOR_CONSTANTS = {
  requestsPerCollection: count(
    400,
    "Load generator in Go: requests between two garbage collections.",
    fitted("The tails of Retwis. A `net/http` client was measured at 500 to 720."),
  ),
  collectionPerClient: times(
    { kind: "lognormal", median: 35 * MICROSECOND, sigma: 0.3 },
    "Load generator in Go: the pause of a collection, for each client.",
    fitted("The tails of Retwis."),
  ),
};

export const { requestsPerCollection: REQUESTS_PER_COLLECTION, collectionPerClient: COLLECTION_PER_CLIENT } =
  defaultsOf(GENERATOR_CONSTANTS);
