/** Lists the fields of an array or a buffer without its elements. */

import { type InspectOptions, inspect, types } from "node:util";
import { type Member, memberOf } from "../shapes.ts";

/** `Reflect.ownKeys` creates a string for each element, which takes half a second for a megabyte. */
const LISTED_MAX = 100;

const ONE_LINE_PER_FIELD: InspectOptions = {
  maxArrayLength: 0,
  maxStringLength: 0,
  depth: 0,
  showHidden: true,
  compact: false,
  customInspect: false,
  colors: false,
};

/** Matches the lines `name: ...`, `'$name': ...` and `[hidden]: ...` in the output of `inspect`. */
const FIELD = /^ {2}(?:(?<key>\w+)|'(?<key>[\w$-]+)'|\[(?<key>[\w$-]+)\]): /;

/** Only `inspect` can skip a buffer's elements. Returns undefined if a key is a symbol or has unusual characters. */
function inspectedKeysOf(buffer: object): string[] | undefined {
  // The first two lines show the class and the number of elements, and the last one is a bracket.
  const lines = inspect(buffer, ONE_LINE_PER_FIELD).split("\n").slice(2, -1);
  const keys = lines.map((line) => FIELD.exec(line)?.groups?.key);
  if (!keys.every((key) => key !== undefined)) return undefined;
  return [...new Set(keys)].filter((key) => Object.hasOwn(buffer, key));
}

/** Lists the own keys of an object, without the indices of an array or a buffer. */
export function namedKeysOf(value: object): (string | symbol)[] {
  const length = types.isTypedArray(value) ? value.length : 0;
  const inspected = length > LISTED_MAX ? inspectedKeysOf(value) : undefined;
  if (inspected !== undefined) return inspected;
  const keys = Reflect.ownKeys(value);
  // `ownKeys` lists the indices first, then the `length` of an array, and then the other keys.
  return keys.slice(Array.isArray(value) ? keys.lastIndexOf("length") + 1 : length);
}

export const namedMembersOf = (value: object): Member[] =>
  namedKeysOf(value).map((key) => memberOf(value, key));

/** Lists the fields of a buffer, except for a `DataView`, which a decoder such as msgpackr caches there. Its copy would show stale bytes. */
export const fieldsOfBuffer = (buffer: object): Member[] =>
  namedMembersOf(buffer).filter(({ value }) => !types.isDataView(value));
