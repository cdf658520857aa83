/**
 * How the engine accepts calls and routes their results (docs/models/nightcore.md).
 *
 * An external call comes from the gateway. An internal call comes from a function worker and never leaves the
 * node. The engine dispatches both in the same way, and writes an internal call's result to the caller's
 * message channel. The caller keeps its worker while it waits. An asynchronous call is acknowledged as soon
 * as it is accepted, and its result is discarded.
 *
 * When a call ends, the engine first dispatches the worker's next call and then sends the result.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { callCounter } from "../../system/run/call-counters.ts";
import { pendingCount } from "../gateway/pending-calls.ts";
import {
  type CallId,
  type CallOutput,
  INLINE_BYTES_MAX,
  type NightcoreMessage,
} from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { DropReason, FileDirection, Observation } from "../protocol/observations.ts";
import { arrive, becomeFree, type Drop } from "./dispatcher.ts";
import { microsOf } from "./estimator.ts";
import { requestInstance } from "./instances.ts";
import { emptyOutput, replyConnection } from "./messages.ts";
import {
  type CallRecord,
  crash,
  type Dispatcher,
  ENGINE_WORK,
  type EngineEffects,
  type EngineState,
  NO_RECORD,
} from "./state.ts";
import { countAsyncEnd, freeRecord, type NewCall, queueingOf, traceArrival, traceEnd } from "./tracer.ts";
import { writeTo } from "./worker-manager.ts";

type MessageOf<Kind> = Extract<NightcoreMessage, { kind: Kind }>;

export function takeExternalCall(
  state: EngineState,
  message: MessageOf<"externalCall">,
  out: EngineEffects,
): void {
  const { call, method, input, inputBytes, async } = message;
  // The gateway is reachable, so reset the reconnection backoff.
  state.reconnects = 0;
  const fn = state.config.functionOf[method];
  if (fn === undefined) {
    rejectExternal(state, message, out);
    return;
  }
  if (inputBytes > INLINE_BYTES_MAX) {
    out.work(ENGINE_WORK.createFile, inputBytes);
    const { node } = state.config;
    out.observe?.({
      kind: "fileCreated",
      node,
      call,
      direction: "input",
      sizeBytes: inputBytes,
    } satisfies Observation);
  }
  const arrived = {
    call,
    fn,
    method,
    input,
    inputBytes,
    async,
    caller: 0,
    parent: 0,
    parentIndex: NO_RECORD,
  };
  accept(state, arrived, out);
}

/** Fails an external call of an unknown method. The gateway normally rejects such calls itself. */
function rejectExternal(
  state: EngineState,
  { call, method, input }: MessageOf<"externalCall">,
  out: EngineEffects,
): void {
  noteUnknownMethod(state, call, method, out);
  const connection = replyConnection(state, out);
  if (!state.config.settings.failureHandling || connection === undefined) return;
  const output = { bytes: 0, of: call, request: input.request };
  out.send(
    state.config.gateway,
    { kind: "externalDone", call, connection, ok: false, output, processingNanos: 0 },
    connection,
  );
}

/** Accepts an internal call from a worker. */
export function takeInvoke(
  state: EngineState,
  from: Address,
  message: MessageOf<"invoke">,
  out: EngineEffects,
): void {
  const { client, call, parent, method, input, inputBytes, async } = message;
  const caller = state.workers[client];
  if (caller === undefined || caller.process !== from) {
    out.count("engine.strangeInvoke");
    return;
  }
  const fn = state.config.functionOf[method];
  if (fn === undefined) {
    noteUnknownMethod(state, call, method, out);
    if (!state.config.settings.failureHandling) return;
    const output = { bytes: 0, of: call, request: input.request };
    writeTo(caller, { kind: "returned", client, call, ok: false, output, sentNanos: out.now }, out);
    return;
  }
  const parentIndex = async ? NO_RECORD : recordOf(state, caller.recordIndex, parent);
  const arrived = {
    call,
    fn,
    method,
    input,
    inputBytes,
    async,
    caller: client,
    parent: parentIndex === NO_RECORD ? 0 : parent,
    parentIndex,
  };
  accept(state, arrived, out);
  if (!async) return;
  const output = { bytes: 0, of: call, request: input.request };
  writeTo(caller, { kind: "returned", client, call, ok: true, output, sentNanos: out.now }, out);
}

