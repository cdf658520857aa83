/** Extracts the sends, polls and key assignments from the operations of a Kafka history. */

import { canonical } from "../canonical.ts";
import type { Operation } from "../history.ts";

/** A message that an operation sent or polled. */
export interface Step {
  /** Identifies the log (a topic partition). */
  readonly key: string;
  readonly value: unknown;
  /** Undefined if the system did not report an offset. */
  readonly offset: number | undefined;
}

export interface Steps {
  readonly sends: readonly Step[];
  readonly polls: readonly Step[];
}

const NOTHING: Steps = { sends: [], polls: [] };

/** Converts a key to a string, because the keys of a poll's result map are always parsed as strings. */
export const keyText = (key: unknown): string => (typeof key === "string" ? key : canonical(key));

/**
 * Returns an operation's sends and polls in order. Prefers the completion to the invocation, which lacks the
 * results.
 */
export function stepsOf({ input, output, told }: Operation): Steps {
  const value = [output, told, input].find(isSteps);
  if (value === undefined) return NOTHING;
  const sends: Step[] = [];
  const polls: Step[] = [];
  for (const [kind, ...rest] of value) {
    if (kind === "send") sends.push(stepOf(keyText(rest[0]), rest[1]));
    else if (typeof rest[0] === "object" && rest[0] !== null) {
      for (const [key, messages] of Object.entries(rest[0])) {
        if (!Array.isArray(messages)) continue;
        for (const message of messages) polls.push(stepOf(key, message));
      }
    }
  }
  return { sends, polls };
}

/** Whether the value has the form `[["send", key, ...], ["poll", ...], ...]`. */
export function isSteps(value: unknown): value is readonly (readonly unknown[])[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((step) => Array.isArray(step) && (step[0] === "send" || step[0] === "poll"))
  );
}

export const isPoll = ({ input, output }: Operation): boolean =>
  [output, input].find(isSteps)?.some(([kind]) => kind === "poll") ?? false;

/** A message is `[offset, value]`, or only the value if the offset is unknown. */
function stepOf(key: string, message: unknown): Step {
  if (
    Array.isArray(message) &&
    message.length === 2 &&
    (message[0] === null || Number.isInteger(message[0]))
  ) {
    return { key, value: message[1], offset: (message[0] as number | null) ?? undefined };
  }
  return { key, value: message, offset: undefined };
}

/** Whether the operation changes the set of keys that its process polls. */
export const isChange = ({ name }: Operation): boolean => name === "assign" || name === "subscribe";

/** Returns the keys for which the process keeps its position after an `assign` or `subscribe`. */
export function keptKeys({ input, fields }: Operation): readonly string[] {
  if (fields?.["seek-to-beginning?"] === true || !Array.isArray(input)) return [];
  return input.map(keyText);
}

/** Returns the keys that a rebalance assigned to the process or revoked from it during the operation. */
export function rebalancedKeys({ fields }: Operation): readonly string[] {
  const log = fields?.["rebalance-log"];
  if (!Array.isArray(log)) return [];
  return log.flatMap((each) => (Array.isArray(each?.keys) ? each.keys.map(keyText) : []));
}
