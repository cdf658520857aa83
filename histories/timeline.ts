/**
 * The real-time order of one object's operations, stored in typed arrays for the search. Operations are
 * numbered from 0 in invocation order.
 *
 * An operation precedes another if it returned before the other was invoked. Equal timestamps prove no order,
 * so they count as concurrent: an invocation sorts before a return with the same time.
 */

import { float64Array, int32Array } from "./arrays.ts";
import { canonical } from "./canonical.ts";
import type { Operation } from "./history.ts";

/**
 * The operations of one object in invocation order, with the real-time order of their invocations and
 * returns.
 */
export interface Timeline {
  readonly count: number;
  /** In the order of invocation. */
  readonly operations: readonly Operation[];
  /**
   * The position of each operation's invocation and return among all events. A missing return comes after all
   * events.
   */
  readonly invokedAt: Int32Array;
  readonly returnedAt: Int32Array;
  /** The operations that returned, in the order of their returns. */
  readonly byReturn: Int32Array;
  /** The operations that never returned, in invocation order. */
  readonly neverReturned: Int32Array;
  /**
   * For each operation that never returned, the previous such operation with the same name, input, output and
   * outcome, or `NO_TWIN`.
   */
  readonly earlierTwin: Int32Array;
  /**
   * A small integer per operation that differs between concurrent operations. It is the operation's bit in
   * `Progress.row`.
   */
  readonly slots: Int32Array;
  readonly slotCount: number;
}

export const NO_TWIN = -1;

/** Builds the timeline. The operations must not include failed ones. */
export function timelineOf(unordered: readonly Operation[]): Timeline {
  const count = unordered.length;
  const invoked = float64Array(count);
  const times = float64Array(count);
  let operations = unordered;
  if (!readTimes(operations, invoked, times)) {
    const positions = Int32Array.from(unordered, (_, place) => place);
    operations = Array.from(inOrder(positions, invoked), (place) => unordered[place]!);
    readTimes(operations, invoked, times);
  }
  const numbers = int32Array(count);
  let returns = 0;
  let others = count;
  for (let number = 0; number < count; number++) {
    if (Number.isFinite(times[number])) numbers[returns++] = number;
    else numbers[--others] = number;
  }
  const byReturn = inOrder(numbers.subarray(0, returns), times);
  const neverReturned = numbers.subarray(returns).reverse();
  const invokedAt = int32Array(count);
  const returnedAt = int32Array(count);
  const slots = int32Array(count);
  const free = int32Array(count);
  let freeCount = 0;
  let slotCount = 0;
  let place = 0;
  let returned = 0;
  for (let number = 0; number < count; number++) {
    const now = invoked[number]!;
    while (returned < returns && times[byReturn[returned]!]! < now) {
      const ending = byReturn[returned++]!;
      returnedAt[ending] = place++;
      free[freeCount++] = slots[ending]!;
    }
    invokedAt[number] = place++;
    slots[number] = freeCount > 0 ? free[--freeCount]! : slotCount++;
  }
  while (returned < returns) returnedAt[byReturn[returned++]!] = place++;
  for (const number of neverReturned) returnedAt[number] = 2 * count;
  const earlierTwin = twins(operations, neverReturned);
  return { count, operations, invokedAt, returnedAt, byReturn, neverReturned, earlierTwin, slots, slotCount };
}

/** Copies the operations' times into the arrays. Returns whether the operations are in invocation order. */
function readTimes(operations: readonly Operation[], invoked: Float64Array, returned: Float64Array): boolean {
  let isOrdered = true;
  let last = Number.NEGATIVE_INFINITY;
  for (let number = 0; number < operations.length; number++) {
    const operation = operations[number]!;
    const at = operation.invoked;
    invoked[number] = at;
    returned[number] = operation.returned;
    if (at < last) isOrdered = false;
    last = at;
  }
  return isOrdered;
}

function twins(operations: readonly Operation[], among: Int32Array): Int32Array {
  const earlierTwin = int32Array(operations.length).fill(NO_TWIN);
  const last = new Map<string, number>();
  for (const number of among) {
    const { name, input, output, outcome } = operations[number]!;
    // The outcome is part of the key, because an output of null differs from an unknown output.
    const kind = `${name} ${outcome} ${canonical(input)} ${canonical(output)}`;
    earlierTwin[number] = last.get(kind) ?? NO_TWIN;
    last.set(kind, number);
  }
  return earlierTwin;
}

/**
 * Sorts operation numbers by time, stably and in place. Uses insertion sort, because histories are nearly
 * sorted, and falls back to the built-in sort if that needs too many moves.
 */
function inOrder(numbers: Int32Array, times: Float64Array): Int32Array {
  let moves = INSERTION_MOVES_PER_ITEM * numbers.length;
  for (let i = 1; i < numbers.length; i++) {
    const number = numbers[i]!;
    const time = times[number]!;
    let at = i;
    while (at > 0 && times[numbers[at - 1]!]! > time) {
      numbers[at] = numbers[at - 1]!;
      at--;
    }
    numbers[at] = number;
    moves -= i - at;
    if (moves < 0) return numbers.sort((a, b) => times[a]! - times[b]! || a - b);
  }
  return numbers;
}
const INSERTION_MOVES_PER_ITEM = 64;
