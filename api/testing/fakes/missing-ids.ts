/**
 * Notices a function that may send `undefined` or `null` in place of an ID that a library has set in a copy of its argument. If every
 * attempt has that same idempotency key, the fake hides a double charge. A repetition with the ID would confirm the cause, but a
 * test can count its runs, so this check only looks at names and values.
 */

import { types } from "node:util";
import type { Filling } from "./object-changes.ts";
import { isObject } from "./shapes.ts";

/** Matches `id`, `_id`, `orderIds` and `Idempotency-Key`, but not `paid`. */
const ID_NAME = /(^|[_-])(id|ID|uuid|key|token)s?$|[a-z-](Id|ID|Uuid|Key|Token)s?$/;

/** SQL and JSON contain the word `null`, so it counts only as a part of a key such as `order-null`. */
const IN_TEXT = { undefined: /\bundefined\b|_undefined/, null: /(^|[-_/])null$/ } as const;

/** Lists the entries of a map, or an object's own fields without calling a getter. */
function entriesOf(value: unknown): (readonly [unknown, unknown])[] {
  if (types.isMap(value)) return [...Map.prototype.entries.call(value)];
  if (!isObject(value) || ArrayBuffer.isView(value) || types.isProxy(value)) return [];
  return Object.entries(Object.getOwnPropertyDescriptors(value)).flatMap(([key, field]) =>
    "value" in field ? [[key, field.value] as const] : [],
  );
}

export class MissingIds {
  readonly warnings: Set<string> = new Set();
  /** For `undefined` and `null`, the latest method that has replaced that value with an ID, and the ID's field. */
  private readonly setters = new Map<Filling["before"], { readonly name: string; readonly key: string }>();

  noteUnseen(name: string, fillings: readonly Filling[]): void {
    for (const { key, before } of fillings) if (ID_NAME.test(key)) this.setters.set(before, { name, key });
  }

  /** `objects` are all objects in the arguments, at any depth. */
  noteCall(name: string, given: readonly unknown[], objects: readonly unknown[]): void {
    if (this.setters.size === 0) return;
    const entries = objects.flatMap(entriesOf);
    const ids = entries.flatMap(([key, value]) =>
      typeof key === "string" && ID_NAME.test(key) ? value : [],
    );
    const texts = entries.map(([, value]) => value).filter((value) => typeof value === "string");
    for (const [empty, setter] of this.setters)
      if ([...given.flat(), ...ids].includes(empty) || texts.some((text) => IN_TEXT[`${empty}`].test(text)))
        this.warnings.add(
          `${name}(...) may have got ${empty} in place of the ${setter.key} that ${setter.name}(...) had set only in a copy of its argument. If so, assert in the body that this value arrives, and bokisim will give it to the function.`,
        );
  }
}
