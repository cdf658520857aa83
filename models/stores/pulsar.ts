/**
 * A Pulsar broker. It owns topic partitions, and delivers each message to one consumer of a shared
 * subscription.
 *
 * A message becomes readable, in partition order, when every bookie has it on disk (`ackQuorum` is the number
 * of bookies, as in the Boki paper's comparison). The model has no broker failover, so a broker's partitions
 * are unavailable while it is down.
 *
 * The broker polls for new messages. After reading to the end of a partition, it waits 10 ms before it checks
 * again (`managedLedgerNewEntriesCheckDelayInMillis`). If that check finds nothing, the next message is read
 * as soon as it is durable. Under load, this wait is most of a message's latency.
 *
 * A consumer has a receiver queue of size 1, so it requests each message and acknowledges the previous one in
 * the same request. If its process exits, its unacknowledged messages are redelivered, so delivery is at
 * least once.
 */

import type { Address, Effects, Machine, Tagged } from "../../sim/machine.ts";
import { emptyFifo, type Fifo, fifoLength, push, putBack, take } from "../../sim/structures/fifo.ts";
import type { Nanos } from "../../sim/units.ts";
import { RECONNECT_NANOS, type StoreMessage } from "./messages.ts";
import { TIMINGS } from "./timings.ts";

/** The arguments of each command, which is sent to the broker that owns the partition. */
export interface PulsarQuestions {
  /** Publishes any plain data. Returns undefined once all replicas are durable. */
  readonly send: { readonly topic: string; readonly partition: number; readonly message: unknown };
  /**
   * Returns the next `PulsarMessage` from any of this broker's partitions of the topic, or undefined after
   * `waitNanos`.
   */
  readonly receive: {
    readonly topic: string;
    readonly waitNanos: Nanos;
    /** The ID of a previously received message to acknowledge. */
    readonly acknowledges?: number;
  };
}

export interface PulsarMessage {
  readonly message: unknown;
  readonly partition: number;
  /** The ID with which the consumer acknowledges the message. */
  readonly id: number;
}

export interface BrokerConfig {
  readonly bookies: readonly Address[];
}

type StoreRequestMessage = Extract<StoreMessage, { kind: "storeRequest" }>;

interface Entry {
  readonly topic: string;
  readonly partition: number;
  readonly message: unknown;
  /** The producer and its request. */
  readonly from: Address;
  readonly asked: StoreRequestMessage;
  /** The bookies that have not acknowledged the entry. */
  missing: Address[];
}

interface Partition {
  /** The IDs of the entries that are not yet durable on all bookies, or that follow such an entry. */
  readonly written: Fifo<number>;
  /** The messages that are durable but that the broker has not read. */
  readonly unread: Fifo<PulsarMessage>;
  /** Whether the broker has read to the end and is waiting for the `check` timer. */
  awaitingCheck: boolean;
}

interface Receiver {
  readonly from: Address;
  readonly asked: StoreRequestMessage;
}

interface Topic {
  readonly partitions: Map<number, Partition>;
  /** The messages that have been read and wait for a consumer. */
  readonly ready: Fifo<PulsarMessage>;
  /** The waiting receive requests, by ID. */
  readonly receivers: Map<number, Receiver>;
}

export interface BrokerState {
  readonly config: BrokerConfig;
  readonly topics: Map<string, Topic>;
  /** The entries that have not been acknowledged to their producers, by ID. */
  readonly entries: Map<number, Entry>;
  /** The delivered messages that have not been acknowledged, by ID. */
  readonly unacknowledged: Map<
    number,
    { readonly topic: string; readonly consumer: Address; readonly message: PulsarMessage }
  >;
  /** The consumers that the broker watches for disconnection. */
  readonly watched: Set<Address>;
  next: number;
}

/** `receive` times out a receive request, `check` polls a partition, and `bookie` reconnects to a bookie. */
export type BrokerTimer = `receive ${number} ${string}` | `check ${number} ${string}` | `bookie ${Address}`;
type BrokerEffects = Effects<StoreMessage, BrokerTimer>;

export const pulsar: Machine<BrokerConfig, BrokerState, StoreMessage, BrokerTimer> = {
  start(config, out) {
    for (const bookie of config.bookies) out.watch(bookie);
    return {
      config,
      topics: new Map(),
      entries: new Map(),
      unacknowledged: new Map(),
      watched: new Set(),
      // Numbering from the boot time keeps messages to an earlier incarnation from matching.
      next: out.now,
    };
  },

  receive(state, from, message, out) {
    switch (message.kind) {
      case "storeRequest":
        if (message.question === undefined) reply(from, message, undefined, out);
        else if (message.command === "send") write(state, from, message, out);
        else receive(state, from, message, out);
        return;
      case "storeReply":
        takeBookieAck(state, from, message.exchange, out);
        return;
      case "closed":
        if (state.config.bookies.includes(from)) out.setTimer(`bookie ${from}`, RECONNECT_NANOS);
        else loseConsumer(state, from, out);
        return;
      default:
        throw new Error(`a Pulsar broker cannot handle a ${(message as Tagged).kind} message`);
    }
  },

  timeout(state, timer, out) {
    const [what, written, ...words] = timer.split(" ") as [string, string, ...string[]];
    const number = Number(written);
    if (what === "bookie") {
      resendToBookie(state, number, out);
      return;
    }
    const name = words.join(" ");
    const topic = topicOf(state, name);
    if (what === "check") {
      const partition = partitionOf(topic, number);
      partition.awaitingCheck = false;
      if (fifoLength(partition.unread) > 0) read(state, name, number, out);
      return;
    }
    const receiver = topic.receivers.get(number)!;
    topic.receivers.delete(number);
    reply(receiver.from, receiver.asked, undefined, out);
  },
};

