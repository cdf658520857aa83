/**
 * The shared log's client library in a function process (docs/models/nightcore-boki.md). It does for
 * Nightcore's workers what models/boki/client/log-client.ts does in the Boki model.
 *
 * An operation and its result are each one message on the worker's channel, matched by a unique ID. A
 * discarded append is certainly not in the log, so it is retried a few times. If an operation times out, its
 * outcome is unknown.
 */

import { add, find, numbersOf, remove } from "../../../sim/structures/in-flight.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { CompiledLogPlace } from "../../applications/application.ts";
import type { LogStep } from "../../applications/execution-host.ts";
import type { LogResult } from "../../boki/client/log-api.ts";
import {
  CHECKS_PER_TIMEOUT,
  describeOperation,
  hasInvalidArguments,
  type LogOperation,
  messageFor,
  outcomeOf,
} from "../../boki/client/log-client.ts";
import { observeBegun, observeReturned } from "../../boki/client/worker-observations.ts";
import { join, SEQNUM_MAX, type Seqnum } from "../../boki/protocol/identifiers.ts";
import type { CallId as LogCallId } from "../../boki/protocol/messages.ts";
import type { Observation } from "../../boki/protocol/observations.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";
import { CHANNELS_PER_PROCESS } from "../protocol/config.ts";
import { type ClientId, callIdOf, clientOf, type LogAnswer, type LogSession } from "../protocol/messages.ts";
import {
  LOG_TIMEOUT,
  type LogTimer,
  type OpenLogOperation,
  RETRY,
  type Run,
  type SessionRun,
  type WorkerEffects,
  type WorkerState,
} from "./state.ts";

/** The outcome of a log operation, with the worker and task that wait for it. */
export interface LogEnd {
  readonly client: ClientId;
  readonly task: number;
  readonly ok: boolean;
  readonly result: LogResult;
}

/** Returns the initial log state of a call, or undefined if there is no log. */
export function startSession(session: LogSession | undefined): SessionRun | undefined {
  if (session === undefined) return undefined;
  return { session, request: 0, open: 0, appended: undefined, found: undefined };
}

/**
 * Allocates a number for a log operation or an internal call. Overlapping ones share `run.request`, the
 * number of the first, because concurrent branches do not see each other's results.
 */
function nextLogNumber(state: WorkerState, run: SessionRun): number {
  const number = state.nextLogNumber++;
  if (run.open === 0) run.request = number;
  run.open++;
  return number;
}

/** Starts the operation of a `log` step. */
export function startLogStep(
  state: WorkerState,
  task: number,
  step: LogStep,
  amounts: { readonly tag: number; readonly bytes: number },
  out: WorkerEffects,
): void {
  const run = sessionOf(state, step.operation);
  const number = nextLogNumber(state, run);
  const data = join(out.self, number);
  operate(state, task, run, number, requestOf(step, amounts, run, data), data, out);
}

/** Starts an operation that a program requested. */
export function startLogOperation(
  state: WorkerState,
  task: number,
  request: LogOperation,
  out: WorkerEffects,
): void {
  const run = sessionOf(state, request.op);
  const number = nextLogNumber(state, run);
  operate(state, task, run, number, request, join(out.self, number), out);
}

function sessionOf(state: WorkerState, asked: string): SessionRun {
  const { log } = state.slots.get(state.current)!.run!;
  if (log !== undefined) return log;
  const { name } = state.config.application.functions[state.config.fn]!;
  throw userCodeError(
    `the function ${name} uses the log operation ${asked}, but this system has no log; use the system nightcore-boki`,
  );
}

const UNMEASURED = -1;

function operate(
  state: WorkerState,
  task: number,
  run: SessionRun,
  number: number,
  request: LogOperation,
  data: number,
  out: WorkerEffects,
): void {
  const client = state.current;
  const log = state.config.log!;
  const { session } = run;
  const { hidesReads } = state.config.application.functions[state.config.fn]!;
  const isHidden = hidesReads === true && request.op !== "append" && request.op !== "trim";
  const measured = isHidden
    ? UNMEASURED
    : out.begin(
        request.op,
        describeOperation(request, session.call, session.logBook, request.op === "append" ? data : 0),
      );
  const operation: OpenLogOperation = {
    call: session.call,
    logBook: session.logBook,
    number: run.request,
    request,
    data,
    child: 0,
    client,
    task,
    measured,
    begunNanos: out.now,
    attempt: 0,
    refused: hasInvalidArguments(request, log.appendBytesMax, log.auxBytesMax),
  };
  const id = callIdOf(client, number);
  add(state.operations, id, operation);
  // The library rejects the operation in a later step, because a host must never deliver a result during the
  // request.
  if (operation.refused) {
    out.setTimer(`${RETRY}${id}`, 0);
    return;
  }
  armTimeout(state, log.operationTimeoutNanos, out);
  observeBegun(operation, out);
  send(state, id, operation, out);
}

function requestOf(
  { operation, place }: LogStep,
  { tag, bytes }: { readonly tag: number; readonly bytes: number },
  run: SessionRun,
  data: number,
): LogOperation {
  switch (operation) {
    case "append":
      return { op: "append", tags: tag === 0 ? [] : [tag], dataBytes: bytes };
    case "readNext":
    case "readPrev":
    case "checkTail":
    case "readNextBlock":
      return { op: operation, tag, seqnum: seqnumAt(place, run) };
    case "setAuxData":
      return { op: "setAuxData", seqnum: seqnumAt(place, run), aux: { data, sizeBytes: bytes } };
    case "trim":
      return { op: "trim", tag, seqnum: seqnumAt(place, run) };
  }
}

