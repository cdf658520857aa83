/** What clients of a log asked and were told: messages sent to keys, and polled from them at offsets. */

import { canonical } from "../canonical.ts";
import type { Operation } from "../history.ts";

/** A message that an operation sent or polled. */
export interface Step {
  /** Each key is a log of its own. */
  readonly key: string;
  readonly value: unknown;
  /** Where in the log it is; undefined: nobody said. */
  readonly offset: number | undefined;
}

export interface Steps {
  readonly sends: readonly Step[];
  readonly polls: readonly Step[];
}

const NOTHING: Steps = { sends: [], polls: [] };

/** Maps have texts for keys, whatever they were; so a key is its text everywhere. */
export const keyText = (key: unknown): string => (typeof key === "string" ? key : canonical(key));

/** What an operation sent and polled, in its order. What it was told says more than what it asked. */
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

/** `[["send", key, ...], ["poll", ...], ...]` */
export function isSteps(value: unknown): value is readonly (readonly unknown[])[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((step) => Array.isArray(step) && (step[0] === "send" || step[0] === "poll"))
  );
}

export const isPoll = ({ input, output }: Operation): boolean =>
  [output, input].find(isSteps)?.some(([kind]) => kind === "poll") ?? false;

/** A message is `[offset, value]`, or its value alone where nobody said the offset. */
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

/** Whether an operation says what the process polls from now on. */
export const isChange = ({ name }: Operation): boolean => name === "assign" || name === "subscribe";

/** The keys that a process goes on with where it was; the others begin anew. */
export function keptKeys({ input, fields }: Operation): readonly string[] {
  if (fields?.["seek-to-beginning?"] === true || !Array.isArray(input)) return [];
  return input.map(keyText);
}

/** Keys that came to the process or went from it while it polled. */
export function rebalancedKeys({ fields }: Operation): readonly string[] {
  const log = fields?.["rebalance-log"];
  if (!Array.isArray(log)) return [];
  return log.flatMap((each) => (Array.isArray(each?.keys) ? each.keys.map(keyText) : []));
}
