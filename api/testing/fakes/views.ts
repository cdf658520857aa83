/** Shows a collection or an object with other members, such as stand-ins. A change of the view acts on the original. */

import { isProxy } from "../../../sim/structures/plain-data.ts";
import { type Collection, isFunction, isObject, isReadOnly, type Method, tagOf } from "./shapes.ts";

/** Returns the form in which the view shows an element. */
type Show = (each: unknown, key: unknown) => unknown;

/** Translates between the keys of a collection and those of its view. */
interface Keys {
  stored(shown: unknown): unknown;
  shown(stored: unknown): unknown;
}

function configurableMember(object: object, key: PropertyKey): PropertyDescriptor | undefined {
  const member = Reflect.getOwnPropertyDescriptor(object, key);
  return member && { ...member, configurable: true };
}

/** A proxy must show each read-only member of its target unchanged. So an object with such a member gets a copy as the target. */
export function objectView(object: object, traps: ProxyHandler<object>): object {
  // A class's `prototype` is always read-only, and no view changes it.
  const hasReadOnly =
    !Array.isArray(object) &&
    Reflect.ownKeys(object).some(
      (key) => isReadOnly(object, key) && !(isFunction(object) && key === "prototype"),
    );
  if (!hasReadOnly && !Object.isFrozen(object)) return new Proxy(object, traps);
  // A bound function can be called and constructed like its original.
  const blank = Array.isArray(object)
    ? [...object]
    : isFunction(object)
      ? Function.bind.call(object, undefined)
      : {};
  const copy = Object.setPrototypeOf(blank, Object.getPrototypeOf(object));
  for (const key of Array.isArray(object) ? [] : Reflect.ownKeys(object))
    Reflect.defineProperty(copy, key, configurableMember(object, key)!);
  if (Object.isFrozen(object)) return new Proxy(copy, traps);
  return new Proxy(copy, {
    has: (_, key) => key in object,
    ownKeys: () => Reflect.ownKeys(object),
    defineProperty: (_, key, member) => Reflect.defineProperty(object, key, member),
    deleteProperty: (_, key) => Reflect.deleteProperty(object, key),
    getOwnPropertyDescriptor: (_, key) => configurableMember(object, key),
    ...traps,
  });
}

export const viewOf = (
  collection: Collection,
  show: Show,
  keys: Keys = { stored: (key) => key, shown: (key) => key },
): object => (Array.isArray(collection) ? arrayView(collection, show) : keyedView(collection, show, keys));

/** For each array, the elements behind its stand-ins. Code that moves an element, as `splice` does, must not leave a stand-in there. */
const elementsOf = new WeakMap<unknown[], WeakMap<object, unknown>>();

function arrayView(array: unknown[], show: Show): object {
  const elements = elementsOf.get(array) ?? new WeakMap<object, unknown>();
  elementsOf.set(array, elements);
  return objectView(array, {
    set: (target, key, value) => Reflect.set(target, key, elements.get(value) ?? value),
    get(_, key, view) {
      const member: unknown = Reflect.get(array, key);
      // Code that has added an element itself looks for that element, and not for its stand-in.
      if (/^(includes|indexOf|lastIndexOf)$/.test(String(key)))
        return (...given: unknown[]) =>
          (member as Method).apply(array.includes(given[0]) ? array : view, given);
      if (!Object.hasOwn(array, key)) return member;
      const shown = show(member, key);
      if (isObject(shown) && isProxy(shown)) elements.set(shown, member);
      return shown;
    },
  });
}

const keyedView = (collection: Map<unknown, unknown> | Set<unknown>, show: Show, keys: Keys): object =>
  new Proxy(collection, {
    get(_, key) {
      const member: unknown = Reflect.get(collection, key);
      if (!isFunction(member) || key === "constructor") return member;
      if (/^(set|add|has|delete|clear)$/.test(String(key)))
        return (shown: unknown, value: unknown) => member.call(collection, keys.stored(shown), value);
      if (/^getOrInsert(Computed)?$/.test(String(key)))
        return (shown: unknown, value: unknown) => {
          const stored = keys.stored(shown);
          const given = key === "getOrInsert" || !isFunction(value) ? value : () => value(shown);
          return show(member.call(collection, stored, given), stored);
        };
      const mapped = new Map([...collection.entries()].map(([at, each]) => [keys.shown(at), show(each, at)]));
      return member.bind(tagOf(collection) === "Map" ? mapped : new Set(mapped.values()));
    },
  });
