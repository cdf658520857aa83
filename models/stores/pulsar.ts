/**
 * A broker of Pulsar: owns partitions of topics, and gives each message to one of the consumers that share a subscription to them.
 *
 * A message is there when every bookie that keeps a copy has it on its disk (`ackQuorum` is the number of bookies, as in the published comparison with
 * Boki), and messages of a partition are there in their order. A broker keeps nothing that the bookies do not have, but this model has no other broker
 * take over a partition: while one is gone, its partitions are.
 *
 * Whoever reads at the end of a partition is told of new messages only every now and then: after it has found nothing more, the broker looks again no
 * sooner than 10 ms later (`managedLedgerNewEntriesCheckDelayInMillis`), and if it finds nothing then, with the next message. Most of what a message
 * takes under load is this wait.
 *
 * A consumer has room for one message (a receiver queue of 1), so it asks for each; what it has done with the one before it acknowledges with that. What
 * it has not acknowledged when its process ends is given to another one: a message is delivered at least once.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import type { Nanos } from "../../sim/units.ts";
import { emptyFifo, type Fifo, fifoLength, push, putBack, take } from "../applications/fifo.ts";
import { type ApplicationMessage, RECONNECT_NANOS } from "../applications/messages.ts";
import { TIMINGS } from "./timings.ts";

/** What is asked of the broker that owns a partition. */
export interface PulsarQuestions {
  /** Any plain data. Answer: undefined, once all copies are durable. */
  readonly send: { readonly topic: string; readonly partition: number; readonly message: unknown };
  /** The next message of any partition of the topic that this broker owns. Answer: a message (`PulsarMessage`), or undefined. */
  readonly receive: {
    readonly topic: string;
    readonly waitNanos: Nanos;
    /** Of a message that has been received before: it is done with. */
    readonly acknowledges?: number;
  };
}

export interface PulsarMessage {
  readonly message: unknown;
  readonly partition: number;
  /** What it is acknowledged by. */
  readonly id: number;
}

export interface BrokerConfig {
  readonly bookies: readonly Address[];
}

type Asked = Extract<ApplicationMessage, { kind: "storeRequest" }>;

interface Entry {
  readonly topic: string;
  readonly partition: number;
  readonly message: unknown;
  /** Its producer, and what that has asked. */
  readonly from: Address;
  readonly asked: Asked;
  /** Bookies that do not have it yet. */
  missing: Address[];
}

interface Partition {
  /** Numbers of entries that some bookie does not have yet, or that are behind such a one. */
  readonly written: Fifo<number>;
  /** Durable, and not read yet. */
  readonly unread: Fifo<PulsarMessage>;
  /** The broker has found nothing more, and does not look before a timer. */
  rests: boolean;
}

interface Receiver {
  readonly from: Address;
  readonly asked: Asked;
}

interface Topic {
  readonly partitions: Map<number, Partition>;
  /** Messages that were read, and that no consumer had room for. */
  readonly ready: Fifo<PulsarMessage>;
  /** Consumers that wait, by the numbers of their receives. */
  readonly receivers: Map<number, Receiver>;
}

export interface BrokerState {
  readonly config: BrokerConfig;
  readonly topics: Map<string, Topic>;
  /** Entries that are not durable everywhere, by their numbers. */
  readonly entries: Map<number, Entry>;
  /** Messages that consumers have and have not acknowledged, by their ids. */
  readonly unacknowledged: Map<
    number,
    { readonly topic: string; readonly consumer: Address; readonly message: PulsarMessage }
  >;
  /** Consumers whose end it would hear of. */
  readonly watched: Set<Address>;
  next: number;
}

/** A receive has waited long enough; a partition may be looked at again; a bookie may be back. */
export type BrokerTimer = `receive ${number} ${string}` | `check ${number} ${string}` | `bookie ${Address}`;
type BrokerEffects = Effects<ApplicationMessage, BrokerTimer>;

export const pulsar: Machine<BrokerConfig, BrokerState, ApplicationMessage, BrokerTimer> = {
  start(config, out) {
    for (const bookie of config.bookies) out.watch(bookie);
    return {
      config,
      topics: new Map(),
      entries: new Map(),
      unacknowledged: new Map(),
      watched: new Set(),
      // No two lives count from the same, so that what comes late belongs to nothing of this.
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
        takeCopy(state, from, message.exchange, out);
        return;
      case "closed":
        if (state.config.bookies.includes(from)) out.setTimer(`bookie ${from}`, RECONNECT_NANOS);
        else loseConsumer(state, from, out);
        return;
      default:
        throw new Error(`a broker does not take ${message.kind}`);
    }
  },

  timeout(state, timer, out) {
    const [what, written, ...words] = timer.split(" ") as [string, string, ...string[]];
    const number = Number(written);
    if (what === "bookie") {
      askAgain(state, number, out);
      return;
    }
    const name = words.join(" ");
    const topic = topicOf(state, name);
    if (what === "check") {
      const partition = partitionOf(topic, number);
      partition.rests = false;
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
    partitions.set(number, { written: emptyFifo(), unread: emptyFifo(), rests: false });
  return partitions.get(number)!;
}

// ---- Producers -------------------------------------------------------------------------------------------------------

/** Sends an entry to all bookies. */
function write(state: BrokerState, from: Address, asked: Asked, out: BrokerEffects): void {
  const { topic, partition, message } = asked.question as PulsarQuestions["send"];
  const number = state.next++;
  const { bookies } = state.config;
  state.entries.set(number, { topic, partition, message, from, asked, missing: [...bookies] });
  push(partitionOf(topicOf(state, topic), partition).written, number);
  for (const bookie of bookies) add(number, asked, bookie, out);
}

function add(exchange: number, { requestBytes }: Asked, bookie: Address, out: BrokerEffects): void {
  const common = { kind: "storeRequest", exchange, connection: 0, command: "add", units: 1 } as const;
  out.send(bookie, { ...common, requestBytes, replyBytes: 32 }, 0);
}

/** A bookie has an entry. What all have, and all that came before it, is there for consumers, and its producer is told. */
function takeCopy(state: BrokerState, from: Address, number: number, out: BrokerEffects): void {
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
  if (!partition.rests && fifoLength(unread) > 0) read(state, topic, at, out);
}

/** A bookie was gone, with what had not reached its disk. */
function askAgain(state: BrokerState, bookie: Address, out: BrokerEffects): void {
  out.watch(bookie);
  for (const [number, { missing, asked }] of state.entries)
    if (missing.includes(bookie)) add(number, asked, bookie, out);
}

// ---- Consumers -------------------------------------------------------------------------------------------------------

/** Reads all there is of a partition, and rests. */
function read(state: BrokerState, name: string, at: number, out: BrokerEffects): void {
  const topic = topicOf(state, name);
  const partition = partitionOf(topic, at);
  for (let next = take(partition.unread); next !== undefined; next = take(partition.unread))
    push(topic.ready, next);
  partition.rests = true;
  out.setTimer(`check ${at} ${name}`, TIMINGS.brokerCheck);
  deliver(state, name, topic, out);
}

/** Gives what was read to those who wait, who has waited longest first. */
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

function receive(state: BrokerState, from: Address, asked: Asked, out: BrokerEffects): void {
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

/** What a consumer had goes to others, before all that waits. */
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

function reply(to: Address, asked: Asked, value: unknown, out: BrokerEffects): void {
  const { exchange, connection, replyBytes } = asked;
  const common = { kind: "storeReply", exchange, connection, replyBytes, last: false } as const;
  out.send(to, value === undefined ? common : { ...common, value }, connection);
}
