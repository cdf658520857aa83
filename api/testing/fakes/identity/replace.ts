/** Replaces wrappers with their callbacks inside one object or collection, in a way that can be undone. */

import { types } from "node:util";
import { isFunction, type Method } from "../shapes.ts";

/** Maps each wrapper to its original callback, or an immutable object to its copy with the originals. */
export type Originals = ReadonlyMap<unknown, object>;

type Keyed = Map<unknown, unknown> & Set<unknown>;

const isKeyed = (value: object): value is Keyed =>
  types.isMap(value) || types.isSet(value) || types.isWeakMap(value) || types.isWeakSet(value);

/** A weak map cannot list its entries, so each entry with a wrapper is a holder of its own. */
export class WeakEntry {
  readonly map: WeakMap<object, unknown>;
  readonly key: object;

  constructor(map: WeakMap<object, unknown>, key: object) {
    this.map = map;
    this.key = key;
  }
}

/** Changes the values of the properties and of a map's entries. */
function changeValues(holder: object, change: (value: unknown) => unknown): void {
  if (holder instanceof WeakEntry) {
    const { map, key } = holder;
    if (map.has(key)) map.set(key, change(map.get(key)));
    return;
  }
  if (types.isMap(holder))
    for (const [key, value] of holder) {
      const changed = change(value);
      // The map's own `set` may reorder its entries, or throw because Immer has frozen the map.
      if (!Object.is(changed, value)) Map.prototype.set.call(holder, key, changed);
    }
  for (const key of Reflect.ownKeys(holder)) {
    const { value } = Reflect.getOwnPropertyDescriptor(holder, key)!;
    const changed = change(value);
    if (!Object.is(changed, value)) Reflect.defineProperty(holder, key, { value: changed });
  }
}

/**
 * Makes the methods of a set or a map translate its keys. Replacing a key would move it to the end, where a loop that is in
 * progress would visit it again.
 */
function translateKeys(holder: Keyed, originals: Originals): () => void {
  const { has } = holder;
  const shown = (key: unknown): unknown => originals.get(key) ?? key;
  const stored = (key: unknown): unknown =>
    [...originals.keys()].find((wrapper) => shown(wrapper) === key && has.call(holder, wrapper)) ?? key;
  const translations = new Map<PropertyKey, (method: Method, ...given: unknown[]) => unknown>();
  for (const name of ["has", "get", "set", "add", "delete", "getOrInsert", "getOrInsertComputed"])
    translations.set(name, (method, key, value) => method(stored(key), value));
  for (const name of ["keys", "values", "entries", Symbol.iterator])
    translations.set(name, function* (method) {
      const isPairs = name === "entries" || (name === Symbol.iterator && types.isMap(holder));
      for (const each of method() as Iterable<unknown[]>) yield isPairs ? each.map(shown) : shown(each);
    });
  translations.set("forEach", (method, visit, self) =>
    method((value: unknown, key: unknown) => (visit as Method).call(self, shown(value), shown(key), holder)),
  );
  const added = [...translations.keys()].filter((name) => name in holder && !Object.hasOwn(holder, name));
  for (const name of added) {
    const method: Method = Reflect.get(holder, name);
    function value(this: unknown, ...given: unknown[]): unknown {
      return this === holder
        ? translations.get(name)!(method.bind(holder), ...given)
        : method.apply(this, given);
    }
    Reflect.defineProperty(holder, name, { value, configurable: true, writable: true });
  }
  return () => {
    for (const name of added) Reflect.deleteProperty(holder, name);
  };
}

/** Returns the function that puts the wrappers back. Until then, code may add, remove and reorder elements. */
export function replaceForNow(holder: object, originals: Originals): () => void {
  // One holder can contain several wrappers of a callback, and also the original.
  const previous = new Map<unknown, unknown[]>();
  changeValues(holder, (value) => {
    const shown = originals.get(value) ?? value;
    if (isFunction(shown) || originals.has(value))
      previous.set(shown, [...(previous.get(shown) ?? []), value]);
    return shown;
  });
  const restoreKeys = isKeyed(holder) ? translateKeys(holder, originals) : undefined;
  return () => {
    restoreKeys?.();
    changeValues(holder, (value) => previous.get(value)?.shift() ?? value);
  };
}

/** Replaces the wrappers permanently. This reinserts keys, so no loop over the holder may be in progress. */
export function replaceForGood(holder: object, originals: Originals): void {
  const shown = (value: unknown): unknown => originals.get(value) ?? value;
  changeValues(holder, shown);
  if (!isKeyed(holder)) return;
  const keys = "keys" in (holder as object) ? [...holder.keys()] : [...originals.keys()];
  for (const key of keys) {
    const value = holder.get?.(key);
    if (holder.delete(key)) (holder.set ?? holder.add).call(holder, shown(key), value);
  }
}
