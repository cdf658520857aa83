/** The proxies that a fake gets for a function's objects and classes, if the function awaits a call of their methods. */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import {
  isCollection,
  isFunction,
  isHolder,
  isObject,
  type Method,
  mayHideListeners,
  OPTIONS_DEPTH,
  storedIn,
} from "../shapes.ts";

export function classNameOf(value: object): string {
  const type = isFunction(value) ? value : storedIn(value, "constructor");
  return String(isFunction(type) ? storedIn(type, "name") : "Object");
}

/** Like `changedCopy`, but examines each holder of a graph only once. `known` has the results so far. */
export function changedOnce(
  holder: object,
  known: Map<object, object>,
  change: (member: unknown) => unknown,
): object {
  if (!known.has(holder)) {
    // A cycle leads back to the unchanged holder.
    known.set(holder, holder);
    known.set(holder, changedCopy(holder, change));
  }
  return known.get(holder)!;
}

/** Returns a copy of a collection or a plain object with changed members, or the value itself if no member changes. */
export function changedCopy(holder: object, change: (member: unknown) => unknown): object {
  const entries: [unknown, unknown][] =
    isCollection(holder) && !Array.isArray(holder)
      ? [...holder.entries()]
      : Object.entries(Object.getOwnPropertyDescriptors(holder)).map(([key, { value }]) => [key, value]);
  const changed = entries.map(([key, member]) => [key, change(member)] as const);
  const others = changed.filter(([, member], i) => !Object.is(member, entries[i]![1]));
  if (others.length === 0) return holder;
  if (Array.isArray(holder)) return Object.assign([...holder], Object.fromEntries(others));
  if (!isCollection(holder))
    return Object.setPrototypeOf({ ...holder, ...Object.fromEntries(others) }, Object.getPrototypeOf(holder));
  return holder instanceof Map ? new Map(changed) : new Set(changed.map(([, member]) => member));
}

export interface Relays {
  /** Calls a function's method for a fake. */
  invoke(method: Method, self: unknown, given: unknown[]): unknown;
  /** Returns the form in which a function gets a fake's value. */
  receive(value: unknown): unknown;
}

export class RelayedObjects {
  /** An object keeps its proxy, so that the function can unsubscribe it. */
  private readonly proxies = new WeakMap<object, object>();
  private readonly originals = new WeakMap<object, object>();
  /** The values that a fake has stored in a function's object. */
  private readonly ofFake = new WeakSet<object>();
  private readonly relays: Relays;

  constructor(relays: Relays) {
    this.relays = relays;
  }

  /** Returns the form in which the fake gets a value. */
  relayed(value: unknown, depth: number = OPTIONS_DEPTH, known: Map<object, object> = new Map()): unknown {
    if (!isObject(value) || isProxy(value) || this.ofFake.has(value)) return value;
    if (isFunction(value) || mayHideListeners(value)) return this.proxyOf(value);
    if (depth === 0 || !isHolder(value)) return value;
    return changedOnce(value, known, (member) => this.relayed(member, depth - 1, known));
  }

  private originalOf(value: unknown): unknown {
    return this.originals.get(value as object) ?? value;
  }

  private proxyOf(object: object): object {
    if (this.proxies.has(object)) return this.proxies.get(object)!;
    // A proxy must show the members of a frozen target unchanged.
    const isCopied = !isFunction(object) && Object.isFrozen(object);
    const target = isCopied ? Object.setPrototypeOf({ ...object }, Object.getPrototypeOf(object)) : object;
    const proxy: object = new Proxy(target, {
      get: (_, key) => {
        const member: unknown = Reflect.get(object, key);
        const own = Reflect.getOwnPropertyDescriptor(target, key);
        const isFixed = own?.configurable === false && own.writable === false;
        const isOfPlatform = key in Object.prototype || (isFunction(object) && key in Function.prototype);
        const isKept = isFixed || key === "constructor" || key === "prototype";
        return isKept || (isOfPlatform && member === Reflect.get(Object, key))
          ? member
          : this.relayed(member);
      },
      set: (_, key, value) => {
        if (isObject(value) && !this.originals.has(value)) this.ofFake.add(value);
        return Reflect.set(object, key, this.originalOf(value));
      },
      // A private field can be read only on the original.
      apply: (method, self, given) =>
        this.relays.invoke(
          method,
          this.originalOf(self),
          given.map((each) => this.originalOf(each)),
        ),
      construct: (type, given, subclass) =>
        this.proxyOf(
          Reflect.construct(type, given.map(this.relays.receive), subclass === proxy ? type : subclass),
        ),
    });
    this.proxies.set(object, proxy);
    this.originals.set(proxy, object);
    return proxy;
  }
}
