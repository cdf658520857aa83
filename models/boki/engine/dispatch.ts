/**
 * Function calls at an engine: assigns calls to workers and tracks each call's metalog progress, the position
 * up to which the call has seen the log (docs/models/boki.md, "Calls").
 *
 * An external call starts with progress 0. A nested call runs on the same engine and inherits its parent's
 * progress, so it sees every record that the parent has seen. When it returns, its progress is merged into
 * the parent's.
 *
 * Calls get idle workers in FIFO order and queue when all workers are busy. The number of workers is fixed,
 * because concurrency control belongs to the function runtime and not to the log.
 *
 * A restarted engine has lost its calls. It tells its workers to abandon theirs and treats all workers as
 * idle. This is safe because a worker that receives a new call abandons the previous one. A restarted worker
 * also announces itself, and the engine then fails that worker's call as lost (docs/models/boki-recovery.md,
 * "Failures").
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import type { LogBookId, MetalogProgress } from "../protocol/identifiers.ts";
import type { BokiMessage, CallId, CallInput } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { abort } from "../protocol/view-gate.ts";
import {
  type CallContext,
  type EngineConfig,
  type EngineEffects,
  type EngineState,
  type QueuedCall,
  replyWithoutRecord,
} from "./state.ts";

type MessageOf<Kind> = Extract<BokiMessage, { kind: Kind }>;

export function startExternalCall(
  state: EngineState,
  from: Address,
  message: MessageOf<"dispatch">,
  out: EngineEffects,
): void {
  const { call, logBook, input } = message;
  startCall(
    state,
    { call, logBook, parent: undefined, replyTo: from, client: undefined, worker: undefined, progress: 0 },
    input,
    out,
  );
}

export function startNestedCall(
  state: EngineState,
  from: Address,
  message: MessageOf<"invoke">,
  out: EngineEffects,
): void {
  const { child, client, input } = message;
  const parent = contextOf(state, from, message.call, client, out);
  if (parent === undefined) return;
  const { logBook, call } = parent;
  const progress = progressForChild(state, parent);
  startCall(
    state,
    { call: child, logBook, parent: call, replyTo: from, client, worker: undefined, progress },
    input,
    out,
  );
}

/** A nested call inherits the progress that its parent has at the time of the call. */
function progressForChild({ config }: EngineState, parent: CallContext): MetalogProgress {
  let { progress } = parent;
  if (config.mutation === Mutation.childStartsAtZero) progress = 0;
  return progress;
}

function startCall(state: EngineState, context: CallContext, input: CallInput, out: EngineEffects): void {
  const { call, parent } = context;
  if (state.contexts.has(call)) {
    out.count("engine.callAgain");
    return;
  }
  openContext(state, context, parent, out);
  const worker = state.idleWorkers.pop();
  if (worker === undefined) state.queuedCalls.push({ call, input });
  else run(state, worker, { call, input }, out);
}

function openContext(
  state: EngineState,
  context: CallContext,
  parent: CallId | undefined,
  out: EngineEffects,
): void {
  const { call, progress } = context;
  state.contexts.set(call, context);
  out.observe?.({
    kind: "callStarted",
    engine: state.config.id,
    call,
    parent,
    progress,
  } satisfies Observation);
}

function run(state: EngineState, worker: Address, { call, input }: QueuedCall, out: EngineEffects): void {
  const context = state.contexts.get(call)!;
  context.worker = worker;
  out.send(worker, { kind: "call", call, logBook: context.logBook, input });
}

/** Completes a call, removes its context, and gives the worker the next queued call. */
export function endCall(
  state: EngineState,
  worker: Address,
  message: MessageOf<"callDone">,
  out: EngineEffects,
): void {
  const context = state.contexts.get(message.call);
  if (context === undefined || context.worker !== worker) {
    unknownCall(out);
    return;
  }
  finishCall(state, context, message.output, out);
  const next = state.queuedCalls.shift();
  if (next === undefined) state.idleWorkers.push(worker);
  else run(state, worker, next, out);
}

function finishCall(state: EngineState, context: CallContext, output: unknown, out: EngineEffects): void {
  const { call, replyTo, client, progress } = context;
  closeContext(state, context, out);
  if (replyTo === undefined) return;
  if (client === undefined) out.send(replyTo, { kind: "complete", call, output });
  else out.send(replyTo, { kind: "invokeResult", client, output, progress });
}

/** Removes a call's context and merges its progress into that of the parent that waits for it. */
function closeContext(state: EngineState, { call, parent, progress }: CallContext, out: EngineEffects): void {
  state.contexts.delete(call);
  out.observe?.({ kind: "callEnded", call } satisfies Observation);
  if (state.config.defects.childProgressNotMerged) return;
  if (parent !== undefined) raiseProgress(state, parent, progress);
}

