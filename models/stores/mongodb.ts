/**
 * The primary of a MongoDB replica set. It executes all commands and replicates changes to the secondaries. A
 * write or commit is acknowledged, and becomes visible to other clients, once a majority of the servers has
 * it.
 *
 * The secondaries are the application's stores of kind `mongodbSecondary`. Without any, the primary alone is
 * the majority. There is no failover, so no request is served while the primary is down.
 *
 * A plain `store` step has no arguments and only takes time.
 */

import type { Address, Effects, Machine, Tagged } from "../../sim/machine.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { RECONNECT_NANOS, type StoreMessage } from "./messages.ts";
import {
  discardTransaction,
  executeCommand,
  type MongodbAnswer,
  type MongodbCommand,
  type MongodbData,
  noData,
} from "./mongodb-data.ts";
import { type StoreState, store } from "./store.ts";

export interface MongodbConfig {
  readonly secondaries: readonly Address[];
}

type StoreRequestMessage = Extract<StoreMessage, { kind: "storeRequest" }>;

interface Waiting {
  readonly from: Address;
  readonly request: StoreRequestMessage;
}

interface Answered extends Waiting {
  readonly answer: MongodbAnswer;
  /** The change that must reach a majority before the reply is sent. */
  readonly time: number;
}

export interface MongodbState extends StoreState {
  readonly config: MongodbConfig;
  readonly data: MongodbData;
  /** The latest change that each secondary has acknowledged. */
  readonly copied: Map<Address, number>;
  /** The writes that wait for a transaction's lock. */
  blocked: Waiting[];
  answered: Answered[];
}

/** A transaction's timeout, or the address of a secondary to reconnect to. */
type MongodbTimer = `transaction ${string}` | Address;
type MongodbEffects = Effects<StoreMessage, MongodbTimer>;

/** MongoDB's `transactionLifetimeLimitSeconds`. */
const TRANSACTION_NANOS: Nanos = 60 * SECOND;

export const mongodb: Machine<MongodbConfig, MongodbState, StoreMessage, MongodbTimer> = {
  start(config, out) {
    for (const secondary of config.secondaries) out.watch(secondary);
    return {
      arrivals: new Map(),
      config,
      data: noData(),
      copied: new Map(config.secondaries.map((secondary) => [secondary, 0])),
      blocked: [],
      answered: [],
    };
  },

  receive(state, from, message, out) {
    switch (message.kind) {
      case "storeRequest":
        if (message.question === undefined) store.receive(state, from, message, out);
        else command(state, { from, request: message }, out);
        return;
      case "storeReply":
        state.copied.set(from, Math.max(state.copied.get(from)!, message.exchange));
        replyIfReplicated(state, out);
        return;
      case "closed":
        if (state.copied.has(from)) out.setTimer(from, RECONNECT_NANOS);
        return;
      default:
        throw new Error(`MongoDB cannot handle a ${(message as Tagged).kind} message`);
    }
  },

  timeout(state, timer, out) {
    if (typeof timer === "number") {
      out.watch(timer);
      replicateTo(state, timer, 1, out);
      return;
    }
    discardTransaction(state.data, timer.slice(timer.indexOf(" ") + 1));
    unblock(state, out);
  },
};

function command(state: MongodbState, waiting: Waiting, out: MongodbEffects): void {
  const { data } = state;
  const { command, question } = waiting.request;
  const { transaction } = question as { readonly transaction?: string };
  const { time } = data;
  const begun = transaction === undefined ? 0 : (data.transactions.get(transaction)?.begun ?? 0);
  const wasOpen = transaction !== undefined && data.transactions.has(transaction);
  const answer = executeCommand(data, command as MongodbCommand, question, majorityCommitPoint(state));
  if (answer === undefined) {
    state.blocked.push(waiting);
    return;
  }
  const isOpen = transaction !== undefined && data.transactions.has(transaction);
  if (isOpen && !wasOpen) out.setTimer(`transaction ${transaction}`, TRANSACTION_NANOS);
  if (wasOpen && !isOpen) out.cancelTimer(`transaction ${transaction}`);
  if (data.time > time)
    for (const secondary of state.config.secondaries)
      replicateTo(state, secondary, waiting.request.units, out);
  // The commit of a read-only transaction waits until its snapshot has reached a majority.
  const read = command === "commit" ? begun : 0;
  state.answered.push({ ...waiting, answer, time: data.time > time ? data.time : read });
  replyIfReplicated(state, out);
  if (wasOpen && !isOpen) unblock(state, out);
}

/** Replicates all changes so far to a secondary. */
function replicateTo({ data }: MongodbState, secondary: Address, units: number, out: MongodbEffects): void {
  const common = { kind: "storeRequest", connection: 0, command: "copy", replyBytes: 64 } as const;
  out.send(secondary, { ...common, exchange: data.time, units, requestBytes: 200 * units }, 0);
}

/**
 * Returns the majority commit point: the latest change that a majority of the servers has, counting the
 * primary.
 */
function majorityCommitPoint({ data, copied }: MongodbState): number {
  const others = [...copied.values()].sort((a, b) => b - a);
  const needed = Math.floor((others.length + 1) / 2);
  return needed === 0 ? data.time : others[needed - 1]!;
}

function replyIfReplicated(state: MongodbState, out: MongodbEffects): void {
  const copied = majorityCommitPoint(state);
  const ready = state.answered.filter(({ time }) => time <= copied);
  if (ready.length === 0) return;
  state.answered = state.answered.filter(({ time }) => time > copied);
  for (const { from, request, answer: value } of ready) {
    const { exchange, connection, replyBytes } = request;
    out.send(from, { kind: "storeReply", exchange, connection, replyBytes, last: false, value }, connection);
  }
}

function unblock(state: MongodbState, out: MongodbEffects): void {
  const { blocked } = state;
  state.blocked = [];
  for (const each of blocked) command(state, each, out);
}
