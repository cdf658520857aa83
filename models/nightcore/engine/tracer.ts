/**
 * The tracer maintains the tracing log and derives each function's averages from it
 * (docs/models/nightcore.md).
 *
 * An arrival updates the rate. A successful completion updates three averages: the running delay, which
 * includes the queueing of internal calls; the handler time, as the worker measured it; and the processing
 * time, which excludes the queueing of the call and all its descendants. Failed calls update none of the
 * three.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Nanos } from "../../../sim/units.ts";
import type { CallInput } from "../../applications/messages.ts";
import { type AsyncEvent, asyncCounter } from "../../system/run/call-counters.ts";
import { Mutation } from "../protocol/mutations.ts";
import { addArrival, addSample, microsOf } from "./estimator.ts";
import {
  type CallRecord,
  type Dispatcher,
  type EngineEffects,
  type EngineState,
  NO_RECORD,
} from "./state.ts";

const NO_INPUT: CallInput = { request: 0, variables: [] };

/** The fields of a record that the caller supplies. */
export type NewCall = Pick<
  CallRecord,
  "call" | "fn" | "method" | "input" | "inputBytes" | "async" | "caller" | "parent" | "parentIndex"
>;

/** Adds an arriving call to the tracing log and updates the arrival rate. Returns the record's index. */
export function traceArrival(state: EngineState, arrived: NewCall, now: Nanos): number {
  const receivedMicros = microsOf(now);
  countArrival(state, arrived, now);
  const recordIndex = state.freeRecords.pop() ?? state.tracingLog.push(emptyRecord()) - 1;
  const record = state.tracingLog[recordIndex]!;
  record.call = arrived.call;
  record.fn = arrived.fn;
  record.method = arrived.method;
  record.input = arrived.input;
  record.inputBytes = arrived.inputBytes;
  record.async = arrived.async;
  record.caller = arrived.caller;
  record.callerGone = false;
  record.parent = arrived.parent;
  record.parentIndex = arrived.parentIndex;
  record.client = 0;
  record.receivedMicros = receivedMicros;
  record.dispatchedMicros = receivedMicros;
  record.childQueueingMicros = 0;
  record.session = state.arriving;
  state.arriving = undefined;
  return recordIndex;
}

function countArrival(state: EngineState, { fn }: NewCall, now: Nanos): void {
  if (state.config.mutation === Mutation.rateLate) return;
  traceRate(state, state.dispatchers[fn]!, now);
}

/** Updates a function's arrival rate with an arrival at `now`. */
export function traceRate({ config }: EngineState, { rate }: Dispatcher, now: Nanos): void {
  const { settings, mutation } = config;
  let gapMicrosMin = 1;
  if (mutation === Mutation.zeroGap) gapMicrosMin = 0;
  addArrival(rate, microsOf(now), settings, gapMicrosMin);
}

function emptyRecord(): CallRecord {
  return {
    call: 0,
    fn: 0,
    method: 0,
    input: NO_INPUT,
    inputBytes: 0,
    async: false,
    caller: 0,
    callerGone: false,
    parent: 0,
    parentIndex: NO_RECORD,
    client: 0,
    receivedMicros: 0,
    dispatchedMicros: 0,
    childQueueingMicros: 0,
    session: undefined,
  };
}

/** The gateway acknowledges external calls, so it counts those. */
const isAcknowledgedHere = ({ call, async, caller }: CallRecord): boolean =>
  async && caller !== 0 && call !== 0;

/** Counts how a call has ended, if it is an asynchronous internal call. */
export function countAsyncEnd(
  { config }: EngineState,
  record: CallRecord,
  event: AsyncEvent,
  out: EngineEffects,
): void {
  if (isAcknowledgedHere(record)) out.count(asyncCounter(event, config.functions[record.fn]!.name));
}

/** Returns the callee of each asynchronous internal call that has not ended. */
export const asyncCallsInEngine = ({ config, tracingLog }: EngineState): string[] =>
  tracingLog.filter(isAcknowledgedHere).map(({ fn }) => config.functions[fn]!.name);

/** Returns a record to the free list. */
export function freeRecord(state: EngineState, recordIndex: number): void {
  const record = state.tracingLog[recordIndex]!;
  if (record.session !== undefined) state.ended.push(record.session);
  record.session = undefined;
  record.call = 0;
  record.input = NO_INPUT;
  state.freeRecords.push(recordIndex);
  state.instances?.ended.push(recordIndex);
}

/** Returns the queueing time of a call and its finished descendants, in microseconds. */
export function queueingOf(record: CallRecord): number {
  return record.dispatchedMicros - record.receivedMicros + record.childQueueingMicros;
}

/** Records the end of a dispatched call. `handlerNanos` is the handler time that its worker reported. */
export function traceEnd(
  state: EngineState,
  record: CallRecord,
  ok: boolean,
  handlerNanos: Nanos,
  now: Nanos,
): void {
  const finishedMicros = microsOf(now);
  const queueingMicros = queueingOf(record);
  if (record.parent !== 0) {
    const parent = state.tracingLog[record.parentIndex]!;
    // The record may hold another call by now, if the caller did not wait for this one.
    if (parent.call === record.parent) {
      parent.childQueueingMicros += queueingMicros;
      if (state.config.mutation === Mutation.queueingTwice) parent.childQueueingMicros += queueingMicros;
    }
  }
  if (ok) feed(state, record, finishedMicros, queueingMicros, handlerNanos);
}

function feed(
  state: EngineState,
  record: CallRecord,
  finishedMicros: number,
  queueingMicros: number,
  handlerNanos: Nanos,
): void {
  const { averageWeight, averageSamplesMin } = state.config.settings;
  const dispatcher: Dispatcher = state.dispatchers[record.fn]!;
  const runningMicros = finishedMicros - record.dispatchedMicros;
  addSample(dispatcher.runningMicros, runningMicros, averageWeight, averageSamplesMin);
  addSample(dispatcher.handlerMicros, microsOf(handlerNanos), averageWeight, averageSamplesMin);
  // The queueing times of concurrent children can add up to more than the parent's whole duration.
  const processingMicros = finishedMicros - record.receivedMicros - queueingMicros;
  if (processingMicros > 0)
    addSample(dispatcher.processingMicros, processingMicros, averageWeight, averageSamplesMin);
}
