/**
 * The boundary between users' function code and the models (docs/guides/functions.md, "Values").
 *
 * Real functions share no memory with the log, a store or each other. The models pass references for speed and
 * never change a value, so it is enough to copy whatever enters or leaves users' code.
 */

import { typeOf } from "../../sim/structures/plain-data.ts";
import { detachedCopy } from "../system/isolation/detached-copy.ts";
import { isInterface, isSteps } from "../system/user-code/missing-yield.ts";
import { warnOnce } from "../system/user-code/warn-once.ts";
import { InitialItem } from "./initial-item.ts";

type Operation = (...given: unknown[]) => unknown;

/**
 * Wraps API functions so that they copy their arguments when they are called, and their results. An API object
 * that they return or pass to a callback, such as a transaction, is wrapped too.
 */
export function byValue<Api extends object>(api: Api): Api {
  const wrapped: Record<string, unknown> = {};
  for (const [name, each] of Object.entries(api))
    wrapped[name] = typeof each === "function" ? copying(each as Operation) : each;
  return wrapped as Api;
}

const copying =
  (operation: Operation): Operation =>
  (...given) => {
    const result = operation(...given.map(leaving));
    // The result of a transaction is that of the user's callback, so it has never left their code.
    if (given.some((each) => typeof each === "function")) return result;
    return isSteps(result) ? withEnteringResult(result) : entering(result);
  };

function* withEnteringResult(
  steps: Generator<unknown, unknown, unknown>,
): Generator<unknown, unknown, unknown> {
  return entering(yield* steps);
}

const entering = (value: unknown): unknown => (isInterface(value) ? byValue(value) : serializedCopy(value));

const leaving = (value: unknown): unknown =>
  typeof value === "function"
    ? (...given: unknown[]) => value(...given.map(entering))
    : serializedCopy(value);

/** Deeper data is probably cyclic. */
const DEPTH_MAX = 100;
const TOO_DEEP = Symbol("too deep");

/**
 * Returns the value that a receiver would decode: nothing in it is frozen, and an object that occurs twice
 * becomes two objects. Dates, Maps, Sets and instances of classes keep their type.
 */
export function serializedCopy<Value>(value: Value): Value {
  if (typeof value !== "object" || value === null) return value;
  try {
    return treeOf(value, 0) as Value;
  } catch (error) {
    if (error !== TOO_DEEP) throw error;
    return detachedCopy(value, warnOfShared);
  }
}

function treeOf(value: unknown, depth: number): unknown {
  if (typeof value !== "function" && (typeof value !== "object" || value === null)) return value;
  if (depth > DEPTH_MAX) throw TOO_DEEP;
  const child = (each: unknown): unknown => treeOf(each, depth + 1);
  switch (Object.getPrototypeOf(value)) {
    case Array.prototype:
      return (value as unknown[]).map(child);
    case Object.prototype:
    case InitialItem.prototype:
      return withHiddenValue(withChildren({ ...value }, child), value, child);
    case null:
      // `JSON.rawJSON` returns an immutable object that no copy can imitate. Some browsers lack it.
      if (JSON.isRawJSON?.(value)) return value;
      return withChildren(Object.assign(Object.create(null), value), child);
    case Map.prototype:
      return new Map(Array.from(value as Map<unknown, unknown>, ([key, each]) => [child(key), child(each)]));
    case Set.prototype:
      return new Set(Array.from(value as Set<unknown>, child));
    default:
      return detachedCopy(value, warnOfShared);
  }
}

function withChildren(fields: object, child: (each: unknown) => unknown): object {
  const record = fields as Record<string, unknown>;
  for (const name in record) record[name] = child(record[name]);
  return record;
}

/** An `InitialItem` and its copies have a `V` that is not enumerable. Code that reads a workflow's table expects it. */
function withHiddenValue(copy: object, original: object, child: (each: unknown) => unknown): object {
  if (!("V" in original) || "V" in copy) return copy;
  return Object.defineProperty(copy, "V", { value: child(original.V), writable: true });
}

function warnOfShared(part: unknown): void {
  // A generator means that a `yield*` is missing, which is reported as an error.
  if (isSteps(part)) return;
  const type = typeOf(part);
  warnOnce(
    `shared ${type}`,
    () =>
      `A function sends or stores ${type}, which bokisim cannot copy. The receiver gets the same object and sees later changes to it, so results may be wrong. Use plain data.`,
  );
}
