/**
 * The worker manager tracks launchers and function workers (docs/models/nightcore.md). It requests workers,
 * registers them, writes to their message channels and stops them. The dispatcher decides which calls they
 * run.
 *
 * An engine incarnation never reuses a worker ID, so a late message cannot be attributed to the wrong worker.
 * IDs have 14 bits and can run out.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import { pendingCount } from "../gateway/pending-calls.ts";
import { CHANNELS_PER_PROCESS } from "../protocol/config.ts";
import { CLIENT_MAX, type ClientId, type EngineToWorker } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import {
  crash,
  type Dispatcher,
  ENGINE_WORK,
  type EngineEffects,
  type EngineState,
  hasRoom,
  LAUNCHES,
  NO_RECORD,
  type Worker,
} from "./state.ts";

type Why = Extract<Observation, { kind: "workerRequested" }>["why"];

/** Requests a worker from the function's launcher. Returns false if there is no launcher or no ID is left. */
export function requestWorker(
  state: EngineState,
  dispatcher: Dispatcher,
  why: Why,
  expected: number,
  out: EngineEffects,
): boolean {
  const { fn, workers, requested, max } = dispatcher;
  const { node, settings } = state.config;
  const launcher = state.launchers[fn];
  if (launcher === undefined) return false;
  if (state.workers.length > CLIENT_MAX) {
    out.count("engine.noClientLeft");
    if (!settings.failureHandling) crash(state, "noClientLeft", "all worker IDs are used up", out);
    return false;
  }
  const client = nextClient(state);
  out.count("engine.workerRequested");
  out.observe?.({
    kind: "workerRequested",
    node,
    fn,
    client,
    why,
    workers,
    requested: requested.size,
    max,
    expected,
  } satisfies Observation);
  // The released code does not count a pool's initial workers as requested.
  if (why !== "initial" || settings.failureHandling) requested.set(client, out.now);
  out.work(ENGINE_WORK.createChannel, 1);
  out.send(launcher, { kind: "createWorker", client }, fn);
  if (settings.failureHandling && !state.launchesArmed) {
    state.launchesArmed = true;
    out.setTimer(LAUNCHES, settings.launchTimeoutNanos);
  }
  return true;
}

/** Allocates the next worker ID. */
function nextClient(state: EngineState): ClientId {
  if (state.config.mutation === Mutation.numberReused && freedClient(state) > 0) return freedClient(state);
  return state.workers.push(undefined) - 1;
}

/**
 * Registers a launcher and requests the function's initial workers. A second launcher for a function is
 * rejected.
 */
export function takeLauncher(state: EngineState, from: Address, fn: number, out: EngineEffects): void {
  const dispatcher = state.dispatchers[fn];
  const accepted = dispatcher !== undefined && state.launchers[fn] === undefined;
  out.send(from, { kind: "launcherWelcome", accepted }, fn);
  if (!accepted) {
    out.count("engine.launcherRefused");
    return;
  }
  state.launchers[fn] = from;
  out.watch(from);
  if (state.config.settings.failureHandling) {
    refillTo(
      state,
      dispatcher,
      Math.max(dispatcher.initial, minimumWorkers(state, dispatcher)),
      "initial",
      out,
    );
  } else {
    for (let i = 0; i < dispatcher.initial; i++) requestWorker(state, dispatcher, "initial", 0, out);
  }
}

/** Requests workers until the pool reaches its minimum size. */
export function refill(state: EngineState, dispatcher: Dispatcher, out: EngineEffects): void {
  refillTo(state, dispatcher, minimumWorkers(state, dispatcher), "refill", out);
}

function refillTo(
  state: EngineState,
  dispatcher: Dispatcher,
  target: number,
  why: Why,
  out: EngineEffects,
): void {
  while (dispatcher.workers + dispatcher.requested.size < target && hasRoom(dispatcher)) {
    if (!requestWorker(state, dispatcher, why, 0, out)) return;
  }
}

