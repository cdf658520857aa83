/** A frozen object cannot change, so a copy with the original callbacks takes its place. */

import { types } from "node:util";
import { hasHiddenState } from "../../../../models/system/isolation/detached-copy.ts";
import { isObject } from "../shapes.ts";
import type { Originals } from "./replace.ts";

/** Maps each frozen object that contains a wrapper, directly or in other frozen objects, to a copy with the original. */
export function frozenCopiesOf(values: Iterable<unknown>, originals: Originals): Map<object, object> {
  const seen = new Set<unknown>();
  const copies = new Map<object, object>();
  function replaced(value: unknown): unknown {
    if (isObject(value) && !seen.has(value) && !types.isProxy(value) && isFrozenData(value)) {
      seen.add(value);
      const members = Object.getOwnPropertyDescriptors(value);
      const fields = Reflect.ownKeys(members)
        .map((key) => members[key as string]!)
        .filter((each) => "value" in each);
      const entries = types.isMap(value) || types.isSet(value) ? [...value.entries()] : [];
      const parts = [...fields.map((each) => each.value), ...entries.flat()];
      if (parts.some((each) => !Object.is(replaced(each), each))) {
        for (const field of fields) field.value = replaced(field.value);
        const pairs = entries.map(([key, each]) => [replaced(key), replaced(each)] as const);
        const copy = Object.setPrototypeOf(blankOf(value, pairs), Object.getPrototypeOf(value));
        copies.set(value, originals.get(value) ?? Object.freeze(Object.defineProperties(copy, members)));
      }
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

const isFrozenData = (value: object): boolean =>
  !types.isModuleNamespaceObject(value) && Object.isFrozen(value) && !hasHiddenState(value);

function blankOf(value: object, entries: (readonly [unknown, unknown])[]): object {
  if (types.isMap(value)) return new Map(entries);
  if (types.isSet(value)) return new Set(entries.map(([each]) => each));
  return Array.isArray(value) ? [] : {};
}
