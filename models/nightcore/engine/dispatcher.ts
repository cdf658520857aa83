/**
 * The dispatcher of one function on one engine. It decides when each call runs and on which worker, and when
 * the worker pool grows or shrinks (docs/models/nightcore.md).
 *
 * A call runs if a worker is idle and fewer calls are running than the concurrency limit. Otherwise it waits
 * in the dispatch queue. Idle workers are reused in LIFO order. A call that finds no idle worker requests a
 * new one, if the pool is smaller than the concurrency hint and the growth interval has passed.
 *
 * Each deviation of the released code has its own setting. As released, the limit is checked only when a call
 * arrives. Arriving calls overtake queued ones, a freed worker takes the next call regardless of the limit,
 * and workers stay idle next to a non-empty queue after the limit has risen. If the limit can be 0, queued
 * calls may wait forever.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { MICROSECOND } from "../../../sim/units.ts";
import type { FunctionLoad } from "../../system/design/decisions.ts";
import { designOf } from "../../system/design/designs.ts";
import { precondition } from "../../system/precondition.ts";
import { dropHead, headOf, pendingCount, pushPending } from "../gateway/pending-calls.ts";
import type { ClientId } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { DropReason, Observation } from "../protocol/observations.ts";
import { limitOf, littlesLaw, mayGrowNow } from "./concurrency.ts";
import { microsOf, readAverage } from "./estimator.ts";
import { dispatchMessage } from "./messages.ts";
import {
  type Dispatcher,
  type EngineEffects,
  type EngineState,
  hasRoom,
  NO_RECORD,
  observeSettled,
} from "./state.ts";
import { traceRate } from "./tracer.ts";
import { requestWorker, stopWorker, writeTo } from "./worker-manager.ts";

/** Called for a call that the dispatcher will not run. The callback decides whether to notify the caller. */
export type Drop = (state: EngineState, recordIndex: number, reason: DropReason, out: EngineEffects) => void;

const withinPool = ({ estimate, minWorkers, maxWorkers }: FunctionLoad): number =>
  limitOf(estimate ?? 0, estimate !== undefined, minWorkers, maxWorkers);

/** Returns the concurrency limit: how many calls of the function may run now. */
export function currentLimit(state: EngineState, dispatcher: Dispatcher): number {
  const {
    limitTime,
    limitCoefficient,
    averageSamplesMin,
    concurrencyLimiter,
    limitAtLeastOne,
    limitRounding,
  } = state.config.settings;
  const { fn, min, max, rate, runningMicros, processingMicros } = dispatcher;
  const { mutation, functions } = state.config;
  const { concurrencyLimit = withinPool } = designOf(state.config);
  const delayMicros = readAverage(
    limitTime === "running" ? runningMicros : processingMicros,
    averageSamplesMin,
  );
  const known = concurrencyLimiter && rate.perSecond > 0 && delayMicros > 0;
  const running = littlesLaw(limitCoefficient, rate.perSecond, delayMicros, limitRounding);
  let limit = concurrencyLimit({
    functionName: functions[fn]!.name,
    ratePerSecond: rate.perSecond,
    latencyNanos: delayMicros * MICROSECOND,
    estimate: known ? running : undefined,
    minWorkers: min,
    maxWorkers: max,
  });
  if (mutation === Mutation.clampLost && known) limit = Math.max(min, running);
  return limitAtLeastOne ? Math.max(1, limit) : limit;
}

/**
 * Returns the concurrency hint, the target pool size: arrival rate times processing time, or 0 if unknown.
 */
export function concurrencyHint(state: EngineState, { rate, processingMicros }: Dispatcher): number {
  const { expectedCoefficient, averageSamplesMin, limitRounding } = state.config.settings;
  const delayMicros = readAverage(processingMicros, averageSamplesMin);
  return littlesLaw(expectedCoefficient, rate.perSecond, delayMicros, limitRounding);
}

