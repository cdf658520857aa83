/**
 * The engine of a worker node. It accepts external calls from the gateway and internal calls from function
 * workers, dispatches each to a worker, and routes the results back (docs/models/nightcore.md).
 *
 * This file only routes messages. calls.ts accepts and completes calls, dispatcher.ts schedules them using
 * the measurements of tracer.ts, worker-manager.ts starts and stops workers, and failures.ts handles crashes.
 * If functions have cold starts, instances.ts holds calls until an instance is ready.
 *
 * Safety: a call's record is held either by its function's dispatch queue or by the worker that runs it, and
 * is freed when the call's single result is sent. A completion is accepted only from the worker that runs the
 * call. Worker IDs are never reused, so a result cannot reach the wrong caller.
 */

import type { Address, Machine } from "../../../sim/machine.ts";
import type { NightcoreMessage } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import { dropCall, takeDone, takeExternalCall, takeInvoke } from "./calls.ts";
import { becomeFree } from "./dispatcher.ts";
import { greetGateway, takeClosed, takeGone } from "./failures.ts";
import { releaseInstances, startInstances, takePoolTimer } from "./instances.ts";
import {
  type EngineConfig,
  type EngineEffects,
  type EngineState,
  type EngineTimer,
  emptyEngine,
  LAUNCHES,
  RECONNECT,
} from "./state.ts";
import { expireLaunches, openChannel, takeLauncher, takeWorker } from "./worker-manager.ts";

export const engine: Machine<EngineConfig, EngineState, NightcoreMessage, EngineTimer> = {
  start(config, out) {
    const state = emptyEngine(config);
    out.observe?.({ kind: "engineStarted", node: config.node } satisfies Observation);
    startInstances(state, out);
    greetGateway(state, out);
    return state;
  },

  receive(state, from, message, out) {
    route(state, from, message, out);
    if (state.instances !== undefined) releaseInstances(state, dropCall, out);
  },

  timeout(state, timer, out) {
    switch (timer) {
      case RECONNECT:
        greetGateway(state, out);
        return;
      case LAUNCHES:
        expireLaunches(state, out);
        return;
      default:
        takePoolTimer(state, timer, dropCall, out);
        releaseInstances(state, dropCall, out);
    }
  },
};

function route(state: EngineState, from: Address, message: NightcoreMessage, out: EngineEffects): void {
  switch (message.kind) {
    case "externalCall":
      takeExternalCall(state, message, out);
      return;
    case "invoke":
      takeInvoke(state, from, message, out);
      return;
    case "done":
      takeDone(state, from, message, out);
      return;
    case "launcherHello":
      takeLauncher(state, from, message.fn, out);
      return;
    case "workerHello":
      greetWorker(state, from, message, out);
      return;
    case "workerGone":
      takeGone(state, from, message.client, out);
      return;
    case "closed":
      takeClosed(state, from, out);
      return;
    default:
      throw new Error(`an engine cannot handle a ${message.kind} message`);
  }
}

/**
 * Handles a worker's handshake. The worker joins the pool before its channel opens, so its first call may be
 * buffered until the welcome is sent.
 */
function greetWorker(
  state: EngineState,
  from: number,
  { client, fn }: Extract<NightcoreMessage, { kind: "workerHello" }>,
  out: EngineEffects,
): void {
  const worker = takeWorker(state, from, client, fn, out);
  if (worker === undefined) return;
  becomeFree(state, state.dispatchers[fn]!, client, dropCall, out);
  openChannel(worker, client, out);
}
