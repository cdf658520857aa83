/** The proxies that a fake gets for a function's objects and classes, if the function awaits a call of their methods. */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import {
  type Collection,
  isCollection,
  isFunction,
  isHolder,
  isObject,
  isReadOnly,
  type Method,
  mayHideListeners,
  membersOf,
  OPTIONS_DEPTH,
  storedIn,
  tagOf,
} from "../shapes.ts";
import { objectView, viewOf } from "../views.ts";
import { changedOnce } from "./changed-copies.ts";

export function classNameOf(value: object): string {
  const type = isFunction(value) ? value : storedIn(value, "constructor");
  return String(isFunction(type) ? storedIn(type, "name") : "Object");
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
        const setter = membersOf(object).find((each) => each.key === key)?.set as Method | undefined;
        if (setter === undefined) return Reflect.set(object, key, this.originalOf(value));
        this.relays.invoke(setter, object, [this.originalOf(value)]);
        return true;
      },
      // A private field can be read only on the original.
      apply: (_, self, given) => {
        const inputs = given.map((each) => this.originalOf(each));
        const result = this.relays.invoke(object as Method, this.originalOf(self), inputs);
        // A method such as `handlerFor(topic)` returns a further listener. An instance may be data, and `structuredClone` rejects a proxy.
        return isFunction(result) && !given.includes(result) ? this.relayed(result) : result;
      },
      construct: (_, given, subclass) =>
        this.proxyOf(
          Reflect.construct(
            object as Method,
            given.map(this.relays.receive),
            subclass === proxy ? (object as Method) : subclass,
          ),
        ),
    };
    const proxy: object = objectView(object, traps);
    this.proxies.set(object, proxy);
    this.originals.set(proxy, object);
    return proxy;
  }
}
