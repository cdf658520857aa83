/**
 * The identity of a timer. A timer with data is encoded as a string, so timer tables, queues and snapshots
 * treat it like a named timer, and it shares no object with the step that set it.
 */

import type { Tagged, TimerName, TimerValue } from "../machine.ts";

/** The key of a timer with data is this mark, the kind, this mark again, and JSON, which escapes the mark. */
const MARK = "\0";
const DATA_KEY = /^\0(.*)\0\{[^\0]*\}$/s;
/** Deeper data is almost certainly a cycle. */
const DEPTH_MAX = 32;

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
  return `${MARK}${timer.kind}${MARK}${canonicalJson(timer, "timer", 0)}`;
}

/** Returns JSON with `kind` first, the other fields sorted, and undefined fields left out. */
function canonicalJson(value: unknown, path: string, depth: number): string {
  if (value === null || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value))
    return JSON.stringify(value);
  if (depth > DEPTH_MAX) throw new TypeError("the data of a timer is cyclic or nested too deeply");
  if (Array.isArray(value))
    return `[${Array.from(value, (each, i) => canonicalJson(each, `${path}[${i}]`, depth + 1))}]`;
  if (typeof value !== "object" || (Object.getPrototypeOf(value) ?? Object.prototype) !== Object.prototype) {
    throw new TypeError(
      `${path} cannot be part of a timer; use strings, finite numbers, booleans, null, arrays and plain objects`,
    );
  }
  const fields = Object.entries(value)
    .filter(([, each]) => each !== undefined)
    .sort(([a], [b]) => (a === "kind" || (b !== "kind" && a < b) ? -1 : 1))
    .map(([name, each]) => `${JSON.stringify(name)}:${canonicalJson(each, `${path}.${name}`, depth + 1)}`);
  return `{${fields}}`;
}
