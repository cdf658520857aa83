/** A single-process log that never fails, for fuzzing the libraries in isolation. */

import type { Address, Machine } from "../../../sim/machine.ts";
import {
  append as add,
  type IntList,
  intList,
  lowerBound,
  at as placeAt,
} from "../../../sim/structures/int-list.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { LogError, type LogRequest, type LogResult, type RequestResult } from "../../boki/client/log-api.ts";
import { join, logspaceId, type Seqnum, TAG_ALL, type Tag } from "../../boki/protocol/identifiers.ts";
import type { AuxData, LogRecord } from "../../boki/protocol/messages.ts";
import type { FunctionRequest, FunctionSteps } from "../../functions/requests.ts";
import type { Deployment } from "../../system/definition.ts";
import { type AnyMessage, ask, now, replyTo, type Step, sleep } from "../../system/requests.ts";

type Message =
  | { readonly kind: "operate"; readonly operation: LogRequest; readonly request?: number }
  | { readonly kind: "result"; readonly result: LogResult };

export interface FuzzLogState {
  readonly records: LogRecord[];
  /** For each tag, the indices of its records. `TAG_ALL` lists every record. */
  readonly tagged: Map<Tag, IntList>;
  readonly aux: Map<Seqnum, AuxData>;
  readonly trimmed: Map<number, Seqnum>;
}

export const FIRST = join(logspaceId(0, 1), 0);
const NOTHING = { seqnum: 0, record: undefined, aux: undefined };

/** Executes one log operation at a time. Aux data is best-effort, so 25% of reads omit it. */
export const log: Machine<undefined, FuzzLogState, Message> = {
  start: () => ({ records: [], tagged: new Map([[TAG_ALL, intList()]]), aux: new Map(), trimmed: new Map() }),
  receive(state, from, message, out) {
    if (message.kind !== "operate")
      throw new Error(`the log received an unexpected message: ${message.kind}`);
    const { operation } = message;
    const result = operate(state, operation, () => out.choose(4) > 0);
    if (operation.op === "append")
      out.observe?.({
        kind: "appended",
        seqnum: result.seqnum,
        tags: operation.tags,
        value: operation.value,
      });
    out.send(from, replyTo(message, { kind: "result", result }));
  },
  timeout() {},
};

/** Adds the log to a deployment. It keeps its records in memory, so no scenario may crash it. */
export function addLog({ add, lowLevel }: Pick<Deployment<unknown>, "add" | "lowLevel">): Address {
  const address = add("log", { machine: log, config: undefined });
  lowLevel.markNeverFailing(address);
  return address;
}

function operate(
  { records, tagged, aux, trimmed }: FuzzLogState,
  request: LogRequest,
  keepsAux: () => boolean,
): LogResult {
  switch (request.op) {
    case "append": {
      const { tags, dataBytes, value } = request;
      for (const tag of new Set([TAG_ALL, ...tags])) {
        if (!tagged.has(tag)) tagged.set(tag, intList());
        add(tagged.get(tag)!, records.length);
      }
      records.push({ localid: records.length, logBook: 1, tags, dataBytes, data: 0, value });
      return { ...NOTHING, outcome: "ok", seqnum: FIRST + records.length - 1 };
    }
    case "setAuxData":
      aux.set(request.seqnum, request.aux);
      return { ...NOTHING, outcome: "ok" };
    case "trim":
      trimmed.set(request.tag, Math.max(trimmed.get(request.tag) ?? 0, request.seqnum));
      return { ...NOTHING, outcome: "ok" };
    case "checkTail":
    case "readNext":
    case "readPrev": {
      const { op, tag, seqnum } = request;
      const positions = tagged.get(tag) ?? intList();
      const from = Math.max(trimmed.get(tag) ?? 0, trimmed.get(TAG_ALL) ?? 0) - FIRST;
      const place =
        op === "readNext"
          ? lowerBound(positions, Math.max(from, seqnum - FIRST))
          : lowerBound(positions, seqnum - FIRST + 1) - 1;
      const at = place >= 0 && place < positions.length ? placeAt(positions, place) : -1;
      if (at < 0 || at < from) return { ...NOTHING, outcome: "empty" };
      const attached = keepsAux() ? aux.get(FIRST + at) : undefined;
      return { outcome: "ok", seqnum: FIRST + at, record: records[at], aux: attached };
    }
    default:
      throw new Error(`the log does not support the operation ${request.op}`);
  }
}

/** The observation that the log emits for each appended record. */
export interface Appended {
  readonly kind: "appended";
  readonly seqnum: Seqnum;
  readonly tags: readonly number[];
  readonly value: unknown;
}

/**
 * Runs library code in a client process, sending its requests to the log. `note` is called with the seqnum of
 * each append.
 */
export function* onLog<Result>(
  connection: Connection,
  steps: FunctionSteps<Result>,
  note: (seqnum: Seqnum) => void = () => {},
): Step<Result> {
  let step = steps.next();
  while (step.done !== true) {
    const result = yield* perform(connection, step.value);
    if (step.value.op === "append") note((result as LogResult).seqnum);
    if (connection.afterRequest !== undefined) yield* connection.afterRequest(step.value);
    step = steps.next(result);
  }
  return step.value;
}

export interface Connection {
  readonly log: Address;
  readonly requestTimeoutNanos: Nanos;
  afterRequest?(request: FunctionRequest): Step<void>;
}

function* perform(connection: Connection, operation: FunctionRequest): Step<RequestResult> {
  if (operation.op === "now") return yield* now();
  if (operation.op === "work") return 0;
  if (operation.op === "readNextBlock") {
    // This log cannot block, so the client waits instead.
    yield* sleep(2 * MILLISECOND);
    return yield* perform(connection, { ...operation, op: "readNext" });
  }
  if (operation.op === "all") {
    const results: RequestResult[] = [];
    for (const each of operation.requests) results.push(yield* perform(connection, each));
    return results;
  }
  const message: AnyMessage = { kind: "operate", operation };
  const reply = yield* ask<Message & { kind: "result" }>(
    connection.log,
    message,
    connection.requestTimeoutNanos,
  );
  if (reply === undefined) throw new LogError(operation.op, "timedOut");
  return reply.result;
}
