/** Checks the contents of the logs for lost, duplicated and aborted messages and for inconsistent offsets. */

import type { Operation } from "../history.ts";
import { word } from "../transactions/findings.ts";
import type { Errors } from "./errors.ts";
import { type Exchange, isCertain, type Log, type Logs, type Message } from "./logs.ts";

export function checkLogs(logs: Logs, exchanges: readonly Exchange[], errors: Errors): void {
  const lastPolled = new Map<string, Message | undefined>();
  for (const log of logs.values()) {
    lastPolled.set(log.key, lastPolledOf(log));
    for (const there of log.byPosition) if (there.length > 1) addInconsistent(there, exchanges, errors);
    for (const message of log.messages.values()) checkMessage(message, exchanges, errors);
  }
  for (const exchange of exchanges) {
    const { operation, sends, polls } = exchange;
    if (sends.length === 0) continue;
    const own = polls.find((poll) => sends.some(({ message }) => message === poll.message));
    if (own !== undefined) addOwn(operation, own.message, errors);
    if (!isCertain(exchange)) continue;
    for (const { message } of sends) {
      if (message.poller === undefined) checkMissing(message, operation, lastPolled.get(message.key), errors);
    }
  }
}

/** Returns, for each pair of a message and an offset, an operation that observed it. */
function witnesses(
  exchanges: readonly Exchange[],
  seen: readonly (readonly [message: Message, offset: number])[],
): Operation[] {
  return seen.flatMap(([message, offset]) => {
    const found = exchanges.find(({ sends, polls }) =>
      [...polls, ...sends].some((each) => each.message === message && each.offset === offset),
    );
    return found === undefined ? [] : [found.operation];
  });
}

function addInconsistent(there: readonly Message[], exchanges: readonly Exchange[], errors: Errors): void {
  errors.add(
    "inconsistent-offsets",
    () => {
      const [{ key, offsets }] = there as readonly [Message, ...Message[]];
      const offset = offsets.find((each) => there.every((message) => message.offsets.includes(each)))!;
      const values = there.map(({ value }) => value);
      return {
        message: `Offset ${offset} of log ${key} held ${values.map(word).join(" for one client and ")} for another.`,
        operations: witnesses(
          exchanges,
          there.map((message) => [message, offset]),
        ),
        value: { key, offset, values },
      };
    },
    there.length,
  );
}

function checkMessage(message: Message, exchanges: readonly Exchange[], errors: Errors): void {
  const { key, value, offsets, sender, poller } = message;
  if (offsets.length > 1) {
    errors.add(
      "duplicate",
      () => {
        const ascending = offsets.toSorted((a, b) => a - b);
        return {
          message: `${word(value)} was sent to log ${key} once, but appears at offsets ${ascending.join(" and ")}.`,
          operations: witnesses(
            exchanges,
            ascending.map((offset) => [message, offset]),
          ),
          value: { key, value, offsets: ascending },
        };
      },
      offsets.length,
    );
  }
  if (sender?.outcome === "failed" && poller !== undefined) {
    errors.add("G1a", () => ({
      message: `${word(value)} was polled from log ${key}, but the operation that sent it failed.`,
      operations: [sender, poller],
      value: { key, value },
    }));
  }
}

/**
 * Returns the polled message with the highest position. A duplicated message counts at its first position.
 */
function lastPolledOf({ messages }: Log): Message | undefined {
  let last: Message | undefined;
  for (const message of messages.values()) {
    if (message.poller !== undefined && message.firstPlace > (last?.firstPlace ?? -1)) last = message;
  }
  return last;
}

/** Reports a message that was sent but never polled. It is a lost write if a later message was polled. */
function checkMissing(
  { key, value, place }: Message,
  sender: Operation,
  last: Message | undefined,
  errors: Errors,
): void {
  if (last !== undefined && place !== -1 && place <= last.firstPlace) {
    errors.add(
      "lost-write",
      () => ({
        message: `${word(value)} was sent to log ${key} and never polled, although ${word(last.value)} was polled at ${place === last.firstPlace ? "the same" : "a later"} offset.`,
        operations: [sender, last.poller!],
        value: { key, value },
      }),
      last.firstPlace - place,
    );
  }
  if (sender.outcome !== "ok") return;
  errors.add("unseen", () => ({
    message: `${word(value)} was sent to log ${key}, but no client had polled it when the history ended.`,
    operations: [sender],
    value: { key, value },
  }));
}

function addOwn(operation: Operation, { key, value }: Message, errors: Errors): void {
  errors.add("precommitted-read", () => ({
    message: `An operation polled its own message ${word(value)} from log ${key}. A message must not be visible before its transaction commits.`,
    operations: [operation],
    value: { key, value },
  }));
}
