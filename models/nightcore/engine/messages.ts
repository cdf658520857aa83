/**
 * Builds the engine's outgoing messages and chooses their connections (docs/models/nightcore.md).
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Nanos } from "../../../sim/units.ts";
import type { CallOutput, ClientId, EngineToWorker } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { CallRecord, EngineEffects, EngineState } from "./state.ts";

export function dispatchMessage(
  state: EngineState,
  client: ClientId,
  { call, method, input, inputBytes, caller, async, session }: CallRecord,
  sentNanos: Nanos,
): EngineToWorker {
  if (state.config.mutation === Mutation.messageNotCleared) input = previousInput(state, input);
  const from =
    state.config.settings.nestedPipes && caller !== 0 && !async ? state.workers[caller] : undefined;
  const message = { kind: "dispatch", client, call, method, input, inputBytes, sentNanos } as const;
  if (from === undefined) return session === undefined ? message : { ...message, session };
  const replyTo = { process: from.process, client: caller };
  return session === undefined ? { ...message, replyTo } : { ...message, replyTo, session };
}

/** Returns the output for a call that was dropped or that continues without its caller. */
export function emptyOutput({ call, input }: CallRecord): CallOutput {
  return { bytes: 0, of: call, request: input.request };
}

/**
 * Returns the current I/O thread's next connection to the gateway in round-robin order, or undefined if the
 * gateway is disconnected. Connection i belongs to thread i modulo the number of threads.
 */
export function replyConnection(state: EngineState, out: EngineEffects): number | undefined {
  if (!state.gatewayConnected) return undefined;
  const { engineThreads, connectionsPerThread } = state.config.settings;
  const thread = out.thread;
  const turn = state.replyTurns[thread]!;
  state.replyTurns[thread] = (turn + 1) % connectionsPerThread;
  return thread + engineThreads * turn;
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

/** Returns the input of the previous call, which a recycled message would still hold. */
function previousInput(state: EngineState, input: CallRecord["input"]): CallRecord["input"] {
  const previous = state.lastInput ?? input;
  state.lastInput = input;
  return previous;
}
