/** Watches the objects that a fake passes to the methods of a function's own objects and classes, such as observers, jobs and emitters. */

import { EventEmitter } from "node:events";
import { Stream } from "node:stream";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import type { Destination } from "../identity/callbacks.ts";
import { internalsOf } from "../identity/internals.ts";
import { sourceOf } from "../identity/method-source.ts";
import {
  addedMethodsOf,
  isAsync,
  isBuiltIn,
  isClass,
  isFunction,
  isObject,
  type Method,
  membersOf,
  OBSERVER_METHODS,
  storedIn,
} from "../shapes.ts";
import { type EscapedObjects, type Host, isOfNode, type Side } from "./escaped-objects.ts";
import type { StoredCallbacks } from "./stored-callbacks.ts";

export interface Invocation {
  readonly callback: Method;
  readonly self: unknown;
  readonly given: unknown[];
  /** The end of the warnings about the objects in `self` and `given`. */
  readonly reason: string;
  readonly side?: Side;
  /** Whether the callback may be a method such as `on`, which stores a fake's function or proxy and later compares it. */
  readonly mayStore?: boolean;
  /** Runs the callback with other arguments. */
  readonly call?: (inputs: unknown[]) => unknown;
}

/** See `Escapes`. */
interface Routes {
  readonly objects: EscapedObjects;
  invoke(invocation: Invocation): unknown;
}

/** Whether a method's name suggests that a fake calls it for an event. */
const isHandlerName = (key: PropertyKey): boolean =>
  OBSERVER_METHODS.includes(key) || /^(on[A-Z]|onmessage$|handle|process)/.test(String(key));

/** Lists the fields in which a class and its base classes store the parameters of their constructors. */
function parameterFieldsOf(type: unknown): string[] {
  if (!isFunction(type) || isProxy(type) || !isClass(type)) return [];
  const [, parameters = "", body = ""] = /\bconstructor\s*\(([^)]*)\)(.*)/s.exec(sourceOf(type)) ?? [];
  const names: readonly string[] = parameters.match(/[\w$]+/g) ?? [];
  const fields = [...body.matchAll(/\bthis\.(#?[\w$]+)\s*=\s*([\w$]+)/g)].flatMap(([, field, value]) =>
    names.includes(value!) ? field! : [],
  );
  return [...fields, ...parameterFieldsOf(Object.getPrototypeOf(type))];
}

export class GivenObjects {
  /** For the prototype of each class that a function has given to a fake, the fields that hold the arguments of its constructor. */
  private readonly classes = new WeakMap<object, readonly string[]>();
  private readonly host: Host;
  private readonly routes: Routes;
  private readonly callbacks: StoredCallbacks;

  constructor(host: Host, routes: Routes, callbacks: StoredCallbacks) {
    this.callbacks = callbacks;
    this.host = host;
    this.routes = routes;
  }

  watch(given: unknown, to: Destination, reason: string): void {
    if (!isObject(given) || isProxy(given)) return;
    if (isFunction(given) && isClass(given)) {
      if (this.classes.has(given.prototype) || isOfNode(given.prototype)) return;
      this.classes.set(given.prototype, parameterFieldsOf(given));
      for (const holder of [given, given.prototype]) {
        this.routes.objects.noteOwn(holder);
        this.watchMembers(holder, to, reason);
      }
    } else if (this.routes.objects.isOwn(given)) {
      this.watchMembers(given, to, reason);
      this.watchEmitter(given, reason);
    }
  }

  private watchMembers(given: object, to: Destination, reason: string): void {
    const members = isBuiltIn(given) && !isFunction(given) ? addedMethodsOf(given) : membersOf(given);
    for (const { holder, key, value, get } of members) {
      const method: unknown = value ?? get;
      if (!isFunction(method) || isProxy(method) || isClass(method)) continue;
      if (this.host.isCallback(method) || isOfNode(holder) || holder === Function.prototype) continue;
      const mayStore = !isAsync(method) && !isHandlerName(key);
      // `StoredCallbacks` has examined the fields, which a fake may compare.
      const isField = holder === given && !this.classes.has(given) && !isFunction(given);
      const mayGetObjects = method.length > 0 || Boolean(this.classes.get(given)?.length);
      if (get === undefined && mayStore && (isField || !mayGetObjects)) continue;
      const wrap = get && this.callbacks.forGetters(to);
      const apply = (callback: Method, self: unknown, inputs: unknown[]): unknown => {
        // A fake may take a method from its object, and call it without that receiver.
        const owner = isField || self === undefined ? given : self;
        if (!this.isCalledByFake(owner, reason)) return Reflect.apply(callback, self, inputs);
        if (wrap && this.routes.objects.isInFake) return wrap(Reflect.apply(callback, self, inputs));
        if (wrap) return Reflect.apply(callback, self, inputs);
        return this.routes.invoke({ callback, self, given: inputs, reason, side: "argument", mayStore });
      };
      this.routes.objects.steps++;
      this.host.watcher.replacements.replace(
        holder,
        key,
        get ? "get" : "value",
        new Proxy(method, { apply }),
      );
    }
  }

  /** The classes of Node.js must not change, so each emitter gets a method of its own. */
  private watchEmitter(given: object, reason: string): void {
    const isEmitter = given instanceof EventEmitter && !(given instanceof Stream);
    if (!isEmitter && !(given instanceof EventTarget && !(given instanceof AbortSignal))) return;
    const apply = (callback: Method, self: unknown, inputs: unknown[]): unknown =>
      this.isCalledByFake(self, reason)
        ? this.routes.invoke({ callback, self, given: inputs, reason, side: "argument" })
        : Reflect.apply(callback, self, inputs);
    this.routes.objects.steps++;
    const key = isEmitter ? "emit" : "dispatchEvent";
    this.host.watcher.replacements.shadow(given, key, (method) => new Proxy(method, { apply }));
  }

  /** If the fake has created the receiver from a function's class, this also watches the arguments that the constructor has stored. */
  private isCalledByFake(self: unknown, reason: string): boolean {
    const { objects } = this.routes;
    if (!isObject(self) || isProxy(self) || objects.isInFunction) return false;
    const fields = objects.isOwn(self) ? undefined : this.classes.get(Object.getPrototypeOf(self));
    if (fields !== undefined) objects.noteOwn(self);
    const hidden = new Map(fields?.some((key) => key.startsWith("#")) ? internalsOf(self).others : []);
    for (const key of fields ?? []) objects.watch(hidden.get(key) ?? storedIn(self, key), reason);
    return objects.isOwn(self);
  }
}
