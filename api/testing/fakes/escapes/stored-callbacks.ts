/**
 * Wraps the callbacks that functions give to synchronous methods, constructors and properties, so that the run sees the objects which
 * a fake later passes to them. `Callbacks` and `StoredWrappers` hide these wrappers from the test, as they hide those of operations.
 */

import { types } from "node:util";
import { hasHiddenState } from "../../../../models/system/isolation/detached-copy.ts";
import { readableValuesOf } from "../../../../models/system/user-code/readable-fields.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import type { Callbacks, Destination } from "../identity/callbacks.ts";
import { immutableCopiesOf } from "../identity/immutable-copies.ts";
import { sourceOf } from "../identity/method-source.ts";
import type { StoredWrappers } from "../identity/stored-wrappers.ts";
import {
  addedMethodsOf,
  fieldsOf,
  isBuiltIn,
  isClass,
  isCollection,
  isFunction,
  isHolder,
  isObject,
  isReadOnly,
  type Method,
  OPTIONS_DEPTH,
  storedIn,
  tagOf,
} from "../shapes.ts";
import { objectView } from "../views.ts";
import { mayReturnListener, mayUseObjects } from "./callback-source.ts";

export interface Host {
  readonly callbacks: Callbacks;
  readonly stored: StoredWrappers;
  isCallback(value: Method): boolean;
}

/** See `Escapes`. */
interface Routes {
  invokeStored(to: Destination, callback: Method, self: unknown, given: unknown[]): unknown;
  track(holder: object, to: Destination, forms: Forms): void;
}

/** The methods that look a listener up. The fake probably has that listener, even if it lacked others with the same source text. */
const REMOVAL =
  /\b(off|remove|delete|un(subscribe|register|listen|watch|bind)|listenerCount)([A-Z]\w*)?\(\.\.\.\)$/;

/** Represents, in a scan, a listener that is not known yet. */
const ANY_LISTENER: Method = () => {};

/** Each listener costs a scan. A function with more fields than this is probably a mock or a library's client. */
const FIELDS_MAX = 8;

