/**
 * Amazon SQS standard queues as their clients see them: at-least-once delivery, in no guaranteed order.
 *
 * The service never saturates: each request takes an independent random time. A received message is hidden
 * until it is deleted or its visibility timeout expires. A consumer's crash therefore loses nothing, but a
 * slow consumer's message may also be delivered to another consumer. The receipt of the latest delivery
 * deletes a message even after the timeout. An older receipt has no effect.
 *
 * A queue's messages are spread over several servers. Short polling samples only some of them, and may return
 * nothing from a non-empty queue. Long polling checks all of them, and then waits for the first message to
 * arrive.
 *
 * Clients use HTTPS and keep two idle connections per process, which is Go's default. A process with many
 * concurrent requests therefore keeps opening new connections.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import { emptyFifo, type Fifo, keepOnly, push, take } from "../../sim/structures/fifo.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { StoreMessage } from "./messages.ts";
import { TIMINGS } from "./timings.ts";

/** The arguments of each command. A queue is created when it is first named. */
export interface SqsQuestions {
  /** Sends any plain data. Returns undefined. */
  readonly send: { readonly queue: string; readonly message: unknown };
  /** Returns an `SqsMessage`, or undefined if none was found. */
  readonly receive: {
    readonly queue: string;
    /** How long to wait for a message (long polling). Default: 0. */
    readonly waitNanos?: Nanos;
    /** The visibility timeout, for which the message is hidden from other consumers. Default: 30 s. */
    readonly visibilityNanos?: Nanos;
  };
  /** Deletes up to 10 messages. Returns how many it deleted. Only a message's latest receipt deletes it. */
  readonly delete: { readonly queue: string; readonly receipts: readonly number[] };
}

export interface SqsMessage {
  readonly message: unknown;
  /** The handle for deleting the message. Each delivery has a new receipt. */
  readonly receipt: number;
  /** The number of deliveries, including this one. */
  readonly received: number;
}

/** The maximum number of messages that one request can delete. */
export const DELETES_MAX = 10;

const IDLE_CONNECTIONS = 2;

const SERVERS = 8;
/** The number of servers that a short poll samples. */
const SHORT_POLL_SERVERS = 4;
const VISIBILITY_NANOS = 30 * SECOND;

type StoreRequestMessage = Extract<StoreMessage, { kind: "storeRequest" }>;

interface Stored {
  readonly message: unknown;
  readonly received: number;
  /** The receipt of the latest delivery, if there was one. */
  readonly receipt?: number;
}

interface Queue {
  /** The visible messages on each server. */
  readonly servers: readonly Fifo<Stored>[];
  /** The IDs of the waiting long polls. */
  readonly receivers: Fifo<number>;
}

interface Request {
  readonly from: Address;
  readonly asked: StoreRequestMessage;
  /** In the phase `answered`, the response is on its way to the client. */
  phase: "begun" | "waiting" | "answered";
  answer: unknown;
}

export interface SqsState {
  readonly queues: Map<string, Queue>;
  readonly requests: Map<number, Request>;
  /** The hidden messages, by receipt. */
  readonly hidden: Map<number, { readonly queue: string; readonly stored: Stored }>;
  /**
   * The latest receipts of the messages that are visible again. Deleting such a message only removes its
   * receipt from this set, and `takeVisible` drops the message when it reaches the front of its server.
   */
  readonly visibleAgain: Set<number>;
  /** The number of idle connections in each client's HTTP library. */
  readonly idle: Map<Address, number>;
  /** The next request ID or receipt. Both also serve as timer names. */
  next: number;
}
type SqsEffects = Effects<StoreMessage, number>;

export const sqs: Machine<undefined, SqsState, StoreMessage, number> = {
  start: () => ({
    queues: new Map(),
    requests: new Map(),
    hidden: new Map(),
    visibleAgain: new Set(),
    idle: new Map(),
    next: 0,
  }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest") throw new Error(`SQS cannot handle a ${message.kind} message`);
    const number = state.next++;
    state.requests.set(number, { from, asked: message, phase: "begun", answer: undefined });
    const idle = state.idle.get(from) ?? 0;
    state.idle.set(from, Math.max(0, idle - 1));
    const connectNanos = idle > 0 ? 0 : out.sample(TIMINGS.sqsConnect);
    out.setTimer(number, Math.round(connectNanos + out.sample(TIMINGS.sqsRequest) * (out.slowdown ?? 1)));
  },

  timeout(state, number, out) {
    const hidden = state.hidden.get(number);
    if (hidden !== undefined) {
      state.hidden.delete(number);
      state.visibleAgain.add(number);
      out.count("sqs.visibleAgain");
      store(state, hidden.queue, hidden.stored, out);
      return;
    }
    const request = state.requests.get(number)!;
    if (request.phase === "begun") takeEffect(state, number, request, out);
    else if (request.phase === "waiting") timeOutReceive(state, number, request, out);
    else end(state, number, request, out);
  },
};

