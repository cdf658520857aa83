/** Finds the changes of one copied object, and makes them in its original. The original keeps its own changes of other parts. */

import { types } from "node:util";
import { fieldsOfBuffer } from "./named-members.ts";

export type Undo = () => void;

/** Makes one change in the original. */
export type Change = () => Undo;

/** Returns the value that the original gets for a value in the copy, or no value if it must not get one. */
export type Translate = (value: unknown, isHidden?: boolean) => unknown[];

/** Lists the changes that a copy has had since `comparisonOf` created this function. */
export type Comparison = (translate: Translate) => Change[];

type Bytes = ArrayBufferView | ArrayBufferLike;
type Entries = ReadonlyMap<unknown, unknown>;
type Collection = Map<unknown, unknown> | Set<unknown>;

export function comparisonOf(copy: object, original: object): Comparison {
  const comparisons = [comparingFields(copy, original)];
  if (ArrayBuffer.isView(copy) || types.isArrayBuffer(copy))
    comparisons.push(comparingBytes(copy, original as Bytes));
  if (types.isMap(copy) || types.isSet(copy))
    comparisons.push(comparingEntries(copy, original as Collection));
  if (types.isDate(copy)) comparisons.push(comparingTimes(copy, original as Date));
  return (translate) => comparisons.flatMap((each) => each(translate));
}

const bytesOf = (bytes: Bytes): Buffer =>
  ArrayBuffer.isView(bytes)
    ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    : Buffer.from(bytes);

/** Concurrent reads may fill different ranges of one buffer, so only the changed bytes come back. */
function comparingBytes(copy: Bytes, original: Bytes): Comparison {
  const before = Buffer.from(bytesOf(copy));
  return () => {
    if (bytesOf(copy).equals(before)) return [];
    const now = Buffer.from(bytesOf(copy));
    function apply(): Undo {
      const target = bytesOf(original);
      const saved = Buffer.from(target);
      for (let i = 0; i < now.length; i++) if (now[i] !== before[i]) target[i] = now[i]!;
      return () => void saved.copy(target);
    }
    return [apply];
  };
}

function comparingTimes(copy: Date, original: Date): Comparison {
  const before = copy.getTime();
  function setTime(time: number): Undo {
    const saved = original.getTime();
    original.setTime(time);
    return () => void setTime(saved);
  }
  return () => {
    const now = copy.getTime();
    return Object.is(now, before) ? [] : [() => setTime(now)];
  };
}

const fieldsOf = (value: object): ReadonlyMap<PropertyKey, PropertyDescriptor> =>
  new Map(
    (ArrayBuffer.isView(value)
      ? fieldsOfBuffer(value).map(({ key }) => key)
      : Reflect.ownKeys(value)
    ).flatMap((key) => {
      const field = Reflect.getOwnPropertyDescriptor(value, key)!;
      return "value" in field ? [[key, field]] : [];
    }),
  );

/** A new field stays configurable, so that the next run can remove it. */
function setField(target: object, key: PropertyKey, field: PropertyDescriptor | undefined): Undo {
  const saved = Reflect.getOwnPropertyDescriptor(target, key);
  if (field === undefined) Reflect.deleteProperty(target, key);
  else Reflect.defineProperty(target, key, { ...field, configurable: saved?.configurable ?? true });
  return () => void setField(target, key, saved);
}

/** New elements follow those that the caller or a concurrent call has added meanwhile. */
function push(original: unknown[], added: readonly unknown[]): Undo {
  const { length } = original;
  for (const each of added) original[original.length] = each;
  return () => void (original.length = length);
}

function comparingFields(copy: object, original: object): Comparison {
  const before = fieldsOf(copy);
  return (translate) => {
    const now = fieldsOf(copy);
    const removed = [...before.keys()].filter((key) => !Object.hasOwn(copy, key));
    const changed = [...now].filter(
      ([key, { value }]) => !before.has(key) || !Object.is(value, before.get(key)!.value),
    );
    const isNew = ([key]: readonly [PropertyKey, unknown]): boolean => key === "length" || !before.has(key);
    if (Array.isArray(copy) && removed.length === 0) {
      const added = copy.slice(before.get("length")!.value).flatMap((each) => translate(each));
      const isPush = added.length > 0 && changed.length === added.length + 1 && changed.every(isNew);
      if (isPush) return [() => push(original as unknown[], added)];
    }
    const setting =
      (key: PropertyKey, field?: PropertyDescriptor): Change =>
      () =>
        setField(original, key, field);
    // An array grows with a new element, so undoing a later change of its length would not shrink it again.
    changed.sort(([a], [b]) => Number(b === "length") - Number(a === "length"));
    return [
      ...removed.map((key) => setting(key)),
      ...changed.flatMap(([key, { value, enumerable = false }]) =>
        translate(value, !enumerable || typeof key === "symbol").map((value) =>
          setting(key, { value, enumerable, writable: true }),
        ),
      ),
    ];
  };
}

/** The methods of a subclass have already run on the copy, so these functions bypass them. */
const methodsOf = (collection: Collection): Collection => (types.isMap(collection) ? Map : Set).prototype;

const entriesOf = (collection: Collection): Entries =>
  new Map(Reflect.apply(methodsOf(collection).entries, collection, []));

function setEntries(collection: Collection, entries: Entries): void {
  methodsOf(collection).clear.call(collection);
  for (const [key, value] of entries)
    if (types.isMap(collection)) Map.prototype.set.call(collection, key, value);
    else Set.prototype.add.call(collection, key);
}

/** Lists the keys that have kept their places. Every later key is new, or was deleted and added again. */
function unmovedIn(now: Entries, before: Entries): ReadonlySet<unknown> {
  const places = new Map([...before.keys()].map((key, place) => [key, place]));
  const unmoved = new Set<unknown>();
  let latest = -1;
  for (const key of now.keys()) {
    if ((places.get(key) ?? -1) <= latest) break;
    latest = places.get(key)!;
    unmoved.add(key);
  }
  return unmoved;
}

function comparingEntries(copy: Collection, original: Collection): Comparison {
  const before = entriesOf(copy);
  return (translate) => {
    const now = entriesOf(copy);
    const unmoved = unmovedIn(now, before);
    const removed = [...before.keys()].filter((key) => !unmoved.has(key)).flatMap((key) => translate(key));
    const added = [...now]
      .filter(([key, value]) => !unmoved.has(key) || !Object.is(value, before.get(key)))
      .map((entry) => entry.flatMap((each) => translate(each)))
      .filter((entry) => entry.length === 2);
    function apply(): Undo {
      const saved = entriesOf(original);
      const entries = new Map(saved);
      for (const key of removed) entries.delete(key);
      for (const [key, value] of added) entries.set(key, value);
      setEntries(original, entries);
      return () => setEntries(original, saved);
    }
    return removed.length + added.length === 0 ? [] : [apply];
  };
}
