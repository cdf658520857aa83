/**
 * The parts of the worker library that every function runtime shares: validating an operation's arguments,
 * building its message to the engine, and classifying its outcome (docs/models/boki.md, "The API").
 */

import type { Address, Effects, Outcome } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { BokiConfig } from "../protocol/config.ts";
import { type LogBookId, SEQNUM_MAX, TAG_ALL, TAG_INVALID, type Tag } from "../protocol/identifiers.ts";
import type { CallId, OperationOutcome, WorkerToEngine } from "../protocol/messages.ts";
import type { LogRequest } from "./log-api.ts";

/** Returns the back-off before each retry of an append that the engine discarded. */
export const retrySleepsOf = ({ appendRetries, appendRetryWaitNanos }: BokiConfig): readonly Nanos[] =>
  Array.from({ length: appendRetries }, (_, retry) => appendRetryWaitNanos * 2 ** retry);

/** How many times per timeout period a worker checks for operations that have timed out. */
export const CHECKS_PER_TIMEOUT = 4;

/** A request that goes to the log, unlike a sleep or a nested call. */
export type LogOperation = Extract<
  LogRequest,
  { op: "append" | "readNext" | "readPrev" | "checkTail" | "readNextBlock" | "setAuxData" | "trim" }
>;

/** The message that carries a log operation to the engine. */
export type OperationMessage = Extract<WorkerToEngine, { kind: "append" | "read" | "setAux" | "trim" }>;

/**
 * Builds an operation's message. `client` is the worker's number for the operation, and `data` identifies an
 * append's payload.
 */
export function messageFor(
  request: LogOperation,
  call: CallId,
  client: number,
  data: number,
): OperationMessage {
  switch (request.op) {
    case "append": {
      // Tags are a set, so the library removes duplicates before it sends the append.
      const tags = distinct(request.tags);
      const { dataBytes, value } = request;
      const common = { kind: "append", call, client, tags, dataBytes, data } as const;
      return value === undefined ? common : { ...common, value };
    }
    case "readNext":
      return { kind: "read", call, client, direction: "next", tag: request.tag, seqnum: request.seqnum };
    case "readNextBlock":
      return { kind: "read", call, client, direction: "nextBlock", tag: request.tag, seqnum: request.seqnum };
    case "readPrev":
      return { kind: "read", call, client, direction: "prev", tag: request.tag, seqnum: request.seqnum };
    case "checkTail":
      // checkTail is a readPrev from the maximum seqnum.
      return { kind: "read", call, client, direction: "prev", tag: request.tag, seqnum: SEQNUM_MAX };
    case "setAuxData":
      return { kind: "setAux", call, client, seqnum: request.seqnum, aux: request.aux };
    case "trim":
      return { kind: "trim", call, client, tag: request.tag, seqnum: request.seqnum };
  }
}

/**
 * Removes duplicate tags, returning the same array if there are none. Most records have one or two tags, and
 * that case avoids allocating a `Set`.
 */
function distinct(tags: readonly Tag[]): readonly Tag[] {
  if (tags.length < 2 || (tags.length === 2 && tags[0] !== tags[1])) return tags;
  const each = new Set(tags);
  return each.size === tags.length ? tags : [...each];
}

/**
 * Maps an outcome to the history's outcome. An operation that timed out, or a failed trim, may still have
 * taken effect.
 */
export function outcomeOf(outcome: OperationOutcome): Outcome {
  if (outcome === "ok" || outcome === "empty") return "ok";
  return outcome === "timedOut" || outcome === "trimFailed" ? "unknown" : "failed";
}

/** Whether the library rejects the request's arguments without contacting the engine. */
export function hasInvalidArguments(request: LogRequest, appendBytesMax: Bytes, auxBytesMax: Bytes): boolean {
  if (request.op === "append") {
    const tags = distinct(request.tags);
    if (tags.includes(TAG_ALL) || tags.includes(TAG_INVALID)) return true;
    return request.dataBytes < 1 || request.dataBytes + 8 * tags.length > appendBytesMax;
  }
  return request.op === "setAuxData" && (request.aux.sizeBytes < 1 || request.aux.sizeBytes > auxBytesMax);
}

/** Returns the value that the history records for an invocation. */
export function describeOperation(
  request: LogRequest,
  call: CallId,
  logBook: LogBookId,
  data: number,
): object {
  return request.op === "append"
    ? { call, logBook, tags: request.tags, data }
    : { call, logBook, ...request };
}

/**
 * Handles a request that the worker can answer locally and immediately. Returns undefined for any other
 * request. `place` is the address of the worker's engine.
 */
export function handleLocally(request: LogRequest, place: Address, out: Effects): number | undefined {
  switch (request.op) {
    case "now":
      return out.now + out.spentNanos;
    case "place":
      return place;
    case "measured":
      out.complete(out.begin(request.operation, undefined, request.sinceNanos), "ok");
      return 0;
    case "work":
      out.work(request.work, request.amount);
      return 0;
    case "choose":
      return out.choose(request.options);
    case "sample":
      return out.sample(request.distribution);
    default:
      return undefined;
  }
}
