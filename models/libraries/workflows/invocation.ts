/** How workflows call each other: which execution of which function this is, and whose step it is. */

import { choose } from "../../boki/client/log-api.ts";
import type { CallOf } from "../../functions/call.ts";
import type { Cause, FunctionSteps } from "../../functions/requests.ts";
import { userCodeError } from "../../system/user-code-error.ts";

/** Numbers an execution of a function, or a transaction: the same however often it is run again. Below 2^49. */
export type Id = number;

/** The part that a function has in a transaction. `commit` and `abort` end what the execution `of` has done in it. */
export interface Part {
  readonly id: Id;
  readonly task: "run" | "commit" | "abort";
  readonly of?: Id;
  /** All items that the transaction has locked, where the locks are in the items. */
  readonly locked?: readonly Locked[];
}

export interface ItemName {
  readonly table: string;
  readonly key: string;
}

/** An item that an execution has locked. */
export interface Locked extends ItemName {
  readonly by: Id;
}

/** Whose step a call is. */
export interface Caller {
  readonly method: string;
  readonly instance: Id;
  readonly step: number;
}

/** What a workflow is called with. */
export interface Invocation {
  readonly instance: Id;
  readonly caller: Caller | undefined;
  readonly isAsync: boolean;
  readonly part: Part | undefined;
  readonly input: unknown;
}

/** What a workflow gives the one that has called it. */
export interface Returned {
  readonly value: unknown;
  /** It cannot go on with the transaction that it is part of. */
  readonly aborted: boolean;
  /** See `Part`: by itself and by all that it has called. */
  readonly locked: readonly Locked[];
}

/** Thrown in a transaction, it ends that without effects: `transaction` returns undefined. Locks that others have do the same. */
export class TransactionAborted extends Error {
  override readonly name = "TransactionAborted";
}

const ENVELOPE = "workflowCall";

export const inEnvelope = (invocation: Invocation): unknown => ({ [ENVELOPE]: invocation });

/** Undefined: a function was called with this from outside. */
export const invocationIn = (value: unknown): Invocation | undefined =>
  (value as { readonly [ENVELOPE]?: Invocation } | undefined)?.[ENVELOPE];

/** What whoever runs a workflow again has to know of the call besides. */
export const causeOf = ({ request, variables }: CallOf): Cause => ({ request, variables });

/** What a function was called with. From outside it begins a workflow of its own. */
export function* openEnvelope(value: unknown): FunctionSteps<Invocation> {
  const given = invocationIn(value);
  if (given !== undefined) return given;
  const instance = (yield* choose(2 ** 24)) * 2 ** 25 + (yield* choose(2 ** 25));
  return { instance, caller: undefined, isAsync: false, part: undefined, input: value };
}

/** A number for a text: two hashes of 32 bits, of which 49 are left. */
export function idOf(...parts: readonly (string | number)[]): Id {
  const text = parts.join(" ");
  let high = 0x811c9dc5;
  let low = 0x9e3779b9;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    high = Math.imul(high ^ code, 0x01000193);
    low = Math.imul(low ^ code, 0x85ebca6b) ^ (low >>> 13);
  }
  return (spread(high) >>> 15) * 2 ** 32 + (spread(low ^ high) >>> 0);
}

function spread(hash: number): number {
  const mixed = Math.imul(hash ^ (hash >>> 16), 0x21f0aaad);
  return mixed ^ (mixed >>> 15);
}

/** A workflow that is run again has to ask for the same as before. */
export function expectSame(asked: object, found: object, step: number): void {
  for (const [name, value] of Object.entries(asked)) {
    const before = (found as Record<string, unknown>)[name];
    if (before === value) continue;
    throw userCodeError(
      `a workflow that was run again asks as its step ${step} for ${name} ${value}, and had asked for ${before}; what it does must follow from what it was given and has read`,
    );
  }
}
