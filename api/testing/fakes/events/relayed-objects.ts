/** The proxies that a fake gets for a function's objects and classes, if the function awaits a call of their methods. */

import { hasHiddenState } from "../../../../models/system/isolation/detached-copy.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import {
  addedMethodsOf,
  type Collection,
  isCollection,
  isFunction,
  isHolder,
  isObject,
  isReadOnly,
  type Method,
  mayHideListeners,
  OPTIONS_DEPTH,
  storedIn,
  tagOf,
} from "../shapes.ts";
import { objectView, viewOf } from "../views.ts";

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
  if (!isCollection(holder))
    return Object.setPrototypeOf({ ...holder, ...Object.fromEntries(others) }, Object.getPrototypeOf(holder));
  const copy = Array.isArray(holder)
    ? Object.assign([], holder, Object.fromEntries(others))
    : Object.defineProperties(
        holder instanceof Map ? new Map(changed) : new Set(changed.map(([, each]) => each)),
        Object.getOwnPropertyDescriptors(holder),
      );
  const added = addedMethodsOf(holder);
  // A replacement of a standard method may need state that the copy lacks, as in a `WeakMap`.
  if (!hasHiddenState(holder) && !added.some(({ key }) => isStandardMethod(holder, key)))
    return Object.setPrototypeOf(copy, Object.getPrototypeOf(holder));
  // A subclass's methods can find their private state only on the original.
  for (const { key, value, get } of added)
    if (!(key in copy))
      Reflect.defineProperty(copy, key, get ? { get: get.bind(holder) } : { value: value.bind(holder) });
  return copy;
}

const isStandardMethod = (collection: Collection, key: PropertyKey): boolean =>
  key in (Array.isArray(collection) ? Array : tagOf(collection) === "Map" ? Map : Set).prototype;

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

  /** Returns a method such as `get` or `forEach`, which must give the fake relayed elements. */
  private methodOf(collection: Collection, key: PropertyKey): unknown {
    // An array's methods read its elements through the proxy.
    if (Array.isArray(collection)) return Reflect.get(collection, key);
    const [shown, stored] = [(each: unknown) => this.relayed(each), (each: unknown) => this.originalOf(each)];
    // A subclass's `get` may create a missing entry, so it must run on the original.
    if (key === "get") return (at: unknown) => shown((collection as Map<unknown, unknown>).get(stored(at)));
    return Reflect.get(viewOf(collection, shown, { shown, stored }), key);
  }

  private proxyOf(object: object): object {
    if (this.proxies.has(object)) return this.proxies.get(object)!;
    const traps: ProxyHandler<object> = {
      get: (target, key) => {
        const member: unknown = Reflect.get(object, key);
        if (isFunction(member) && isCollection(object) && isStandardMethod(object, key))
          return this.methodOf(object, key);
        const isOfPlatform = key in Object.prototype || (isFunction(object) && key in Function.prototype);
        const isKept = isReadOnly(target, key) || key === "constructor" || key === "prototype";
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
          method as Method,
          this.originalOf(self),
          given.map((each) => this.originalOf(each)),
        ),
      construct: (type, given, subclass) =>
        this.proxyOf(
          Reflect.construct(
            type as Method,
            given.map(this.relays.receive),
            subclass === proxy ? (type as Method) : subclass,
          ),
        ),
    };
    const proxy: object = isFunction(object) ? new Proxy(object, traps) : objectView(object, traps);
    this.proxies.set(object, proxy);
    this.originals.set(proxy, object);
    return proxy;
  }
}
