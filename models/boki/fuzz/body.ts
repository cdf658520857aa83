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
  const met = [...known];
  for (const operation of operations) yield* carryOut(operation, met);
  return { output: { known: met } };
};

function* carryOut(operation: Operation, met: Seqnum[]): Steps<void> {
  switch (operation.op) {
    case "sleep":
      yield operation.nanos > 0 ? { op: "sleep", nanos: operation.nanos } : { op: "now" };
      return;
    case "invoke": {
      const input = { program: BODY, args: { operations: operation.operations, known: [...met] } };
      const { output } = (yield { op: "invoke", input }) as { output: Partial<BodyArgs> | null };
      for (const seqnum of output?.known ?? []) meet(met, seqnum);
      return;
    }
    case "all": {
      const requests = operation.operations.flatMap((each) => requestOf(each, met) ?? []);
      if (requests.length === 0) return;
      const results = (yield { op: "all", requests }) as readonly LogResult[];
      for (const [i, result] of results.entries()) learn(met, result, requests[i]!);
      return;
    }
    default: {
      const request = requestOf(operation, met);
      if (request !== undefined) learn(met, (yield request) as LogResult, request);
    }
  }
}

/** Remembers the seqnum of a successful append or read. */
function learn(met: Seqnum[], { outcome, seqnum, record }: LogResult, request: LogRequest): void {
  if (outcome === "ok" && (record !== undefined || request.op === "append")) meet(met, seqnum);
}

/** Inserts a seqnum into the sorted list, unless it is already there. */
function meet(met: Seqnum[], seqnum: Seqnum): void {
  let at = met.length;
  while (at > 0 && met[at - 1]! > seqnum) at--;
  if (met[at - 1] === seqnum) return;
  met.splice(at, 0, seqnum);
  if (met.length > KNOWN_MAX) met.shift();
}

/**
 * Returns the request for an operation, or undefined if the operation needs a record and the call knows none.
 */
function requestOf(operation: LogOperation, met: readonly Seqnum[]): LogRequest | undefined {
  switch (operation.op) {
    case "append":
      return { op: "append", tags: operation.tags, dataBytes: operation.dataBytes ?? DATA_BYTES };
    case "checkTail":
      return { op: "checkTail", tag: operation.tag, seqnum: SEQNUM_MAX };
    case "setAuxData": {
      const seqnum = recordAt(operation.at, met);
      if (seqnum === undefined) return undefined;
      // The data is the record's seqnum, so the checker can tell which record it was set for.
      return { op: "setAuxData", seqnum, aux: { data: seqnum, sizeBytes: AUX_BYTES } };
    }
    default:
      return { op: operation.op, tag: operation.tag, seqnum: placeOf(operation.at, met) };
  }
}

function placeOf(at: Place, met: readonly Seqnum[]): Seqnum {
  if (at === "start") return 0;
  if (at === "end") return SEQNUM_MAX;
  const seqnum = recordAt(at, met);
  return seqnum === undefined ? 0 : Math.max(0, seqnum + (at.plus ?? 0));
}

function recordAt(at: Place, met: readonly Seqnum[]): Seqnum | undefined {
  if (at === "start") return met[0];
  if (at === "end") return met.at(-1);
  return met[met.length - 1 - at.back];
}
