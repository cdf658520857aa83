/** Copies a value that a function and a fake exchange. A real client runs in its caller's process, so the copy keeps more than plain data. */

import { types } from "node:util";
import { detachedCopy } from "../../../../models/system/isolation/detached-copy.ts";
import { type Copier, copyOfTypedArray } from "../../../../sim/structures/copy.ts";
import { isFunction } from "../shapes.ts";
import { fieldsOfBuffer } from "./named-members.ts";
import { keepPrivateState } from "./private-state.ts";

/** For each object in a value, its copy. */
export type Copies = ReadonlyMap<unknown, unknown>;

/** Copies a buffer that has fields, such as the `name` of an upload. Returns undefined for any other value. */
function bufferWithFields(value: object, copier: Copier): object | undefined {
  const fields = types.isTypedArray(value) ? fieldsOfBuffer(value) : [];
  if (fields.length === 0) return undefined;
  const copy = copyOfTypedArray(value as Uint8Array);
  copier.copies.set(value, copy);
  for (const field of fields) {
    // A test may compare a stored buffer with plain bytes. Such a comparison skips fields that are not enumerable.
    const member = { ...field, enumerable: isFunction(field.value) && field.enumerable === true };
    Reflect.defineProperty(
      copy,
      field.key,
      "value" in field ? { ...member, value: copier.copy(field.value) } : member,
    );
  }
  return copy;
}

/** `replace` may return another value for a part. `onShared` receives each part that could not be copied. */
export function clientCopy<Value>(
  value: Value,
  replace: (part: object) => unknown = () => undefined,
  onShared: (part: unknown) => void = () => {},
): { readonly copy: Value; readonly copies: Copies } {
  let copies: Copies = new Map();
  const copy = detachedCopy(value, onShared, (part, copier) => {
    ({ copies } = copier);
    return replace(part) ?? bufferWithFields(part, copier);
  });
  keepPrivateState(copies);
  return { copy, copies };
}
