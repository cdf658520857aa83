/**
 * Checks that each process moves through each log in order: its polls and its sends have increasing
 * positions, and its polls skip no message. Messages with an unknown position are ignored.
 */

import type { Operation } from "../history.ts";
import { word } from "../transactions/findings.ts";
import type { ErrorName, Errors } from "./errors.ts";
import type { Exchange, Logs, Message, Sighting } from "./logs.ts";
import { isChange, keptKeys, rebalancedKeys } from "./operations.ts";

/** The last message that a process polled or sent, by key. */
type Last = Map<string, { readonly message: Message; readonly operation: Operation }>;

export function checkOrder(logs: Logs, exchanges: readonly Exchange[], errors: Errors): void {
  const lastPolls = new Map<string | number, Last>();
  const lastSends = new Map<string | number, Last>();
  for (const { operation, sends, polls } of exchanges) {
    const { process, outcome } = operation;
    if (isChange(operation)) {
      if (outcome !== "failed")
        for (const last of [lastPolls, lastSends]) forget(last.get(process), operation);
      continue;
    }
    const polled = byKey(polls);
    const rebalanced = polled.size === 0 ? [] : rebalancedKeys(operation);
    for (const [key, messages] of polled) {
      if (!rebalanced.includes(key)) checkWithin(logs, operation, messages, POLLS, errors);
      const last = ofProcess(lastPolls, process);
      checkNext(logs, last, operation, messages, POLLS, errors);
      if (outcome === "ok") last.set(key, { message: messages.at(-1)!, operation });
    }
    for (const [key, messages] of byKey(sends)) {
      checkWithin(logs, operation, messages, SENDS, errors);
      if (outcome === "failed") continue;
      const last = ofProcess(lastSends, process);
      checkNext(logs, last, operation, messages, SENDS, errors);
      last.set(key, { message: messages.at(-1)!, operation });
    }
  }
}

interface Rules {
  readonly did: string;
  readonly skipWithin: ErrorName;
  readonly backWithin: ErrorName;
  /** Undefined for sends, because other processes may send between two operations of a process. */
  readonly skip: ErrorName | undefined;
  readonly back: ErrorName;
}

const POLLS: Rules = {
  did: "polled",
  skipWithin: "int-poll-skip",
  backWithin: "int-nonmonotonic-poll",
  skip: "poll-skip",
  back: "nonmonotonic-poll",
};

const SENDS: Rules = {
  did: "sent",
  skipWithin: "int-send-skip",
  backWithin: "int-nonmonotonic-send",
  skip: undefined,
  back: "nonmonotonic-send",
};

function ofProcess(all: Map<string | number, Last>, process: string | number): Last {
  let last = all.get(process);
  if (last === undefined) all.set(process, (last = new Map()));
  return last;
}

function forget(last: Last | undefined, change: Operation): void {
  if (last === undefined) return;
  const kept = keptKeys(change);
  for (const key of last.keys()) if (!kept.includes(key)) last.delete(key);
}

function byKey(sightings: readonly Sighting[]): ReadonlyMap<string, readonly Message[]> {
  const found = new Map<string, Message[]>();
  for (const { message } of sightings) {
    const messages = found.get(message.key);
    if (messages === undefined) found.set(message.key, [message]);
    else messages.push(message);
  }
  return found;
}

function checkWithin(
  logs: Logs,
  operation: Operation,
  messages: readonly Message[],
  { did, skipWithin, backWithin }: Rules,
  errors: Errors,
): void {
  for (let at = 1; at < messages.length; at++) {
    checkStep(
      logs,
      [messages[at - 1]!, messages[at]!],
      [operation],
      `An operation ${did}`,
      [skipWithin, backWithin],
      errors,
    );
  }
}

function checkNext(
  logs: Logs,
  last: Last,
  operation: Operation,
  messages: readonly Message[],
  { did, skip, back }: Rules,
  errors: Errors,
): void {
  const before = last.get(messages[0]!.key);
  if (before === undefined) return;
  const who = `Process ${operation.process} ${did}`;
  checkStep(logs, [before.message, messages[0]!], [before.operation, operation], who, [skip, back], errors);
}

/** Reports an anomaly unless `to` directly follows `from` in the log. */
function checkStep(
  logs: Logs,
  [from, to]: readonly [Message, Message],
  operations: readonly Operation[],
  who: string,
  [skip, back]: readonly [skip: ErrorName | undefined, back: ErrorName],
  errors: Errors,
): void {
  if (from.place === -1 || to.place === -1) return;
  const step = to.place - from.place;
  const { key } = from;
  const values = [from.value, to.value];
  if (step > 1 && skip !== undefined) {
    errors.add(
      skip,
      () => {
        const between = logs
          .get(key)!
          .byPosition.slice(from.place + 1, to.place)
          .flat();
        return {
          message: `${who} ${word(from.value)} and then ${word(to.value)} in log ${key}, skipping ${shownMessages(between)}.`,
          operations,
          value: { key, values, skipped: between.map(({ value }) => value) },
        };
      },
      step,
    );
  } else if (step < 1) {
    errors.add(
      back,
      () => ({
        message:
          from === to
            ? `${who} ${word(from.value)} twice in a row in log ${key}.`
            : `${who} ${word(from.value)} and then ${word(to.value)} in log ${key}, although ${word(to.value)} ${step === 0 ? "is at the same offset" : "comes first"}.`,
        operations,
        value: { key, values },
      }),
      -step,
    );
  }
}

const SHOWN_MAX = 5;

function shownMessages(messages: readonly Message[]): string {
  const shown = messages.slice(0, SHOWN_MAX).map(({ value }) => word(value));
  const more = messages.length - shown.length;
  return `${shown.join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
