/**
 * The integer-encoded specification of a cell, with one state per distinct value (`Values` in
 * histories/specification.ts).
 */

import { int32Array, uint8Array } from "../arrays.ts";
import { canonical } from "../canonical.ts";
import { hasReturned, type Operation } from "../history.ts";
import { ANY, IMPOSSIBLE, NONE, type Specification } from "../specification.ts";
import type { Timeline } from "../timeline.ts";
import { Chains, UNWRITTEN } from "./append-chains.ts";
import { type CellOperation, expectationOf, isReadOnly, matched } from "./cell-operations.ts";

type KindOf = (operation: Operation) => CellOperation;

/** The state that each operation requires, produces or excludes, indexed by operation number. */
class Numbers {
  readonly needs: Int32Array;
  readonly makes: Int32Array;
  /** The one state in which the operation is impossible, for a compare-and-set that did not match. */
  readonly excludes: Int32Array;
  count = 0;
  excluding = false;

  constructor(operations: number) {
    this.needs = int32Array(operations).fill(ANY);
    this.makes = int32Array(operations).fill(NONE);
    this.excludes = int32Array(operations).fill(NONE);
  }

  specification(initial: number, readOnly: Uint8Array): Specification {
    const { needs, makes, excludes, count, excluding } = this;
    return {
      initial,
      step(state, operation) {
        const needed = needs[operation]!;
        if ((needed !== ANY && needed !== state) || excludes[operation] === state) return IMPOSSIBLE;
        const made = makes[operation]!;
        return made === NONE ? state : made;
      },
      readOnly,
      values: { count, needs, makes, excluding },
    };
  }
}

/** Returns the specification of a cell without appends. */
export function cellWithoutAppends(timeline: Timeline, given: unknown, kindOf: KindOf): Specification {
  const numbers = new Numbers(timeline.count);
  const values = new Map<unknown, number>();
  const numberOf = (value: unknown): number => {
    // Strings get a prefix, so that they cannot collide with the canonical text of another value.
    const identity =
      typeof value === "number" ? value : typeof value === "string" ? `"${value}` : canonical(value);
    let number = values.get(identity);
    if (number === undefined) values.set(identity, (number = numbers.count++));
    return number;
  };
  const initial = numberOf(given);
  const readOnly = uint8Array(timeline.count);
  timeline.operations.forEach((operation, number) => {
    const kind = kindOf(operation);
    if (kind === "read") {
      readOnly[number] = 1;
      if (hasReturned(operation)) numbers.needs[number] = numberOf(operation.output);
    } else if (kind === "write") numbers.makes[number] = numberOf(operation.input);
    else if (kind === "delete") numbers.makes[number] = numberOf(null);
    else {
      const { from, to } = expectationOf(operation);
      if (isReadOnly(kind, operation)) readOnly[number] = 1;
      if (matched(operation)) {
        numbers.needs[number] = numberOf(from);
        if (readOnly[number] === 0) numbers.makes[number] = numberOf(to);
      } else if (hasReturned(operation)) {
        numbers.excludes[number] = numberOf(from);
        numbers.excluding = true;
      }
    }
  });
  return numbers.specification(initial, readOnly);
}

/**
 * A cell's operations grouped by kind, as indices into the operation list, and the decomposer for its values.
 */
interface Decomposition {
  readonly chains: Chains;
  readonly appends: readonly number[];
  /** Operations that overwrite the value. In `Chains.baseOf`, their values follow the initial value. */
  readonly writes: readonly number[];
  readonly reads: readonly number[];
  /** The value that each of `reads` observed. */
  readonly seen: readonly unknown[];
  /** The operations that are in both `reads` and `writes`. */
  readonly compareAndSets: readonly number[];
}

