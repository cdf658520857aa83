/**
 * The LogBook API that function code calls (docs/models/boki.md, "The API").
 *
 * A function's program is a generator. It calls each operation with `yield*`, which returns the result or
 * throws a `LogError` that the program may catch. This example appends a record and reads it back:
 *
 *     function* example() {
 *       const seqnum = yield* append([7], 1024, "paid");
 *       const entry = yield* readPrev(7, seqnum);
 *       return entry?.record.value;
 *     }
 */

import type { Distribution } from "../../../sim/random/distribution.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { type ErrorDetails, withDetails } from "../../system/user-code/error-details.ts";
import { SEQNUM_MAX, type Seqnum, type Tag } from "../protocol/identifiers.ts";
import type { AuxData, CallInput, LogRecord, OperationOutcome } from "../protocol/messages.ts";

/** A request that a program yields to its worker. */
export type LogRequest =
  | {
      readonly op: "append";
      readonly tags: readonly Tag[];
      readonly dataBytes: Bytes;
      readonly value?: unknown;
    }
  | {
      readonly op: "readNext" | "readPrev" | "checkTail" | "readNextBlock";
      readonly tag: Tag;
      readonly seqnum: Seqnum;
    }
  | { readonly op: "trim"; readonly tag: Tag; readonly seqnum: Seqnum }
  | { readonly op: "setAuxData"; readonly seqnum: Seqnum; readonly aux: AuxData }
  /** Calls a function on the same engine and waits for its output. */
  | { readonly op: "invoke"; readonly input: CallInput }
  | { readonly op: "sleep"; readonly nanos: Nanos }
  | { readonly op: "now" }
  /** Spends CPU time on `amount` units of a kind of work. The worker's cost model gives the time per unit. */
  | { readonly op: "work"; readonly work: string; readonly amount: number }
  /** Returns the address of the engine that runs the call. */
  | { readonly op: "place" }
  /** Records the time from `sinceNanos` until now as one measured operation. */
  | { readonly op: "measured"; readonly operation: string; readonly sinceNanos: Nanos }
  /** Returns a random integer in [0, options). */
  | { readonly op: "choose"; readonly options: number }
  | { readonly op: "sample"; readonly distribution: Distribution }
  /** Runs several log operations concurrently and returns the list of their results. */
  | { readonly op: "all"; readonly requests: readonly LogRequest[] };

/** The result of a log operation, as the worker passes it to the program. */
export interface LogResult {
  readonly outcome: OperationOutcome;
  readonly seqnum: Seqnum;
  readonly record: LogRecord | undefined;
  readonly aux: AuxData | undefined;
}

/** The result of any other remote request, such as a nested call. */
export interface Reply {
  readonly output: unknown;
  readonly failed?: boolean;
}

/** The output of a call whose program has thrown a `RequestError`, with its message. */
export interface CallFailure {
  readonly failure: string;
  readonly details?: ErrorDetails;
}

/**
 * The result of a request: a log result, a number (such as a time or a random value), a reply, or a list of
 * results.
 */
export type RequestResult = LogResult | number | Reply | readonly RequestResult[];

export type LogProgram<Args = unknown> = (args: Args) => Generator<LogRequest, ProgramEnd, RequestResult>;

/**
 * A program either returns an output or restarts with new arguments (`again`) and an empty list of recorded
 * results.
 */
export type ProgramEnd = { readonly output: unknown } | { readonly again: unknown };

export interface LogEntry {
  readonly seqnum: Seqnum;
  readonly record: LogRecord;
  readonly aux: AuxData | undefined;
}

/** Thrown when a program's request fails. If the program does not catch it, the function call fails. */
export class RequestError extends Error {
  override readonly name: string = "RequestError";
}

/**
 * The failure of an operation, as opposed to a `RequestError` that a program throws itself. The operation may
 * succeed if the program runs again.
 */
export class OperationError extends RequestError {}

/** Thrown when the log rejects an operation or cannot complete it. */
export class LogError extends OperationError {
  override readonly name = "LogError";
  readonly outcome: OperationOutcome;

  constructor(operation: string, outcome: OperationOutcome) {
    super(`${operation}: ${outcome}`);
    this.outcome = outcome;
  }
}

type Steps<Result> = Generator<LogRequest, Result, RequestResult>;

/**
 * Appends a record and returns its seqnum. Duplicate tags count once. Tag 0 and the invalid tag are rejected.
 * `value` is plain data that readers of the record receive. The record's simulated size is `dataBytes`,
 * whatever `value` holds.
 */
