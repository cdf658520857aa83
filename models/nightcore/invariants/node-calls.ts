/**
 * Follows the calls on each node, so that the liveness checks can tell a slow call from a lost one.
 *
 * A call is *active* if a worker is running it, or if it is blocked on an active call or on a runtime timer, such as
 * a launch timeout or a cold start. The liveness timeout is measured from the moment that the call becomes inactive.
 */

import type { Nanos } from "../../../sim/units.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import { type CallId, type ClientId, clientOf } from "../protocol/messages.ts";
import type { EngineObservation, WorkerObservation } from "../protocol/observations.ts";

/** A call that an engine has accepted and not ended. */
interface AcceptedCall {
  readonly fn: number;
  /** `assigned` means that the call has a worker, which has not begun it, has ended it, or has died. */
  stage: "held" | "queued" | "assigned" | "running";
  /** The call's worker, or 0. */
  client: ClientId;
  /** When the call entered its stage. */
  sinceNanos: Nanos;
}

/** An internal call whose caller has no result yet. */
interface AwaitedCall {
  readonly madeNanos: Nanos;
  /** The latest of when the call was made, when the engine ended it, and when its caller times out. */
  dueNanos: Nanos;
}

interface Node {
  readonly accepted: Map<CallId, AcceptedCall>;
  readonly awaited: Map<CallId, AwaitedCall>;
  /** When the callers time out of the internal calls that are on their way to the engine. */
  readonly timeouts: Map<CallId, Nanos>;
  /** The internal calls whose caller timed out before they reached the engine. */
  readonly abandoned: Set<CallId>;
  /** For each function, the time until which its queue may wait for a worker to launch or to restart. */
  readonly workersDueNanos: Nanos[];
  /** When the last timer of the instance pool expires. */
  instancesDueNanos: Nanos;
  /** When the engine started, or when it will start again after an abort. */
  startNanos: Nanos;
}

/** The times until which calls were active. Infinity means that a call still is, and 0 that it is unknown. */
export interface Activity {
  ofCall(node: number, call: CallId): Nanos;
  /** Returns the time for the call that a worker is running. */
  ofWorker(node: number, client: ClientId): Nanos;
  readonly awaited: readonly {
    readonly node: number;
    readonly call: CallId;
    readonly madeNanos: Nanos;
    readonly activeNanos: Nanos;
  }[];
}

export interface NodeCalls {
  observe(observation: EngineObservation | WorkerObservation, nowNanos: Nanos): void;
  activity(healedFromNanos: Nanos): Activity;
  /** Returns the checker's state, which exploration compares. */
  memory(): unknown;
}

export function createNodeCalls({ launchTimeoutNanos, restartNanos }: NightcoreConfig): NodeCalls {
  const nodes = new Map<number, Node>();
  /** The engine looks for expired launches five times per timeout. */
  const launchNanos = 1.2 * launchTimeoutNanos;
  /** A launcher that restarts before its engine exits and restarts once more. */
  const relaunchNanos = 2 * restartNanos;

  function start(number: number, nowNanos: Nanos): Node {
    const node: Node = {
      accepted: new Map(),
      awaited: new Map(),
      timeouts: new Map(),
      abandoned: new Set(),
      workersDueNanos: [],
      instancesDueNanos: 0,
      startNanos: nowNanos,
    };
    nodes.set(number, node);
    return node;
  }

  function observe(seen: EngineObservation | WorkerObservation, nowNanos: Nanos): void {
    const node = nodes.get(seen.node) ?? start(seen.node, 0);
    const { accepted, awaited, timeouts, abandoned } = node;
    switch (seen.kind) {
      case "callTimerSet":
        timeouts.set(seen.call, nowNanos + seen.afterNanos);
        return;
      case "callArrived":
        accepted.set(seen.call, { fn: seen.fn, stage: "queued", client: 0, sinceNanos: nowNanos });
        if (seen.internal && !abandoned.delete(seen.call))
          awaited.set(seen.call, { madeNanos: nowNanos, dueNanos: timeouts.get(seen.call) ?? nowNanos });
        timeouts.delete(seen.call);
        return;
      case "callHeld":
        move(accepted.get(seen.call), "held", 0, nowNanos);
        return;
      case "callAdmitted":
        move(accepted.get(seen.call), "queued", 0, nowNanos);
        return;
      case "callDispatched":
      case "callEnded":
        move(accepted.get(seen.call), "assigned", seen.client, nowNanos);
        return;
      case "callBegun":
        move(accepted.get(seen.call), "running", seen.client, nowNanos);
        return;
      case "callFinished":
      case "callDropped": {
        accepted.delete(seen.call);
        // For any other reason, the caller must still receive a failure result.
        if (seen.kind === "callDropped" && seen.reason === "callerGone") awaited.delete(seen.call);
        const call = awaited.get(seen.call);
        if (call !== undefined) call.dueNanos = Math.max(call.dueNanos, nowNanos);
        return;
      }
      case "resultTaken":
        if (!awaited.delete(seen.call)) abandoned.add(seen.call);
        return;
      case "workerRequested":
        expectWorkers(node, seen.fn, nowNanos + launchNanos);
        return;
      case "workerDisconnected":
        move(accepted.get(seen.running), "assigned", seen.client, nowNanos);
        for (const call of awaited.keys()) if (clientOf(call) === seen.client) awaited.delete(call);
        expectWorkers(node, seen.fn, nowNanos + relaunchNanos);
        return;
      case "instanceTimerSet":
        node.instancesDueNanos = Math.max(node.instancesDueNanos, nowNanos + seen.afterNanos);
        return;
      case "engineStarted":
        start(seen.node, nowNanos);
        return;
      case "engineCrashed":
        node.startNanos = nowNanos + restartNanos;
        return;
      default:
    }
  }

  return {
    observe,

    activity(healedFromNanos) {
      const times = new Map(
        [...nodes].map(([number, node]) => {
          const launchersDueNanos = Math.max(node.startNanos, healedFromNanos) + relaunchNanos;
          return [number, activeTimes(node, launchersDueNanos)];
        }),
      );
      const ofCall = (node: number, call: CallId): Nanos => times.get(node)?.calls.get(call) ?? 0;
      return {
        ofCall,
        ofWorker: (node, client) => times.get(node)?.workers.get(client) ?? 0,
        awaited: [...nodes].flatMap(([node, { awaited, startNanos }]) =>
          [...awaited].map(([call, { madeNanos, dueNanos }]) => ({
            node,
            call,
            madeNanos,
            activeNanos: Math.max(startNanos, dueNanos, ofCall(node, call)),
          })),
        ),
      };
    },

    // Exploration has no time, and the order in which calls arrived does not affect a verdict.
    memory: () =>
      [...nodes]
        .sort(byKey)
        .map(([, { accepted, awaited, abandoned }]) => [
          [...accepted].sort(byKey),
          [...awaited].sort(byKey),
          [...abandoned].sort(),
        ]),
  };
}

