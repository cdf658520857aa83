/** The appends and reads of one key in a list-append history. */

import { word } from "./findings.ts";
import type { KeyedSteps } from "./keys.ts";
import { commonLength, FAILED } from "./table.ts";

/**
 * A list that was read. `failed`, `repeated` and `unwritten` are the indices of its first aborted, duplicated
 * and never-appended element, or its length if it has none.
 */
export interface ReadList {
  readonly elements: readonly unknown[];
  /** The length of the prefix that it shares with the longest list read. */
  readonly agreed: number;
  readonly failed: number;
  readonly repeated: number;
  readonly unwritten: number;
}

const EMPTY: ReadList = { elements: [], agreed: 0, failed: 0, repeated: 0, unwritten: 0 };

export class ListKey {
  readonly keyed: KeyedSteps;
  readonly name: string;
  readonly steps: Int32Array;
  /** An element was appended twice, so only checks that need no appender apply. */
  readonly isAmbiguous: boolean;
  /** Maps each element to the step that appended it. */
  readonly appends: Map<unknown, number>;
  /** The longest list that was read, which defines the version order. */
  readonly longest: readonly unknown[];
  /** The transaction that appended each element of `longest`, or -1 if there is none or it aborted. */
  readonly appenders: Int32Array;
  private readonly lists = new Map<number, ReadList>();

  /**
   * Writes the list position of each append into `positions`. Appends that no read observed keep the initial -1.
   */
  constructor(keyed: KeyedSteps, key: number, positions: Int32Array) {
    const { table, owners } = keyed;
    this.keyed = keyed;
    this.name = word(table.keyNames[key]);
    this.steps = keyed.of(key);
    this.appends = keyed.writersOf(key);
    this.isAmbiguous = keyed.ambiguous.has(key);
    const numbers = table.listsOfKeys[key]!;
    const read = numbers.map((number) => table.readLists[number]!.elements);
    this.longest = read.reduce((longest, list) => (list.length > longest.length ? list : longest), []);
    read.forEach((elements, i) => {
      this.lists.set(numbers[i]!, this.analyse(elements));
    });
    this.appenders = new Int32Array(this.longest.length).fill(-1);
    if (this.isAmbiguous) return;
    this.longest.forEach((element, place) => {
      const append = this.appends.get(element);
      if (append === undefined || positions[append] !== -1) return;
      positions[append] = place;
      if (!this.hasFailed(owners[append]!)) this.appenders[place] = owners[append]!;
    });
  }

  hasFailed(transaction: number): boolean {
    return this.keyed.table.outcomes[transaction] === FAILED;
  }

  /** Returns the stored list of which the step read a prefix. `lengthOf` gives the length of that prefix. */
  listOf(step: number): ReadList {
    return this.lists.get(this.keyed.table.lists[step]!) ?? EMPTY;
  }

  lengthOf(step: number): number {
    return this.keyed.table.values[step] as number;
  }

  /** The transaction that appended an element. */
  appenderOf(element: unknown): number {
    return this.keyed.owners[this.appends.get(element)!]!;
  }

  private analyse(elements: readonly unknown[]): ReadList {
    const { length } = elements;
    const list = { elements, agreed: length, failed: length, repeated: length, unwritten: length };
    if (elements !== this.longest) list.agreed = commonLength(elements, this.longest);
    const seen = new Set<number>();
    for (let place = 0; place < length; place++) {
      const append = this.appends.get(elements[place]);
      if (append === undefined) list.unwritten = Math.min(list.unwritten, place);
      else if (this.isAmbiguous) continue;
      else if (seen.size === seen.add(append).size) list.repeated = Math.min(list.repeated, place);
      else if (this.hasFailed(this.keyed.owners[append]!)) list.failed = Math.min(list.failed, place);
    }
    return list;
  }
}
