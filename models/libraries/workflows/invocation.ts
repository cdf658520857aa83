/**
 * The metadata that workflows pass to each other: the instance ID, the caller's step, and the transaction
 * context.
 */

import { choose, OperationError, RequestError } from "../../boki/client/log-api.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import type { CallOf } from "../../functions/call.ts";
import type { Cause, FunctionSteps } from "../../functions/requests.ts";
import { detailsMember, type ErrorDetails, withDetails } from "../../system/user-code/error-details.ts";
import { isMisuse, userCodeError } from "../../system/user-code/user-code-error.ts";
import { asRecorded } from "./recorded-result.ts";

/** The ID of a workflow instance or a transaction. It is stable across re-executions, and below 2^49. */
export type Id = number;

/**
 * The transaction context of a call. `run` executes the function in the transaction. `commit` and `abort`
 * finish the work that instance `of` did in it.
 */
export interface TransactionContext {
  readonly id: Id;
  readonly task: "run" | "commit" | "abort";
  readonly of?: Id;
  /** Beldi only: all items that the transaction has locked. */
  readonly locked?: readonly LockedItem[];
}

export interface ItemName {
  readonly table: string;
  readonly key: string;
}

export const isSameItem = (one: ItemName, other: ItemName): boolean =>
  one.table === other.table && one.key === other.key;

/** An item that the instance `by` has locked. */
export interface LockedItem extends ItemName {
  readonly by: Id;
}

/** The instance and step that made a call. */
export interface Caller {
  readonly method: string;
  readonly instance: Id;
  readonly step: number;
}

/** The input of a workflow call, with its metadata. */
export interface Invocation {
  readonly instance: Id;
  readonly caller: Caller | undefined;
  readonly isAsync: boolean;
  readonly part: TransactionContext | undefined;
  readonly input: unknown;
  /** Set by the restarter. The instance may have finished since, so this execution must not list it again. */
  readonly isRestart?: true;
  /** Only with garbage collection: the first record of the external call from which this instance descends. */
  readonly origin?: Seqnum | undefined;
}

/** The reply of a workflow to the workflow that called it. */
export interface WorkflowReply {
  readonly value: unknown;
  /** The message of the `RequestError` that the callee's own code threw, if it did. */
  readonly error?: string;
  readonly details?: ErrorDetails;
  /** The callee aborted the enclosing transaction. */
  readonly aborted: boolean;
  /** Beldi only: the items that the callee and its own callees have locked. */
  readonly locked: readonly LockedItem[];
}

/**
 * Throw this inside `transaction` to abort it. The transaction then has no effect and returns undefined. A
 * lock conflict aborts in the same way.
 */
export class TransactionAborted extends Error {
  override readonly name = "TransactionAborted";
}

/** The error that a caller gets if its callee's own code has thrown a `RequestError`, or that of a `flow.step` any error. */
export class CalleeError extends RequestError {}

/**
 * Whether every execution of a body throws this error at the same point. A failed operation may succeed in
 * another execution, and a misuse of the API ends the run.
 */
export const isOutcome = (error: unknown): boolean => !(error instanceof OperationError || isMisuse(error));

/** Runs a body, and returns how it ended. Throws if the execution has failed without ending the instance. */
export function* outcomeOf(
  steps: FunctionSteps<unknown>,
  { part, caller, isAsync }: Invocation,
): FunctionSteps<Omit<WorkflowReply, "locked">> {
  try {
    const value = yield* steps;
    return {
      value: caller === undefined || isAsync ? value : asRecorded(value, caller.method),
      aborted: false,
    };
  } catch (error) {
    if (error instanceof TransactionAborted && part !== undefined) return { value: undefined, aborted: true };
    if (!(error instanceof RequestError && isOutcome(error))) throw error;
    return { value: undefined, aborted: false, error: error.message, ...detailsMember(error) };
  }
}

/** Returns the output of an execution that has ended. Only a workflow that waits for it gets the whole reply. */
export function outputFor({ caller, isAsync }: Invocation, reply: WorkflowReply): unknown {
  if (reply.error !== undefined && (caller === undefined || isAsync))
    throw withDetails(new RequestError(reply.error), reply.details);
  return caller === undefined ? reply.value : reply;
}

/** Returns a callee's value, or throws its error in the caller. */
export function valueFrom(callee: string, { value, error, details }: WorkflowReply): unknown {
  if (error !== undefined)
    throw withDetails(new CalleeError(`the call of ${callee} failed: ${error}`), details);
  return value;
}

/** A reserved name, because the input of an external call can have any ordinary field. */
const ENVELOPE = "bokisim.workflowCall";

export const inEnvelope = (invocation: Invocation): unknown => ({ [ENVELOPE]: invocation });

/** Unwraps an invocation. Returns undefined for an external call, which has no envelope. */
export const invocationIn = (value: unknown): Invocation | undefined =>
  (value as { readonly [ENVELOPE]?: Invocation } | undefined)?.[ENVELOPE];

/** Returns the request context that the restarter needs to re-execute a call. */
export const causeOf = ({ request, variables }: CallOf): Cause => ({ request, variables });

/** Returns the invocation of a call. An external call starts a new instance with a random ID. */
export function* openEnvelope(value: unknown): FunctionSteps<Invocation> {
  const given = invocationIn(value);
  if (given !== undefined) return given;
  const instance = (yield* choose(2 ** 24)) * 2 ** 25 + (yield* choose(2 ** 25));
  return { instance, caller: undefined, isAsync: false, part: undefined, input: value };
}

/** Hashes its arguments to a 49-bit ID, using two 32-bit hashes. */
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

/**
 * Throws if a re-execution's step differs from the logged step, which means that the workflow is not
 * deterministic.
 */
export function expectSame(asked: object, found: object, step: number): void {
  for (const [name, value] of Object.entries(asked)) {
    const before = (found as Record<string, unknown>)[name];
    if (before === value) continue;
    throw userCodeError(
      `a workflow is not deterministic: on re-execution, its step ${step} has ${name} ${value}, but the logged step has ${before}; a workflow may depend only on its arguments, its input and the results of its steps`,
    );
  }
}
