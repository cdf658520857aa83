/** Dependencies that follow from session order and from real-time order. */

import { type Edges, REALTIME } from "./graph.ts";
import { OK, type Spans } from "./table.ts";

interface Sessions {
  readonly processes: readonly (string | number)[];
  readonly invoked: Float64Array;
  /** Infinite unless the transaction is known to have committed. */
  readonly returned: Float64Array;
}

/**
 * Calls `add` for each transaction with the last one that its process committed before it. A transaction with
 * an unknown outcome follows the earlier ones but precedes none, because it may commit at any later time.
 * Returns false if committed transactions of one process overlap, in which case some edges may be missing.
 */
export function forEachSessionEdge(
  sessions: Sessions,
  add: (before: number, after: number) => void,
): boolean {
  const { processes, invoked, returned } = sessions;
  const last = new Map<string | number, number>();
  let isExact = true;
  for (const transaction of inSessionOrder(sessions)) {
    const before = last.get(processes[transaction]!);
    if (before !== undefined && returned[before]! > invoked[transaction]!) {
      isExact = false;
      if (returned[before]! <= returned[transaction]!) continue;
    } else if (before !== undefined) add(before, transaction);
    if (Number.isFinite(returned[transaction])) last.set(processes[transaction]!, transaction);
  }
  return isExact;
}

/** Returns the transactions such that those of each process are in invocation order. */
function inSessionOrder({ processes, invoked }: Sessions): Iterable<number> {
  const last = new Map<string | number, number>();
  for (let transaction = 0; transaction < invoked.length; transaction++) {
    const process = processes[transaction]!;
    if (invoked[transaction]! < (last.get(process) ?? Number.NEGATIVE_INFINITY)) return byInvocation(invoked);
    last.set(process, invoked[transaction]!);
  }
  return invoked.keys();
}

/**
 * Adds a real-time path from each committed transaction to all transactions invoked after it returned. A
 * chain of auxiliary vertices, one per return, keeps this to three edges per transaction. Returns whether any
 * two transactions are ordered.
 */
export function addRealtimeOrder({ count, outcomes, invoked, returned }: Spans, edges: Edges): boolean {
  const moments = returned.filter((_, transaction) => outcomes[transaction] === OK).sort();
  const first = edges.vertices;
  moments.forEach((_, place) => {
    const moment = edges.addAuxiliaryVertex();
    if (place > 0) edges.add(moment - 1, moment, REALTIME);
  });
  let hasOrder = false;
  let place = 0;
  for (let transaction = 0; transaction < count; transaction++) {
    place = placeBelow(moments, invoked[transaction]!, place);
    if (place > 0) {
      edges.add(first + place - 1, transaction, REALTIME);
      hasOrder = true;
    }
    if (outcomes[transaction] !== OK) continue;
    edges.add(transaction, first + placeBelow(moments, returned[transaction]!, place), REALTIME);
  }
  return hasOrder;
}

/** Counts the moments before `time` by galloping search from `guess`, because histories are nearly sorted. */
function placeBelow(moments: Float64Array, time: number, guess: number): number {
  let step = 1;
  let low = guess;
  let high = guess;
  while (low > 0 && moments[low - 1]! >= time) {
    high = low - 1;
    low = Math.max(0, low - step);
    step *= 2;
  }
  step = 1;
  while (high < moments.length && moments[high]! < time) {
    low = high + 1;
    high = Math.min(moments.length, high + step);
    step *= 2;
  }
  // This runs twice per transaction, so it avoids the callback of `firstWhere` (bench/transactions.ts).
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (moments[middle]! < time) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the transaction numbers in invocation order. */
export function byInvocation(invoked: Float64Array): Int32Array {
  const order = Int32Array.from(invoked, (_, transaction) => transaction);
  for (let at = 1; at < order.length; at++) {
    if (invoked[at]! < invoked[at - 1]!) return order.sort((a, b) => invoked[a]! - invoked[b]!);
  }
  return order;
}
