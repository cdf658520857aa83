/** Deep copies of plain data (plain-data.ts). References that are shared within a value are shared within its copy. */

import { type List, ListStore } from "./list.ts";
import { classNameOf, type DataKind, dataKindOf } from "./plain-data.ts";

/** @internal */
export interface CopyRules {
  /** Whether frozen objects stay frozen and the elements of lists are copied, although they should not change. */
  readonly isExact: boolean;
  /**
   * Returns what stands for a value that is not a primitive, or undefined for an ordinary copy. It must handle
   * every opaque value.
   */
  substitute(value: object, kind: DataKind, copier: Copier): unknown;
}

const ONLY_PLAIN: CopyRules = {
  isExact: false,
  substitute(value, kind) {
    if (kind === "opaque") throw notPlain(value);
  },
};

const SHARING_OPAQUE: CopyRules = {
  isExact: false,
  substitute: (value, kind) => (kind === "opaque" ? value : undefined),
};

/**
 * Returns a deep, unfrozen copy of a state. References that are shared within the value are shared within the
 * copy. The elements of lists are immutable, so they are not copied.
 */
export const cloneState = <T>(value: T): T => copyWith(value, ONLY_PLAIN);

/** Like `cloneState`, but the copy shares any value that is not plain data. @internal */
export const clonePlainParts = <T>(value: T): T => copyWith(value, SHARING_OPAQUE);

/** @internal */
export const copyWith = <T>(value: T, rules: CopyRules): T =>
  dataKindOf(value) === "primitive" ? value : (new Copier(rules).copy(value) as T);

/** @internal */
export const notPlain = (value: unknown): TypeError =>
  new TypeError(
    `a state holds plain data only; found ${typeof value === "object" ? `an instance of ${classNameOf(value!)}` : `a ${typeof value} (${String(value).slice(0, 80)})`}`,
  );

/** Copies the elements of a typed array, but not its fields. @internal */
export function copyOfTypedArray(array: Uint8Array): Uint8Array {
  try {
    // A Buffer overrides `slice` with one that shares its memory.
    const copy = Uint8Array.prototype.slice.call(array);
    if (copy.length === array.length) return copy;
  } catch {
    // `slice` passes a length to the constructor, but that of a subclass may expect other arguments.
  }
  return Object.setPrototypeOf(structuredClone(array).slice(), Object.getPrototypeOf(array));
}

/** @internal */
export class Copier {
  /** By original. A copy is entered before its contents are copied, so that cycles end. */
  readonly copies: Map<unknown, unknown> = new Map();
  private readonly rules: CopyRules;

  constructor(rules: CopyRules) {
    this.rules = rules;
  }

  copy(value: unknown): unknown {
    const kind = dataKindOf(value);
    if (kind === "primitive" || kind === "storage") return value;
    const known = this.copies.get(value) ?? this.rules.substitute(value as object, kind, this);
    if (known !== undefined) return known;
    const copy = this.copyObject(value as object, kind);
    return this.rules.isExact && kind !== "typedArray" && Object.isFrozen(value) ? Object.freeze(copy) : copy;
  }

  private copyObject(value: object, kind: DataKind): object {
    const enter = <Copy>(copy: Copy): Copy => {
      this.copies.set(value, copy);
      return copy;
    };
    switch (kind) {
      case "array": {
        // `slice` keeps the holes.
        const copy = enter((value as unknown[]).slice());
        for (let i = 0; i < copy.length; i++) if (copy[i] !== undefined) copy[i] = this.copy(copy[i]);
        return copy;
      }
      case "map": {
        const copy = enter(new Map<unknown, unknown>());
        for (const [key, each] of value as Map<unknown, unknown>) copy.set(this.copy(key), this.copy(each));
        return copy;
      }
      case "set": {
        const copy = enter(new Set<unknown>());
        for (const each of value as Set<unknown>) copy.add(this.copy(each));
        return copy;
      }
      case "typedArray":
        return enter(copyOfTypedArray(value as Uint8Array));
      case "list": {
        const { length, store } = value as List<unknown>;
        const copy = enter({ ...(value as List<unknown>) });
        if (!this.rules.isExact || !(store instanceof ListStore)) return copy;
        copy.store = new ListStore();
        for (let i = 0; i < length; i++) copy.store.push(this.copy(store.at(i)));
        return copy;
      }
      default:
        return this.copyFields(
          value,
          enter(Object.getPrototypeOf(value) === null ? Object.create(null) : {}),
        );
    }
  }

  private copyFields(record: object, copy: Record<string, unknown>): object {
    for (const key of Object.keys(record)) {
      const value = this.copy((record as Record<string, unknown>)[key]);
      // Assigning to `__proto__` would change the prototype instead of adding a field.
      if (key !== "__proto__") copy[key] = value;
      else Object.defineProperty(copy, key, { value, enumerable: true, writable: true, configurable: true });
    }
    return copy;
  }
}
