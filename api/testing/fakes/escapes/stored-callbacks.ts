/**
 * Wraps the callbacks that functions give to synchronous methods, constructors and properties, so that the run sees the objects which
 * a fake later passes to them. `Callbacks` and `StoredWrappers` hide these wrappers from the test, as they hide those of operations.
 */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import type { Callbacks, Destination } from "../identity/callbacks.ts";
import { sourceOf } from "../identity/method-source.ts";
import type { StoredWrappers } from "../identity/stored-wrappers.ts";
import { isClass, isFunction, isObject, isOptions, type Method, OPTIONS_DEPTH } from "../shapes.ts";
import type { Watcher } from "../watcher.ts";
import { mayUseObjects } from "./callback-source.ts";

export interface Host {
  readonly watcher: Watcher;
  readonly callbacks: Callbacks;
  readonly stored: StoredWrappers;
  isCallback(value: Method): boolean;
}

/** Runs a callback that has been given to the destination with this name. */
type Invoke = (name: string, callback: Method, self: unknown, given: unknown[]) => unknown;

/** The methods that look a listener up. The fake probably has that listener, even if it lacked others with the same source text. */
const REMOVAL =
  /\b(off|remove|delete|un(subscribe|register|listen|watch|bind)|listenerCount)([A-Z]\w*)?\(\.\.\.\)$/;

export class StoredCallbacks {
  hasWrapped = false;
  /** For an object's name and a callback's source text, whether that object must get the original. Scans are slow. */
  private readonly shared = new Map<string, boolean>();
  private readonly host: Host;
  private readonly invoke: Invoke;

  constructor(host: Host, invoke: Invoke) {
    this.host = host;
    this.invoke = invoke;
  }

  /** Returns the value to give to the fake. An object of options keeps its identity, so its callbacks are replaced until the run ends. */
  passed(
    value: unknown,
    to: Destination,
    depth: number = OPTIONS_DEPTH,
    seen: Set<object> = new Set(),
  ): unknown {
    if (!isObject(value) || isProxy(value)) return value;
    if (isFunction(value)) return this.mayWrap(value, to) ? this.wrapperOf(value, to) : value;
    if (depth === 0 || !isOptions(value) || seen.has(value)) return value;
    seen.add(value);
    for (const [key, member] of Object.entries(Object.getOwnPropertyDescriptors(value))) {
      const passed = this.passed(member.value, to, depth - 1, seen);
      if (isFunction(passed) && passed !== member.value)
        this.host.watcher.replacements.replace(value, key, "value", passed);
    }
    return value;
  }

  /** Returns a result with the originals in place of the wrappers, as a function expects from `emitter.listeners(...)`. */
  shown(result: unknown): unknown {
    const { callbacks } = this.host;
    const isList =
      this.hasWrapped &&
      Array.isArray(result) &&
      result.some((each) => !Object.is(callbacks.unwatched(each), each));
    return isList ? result.map((each) => callbacks.unwatched(each)) : callbacks.unwatched(result);
  }

  private wrapperOf(callback: Method, to: Destination): Method {
    this.hasWrapped = true;
    return this.host.callbacks.forWatching(callback, to, (self, given) =>
      this.invoke(to.name, callback, self, given),
    );
  }

  private mayWrap(callback: Method, to: Destination): boolean {
    const { callbacks } = this.host;
    const isWatched = callbacks.watched(callback) !== callback;
    const isKept = isClass(callback) || this.host.isCallback(callback) || callbacks.isBypassed(callback);
    if (!isWatched && (isKept || !mayUseObjects(callback))) return false;
    const mayWrap = !this.isShared(callback, to, !isWatched && REMOVAL.test(to.name));
    if (isWatched && !mayWrap) callbacks.noteOriginal(callback);
    return mayWrap;
  }

  private isShared(callback: Method, { name, roots }: Destination, scansAgain: boolean): boolean {
    // The key omits the method's name, because `off` must get a listener in the same form as `on`.
    const key = `${name.replace(/\.[\w$]+\(\.\.\.\)$/, "")} ${sourceOf(callback)}`;
    if (!this.shared.has(key) || (scansAgain && !this.shared.get(key)))
      this.shared.set(key, this.host.stored.locator.isShared(callback, roots));
    return this.shared.get(key)!;
  }
}
