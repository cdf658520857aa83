/**
 * Producers and consumers that are calls of their own, each as long as the load lasts: of Pulsar and of SQS, as the published comparison with
 * BokiQueue has them (log-consumers.ts). A producer sends a message, and the next one an interval after it has begun with that. A consumer takes one after the other.
 *
 * What they measure is `push`, and `delivery`, from the beginning of a push until the message is with its consumer.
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
 * Before a producer's first message. Real ones begin together, but their sleeps end late by varying times, and within seconds each has a place of
 * its own in the interval. Simulated ones would stay in step.
 */
export function* sleepOutOfStep(intervalNanos: Nanos): FunctionSteps<void> {
  const nanos = Math.floor((intervalNanos * (yield* choose(PLACES))) / PLACES);
  if (nanos > 0) yield* sleep(nanos);
}
const PLACES = 2 ** 20;

/** Measures what sends a message, which is when it was begun, and waits until the next one is due. */
function* paced(
  intervalNanos: Nanos,
  send: (begunNanos: Nanos) => FunctionSteps<unknown>,
): FunctionSteps<void> {
  const begun = yield* now();
  yield* send(begun);
  yield* measured("push", begun);
  yield* sleepUntil(begun + intervalNanos);
}

// ---- Pulsar ----------------------------------------------------------------------------------------------------------

/** Brokers are stores of the application, `broker-1` and so on, which own partitions in turn. */
const ownerOf = (partition: number, brokers: number): string => `broker-${1 + (partition % brokers)}`;

const TOPIC = "messages";
/** Consumers that have several brokers to themselves ask each for so long. */
const TURN_NANOS: Nanos = SECOND / 100;

export interface PulsarProducer {
  readonly brokers: number;
  readonly partitions: number;
  readonly size: number;
  readonly interval: Nanos;
}

/** Each message has a key of its own, and goes wherever that leads. */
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
  /** Which consumer this is, from 0, and of how many. */
  readonly consumer: number;
  readonly consumers: number;
  readonly size: number;
}

interface PulsarKnown {
  /** The broker that it asks next. */
  readonly broker: number;
  readonly acknowledges?: number;
}

/** Consumers share the brokers, and each asks its own. */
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
  // Its acknowledgement goes with the next request, which is for the same broker.
  return again({ broker, acknowledges: received.id });
}

// ---- SQS -------------------------------------------------------------------------------------------------------------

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

/** Deletes what it has received, ten messages at a time. */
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
