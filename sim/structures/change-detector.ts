/**
 * Detects and undoes changes to objects that should not change. It keeps a shallow snapshot of each object,
 * because freezing would affect the user's program, and does not work for Maps, Sets and typed arrays.
 */

import { pathTo } from "./find-value.ts";
import { childrenOf, type DataKind, dataKindOf } from "./plain-data.ts";

/** Says where a watched value came from. */
export interface Origin {
  /** The name of the value in paths, such as `message`. */
  readonly name: string;
}

export interface Change<From extends Origin> {
  readonly origin: From;
  /** The path of the object that has changed. */
  readonly path: string;
}

interface Snapshot<From> {
  readonly object: object;
  readonly kind: DataKind;
  readonly contents: Contents;
  readonly root: unknown;
  readonly origin: From;
}

/** The elements of a collection, and the own fields of anything else as alternating keys and values. */
interface Contents {
  readonly elements: ArrayLike<unknown>;
  readonly fields: readonly unknown[];
}

const NOTHING: readonly never[] = [];

export class ChangeDetector<From extends Origin> {
  private readonly snapshots: Snapshot<From>[] = [];
  private readonly known = new Set<unknown>();
  private readonly onOpaque: ((value: unknown, root: unknown, origin: From) => void) | undefined;

  /** `onOpaque` receives each watched value that is not plain data. Only its own fields are watched. */
  constructor(onOpaque?: (value: unknown, root: unknown, origin: From) => void) {
    this.onOpaque = onOpaque;
  }

  /** The number of watched objects. They are numbered in the order in which they were added. */
  get size(): number {
    return this.snapshots.length;
  }

  /** Whether this object, function or symbol is part of a watched value. */
  has(value: unknown): boolean {
    return this.known.has(value);
  }

  /** Watches every object that is reachable from `root`, or only from one `part` of it. */
  add(root: unknown, origin: From, part: unknown = root): void {
    for (const pending = [part]; pending.length > 0;) {
      const value = pending.pop();
      const kind = dataKindOf(value);
      if (kind === "primitive" || kind === "storage" || this.known.has(value)) continue;
      this.known.add(value);
      if (kind === "opaque") this.onOpaque?.(value, root, origin);
      if (typeof value !== "object") continue;
      const contents = contentsOf(value!, kind);
      this.snapshots.push({ object: value!, kind, contents, root, origin });
      const elements = Array.isArray(contents.elements) ? contents.elements : NOTHING;
      for (const children of [elements, contents.fields, kind === "list" ? childrenOf(value) : NOTHING])
        for (const each of children)
          if (typeof each !== "string" && typeof each !== "number") pending.push(each);
    }
  }

  /** Like `add`. A record of primitives, which most messages are, is watched without being entered for `has`. */
  addQuickly(root: object, origin: From): void {
    const fields = dataKindOf(root) === "record" ? fieldsOf(root) : undefined;
    if (fields?.every((each) => dataKindOf(each) === "primitive"))
      this.snapshots.push({
        object: root,
        kind: "record",
        contents: { elements: NOTHING, fields },
        root,
        origin,
      });
    else this.add(root, origin);
  }

  /** Returns the first change among the objects with numbers in [from, to). */
  findChange(from = 0, to: number = this.size): Change<From> | undefined {
    for (let index = from; index < to; index++) {
      const snapshot = this.snapshots[index]!;
      const { object, root, origin } = snapshot;
      if (hasChanged(snapshot)) return { origin, path: pathTo(object, root, origin.name) };
    }
    return undefined;
  }

  /** Undoes all changes, because an object of the user's module would carry them into the next run. */
  undoChanges(): void {
    for (const snapshot of this.snapshots) if (hasChanged(snapshot)) restore(snapshot);
  }
}

function contentsOf(object: object, kind: DataKind): Contents {
  if (kind === "array") return { elements: (object as unknown[]).slice(), fields: NOTHING };
  if (kind === "record") return { elements: NOTHING, fields: fieldsOf(object) };
  const fields: unknown[] = [];
  if (ArrayBuffer.isView(object)) return { elements: bytesOf(object).slice(), fields };
  if (object instanceof ArrayBuffer) return { elements: new Uint8Array(object).slice(), fields };
  // A regular expression with the flag g changes its `lastIndex` when it is merely used.
  for (const key of object instanceof RegExp ? NOTHING : Reflect.ownKeys(object)) {
    const field = Object.getOwnPropertyDescriptor(object, key)!;
    if ("value" in field) fields.push(key, field.value);
  }
  if (object instanceof Map) return { elements: [...object].flat(), fields };
  if (object instanceof Set) return { elements: [...object], fields };
  return { elements: object instanceof Date ? [object.getTime()] : NOTHING, fields };
}

/** Reading descriptors would take several times as long, so this omits a record's symbol keys and hidden fields. */
function fieldsOf(record: object): unknown[] {
  const fields: unknown[] = [];
  for (const key in record) fields.push(key, (record as Record<string, unknown>)[key]);
  return fields;
}

const bytesOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array =>
  new Uint8Array(buffer, byteOffset, byteLength);

function hasChanged({ object, kind, contents }: Snapshot<unknown>): boolean {
  if (kind === "array") return !areSame(object as unknown[], contents.elements);
  if (kind === "record" && hasFields(object, contents.fields)) return false;
  const { elements, fields } = contentsOf(object, kind);
  return !areSame(elements, contents.elements) || !areSame(fields, contents.fields);
}

/** A shortcut for the usual record, which allocates nothing. */
function hasFields(record: object, fields: readonly unknown[]): boolean {
  let at = 0;
  for (const key in record) {
    if (key !== fields[at] || (record as Record<string, unknown>)[key] !== fields[at + 1]) return false;
    at += 2;
  }
  return at === fields.length;
}

function areSame(left: ArrayLike<unknown>, right: ArrayLike<unknown>): boolean {
  if (left.length !== right.length) return false;
  for (let i = 0; i < left.length; i++) if (!Object.is(left[i], right[i])) return false;
  return true;
}

function restore({ object, kind, contents: { elements, fields } }: Snapshot<unknown>): void {
  if (kind === "array") {
    Reflect.set(object, "length", 0);
    Object.assign(object, elements, { length: elements.length });
    return;
  }
  if (ArrayBuffer.isView(object)) bytesOf(object).set(elements as Uint8Array);
  else if (object instanceof ArrayBuffer) new Uint8Array(object).set(elements as Uint8Array);
  else if (object instanceof Date) object.setTime(elements[0] as number);
  else if (object instanceof Set) {
    object.clear();
    for (const each of elements as unknown[]) object.add(each);
  } else if (object instanceof Map) {
    object.clear();
    for (let i = 0; i < elements.length; i += 2) object.set(elements[i], elements[i + 1]);
  }
  const now = contentsOf(object, kind).fields;
  for (let i = 0; i < now.length; i += 2) Reflect.deleteProperty(object, now[i] as PropertyKey);
  for (let i = 0; i < fields.length; i += 2) Reflect.set(object, fields[i] as PropertyKey, fields[i + 1]);
}
