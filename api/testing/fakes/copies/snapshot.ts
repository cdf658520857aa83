/** The data of a row or a message that a function got in a list. Its methods act on the fake, but its fields are copies. */

import { isDeepStrictEqual } from "node:util";
import { isTemporal } from "../../../../sim/structures/temporal.ts";
import { dataOf, tagOf } from "../shapes.ts";
import { clientCopy } from "./client-copy.ts";

export interface Snapshot {
  readonly fields: Map<PropertyKey, unknown>;
  /** Writes the fields that the function has changed to the fake's object, which the function then sees directly. */
  flush(): void;
}

/** Lists the parts that a copy shares with the value. */
function sharedPartsOf(value: unknown): unknown[] {
  const parts: unknown[] = [];
  const add = (part: unknown): void => void parts.push(part);
  clientCopy(value, (part) => (isTemporal(part) ? add(part) : undefined), add);
  return parts;
}

/** `isDeepStrictEqual` reads neither private fields nor `Temporal` values, so those parts must be the same objects. */
function isUnchanged(value: unknown, before: unknown): boolean {
  if (!isDeepStrictEqual(value, before)) return false;
  const earlier = sharedPartsOf(before);
  return sharedPartsOf(value).every((part, i) => part === earlier[i]);
}

export function snapshotOf(row: object): Snapshot {
  const data = dataOf(row).filter(({ writable, value }) => writable && tagOf(value) !== "Promise");
  const copy = (): Snapshot["fields"] => new Map(data.map(({ key, value }) => [key, clientCopy(value).copy]));
  const [fields, unchanged] = [copy(), copy()];
  return {
    fields,
    flush() {
      for (const [key, value] of fields)
        if (!isUnchanged(value, unchanged.get(key))) Reflect.set(row, key, value);
      fields.clear();
    },
  };
}
