/** Copies a function's list, map or options, so that a fake can get relays in place of the listeners. */

import { hasHiddenState } from "../../../../models/system/isolation/detached-copy.ts";
import { delegate, statefulKeysOf } from "../copies/private-state.ts";
import { sourceOf } from "../identity/method-source.ts";
import { unreplaced } from "../replacements.ts";
import { addedMethodsOf, type Collection, isCollection, isFunction } from "../shapes.ts";

type Change = (member: unknown) => unknown;

/** Like `changedCopy`, but examines each holder of a graph only once. `known` has the results so far. */
export function changedOnce(holder: object, known: Map<object, object>, change: Change): object {
  if (!known.has(holder)) {
    // A cycle leads back to the unchanged holder.
    known.set(holder, holder);
    known.set(holder, changedCopy(holder, change));
  }
  return known.get(holder)!;
}

/** Returns a copy of a collection or a plain object with changed members, or the value itself if no member changes. */
export function changedCopy(holder: object, change: Change): object {
  const entries: [unknown, unknown][] =
    isCollection(holder) && !Array.isArray(holder)
      ? [...holder.entries()]
      : Object.entries(Object.getOwnPropertyDescriptors(holder)).map(([key, { value }]) => [key, value]);
  const changed = entries.map(([key, member]) => [key, change(member)] as const);
  const others = changed.filter(([, member], i) => !Object.is(member, entries[i]![1]));
  if (others.length === 0) return holder;
  if (!isCollection(holder))
    return Object.setPrototypeOf({ ...holder, ...Object.fromEntries(others) }, Object.getPrototypeOf(holder));
  const copy = Array.isArray(holder)
    ? Object.assign([], holder, Object.fromEntries(others))
    : Object.defineProperties(
        holder instanceof Map ? new Map(changed) : new Set(changed.map(([, each]) => each)),
        Object.getOwnPropertyDescriptors(holder),
      );
  if (!hasPrivateState(holder)) return Object.setPrototypeOf(copy, Object.getPrototypeOf(holder));
  // The standard methods must list the copy's elements, but a subclass's `get` may also have a default.
  const keys = addedMethodsOf(holder).flatMap(({ key }) => (key === "get" || !(key in copy) ? key : []));
  const forms = new Map(entries.map(([, member], i) => [member, changed[i]![1]]));
  delegate(
    copy,
    holder,
    keys,
    (result) => forms.get(result) ?? (isFunction(result) ? change(result) : result),
  );
  return copy;
}

/** Whether a subclass's methods may work only on the original. A helper such as `stateOf(this)` may look that up. */
const hasPrivateState = (collection: Collection): boolean =>
  hasHiddenState(collection) ||
  statefulKeysOf(collection).length > 0 ||
  addedMethodsOf(collection).some(({ value, get }) =>
    /(?<![\w$.])[\w$]+\(this[,)]/.test(sourceOf(unreplaced(value ?? get))),
  );