/** Dispatches or queues a new call, which the tracer has already recorded. */
export function arrive(state: EngineState, recordIndex: number, drop: Drop, out: EngineEffects): void {
  const { settings } = state.config;
  const record = state.tracingLog[recordIndex]!;
  const dispatcher = state.dispatchers[record.fn]!;
  const { pending, idle } = dispatcher;
  const limit = currentLimit(state, dispatcher);
  observeLimit(state, dispatcher, limit, out);
  if (state.config.mutation === Mutation.rateLate) traceRate(state, dispatcher, out.now);
  if (dispatcher.running >= limit) {
    enqueue(state, dispatcher, recordIndex, out);
  } else if (idle.length === 0) {
    grow(state, dispatcher, out);
    enqueue(state, dispatcher, recordIndex, out);
  } else if (settings.fifo && pendingCount(pending) > 0) {
    enqueue(state, dispatcher, recordIndex, out);
    const first = takePending(state, dispatcher, drop, out);
    if (first !== NO_RECORD) dispatch(state, dispatcher, idle.pop()!, first, "queue", out);
  } else {
    dispatch(state, dispatcher, idle.pop()!, recordIndex, "arrival", out);
  }
  if (settings.limitOnDrain) drain(state, dispatcher, drop, out);
  if (out.observe !== undefined) observeSettled(state, dispatcher, currentLimit(state, dispatcher), out);
}

/**
 * Handles a worker that has just connected or finished a call. It takes the oldest queued call or becomes
 * idle.
 */
export function becomeFree(
  state: EngineState,
  dispatcher: Dispatcher,
  client: ClientId,
  drop: Drop,
  out: EngineEffects,
): void {
  assignNextCall(state, dispatcher, client, drop, out);
  if (state.config.settings.shrinking) shrink(state, dispatcher, out);
  if (out.observe !== undefined) observeSettled(state, dispatcher, currentLimit(state, dispatcher), out);
}

/** Gives a free worker the next waiting call, or adds the worker to the idle list. */
function assignNextCall(
  state: EngineState,
  dispatcher: Dispatcher,
  client: ClientId,
  drop: Drop,
  out: EngineEffects,
): void {
  const { settings, mutation } = state.config;
  if (mutation === Mutation.freedIdle) return void dispatcher.idle.push(client);
  if (settings.limitOnDrain) {
    dispatcher.idle.push(client);
    drain(state, dispatcher, drop, out);
  } else {
    const next = takePending(state, dispatcher, drop, out);
    if (next === NO_RECORD) dispatcher.idle.push(client);
    else dispatch(state, dispatcher, client, next, "queue", out);
  }
}

/** Dispatches queued calls to idle workers, up to the concurrency limit. */
export function drain(state: EngineState, dispatcher: Dispatcher, drop: Drop, out: EngineEffects): void {
  const { pending, idle } = dispatcher;
  if (pendingCount(pending) === 0 || idle.length === 0) return;
  const limit = currentLimit(state, dispatcher);
  observeLimit(state, dispatcher, limit, out);
  while (idle.length > 0 && dispatcher.running < limit) {
    const next = takePending(state, dispatcher, drop, out);
    if (next === NO_RECORD) return;
    dispatch(state, dispatcher, idle.pop()!, next, "queue", out);
  }
}

function dispatch(
  state: EngineState,
  dispatcher: Dispatcher,
  client: ClientId,
  recordIndex: number,
  at: "arrival" | "queue",
  out: EngineEffects,
): void {
  const record = state.tracingLog[recordIndex]!;
  const worker = state.workers[client]!;
  precondition(worker.recordIndex === NO_RECORD, "the worker is idle", state.config.mutation);
  worker.calls++;
  if (state.config.mutation === Mutation.newWorkerTwice && worker.calls === 1)
    dispatcher.idle.unshift(client);
  record.client = client;
  record.dispatchedMicros = microsOf(out.now);
  worker.recordIndex = recordIndex;
  dispatcher.running++;
  writeTo(worker, dispatchMessage(state, client, record, out.now), out);
  out.observe?.({
    kind: "callDispatched",
    node: state.config.node,
    fn: dispatcher.fn,
    call: record.call,
    client,
    receivedMicros: record.receivedMicros,
    at,
    running: dispatcher.running,
    workers: dispatcher.workers,
    pending: pendingCount(dispatcher.pending),
  } satisfies Observation);
}

