/**
 * Parses Porcupine's key-value logs, which have one EDN event per line with a string as `:key`. Strings are
 * not escaped, so each ends at the last quote of its field. A key that was never written reads as "".
 */

import { HistoryError } from "../problems.ts";
import { isMap } from "../sample.ts";
import { EdnReader } from "./edn.ts";
import type { Item } from "./items.ts";

const EVENT =
  /^\s*\{:process (\d+), :type :(\w+), :f :(get|put|append), :key "(.*)", :value (?:nil|"(.*)")\}\s*$/;

export const isPorcupineLog = (text: string): boolean => EVENT.test(text.trimStart().split("\n", 1)[0]!);

/** Parses one line. Returns undefined if it does not have Porcupine's layout. */
function eventIn(line: string): Item["fields"] | undefined {
  const event = EVENT.exec(line);
  if (event === null) return undefined;
  const [, process, type, f, key, value = null] = event;
  return { process: Number(process), type, f, key, value };
}

export function* parsePorcupineLog(text: string): Generator<Item> {
  let line = 0;
  for (const content of text.split("\n")) {
    line++;
    if (content.trim() === "") continue;
    const fields = eventIn(content);
    if (fields !== undefined) yield { fields, line };
    else yield* otherEvents(content, line);
  }
}

/** Any other line is plain EDN: a comment, a nemesis event, or an event with further fields. */
function* otherEvents(content: string, line: number): Generator<Item> {
  try {
    const reader = new EdnReader(content);
    while (reader.peek() >= 0) {
      const fields = reader.value();
      if (!isMap(fields)) reader.fail("has a value that is not an event");
      yield { fields: fields as Item["fields"], line };
    }
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    throw new HistoryError(error.problems.map((problem) => ({ ...problem, line })));
  }
}
