/** The units of time that headers and cells may name. */

import type { TimeUnit } from "./recording.ts";

export const UNIT_NANOS: Readonly<Record<TimeUnit, number>> = {
  ns: 1,
  us: 1e3,
  ms: 1e6,
  s: 1e9,
  min: 60e9,
  h: 3600e9,
  d: 86_400e9,
};

const SPELLINGS: Readonly<Record<TimeUnit, string>> = {
  ns: "ns nsec nano nanos nanosecond nanoseconds",
  us: "us µs μs usec micro micros microsecond microseconds",
  ms: "ms msec msecs milli millis millisecond milliseconds",
  s: "s sec secs second seconds",
  min: "min mins minute minutes",
  h: "h hr hrs hour hours",
  d: "d day days",
};

const UNITS = new Map(
  Object.entries(SPELLINGS).flatMap(([unit, words]) =>
    words.split(" ").map((word) => [word, unit as TimeUnit]),
  ),
);

export function unitNamed(word: string | undefined): TimeUnit | undefined {
  return word === undefined ? undefined : UNITS.get(word.toLowerCase());
}

/** Splits "15.2 ms" into its number and its unit. Returns undefined if the text does not end with a unit. */
export function splitUnit(text: string): { readonly number: string; readonly unit: TimeUnit } | undefined {
  if (text.charCodeAt(text.length - 1) <= 57) return undefined;
  const match = /^(.*\d)\s*([a-zµμ]+)$/i.exec(text);
  const unit = unitNamed(match?.[2]);
  return unit === undefined ? undefined : { number: match![1]!, unit };
}
