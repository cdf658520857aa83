/** The workflow API, which BokiFlow, Beldi and the unsafe baseline all implement. */

import type { CallOf } from "../../functions/call.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { Invocation } from "./invocation.ts";

/** The key of an item in its table. */
export type Key = string | number;

/**
 * The condition of a conditional write, on the item's value or on one `field` of it. `below` also holds if
 * the value is absent.
 */
export interface OnlyIf {
  readonly field?: string;
  readonly is: "absent" | "present" | "equal" | "below";
  readonly value?: unknown;
}

/** An update of some fields of an item's value. The other fields are unchanged. */
export interface ItemChange {
  readonly set?: Readonly<Record<string, unknown>>;
  /** Amounts to add to numeric fields. A missing field counts as 0. */
  readonly add?: Readonly<Record<string, number>>;
}

/** The operations available to a workflow. Call each one with `yield*`. */
export interface Workflow {
  /**
   * The instance ID. It is unique to this workflow instance and stable across re-executions, so it can be the
   * key of a new item.
   */
  readonly id: number;
  /** Returns an item's value, or undefined if the item does not exist. */
  read(table: string, key: Key): FunctionSteps<unknown>;
  /** Returns the values of all items in a table. It takes no locks, so a transaction does not isolate it. */
  scan(table: string): FunctionSteps<readonly unknown[]>;
  /**
   * Replaces an item's value. With `onlyIf` the write is conditional, and does not report whether the
   * condition held.
   */
  write(table: string, key: Key, value: unknown, onlyIf?: OnlyIf): FunctionSteps<void>;
  /** Updates some fields of an item whose value is an object. */
  change(table: string, key: Key, change: ItemChange): FunctionSteps<void>;
  /**
   * Marks an item as no longer needed. It may not be deleted, because BokiFlow needs its version to detect
   * repeated writes.
   */
  discard(table: string, key: Key): FunctionSteps<void>;
  /** Calls another workflow and returns its result. */
  call(method: string, input?: unknown): FunctionSteps<unknown>;
  /** Calls another workflow without waiting for it. */
  callAsync(method: string, input?: unknown): FunctionSteps<void>;
  /** Calls several workflows concurrently and returns their results in order. */
  callAll(calls: readonly (readonly [method: string, input?: unknown])[]): FunctionSteps<readonly unknown[]>;
  /**
   * Runs `body`, including the workflows that it calls, as one atomic transaction with two-phase locking.
   * Every item that it reads or writes is locked. If another transaction holds a lock, this one aborts and
   * returns undefined. Reads do not see the transaction's own writes, which the commit applies in program
   * order.
   */
  transaction<Value>(body: () => FunctionSteps<Value>): FunctionSteps<Value | undefined>;
  /**
   * `step(code)` runs a function or a generator function at least once, and records its result for re-executions. It
   * always exists at run time, and is optional so that a hand-built `Workflow` compiles without it.
   */
  // biome-ignore lint/suspicious/noExplicitAny: only `any` lets a program call an optional member.
  readonly step?: any;
}

/** The operations as a library implements them. */
export interface LibraryWorkflow extends Workflow {
  readonly step: (code: () => unknown) => FunctionSteps<unknown>;
}

export type Body = (workflow: Workflow, input: unknown) => FunctionSteps<unknown>;

/** A workflow library: runs one execution of `body`, with the bookkeeping before and after it. */
export type Library = (body: Body, invocation: Invocation, call: CallOf) => FunctionSteps<unknown>;
