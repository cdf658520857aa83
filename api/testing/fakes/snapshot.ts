/** The data of a row or a message that a function got in a list. Its methods act on the fake, but its fields are copies. */

import { isDeepStrictEqual } from "node:util";
import { detachedCopy } from "../../../models/system/isolation/detached-copy.ts";
import { dataOf, tagOf } from "./shapes.ts";

export interface Snapshot {
  readonly fields: Map<PropertyKey, unknown>;
  /** Writes the fields that the function has changed to the fake's object, which the function then sees directly. */
  flush(): void;
}

export function snapshotOf(row: object): Snapshot {
  const data = dataOf(row).filter(({ writable, value }) => writable && tagOf(value) !== "Promise");
  const copy = (): Snapshot["fields"] =>
    new Map(data.map(({ key, value }) => [key, detachedCopy(value, () => {})]));
  const [fields, unchanged] = [copy(), copy()];
  return {
    fields,
    flush() {
      for (const [key, value] of fields)
        if (!isDeepStrictEqual(value, unchanged.get(key))) Reflect.set(row, key, value);
      fields.clear();
    },
  };
}
