/**
 * Finds the places in which some code can reach given functions. A closure can see its whole module and every library, so the
 * scan follows only the variables and the methods that the code names.
 */

import { EventEmitter } from "node:events";
import { types } from "node:util";
import { hasHiddenState } from "../../../../models/system/isolation/detached-copy.ts";
import { implementationOf, isFunction, isObject, type Method } from "../shapes.ts";
import { lacksInspector } from "./inspector.ts";
import { internalsOf } from "./internals.ts";
import { namesIn, operandsIn, sourceOf } from "./method-source.ts";
import { type PromiseResults, redirect } from "./promise-results.ts";
import { WeakEntry } from "./replace.ts";

export interface Reach {
  /** The objects and collections that contain a target, and in which it can be replaced. */
  readonly holders: Set<object>;
  /** The targets in variables, private fields and frozen objects, which an assignment cannot reach. */
  readonly fixed: Set<object>;
  /** The private fields that contain a target. */
  readonly fields: (readonly [owner: object, name: string])[];
  /** All targets that were found. */
  readonly found: Set<object>;
  /** The closures' variables that the code uses. */
  readonly variables: { readonly closure: Method; readonly name: string; readonly value: unknown }[];
  /** The functions whose closures the scan has read. */
  readonly functions: Set<Method>;
  /** All objects that the scan has met. */
  readonly visited: Set<unknown>;
  /** Whether the scan has followed every reference. */
  isComplete: boolean;
  /** The scan's cost. One unit is about the time to read one property. */
  work: number;
  workAtLastFind: number;
}

export interface View {
  /** Whether a scan must stay out of an object. */
  isClosed(value: object): boolean;
  /** Returns the value that a closure will find in a variable which has `value` now. */
  variable(closure: Method, name: string, value: unknown): unknown;
  readonly promises: PromiseResults;
  /** Called for each primitive value that the scan meets, and for the key of each field. */
  notePrimitive?(value: unknown): void;
}

interface Step {
  /** The number of elements, if the step visits a collection. */
  readonly size: number;
  run(): void;
}

/** The nearest places come first, so this limit only cuts off the depths of a library or of a large table. */
const WORK_MAX = 20_000;
const WORK_OF_INSPECTION = 300;
const CHARACTERS_PER_WORK = 20;

/** Returns the work at which a scan stops if it has found a target after `work`. Other references are rarely much deeper. */
export const marginAfter = (work: number): number => 2 * work + 8 * WORK_OF_INSPECTION;

function sizeOf(value: object): number {
  if (types.isMap(value) || types.isSet(value)) return value.size;
  return !types.isProxy(value) && Array.isArray(value) ? value.length : 0;
}

/** A variable that has no value yet throws when it is read. */
export function memberOf(holder: object, key: PropertyKey): PropertyDescriptor | undefined {
  try {
    return Reflect.getOwnPropertyDescriptor(holder, key);
  } catch {
    return undefined;
  }
}

/**
 * Scans from `roots`. The scan reads the closure of a getter instead of calling it, and follows the methods with the names in
 * `methods` even if no code names them.
 */
