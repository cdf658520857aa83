/**
 * The closed-loop Go load generator of the published Retwis runs (docs/models/applications.md). Two effects
 * make its clients send less often than their latencies suggest, and add to the latencies that they measure.
 *
 * Delayed ACKs. The gateway writes the header and the body of a response separately, so Nagle's algorithm
 * holds the body until the header is acknowledged. Linux acknowledges immediately until it classifies the
 * connection as interactive. It then delays one ACK by 40 ms and resets the classification. A connection
 * becomes interactive after three exchanges in which the response arrived in a later clock tick than the
 * request left (Linux 5.1 to 5.18). How often a client stalls therefore depends on its latency. The measured
 * latency ends when the header arrives, so it excludes the stall.
 *
 * Garbage collection. The generator keeps every result, so its heap grows throughout a run. We infer that its
 * collections are rare and long. During one, it reads one response at a time, and the others are measured late.
 */

import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { assumed, fitted } from "../../system/constants/provenance.ts";
import { count, defaultsOf, fraction, time } from "../../system/settings.ts";

/** The delayed-ACK state that the client's Linux kernel keeps for a connection. */
export interface DelayedAckState {
  sentTick: number;
  receivedTick: number;
  exchanges: number;
}

const TICK: Nanos = 4 * MILLISECOND;
/** 40 ms plus the rest of the current tick, which gives the 40 to 44 ms seen in the published runs. */
const DELAY_TICKS = 11;
const EXCHANGES = 3;
/** The time from sending an ACK to receiving the body that waited for it. */
const ROUND_TRIP: Nanos = 120 * MICROSECOND;

/**
 * The typical interval between two stalls of a client. Start times are spread over it, as in steady state.
 */
export const STALL_INTERVAL: Nanos = 52 * MILLISECOND;

export const newDelayedAckState = (): DelayedAckState => ({ sentTick: 0, receivedTick: 0, exchanges: 0 });

export function noteRequest(conversation: DelayedAckState, now: Nanos): void {
  if (conversation.sentTick < conversation.receivedTick) conversation.exchanges++;
  conversation.sentTick = Math.floor(now / TICK);
}

/** Returns the delay until the response body arrives, given that the header arrives at `now`. */
export function bodyDelay(conversation: DelayedAckState, now: Nanos): Nanos {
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
  collectionResponse: time(
    130 * MICROSECOND,
    "Load generator in Go: the time to read one response during a garbage collection.",
    fitted("`third-party-counters` and `published-retwis`."),
  ),
  collectionShare: fraction(
    0.08,
    "Load generator in Go: the fraction of all responses that it can read during its collections.",
    fitted("`third-party-counters` and `published-retwis`."),
  ),
  requestsPerCollection: count(
    16_000,
    "Load generator in Go: the requests between two collections.",
    assumed("Real collections are probably rarer and longer. This interval keeps runs short."),
  ),
};

const { collectionShare, collectionResponse, requestsPerCollection } = defaultsOf(GENERATOR_CONSTANTS);

export const COLLECTION_RESPONSE_NANOS: Nanos = collectionResponse;
export const COLLECTION_NANOS: Nanos =
  Math.round(collectionShare * requestsPerCollection) * collectionResponse;

/** Whether the generator begins a collection when it has generated this many requests. */
export const beginsCollection = (generated: number): boolean =>
  generated > 0 && generated % requestsPerCollection === 0;