/** Records a new call and passes it to its dispatcher, through the instance pool if the node has one. */
function accept(state: EngineState, arrived: NewCall, out: EngineEffects): void {
  const recordIndex = traceArrival(state, arrived, out.now);
  out.observe?.({
    kind: "callArrived",
    node: state.config.node,
    fn: arrived.fn,
    call: arrived.call,
    parent: arrived.parent,
    internal: arrived.caller !== 0,
  } satisfies Observation);
  if (isQueueFull(state, arrived.fn)) {
    out.count(callCounter("rejected", state.config.functions[arrived.fn]!.name));
    dropCall(state, recordIndex, "rejected", out);
  } else if (state.instances === undefined) arrive(state, recordIndex, dropCall, out);
  else requestInstance(state, recordIndex, dropCall, out);
}

function isQueueFull({ config, dispatchers }: EngineState, fn: number): boolean {
  const { queueLimit } = config.functions[fn]!;
  if (queueLimit === undefined) return false;
  const { running, pending, max } = dispatchers[fn]!;
  return running + pendingCount(pending) >= max + queueLimit;
}

/** Returns `recordIndex` if that record holds `call`, and otherwise `NO_RECORD`. */
function recordOf(state: EngineState, recordIndex: number, call: CallId): number {
  return recordIndex !== NO_RECORD && state.tracingLog[recordIndex]!.call === call ? recordIndex : NO_RECORD;
}

function noteUnknownMethod(state: EngineState, call: CallId, method: number, out: EngineEffects): void {
  out.count("engine.unknownMethod");
  const { node } = state.config;
  out.observe?.({ kind: "methodUnknown", node, call, method } satisfies Observation);
}

/** Handles a worker's report that its call has ended. */
export function takeDone(
  state: EngineState,
  from: Address,
  message: MessageOf<"done">,
  out: EngineEffects,
): void {
  const { client, call, ok, output, processingNanos } = message;
  const worker = state.workers[client];
  const recordIndex =
    worker === undefined || worker.process !== from ? NO_RECORD : recordOf(state, worker.recordIndex, call);
  if (recordIndex === NO_RECORD) {
    const { node } = state.config;
    out.count("engine.completionIgnored");
    out.observe?.({ kind: "completionIgnored", node, call, client } satisfies Observation);
    return;
  }
  const record = state.tracingLog[recordIndex]!;
  const dispatcher = state.dispatchers[record.fn]!;
  const { mutation } = state.config;
  let tracedOk = ok;
  if (mutation === Mutation.successAsFailure) tracedOk = false;
  traceEnd(state, record, tracedOk, processingNanos, out.now);
  observeEnd(state, record, ok, out);
  countAsyncEnd(state, record, ok ? "succeeded" : "failed", out);
  worker!.recordIndex = NO_RECORD;
  dispatcher.running--;
  if (mutation === Mutation.neverCountedDown) dispatcher.running++;
  becomeFree(state, dispatcher, client, dropCall, out);
  answer(state, record, ok, output, processingNanos, out);
  freeRecord(state, recordIndex);
}

/** Drops a running call whose worker has died. */
export function failRunning(
  state: EngineState,
  dispatcher: Dispatcher,
  recordIndex: number,
  out: EngineEffects,
): void {
  const record = state.tracingLog[recordIndex]!;
  traceEnd(state, record, false, 0, out.now);
  dispatcher.running--;
  dropCall(state, recordIndex, "workerLost", out);
}

/** Drops a call that will not complete. In the design, the caller is notified of the failure. */
export const dropCall: Drop = (state, recordIndex, reason, out) => {
  const record = state.tracingLog[recordIndex]!;
  const { node, settings } = state.config;
  const { fn, call } = record;
  out.count(`engine.callDropped.${reason}`);
  out.observe?.({ kind: "callDropped", node, fn, call, reason } satisfies Observation);
  if (reason === "queueingLimit" && settings.droppedCalls === "stop") {
    crash(
      state,
      "waitedTooLong",
      `call ${call} exceeded the queueing limit, and the engine cannot notify worker ${record.caller}`,
      out,
    );
    return;
  }
  countAsyncEnd(state, record, reason === "workerLost" ? "lost" : "failed", out);
  if (notifiesCaller(state, reason)) answerFailed(state, record, out);
  freeRecord(state, recordIndex);
};

/** Whether the caller is notified when its call is dropped for this reason. */
function notifiesCaller({ config }: EngineState, reason: DropReason): boolean {
  const { failureHandling, workerLost, droppedCalls } = config.settings;
  switch (reason) {
    case "callerGone":
      return failureHandling;
    case "workerLost":
      return workerLost === "fail";
    case "rejected":
      return true;
    case "queueingLimit":
      if (config.mutation === Mutation.dropSilent) return false;
      return droppedCalls === "fail";
  }
}