export function reachOf(
  roots: unknown[],
  targets: ReadonlySet<object>,
  { isClosed, variable, promises, notePrimitive }: View,
  budget = Infinity,
  methods: readonly string[] = [],
): Reach {
  const reach: Reach = {
    holders: new Set(),
    fixed: new Set(),
    fields: [],
    found: new Set(),
    variables: [],
    functions: new Set(),
    visited: new Set([globalThis]),
    isComplete: false,
    work: 0,
    workAtLastFind: 0,
  };
  /** The steps that the current step has added to the scan. */
  let next: Step[] = [];
  const seen = reach.visited;
  let hasMock = false;
  const opened = new Set<Method>();
  // An `EventTarget` keeps each of its listeners in a property of this name.
  const names = new Set([...methods, "listener"]);
  /** A compiler for an older JavaScript puts private fields into weak maps. Each object that the scan meets may be a key. */
  const weakMaps: WeakMap<object, unknown>[] = [];
  /** The functions in properties that no code has named so far. */
  const unnamed = new Map<PropertyKey, Set<Method>>();

  /** `holder` is undefined if the reference cannot be changed. */
  function meet(value: unknown, holder?: object): void {
    reach.work++;
    if (!isObject(value)) notePrimitive?.(value);
    else if (targets.has(value)) {
      reach.found.add(value);
      reach.workAtLastFind = reach.work;
      if (holder === undefined) reach.fixed.add(value);
      else reach.holders.add(holder);
    } else if (!seen.has(value) && !isClosed(value)) {
      seen.add(value);
      const size = sizeOf(value);
      if (size < WORK_MAX) next.push({ size, run: () => visit(value) });
      for (const map of weakMaps) lookUp(map, value);
    }
  }

  function lookUp(map: WeakMap<object, unknown>, key: object): void {
    const value: unknown = WeakMap.prototype.get.call(map, key);
    if (value === undefined) return;
    meet(value, new WeakEntry(map, key));
    follow(value);
  }

  function follow(value: unknown): void {
    if (!isFunction(value) || targets.has(value) || opened.has(value) || isClosed(value)) return;
    opened.add(value);
    next.push({ size: 1, run: () => open(value) });
  }

  function inspect(value: object): ReturnType<typeof internalsOf>["scopes"] {
    reach.work += WORK_OF_INSPECTION;
    const { scopes, others } = internalsOf(value);
    for (const [name, each] of others) {
      if (name.startsWith("#") && isObject(each) && targets.has(each)) reach.fields.push([value, name]);
      meet(each);
      follow(each);
    }
    return scopes;
  }

  function open(code: Method): void {
    if (!types.isProxy(code) && Object.hasOwn(code, "getMockImplementation")) {
      hasMock = true;
      meet((code as { mock?: { calls?: unknown } }).mock?.calls);
      follow(implementationOf(code));
      return;
    }
    const source = sourceOf(code);
    if (source.includes("[native code]") && !types.isProxy(code) && !/^bound /.test(code.name)) return;
    const scopes = inspect(code);
    if (scopes.length > 0) reach.functions.add(code);
    const operands = operandsIn(source);
    reach.work += source.length / CHARACTERS_PER_WORK;
    for (const name of namesIn(source)) {
      if (!names.has(name)) unnamed.get(name)?.forEach(follow);
      names.add(name);
      const scope = scopes.find(({ object }) => name in object);
      const member = scope && memberOf(scope.object, name);
      // Users' own globals are enumerable, as are the timers, which lead into the simulator.
      if (scope?.description === "Global" && (!member?.enumerable || isFunction(member.value))) continue;
      if (member === undefined) continue;
      const value = variable(code, name, member.value);
      reach.variables.push({ closure: code, name, value });
      // Code that only calls a function cannot tell it from its wrapper.
      if (operands.has(name) || !isFunction(value) || !targets.has(value)) meet(value);
      follow(value);
    }
  }

  function visitPromise(promise: object): void {
    // The test's own promises are free, because no repetition of the run could correct one that a scan has skipped.
    if (promises.isUnread(promise) && !promises.foreign.has(promise)) reach.work += WORK_OF_INSPECTION;
    const holder = promises.holderOf(promise);
    if (holder === undefined) return;
    meet(holder.result, targets.has(holder.result) ? redirect(promise, holder) : undefined);
    follow(holder.result);
  }

  function visit(value: object): void {
    if (types.isProxy(value)) return void inspect(value);
    if (ArrayBuffer.isView(value)) return;
    if (types.isPromise(value)) return void visitPromise(value);
    const collection = Object.isExtensible(value) ? value : undefined;
    if (types.isMap(value) || types.isSet(value))
      (types.isMap(value) ? Map : Set).prototype.forEach.call(value, (each: unknown, key: unknown) => {
        meet(each, collection);
        meet(key, collection);
        follow(each);
      });
    if (types.isWeakMap(value) || types.isWeakSet(value))
      for (const target of targets) if (value.has(target)) meet(target, collection);
    if (types.isWeakMap(value)) {
      weakMaps.push(value);
      for (const key of [...seen]) lookUp(value, key as object);
    }
    if (value instanceof WeakRef) meet(value.deref());
    const isModule = types.isModuleNamespaceObject(value);
    for (const key of Reflect.ownKeys(value)) {
      const member = memberOf(value, key) ?? {};
      if (notePrimitive !== undefined && !Array.isArray(value)) notePrimitive(key);
      meet(member.value, member.writable && !isModule ? value : undefined);
      for (const code of [member.value, member.get, member.set]) {
        if (!isFunction(code) || key === "constructor") continue;
        if (names.has(key as string) || Array.isArray(value)) follow(code);
        else unnamed.set(key, (unnamed.get(key) ?? new Set<Method>()).add(code));
      }
    }
    if (!isFunction(value) && !Object.hasOwn(value, "constructor") && hasHiddenState(value)) inspect(value);
    const prototype = Reflect.getPrototypeOf(value);
    const type = prototype && memberOf(prototype, "constructor")?.value;
    // The methods of the platform keep nothing in closures.
    if (
      !isFunction(type) ||
      (type !== (EventEmitter as unknown) && !sourceOf(type).includes("[native code]"))
    )
      meet(prototype);
  }

  for (const root of roots) {
    follow(root);
    meet(root);
  }
  let workMax = Math.min(WORK_MAX, budget);
  // A step's level grows with the branching on its path, so a chain of helpers comes before a table or a library.
  const levels: Step[][] = [];
  for (let level = 0; reach.work < workMax;) {
    for (const step of next)
      (levels[level + Math.ceil(Math.log2(next.length + step.size))] ??= []).push(step);
    next = [];
    level = levels.findIndex((steps) => steps?.length > 0);
    if (level < 0) return { ...reach, isComplete: !lacksInspector() };
    try {
      levels[level]!.pop()!.run();
    } catch {
      // An exotic object, such as one whose prototype is a proxy, must not fail the test.
    }
    // A mock records its arguments next to the method, however deep the method stores them.
    if (!hasMock && targets.size > 0 && reach.found.size === targets.size)
      workMax = Math.min(workMax, marginAfter(reach.work));
  }
  return reach;
}
