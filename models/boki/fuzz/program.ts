/**
 * The program that a fuzz case's calls run: executes a list of operations and remembers the seqnums that it
 * sees.
 */

import type { LogProgram, LogRequest, LogResult, ProgramEnd, RequestResult } from "../client/log-api.ts";
import { SEQNUM_MAX, type Seqnum } from "../protocol/identifiers.ts";
import type { LogOperation, Operation, Place } from "./case.ts";

export interface BodyArgs {
  readonly operations: readonly Operation[];
  /** The seqnums that the call has seen so far, in ascending order. */
  readonly known: readonly Seqnum[];
}

export const BODY = "case";

const DATA_BYTES = 100;
const AUX_BYTES = 50;
/** The maximum number of seqnums that a call remembers. */
const KNOWN_MAX = 32;

type Steps<Result> = Generator<LogRequest, Result, RequestResult>;

/** Runs the operations in order. A failed operation does not stop the call. */
export const body: LogProgram<BodyArgs> = function* ({ operations, known }): Steps<ProgramEnd> {
  const seen = [...known];
  for (const operation of operations) yield* execute(operation, seen);
  return { output: { known: seen } };
};

/** Runs one operation, and adds the seqnums that it returns to `seen`. */
export function* execute(operation: Operation, seen: Seqnum[]): Steps<void> {
  switch (operation.op) {
    case "sleep":
      yield operation.nanos > 0 ? { op: "sleep", nanos: operation.nanos } : { op: "now" };
      return;
    case "invoke": {
      const input = { program: BODY, args: { operations: operation.operations, known: [...seen] } };
      const { output } = (yield { op: "invoke", input }) as { output: Partial<BodyArgs> | null };
      for (const seqnum of output?.known ?? []) remember(seen, seqnum);
      return;
    }
    case "all": {
      const requests = operation.operations.flatMap((each) => requestOf(each, seen) ?? []);
      if (requests.length === 0) return;
      const results = (yield { op: "all", requests }) as readonly LogResult[];
      for (const [i, result] of results.entries()) learn(seen, result, requests[i]!);
      return;
    }
    default: {
      const request = requestOf(operation, seen);
      if (request !== undefined) learn(seen, (yield request) as LogResult, request);
    }
  }
}

/** Remembers the seqnum of a successful append or read. */
function learn(seen: Seqnum[], { outcome, seqnum, record }: LogResult, request: LogRequest): void {
  if (outcome === "ok" && (record !== undefined || request.op === "append")) remember(seen, seqnum);
}

/** Inserts a seqnum into the sorted list, unless it is already there. */
export function remember(seen: Seqnum[], seqnum: Seqnum): void {
  let at = seen.length;
  while (at > 0 && seen[at - 1]! > seqnum) at--;
  if (seen[at - 1] === seqnum) return;
  seen.splice(at, 0, seqnum);
  if (seen.length > KNOWN_MAX) seen.shift();
}

/**
 * Returns the request for an operation, or undefined if the operation needs a record and the call knows none.
 */
function requestOf(operation: LogOperation, seen: readonly Seqnum[]): LogRequest | undefined {
  switch (operation.op) {
    case "append":
      return { op: "append", tags: operation.tags, dataBytes: operation.dataBytes ?? DATA_BYTES };
    case "checkTail":
      return { op: "checkTail", tag: operation.tag, seqnum: SEQNUM_MAX };
    case "setAuxData": {
      const seqnum = recordAt(operation.at, seen);
      if (seqnum === undefined) return undefined;
      // The data is the record's seqnum, so the checker can tell which record it was set for.
      return { op: "setAuxData", seqnum, aux: { data: seqnum, sizeBytes: AUX_BYTES } };
    }
    default:
      return { op: operation.op, tag: operation.tag, seqnum: seqnumAt(operation.at, seen) };
  }
}

function seqnumAt(at: Place, seen: readonly Seqnum[]): Seqnum {
  if (at === "start") return 0;
  if (at === "end") return SEQNUM_MAX;
  const seqnum = recordAt(at, seen);
  return seqnum === undefined ? 0 : Math.max(0, seqnum + (at.plus ?? 0));
}

function recordAt(at: Place, seen: readonly Seqnum[]): Seqnum | undefined {
  if (at === "start") return seen[0];
  if (at === "end") return seen.at(-1);
  return seen[seen.length - 1 - at.back];
}
