/** Distinguishes the parts of a client from the data that it returns. */

import { EventEmitter } from "node:events";
import type { Duplex } from "node:stream";
import { inspect } from "node:util";
import { WatchedPromise } from "../../../models/async/scope.ts";
import { readableValuesOf } from "../../../models/system/user-code/readable-fields.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";

export type Method = (...given: unknown[]) => unknown;
export type Collection = unknown[] | Map<unknown, unknown> | Set<unknown>;

export const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice(8, -1);
export const isObject = (value: unknown): value is object => Object(value) === value;
export const isFunction = (value: unknown): value is Method => typeof value === "function";
export const isClass = (value: Method): boolean =>
  Reflect.getOwnPropertyDescriptor(value, "prototype")?.writable === false;
export const has = (value: unknown, method: PropertyKey): boolean =>
  isObject(value) && isFunction(Reflect.get(value, method));
export const isThenable = (value: unknown): value is PromiseLike<unknown> => has(value, "then");

/** Unlike `then`, this answers immediately and does not hide an unhandled rejection. */
export const isPending = (value: unknown): boolean =>
  tagOf(value) === "Promise" &&
  /^[^{]*\{\s*<pending>/.test(inspect(value, { depth: 0, customInspect: false, colors: false }));

/** Returns the implementation of a mock, and any other function as it is. */
export function implementationOf(method: Method): Method {
  // An RPC client is a proxy that has every method, and would send this call to its server.
  if (!Object.hasOwn(method, "getMockImplementation")) return method;
  const mocked = (method as { getMockImplementation?(): unknown }).getMockImplementation?.();
  return isFunction(mocked) ? mocked : method;
}

/** Returns the arguments that a mock has recorded for its latest call. */
export const recordedBy = (method: Method): unknown[] | undefined =>
  Object.hasOwn(method, "mock")
    ? (method as { readonly mock?: { readonly calls?: unknown[][] } }).mock?.calls?.at?.(-1)
    : undefined;

export const isAsync = (value: unknown): boolean =>
  isFunction(value) && tagOf(implementationOf(value)) === "AsyncFunction";
export const isCollection = (value: unknown): value is Collection => /^(Array|Map|Set)$/.test(tagOf(value));
export const isStream = (value: unknown): boolean =>
  isObject(value) && ("_readableState" in value || "pipeThrough" in value);

/** The synchronous members of a web stream's reader, `releaseLock` and `closed`, create promises but send no request. */
export const isStreamReader = (value: unknown): boolean => /^ReadableStream\w+Reader$/.test(tagOf(value));

/** Whether more data may be written to a stream of Node.js. A copy would never get it. */
export const isOpenStream = (value: object): boolean =>
  !isProxy(value) &&
  Object.hasOwn(value, "_readableState") &&
  !(value as { readonly _readableState?: { readonly ended?: boolean } })._readableState?.ended;

/** Whether a stream of Node.js has nothing left to read or to write. */
export const isConsumed = ({ readableEnded, writable }: Partial<Duplex>): boolean =>
  readableEnded === true && !writable;

/** Whether a stream of Node.js can only be read, and nothing has tried that. */
export const isUntouched = ({ readableDidRead, readableFlowing, writable }: Partial<Duplex>): boolean =>
  readableDidRead === false && readableFlowing === null && writable === undefined;

/** The names of listener properties that a row of data is unlikely to have. A field such as `online` is data, and `onSuccess` may be. */
const SOCKET_SLOT = /^on([mM]essage|[oO]pen|[cC]lose|[dD]ata|[eE]vent|change|success|complete|load|end)$/;
const SLOT = new RegExp(SOCKET_SLOT, "i");

const hasSlot = (value: object, name: RegExp): boolean =>
  tagOf(value) === "Object" &&
  Object.keys(value).some((key) => {
    const member: unknown = name.test(key) && Reflect.getOwnPropertyDescriptor(value, key)!.value;
    return (member ?? null) === null || isFunction(member);
  });

/** Whether code may subscribe to a value by setting a property such as `onmessage`, which need not exist yet. */
const isSocket = (value: object): boolean =>
  hasSlot(value, SOCKET_SLOT) ||
  // This check must not run a getter, which may send a request.
  ["close", "send", "postMessage"].some((key) => !hasGetter(value, key) && has(value, key));

/** Whether setting a property subscribes to a socket. Any other assignment may only change a row of data. */
export const isSlotOfSocket = (value: object, key: string): boolean =>
  (SOCKET_SLOT.test(key) || key === "onerror") && isSocket(value);

const SUBSCRIBING =
  /^(on(ce|[A-Z]\w*)?|subscribe|observe|watch|listen|register\w*|(add|set)\w*(Listener|Handler|Callback))$/;

/** Lists the methods whose names suggest that they store a listener. */
export const subscribingMethodsOf = (value: object): string[] =>
  tagOf(value) === "Object"
    ? methodsOf(value).flatMap((each) =>
        each.value && SUBSCRIBING.test(String(each.key)) ? String(each.key) : [],
      )
    : [];

/** The methods through which an observer, or a listener that is an object, gets events. */
export const OBSERVER_METHODS: readonly PropertyKey[] = ["next", "error", "complete", "handleEvent"];

/** Options such as `{ topics: [{ handlers: { message } }] }` hold a listener at this depth. */
export const OPTIONS_DEPTH = 4;

export const isOptions = (value: object): boolean =>
  Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;

/** Whether a value is a collection or a plain object, whose functions are listeners rather than methods. */
export const isHolder = (value: object): boolean =>
  isCollection(value) || [Object.prototype, null].includes(Object.getPrototypeOf(value));

/** Lists the elements or the fields of an object, without calling a getter. */
export const childrenOf = (value: object): unknown[] =>
  isCollection(value)
    ? [...value.values()]
    : Object.keys(value).map((key) => Reflect.getOwnPropertyDescriptor(value, key)?.value);

/** Lists the values of all own fields, including those that are not enumerable or have a symbol as their key. */
export const fieldsOf = (value: object): unknown[] =>
  Reflect.ownKeys(value).map((key) => Reflect.getOwnPropertyDescriptor(value, key)?.value);

export function isReadOnly(value: object, key: PropertyKey): boolean {
  const member = Reflect.getOwnPropertyDescriptor(value, key);
  return member?.configurable === false && member.writable === false;
}

/** Every call of a fake searches its arguments for objects. A collection with more elements is probably data. */
const SEARCHED_MAX = 100;

export const isSmall = (value: object): boolean => childrenOf(value).length <= SEARCHED_MAX;

/** Node's emitter and the libraries that imitate it keep their listeners in this field, which a copy does not share. */
export const holdsListeners = (value: object): boolean =>
  Object.hasOwn(value, "_events") && has(value, "on") && has(value, "removeListener");

/** Rules out most rows of a large result quickly. */
const mayBeEmitter = (value: object): boolean =>
  Object.getPrototypeOf(value) !== Object.prototype ||
  Object.getOwnPropertyNames(value).some(
    (key) => SLOT.test(key) || isFunction(Reflect.getOwnPropertyDescriptor(value, key)!.value),
  );

/** Whether code can subscribe to a value, or to its signal. */
export const isEmitter = (value: unknown): boolean =>
  isObject(value) &&
  !isProxy(value) &&
  mayBeEmitter(value) &&
  (value instanceof AbortController ||
    ["on", "addEventListener", "subscribe"].some((key) => has(value, key)) ||
    subscribingMethodsOf(value).length > 0 ||
    isSocket(value) ||
    hasSlot(value, SLOT));

/** Whether the requests of a handle belong to one connection or transaction, which keeps them in order. */
export const isConnection = (value: unknown): boolean =>
  has(value, "rollback") || (has(value, "query") && has(value, "release"));

/** Whether a value is of a class of the platform, such as Date, URL or Temporal.Instant. Its methods do not reach the fake. */
export const isBuiltIn = (value: unknown): boolean =>
  tagOf(value) !== "Object" &&
  (tagOf(value) in globalThis || /^Generator$| Iterator$|^(Temporal|Intl)\./.test(tagOf(value)));

/** Whether a prototype is that of a value's built-in class, or of a further class of the platform such as `Buffer`. */
function isOfPlatform(prototype: object, tag: string): boolean {
  const type: unknown = Reflect.getOwnPropertyDescriptor(prototype, "constructor")?.value;
  const name = isFunction(type) ? String(storedIn(type, "name")) : tag;
  // A class of another realm has only the name of the global one.
  return name === tag || [name, tag].some((each) => Reflect.get(globalThis, each)?.prototype === prototype);
}

/** Lists the methods that subclasses and fields add to a built-in object, as in `class Router extends Map`. */
export function addedMethodsOf(value: object): Member[] {
  const tag = tagOf(value);
  // An operation returns this subclass of `Promise`, whose `then` is bokisim's code and not a listener.
  if (value instanceof WatchedPromise) return [];
  // An object such as `console` has no class, and keeps the platform's methods in its own fields.
  if (!isFunction(Reflect.get(globalThis, tag))) return [];
  // A list may have a great many keys.
  const keys = Array.isArray(value) || ArrayBuffer.isView(value) ? [] : Object.keys(value);
  const members = keys.map((key) => memberOf(value, key));
  let holder = Object.getPrototypeOf(value);
  for (; holder !== null && !isOfPlatform(holder, tag); holder = Object.getPrototypeOf(holder))
    members.push(...Reflect.ownKeys(holder).map((key) => memberOf(holder, key)));
  return members.filter((each) => each.key !== "constructor" && isFunction(each.value ?? each.get));
}

/** The platform's symbols name protocols such as iteration, and never a listener. */
export const isSymbolOfUser = (key: symbol): boolean => !/^(Symbol|nodejs)\./.test(key.description ?? "");

/**
 * Whether a value is a class, an instance, a built-in object with further methods, or an object with a getter or a symbol's function. A
 * fake may reach a function's code through each.
 */
export function mayHideListeners(value: object): boolean {
  if (isFunction(value)) return isClass(value);
  if (isHolder(value) && !isCollection(value))
    return (
      Object.keys(value).some((key) => memberOf(value, key).get) ||
      Object.getOwnPropertySymbols(value).some(
        (key) => isSymbolOfUser(key) && isFunction(memberOf(value, key).value),
      )
    );
  if (!isBuiltIn(value) || value instanceof EventTarget || value instanceof AbortController) return true;
  return addedMethodsOf(value).length > 0;
}

export interface Member extends PropertyDescriptor {
  readonly holder: object;
  readonly key: string | symbol;
}

export function memberOf(holder: object, key: Member["key"]): Member {
  const member = Reflect.getOwnPropertyDescriptor(holder, key);
  if (member === undefined || !("value" in member)) return { ...member, holder, key };
  // This runs for each field of each row in a result, and spreading a descriptor is many times slower than listing its fields.
  const { value, writable, enumerable, configurable } = member as Required<PropertyDescriptor>;
  return { value, writable, enumerable, configurable, holder, key };
}

/** The versions of inherited methods that bokisim has added to objects. They must not make an emitter look like a client. */
export const shadows: WeakSet<object> = new WeakSet();

/** Lists the own and inherited members, without calling a getter. */
export function membersOf(value: object): Member[] {
  const members: Member[] = [];
  for (
    let holder = value;
    holder !== null && !Object.hasOwn(holder, "isPrototypeOf");
    holder = Object.getPrototypeOf(holder)
  )
    for (const key of holder === EventEmitter.prototype ? [] : Reflect.ownKeys(holder)) {
      const member = memberOf(holder, key);
      if (key !== "constructor" && !shadows.has(member.value)) members.push(member);
    }
  return members;
}

/** Returns the value of an own or inherited member, or undefined for a getter. */
export function storedIn(value: object | null, key: PropertyKey): unknown {
  if (value === null) return undefined;
  const member = Reflect.getOwnPropertyDescriptor(value, key);
  return member === undefined ? storedIn(Object.getPrototypeOf(value), key) : member.value;
}

export function hasGetter(value: unknown, key: PropertyKey): boolean {
  if (!isObject(value) || isProxy(value)) return false;
  const member = Reflect.getOwnPropertyDescriptor(value, key);
  return member === undefined ? hasGetter(Object.getPrototypeOf(value), key) : member.get !== undefined;
}

export const methodsOf = (value: object): Member[] =>
  membersOf(value).filter((each) => isFunction(each.value ?? each.get));

/** Whether a value is an instance without methods, such as typed options. */
export const isRecord = (value: object): boolean =>
  tagOf(value) === "Object" && !isHolder(value) && !holdsListeners(value) && methodsOf(value).length === 0;

export const isDisposer = (key: PropertyKey): boolean =>
  typeof key === "symbol" && /\.(asyncDispose|dispose)$/.test(key.description ?? "");

/** Returns a plain function for a proxy of one, which `using` would reject. */
export const plainly = (method: Method): Method =>
  function (this: unknown, ...given) {
    return Reflect.apply(method, this, given);
  };

export const PROMISE_METHODS: readonly PropertyKey[] = ["then", "catch", "finally"];

/** Lists the methods with which a thenable continues a chain, as a query builder does. */
export const chainMethodsOf = (thenable: object): PropertyKey[] =>
  [...new Set(methodsOf(thenable).map(({ key }) => key))].filter((key) => !PROMISE_METHODS.includes(key));

/** Whether a value is only a promise. A server such as Fastify also has `then`, with which code waits for its start. */
export const isPromise = (value: unknown): boolean =>
  isThenable(value) && (has(value, "catch") || chainMethodsOf(value).length === 0);

/** Whether a value is such a method, or is an ordinary object that has one by name within `depth` levels. */
export const offers = (value: unknown, isMethod: (each: unknown) => boolean, depth = 3): boolean =>
  depth === 0 || tagOf(value) !== "Object"
    ? isMethod(value)
    : membersOf(value as object).some(
        (each) => typeof each.key === "string" && offers(each.value, isMethod, depth - 1),
      );

/** Whether an object has methods that `Watcher` cannot wrap: it is a proxy, is frozen, or has a callable client in a field. */
const isUnwatchable = (value: object): boolean =>
  isProxy(value) ||
  membersOf(value).some(
    ({ holder, value: member }) =>
      holder === value &&
      isFunction(member) &&
      (Object.isFrozen(value) || partsIn(readableValuesOf(member)).length > 0),
  );

/** Whether a value must be treated as a part of a client before any of its methods has run. */
export const isRemote = (value: unknown): boolean =>
  offers(value, isAsync) ||
  (isObject(value) &&
    !isBuiltIn(value) &&
    (isUnwatchable(value) || isThenable(value) || has(value, Symbol.asyncIterator)));

/** Lists the outermost functions and objects with methods in some data. */
export function partsIn(value: unknown, seen = new Set<unknown>()): object[] {
  if (!isObject(value) || seen.has(value)) return [];
  seen.add(value);
  if (isFunction(value)) return [value];
  if (isCollection(value)) return [...value.values()].flatMap((each) => partsIn(each, seen));
  if (isBuiltIn(value)) return [];
  return isProxy(value) || methodsOf(value).length > 0 ? [value] : partsIn(Object.values(value), seen);
}

/** Lists the own fields of an object that hold only data. */
export const dataOf = (value: object): Member[] =>
  membersOf(value).filter(
    (each) => each.holder === value && "value" in each && partsIn(each.value).length === 0,
  );

/** Returns the text of a tagged template's call without its values. For another call, it returns the type of the first argument. */
export const templateOf = ([first]: readonly unknown[]): string =>
  Array.isArray(first) && Object.hasOwn(first, "raw") ? first.join("?") : typeof first;