function answerFailed(state: EngineState, record: CallRecord, out: EngineEffects): void {
  const { call, caller, async } = record;
  const output = emptyOutput(record);
  // With `nestedPipes` the callee normally writes the result, so the engine must report the failure itself.
  const notified =
    state.config.settings.nestedPipes && caller !== 0 && !async ? state.workers[caller] : undefined;
  if (notified !== undefined) {
    writeTo(notified, { kind: "returned", client: caller, call, ok: false, output, sentNanos: out.now }, out);
    return;
  }
  answer(state, record, false, output, 0, out);
}

/** Routes a call's result to the gateway or to the calling worker. */
function answer(
  state: EngineState,
  record: CallRecord,
  ok: boolean,
  output: CallOutput,
  processingNanos: Nanos,
  out: EngineEffects,
): void {
  if (record.caller === 0) answerGateway(state, record, ok, output, processingNanos, out);
  else if (record.async) removeFiles(state, record, output.bytes, out);
  else if (!state.config.settings.nestedPipes) answerCaller(state, record, ok, output, out);
  else if (record.callerGone) removeFiles(state, record, output.bytes, out);
}

function answerGateway(
  state: EngineState,
  record: CallRecord,
  ok: boolean,
  output: CallOutput,
  processingNanos: Nanos,
  out: EngineEffects,
): void {
  const { call } = record;
  const connection = record.callerGone ? undefined : replyConnection(state, out);
  if (connection === undefined) {
    noteReplyDropped(state, record, out);
  } else {
    if (output.bytes > INLINE_BYTES_MAX) out.work(ENGINE_WORK.readFile, output.bytes);
    out.send(
      state.config.gateway,
      { kind: "externalDone", call, connection, ok, output, processingNanos },
      connection,
    );
    const { node } = state.config;
    out.observe?.({ kind: "replySent", node, fn: record.fn, call, ok } satisfies Observation);
  }
  removeFiles(state, record, output.bytes, out);
}

/** Forwards an internal call's result. The workers remove the payload files, unless the caller is gone. */
function answerCaller(
  state: EngineState,
  record: CallRecord,
  ok: boolean,
  output: CallOutput,
  out: EngineEffects,
): void {
  const { fn, call, caller: client } = record;
  const { node, settings } = state.config;
  const caller = state.workers[client];
  if (caller === undefined) {
    let { callerChecked } = settings;
    if (state.config.mutation === Mutation.callerUnchecked) callerChecked = false;
    if (!callerChecked) {
      crash(state, "callerGone", `call ${call} ended, but its caller, worker ${client}, is gone`, out);
      return;
    }
    noteReplyDropped(state, record, out);
    removeFiles(state, record, output.bytes, out);
    return;
  }
  const returned = { kind: "returned", client, call, ok, output, sentNanos: out.now } as const;
  writeTo(caller, returned, out);
  if (state.config.mutation === Mutation.resultUncompared) writeTo(caller, returned, out);
  out.observe?.({ kind: "resultForwarded", node, fn, call, to: client, ok } satisfies Observation);
}

function noteReplyDropped(state: EngineState, { fn, call }: CallRecord, out: EngineEffects): void {
  out.count("engine.replyDropped");
  out.observe?.({ kind: "replyDropped", node: state.config.node, fn, call } satisfies Observation);
}

function removeFiles(
  state: EngineState,
  { call, inputBytes }: CallRecord,
  outputBytes: Bytes,
  out: EngineEffects,
): void {
  if (inputBytes > INLINE_BYTES_MAX) removeFile(state, call, "input", out);
  if (outputBytes > INLINE_BYTES_MAX) removeFile(state, call, "output", out);
}

function removeFile(state: EngineState, call: CallId, direction: FileDirection, out: EngineEffects): void {
  out.work(ENGINE_WORK.removeFile, 1);
  out.observe?.({ kind: "fileRemoved", node: state.config.node, call, direction } satisfies Observation);
}

function observeEnd(state: EngineState, record: CallRecord, ok: boolean, out: EngineEffects): void {
  out.observe?.({
    kind: "callFinished",
    node: state.config.node,
    fn: record.fn,
    call: record.call,
    client: record.client,
    ok,
    receivedMicros: record.receivedMicros,
    dispatchedMicros: record.dispatchedMicros,
    finishedMicros: microsOf(out.now),
    queueingMicros: queueingOf(record),
  } satisfies Observation);
}