function topicOf({ topics }: BrokerState, name: string): Topic {
  if (!topics.has(name))
    topics.set(name, { partitions: new Map(), ready: emptyFifo(), receivers: new Map() });
  return topics.get(name)!;
}

function partitionOf({ partitions }: Topic, number: number): Partition {
  if (!partitions.has(number))
    partitions.set(number, { written: emptyFifo(), unread: emptyFifo(), awaitingCheck: false });
  return partitions.get(number)!;
}

// ---- Producers --------------------------------------------------------------------------------------------

/** Sends an entry to all bookies. */
function write(state: BrokerState, from: Address, asked: StoreRequestMessage, out: BrokerEffects): void {
  const { topic, partition, message } = asked.question as PulsarQuestions["send"];
  const number = state.next++;
  const { bookies } = state.config;
  state.entries.set(number, { topic, partition, message, from, asked, missing: [...bookies] });
  push(partitionOf(topicOf(state, topic), partition).written, number);
  for (const bookie of bookies) add(number, asked, bookie, out);
}

function add(
  exchange: number,
  { requestBytes }: StoreRequestMessage,
  bookie: Address,
  out: BrokerEffects,
): void {
  const common = { kind: "storeRequest", exchange, connection: 0, command: "add", units: 1 } as const;
  out.send(bookie, { ...common, requestBytes, replyBytes: 32 }, 0);
}

/**
 * Handles a bookie's acknowledgement. Entries in the fully replicated prefix of the partition become
 * readable, and their producers get a reply.
 */
function takeBookieAck(state: BrokerState, from: Address, number: number, out: BrokerEffects): void {
  const entry = state.entries.get(number);
  if (entry === undefined) return;
  entry.missing = entry.missing.filter((bookie) => bookie !== from);
  const { topic, partition: at } = entry;
  const partition = partitionOf(topicOf(state, topic), at);
  const { written, unread } = partition;
  while (fifoLength(written) > 0) {
    const first = written.items[written.head]!;
    const { missing, message, from: producer, asked } = state.entries.get(first)!;
    if (missing.length > 0) break;
    take(written);
    state.entries.delete(first);
    push(unread, { message, partition: at, id: first });
    reply(producer, asked, undefined, out);
  }
  if (!partition.awaitingCheck && fifoLength(unread) > 0) read(state, topic, at, out);
}

/** Reconnects to a bookie, and resends the entries that it has not acknowledged. */
function resendToBookie(state: BrokerState, bookie: Address, out: BrokerEffects): void {
  out.watch(bookie);
  for (const [number, { missing, asked }] of state.entries)
    if (missing.includes(bookie)) add(number, asked, bookie, out);
}

// ---- Consumers --------------------------------------------------------------------------------------------

/** Reads a partition to its end, and schedules the next check. */
function read(state: BrokerState, name: string, at: number, out: BrokerEffects): void {
  const topic = topicOf(state, name);
  const partition = partitionOf(topic, at);
  for (let next = take(partition.unread); next !== undefined; next = take(partition.unread))
    push(topic.ready, next);
  partition.awaitingCheck = true;
  out.setTimer(`check ${at} ${name}`, TIMINGS.brokerCheck);
  deliver(state, name, topic, out);
}

/** Delivers ready messages to the waiting consumers, longest waiting first. */
function deliver(state: BrokerState, name: string, { ready, receivers }: Topic, out: BrokerEffects): void {
  for (const [number, { from, asked }] of receivers) {
    const message = take(ready);
    if (message === undefined) return;
    receivers.delete(number);
    out.cancelTimer(`receive ${number} ${name}`);
    state.unacknowledged.set(message.id, { topic: name, consumer: from, message });
    reply(from, asked, message, out);
  }
}

function receive(state: BrokerState, from: Address, asked: StoreRequestMessage, out: BrokerEffects): void {
  const { topic: name, waitNanos, acknowledges } = asked.question as PulsarQuestions["receive"];
  if (!state.watched.has(from)) {
    state.watched.add(from);
    out.watch(from);
  }
  if (acknowledges !== undefined) state.unacknowledged.delete(acknowledges);
  const topic = topicOf(state, name);
  const number = state.next++;
  topic.receivers.set(number, { from, asked });
  out.setTimer(`receive ${number} ${name}`, waitNanos);
  deliver(state, name, topic, out);
}

/** Returns a disconnected consumer's unacknowledged messages to the front of their topics. */
function loseConsumer(state: BrokerState, consumer: Address, out: BrokerEffects): void {
  state.watched.delete(consumer);
  for (const [name, topic] of state.topics) {
    for (const [number, { from }] of topic.receivers) {
      if (from !== consumer) continue;
      topic.receivers.delete(number);
      out.cancelTimer(`receive ${number} ${name}`);
    }
    const back: PulsarMessage[] = [];
    for (const [id, each] of state.unacknowledged) {
      if (each.consumer !== consumer || each.topic !== name) continue;
      state.unacknowledged.delete(id);
      back.push(each.message);
    }
    if (back.length === 0) continue;
    out.count("pulsar.redelivered", back.length);
    putBack(topic.ready, back);
    deliver(state, name, topic, out);
  }
}

function reply(to: Address, asked: StoreRequestMessage, value: unknown, out: BrokerEffects): void {
  const { exchange, connection, replyBytes } = asked;
  const common = { kind: "storeReply", exchange, connection, replyBytes, last: false } as const;
  out.send(to, value === undefined ? common : { ...common, value }, connection);
}
