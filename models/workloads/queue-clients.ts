/**
 * Pulsar and SQS producers and consumers, for the paper's comparison with BokiQueue (log-consumers.ts). Each
 * is one function call that lasts as long as the workload. A producer starts a send every interval, and a
 * consumer receives one message at a time.
 *
 * They measure `push`, and `delivery` from the start of a push until the consumer has the message.
 */

import { type Nanos, SECOND } from "../../sim/units.ts";
import { choose, measured, now, sleep } from "../boki/client/log-api.ts";
import { again } from "../functions/functions.ts";
import { ask, type FunctionSteps } from "../functions/requests.ts";
import type { PulsarMessage, PulsarQuestions } from "../stores/pulsar.ts";
import { DELETES_MAX, type SqsMessage, type SqsQuestions } from "../stores/sqs.ts";

export function* sleepUntil(atNanos: Nanos): FunctionSteps<void> {
  const left = atNanos - (yield* now());
  if (left > 0) yield* sleep(left);
}

/**
 * Delays a producer's first message by a random part of the interval. Real producers start together, but
 * timer jitter spreads them over the interval within seconds. Simulated ones would stay synchronised.
 */
export function* sleepOutOfStep(intervalNanos: Nanos): FunctionSteps<void> {
  const nanos = Math.floor((intervalNanos * (yield* choose(PHASES))) / PHASES);
  if (nanos > 0) yield* sleep(nanos);
}
const PHASES = 2 ** 20;

/** Sends a message that holds its start time, measures the send, and waits until the next one is due. */
function* paced(
  intervalNanos: Nanos,
  send: (begunNanos: Nanos) => FunctionSteps<unknown>,
): FunctionSteps<void> {
  const begun = yield* now();
  yield* send(begun);
  yield* measured("push", begun);
  yield* sleepUntil(begun + intervalNanos);
}

// ---- Pulsar -----------------------------------------------------------------------------------------------

/**
 * Brokers are the application's stores `broker-1`, `broker-2` and so on. Partitions are assigned round-robin.
 */
const ownerOf = (partition: number, brokers: number): string => `broker-${1 + (partition % brokers)}`;

const TOPIC = "messages";
/** A consumer that serves several brokers polls each for this long. */
const TURN_NANOS: Nanos = SECOND / 100;

export interface PulsarProducer {
  readonly brokers: number;
  readonly partitions: number;
  readonly size: number;
  readonly interval: Nanos;
}

/** Each message has a unique key, so its partition is uniformly random. */
export function* produceToPulsar({
  brokers,
  partitions,
  size,
  interval,
}: PulsarProducer): FunctionSteps<unknown> {
  const partition = yield* choose(partitions);
  yield* paced(interval, (message) => {
    const question: PulsarQuestions["send"] = { topic: TOPIC, partition, message };
    return ask(ownerOf(partition, brokers), "send", question, { requestBytes: size });
  });
  return again(undefined);
}

export interface PulsarConsumer {
  readonly brokers: number;
  /** The consumer's index, from 0, among `consumers`. */
  readonly consumer: number;
  readonly consumers: number;
  readonly size: number;
}

interface PulsarKnown {
  /** The broker to poll next. */
  readonly broker: number;
  readonly acknowledges?: number;
}

/** The brokers are divided among the consumers, and each consumer polls only its own. */
export function* consumeFromPulsar(
  { brokers, consumer, consumers, size }: PulsarConsumer,
  known: unknown,
): FunctionSteps<unknown> {
  const { broker, acknowledges } = (known as PulsarKnown | undefined) ?? { broker: consumer % brokers };
  const others = broker + consumers < brokers ? broker + consumers : consumer % brokers;
  const waitNanos = others === broker ? SECOND : TURN_NANOS;
  const question: PulsarQuestions["receive"] = {
    topic: TOPIC,
    waitNanos,
    ...(acknowledges === undefined ? {} : { acknowledges }),
  };
  const received = (yield* ask(ownerOf(broker, brokers), "receive", question, { replyBytes: size })) as
    | PulsarMessage
    | undefined;
  if (received === undefined) return again({ broker: others });
  yield* measured("delivery", received.message as Nanos);
  // The acknowledgement is piggybacked on the next request, which goes to the same broker.
  return again({ broker, acknowledges: received.id });
}

// ---- SQS --------------------------------------------------------------------------------------------------

const VISIBILITY_NANOS: Nanos = 10 * SECOND;

export function* produceToSqs({
  size,
  interval,
}: {
  readonly size: number;
  readonly interval: Nanos;
}): FunctionSteps<unknown> {
  yield* paced(interval, (message) => {
    const question: SqsQuestions["send"] = { queue: TOPIC, message };
    return ask("sqs", "send", question, { requestBytes: size });
  });
  return again(undefined);
}

/** Receives one message per round, and deletes received messages in batches of ten. */
export function* consumeFromSqs({ size }: { readonly size: number }, known: unknown): FunctionSteps<unknown> {
  const receipts = (known as readonly number[] | undefined) ?? [];
  const question: SqsQuestions["receive"] = {
    queue: TOPIC,
    waitNanos: SECOND,
    visibilityNanos: VISIBILITY_NANOS,
  };
  const received = (yield* ask("sqs", "receive", question, { replyBytes: size })) as SqsMessage | undefined;
  if (received === undefined) return again(receipts);
  yield* measured("delivery", received.message as Nanos);
  const done = [...receipts, received.receipt];
  if (done.length < DELETES_MAX) return again(done);
  yield* ask("sqs", "delete", { queue: TOPIC, receipts: done } satisfies SqsQuestions["delete"]);
  return again([]);
}