const byKey = ([a]: readonly [number, unknown], [b]: readonly [number, unknown]): number => a - b;

function move(
  call: AcceptedCall | undefined,
  stage: AcceptedCall["stage"],
  client: ClientId,
  nowNanos: Nanos,
): void {
  if (call === undefined) return;
  call.stage = stage;
  call.client = client;
  call.sinceNanos = nowNanos;
}

function expectWorkers({ workersDueNanos }: Node, fn: number, dueNanos: Nanos): void {
  workersDueNanos[fn] = Math.max(workersDueNanos[fn] ?? 0, dueNanos);
}

/**
 * Returns until when each accepted call of a node was active, by call and by running worker. It computes the
 * least fixed point, so calls that wait only for each other are not active.
 */
function activeTimes(
  { accepted, awaited, workersDueNanos, instancesDueNanos, startNanos }: Node,
  launchersDueNanos: Nanos,
): { readonly calls: Map<CallId, Nanos>; readonly workers: Map<ClientId, Nanos> } {
  const calls = new Map([...accepted].map(([id, { sinceNanos }]) => [id, Math.max(sinceNanos, startNanos)]));
  const workers = new Map<ClientId, Nanos>();
  for (let hasChanged = true; hasChanged;) {
    // A caller needs all of its callees, whereas a waiting call needs any one call to free a worker.
    const callees = new Map<ClientId, Nanos>();
    for (const [id, { dueNanos }] of awaited) {
      const caller = clientOf(id);
      callees.set(caller, Math.min(callees.get(caller) ?? Infinity, Math.max(calls.get(id) ?? 0, dueNanos)));
    }
    const started = new Map<number, Nanos>();
    for (const [id, { fn, client }] of accepted) {
      if (client !== 0) started.set(fn, Math.max(started.get(fn) ?? 0, calls.get(id)!));
    }
    const awaitsUntil = ({ fn, stage, client }: AcceptedCall): Nanos => {
      switch (stage) {
        case "held":
          // The functions of a node share its memory, so a call of any function can make room.
          return Math.max(instancesDueNanos, ...started.values());
        case "queued":
          return Math.max(launchersDueNanos, workersDueNanos[fn] ?? 0, started.get(fn) ?? 0);
        case "assigned":
          return 0;
        case "running":
          return callees.get(client) ?? Infinity;
      }
    };
    hasChanged = false;
    for (const [id, call] of accepted) {
      const nanos = Math.max(calls.get(id)!, awaitsUntil(call));
      if (nanos > calls.get(id)!) hasChanged = true;
      calls.set(id, nanos);
      if (call.stage === "running") workers.set(call.client, nanos);
    }
  }
  return { calls, workers };
}
