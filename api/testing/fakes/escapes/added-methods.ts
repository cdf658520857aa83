/**
 * Implements the option `addsRemoteMethods`, which turns the asynchronous methods that a fake has added to a built-in object into
 * operations. `Array.isArray` would reject a stand-in, so the function keeps the real object, and its methods are wrapped in place
 * until the run ends.
 */

import { runningActivation } from "../../../../models/async/activation.ts";
import { isReplacedBy, unreplaced } from "../replacements.ts";
import { isAsync, isClass, isDisposer, isFunction, isThenable, type Method, plainly } from "../shapes.ts";
import { isDeclaredElsewhere, type Watcher } from "../watcher.ts";
import { addedMembersOf, objectsIn, shownContentsOf } from "./contents.ts";

interface Host {
  readonly watcher: Watcher;
  readonly learnt: Map<string, readonly PropertyKey[]>;
  isCallback(value: Method): boolean;
}

/** The result or the property in which a function has got an object. */
export interface Source {
  readonly name: string;
  /** Calls a method as its stand-in would. */
  call(name: string, method: Method, self: unknown, given: unknown[]): unknown;
}

export class AddedMethods {
  private readonly sources = new WeakMap<object, Source>();
  /** The methods of the functions' own objects, which a fake may hand back. */
  private readonly ofFunctions = new WeakSet<Method>();
  private readonly wrappers = new WeakSet<Method>();
  private readonly host: Host;

  constructor(host: Host) {
    this.host = host;
  }

  /** Notes a value that a function gives to a fake. */
  noteGiven(value: unknown): void {
    for (const object of objectsIn(value))
      for (const { value: member } of this.sources.has(object) ? [] : addedMembersOf(object))
        if (isFunction(member) && !this.isWrapped(member)) this.ofFunctions.add(unreplaced(member));
  }

  /** Wraps the added methods in a value that a function gets from a fake. */
  noteShown(value: unknown, source: Source): void {
    const { replacements } = this.host.watcher;
    for (const object of shownContentsOf(value).objects)
      for (const { holder, key, value: member } of addedMembersOf(object)) {
        if (!isFunction(member) || this.keepsIdentity(unreplaced(member), key)) continue;
        this.sources.set(object, source);
        if (this.isWrapped(member)) continue;
        const wrapper = this.wrapperOf(member, holder, key);
        if (!replacements.replace(holder, key, "value", wrapper))
          replacements.shadow(object, key, () => wrapper);
      }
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
    const { host, sources } = this;
    const method = unreplaced(member);
    function apply(_: Method, self: object, given: unknown[]): unknown {
      // Code may take a function out of a field, and call it without its object.
      const source = sources.get(self) ?? sources.get(holder);
      if (source === undefined || runningActivation() === undefined || host.watcher.isInFake)
        return Reflect.apply(member, self, given);
      const name = `${source.name}.${String(key)}`;
      const returnsPromise = `the added method ${name} returns a promise`;
      if (isAsync(method) || host.learnt.has(returnsPromise)) return source.call(name, method, self, given);
      const result = Reflect.apply(member, self, given);
      if (isThenable(result)) host.learnt.set(returnsPromise, []);
      return result;
    }
    const proxy = new Proxy(member, { apply });
    const wrapper = isDisposer(key) ? plainly(proxy) : proxy;
    this.wrappers.add(wrapper);
    return wrapper;
  }
}
