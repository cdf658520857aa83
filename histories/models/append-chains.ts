/**
 * Recovers which writes produced each value read from a cell with appends. This works if no two appends have
 * the same text, and each value read has a unique decomposition into a base value (written as a whole) and
 * appended texts. Strings with a unique id qualify, as do lists of distinct elements.
 *
 * An append that occurs in a decomposition must have been applied to the prefix before it. An append that
 * occurs in none produced a value that was never read.
 */

import { int32Array, uint8Array } from "../arrays.ts";
import { canonical } from "../canonical.ts";

/** The decomposition of a value that was read. */
export interface Chain {
  /** The base value as text, or null for an empty cell. */
  readonly base: string | null;
  /** The indices of the appends that follow the base value. */
  readonly appends: readonly number[];
}

/** Marks a value that no sequence of writes can produce. */
export const UNWRITTEN = "unwritten";

/** Marks an offset whose state has not been computed. */
const NO_STATE = -1;

/** Decomposes values into a base value and appends, by dynamic programming over their prefixes. */
export class Chains {
  /** The number of distinct base values. `baseOf` maps each written value to the number of its base. */
  readonly baseCount: number;
  readonly baseOf: Int32Array;
  private readonly bases: ReadonlyMap<string | null, number>;
  private readonly baseLengths: ReadonlySet<number>;
  private readonly appends: ReadonlyMap<string, number>;
  private readonly appendLengths: ReadonlySet<number>;
  private readonly textOf: (value: unknown) => string | undefined;
  /**
   * A terminator: a character that ends every base and append, and occurs nowhere else in them. Values can
   * then be split at it. Empty if there is none.
   */
  private readonly ending: string;
  /**
   * For each prefix of the previous text: the number of decompositions (capped at 2), and the last part of
   * one of them (an append or `BASE`) with its length.
   */
  private ways = uint8Array(FIRST_LENGTH);
  private last = int32Array(FIRST_LENGTH);
  private lengths = int32Array(FIRST_LENGTH);
  /** Caches the result of `stateOf` for each prefix. */
  private states = int32Array(FIRST_LENGTH).fill(NO_STATE);
  private before = "";

  private constructor(
    textOf: (value: unknown) => string | undefined,
    bases: ReadonlyMap<string | null, number>,
    baseOf: Int32Array,
    appends: ReadonlyMap<string, number>,
  ) {
    this.textOf = textOf;
    this.bases = bases;
    this.baseCount = bases.size;
    this.baseOf = baseOf;
    this.appends = appends;
    this.ending = endingOf(bases, appends);
    this.baseLengths = this.ending === "" ? lengthsOf(bases) : NONE;
    this.appendLengths = this.ending === "" ? lengthsOf(appends) : NONE;
    this.ways[0] = (bases.has(null) ? 1 : 0) + (bases.has("") ? 1 : 0);
    this.last[0] = BASE;
  }

  /** Returns undefined if the written and appended values differ in type, or if two appends are equal. */
  static of(written: readonly unknown[], appended: readonly unknown[]): Chains | undefined {
    const textOf = appended.every((value) => typeof value === "string") ? textOfText : textOfList;
    const appends = new Map<string, number>();
    for (const value of appended) {
      const text = textOf(value);
      if (text === undefined || text === "") return undefined;
      const number = appends.size;
      appends.set(text, number);
      if (appends.size === number) return undefined;
    }
    const bases = new Map<string | null, number>();
    const baseOf = int32Array(written.length);
    for (let place = 0; place < written.length; place++) {
      const value = written[place];
      const text = value === null ? null : textOf(value);
      if (text === undefined) return undefined;
      let number = bases.get(text);
      if (number === undefined) bases.set(text, (number = bases.size));
      baseOf[place] = number;
    }
    return new Chains(textOf, bases, baseOf, appends);
  }

  /**
   * Returns the unique decomposition of a value, `UNWRITTEN` if there is none, or undefined if there are
   * several.
   */
  decompose(value: unknown): Chain | typeof UNWRITTEN | undefined {
    const { last, lengths } = this;
    const text = value === null ? null : this.textOf(value);
    const ways = this.waysOf(text);
    if (ways !== 1) return ways === 0 ? UNWRITTEN : undefined;
    if (text === null || text === "") return { base: text!, appends: [] };
    const appends: number[] = [];
    let at = text!.length;
    for (; this.last[at] !== BASE; at -= lengths[at]!) appends.push(last[at]!);
    return { base: this.baseUntil(text!, at), appends: appends.reverse() };
  }

  /**
   * Returns the state that a value's decomposition leads to, by starting from the number of its base and
   * calling `after` for each append. Returns `UNWRITTEN` or undefined as `decompose` does. The prefix shared
   * with the previous value is not processed again.
   */
  stateOf(
    value: unknown,
    after: (state: number, append: number) => number,
  ): number | typeof UNWRITTEN | undefined {
    const text = value === null ? null : this.textOf(value);
    const ways = this.waysOf(text);
    if (ways !== 1) return ways === 0 ? UNWRITTEN : undefined;
    if (text === null || text === "") return this.bases.get(text!)!;
    return this.stateUntil(text!, text!.length, after);
  }

