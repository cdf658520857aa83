/**
 * A client library runs in its caller's process and may fill its arguments, as an ORM sets the ID of a new entity. The fake gets
 * copies, so the reply brings such changes back. A hand-written method stands for a server, which cannot change an argument.
 *
 * A library such as tRPC passes the argument on to hand-written code, whose changes look the same. Changes therefore come back
 * only after a run has failed without them.
 */

import { createHook } from "node:async_hooks";
import { detachedCopy } from "../../../models/system/isolation/detached-copy.ts";
import {
  captureSite,
  isOfLibrary,
  outsideFilesOf,
  type Site,
} from "../../../models/system/user-code/source-line.ts";
import { implementationOf, isObject, type Method } from "./shapes.ts";

/** The entry of `learnt` with which functions see the changes. */
export const FILLS = "libraries fill their arguments";

/** The stack must reach from a library's first promise to the method that the function has called. */
const FRAMES = 50;

/** The copy of each object in the arguments. */
export type Copies = ReadonlyMap<unknown, unknown>;
type Fields = ReadonlyMap<PropertyKey, unknown>;
type Undo = () => void;

const ABSENT = Symbol("absent");

/** For each method, whether it belongs to a library. Until that is needed, the value is the stack of its first promise. */
const origins = new WeakMap<Method, Site | boolean>();

/** Returns undefined if the method has not created a promise yet. */
function isOfClientLibrary(method: Method): boolean | undefined {
  const origin = origins.get(method);
  if (typeof origin !== "object") return origin;
  const files = outsideFilesOf(origin);
  const answer = files.length > 0 && files.every(isOfLibrary);
  origins.set(method, answer);
  return answer;
}

/** The next run undoes the changes of this one, because an argument may be a constant that all runs share. */
const undos: Undo[] = [];

/** Code may have detached a buffer, or have stored a value that cannot be read. Such a change is skipped. */
function ifPossible<Value>(code: () => Value): Value[] {
  try {
    return [code()];
  } catch {
    return [];
  }
}

export function restoreArguments(): void {
  for (const undo of undos.splice(0).reverse()) ifPossible(undo);
}

const bytesOf = (view: ArrayBufferView): Buffer => Buffer.from(view.buffer, view.byteOffset, view.byteLength);

const fieldsOf = (value: object): Fields =>
  new Map(
    Reflect.ownKeys(value).flatMap((key) => {
      const field = Reflect.getOwnPropertyDescriptor(value, key)!;
      return "value" in field ? [[key, field.value]] : [];
    }),
  );

const valueIn = (fields: Fields, key: PropertyKey): unknown => (fields.has(key) ? fields.get(key) : ABSENT);

function setField(target: object, key: PropertyKey, value: unknown): Undo {
  const before = Object.hasOwn(target, key) ? Reflect.get(target, key) : ABSENT;
  if (value === ABSENT) Reflect.deleteProperty(target, key);
  else Reflect.set(target, key, value);
  return () => void setField(target, key, before);
}

function setBytes(target: ArrayBufferView, bytes: Buffer): Undo {
  const before = Buffer.from(bytesOf(target));
  bytes.copy(bytesOf(target));
  return () => void before.copy(bytesOf(target));
}

export class FilledArguments {
  /** For each copy that the fake gets, the caller's object. */
  private readonly originals = new Map<object, object>();
  private readonly before = new Map<object, Fields | Buffer>();
  private readonly method: Method;
  private changes: (() => Undo)[] = [];

  constructor(method: Method, given: readonly unknown[], copies: Copies) {
    this.method = implementationOf(method);
    if (isOfClientLibrary(this.method) === false) return;
    for (const [original, copy] of copies) {
      if (original === given || !isObject(original) || !isObject(copy)) continue;
      this.originals.set(copy, original);
      this.before.set(copy, ArrayBuffer.isView(copy) ? Buffer.from(bytesOf(copy)) : fieldsOf(copy));
    }
  }

  /** Runs the code that calls the method, and captures the stack that shows whether the method belongs to a library. */
  call(code: () => unknown): unknown {
    const { method } = this;
    if (this.before.size === 0 || origins.has(method)) return code();
    const init = (): void => void (origins.has(method) || origins.set(method, captureSite(FRAMES)));
    const hook = createHook({ init }).enable();
    try {
      return code();
    } finally {
      hook.disable();
    }
  }

  /** Notes what a library's method has changed, when that method has ended. Returns whether there is a change. */
  collect(): boolean {
    const changes = [...this.before].flatMap(([copy, before]) =>
      ifPossible(() => this.changesOf(copy, before)).flat(),
    );
    if (changes.length > 0 && isOfClientLibrary(this.method)) this.changes = changes;
    return this.changes.length > 0;
  }

  /** Changes the caller's objects. */
  apply(): void {
    for (const change of this.changes) undos.push(...ifPossible(change));
  }

  private changesOf(copy: object, before: Fields | Buffer): (() => Undo)[] {
    const original = this.originals.get(copy)!;
    if (Buffer.isBuffer(before)) {
      const bytes = bytesOf(copy as ArrayBufferView);
      const filled = bytes.equals(before) ? undefined : Buffer.from(bytes);
      return filled ? [() => setBytes(original as ArrayBufferView, filled)] : [];
    }
    const now = fieldsOf(copy);
    return [...new Set([...now.keys(), ...before.keys()])].flatMap((key) => {
      if (Object.is(valueIn(now, key), valueIn(before, key))) return [];
      let isData = true;
      // A value that cannot be copied leads into the client, which the caller must reach only through its stand-in.
      const value = detachedCopy(
        valueIn(now, key),
        () => (isData = false),
        (part) => this.originals.get(part) ?? (isData ? undefined : part),
      );
      return isData ? [() => setField(original, key, value)] : [];
    });
  }
}