// ---- Calls run by a function runtime (docs/models/nightcore-boki.md) --------------------------------------

/** Creates the context for an external call that this node's function runtime has received. */
export function openExternalCall(
  state: EngineState,
  call: CallId,
  logBook: LogBookId,
  out: EngineEffects,
): void {
  openContext(state, { ...RUNTIME_CALL, call, logBook, parent: undefined, progress: 0 }, undefined, out);
}

/**
 * Creates the context for a nested call of the function runtime. The call inherits its parent's progress, but
 * an asynchronous call's progress is not merged back. Returns false if the parent is unknown.
 */
export function openNestedCall(
  state: EngineState,
  call: CallId,
  parentCall: CallId,
  async: boolean,
  out: EngineEffects,
): boolean {
  const context = state.contexts.get(parentCall);
  if (context === undefined) return false;
  const { logBook } = context;
  const parent = async ? undefined : parentCall;
  const progress = progressForChild(state, context);
  openContext(state, { ...RUNTIME_CALL, call, logBook, parent, progress }, parentCall, out);
  return true;
}

/** Removes the context of a call that the function runtime has finished, whether it succeeded or failed. */
export function closeCall(state: EngineState, call: CallId, out: EngineEffects): void {
  const context = state.contexts.get(call);
  if (context !== undefined) closeContext(state, context, out);
}

/**
 * Handles a worker's restart: fails the call that it was running. The outcome of that call's operations is
 * unknown.
 */
export function handleWorkerStarted(state: EngineState, worker: Address, out: EngineEffects): void {
  for (const context of state.contexts.values()) {
    if (context.worker !== worker) continue;
    if (state.config.defects.noFailureDetection) return void abortOnWorkerExit(state, context, out);
    out.count("engine.callLost");
    finishCall(state, context, LOST, out);
    const next = state.queuedCalls.shift();
    if (next === undefined) state.idleWorkers.push(worker);
    else run(state, worker, next, out);
    return;
  }
}

/**
 * Drops all calls after the engine's ZooKeeper session has expired, because the gateway reports them to their
 * clients as lost. Later operations of these calls are answered with `cancelled`.
 */
export function dropCalls(state: EngineState, out: EngineEffects): void {
  if (state.config.defects.noFailureDetection) return;
  const dropped = [...state.contexts.keys()];
  for (const { call, client, replyTo } of [...state.contexts.values()]) {
    // Calls that a function runtime runs survive the expiry.
    if (replyTo === undefined) continue;
    state.contexts.delete(call);
    out.count("engine.callLost");
    out.observe?.({ kind: "callEnded", call } satisfies Observation);
    if (client === undefined) out.send(replyTo, { kind: "complete", call, output: LOST });
  }
  state.queuedCalls = [];
  state.idleWorkers = [...state.config.workers];
  // A new call from another thread can overtake this message, so the message names the calls to abandon.
  for (const worker of state.config.workers) out.send(worker, { kind: "engineStarted", dropped });
}

/** Tells the workers that the engine has no calls, so that they abandon any that they are running. */
export function resetWorkers({ workers }: EngineConfig, out: EngineEffects): void {
  for (const worker of workers) out.send(worker, { kind: "engineStarted" });
}

/** The context fields that do not apply to a call run by a function runtime. */
const RUNTIME_CALL = { replyTo: undefined, client: undefined, worker: undefined };

/** The output of a call whose outcome is unknown. */
const LOST = { error: "lost" };

/**
 * Returns the context of an operation's call. If the call is unknown, answers the operation with `cancelled`
 * and returns undefined. The released code drops such an operation without a response.
 */
export function contextOf(
  state: EngineState,
  worker: Address,
  call: CallId,
  client: number,
  out: EngineEffects,
): CallContext | undefined {
  const context = state.contexts.get(call);
  if (context !== undefined) return context;
  unknownCall(out);
  if (state.config.defects.unknownCallNotAnswered) return undefined;
  replyWithoutRecord(worker, client, "cancelled", out);
  return undefined;
}

function unknownCall(out: EngineEffects): void {
  out.count("engine.unknownCall");
}

/**
 * Raises a call's metalog progress to that of an operation's result. This gives read-your-writes and
 * monotonic reads.
 */
export function raiseProgress(state: EngineState, call: CallId, progress: MetalogProgress): void {
  const context = state.contexts.get(call);
  if (context === undefined) return;
  if (progress > context.progress) context.progress = progress;
  if (state.config.mutation === Mutation.progressNotMax) context.progress = progress;
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

function abortOnWorkerExit(state: EngineState, { worker, call }: CallContext, out: EngineEffects): void {
  abort(state, `worker ${worker} exited while running call ${call}`, out);
}
