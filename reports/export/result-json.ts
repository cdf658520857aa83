import type { ScenarioResult } from "../../experiments/result/result.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";

/**
 * Serialises `result.json` or `sweep.json` lazily, in chunks. The text for a large deployment or half a
 * million runs exceeds the maximum string length, and would take more memory than the runs themselves.
 */
export const resultJson = (result: ScenarioResult | SweepResult): Iterable<string> => ({
  *[Symbol.iterator]() {
    let part = "";
    for (const piece of jsonPieces(result, "\n")) {
      part += piece;
      if (part.length < PART_LENGTH) continue;
      yield part;
      part = "";
    }
    yield `${part}\n`;
  },
});

/** The chunk size. Each chunk is written separately. */
const PART_LENGTH = 1_048_576;
const INDENT = "  ";

/**
 * Like an indented `JSON.stringify`, but keeps each array of numbers on one line. With one line per number,
 * those arrays would make up most of the file.
 */
export function* jsonPieces(value: unknown, margin: string): Generator<string> {
  if (isShort(value)) {
    yield shortText(value);
    return;
  }
  const isList = Array.isArray(value);
  const entries: (readonly [string | number, unknown])[] = isList
    ? [...value.entries()]
    : Object.entries(value).filter(([, each]) => each !== undefined);
  const inner = margin + INDENT;
  let text = isList ? "[" : "{";
  for (const [i, [key, each]] of entries.entries()) {
    text += `${i === 0 ? "" : ","}${inner}${isList ? "" : `${JSON.stringify(key)}: `}`;
    if (isShort(each)) text += shortText(each);
    else {
      yield text;
      yield* jsonPieces(each, inner);
      text = "";
    }
  }
  yield `${text}${margin}${isList ? "]" : "}"}`;
}

const shortText = (value: unknown): string => JSON.stringify(value) ?? "null";

/** Whether the value is written on one line. */
function isShort(value: unknown): value is string | number | boolean | null | undefined | readonly number[] {
  if (typeof value !== "object" || value === null) return true;
  if (Array.isArray(value)) return value.every((each) => typeof each === "number" || each === null);
  return Object.keys(value).length === 0;
}
