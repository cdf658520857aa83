import type { ScenarioResult } from "../../experiments/run/result.ts";
import type { SweepResult } from "../../experiments/sweep/sweep.ts";

/**
 * `result.json` and `sweep.json` as text, for people and programs. In parts, made when they are asked for: those of a large deployment, and of half a
 * million runs, are longer than a string can be, and would take more memory than the runs.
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

/** Each part is written for itself. */
const PART_LENGTH = 1_048_576;
const INDENT = "  ";

/** As `JSON.stringify` with an indent, except that a list of numbers has one line: with a line for each they would be most of the file. */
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

/** Whether it stands on one line. */
function isShort(value: unknown): value is string | number | boolean | null | undefined | readonly number[] {
  if (typeof value !== "object" || value === null) return true;
  if (Array.isArray(value)) return value.every((each) => typeof each === "number" || each === null);
  return Object.keys(value).length === 0;
}