  private stateUntil(text: string, end: number, after: (state: number, append: number) => number): number {
    const { states, last, lengths } = this;
    // Iterate from the longest prefix with a cached state. Recursion would overflow the stack on long values.
    let known = end;
    let steps = 0;
    while (states[known] === NO_STATE && last[known] !== BASE) {
      known -= lengths[known]!;
      steps++;
    }
    if (states[known] === NO_STATE) states[known] = this.bases.get(this.baseUntil(text, known))!;
    if (steps === 0) return states[known]!;
    const positions = int32Array(steps);
    for (let at = end; steps > 0; at -= lengths[at]!) positions[--steps] = at;
    let state = states[known]!;
    for (const at of positions) states[at] = state = after(state, last[at]!);
    return state;
  }

  private baseUntil(text: string, at: number): string | null {
    return at === 0 && !this.bases.has("") ? null : text.slice(0, at);
  }

  /** Returns the number of decompositions of a value, capped at 2. */
  private waysOf(text: string | null | undefined): number {
    if (text === undefined) return 0;
    // Null and the empty string are different values, and neither can contain an append.
    if (text === null || text === "") return this.bases.has(text) ? 1 : 0;
    if (!text.endsWith(this.ending)) return 0;
    this.extend(text);
    return this.ways[text.length]!;
  }

  /** Decomposes all prefixes of a text, reusing the results for the prefix shared with the previous text. */
  private extend(text: string): void {
    const common = commonLength(this.before, text);
    if (common === text.length) return;
    this.before = text;
    if (this.ways.length <= text.length) this.grow(2 * text.length + 1);
    if (this.ending !== "") this.extendByEndings(text, common);
    else this.extendByLengths(text, common);
  }

  private extendByEndings(text: string, common: number): void {
    const { ending, bases, appends, ways, last, lengths, states } = this;
    let start = common === 0 ? 0 : text.lastIndexOf(ending, common - 1) + 1;
    while (start < text.length) {
      const end = text.indexOf(ending, start) + 1;
      const part = text.slice(start, end);
      const append = appends.get(part);
      const isBase = start === 0 && bases.has(part);
      ways[end] = Math.min(2, (append === undefined ? 0 : ways[start]!) + (isBase ? 1 : 0));
      last[end] = isBase ? BASE : (append ?? BASE);
      lengths[end] = end - start;
      states[end] = NO_STATE;
      start = end;
    }
  }

  private extendByLengths(text: string, common: number): void {
    const { bases, appends, baseLengths, appendLengths, ways, last, lengths, states } = this;
    for (let at = common + 1; at <= text.length; at++) {
      let count = 0;
      if (baseLengths.has(at) && bases.has(text.slice(0, at))) {
        count = 1;
        last[at] = BASE;
        lengths[at] = at;
      }
      for (const length of appendLengths) {
        if (length > at || ways[at - length] === 0) continue;
        const append = appends.get(text.slice(at - length, at));
        if (append === undefined) continue;
        count += ways[at - length]!;
        last[at] = append;
        lengths[at] = length;
      }
      ways[at] = Math.min(2, count);
      states[at] = NO_STATE;
    }
  }

  private grow(length: number): void {
    const { ways, last, lengths, states } = this;
    this.ways = uint8Array(length);
    this.last = int32Array(length);
    this.lengths = int32Array(length);
    this.states = int32Array(length).fill(NO_STATE);
    this.ways.set(ways);
    this.last.set(last);
    this.lengths.set(lengths);
    this.states.set(states);
  }
}
const BASE = -1;
const FIRST_LENGTH = 64;
const NONE: ReadonlySet<number> = new Set();

function endingOf(bases: ReadonlyMap<string | null, number>, appends: ReadonlyMap<string, number>): string {
  let ending: string | undefined;
  for (const texts of [appends, bases]) {
    for (const text of texts.keys()) {
      if (text === null || text === "") continue;
      ending ??= text.charAt(text.length - 1);
      if (text.indexOf(ending) !== text.length - 1) return "";
    }
  }
  return ending ?? "";
}

function lengthsOf(texts: ReadonlyMap<string | null, number>): Set<number> {
  const lengths = new Set<number>();
  for (const text of texts.keys()) if (text !== null) lengths.add(text.length);
  return lengths;
}

/** Returns the length of the common prefix of two strings. */
function commonLength(a: string, b: string): number {
  let length = Math.min(a.length, b.length);
  // Fast path: usually one value extends the other.
  if (a.length <= b.length && b.startsWith(a)) return length;
  if (b.length < a.length && a.startsWith(b)) return length;
  let from = 0;
  // Unlike `firstWhere`, this search uses its lower bound, so that it skips the prefix that already matched.
  while (from < length) {
    const middle = (from + length + 1) >>> 1;
    if (a.startsWith(b.slice(from, middle), from)) from = middle;
    else length = middle - 1;
  }
  return from;
}

const textOfText = (value: unknown): string | undefined => (typeof value === "string" ? value : undefined);

const textOfList = (value: unknown): string | undefined =>
  Array.isArray(value) ? value.map((element) => `${canonical(element)}\n`).join("") : undefined;
