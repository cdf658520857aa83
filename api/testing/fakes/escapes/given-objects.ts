/** Watches the objects that a fake passes to the methods of a function's own objects and classes, such as observers, jobs and emitters. */

import { EventEmitter } from "node:events";
import { Stream } from "node:stream";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { namedKeysOf } from "../copies/named-members.ts";
import type { Destination } from "../identity/callbacks.ts";
import { internalsOf } from "../identity/internals.ts";
import { sourceOf } from "../identity/method-source.ts";
import {
  addedMethodsOf,
  childrenOf,
  isAsync,
  isBuiltIn,
  isClass,
  isFunction,
  isHolder,
  isObject,
  isSmall,
  type Method,
  mayHideListeners,
  membersOf,
  OBSERVER_METHODS,
  storedIn,
} from "../shapes.ts";
import { isVisitor, mayReturnListener, mayUseObjects } from "./callback-source.ts";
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
  /** The fake that has got the callback, if it may also call a listener which that callback returns. */
  readonly to?: Destination | undefined;
  /** Runs the callback with other arguments. */
  readonly call?: (inputs: unknown[]) => unknown;
}

/** See `Escapes`. */
interface Routes {
  readonly objects: EscapedObjects;
  invoke(invocation: Invocation): unknown;
  returned(call: () => unknown, invocation: Pick<Invocation, "self" | "given" | "to">): unknown;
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

const KINDS = ["value", "get", "set"] as const;

/** A fake may call `app.orders.created.handle(...)` on a function's `app`. */
const NESTING = 2;

/** Lists the objects with methods in the public fields of an instance, and in the lists and maps there. */
function instancesIn(instance: object): object[] {
  const keys = ArrayBuffer.isView(instance) ? namedKeysOf(instance).map(String) : Object.keys(instance);
  const fields = keys.flatMap((key) => (key.startsWith("_") ? [] : [storedIn(instance, key)]));
  const isOpen = (each: unknown): each is object => isObject(each) && !isProxy(each) && !isFunction(each);
  return fields
    .filter(isOpen)
    .flatMap((each) =>
      isHolder(each) && isSmall(each) ? [each, ...childrenOf(each).filter(isOpen)] : [each],
    )
    .filter(mayHideListeners);
}

export class GivenObjects {
  /** For the prototype of each class that a function has given to a fake, the fields that hold the arguments of its constructor. */
  private readonly classes = new WeakMap<object, readonly string[]>();
  /** For each object, whether fakes have got it only inside others. It may then be a library's, whose calls must not count as a fake's. */
  private readonly isNested = new WeakMap<object, boolean>();
  private readonly host: Host;
  private readonly routes: Routes;
  private readonly callbacks: StoredCallbacks;

  constructor(host: Host, routes: Routes, callbacks: StoredCallbacks) {
    this.callbacks = callbacks;
    this.host = host;
    this.routes = routes;
  }

  watch(given: unknown, to: Destination, reason: string, depth: number = NESTING): void {
    if (!isObject(given) || isProxy(given)) return;
    const isNew = !this.isNested.has(given);
    if (isNew || depth === NESTING) this.isNested.set(given, depth < NESTING);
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
      // Later, the fake may have stored its own objects in the fields.
      for (const each of isNew && depth > 0 ? instancesIn(given) : [])
        this.watch(each, to, reason, depth - 1);
    }
  }

  private watchMembers(given: object, to: Destination, reason: string): void {
    const members = isBuiltIn(given) && !isFunction(given) ? addedMethodsOf(given) : membersOf(given);
    const slots = members.flatMap((each) =>
      KINDS.filter((kind) => isFunction(each[kind])).map((kind) => ({
        ...each,
        kind,
        method: each[kind] as Method,
      })),
    );
    for (const { holder, key, kind, method } of slots) {
      if (isProxy(method) || isClass(method)) continue;
      if (this.host.isCallback(method) || isOfNode(holder) || holder === Function.prototype) continue;
      const mayStore = !isAsync(method) && !isHandlerName(key);
      // `StoredCallbacks` has examined the fields, which a fake may compare.
      const isField = holder === given && !this.classes.has(given) && !isFunction(given);
      const mayGetObjects = method.length > 0 || mayUseObjects(method) || mayReturnListener(method);
      if (kind === "value" && mayStore && (isField || !mayGetObjects)) continue;
      const ofResult =
        kind === "get" || mayReturnListener(method) || isVisitor(method, 0)
          ? this.callbacks.forResults(to)
          : to;
      const apply = (callback: Method, self: unknown, inputs: unknown[]): unknown => {
        // A fake may take a method from its object, and call it without that receiver.
        const owner = isField || self === undefined ? given : self;
        if (!this.isCalledByFake(owner, reason)) return Reflect.apply(callback, self, inputs);
        if (kind === "get") {
          const read = (): unknown => Reflect.apply(callback, self, inputs);
          return this.routes.objects.isInFake
            ? this.routes.returned(read, { self, given: [], to: ofResult })
            : read();
        }
        return this.routes.invoke({
          callback,
          self,
          given: inputs,
          reason,
          side: "argument",
          mayStore,
          to: ofResult,
        });
      };
      this.routes.objects.steps++;
      const [{ replacements }, wrapper] = [this.host.watcher, new Proxy(method, { apply })];
      // A frozen prototype cannot change, but its instance can.
      if (!replacements.replace(holder, key, kind, wrapper) && kind === "value")
        replacements.shadow(given, key, () => wrapper);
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
    if (this.isNested.get(self) && !objects.isInFake) return false;
    const fields = objects.isOwn(self) ? undefined : this.classes.get(Object.getPrototypeOf(self));
    if (fields !== undefined) objects.noteOwn(self);
    const hidden = new Map(fields?.some((key) => key.startsWith("#")) ? internalsOf(self).others : []);
    for (const key of fields ?? []) objects.watch(hidden.get(key) ?? storedIn(self, key), reason);
    return objects.isOwn(self);
  }
}
