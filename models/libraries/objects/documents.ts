/**
 * What an object of BokiStore holds: a document of plain data, which is changed by small changes that say where and what. A change is applied by whoever
 * reads it, not by whoever wrote it, so it may turn out not to fit the document that it meets; then it has no effect, and other changes have.
 *
 * A document is never changed, but another made of it: readers and caches share them.
 */

import { expectStored } from "../../system/stored.ts";
import { oneLine, userCodeError } from "../../system/user-code-error.ts";

/** Plain data, as JSON has it. */
export type Value = string | number | boolean | null | readonly Value[] | { readonly [name: string]: Value };
/** What an object holds: values by their names. */
export type Document = { readonly [name: string]: Value };

export const EMPTY: Document = {};

/** A change of a document. `path` names fields from outside in, with dots between them: `followers.12`. */
export type Change =
  /** With an empty path the whole document, which has to be an object. */
  | { readonly change: "set"; readonly path: string; readonly value: Value }
  /** Makes what is not there yet. */
  | { readonly change: "makeObject" | "makeArray"; readonly path: string }
  | { readonly change: "delete"; readonly path: string }
  /** Adds to a number; one that is missing counts as 0. */
  | { readonly change: "add"; readonly path: string; readonly by: number }
  /** Puts a value behind the last of an array, which keeps its newest `limit`. */
  | { readonly change: "push"; readonly path: string; readonly value: Value; readonly limit?: number }
  /** Takes the last value of an array. */
  | { readonly change: "pop"; readonly path: string };

/** What each change needs beside its path. */
const NEEDS: Readonly<Record<Change["change"], "value" | "by" | undefined>> = {
  set: "value",
  makeObject: undefined,
  makeArray: undefined,
  delete: undefined,
  add: "by",
  push: "value",
  pop: undefined,
};

/** Whoever slips in a change is told when writing it: it is others who would fail with it. */
export function expectChange(object: string, change: Change): void {
  const kind = change?.change;
  const who = `the change of ${oneLine(object)}`;
  if (!Object.hasOwn(NEEDS, kind ?? ""))
    throw userCodeError(`${who} is ${oneLine(kind)}, and there are ${Object.keys(NEEDS).join(", ")}`);
  if (typeof change.path !== "string") throw userCodeError(`${who} needs a path, such as "followers.12"`);
  const need = NEEDS[kind];
  const given = need && (change as unknown as Record<string, unknown>)[need];
  if (need !== undefined && (given === undefined || (need === "by" && !Number.isFinite(given))))
    throw userCodeError(
      `${who} needs ${need === "by" ? "a number" : "plain data"} as \`${need}\`, and has ${oneLine(given)}`,
    );
  expectStored(given, who, true);
}

/** A document after a change. `result`: what an `add` found, what a `pop` took; undefined: nothing, or the change did not fit. */
export interface Changed {
  readonly document: Document;
  readonly result?: Value | undefined;
  readonly fits: boolean;
}

/** Defects of the released library that concern documents (docs/guides/objects.md, "The released library"). */
export interface DocumentDefects {
  /** REF-10: a push to an array that has its limit drops the oldest value and the new one. */
  readonly fullArrayLosesPush?: boolean;
  /** REF-11: `delete` looks for the field in the wrong place and never finds it. */
  readonly deleteMisses?: boolean;
}

/** What stands at a path; undefined: nothing. */
export function valueAt(document: Document, path: string): Value | undefined {
  let at: Value | undefined = document;
  for (const name of path.split(".")) at = fieldOf(at, name);
  return at;
}

function fieldOf(value: Value | undefined, name: string): Value | undefined {
  return isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

function isObject(value: Value | undefined): value is Document {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function applyChange(document: Document, change: Change, defects: DocumentDefects = {}): Changed {
  const found = valueAt(document, change.path);
  const to = (value: Value, result?: Value): Changed => {
    const changed = withValue(document, change.path.split("."), value);
    return changed === undefined ? unfit(document) : { document: changed, result, fits: true };
  };
  switch (change.change) {
    case "set":
      if (change.path !== "") return to(change.value);
      return isObject(change.value) ? { document: change.value, fits: true } : unfit(document);
    case "makeObject":
      return found === undefined ? to({}) : unfit(document);
    case "makeArray":
      return found === undefined ? to([]) : unfit(document);
    case "delete":
      return found === undefined || defects.deleteMisses === true
        ? unfit(document)
        : { document: without(document, change.path.split(".")), fits: true };
    case "add":
      return found === undefined || typeof found === "number"
        ? to((found ?? 0) + change.by, found ?? 0)
        : unfit(document);
    case "push": {
      if (!Array.isArray(found)) return unfit(document);
      const { limit = Number.POSITIVE_INFINITY, value } = change;
      const isFull = found.length >= limit;
      if (isFull && defects.fullArrayLosesPush === true) return to(found.slice(1));
      return to([...(isFull ? found.slice(found.length - limit + 1) : found), value]);
    }
    case "pop":
      return Array.isArray(found) && found.length > 0
        ? to(found.slice(0, -1), found.at(-1) as Value)
        : unfit(document);
  }
}

const unfit = (document: Document): Changed => ({ document, fits: false });

/** Undefined: the path leads through something that has no fields. */
function withValue(document: Document, path: readonly string[], value: Value): Document | undefined {
  const [name, ...rest] = path;
  if (rest.length === 0) return { ...document, [name!]: value };
  const inner = fieldOf(document, name!);
  if (!isObject(inner)) return undefined;
  const changed = withValue(inner, rest, value);
  return changed && { ...document, [name!]: changed };
}

/** The path leads to something. */
function without(document: Document, [name, ...rest]: readonly string[]): Document {
  if (rest.length > 0) return { ...document, [name!]: without(fieldOf(document, name!) as Document, rest) };
  const { [name!]: _, ...others } = document;
  return others;
}
