/** The methods and getters that bokisim has replaced on a fake's objects for one run. */

import { isFunction, type Method, shadows } from "./shapes.ts";

const replaced = new WeakMap<Method, Method>();

/** Returns a class's own method, whose source a replacement hides. */
export const unreplaced = (method: Method): Method =>
  replaced.has(method) ? unreplaced(replaced.get(method)!) : method;

/** A method can have several layers of wrappers. Returns whether `isOfKind` holds for any layer. */
export const isReplacedBy = (member: Method, isOfKind: (replacement: Method) => boolean): boolean =>
  isOfKind(member) || (replaced.has(member) && isReplacedBy(replaced.get(member)!, isOfKind));

export class Replacements {
  private readonly restorers: (() => void)[] = [];

  /** Returns false if the member cannot be changed. */
  replace(holder: object, key: PropertyKey, field: "value" | "get" | "set", wrapped: Method): boolean {
    const member = Reflect.getOwnPropertyDescriptor(holder, key)!;
    if (member[field] !== wrapped) replaced.set(wrapped, member[field]);
    this.restorers.push(() => {
      if (Reflect.getOwnPropertyDescriptor(holder, key)?.[field] === wrapped)
        Reflect.defineProperty(holder, key, member);
    });
    return Reflect.defineProperty(holder, key, { [field]: wrapped });
  }

  /** Wraps an inherited method on one built-in object, because its class must not change. */
  override(object: object, key: string, around: (call: () => unknown) => unknown): void {
    this.shadow(
      object,
      key,
      (method) =>
        (...given) =>
          around(() => Reflect.apply(method, object, given)),
    );
  }

  /** Gives an object its own version of an inherited method. */
  shadow(object: object, key: PropertyKey, wrap: (method: Method) => Method): void {
    const method: unknown = Reflect.get(object, key);
    if (!isFunction(method) || Object.hasOwn(object, key)) return;
    const value = wrap(method);
    shadows.add(value);
    Reflect.defineProperty(object, key, { value, configurable: true, writable: true });
    this.restorers.push(() => Reflect.deleteProperty(object, key));
  }

  /** The latest replacement is undone first, because it may have wrapped an earlier one. */
  restore(): void {
    for (const restore of this.restorers.splice(0).reverse()) restore();
  }
}
