/**
 * An engine process that contains both Nightcore's engine and Boki's (docs/models/nightcore-boki.md). Each
 * half has separate state, messages and timers. They are linked by sessions: every call that the runtime
 * accepts has a context in the log from its arrival until it ends, however it ends.
 *
 * The context records how much of the log the call has seen. An external call starts having seen nothing. An
 * internal call inherits its caller's progress, and passes its own progress back when it ends. An
 * asynchronous call inherits progress but passes nothing back.
 *
 * Safety: the context is created before the call can be dispatched, and the callee's progress is merged into
 * the caller's in the same step that writes the result to the caller's channel. So neither call can issue a
 * log operation before its context is up to date.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Effects, Machine } from "../../sim/machine.ts";
import type { Amount } from "../applications/application.ts";
import { logBookOf } from "../applications/execution.ts";
import { closeCall, openExternalCall, openNestedCall } from "../boki/engine/dispatch.ts";
import { engine as logEngine } from "../boki/engine/engine.ts";
import type { EngineConfig as LogEngineConfig, EngineState as LogEngineState } from "../boki/engine/state.ts";
import { join } from "../boki/protocol/identifiers.ts";
import type { CallId } from "../boki/protocol/messages.ts";
import { engine as runtimeEngine } from "../nightcore/engine/engine.ts";
import type {
  EngineTimer,
  EngineEffects as RuntimeEffects,
  EngineConfig as RuntimeEngineConfig,
  EngineState as RuntimeEngineState,
} from "../nightcore/engine/state.ts";
import { firstNumber } from "../system/first-number.ts";
import { LogEffects } from "./log-effects.ts";
import { type CombinedMessage, isRuntimeMessage } from "./messages.ts";
import { SessionBug } from "./mutations.ts";
import { isRuntimeTimer } from "./timers.ts";

export interface CombinedEngineConfig {
  readonly runtime: RuntimeEngineConfig;
  /** Has no workers of its own, because the runtime's workers issue the operations. */
  readonly log: LogEngineConfig;
  /** Computes an external call's LogBook ID from its request's variables. */
  readonly logBook: Amount | undefined;
}

export interface CombinedEngineState {
  readonly config: CombinedEngineConfig;
  readonly runtime: RuntimeEngineState;
  readonly log: LogEngineState;
  /** The counter for the log's IDs of external calls, which are unique across incarnations. */
  nextCall: number;
}

type CombinedEffects = Effects<CombinedMessage>;

export const combinedEngine: Machine<CombinedEngineConfig, CombinedEngineState, CombinedMessage> = {
  start(config, out) {
    return {
      config,
      runtime: runtimeEngine.start(config.runtime, out as RuntimeEffects),
      log: logEngine.start(config.log, new LogEffects(out)),
      nextCall: firstNumber(out.now),
    };
  },

  receive(state, from, message, out) {
    // Both halves are one process, so an abort in the log also stops the runtime.
    if (state.log.aborted !== undefined) return;
    if (!isRuntimeMessage(message)) {
      const { view } = state.log;
      logEngine.receive(state.log, from, message, new LogEffects(out));
      if (mutationOf(state) === SessionBug.progressLostInNewView && state.log.view !== view)
        forgetProgress(state);
      return;
    }
    const { runtime, log } = state;
    if (message.kind === "externalCall" || message.kind === "invoke") openSession(state, message, out);
    runtimeEngine.receive(runtime, from, message, out as RuntimeEffects);
    // The runtime rejected the call, so its session must be closed.
    if (runtime.arriving !== undefined) {
      runtime.ended.push(runtime.arriving);
      runtime.arriving = undefined;
    }
    if (mutationOf(state) === SessionBug.lostCallKeepsSession && message.kind === "closed")
      runtime.ended.length = 0;
    closeSessions(runtime, log, out);
  },

  timeout(state, timer, out) {
    if (state.log.aborted !== undefined) return;
    if (!isRuntimeTimer(timer)) {
      logEngine.timeout(state.log, timer, new LogEffects(out));
      return;
    }
    runtimeEngine.timeout(state.runtime, timer as EngineTimer, out as RuntimeEffects);
    closeSessions(state.runtime, state.log, out);
  },
};

function openSession(
  state: CombinedEngineState,
  message: Extract<CombinedMessage, { kind: "externalCall" | "invoke" }>,
  out: CombinedEffects,
): void {
  const { config, runtime, log } = state;
  const effects = new LogEffects(out);
  if (message.kind === "externalCall") {
    const call = join(out.self, state.nextCall++);
    const logBook = logBookOf(config.logBook, message.input);
    openExternalCall(log, call, logBook, effects);
    runtime.arriving = { call, logBook };
    return;
  }
  // Workers always set `session` when the runtime has a log.
  const { call, parent } = message.session!;
  openNestedCall(log, call, parent, message.async, effects);
  if (mutationOf(state) !== SessionBug.none) damageSession(state, call, message.async);
  // If the engine no longer knows the parent, the call gets no context and its operations are cancelled.
  runtime.arriving = { call, logBook: log.contexts.get(call)?.logBook ?? 0 };
}

function closeSessions({ ended }: RuntimeEngineState, log: LogEngineState, out: CombinedEffects): void {
  if (ended.length === 0) return;
  const effects = new LogEffects(out);
  for (const { call } of ended) closeCall(log, call, effects);
  ended.length = 0;
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

const mutationOf = ({ config }: CombinedEngineState): number => config.runtime.mutation;

function forgetProgress({ log }: CombinedEngineState): void {
  for (const context of log.contexts.values()) context.progress = 0;
}

function damageSession(state: CombinedEngineState, call: CallId, isAsync: boolean): void {
  const { contexts } = state.log;
  const context = contexts.get(call);
  if (context === undefined) return;
  const mutation = mutationOf(state);
  if (mutation === (isAsync ? SessionBug.asyncCalleeStartsAtZero : SessionBug.calleeStartsAtZero))
    context.progress = 0;
  if (mutation === SessionBug.calleeProgressDropped) contexts.set(call, { ...context, parent: undefined });
  if (mutation === SessionBug.asyncCalleeLacksSession && isAsync) contexts.delete(call);
}
