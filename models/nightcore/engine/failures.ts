/**
 * How the engine handles the failure of a worker, a launcher or the gateway (docs/models/nightcore.md).
 *
 * In the design, a call whose worker dies fails, the pool is refilled, queued calls whose caller is gone are
 * dropped, and the engine reconnects to the gateway. The released engine only forgets the dead peer. The
 * running call gets no result and counts against the concurrency limit forever, and the engine never
 * reconnects.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import type { ClientId } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { dropCall, failRunning } from "./calls.ts";
import { currentLimit, drain } from "./dispatcher.ts";
import { loseInstances } from "./instances.ts";
import {
  crash,
  type Dispatcher,
  ENGINE_WORK,
  type EngineEffects,
  type EngineState,
  NO_RECORD,
  observeSettled,
  RECONNECT,
  type Worker,
} from "./state.ts";
import { countAsyncEnd, freeRecord } from "./tracer.ts";
import { refill } from "./worker-manager.ts";

/**
 * Opens all connections to the gateway, and sends a handshake on each to identify the node. The engine needs no
 * acknowledgement: the link resends a lost handshake, and `closed` reports a failed attempt (deployment/network.ts).
 */
export function greetGateway(state: EngineState, out: EngineEffects): void {
  const { node, gateway, settings } = state.config;
  const connections = settings.engineThreads * settings.connectionsPerThread;
  // The time tells incarnations apart. The count is for exploration, in which the clock stands still.
  const attempt = `${out.now}.${state.gatewayAttempts++}`;
  state.gatewayConnected = true;
  out.watch(gateway);
  for (let connection = 0; connection < connections; connection++)
    out.send(gateway, { kind: "engineHello", node, connection, attempt }, connection);
}

/**
 * Handles a broken connection to the gateway, to a launcher, or to a function process and all its workers.
 */
export function takeClosed(state: EngineState, from: Address, out: EngineEffects): void {
  if (from === state.config.gateway) {
    loseGateway(state, out);
    return;
  }
  const fn = state.launchers.indexOf(from);
  if (fn >= 0) loseLauncher(state, fn, out);
  for (let client = 1; client < state.workers.length; client++) {
    const worker = state.workers[client];
    if (worker?.process === from) loseWorker(state, client, worker, out);
  }
}

/**
 * Removes a worker that belonged to an earlier incarnation of its process. The process crashed before the
 * engine read the worker's handshake, so the engine saw no broken connection. As released, a worker whose
 * channel cannot be opened stays in the pool, and the calls dispatched to it are lost.
 */
export function takeGone(state: EngineState, from: Address, client: ClientId, out: EngineEffects): void {
  const worker = state.workers[client];
  if (!state.config.settings.failureHandling) return;
  if (worker?.process === from) loseWorker(state, client, worker, out);
}

function loseGateway(state: EngineState, out: EngineEffects): void {
  state.gatewayConnected = false;
  out.count("engine.gatewayLost");
  const { gatewayLost, gatewayRetryWaitNanos, gatewayRetryWaitMaxNanos } = state.config.settings;
  if (gatewayLost === "stop") crash(state, "gatewayLost", "the connection to the gateway was lost", out);
  if (gatewayLost !== "reconnect") return;
  // A restarted gateway may reuse call IDs, so it must not receive replies to the calls of its predecessor.
  for (const record of state.tracingLog) {
    if (record.call !== 0 && record.caller === 0) record.callerGone = true;
  }
  const wait = Math.min(gatewayRetryWaitMaxNanos, gatewayRetryWaitNanos * 2 ** state.reconnects);
  state.reconnects++;
  out.setTimer(RECONNECT, wait);
}

function loseLauncher(state: EngineState, fn: number, out: EngineEffects): void {
  state.launchers[fn] = undefined;
  out.count("engine.launcherLost");
  if (state.instances !== undefined) loseInstances(state, fn, dropCall, out);
  if (state.config.mutation === Mutation.requestKept) return;
  if (state.config.settings.failureHandling) state.dispatchers[fn]!.requested.clear();
}

function loseWorker(state: EngineState, client: ClientId, worker: Worker, out: EngineEffects): void {
  const { fn, recordIndex } = worker;
  const { node, settings } = state.config;
  const dispatcher = state.dispatchers[fn]!;
  if (state.config.mutation === Mutation.zombieWorker && worker.calls === 0) return;
  state.workers[client] = undefined;
  dispatcher.workers--;
  out.count("engine.workerLost");
  out.observe?.({
    kind: "workerDisconnected",
    node,
    fn,
    client,
    how: "died",
    running: recordIndex === NO_RECORD ? 0 : state.tracingLog[recordIndex]!.call,
  } satisfies Observation);
  if (recordIndex === NO_RECORD) {
    const at = dispatcher.idle.indexOf(client);
    if (at >= 0) dispatcher.idle.splice(at, 1);
  } else if (settings.workerLost === "stop") {
    crash(state, "workerLost", `worker ${client} died while running a call`, out);
    return;
  } else if (settings.workerLost === "forget") {
    // The call never gets a result, and counts as running forever.
    countAsyncEnd(state, state.tracingLog[recordIndex]!, "lost", out);
    freeRecord(state, recordIndex);
  } else if (!settings.failureHandling) {
    failRunning(state, dispatcher, recordIndex, out);
  }
  const failing = settings.workerLost === "fail" ? recordIndex : NO_RECORD;
  if (settings.failureHandling) recoverFromWorkerLoss(state, dispatcher, client, failing, out);
  if (out.observe !== undefined) observeSettled(state, dispatcher, currentLimit(state, dispatcher), out);
}

/** Recovers from a worker's death: fails its call, orphans the calls that it made, and refills the pool. */
function recoverFromWorkerLoss(
  state: EngineState,
  dispatcher: Dispatcher,
  client: ClientId,
  recordIndex: number,
  out: EngineEffects,
): void {
  for (const record of state.tracingLog) {
    if (record.call !== 0 && record.caller === client) record.callerGone = true;
  }
  sweepFiles(state, client, recordIndex, out);
  if (recordIndex !== NO_RECORD) failLostCall(state, dispatcher, recordIndex, out);
  refill(state, dispatcher, out);
  if (state.config.settings.limitOnDrain) drain(state, dispatcher, dropCall, out);
}

function failLostCall(
  state: EngineState,
  dispatcher: Dispatcher,
  recordIndex: number,
  out: EngineEffects,
): void {
  if (state.config.mutation === Mutation.deadWorkerRuns) return void freeRecord(state, recordIndex);
  failRunning(state, dispatcher, recordIndex, out);
}

/**
 * Removes the payload files that a dead worker left behind, except those of asynchronous calls, which the
 * engine owns. The worker may also have written its call's output file without reporting it, so that file is
 * removed too. With `nestedPipes` the caller may already know of the output file, so it is left alone.
 */
function sweepFiles(
  { config, tracingLog }: EngineState,
  client: ClientId,
  recordIndex: number,
  out: EngineEffects,
): void {
  const ran = recordIndex === NO_RECORD ? undefined : tracingLog[recordIndex]!;
  const byPipe = config.settings.nestedPipes && ran !== undefined && ran.caller !== 0 && !ran.async;
  const output = ran === undefined || byPipe ? 0 : ran.call;
  out.work(ENGINE_WORK.removeFile, output === 0 ? 1 : 2);
  if (out.observe === undefined) return;
  const except = tracingLog.filter(({ caller, async }) => caller === client && async).map(({ call }) => call);
  out.observe({ kind: "filesSwept", node: config.node, client, output, except } satisfies Observation);
}
