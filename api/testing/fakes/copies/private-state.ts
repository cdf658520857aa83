/**
 * For older runtimes, a compiler keeps private fields in a `WeakMap`, where a copy of their object finds nothing. The methods that use
 * such fields therefore run on the original.
 */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { sourceOf } from "../identity/method-source.ts";
import { unreplaced } from "../replacements.ts";
import { isFunction, isObject, type Method, membersOf, tagOf } from "../shapes.ts";

/** Matches `states.get(this)`, and the helpers of TypeScript, Babel, SWC and esbuild. */
const STATE_LOOKUP =
  /\.(get|has)\(this\)|(private_?(field|method|get|set|in|wrapper)|ClassBrand)\w*\)?\(([\w$]+, ?)?this[,)]/i;

/** Matches `states.set(this, value)`. A utility such as Lodash's `set` has three arguments. */
const STATE_CHANGE = /\.set\(this,(?:[^,()[\]{}]|\([^()]*\)|\[[^\]]*\]|\{[^}]*\})*\)/;

const isStateful = (code: unknown): boolean =>
  isFunction(code) && [STATE_LOOKUP, STATE_CHANGE].some((each) => each.test(sourceOf(unreplaced(code))));

/** Marks the members that `delegate` has defined. Unlike a `WeakSet`, a property also shows through a proxy. */
const DELEGATES = Symbol("delegates");

const originals = new WeakMap<object, object>();
const keysByPrototype = new WeakMap<object, PropertyKey[]>();

/** Returns the object on which some of a copy's methods run, or undefined for any other value. */
export const delegateOf = (copy: unknown): object | undefined => originals.get(copy as object);

export const isDelegating = (method: Method): boolean => Object.hasOwn(method, DELEGATES);

/** Lists the methods and accessors of an object's class that look up its private state. */
export function statefulKeysOf(value: object): PropertyKey[] {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === null) return [];
  if (!keysByPrototype.has(prototype)) {
    const stateful = membersOf(prototype).filter(({ value, get, set }) => [value, get, set].some(isStateful));
    keysByPrototype.set(
      prototype,
      stateful.map(({ key }) => key),
    );
  }
  return keysByPrototype.get(prototype)!;
}

/** Whether a copy would have none of an object's data. Such an object is shared, so that code such as `Money.sum(list)` also works. */
export const isAllPrivate = (value: object): boolean =>
  !isProxy(value) &&
  statefulKeysOf(value).length > 0 &&
  tagOf(value) === "Object" &&
  Reflect.ownKeys(value).length === 0;

/** A method such as `equals` also reads the private fields of its argument. */
const rootOf = (value: unknown): unknown => (delegateOf(value) ? rootOf(delegateOf(value)) : value);

/** Makes some members of a copy act on its original. `shown` converts their results. */
export function delegate(
  copy: object,
  original: object,
  keys: readonly PropertyKey[],
  shown: (result: unknown) => unknown = (result) => (result === original ? copy : result),
): void {
  originals.set(copy, original);
  // A field hides a method of the class. But the copy of a copy must replace the members that this function gave the first copy.
  for (const key of keys.filter((each) => originals.has(original) || !Object.hasOwn(copy, each))) {
    const read = (): unknown => Reflect.get(original, key);
    const call: Method = (...given) => shown(Reflect.apply(read() as Method, original, given.map(rootOf)));
    const isMethod = isFunction(membersOf(original).find((each) => each.key === key)?.value);
    const member = isMethod
      ? { value: Object.assign(call, { [DELEGATES]: true }), writable: true }
      : { get: () => shown(read()), set: (value: unknown) => Reflect.set(original, key, value) };
    Reflect.defineProperty(copy, key, { ...member, configurable: true });
  }
}

/** Lets each copy in an argument or a result use the private fields of its original. */
export function keepPrivateState(copies: ReadonlyMap<unknown, unknown>): void {
  for (const [original, copy] of copies) {
    const keys = isObject(original) && isObject(copy) && copy !== original ? statefulKeysOf(original) : [];
    if (keys.length > 0) delegate(copy as object, original as object, keys);
  }
}