function seqnumAt(place: CompiledLogPlace, { appended, found }: SessionRun): Seqnum {
  switch (place) {
    case "start":
      return 0;
    case "tail":
      return SEQNUM_MAX;
    case "appended":
      return appended ?? 0;
    case "found":
      return found ?? 0;
    case "behindFound":
      return found === undefined ? 0 : found + 1;
  }
}

function send({ config }: WorkerState, id: number, operation: OpenLogOperation, out: WorkerEffects): void {
  const { request, call, data, client } = operation;
  out.send(config.engine, messageFor(request, call, id, data), client % CHANNELS_PER_PROCESS);
}

/**
 * Handles the engine's response to an operation. Returns undefined if the response is late or the operation
 * will be retried.
 */
export function takeLogAnswer(
  state: WorkerState,
  { client: id, outcome, seqnum, record, aux, progress }: LogAnswer,
  out: WorkerEffects,
): LogEnd | undefined {
  const operation = find(state.operations, id);
  if (operation === undefined) {
    out.count("worker.unknownResult");
    return undefined;
  }
  const { retrySleeps } = state.config.log!;
  if (outcome === "discarded" && operation.attempt < retrySleeps.length) {
    out.setTimer(`${RETRY}${id}`, retrySleeps[operation.attempt]!);
    operation.attempt++;
    return undefined;
  }
  return end(state, id, operation, { outcome, seqnum, record, aux }, progress, out);
}

/** Handles a retry or timeout timer. Returns the operations that it ended. */
export function takeLogTimer(state: WorkerState, timer: LogTimer, out: WorkerEffects): readonly LogEnd[] {
  if (timer === LOG_TIMEOUT) return endOverdue(state, out);
  const id = Number(timer.slice(RETRY.length));
  const operation = find(state.operations, id);
  if (operation === undefined) return [];
  if (operation.refused) return [end(state, id, operation, withoutRecord("badArguments"), 0, out)];
  send(state, id, operation, out);
  return [];
}

function endOverdue(state: WorkerState, out: WorkerEffects): LogEnd[] {
  const { operationTimeoutNanos } = state.config.log!;
  state.logTimeoutArmed = false;
  const ended: LogEnd[] = [];
  for (const id of numbersOf(state.operations)) {
    const operation = find(state.operations, id)!;
    if (out.now - operation.begunNanos < operationTimeoutNanos) continue;
    ended.push(end(state, id, operation, withoutRecord("timedOut"), 0, out));
  }
  if (state.operations.count > 0) armTimeout(state, operationTimeoutNanos, out);
  return ended;
}

/** Ends the operation for which a task of the current worker waits, if there is one. Its outcome is unknown. */
export function abandonLogOperation(state: WorkerState, task: number, out: WorkerEffects): void {
  for (const id of numbersOf(state.operations)) {
    const operation = find(state.operations, id)!;
    if (operation.client === state.current && operation.task === task)
      end(state, id, operation, withoutRecord("timedOut"), 0, out);
  }
}

function armTimeout(state: WorkerState, operationTimeoutNanos: Nanos, out: WorkerEffects): void {
  if (state.logTimeoutArmed) return;
  state.logTimeoutArmed = true;
  out.setTimer(LOG_TIMEOUT, Math.ceil(operationTimeoutNanos / CHECKS_PER_TIMEOUT));
}

function withoutRecord(outcome: LogResult["outcome"]): LogResult {
  return { outcome, seqnum: 0, record: undefined, aux: undefined };
}

function end(
  state: WorkerState,
  id: number,
  operation: OpenLogOperation,
  result: LogResult,
  progress: number,
  out: WorkerEffects,
): LogEnd {
  const { request, measured, task, refused } = operation;
  const { outcome, seqnum, record, aux } = result;
  const ok = outcome === "ok" || outcome === "empty";
  const client = clientOf(id);
  remove(state.operations, id);
  if (measured !== UNMEASURED)
    out.complete(measured, outcomeOf(outcome), { outcome, seqnum, record, aux, progress });
  if (!refused) observeReturned(operation, result, out);
  // The slot still exists, because only idle workers are stopped.
  const run = state.slots.get(client)!.run!.log!;
  run.open--;
  if (outcome === "ok" && request.op === "append") run.appended = seqnum;
  else if (outcome === "ok" && result.record !== undefined) run.found = seqnum;
  return { client, task, ok, result };
}

// ---- Sessions of internal calls ---------------------------------------------------------------------------

/** Returns the log's IDs for a new internal call and its parent, or undefined if there is no log. */
export function sessionForCall(
  state: WorkerState,
  run: Run,
  out: WorkerEffects,
): { readonly call: LogCallId; readonly parent: LogCallId } | undefined {
  const { log } = run;
  if (log === undefined) return undefined;
  const child = join(out.self, nextLogNumber(state, log));
  const { call } = log.session;
  out.observe?.({ kind: "invokeBegun", call, request: log.request, child } satisfies Observation);
  return { call: child, parent: call };
}

/**
 * Records that an internal call has returned. The caller inherits no log progress from an asynchronous call.
 */
export function endCallOf(
  run: Run,
  { session, async }: { readonly session: LogCallId | undefined; readonly async: boolean },
  out: WorkerEffects,
): void {
  const { log } = run;
  if (log === undefined || session === undefined) return;
  log.open--;
  if (async) return;
  const { call } = log.session;
  out.observe?.({ kind: "invokeReturned", call, request: log.request, child: session } satisfies Observation);
}