/** Returns the pool's minimum size. With `limitAtLeastOne`, it is at least 1 while calls are queued. */
function minimumWorkers(state: EngineState, { min, pending }: Dispatcher): number {
  return state.config.settings.limitAtLeastOne && pendingCount(pending) > 0 ? Math.max(min, 1) : min;
}

/**
 * Adds a worker to the pool after its handshake; `openChannel` then opens its channel. Returns undefined if
 * the worker was never requested, or if its launch timed out and the pool is now full.
 */
export function takeWorker(
  state: EngineState,
  from: Address,
  client: ClientId,
  fn: number,
  out: EngineEffects,
): Worker | undefined {
  const dispatcher = state.dispatchers[fn];
  const asked = client > 0 && client < state.workers.length;
  if (dispatcher === undefined || !asked || state.workers[client] !== undefined) {
    out.count("engine.strangeWorker");
    return undefined;
  }
  const { failureHandling } = state.config.settings;
  const waited = dispatcher.requested.delete(client);
  if (failureHandling && !waited && !hasRoom(dispatcher)) {
    out.count("engine.workerTooLate");
    sendStop(state, fn, client, out);
    return undefined;
  }
  const worker: Worker = { fn, process: from, recordIndex: NO_RECORD, open: false, held: [], calls: 0 };
  state.workers[client] = worker;
  dispatcher.workers++;
  out.watch(from);
  out.observe?.({
    kind: "workerConnected",
    node: state.config.node,
    fn,
    client,
    process: from,
  } satisfies Observation);
  return worker;
}

/** Opens a worker's message channel: sends the welcome, then the buffered messages. */
export function openChannel(worker: Worker, client: ClientId, out: EngineEffects): void {
  const connection = client % CHANNELS_PER_PROCESS;
  worker.open = true;
  out.send(worker.process, { kind: "workerWelcome", client }, connection);
  for (const message of worker.held) out.send(worker.process, message, connection);
  worker.held.length = 0;
}

export function writeTo(worker: Worker, message: EngineToWorker, out: EngineEffects): void {
  if (worker.open) out.send(worker.process, message, message.client % CHANNELS_PER_PROCESS);
  else worker.held.push(message);
}

/**
 * Stops an idle worker. The engine forgets it immediately, because an idle worker has no messages in flight.
 */
export function stopWorker(
  state: EngineState,
  dispatcher: Dispatcher,
  client: ClientId,
  out: EngineEffects,
): void {
  const { fn } = dispatcher;
  state.workers[client] = undefined;
  dispatcher.workers--;
  out.count("engine.workerStopped");
  out.observe?.({
    kind: "workerDisconnected",
    node: state.config.node,
    fn,
    client,
    how: "stopped",
    running: 0,
  } satisfies Observation);
  sendStop(state, fn, client, out);
}

/** Asks the launcher to stop a worker. If the launcher is gone, its workers have exited with it. */
function sendStop(state: EngineState, fn: number, client: ClientId, out: EngineEffects): void {
  const launcher = state.launchers[fn];
  if (launcher !== undefined) out.send(launcher, { kind: "stopWorker", client }, fn);
}

/** Abandons launches that have timed out, and refills pools that are below their minimum. */
export function expireLaunches(state: EngineState, out: EngineEffects): void {
  state.launchesArmed = false;
  for (const dispatcher of state.dispatchers) {
    const { requested } = dispatcher;
    for (const [client, sinceNanos] of requested) {
      if (sinceNanos + state.config.settings.launchTimeoutNanos > out.now) continue;
      if (state.config.mutation === Mutation.requestKept) continue;
      requested.delete(client);
      out.count("engine.launchFailed");
    }
    refill(state, dispatcher, out);
  }
  if (!state.launchesArmed && state.dispatchers.some(({ requested }) => requested.size > 0)) {
    state.launchesArmed = true;
    out.setTimer(LAUNCHES, state.config.settings.launchTimeoutNanos / 5);
  }
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

/** Returns the lowest ID whose worker is gone, or -1. */
function freedClient({ workers, dispatchers }: EngineState): ClientId {
  return workers.findIndex(
    (worker, client) =>
      client > 0 && worker === undefined && dispatchers.every(({ requested }) => !requested.has(client)),
  );
}
