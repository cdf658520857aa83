/** The parts of an error that survive its way to another process, or into a log record. */

import { isStorable } from "./stored.ts";
import { isMisuse } from "./user-code-error.ts";

export interface ErrorDetails {
  readonly name: string;
  readonly message: string;
  /** The error's own fields that are plain data, such as `code`. */
  readonly fields: Readonly<Record<string, unknown>>;
  readonly cause: ErrorDetails | undefined;
}

/** A chain of causes can be cyclic. */
const CAUSES_MAX = 5;

/** Jest runs tests in another realm, where Node's own errors are no instances of `Error`. */
export const isError = (value: unknown): value is Error =>
  value instanceof Error || Object.prototype.toString.call(value) === "[object Error]";

/** The errors with which a fake has reported a network failure. `fetch` uses a `TypeError` for that. */
export const networkErrors: WeakSet<object> = new WeakSet();

/** The errors that tell a fake that a listener's function has ended. A fake need not handle them, as a real server would. */
export const lostListeners: WeakSet<object> = new WeakSet();

/** Like `instanceof`, but also for an error of another realm. */
const isOfKind = (error: unknown, kind: new () => Error): boolean =>
  error instanceof Error ? error instanceof kind : isError(error) && error.name === kind.name;

/** These errors end the run. If they only failed the call, a test that tolerates failed calls would hide them. */
export const isBug = (error: unknown): boolean =>
  ([TypeError, ReferenceError, RangeError, SyntaxError].some((kind) => isOfKind(error, kind)) &&
    !networkErrors.has(error as object)) ||
  (isError(error) && (error.name === "AssertionError" || error.constructor.name === "JestAssertionError")) ||
  isMisuse(error) ||
  partsOf(error).some(isBug);

/** If both a block and the disposal of its `using` variable throw, JavaScript wraps the two errors in a third. */
function partsOf(error: unknown): unknown[] {
  if (!isError(error) || error.name !== "SuppressedError") return [];
  const { suppressed, error: ofDisposal } = error as SuppressedError;
  return [suppressed, ofDisposal];
}

/** Returns the bug inside a `SuppressedError`, whose own message names neither of its errors, or else the error. */
export function innermostBug(error: unknown): unknown {
  const bug = partsOf(error).find(isBug);
  return bug === undefined ? error : innermostBug(bug);
}

export function aggregatedErrorsOf(error: Error): unknown[] {
  const errors: unknown = error.name === "AggregateError" && (error as AggregateError).errors;
  return Array.isArray(errors) ? errors : [];
}

/** Effect 3 wraps an exception in a `FiberFailure`, and stores the original in `failure[EFFECT_CAUSE].defect`. */
const EFFECT_CAUSE = Symbol.for("effect/Runtime/FiberFailure/Cause");

/**
 * Returns a bug inside an `AggregateError` or Effect's wrapper. Such a bug does not end the run, because correct code may let one branch of
 * `Promise.any` fail in any way.
 */
export function aggregatedBugIn(error: unknown, depth = 0): unknown {
  if (!isError(error) || depth > CAUSES_MAX) return undefined;
  const parts = [...aggregatedErrorsOf(error), ...partsOf(error), Reflect.get(error, EFFECT_CAUSE)?.defect];
  return parts
    .map((each) => (isBug(each) ? innermostBug(each) : aggregatedBugIn(each, depth + 1)))
    .find(Boolean);
}

/** Returns undefined if the error has nothing but a message. */
function detailsOf(thrown: unknown, depth = 0): ErrorDetails | undefined {
  if (typeof thrown !== "object" || thrown === null || depth > CAUSES_MAX) return undefined;
  const { name = "Error", message = "", stack: _, ...own } = thrown as Error;
  const { cause: given } = thrown as Error;
  const fields = Object.entries({ ...own, cause: given }).filter(
    ([, value]) => value !== undefined && isStorable(value),
  );
  const cause = isError(given) ? detailsOf(given, depth + 1) : undefined;
  const isBare = fields.length === 0 && cause === undefined && /^(Request)?Error$/.test(name);
  if (isBare && depth === 0) return undefined;
  return { name: String(name), message: String(message), fields: copyOf(Object.fromEntries(fields)), cause };
}

const copyOf = <Data>(data: Data): Data => JSON.parse(JSON.stringify(data));

/** Gives a receiver's error the fields of the original error, and a copy of the original as its `cause`. */
export function withDetails<Thrown extends Error>(error: Thrown, details: ErrorDetails | undefined): Thrown {
  if (details === undefined) return error;
  received.set(error, details);
  return Object.assign(error, copyOf(details.fields), { cause: errorFrom(details) });
}

function errorFrom({ name, message, fields, cause }: ErrorDetails): Error {
  const error = new Error(message, cause && { cause: errorFrom(cause) });
  return Object.assign(error, copyOf(fields), { name, stack: `${name}: ${message}` });
}

const received = new WeakMap<object, ErrorDetails>();

/** Returns the member that carries an error's details in a reply. An error that was passed on keeps the original's. */
export function detailsMember(thrown: unknown): { readonly details?: ErrorDetails } {
  const details = received.get(thrown as object) ?? detailsOf(thrown);
  return details === undefined ? {} : { details };
}
