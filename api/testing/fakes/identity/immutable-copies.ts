/** Frozen objects, weak references, bound functions and proxies cannot change, so copies with the original callbacks take their places. */

import { types } from "node:util";
import { hasHiddenState } from "../../../../models/system/isolation/detached-copy.ts";
import { isFunction, isObject, type Method } from "../shapes.ts";
import { internalsOf } from "./internals.ts";
import type { Originals } from "./replace.ts";

type Replace = (part: unknown) => unknown;

/** Maps each immutable object that contains a wrapper, directly or in other immutable objects, to a copy with the original. */
export function immutableCopiesOf(values: Iterable<unknown>, originals: Originals): Map<object, object> {
  const seen = new Set<unknown>();
  const copies = new Map<object, object>();
  function replaced(value: unknown): unknown {
    if (isObject(value) && !seen.has(value)) {
      seen.add(value);
      const copy = isFunction(value) ? functionCopyOf(value, replaced) : objectCopyOf(value, replaced);
      // An earlier scan may have made a copy, which the body may still hold.
      if (copy !== undefined) copies.set(value, originals.get(value) ?? copy);
    }
    return originals.get(value) ?? copies.get(value as object) ?? value;
  }
  for (const value of values)
    try {
      replaced(value);
    } catch {
      // An exotic object, or a frozen chain that is deeper than the stack, must not fail the test.
    }
  return copies;
}

const changes = (parts: readonly unknown[], replaced: Replace): boolean =>
  parts.some((each) => !Object.is(replaced(each), each));

function functionCopyOf(code: Method, replaced: Replace): Method | undefined {
  if (!types.isProxy(code) && !/^bound /.test(code.name)) return undefined;
  const { others, handler } = internalsOf(code);
  const slots = new Map(others);
  const target = (slots.get("[[Target]]") ?? slots.get("[[TargetFunction]]")) as Method;
  const given = [slots.get("[[BoundThis]]"), ...((slots.get("[[BoundArgs]]") ?? []) as unknown[])];
  if (!changes([target, ...given], replaced)) return undefined;
  const next = replaced(target) as Method;
  return handler ? new Proxy(next, handler) : next.bind(...(given.map(replaced) as [unknown]));
}

function objectCopyOf(value: object, replaced: Replace): object | undefined {
  if (types.isProxy(value) || types.isModuleNamespaceObject(value)) return undefined;
  if (value instanceof WeakRef)
    return changes([value.deref()], replaced) ? new WeakRef(replaced(value.deref()) as object) : undefined;
  if (!Object.isFrozen(value) || hasHiddenState(value)) return undefined;
  const members = Object.getOwnPropertyDescriptors(value);
  const fields = Reflect.ownKeys(members)
    .map((key) => members[key as string]!)
    .filter((each) => "value" in each);
  const entries = types.isMap(value) || types.isSet(value) ? [...value.entries()] : [];
  if (!changes([...fields.map((each) => each.value), ...entries.flat()], replaced)) return undefined;
  for (const field of fields) field.value = replaced(field.value);
  const pairs = entries.map(([key, each]) => [replaced(key), replaced(each)] as const);
  const copy = Object.setPrototypeOf(blankOf(value, pairs), Object.getPrototypeOf(value));
  return Object.freeze(Object.defineProperties(copy, members));
}

function blankOf(value: object, entries: (readonly [unknown, unknown])[]): object {
  if (types.isMap(value)) return new Map(entries);
  if (types.isSet(value)) return new Set(entries.map(([each]) => each));
  return Array.isArray(value) ? [] : {};
}