function enqueue(
  state: EngineState,
  { fn, pending }: Dispatcher,
  recordIndex: number,
  out: EngineEffects,
): void {
  out.observe?.({
    kind: "callQueued",
    node: state.config.node,
    fn,
    call: state.tracingLog[recordIndex]!.call,
    behind: pendingCount(pending),
  } satisfies Observation);
  pushPending(pending, recordIndex);
}

/**
 * Dequeues the next call to run, dropping calls that are orphaned or have waited too long. Returns
 * `NO_RECORD` if none is left.
 */
function takePending(
  state: EngineState,
  { pending, handlerMicros }: Dispatcher,
  drop: Drop,
  out: EngineEffects,
): number {
  const { queueingLimit, averageSamplesMin, failureHandling } = state.config.settings;
  const nowMicros = microsOf(out.now);
  while (pendingCount(pending) > 0) {
    const recordIndex = headOf(pending);
    const { callerGone, async, caller, receivedMicros } = state.tracingLog[recordIndex]!;
    dropHead(pending);
    if (callerGone && !async) {
      drop(state, recordIndex, "callerGone", out);
      continue;
    }
    if (queueingLimit > 0 && caller !== 0) {
      const handlerTime = readAverage(handlerMicros, averageSamplesMin);
      // The released code treats an average that is still unknown as 0, and so drops the call.
      const known = handlerTime > 0 || !failureHandling;
      if (known && nowMicros - receivedMicros > queueingLimit * handlerTime) {
        drop(state, recordIndex, "queueingLimit", out);
        continue;
      }
    }
    return recordIndex;
  }
  return NO_RECORD;
}

/** Requests another worker if the pool's bounds, the growth interval and the concurrency hint allow it. */
function grow(state: EngineState, dispatcher: Dispatcher, out: EngineEffects): void {
  const { alwaysGrow, growthThrottle, growthIntervalNanos, limitAtLeastOne } = state.config.settings;
  if (!hasRoom(dispatcher)) return;
  if (!mayGrowNow(growthThrottle, dispatcher.lastGrowthNanos, out.now, growthIntervalNanos)) return;
  const expected = concurrencyHint(state, dispatcher);
  // Without a worker no call completes, so the hint would stay 0 and the pool could never grow.
  const target = limitAtLeastOne ? Math.max(1, expected) : expected;
  if (!alwaysGrow && dispatcher.workers + dispatcher.requested.size >= target) return;
  if (requestWorker(state, dispatcher, "growth", expected, out)) dispatcher.lastGrowthNanos = out.now;
}

/** Stops the longest-idle worker if the pool is more than twice the concurrency hint. */
function shrink(state: EngineState, dispatcher: Dispatcher, out: EngineEffects): void {
  const { settings } = state.config;
  // A pool that grows regardless of the hint would launch the stopped workers again at the next burst.
  if (settings.alwaysGrow && !settings.workerChurn) return;
  const { fn, min, workers, idle } = dispatcher;
  if (workers <= min || idle.length === 0 || state.launchers[fn] === undefined) return;
  const expected = concurrencyHint(state, dispatcher);
  if (expected === 0 || workers <= 2 * expected) return;
  stopWorker(state, dispatcher, idle.shift()!, out);
}

function observeLimit(state: EngineState, dispatcher: Dispatcher, limit: number, out: EngineEffects): void {
  if (out.observe === undefined) return;
  const { limitTime, averageSamplesMin } = state.config.settings;
  const { fn, rate, runningMicros, processingMicros, min, max } = dispatcher;
  const { node } = state.config;
  const delay = limitTime === "running" ? runningMicros : processingMicros;
  out.observe({
    kind: "limitComputed",
    node,
    fn,
    limit,
    ratePerSecond: rate.perSecond,
    delayMicros: readAverage(delay, averageSamplesMin),
    min,
    max,
  } satisfies Observation);
}
