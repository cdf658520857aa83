/** One list of a database: who appended what, and what was read. */

import { word } from "./findings.ts";
import type { KeyedSteps } from "./keys.ts";
import { commonLength, FAILED } from "./table.ts";

/** A list that was read, and the places where something is wrong with it for the first time; its length where nothing is. */
export interface ReadList {
  readonly elements: readonly unknown[];
  /** How much of it the longest list begins with. */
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
  /** Which step appended an element. */
  readonly appends: Map<unknown, number>;
  /** The longest list that was read is the order of the versions. */
  readonly longest: readonly unknown[];
  /** The transaction that appended each of its elements; -1: nobody did, or one that failed. */
  readonly appenders: Int32Array;
  private readonly lists = new Map<number, ReadList>();

  /** `places`: where the place of each append in its list is written; -1 at first, and for ever where nobody saw it. */
  constructor(keyed: KeyedSteps, key: number, places: Int32Array) {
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
      this.lists.set(numbers[i]!, this.looked(elements));
    });
    this.appenders = new Int32Array(this.longest.length).fill(-1);
    if (this.isAmbiguous) return;
    this.longest.forEach((element, place) => {
      const append = this.appends.get(element);
      if (append === undefined || places[append] !== -1) return;
      places[append] = place;
      if (!this.hasFailed(owners[append]!)) this.appenders[place] = owners[append]!;
    });
  }

  hasFailed(transaction: number): boolean {
    return this.keyed.table.outcomes[transaction] === FAILED;
  }

  /** The list whose beginning a step read, and how much of it. */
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

  private looked(elements: readonly unknown[]): ReadList {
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
