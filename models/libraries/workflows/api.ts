/** What workflows ask for, whichever library carries it out. */

import type { CallOf } from "../../functions/call.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { Invocation } from "./invocation.ts";

/** Names an item in its table. */
export type Key = string | number;

/** What must hold of an item's value, or of a field of it, for a write to take place. `below` also holds where there is none. */
export interface OnlyIf {
  readonly field?: string;
  readonly is: "absent" | "present" | "equal" | "below";
  readonly value?: unknown;
}

/** A change of fields, whatever the others are. */
export interface ItemChange {
  readonly set?: Readonly<Record<string, unknown>>;
  /** Numbers that are added; what is missing counts as 0. */
  readonly add?: Readonly<Record<string, number>>;
}

/** What a function's body asks for; everything is used with `yield*`. */
export interface Workflow {
  /** A number of this execution's own, the same when it is run again: for keys of new items. */
  readonly id: number;
  /** The value of an item; undefined: there is none. */
  read(table: string, key: Key): FunctionSteps<unknown>;
  /** The values of all items of a table. */
  scan(table: string): FunctionSteps<readonly unknown[]>;
  /** Puts a value in the place of an item's. Whether the condition held is not told. */
  write(table: string, key: Key, value: unknown, onlyIf?: OnlyIf): FunctionSteps<void>;
  /** Changes fields of a value that has fields. */
  change(table: string, key: Key, change: ItemChange): FunctionSteps<void>;
  /** Gives up an item that nobody asks for again. It may stay where it is: BokiFlow knows by it which writes there have been. */
  discard(table: string, key: Key): FunctionSteps<void>;
  /** Calls a method that is a workflow as well, and gives what it returned. */
  call(method: string, input?: unknown): FunctionSteps<unknown>;
  /** Calls it and goes on. */
  callAsync(method: string, input?: unknown): FunctionSteps<void>;
  /** Calls several at the same time. */
  callAll(calls: readonly (readonly [method: string, input?: unknown])[]): FunctionSteps<readonly unknown[]>;
  /**
   * What the body reads and writes, and the workflows that it calls, take place together or not at all. An item that is read or written in a
   * transaction is locked for it; if another one has the lock, nothing takes place and this gives undefined. Reads see what was there before.
   */
  transaction<Value>(body: () => FunctionSteps<Value>): FunctionSteps<Value | undefined>;
}

export type Body = (workflow: Workflow, input: unknown) => FunctionSteps<unknown>;

/** Runs a body, and what belongs to a call beside it. */
export type Library = (body: Body, invocation: Invocation, call: CallOf) => FunctionSteps<unknown>;
