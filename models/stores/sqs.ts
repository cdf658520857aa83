/**
 * SQS as its clients see it: standard queues, which deliver every message at least once, in no order that could be relied on.
 *
 * It is a service, not a machine that fills: each request takes a time of its own, whatever others do. A message that is received is hidden until it is
 * deleted. If that does not happen in time, it is there for everybody again: so nothing is lost with a consumer, and who is slow may see a message that
 * another one has had.
 *
 * A queue's messages lie on several servers. A receive that does not wait asks some of them, and may come back with nothing although there are messages;
 * one that waits (long polling) asks all, and comes back with the first message that arrives.
 *
 * Clients speak HTTPS, and their library keeps two idle connections a process, as that of Go does by default. Many that send at once so have to connect
 * again and again.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { emptyFifo, type Fifo, keepOnly, push, take } from "../applications/fifo.ts";
import type { ApplicationMessage } from "../applications/messages.ts";
import { TIMINGS } from "./timings.ts";

/** What is asked of a queue, by its name; there is no need to make one. */
export interface SqsQuestions {
  /** Any plain data. Answer: undefined. */
  readonly send: { readonly queue: string; readonly message: unknown };
  /** Answer: a message (`SqsMessage`), or undefined. */
  readonly receive: {
    readonly queue: string;
    /** How long it waits for a message; default: not at all. */
    readonly waitNanos?: Nanos;
    /** How long the message is hidden from others; default: 30 s. */
    readonly visibilityNanos?: Nanos;
  };
  /** Up to ten at a time. Answer: how many were still there. */
  readonly delete: { readonly queue: string; readonly receipts: readonly number[] };
}

export interface SqsMessage {
  readonly message: unknown;
  /** What it is deleted by: each time that a message is received it has another one. */
  readonly receipt: number;
  /** How often it has been received, this time included. */
  readonly received: number;
}

/** Deletes of one request, at most. */
export const DELETES_MAX = 10;

const IDLE_CONNECTIONS = 2;

const SERVERS = 8;
/** Of them a receive asks so many if it does not wait. */
const SERVERS_ASKED = 4;
const VISIBILITY_NANOS = 30 * SECOND;

type Asked = Extract<ApplicationMessage, { kind: "storeRequest" }>;

interface Stored {
  readonly message: unknown;
  received: number;
}

interface Queue {
  /** What can be received, by server. */
  readonly servers: readonly Fifo<Stored>[];
  /** Receives that wait, by their numbers. */
  readonly receivers: Fifo<number>;
}

interface Request {
  readonly from: Address;
  readonly asked: Asked;
  /** `answered`: its answer is on its way to the client. */
  phase: "begun" | "waiting" | "answered";
  answer: unknown;
}

export interface SqsState {
  readonly queues: Map<string, Queue>;
  readonly requests: Map<number, Request>;
  /** Messages that are hidden, by their receipts. */
  readonly hidden: Map<number, { readonly queue: string; readonly stored: Stored }>;
  /** Connections that each client's library keeps and does not use. */
  readonly idle: Map<Address, number>;
  /** Of requests and receipts, which timers are named by. */
  next: number;
}
type SqsEffects = Effects<ApplicationMessage, number>;

export const sqs: Machine<undefined, SqsState, ApplicationMessage, number> = {
  start: () => ({ queues: new Map(), requests: new Map(), hidden: new Map(), idle: new Map(), next: 0 }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest") throw new Error(`SQS does not take ${message.kind}`);
    const number = state.next++;
    state.requests.set(number, { from, asked: message, phase: "begun", answer: undefined });
    const idle = state.idle.get(from) ?? 0;
    state.idle.set(from, Math.max(0, idle - 1));
    const connectNanos = idle > 0 ? 0 : out.sample(TIMINGS.sqsConnect);
    out.setTimer(number, Math.round(connectNanos + out.sample(TIMINGS.sqsRequest)));
  },

  timeout(state, number, out) {
    const hidden = state.hidden.get(number);
    if (hidden !== undefined) {
      state.hidden.delete(number);
      out.count("sqs.visibleAgain");
      store(state, hidden.queue, hidden.stored, out);
      return;
    }
    const request = state.requests.get(number)!;
    if (request.phase === "begun") takeEffect(state, number, request, out);
    else if (request.phase === "waiting") giveUp(state, number, request, out);
    else end(state, number, request, out);
  },
};

function takeEffect(state: SqsState, number: number, request: Request, out: SqsEffects): void {
  const { command, question } = request.asked;
  // A list of steps asks for nothing in particular.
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
      const stored = find(queueOf(state, name), waitNanos > 0 ? SERVERS : SERVERS_ASKED, out);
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
      const known = receipts.slice(0, DELETES_MAX).filter((receipt) => state.hidden.delete(receipt));
      for (const receipt of known) out.cancelTimer(receipt);
      answer(number, request, known.length, out);
      return;
    }
  }
}

function queueOf({ queues }: SqsState, name: string): Queue {
  if (!queues.has(name)) {
    const servers = Array.from({ length: SERVERS }, () => emptyFifo<Stored>());
    queues.set(name, { servers, receivers: emptyFifo() });
  }
  return queues.get(name)!;
}

/** Gives a message to whoever has waited longest, or to a server. */
function store(state: SqsState, name: string, stored: Stored, out: SqsEffects): void {
  const { servers, receivers } = queueOf(state, name);
  const receiver = take(receivers);
  if (receiver === undefined) push(servers[out.choose(SERVERS)]!, stored);
  else {
    out.cancelTimer(receiver);
    deliver(state, receiver, stored, out, out.sample(TIMINGS.sqsHandOver));
  }
}

/** The oldest message of the first of so many servers that has any. */
function find({ servers }: Queue, asked: number, out: SqsEffects): Stored | undefined {
  const first = out.choose(SERVERS);
  for (let i = 0; i < asked; i++) {
    const stored = take(servers[(first + i) % SERVERS]!);
    if (stored !== undefined) return stored;
  }
  return undefined;
}

function deliver(
  state: SqsState,
  number: number,
  { message, received }: Stored,
  out: SqsEffects,
  laterNanos: Nanos = 0,
): void {
  const request = state.requests.get(number)!;
  const { queue, visibilityNanos = VISIBILITY_NANOS } = request.asked.question as SqsQuestions["receive"];
  const receipt = state.next++;
  const stored: Stored = { message, received: received + 1 };
  state.hidden.set(receipt, { queue, stored });
  out.setTimer(receipt, visibilityNanos);
  answer(number, request, { ...stored, receipt } satisfies SqsMessage, out, laterNanos);
}

/** A receive has waited for long enough. */
function giveUp(state: SqsState, number: number, request: Request, out: SqsEffects): void {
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
  out.setTimer(number, Math.round(laterNanos + out.sample(TIMINGS.sqsResponse)));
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
