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

/** Lists a value and the objects in it, except for functions and proxies. The outer ones come first. */
export function objectsIn(
  value: unknown,
  isOpen: (each: object) => boolean = (each) => isCollection(each) || !isBuiltIn(each),
): Set<object> {
  const found = new Set<object>();
  let level = [value];
  for (let depth = 0; depth < DEPTH; depth++)
    level = level.flatMap((each) => {
      if (!isObject(each) || isFunction(each) || isProxy(each) || found.has(each)) return [];
      found.add(each);
      return isOpen(each) ? childrenOf(each) : [];
    });
  return found;
}

/** Lists the functions in some objects, and the value itself if it is one. A mock's fields hold the arguments of its calls. */
export const functionsIn = (value: unknown, objects: readonly object[]): Method[] =>
  [value, ...objects.filter((each) => isCollection(each) || !isBuiltIn(each)).flatMap(childrenOf)]
    .filter(isFunction)
    .map(unreplaced)
    .filter((each) => !isProxy(each) && !("mock" in each));

/** Like `objectsIn`, but includes the members of callable clients. */
export function shownObjectsIn(value: unknown): object[] {
  const objects = [...objectsIn(value)];
  const members = functionsIn(value, objects).flatMap((each) => (isClass(each) ? [] : childrenOf(each)));
  return members.length === 0 ? objects : [...objects, ...objectsIn(members)];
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

/** Lists the methods and the fields with objects that code has added to a built-in object. Promises and streams have rules of their own. */
export function extensionsOf(value: object): Member[] {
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
