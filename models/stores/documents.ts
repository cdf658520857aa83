/**
 * BokiStore's documents. An object is a JSON document, and the log stores changes to it.
 *
 * A change is applied when the log is replayed, not when it is written, so it may not match the document's
 * structure by then. Such a change has no effect, and the other changes in its record still apply.
 *
 * Documents are immutable, because readers and caches share them. Applying a change returns a new document.
 */

import { expectStored } from "../system/user-code/stored.ts";
import { oneLine, userCodeError } from "../system/user-code/user-code-error.ts";

/** A JSON value. */
export type Value = string | number | boolean | null | readonly Value[] | { readonly [name: string]: Value };
/** The contents of an object: a JSON object. */
export type Document = { readonly [name: string]: Value };

export const EMPTY: Document = {};

/** A change to a document. `path` is a dot-separated list of field names, such as `followers.12`. */
export type Change =
  /** Sets a field. An empty path replaces the whole document, and `value` must then be an object. */
  | { readonly change: "set"; readonly path: string; readonly value: Value }
  /** Creates an empty object or array, unless the field already exists. */
  | { readonly change: "makeObject" | "makeArray"; readonly path: string }
  | { readonly change: "delete"; readonly path: string }
  /** Fetch-and-add. A missing field counts as 0. */
  | { readonly change: "add"; readonly path: string; readonly by: number }
  /** Appends a value to an array. With `limit`, the array keeps only that many of its newest values. */
  | { readonly change: "push"; readonly path: string; readonly value: Value; readonly limit?: number }
  /** Removes the last value of an array. */
  | { readonly change: "pop"; readonly path: string };

/** The field that each kind of change requires in addition to `path`. */
const NEEDS: Readonly<Record<Change["change"], "value" | "by" | undefined>> = {
  set: "value",
  makeObject: undefined,
  makeArray: undefined,
  delete: undefined,
  add: "by",
  push: "value",
  pop: undefined,
};

/** Validates a change when it is written. Otherwise the error would surface later, in a reader. */
export function expectChange(object: string, change: Change): void {
  const kind = change?.change;
  const subject = `the change to ${oneLine(object)}`;
  if (!Object.hasOwn(NEEDS, kind ?? ""))
    throw userCodeError(
      `${subject} has the unknown kind ${oneLine(kind)}; expected one of ${Object.keys(NEEDS).join(", ")}`,
    );
  if (typeof change.path !== "string") throw userCodeError(`${subject} needs a path, such as "followers.12"`);
  const need = NEEDS[kind];
  const given = need && (change as unknown as Record<string, unknown>)[need];
  if (need !== undefined && (given === undefined || (need === "by" && !Number.isFinite(given))))
    throw userCodeError(
      `${subject} needs ${need === "by" ? "a number" : "plain data"} as \`${need}\`, but got ${oneLine(given)}`,
    );
  expectStored(given, subject, true);
}

/**
 * The outcome of applying a change. `result` is the previous value for `add`, and the removed value for
 * `pop`. `fits` is false if the change had no effect.
 */
export interface Changed {
  readonly document: Document;
  readonly result?: Value | undefined;
  readonly fits: boolean;
}

/** Defects of the released library that affect documents (docs/guides/objects.md). */
export interface DocumentDefects {
  /** A push to a full bounded array drops both the oldest value and the new one. */
  readonly fullArrayLosesPush?: boolean;
  /** `delete` looks up the wrong field, so it never deletes anything. */
  readonly deleteMisses?: boolean;
}

/** Returns the value at `path`, or undefined if there is none. */
export function valueAt(document: Document, path: string): Value | undefined {
  let at: Value | undefined = document;
  for (const name of path.split(".")) at = fieldOf(at, name);
  return at;
}

export function fieldOf(value: Value | undefined, name: string): Value | undefined {
  return isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

function isObject(value: Value | undefined): value is Document {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function applyChange(document: Document, change: Change, defects: DocumentDefects = {}): Changed {
  const found = valueAt(document, change.path);
  const to = (value: Value, result?: Value): Changed => {
    const changed = withValue(document, change.path.split("."), value);
    return changed === undefined ? noEffect(document) : { document: changed, result, fits: true };
  };
  switch (change.change) {
    case "set":
      if (change.path !== "") return to(change.value);
      return isObject(change.value) ? { document: change.value, fits: true } : noEffect(document);
    case "makeObject":
      return found === undefined ? to({}) : noEffect(document);
    case "makeArray":
      return found === undefined ? to([]) : noEffect(document);
    case "delete":
      return found === undefined || defects.deleteMisses === true
        ? noEffect(document)
        : { document: without(document, change.path.split(".")), fits: true };
    case "add":
      return found === undefined || typeof found === "number"
        ? to((found ?? 0) + change.by, found ?? 0)
        : noEffect(document);
    case "push": {
      if (!Array.isArray(found)) return noEffect(document);
      const { limit = Number.POSITIVE_INFINITY, value } = change;
      const isFull = found.length >= limit;
      if (isFull && defects.fullArrayLosesPush === true) return to(found.slice(1));
      return to([...(isFull ? found.slice(found.length - limit + 1) : found), value]);
    }
    case "pop":
      return Array.isArray(found) && found.length > 0
        ? to(found.slice(0, -1), found.at(-1) as Value)
        : noEffect(document);
  }
}

const noEffect = (document: Document): Changed => ({ document, fits: false });

/** Returns a copy with `value` at `path`, or undefined if a parent field is missing or is not an object. */
function withValue(document: Document, path: readonly string[], value: Value): Document | undefined {
  const [name, ...rest] = path;
  if (rest.length === 0) return { ...document, [name!]: value };
  const inner = fieldOf(document, name!);
  if (!isObject(inner)) return undefined;
  const changed = withValue(inner, rest, value);
  return changed && { ...document, [name!]: changed };
}

/** Returns a copy without the field at the given path, which must exist. */
function without(document: Document, [name, ...rest]: readonly string[]): Document {
  if (rest.length > 0) return { ...document, [name!]: without(fieldOf(document, name!) as Document, rest) };
  const { [name!]: _, ...others } = document;
  return others;
}
