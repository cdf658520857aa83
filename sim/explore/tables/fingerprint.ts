/**
 * 64-bit fingerprints of plain data. Equal values have equal fingerprints, and the explorer treats values
 * with equal fingerprints as equal.
 *
 * Equality is that of sim/structures/clone.ts, except that an `InFlight` table is compared by its contents,
 * and a Map or Set optionally without its order.
 *
 * Hot code, guarded by `npm run bench -- --only explore`.
 */

import { ContractError } from "../../processes/step-errors.ts";
import type { InFlight } from "../../structures/in-flight.ts";
import { IntStore, SharedLists } from "../../structures/int-list.ts";
import { type List, ListStore } from "../../structures/list.ts";

/** Deeper data is almost certainly a cycle. */
const DEPTH_MAX = 1_000;
const [INTEGER, FLOAT, NAMED, ARRAY, MAP, SET, LIST, OBJECT, TABLE] = [1, 2, 3, 4, 5, 6, 7, 8, 9];
const float = new DataView(new ArrayBuffer(8));

export class Fingerprinter {
  /** The two halves of the last fingerprint. */
  low = 0;
  high = 0;
  private readonly isUnordered: boolean;
  /** Numbers for the values that are compared by identity, such as strings and functions. */
  private readonly names = new Map<unknown, number>();

  /** `constants` are the class instances that configurations contain. Any other instance is an error. */
  constructor(unorderedCollections: boolean, constants: Iterable<unknown>) {
    this.isUnordered = unorderedCollections;
    for (const constant of constants) this.nameOf(constant);
  }

  /** Sets `low` and `high`. Fingerprints with different `domain`s are independent. */
  compute(value: unknown, domain: number): void {
    this.begin(domain);
    this.add(value, 0);
    this.finish();
  }

  private begin(seed: number): void {
    this.low = 0x243f6a88;
    this.high = 0x13198a2e;
    this.mix(seed);
  }

  /** A round of MurmurHash3 on each half. Each half also feeds the other, so they do not collide together. */
  private mix(word: number): void {
    let k = Math.imul(word, 0xcc9e2d51);
    const low = this.low ^ Math.imul((k << 15) | (k >>> 17), 0x1b873593);
    k = Math.imul(word, 0x239b961b);
    const high = this.high ^ Math.imul((k << 16) | (k >>> 16), 0xab0e9789);
    this.low = (Math.imul(((low << 13) | (low >>> 19)) + high, 5) + 0x561ccd1b) | 0;
    this.high = (Math.imul(((high << 17) | (high >>> 15)) + this.low, 5) + 0x0bcaa747) | 0;
  }

  private finish(): void {
    this.low = avalanche(this.low + this.high);
    this.high = avalanche(this.high + this.low);
  }

  private nameOf(value: unknown): number {
    let name = this.names.get(value);
    if (name === undefined) {
      name = this.names.size;
      this.names.set(value, name);
    }
    return name;
  }

  private add(value: unknown, depth: number): void {
    if (typeof value === "number") {
      this.addNumber(value);
    } else if (typeof value === "object" && value !== null) {
      if (depth > DEPTH_MAX) throw new ContractError("a state or message is cyclic or nested too deeply");
      this.addObject(value, depth + 1);
    } else {
      this.mix(NAMED);
      this.mix(this.nameOf(value));
    }
  }

  private addNumber(value: number): void {
    if (value === (value | 0)) {
      this.mix(INTEGER);
      this.mix(value);
      return;
    }
    float.setFloat64(0, Number.isNaN(value) ? Number.NaN : value);
    this.mix(FLOAT);
    this.mix(float.getInt32(0));
    this.mix(float.getInt32(4));
  }

  private addObject(value: object, depth: number): void {
    if (Array.isArray(value) || ArrayBuffer.isView(value)) {
      this.addSequence(ARRAY, value as ArrayLike<unknown>, depth);
    } else if ((Object.getPrototypeOf(value) ?? Object.prototype) === Object.prototype) {
      this.addRecord(value as Record<string, unknown>, depth);
    } else if (value instanceof Map) {
      if (this.isUnordered) this.addUnordered(MAP, [...value.keys()], [...value.values()], depth);
      else this.addSequence(MAP, [...value.keys(), ...value.values()], depth);
    } else if (value instanceof Set) {
      if (this.isUnordered) this.addUnordered(SET, [...value], [], depth);
      else this.addSequence(SET, [...value], depth);
    } else if (this.names.has(value)) {
      this.mix(NAMED);
      this.mix(this.nameOf(value));
    } else if (!(value instanceof SharedLists)) {
      throw new ContractError(
        `exploration copies and compares states and messages, so they must be plain data; found an instance of ${value.constructor?.name}`,
      );
    }
  }

  private addRecord(record: Record<string, unknown>, depth: number): void {
    if (record.store instanceof ListStore || record.store instanceof IntStore) {
      const { length, store } = record as unknown as List<unknown>;
      this.mix(LIST);
      this.mix(length);
      for (let i = 0; i < length; i++) this.add(store.at(i), depth);
      return;
    }
    const keys = Object.keys(record);
    if (keys.length === 3 && isInFlight(record)) {
      const numbers = record.numbers.filter((number) => number >= 0);
      const items = record.items.filter((_, slot) => record.numbers[slot]! >= 0);
      this.addUnordered(TABLE, numbers, items, depth);
    } else {
      this.addUnordered(OBJECT, keys, Object.values(record), depth);
    }
  }

  private addSequence(tag: number, values: ArrayLike<unknown>, depth: number): void {
    this.mix(tag);
    this.mix(values.length);
    for (let i = 0; i < values.length; i++) this.add(values[i], depth);
  }

  /** The sum of the entries' fingerprints does not depend on their order. */
  private addUnordered(
    tag: number,
    keys: readonly unknown[],
    values: readonly unknown[],
    depth: number,
  ): void {
    const { low, high } = this;
    let lowSum = 0;
    let highSum = 0;
    for (let i = 0; i < keys.length; i++) {
      this.begin(tag);
      this.add(keys[i], depth);
      this.add(values[i], depth);
      this.finish();
      lowSum = (lowSum + this.low) | 0;
      highSum = (highSum + this.high) | 0;
    }
    this.low = low;
    this.high = high;
    this.mix(tag);
    this.mix(lowSum);
    this.mix(highSum);
  }
}

function isInFlight(record: object): record is InFlight<unknown> {
  const { numbers, items, count } = record as Partial<InFlight<unknown>>;
  return (
    Array.isArray(numbers) &&
    Array.isArray(items) &&
    numbers.length === items.length &&
    // A table is at most half full, which tells it from a user's object with the same field names.
    2 * count! <= numbers.length &&
    numbers.reduce((free, number) => (number === -1 ? free + 1 : free), 0) === numbers.length - count!
  );
}

/** The finaliser of MurmurHash3. */
export function avalanche(word: number): number {
  let h = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}
