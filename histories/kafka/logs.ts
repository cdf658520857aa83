/**
 * Reconstructs each key's log from the observations of all clients. Offsets may have gaps, so each message
 * also gets a dense position (0, 1, 2, ...) in offset order.
 */

import { canonical } from "../canonical.ts";
import type { Operation } from "../history.ts";
import { type Step, stepsOf } from "./operations.ts";

export interface Message {
  readonly key: string;
  readonly value: unknown;
  /** The operation that sent the message, if any. */
  sender: Operation | undefined;
  /** The first successful operation that polled the message. */
  poller: Operation | undefined;
  /** All offsets at which it was seen. */
  readonly offsets: number[];
  /** The positions of its lowest and highest offsets, or -1 if unknown. */
  firstPlace: number;
  place: number;
}

/** A message that an operation sent or polled, and the offset that the system reported. */
export interface Sighting {
  readonly message: Message;
  readonly offset: number | undefined;
}

export interface Exchange {
  readonly operation: Operation;
  readonly sends: readonly Sighting[];
  readonly polls: readonly Sighting[];
}

export class Log {
  readonly key: string;
  readonly messages = new Map<unknown, Message>();
  /** The messages seen at each position. More than one is an anomaly. */
  byPosition: (readonly Message[])[] = [];
  private readonly offsets = new Map<number, Message[]>();

  constructor(key: string) {
    this.key = key;
  }

  message(value: unknown): Message {
    const identity = typeof value === "object" && value !== null ? canonical(value) : value;
    let message = this.messages.get(identity);
    if (message === undefined) {
      const unseen = { sender: undefined, poller: undefined, offsets: [], firstPlace: -1, place: -1 };
      message = { key: this.key, value, ...unseen };
      this.messages.set(identity, message);
    }
    return message;
  }

  see({ message, offset }: Sighting): void {
    if (offset === undefined) return;
    const there = this.offsets.get(offset);
    if (there === undefined) this.offsets.set(offset, [message]);
    else if (there.includes(message)) return;
    else there.push(message);
    message.offsets.push(offset);
  }

  /** Assigns the positions. Call it after all calls of `see`. */
  complete(): void {
    const offsets = [...this.offsets.keys()].sort((a, b) => a - b);
    this.byPosition = offsets.map((offset) => this.offsets.get(offset)!);
    this.byPosition.forEach((there, place) => {
      for (const message of there) {
        if (message.firstPlace === -1) message.firstPlace = place;
        message.place = place;
      }
    });
  }
}

export type Logs = ReadonlyMap<string, Log>;

/**
 * Builds the logs from all polls, including those of failed operations, and from the sends known to have
 * committed.
 */
export function readLogs(operations: readonly Operation[]): { logs: Logs; exchanges: readonly Exchange[] } {
  const logs = new Map<string, Log>();
  const sightingOf = ({ key, value, offset }: Step): Sighting => {
    let log = logs.get(key);
    if (log === undefined) logs.set(key, (log = new Log(key)));
    return { message: log.message(value), offset };
  };
  const exchanges = operations.map((operation): Exchange => {
    const { sends, polls } = stepsOf(operation);
    const exchange = { operation, sends: sends.map(sightingOf), polls: polls.map(sightingOf) };
    for (const { message } of exchange.sends) message.sender = operation;
    for (const sighting of exchange.polls) {
      logs.get(sighting.message.key)!.see(sighting);
      if (operation.outcome === "ok") sighting.message.poller ??= operation;
    }
    return exchange;
  });
  for (const exchange of exchanges) {
    if (!isCertain(exchange)) continue;
    for (const sighting of exchange.sends) logs.get(sighting.message.key)!.see(sighting);
  }
  for (const log of logs.values()) log.complete();
  return { logs, exchanges };
}

/**
 * Whether an operation's sends committed: it succeeded, or its outcome is unknown and one of its messages was
 * polled.
 */
export function isCertain({ operation, sends }: Exchange): boolean {
  if (operation.outcome !== "unknown") return operation.outcome === "ok";
  return sends.some(({ message }) => message.poller !== undefined);
}