export function* append(tags: readonly Tag[], dataBytes: Bytes, value?: unknown): Steps<Seqnum> {
  const result = (yield value === undefined
    ? { op: "append", tags, dataBytes }
    : { op: "append", tags, dataBytes, value }) as LogResult;
  if (result.outcome !== "ok") throw new LogError("append", result.outcome);
  return result.seqnum;
}

/** Returns the first record with the tag at or after `seqnum`. Tag 0 matches every record of the LogBook. */
export function* readNext(tag: Tag, seqnum: Seqnum): Steps<LogEntry | undefined> {
  return yield* read("readNext", tag, seqnum);
}

/** Returns the last record with the tag at or before `seqnum`. */
export function* readPrev(tag: Tag, seqnum: Seqnum): Steps<LogEntry | undefined> {
  return yield* read("readPrev", tag, seqnum);
}

/**
 * Returns the newest record with the tag that the index has. This is not linearizable: a newer record may
 * exist.
 */
export function* checkTail(tag: Tag): Steps<LogEntry | undefined> {
  return yield* read("checkTail", tag, SEQNUM_MAX);
}

/**
 * Like `readNext`, but waits for a matching record until the blocking read limit (1 s by default) expires.
 */
export function* readNextBlock(tag: Tag, seqnum: Seqnum): Steps<LogEntry | undefined> {
  return yield* read("readNextBlock", tag, seqnum);
}

function* read(
  op: "readNext" | "readPrev" | "checkTail" | "readNextBlock",
  tag: Tag,
  seqnum: Seqnum,
): Steps<LogEntry | undefined> {
  const result = (yield { op, tag, seqnum }) as LogResult;
  if (result.outcome === "empty") return undefined;
  if (result.outcome !== "ok") throw new LogError(op, result.outcome);
  return { seqnum: result.seqnum, record: result.record!, aux: result.aux };
}

/**
 * Attaches auxiliary data to a record. The data is a best-effort cache entry, neither ordered nor durable.
 */
export function* setAuxData(seqnum: Seqnum, aux: AuxData): Steps<void> {
  const result = (yield { op: "setAuxData", seqnum, aux }) as LogResult;
  if (result.outcome !== "ok") throw new LogError("setAuxData", result.outcome);
}

/**
 * Trims the LogBook below `seqnum`. Tag 0 trims all records; any other tag hides them only from reads of that
 * tag. Throws during a view change. A trim that throws may still have taken effect, and it is safe to repeat.
 */
export function* trim(tag: Tag, seqnum: Seqnum): Steps<void> {
  const result = (yield { op: "trim", tag, seqnum }) as LogResult;
  if (result.outcome !== "ok") throw new LogError("trim", result.outcome);
}

/**
 * Calls a function on the same engine and returns its output. The callee sees every record that the caller
 * has seen, and afterwards the caller sees every record that the callee has seen.
 */
export function* invoke(input: CallInput): Steps<unknown> {
  return outputOf((yield { op: "invoke", input }) as Reply, `the call to ${input.program}`);
}

export function outputOf({ output, failed = false }: Reply, what: string): unknown {
  if (!failed) return output;
  const { failure, details } = (output ?? {}) as Partial<CallFailure>;
  if (typeof failure !== "string") throw new OperationError(`${what} failed`);
  throw withDetails(new OperationError(`${what} failed: ${failure}`), details);
}

/** Sleeps for `nanos` of simulated time. */
export function* sleep(nanos: Nanos): Steps<void> {
  yield { op: "sleep", nanos };
}

/** Returns the current time on the worker's clock. */
export function* now(): Steps<Nanos> {
  return (yield { op: "now" }) as number;
}

/** Returns the address of the engine that runs this call. */
export function* place(): Steps<number> {
  return (yield { op: "place" }) as number;
}

/** Records the time from `sinceNanos` until now as one measured operation named `operation`. */
export function* measured(operation: string, sinceNanos: Nanos): Steps<void> {
  yield { op: "measured", operation, sinceNanos };
}

/**
 * Spends CPU time on `amount` units of a kind of work. The costs of the function's language give the time per
 * unit.
 */
export function* work(kind: string, amount = 1): Steps<void> {
  yield { op: "work", work: kind, amount };
}

/** Returns a random integer in [0, options). */
export function* choose(options: number): Steps<number> {
  return (yield { op: "choose", options }) as number;
}

/** Returns a random sample from a distribution. */
export function* sample(distribution: Distribution): Steps<number> {
  return (yield { op: "sample", distribution }) as number;
}

/** Runs several log operations concurrently. The results are in the order of the requests. */
export function* all(requests: readonly LogRequest[]): Steps<readonly LogResult[]> {
  return (yield { op: "all", requests }) as readonly LogResult[];
}
