/** Lists the objects and methods inside a value that a function and a fake exchange. */

import { handles } from "../../../../models/system/operations/show-value.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { unreplaced } from "../replacements.ts";
import {
  addedMethodsOf,
  childrenOf,
  isBuiltIn,
  isClass,
  isCollection,
  isFunction,
  isObject,
  isStream,
  type Member,
  type Method,
  memberOf,
  tagOf,
} from "../shapes.ts";

/** The levels of a result or of arguments that are searched. */
const DEPTH = 5;

type IsOpen = (each: object) => boolean;

export interface Contents {
  /** The value and the objects in it, except for functions and proxies. The outer ones come first. */
  readonly objects: Set<object>;
  readonly functions: Set<Method>;
}

function contentsOf(
  value: unknown,
  isOpen: IsOpen = (each) => !isBuiltIn(each) || isCollection(each),
): Contents {
  const [objects, functions] = [new Set<object>(), new Set<Method>()];
  let level = [value];
  for (let depth = 0; depth < DEPTH; depth++) {
    const next: unknown[] = [];
    for (const each of level) {
      if (isFunction(each)) functions.add(each);
      if (typeof each !== "object" || each === null || isProxy(each) || objects.has(each)) continue;
      objects.add(each);
      if (isOpen(each)) for (const child of childrenOf(each)) next.push(child);
    }
    level = next;
  }
  return { objects, functions };
}

export const objectsIn = (value: unknown, isOpen?: IsOpen): Set<object> => contentsOf(value, isOpen).objects;

/** Lists the contents of a value that a function gets, including the members of callable clients. */
export function shownContentsOf(value: unknown): Contents {
  const { objects, functions: all } = contentsOf(value);
  // The fields of a mock hold the arguments of its calls.
  const functions = [...all].map(unreplaced).filter((each) => !isProxy(each) && !("mock" in each));
  for (const member of functions.flatMap((each) => (isClass(each) ? [] : childrenOf(each))))
    for (const each of objectsIn(member)) objects.add(each);
  return { objects, functions: new Set(functions) };
}

/** Lists the own members of an object, without the elements of a list. */
export function namedMembersOf(value: object): Member[] {
  // Listing the keys of a buffer would create a string for each byte.
  if (ArrayBuffer.isView(value)) return [];
  const keys = Reflect.ownKeys(value);
  // The indices of an array come before its first other key, which is always `length`.
  return keys
    .slice(Array.isArray(value) ? keys.lastIndexOf("length") + 1 : 0)
    .map((key) => memberOf(value, key));
}

/** Rules out most of the objects in a large result quickly. */
function isOrdinary(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Array.prototype) return Reflect.ownKeys(value).at(-1) === "length";
  if (prototype === Date.prototype) return Reflect.ownKeys(value).length === 0;
  return prototype === Object.prototype && !(Symbol.toStringTag in value);
}

/** Lists the methods and the fields with objects that code has added to a built-in object. Promises and streams have rules of their own. */
export function extensionsOf(value: object): Member[] {
  if (isOrdinary(value)) return [];
  if (!isBuiltIn(value) || isFunction(value) || tagOf(value) === "Promise" || isStream(value)) return [];
  if (!isFunction(Reflect.get(globalThis, tagOf(value)))) return [];
  const inherited = addedMethodsOf(value).filter(({ holder }) => holder !== value);
  // A buffer's own keys are not listed, but it may have got its own version of an inherited method.
  if (ArrayBuffer.isView(value))
    return inherited.map((each) => (Object.hasOwn(value, each.key) ? memberOf(value, each.key) : each));
  // The platform keeps its own state under symbols.
  const own = namedMembersOf(value).filter((each) => typeof each.key === "string" && isObject(each.value));
  return [...own, ...inherited];
}

/** Whether a method can reach a stand-in through its receiver. */
export function reachesStandIn(self: unknown): boolean {
  if (!isObject(self) || isProxy(self)) return handles.has(self as object);
  const contents = [...childrenOf(self), ...namedMembersOf(self).map(({ value }) => value)];
  return [...objectsIn(contents)].flatMap(childrenOf).some((each) => handles.has(each as object));
}
