/**
 * `jepsen.independent` tests many objects at once by making each value a tuple of a key and the value itself:
 * `[7 nil]` is a read of key 7. A printed tuple looks like any other vector, so all invocations together
 * decide.
 */

import type { Operation } from "../history.ts";

/** Whether all values are tuples with a key, and at least one of them can be nothing else. */
export function isIndependent(operations: readonly Operation[]): boolean {
  let isCertain = false;
  for (const { name, input } of operations) {
    const tuple = tupleOf(name, input);
    if (tuple === undefined) return false;
    // `[7 nil]` is a read, `[7 [1 2]]` a cas and `[7 [[:r 1 nil]]]` a transaction. `[7 1]` could be a value.
    isCertain ||= typeof tuple[1] === "object";
  }
  return isCertain;
}

/** Moves the key of each tuple to `key`. A completion may have lost the key of its invocation. */
export const withKeys = (operations: readonly Operation[]): Operation[] =>
  operations.map((operation) => {
    const { name, input, output, told } = operation;
    const tuple = tupleOf(name, input);
    if (tuple === undefined) return operation;
    const [key, value] = tuple;
    const without = (given: unknown): unknown => {
      const completed = tupleOf(name, given);
      // The completion of a cas from 7 on key 7 may be `[7 8]`, without the key.
      const isBare = name === "cas" && typeof completed?.[1] === "number";
      return completed?.[0] === key && !isBare ? completed[1] : given;
    };
    // An explicit key names the object, and the tuple a part of it.
    const whole =
      operation.key === undefined || operation.key === String(key) ? String(key) : `${operation.key}/${key}`;
    return { ...operation, key: whole, input: value, output: without(output), told: without(told) };
  });

/** Some tests write a cas as `[key old new]` instead of `[key [old new]]`. */
function tupleOf(name: string, value: unknown): readonly [key: string | number, value: unknown] | undefined {
  if (!Array.isArray(value) || (typeof value[0] !== "string" && typeof value[0] !== "number"))
    return undefined;
  if (value.length === 2) return [value[0], value[1]];
  return name === "cas" && value.length === 3 ? [value[0], value.slice(1)] : undefined;
}
