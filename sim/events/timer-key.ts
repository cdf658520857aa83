/**
 * The identity of a timer. A timer with data is encoded as a string, so timer tables, queues and snapshots
 * treat it like a named timer, and it shares no object with the step that set it.
 *
 * Hot code in `bokisim run retry-storm`: a protocol with a timeout per request encodes it to set it, and again to
 * cancel it.
 */

import type { Tagged, TimerName, TimerValue } from "../machine.ts";

/** The key of a timer with data is this mark, the kind, this mark again, and JSON, which escapes the mark. */
const MARK = "\0";
const DATA_KEY = /^\0(.*)\0\{[^\0]*\}$/s;
/** Deeper data is almost certainly a cycle. */
const DEPTH_MAX = 32;
/** Text that JSON does not escape. This test is faster than a call of `JSON.stringify`. */
const PLAIN_TEXT = /^[\w .:/-]*$/;

/** Returns the name by which traces and cost models know a timer. For a timer with data it is the `kind`. */
export const timerName = (timer: TimerValue): TimerName => (typeof timer === "object" ? timer.kind : timer);

/** Returns a key that is equal for timers with equal contents. Throws `TypeError` for invalid data. */
export const timerKey = (timer: TimerValue): TimerName => (typeof timer === "object" ? encode(timer) : timer);

/** Returns the `timerName` of the timer with this key. */
export function nameOfKey(key: TimerName): TimerName {
  return typeof key === "string" && key[0] === MARK ? (DATA_KEY.exec(key)?.[1] ?? key) : key;
}

/** Returns the argument of `timeout`: the timer's name, or a new copy of its data. */
export function timerOf({ key, name }: { readonly key: TimerName; readonly name: TimerName }): TimerValue {
  return key === name ? name : JSON.parse((key as string).slice((name as string).length + 2));
}

function encode(timer: Tagged): string {
  if (typeof timer?.kind !== "string")
    throw new TypeError(
      'a timer must be a string, a number or an object with a kind, such as { kind: "retry" }',
    );
  return `${MARK}${timer.kind}${MARK}${containerJson(timer, "timer", 0)}`;
}

const quoted = (text: string): string => (PLAIN_TEXT.test(text) ? `"${text}"` : JSON.stringify(text));

/** Returns undefined for any other value, so that the caller builds a path for errors only if it may need one. */
function scalarJson(value: unknown): string | undefined {
  if (typeof value === "string") return quoted(value);
  return Number.isFinite(value) || typeof value === "boolean" || value === null ? `${value}` : undefined;
}

/** Returns the JSON of an array or object, with `kind` first, the other fields sorted, and none undefined. */
function containerJson(value: unknown, path: string, depth: number): string {
  if (depth > DEPTH_MAX) throw new TypeError("the data of a timer is cyclic or nested too deeply");
  let json = "";
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) {
      if (i > 0) json += ",";
      json += scalarJson(value[i]) ?? containerJson(value[i], `${path}[${i}]`, depth + 1);
    }
    return `[${json}]`;
  }
  if (typeof value !== "object" || (Object.getPrototypeOf(value) ?? Object.prototype) !== Object.prototype) {
    throw new TypeError(
      `${path} cannot be part of a timer; use strings, finite numbers, booleans, null, arrays and plain objects`,
    );
  }
  for (const name of sortedNames(value!)) {
    const field = (value as Record<string, unknown>)[name];
    if (field === undefined) continue;
    if (json !== "") json += ",";
    json += `${quoted(name)}:${scalarJson(field) ?? containerJson(field, `${path}.${name}`, depth + 1)}`;
  }
  return `{${json}}`;
}

const byName = (a: string, b: string): number => (a === "kind" || (b !== "kind" && a < b) ? -1 : 1);

function sortedNames(value: object): string[] {
  const names = Object.keys(value);
  // `sort` has a high fixed cost, and the usual `{ kind, id }` is already in order.
  for (let i = 1; i < names.length; i++) if (byName(names[i - 1]!, names[i]!) > 0) return names.sort(byName);
  return names;
}
