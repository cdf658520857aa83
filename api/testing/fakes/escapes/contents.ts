/** Lists the objects and methods inside a value that a function and a fake exchange. */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { namedMembersOf } from "../copies/named-members.ts";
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
  tagOf,
} from "../shapes.ts";

/** `objectsIn` searches this many levels of nested objects. */
const DEPTH = 5;

type IsOpen = (each: object) => boolean;

export interface Contents {
  /** The value and the objects in it, except for functions and proxies. The outer ones come first. */
  readonly objects: Set<object>;
  readonly functions: Set<Method>;
}

const hasContents: IsOpen = (each) => !isBuiltIn(each) || isCollection(each);

function contentsOf(value: unknown, isOpen: IsOpen, depthMax: number): Contents {
  const [objects, functions] = [new Set<object>(), new Set<Method>()];
  let level = [value];
  for (let depth = 0; depth < depthMax && level.length > 0; depth++) {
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

export const objectsIn = (value: unknown, isOpen: IsOpen = hasContents): Set<object> =>
  contentsOf(value, isOpen, DEPTH).objects;

/** Lists the contents of a value that a function gets, including the members of callable clients. */
export function shownContentsOf(value: unknown): Contents {
  const { objects, functions: all } = contentsOf(
    value,
    (each) => hasContents(each) && !isStream(each),
    Infinity,
  );
  // The fields of a mock hold the arguments of its calls.
  const functions = [...all].map(unreplaced).filter((each) => !isProxy(each) && !("mock" in each));
  for (const member of functions.flatMap((each) => (isClass(each) ? [] : childrenOf(each))))
    for (const each of objectsIn(member)) objects.add(each);
  return { objects, functions: new Set(functions) };
}

/** Rules out most of the objects in a large result quickly. */
function isOrdinary(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Array.prototype) return Reflect.ownKeys(value).at(-1) === "length";
  if (prototype === Date.prototype) return Reflect.ownKeys(value).length === 0;
  return prototype === Object.prototype && !(Symbol.toStringTag in value);
}

/** Lists the methods and object-valued fields that code has added to a built-in object, unless it is a promise or a stream. */
export function addedMembersOf(value: object): Member[] {
  if (isOrdinary(value)) return [];
  if (!isBuiltIn(value) || isFunction(value) || tagOf(value) === "Promise" || isStream(value)) return [];
  if (!isFunction(Reflect.get(globalThis, tagOf(value)))) return [];
  const inherited = addedMethodsOf(value).filter(({ holder }) => holder !== value);
  // The platform keeps its own state under symbols.
  const own = namedMembersOf(value).filter((each) => typeof each.key === "string" && isObject(each.value));
  return [...own, ...inherited];
}