/** Lists the members that may be or hold listeners. An emitter keeps its own in a field that starts with an underscore. */
function candidatesIn(value: object): unknown[] {
  if (Array.isArray(value)) return readableValuesOf(value);
  if (isFunction(value) && (Object.keys(value).length > FIELDS_MAX || "mock" in value)) return [];
  if (isHolder(value))
    return isCollection(value) ? [...value.values(), ...readableValuesOf(value)] : fieldsOf(value);
  const isFrozenCode = isFunction(value) && Object.isFrozen(value);
  // `GivenObjects` cannot replace the static methods of a frozen class. A view can, unless they need private fields.
  if (isFrozenCode && /\bstatic #/.test(sourceOf(value))) return [];
  const keys = isFrozenCode ? Object.getOwnPropertyNames(value) : Object.keys(value);
  return keys.flatMap((key) => (key.startsWith("_") || key === "prototype" ? [] : [storedIn(value, key)]));
}

/** Whether a value is a built-in object that can hold no listener. */
const isOpaque = (value: object): boolean =>
  isBuiltIn(value) &&
  !isFunction(value) &&
  !isCollection(value) &&
  !addedMethodsOf(value).some(({ holder }) => holder === value);

type Forms = ReadonlyMap<unknown, object>;

/** Whether an object has one of these listeners in a field that cannot change. Its methods must work on a view. */
const hasReadOnly = (holder: object, forms: Forms): boolean =>
  !isCollection(holder) &&
  !hasHiddenState(holder) &&
  Reflect.ownKeys(holder).some((key) => isReadOnly(holder, key) && forms.has(storedIn(holder, key)));

/** Returns a copy or a view that shows the wrappers of an object's listeners. */
function substituteFor(holder: object, forms: Forms): object | undefined {
  if (Object.isFrozen(holder) && !isFunction(holder)) return immutableCopiesOf([holder], forms).get(holder);
  return objectView(holder, {
    get: (_, key) => forms.get(storedIn(holder, key)) ?? Reflect.get(holder, key),
  });
}

export class StoredCallbacks {
  hasWrapped = false;
  /** For an object's name and a callback's source text, whether that object must get the original. Scans are slow. */
  private readonly shared = new Map<string, boolean>();
  /** For each object with read-only callbacks, the copy or the view that fakes get. */
  private readonly copies = new WeakMap<object, object>();
  private readonly host: Host;
  private readonly routes: Routes;

  constructor(host: Host, routes: Routes) {
    this.host = host;
    this.routes = routes;
  }

  /** Returns the value to give to the fake. An object keeps its identity, unless its listeners are read-only. */
  passed(
    value: unknown,
    to: Destination,
    depth: number = OPTIONS_DEPTH,
    seen: Set<object> = new Set(),
  ): unknown {
    if (!isObject(value) || isProxy(value)) return value;
    const form = this.withWrappedMembers(value, to, depth, seen);
    return isFunction(value) && this.mayWrap(value, to) ? this.wrapperOf(value, to) : form;
  }

  private withWrappedMembers(value: object, to: Destination, depth: number, seen: Set<object>): unknown {
    if (this.copies.has(value)) return this.copies.get(value);
    if (depth === 0 || seen.has(value) || isOpaque(value)) return value;
    seen.add(value);
    // A module's exports cannot change, and a test runner may provide them through getters.
    const holder = tagOf(value) === "Module" ? Object.freeze({ ...value }) : value;
    const forms = new Map<unknown, object>();
    for (const member of candidatesIn(holder)) {
      // An instance inside another may be a library's client, so only its own listeners are wrapped.
      const isNested = !isHolder(holder) && isObject(member) && !isProxy(member) && !isHolder(member);
      const form = this.passed(member, to, isNested ? Math.min(depth - 1, 1) : depth - 1, seen);
      if (!Object.is(form, member)) forms.set(member, form as object);
    }
    if (forms.size === 0 && !isHolder(holder)) return value;
    const isFrozen = Object.isFrozen(holder) && !types.isMap(holder);
    if (!isFrozen)
      this.routes.track(holder, { ...to, roots: [holder, ...to.roots], added: to.added ?? {} }, forms);
    const needsSubstitute = forms.size > 0 && (isFrozen || hasReadOnly(holder, forms));
    // The body could not remove a copy from a fake that all runs share.
    if (needsSubstitute && !this.host.stored.locator.sharing.reachOfBody().visited.has(value))
      this.copies.set(value, substituteFor(holder, forms) ?? value);
    return this.copies.get(value) ?? value;
  }

  /**
   * Returns the destination of the listeners that a getter or a method returns. The scan runs now, because it would find each such
   * listener in the fake once that holds the method's object.
   */
  forResults(to: Destination): Destination {
    return { ...to, isUnshared: to.isUnshared || !this.isShared(ANY_LISTENER, to, false) };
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
      this.routes.invokeStored(to, callback, self, given),
    );
  }

  private needsWrapper(callback: Method): boolean {
    const { callbacks } = this.host;
    const isKept = isClass(callback) || this.host.isCallback(callback) || callbacks.isBypassed(callback);
    return (
      callbacks.watched(callback) !== callback ||
      (!isKept && (mayUseObjects(callback) || mayReturnListener(callback)))
    );
  }

  private mayWrap(callback: Method, to: Destination): boolean {
    const { callbacks } = this.host;
    const isWatched = callbacks.watched(callback) !== callback;
    if (!this.needsWrapper(callback)) return false;
    const mayWrap = to.isUnshared || !this.isShared(callback, to, !isWatched && REMOVAL.test(to.name));
    if (isWatched && !mayWrap) callbacks.noteOriginal(callback);
    return mayWrap;
  }

  private isShared(callback: Method, to: Destination, scansAgain: boolean): boolean {
    // The key omits the method's name, because `off` must get a listener in the same form as `on`.
    const key = `${to.name.replace(/\.[\w$]+\(\.\.\.\)$/, "")} ${sourceOf(callback)}`;
    if (!this.shared.has(key) || (scansAgain && !this.shared.get(key)))
      this.shared.set(key, this.host.stored.locator.sharing.isShared(callback, to));
    return this.shared.get(key)!;
  }
}