function takeEffect(state: SqsState, number: number, request: Request, out: SqsEffects): void {
  const { command, question } = request.asked;
  // A plain `store` step has no arguments and only takes time.
  if (question === undefined) {
    answer(number, request, undefined, out);
    return;
  }
  switch (command as keyof SqsQuestions) {
    case "send": {
      const { queue, message } = question as SqsQuestions["send"];
      store(state, queue, { message, received: 0 }, out);
      answer(number, request, undefined, out);
      return;
    }
    case "receive": {
      const { queue: name, waitNanos = 0 } = question as SqsQuestions["receive"];
      const stored = find(state, name, waitNanos > 0 ? SERVERS : SHORT_POLL_SERVERS, out);
      if (stored !== undefined) deliver(state, number, stored, out);
      else if (waitNanos === 0) answer(number, request, undefined, out);
      else {
        request.phase = "waiting";
        push(queueOf(state, name).receivers, number);
        out.setTimer(number, waitNanos);
      }
      return;
    }
    case "delete": {
      const { receipts } = question as SqsQuestions["delete"];
      const deleted = receipts.slice(0, DELETES_MAX).filter((receipt) => deleteMessage(state, receipt, out));
      answer(number, request, deleted.length, out);
      return;
    }
  }
}

/** Deletes the message whose latest receipt this is. Returns false if there is no such message. */
function deleteMessage({ hidden, visibleAgain }: SqsState, receipt: number, out: SqsEffects): boolean {
  if (!hidden.delete(receipt)) return visibleAgain.delete(receipt);
  out.cancelTimer(receipt);
  return true;
}

function queueOf({ queues }: SqsState, name: string): Queue {
  if (!queues.has(name)) {
    const servers = Array.from({ length: SERVERS }, () => emptyFifo<Stored>());
    queues.set(name, { servers, receivers: emptyFifo() });
  }
  return queues.get(name)!;
}

/** Delivers a message to the oldest waiting long poll, or else stores it on a random server. */
function store(state: SqsState, name: string, stored: Stored, out: SqsEffects): void {
  const { servers, receivers } = queueOf(state, name);
  const receiver = take(receivers);
  if (receiver === undefined) push(servers[out.choose(SERVERS)]!, stored);
  else {
    out.cancelTimer(receiver);
    deliver(state, receiver, stored, out, out.sample(TIMINGS.sqsHandOver));
  }
}

/** Samples `asked` servers from a random start, and takes the oldest message of the first non-empty one. */
function find(state: SqsState, name: string, asked: number, out: SqsEffects): Stored | undefined {
  const { servers } = queueOf(state, name);
  const first = out.choose(SERVERS);
  for (let i = 0; i < asked; i++) {
    const stored = takeVisible(state, servers[(first + i) % SERVERS]!);
    if (stored !== undefined) return stored;
  }
  return undefined;
}

/** Takes a server's oldest message that has not been deleted. */
function takeVisible({ visibleAgain }: SqsState, server: Fifo<Stored>): Stored | undefined {
  for (;;) {
    const stored = take(server);
    if (stored?.receipt === undefined || visibleAgain.has(stored.receipt)) return stored;
  }
}

function deliver(
  state: SqsState,
  number: number,
  { message, received, receipt: previous }: Stored,
  out: SqsEffects,
  laterNanos: Nanos = 0,
): void {
  const request = state.requests.get(number)!;
  const { queue, visibilityNanos = VISIBILITY_NANOS } = request.asked.question as SqsQuestions["receive"];
  const receipt = state.next++;
  if (previous !== undefined) state.visibleAgain.delete(previous);
  const stored: Stored = { message, received: received + 1, receipt };
  state.hidden.set(receipt, { queue, stored });
  out.setTimer(receipt, visibilityNanos);
  answer(number, request, { ...stored, receipt } satisfies SqsMessage, out, laterNanos);
}

/** Ends a long poll that has timed out. */
function timeOutReceive(state: SqsState, number: number, request: Request, out: SqsEffects): void {
  const { queue } = request.asked.question as SqsQuestions["receive"];
  keepOnly(queueOf(state, queue).receivers, (each) => each !== number);
  answer(number, request, undefined, out);
}

function answer(
  number: number,
  request: Request,
  value: unknown,
  out: SqsEffects,
  laterNanos: Nanos = 0,
): void {
  request.phase = "answered";
  request.answer = value;
  out.setTimer(number, Math.round(laterNanos + out.sample(TIMINGS.sqsResponse) * (out.slowdown ?? 1)));
}

function end(
  state: SqsState,
  number: number,
  { from, asked, answer: value }: Request,
  out: SqsEffects,
): void {
  state.requests.delete(number);
  state.idle.set(from, Math.min(IDLE_CONNECTIONS, state.idle.get(from)! + 1));
  const { exchange, connection, replyBytes } = asked;
  const common = { kind: "storeReply", exchange, connection, replyBytes, last: false } as const;
  out.send(from, value === undefined ? common : { ...common, value }, connection);
}
