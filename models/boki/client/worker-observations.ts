/**
 * Reports the start and the result of each operation of a function to the run's observers. These observations
 * are all that function code can see of the log, and invariants/session-checks.ts uses nothing else.
 */

import type { Effects } from "../../../sim/machine.ts";
import { type LogBookId, SEQNUM_MAX } from "../protocol/identifiers.ts";
import type { CallId } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import type { LogRequest, LogResult } from "./log-api.ts";

/** The fields of an operation that observers receive. */
export interface ObservedOperation {
  readonly call: CallId;
  readonly logBook: LogBookId;
  /**
   * Identifies the batch: the number of the first operation that the function issued concurrently with this
   * one.
   */
  readonly number: number;
  readonly request: LogRequest;
  /** Identifies an append's payload. */
  readonly data: number;
  /** The nested call that an `invoke` starts. */
  readonly child: CallId;
}

type Out = Pick<Effects, "observe">;

export function observeBegun(operation: ObservedOperation, out: Out): void {
  const { call, logBook, number, request, data, child } = operation;
  switch (request.op) {
    case "append":
      out.observe?.({ kind: "appendBegun", logBook, data, tags: request.tags } satisfies Observation);
      return;
    case "trim": {
      const { tag, seqnum } = request;
      out.observe?.({ kind: "trimBegun", logBook, tag, seqnum } satisfies Observation);
      return;
    }
    case "invoke":
      out.observe?.({ kind: "invokeBegun", call, request: number, child } satisfies Observation);
      return;
  }
}

/** Reports a result. An append that timed out is not reported, because its record may still enter the log. */
export function observeReturned(
  operation: ObservedOperation,
  { outcome, seqnum, record }: LogResult,
  out: Out,
): void {
  const { call, logBook, number, request, data } = operation;
  switch (request.op) {
    case "append":
      if (outcome === "timedOut") return;
      out.observe?.({
        kind: "appendReturned",
        call,
        request: number,
        data,
        outcome,
        seqnum,
      } satisfies Observation);
      return;
    case "readNext":
    case "readPrev":
    case "checkTail":
    case "readNextBlock":
      out.observe?.({
        kind: "readReturned",
        call,
        request: number,
        logBook,
        op: request.op,
        tag: request.tag,
        // checkTail is a readPrev from the maximum seqnum.
        asked: request.op === "checkTail" ? SEQNUM_MAX : request.seqnum,
        outcome,
        seqnum,
        record,
      } satisfies Observation);
      return;
    case "trim": {
      const { tag, seqnum: bound } = request;
      out.observe?.({
        kind: "trimReturned",
        call,
        request: number,
        tag,
        seqnum: bound,
        outcome,
      } satisfies Observation);
      return;
    }
  }
}

export function observeInvoked({ call, number, child }: ObservedOperation, out: Out): void {
  out.observe?.({ kind: "invokeReturned", call, request: number, child } satisfies Observation);
}
