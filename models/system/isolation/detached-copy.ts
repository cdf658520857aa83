/** Copies what a process sends or stores. Unlike a state under exploration, it need not be plain data. */

import { type Copier, copyWith } from "../../../sim/structures/copy.ts";
import {
  childrenOf,
  type DataKind,
  dataKindOf,
  flawOf,
  isProxy,
} from "../../../sim/structures/plain-data.ts";
import { isTemporal } from "../../../sim/structures/temporal.ts";
import { readableValuesOf } from "../user-code/readable-fields.ts";

/**
 * Returns a copy that behaves like the value. `onShared` receives each part that could not be copied. `replace` may return
 * another value for a part, and also gets the copier, which records the copy of each part.
 */
export const detachedCopy = <T>(
  value: T,
  onShared: (part: unknown) => void,
  replace?: (part: object, copier: Copier) => unknown,
): T =>
  copyWith(value, {
    isExact: true,
    substitute(part, kind, copier) {
      const replaced = typeof part === "symbol" ? undefined : replace?.(part, copier);
      if (replaced !== undefined) return replaced;
      if (isConstant(part, kind)) return part;
      if (flawOf(part, kind) === undefined) return undefined;
      const blank = blankLike(part, copier);
      if (blank !== undefined) return withFieldsOf(part, blank, copier);
      onShared(part);
      return part;
    },
  });

/** Freezing a Map, a Set or a Date does not protect its contents. The depth limit ends cycles. */
function isConstant(value: unknown, kind: DataKind = dataKindOf(value), depth = 0): boolean {
  if (kind === "primitive" || typeof value === "symbol") return true;
  if (kind === "opaque" && !isProxy(value as object) && isTemporal(value))
    return Object.keys(value as object).length === 0;
  if (typeof value !== "object" || !Object.isFrozen(value) || depth > 8) return false;
  if (kind !== "array" && Object.prototype.toString.call(value) !== "[object Object]") return false;
  const children =
    kind === "opaque" || kind === "record" ? readableValuesOf(value!) : childrenOf(value, kind);
  return children.every((each) => isConstant(each, undefined, depth + 1));
}

/** Whether the value can change in ways that its fields do not show: it is a closure, or has private fields. */
export function hasHiddenState(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return typeof value === "function";
  for (let type = value.constructor; typeof type === "function"; type = Object.getPrototypeOf(type)) {
    if (!HAS_PRIVATE_FIELDS.has(type))
      HAS_PRIVATE_FIELDS.set(type, /\.#\w/.test(Function.prototype.toString.call(type)));
    if (HAS_PRIVATE_FIELDS.get(type)) return true;
  }
  return false;
}
const HAS_PRIVATE_FIELDS = new WeakMap<object, boolean>();

/** Returns an object of the same class without fields, or undefined if a copy would not work. */
function blankLike(value: object, copier: Copier): object | undefined {
  if (typeof value !== "object" || isProxy(value) || hasHiddenState(value)) return undefined;
  const prototype = Object.getPrototypeOf(value) as object | null;
  // An arrow function in a field of an instance would stay bound to the original.
  const isInstance = prototype !== null && prototype !== Object.prototype;
  if (isInstance && readableValuesOf(value).some((each) => typeof each === "function")) return undefined;
  let blank: object;
  if (Array.isArray(value)) blank = [];
  else if (value instanceof Map) blank = copier.copy(new Map(value)) as object;
  else if (value instanceof Set) blank = copier.copy(new Set(value)) as object;
  else if (value instanceof Date) blank = new Date(value);
  else if (value instanceof ArrayBuffer) blank = value.slice(0);
  else if (value instanceof DataView)
    blank = new DataView(copier.copy(value.buffer) as ArrayBuffer, value.byteOffset, value.byteLength);
  else if (Object.prototype.toString.call(value) === "[object Object]") blank = {};
  else return undefined;
  return Object.setPrototypeOf(blank, prototype) as object;
}

function withFieldsOf(value: object, copy: object, copier: Copier): object {
  copier.copies.set(value, copy);
  for (const key of Reflect.ownKeys(value)) {
    const field = Object.getOwnPropertyDescriptor(value, key)!;
    Object.defineProperty(
      copy,
      key,
      "value" in field ? { ...field, value: copier.copy(field.value) } : field,
    );
  }
  return Object.isExtensible(value) ? copy : Object.preventExtensions(copy);
}
