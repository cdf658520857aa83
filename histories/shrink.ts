/**
 * Shrinks a non-linearizable history without introducing a new violation. An operation is removed only
 * together with all operations that read its writes (`Trace`), because a read whose write was removed would
 * be a false counterexample.
 */

import type { Operation } from "./history.ts";
import type { Model, Trace } from "./model.ts";

/**
 * Removes chunks of decreasing size, as in delta debugging, for as long as `isViolated` holds. Stops when no
 * single operation can be removed. Never removes `kept`, and preserves the order of `operations`.
 */
export function shrink<State>(
  operations: readonly Operation[],
  kept: Operation,
  model: Model<State>,
  given: unknown,
  isViolated: (operations: readonly Operation[]) => boolean,
): readonly Operation[] {
  const ties = new Dependencies(operations, tracesOf(operations, model, given));
  let left = operations.map((_, number) => number);
  const keptNumber = operations.indexOf(kept);
  for (let size = left.length >> 1; size >= 1; size >>= 1) {
    let removedSome: boolean;
    do {
      removedSome = false;
      for (let start = 0; start < left.length; start += size) {
        const without = ties.closure(left.slice(start, start + size));
        if (without === undefined || without.has(keptNumber)) continue;
        const rest = left.filter((number) => !without.has(number));
        if (!isViolated(rest.map((number) => operations[number]!))) continue;
        left = rest;
        start -= size;
        removedSome = true;
      }
      // Repeat the last pass, because one removal can make another possible.
    } while (removedSome && size === 1);
  }
  return left.map((number) => operations[number]!);
}

/** A reserved trace name for operations that are not known to be safe to remove. */
const FIXED = "\u0000fixed";

function tracesOf<State>(
  operations: readonly Operation[],
  model: Model<State>,
  given: unknown,
): readonly Trace[] {
  return (
    model.traces?.(operations, given) ??
    operations.map((operation) => ({ writes: model.isReadOnly?.(operation) ? [] : [FIXED], reads: [] }))
  );
}

/** Tracks which operations must be removed together. */
class Dependencies {
  private readonly traces: readonly Trace[];
  private readonly readers = new Map<string, number[]>();

  constructor(operations: readonly Operation[], traces: readonly Trace[]) {
    this.traces = traces;
    for (let number = 0; number < operations.length; number++) {
      for (const name of traces[number]!.reads) {
        const readers = this.readers.get(name);
        if (readers === undefined) this.readers.set(name, [number]);
        else readers.push(number);
      }
    }
  }

  /** Returns the operations and their transitive readers, or undefined if one of them cannot be removed. */
  closure(numbers: readonly number[]): ReadonlySet<number> | undefined {
    const found = new Set(numbers);
    const names = new Set<string>();
    // Iterating a Set also visits the elements added during the loop.
    for (const number of found) {
      for (const name of this.traces[number]!.writes) {
        if (name === FIXED) return undefined;
        if (names.has(name)) continue;
        names.add(name);
        for (const reader of this.readers.get(name) ?? []) found.add(reader);
      }
    }
    return found;
  }
}