/** Prepares to decompose a cell's values. Returns undefined if they cannot identify their appends. */
export function decomposed(
  operations: readonly Operation[],
  given: unknown,
  kindOf: KindOf,
): Decomposition | undefined {
  const written: unknown[] = [given];
  const appended: unknown[] = [];
  const seen: unknown[] = [];
  const writes: number[] = [];
  const appends: number[] = [];
  const reads: number[] = [];
  const compareAndSets: number[] = [];
  for (let number = 0; number < operations.length; number++) {
    const operation = operations[number]!;
    const kind = kindOf(operation);
    if (kind === "read") {
      reads.push(number);
      seen.push(operation.output);
    } else if (kind === "append") {
      appends.push(number);
      appended.push(operation.input);
    } else {
      writes.push(number);
      if (kind === "cas") {
        if (!(hasReturned(operation) && matched(operation))) return undefined;
        const { from, to } = expectationOf(operation);
        compareAndSets.push(number);
        reads.push(number);
        seen.push(from);
        written.push(to);
      } else written.push(kind === "delete" ? null : operation.input);
    }
  }
  const chains = Chains.of(written, appended) ?? Chains.of(written, withUniquePlaceholders(appended, seen));
  return chains && { chains, appends, writes, reads, seen, compareAndSets };
}

/**
 * Replaces duplicate appends that were never read with unique placeholders. No read can distinguish them, so
 * the verdict is unchanged.
 */
function withUniquePlaceholders(appended: readonly unknown[], seen: readonly unknown[]): readonly unknown[] {
  const isUnseen = new Map<unknown, boolean>();
  const isAgain = new Set<unknown>();
  for (const text of appended) {
    if (typeof text === "string" && isAgain.has(text) && !isUnseen.has(text)) {
      isUnseen.set(text, !seen.some((value) => typeof value === "string" && value.includes(text)));
    }
    isAgain.add(text);
  }
  if (isUnseen.size === 0) return appended;
  return appended.map((text, place) => (isUnseen.get(text) === true ? `\u0000${place}` : text));
}

/**
 * Returns the specification of a cell whose values identify their appends (append-chains.ts), or undefined if
 * they do not. An append that was read becomes a compare-and-set from the preceding value. Any other append
 * becomes a write of a value that is never read. A history with a mismatched or pending compare-and-set falls
 * back to the generic search.
 */
export function cellWithAppends(
  timeline: Timeline,
  given: unknown,
  kindOf: KindOf,
): Specification | undefined {
  const { operations, count, returnedAt } = timeline;
  const found = decomposed(operations, given, kindOf);
  if (found === undefined) return undefined;
  const { chains, appends, writes, reads, seen, compareAndSets } = found;
  const numbers = new Numbers(count);
  const { needs, makes } = numbers;
  numbers.count = chains.baseCount;
  const after = (state: number, append: number): number => {
    const number = appends[append]!;
    if (state !== TWICE && makes[number] === NONE) {
      needs[number] = state;
      makes[number] = numbers.count++;
    }
    // An append takes effect only once, so it cannot extend two different values.
    return needs[number] === state ? makes[number]! : TWICE;
  };
  const readOnly = uint8Array(count);
  for (const number of reads) readOnly[number] = 1;
  for (const number of compareAndSets) readOnly[number] = isReadOnly("cas", operations[number]!) ? 1 : 0;
  for (let place = 0; place < writes.length; place++) {
    const number = writes[place]!;
    if (readOnly[number] === 0) makes[number] = chains.baseOf[place + 1]!;
  }
  for (let place = 0; place < reads.length; place++) {
    const number = reads[place]!;
    if (returnedAt[number] === 2 * count) continue;
    const state = chains.stateOf(seen[place], after);
    if (state === undefined) return undefined;
    // An impossible value gets a state that no operation produces.
    needs[number] = state === UNWRITTEN || state === TWICE ? numbers.count++ : state;
  }
  for (const number of appends) if (makes[number] === NONE) makes[number] = numbers.count++;
  return numbers.specification(chains.baseOf[0]!, readOnly);
}
/** Marks a state that would require an append to take effect twice. */
const TWICE = -3;
