/**
 * A client library runs in its caller's process and may fill its arguments, as an ORM sets the ID of a new entity. The fake gets
 * copies, so the reply brings such changes back. A hand-written method stands for a server, which cannot change an argument.
 * A test can instead state with the option `changesArguments` whether a service changes its arguments.
 */

import { createHook } from "node:async_hooks";
import {
  captureSite,
  isOfLibrary,
  outsideFilesOf,
  type Site,
} from "../../../../models/system/user-code/source-line.ts";
import { implementationOf, isObject, type Method } from "../shapes.ts";
import { type Copies, clientCopy } from "./client-copy.ts";
import { type Change, type Comparison, comparisonOf, type Translate, type Undo } from "./object-changes.ts";

/** The stack must reach from a library's first promise to the method that the function has called. */
const FRAMES = 50;

/** A method may invoke a callback for each element of its argument, so the comparisons before callbacks stop at this many objects. */
const EARLY_OBJECTS_MAX = 10_000;

/** For each object in the arguments, the object that the fake gets. */
export interface Sent {
  readonly copies: Copies;
  /** The objects that are shared or replaced instead, such as signals and callbacks. */
  readonly others: Copies;
}

interface Client {
  /** Returns the method. */
  current(): unknown;
  readonly changesArguments: boolean | undefined;
  /** Returns the value that the function gets for a result. */
  received(value: unknown, isArgument: false): unknown;
}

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

export class FilledArguments {
  /** For each copy that the fake gets, the caller's object. */
  private readonly originals = new Map<unknown, unknown>();
  /** The same for only those objects that really are copies, and can therefore differ. */
  private readonly copies = new Map<object, object>();
  private comparisons: readonly Comparison[] = [];
  private earlyObjects = 0;
  private readonly client: Client;
  private readonly method: Method;
  /** Whether the test has declared that the client changes its arguments. */
  readonly isDeclared: boolean;
  /** The changes that the caller has not got yet. */
  private changes: readonly Change[] = [];

  constructor(client: Client, given: readonly unknown[], { copies, others }: Sent) {
    const { changesArguments } = client;
    this.client = client;
    this.method = implementationOf(client.current() as Method);
    this.isDeclared = changesArguments === true;
    if ((changesArguments ?? isOfClientLibrary(this.method)) === false) return;
    for (const [original, other] of others) this.originals.set(other, original);
    for (const [original, copy] of copies) if (original !== given) this.link(copy, original);
    this.takeSnapshots();
  }

  private link(copy: unknown, original: unknown): void {
    if (!isObject(copy) || !isObject(original)) return;
    this.originals.set(copy, original);
    this.copies.set(copy, original);
  }

  private takeSnapshots(): void {
    this.comparisons = [...this.copies].flatMap((pair) => ifPossible(() => comparisonOf(...pair)));
  }

  /** Runs the code that calls the method, and captures the stack that shows whether the method belongs to a library. */
  call(code: () => unknown): unknown {
    const { method } = this;
    if (this.comparisons.length === 0 || this.isDeclared || origins.has(method)) return code();
    const init = (): void => void (origins.has(method) || origins.set(method, captureSite(FRAMES)));
    const hook = createHook({ init }).enable();
    try {
      return code();
    } finally {
      hook.disable();
    }
  }

  /** Notes what a declared client has changed before it invokes a callback, which may read the caller's objects. */
  collectEarly(): void {
    if (!this.isDeclared || this.earlyObjects > EARLY_OBJECTS_MAX) return;
    this.earlyObjects += this.copies.size;
    if (this.collect()) this.takeSnapshots();
  }

  /** Notes what the method has changed since the snapshots. Returns whether the caller lacks a change. */
  collect(): boolean {
    const changes = this.comparisons.flatMap((compare) => ifPossible(() => compare(this.translate)).flat());
    if (changes.length > 0 && (this.isDeclared || isOfClientLibrary(this.method)))
      this.changes = [...this.changes, ...changes];
    return this.changes.length > 0;
  }

  /** Changes the caller's objects. */
  apply(): void {
    for (const change of this.changes) undos.push(...ifPossible(change));
    this.changes = [];
  }

  /**
   * A value that cannot be copied may lead into the client, which the caller must reach only through a stand-in. It gets such a
   * value like a result, and only in a visible field of a declared client's argument. Libraries hide their bookkeeping.
   */
  private readonly translate: Translate = (value, isHidden) => {
    let isData = true;
    const { copy: translated, copies } = clientCopy(
      value,
      (part) => this.originals.get(part) ?? (isData ? undefined : part),
      () => (isData = false),
    );
    if (!isData && (isHidden || !this.isDeclared)) return [];
    if (!isData) return [this.originals.set(value, this.client.received(value, false)).get(value)];
    // A new object that the library has stored in two places is one object for the caller too.
    for (const [part, copy] of copies) this.link(part, copy);
    return [translated];
  };
}
