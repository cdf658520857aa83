/**
 * Turns the asynchronous methods that a fake has added to a built-in object into operations, as in `class Socket extends EventTarget`
 * or `Object.assign(rows, { nextPage })`. A stand-in would not pass for an array or a `Response`, so the function keeps the object, and
 * the methods are wrapped in place until the run ends.
 */

import { runningActivation } from "../../../../models/async/activation.ts";
import { isReplacedBy, unreplaced } from "../replacements.ts";
import { isAsync, isClass, isDisposer, isFunction, isThenable, type Method, plainly } from "../shapes.ts";
import { isDeclaredElsewhere, type Watcher } from "../watcher.ts";
import { extensionsOf, objectsIn, shownContentsOf } from "./contents.ts";

interface Host {
  readonly watcher: Watcher;
  readonly learnt: Map<string, readonly PropertyKey[]>;
  needsV5: boolean;
  isCallback(value: Method): boolean;
}

/** The result or the property in which a function has got an object. */
export interface Source {
  readonly name: string;
  /** Calls a method as its stand-in would. */
  call(name: string, method: Method, self: unknown, given: unknown[]): unknown;
}

/** The entries of `learnt` for a method. */
const returnsPromise = (name: string): string => `the added method ${name} returns a promise`;
const callsStandIns = (name: string): string => `the added method ${name} calls stand-ins`;

export class AddedMethods {
  private readonly sources = new WeakMap<object, Source>();
  /** The methods of the functions' own objects, which a fake may hand back. */
  private readonly ofFunctions = new WeakSet<Method>();
  private readonly wrappers = new WeakSet<Method>();
  /** The names of the methods that have been operations in this run. */
  private readonly operations = new Set<string>();
  private readonly host: Host;

  constructor(host: Host) {
    this.host = host;
  }

  /** Notes a value that a function gives to a fake. */
  noteGiven(value: unknown): void {
    for (const object of objectsIn(value))
      for (const { value: member } of this.sources.has(object) ? [] : extensionsOf(object))
        if (isFunction(member) && !this.isWrapped(member)) this.ofFunctions.add(unreplaced(member));
  }

  /** Wraps the added methods in a value that a function gets from a fake. */
  noteShown(value: unknown, source: Source): void {
    const { replacements } = this.host.watcher;
    for (const object of shownContentsOf(value).objects)
      for (const { holder, key, value: member } of extensionsOf(object)) {
        if (!isFunction(member) || this.keepsIdentity(unreplaced(member), key)) continue;
        this.sources.set(object, source);
        if (this.isWrapped(member)) continue;
        const wrapper = this.wrapperOf(member, holder, key);
        if (!replacements.replace(holder, key, "value", wrapper))
          replacements.shadow(object, key, () => wrapper);
      }
  }

  /**
   * Notes that the method of an operation has made an asynchronous call of a stand-in, as `ackAll` does for each message. An added
   * method then runs in its function instead, so that each of those calls is an operation.
   */
  noteInnerCall(name: string): void {
    if (this.operations.has(name)) this.host.learnt.set(callsStandIns(name), []);
  }

  private keepsIdentity(method: Method, key: string | symbol): boolean {
    if (isClass(method) || this.ofFunctions.has(method) || this.host.isCallback(method)) return true;
    return typeof key === "string" && isDeclaredElsewhere(method, key);
  }

  private isWrapped(member: Method): boolean {
    return isReplacedBy(member, (each) => this.wrappers.has(each));
  }

  /** `member` may be a wrapper of `EscapedObjects`, which warns about the calls that do not become operations. */
  private wrapperOf(member: Method, holder: object, key: string | symbol): Method {
    const { host, sources, operations } = this;
    const method = unreplaced(member);
    function apply(_: Method, self: object, given: unknown[]): unknown {
      // Code may take a function out of a field, and call it without its object.
      const source = sources.get(self) ?? sources.get(holder);
      if (source === undefined || runningActivation() === undefined || host.watcher.isInFake)
        return Reflect.apply(member, self, given);
      const name = `${source.name}.${String(key)}`;
      if (
        (isAsync(method) || host.learnt.has(returnsPromise(name))) &&
        !host.learnt.has(callsStandIns(name))
      ) {
        host.needsV5 = true;
        operations.add(name);
        return source.call(name, method, self, given);
      }
      const result = Reflect.apply(member, self, given);
      if (isThenable(result)) host.learnt.set(returnsPromise(name), []);
      return result;
    }
    const proxy = new Proxy(member, { apply });
    const wrapper = isDisposer(key) ? plainly(proxy) : proxy;
    this.wrappers.add(wrapper);
    return wrapper;
  }
}
