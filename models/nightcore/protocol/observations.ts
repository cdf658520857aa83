/**
 * The internal events that Nightcore's roles report to observers, such as the invariant checkers. No role
 * depends on them, and a run without observers does not even allocate them.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { HttpStatus } from "../../applications/messages.ts";
import type { CallId, ClientId } from "./messages.ts";

/** The reasons for which an engine drops a call before it completes. */
export const DROP_REASONS = [
  /** The call was queued for longer than the queueing limit. */
  "queueingLimit",
  /** The caller was gone before the call started. */
  "callerGone",
  /** The call's worker died. */
  "workerLost",
  /** The function was at its `maxInstances`, and rejects further calls. */
  "rejected",
] as const;
export type DropReason = (typeof DROP_REASONS)[number];

/** The situations that the released engine does not handle, and in which it aborts. */
export const CRASH_CAUSES = {
  callerGone: "a call ended after its caller was gone",
  workerLost: "a worker died while running a call",
  gatewayLost: "it lost its connection to the gateway",
  waitedTooLong: "an internal call exceeded the queueing limit",
  noClientLeft: "it ran out of worker IDs",
} as const;
export type CrashCause = keyof typeof CRASH_CAUSES;

/** Returns the name of the counter for engine aborts with this cause. */
export const crashCounter = (cause: CrashCause): string => `engine.crash.${cause}`;

/** Whether a payload file holds a call's input or its output. */
export type FileDirection = "input" | "output";

/** The fields that identify a call on a node. */
interface OfCall {
  readonly node: number;
  readonly fn: number;
  readonly call: CallId;
}

interface OfWorker {
  readonly node: number;
  readonly fn: number;
  readonly client: ClientId;
}

export type EngineObservation =
  /** The concurrency limit for an arrival, and the averages behind it. An average of 0 is not known yet. */
  | {
      readonly kind: "limitComputed";
      readonly node: number;
      readonly fn: number;
      readonly limit: number;
      readonly ratePerSecond: number;
      readonly delayMicros: number;
      readonly min: number;
      readonly max: number;
    }
  /**
   * A call reached its dispatcher. `parent` is the calling call, or 0 for an external or asynchronous call.
   */
  | (OfCall & { readonly kind: "callArrived"; readonly parent: CallId; readonly internal: boolean })
  /** A call that has just arrived must wait for an instance. */
  | (OfCall & { readonly kind: "callHeld" })
  /** A held call got an instance, and goes to its dispatcher. */
  | (OfCall & { readonly kind: "callAdmitted" })
  /** The instance pool began to wait for a cold start, or for its next scaling decision. */
  | { readonly kind: "instanceTimerSet"; readonly node: number; readonly afterNanos: Nanos }
  /** A call entered the dispatch queue, after `behind` other calls. */
  | (OfCall & { readonly kind: "callQueued"; readonly behind: number })
  /**
   * A call was sent to a worker. `running`, `workers` and `pending` are the function's counts after the
   * dispatch.
   */
  | (OfCall & {
      readonly kind: "callDispatched";
      readonly client: ClientId;
      readonly receivedMicros: number;
      /** Whether the call was dispatched on arrival or from the queue. */
      readonly at: "arrival" | "queue";
      readonly running: number;
      readonly workers: number;
      readonly pending: number;
    })
  /** A worker reported that a call has ended. The times are the engine's, in whole microseconds. */
  | (OfCall & {
      readonly kind: "callFinished";
      readonly client: ClientId;
      readonly ok: boolean;
      readonly receivedMicros: number;
      readonly dispatchedMicros: number;
      readonly finishedMicros: number;
      /** The queueing time of the call and its finished descendants. */
      readonly queueingMicros: number;
    })
  | (OfCall & { readonly kind: "callDropped"; readonly reason: DropReason })
  /** A call named a method that no function has. */
  | { readonly kind: "methodUnknown"; readonly node: number; readonly call: CallId; readonly method: number }
  /** A worker reported the end of a call that it was not running. */
  | {
      readonly kind: "completionIgnored";
      readonly node: number;
      readonly call: CallId;
      readonly client: ClientId;
    }
  /** An internal call's result was sent to its caller. */
  | (OfCall & { readonly kind: "resultForwarded"; readonly to: ClientId; readonly ok: boolean })
  /** An external call's result was sent to the gateway. */
  | (OfCall & { readonly kind: "replySent"; readonly ok: boolean })
  /** A result was discarded because its recipient is gone. */
  | (OfCall & { readonly kind: "replyDropped" })
  /** The dispatcher's state at the end of a step. `idle` is the number of idle workers. */
  | {
      readonly kind: "dispatcherSettled";
      readonly node: number;
      readonly fn: number;
      readonly pending: number;
      readonly running: number;
      readonly idle: number;
      readonly workers: number;
      /** The current concurrency limit; Infinity if there is none. */
      readonly limit: number;
    }
  | (OfWorker & { readonly kind: "workerConnected"; readonly process: Address })
  | (OfWorker & {
      readonly kind: "workerDisconnected";
      readonly how: "died" | "stopped";
      /** The call that the worker was running, or 0. */
      readonly running: CallId;
    })
  /** A worker was requested. `workers` and `requested` are the counts before the request. */
  | (OfWorker & {
      readonly kind: "workerRequested";
      /** Whether the worker is one of the initial ones, replaces a lost one, or is needed because of load. */
      readonly why: "initial" | "refill" | "growth";
      readonly workers: number;
      readonly requested: number;
      readonly max: number;
      readonly expected: number;
    })
  | { readonly kind: "engineStarted"; readonly node: number }
  | { readonly kind: "engineCrashed"; readonly node: number; readonly why: string };

/** The creation and removal of the files for payloads that are too large for a message. */
export type FileObservation =
  | {
      readonly kind: "fileCreated";
      readonly node: number;
      readonly call: CallId;
      readonly direction: FileDirection;
      readonly sizeBytes: Bytes;
    }
  | {
      readonly kind: "fileRemoved";
      readonly node: number;
      readonly call: CallId;
      readonly direction: FileDirection;
    }
  /**
   * The engine cleaned up after the dead worker `client`. It removed the files of the calls that the worker
   * had made, apart from those in `except`, which still run. It also removed the output file of the call
   * `output` (0 if none), if that file existed.
   */
  | {
      readonly kind: "filesSwept";
      readonly node: number;
      readonly client: ClientId;
      readonly output: CallId;
      readonly except: readonly CallId[];
    };

export type WorkerObservation =
  /** A worker started the handler of a call, on behalf of the client request `request`. */
  | (OfCall & {
      readonly kind: "callBegun";
      readonly client: ClientId;
      readonly method: number;
      readonly request: number;
    })
  /** A handler finished. `processingNanos` includes the time spent waiting for internal calls. */
  | (OfCall & {
      readonly kind: "callEnded";
      readonly client: ClientId;
      readonly ok: boolean;
      readonly processingNanos: Nanos;
    })
  /** A worker made an internal call, and will stop waiting for it after `afterNanos`. */
  | {
      readonly kind: "callTimerSet";
      readonly node: number;
      readonly call: CallId;
      readonly afterNanos: Nanos;
    }
  /**
   * A worker accepted a result for `call`, which it had made while running `parent`, or timed out waiting for
   * one. `of` is the call that actually produced the result. `request` and `outputRequest` are the client
   * requests that the caller and the output belong to.
   */
  | {
      readonly kind: "resultTaken";
      readonly node: number;
      readonly client: ClientId;
      readonly parent: CallId;
      readonly call: CallId;
      readonly of: CallId;
      readonly request: number;
      readonly outputRequest: number;
      readonly ok: boolean;
    };

export type GatewayObservation =
  /** The gateway booted with empty state. */
  | { readonly kind: "gatewayStarted" }
  /** An external call arrived and was assigned an ID. */
  | {
      readonly kind: "externalReceived";
      readonly call: CallId;
      readonly method: number;
      readonly async: boolean;
    }
  /**
   * A call was queued because of the admission limit or because no node is available. `behind` counts the
   * earlier queue entries, including ended calls.
   */
  | { readonly kind: "externalQueued"; readonly call: CallId; readonly behind: number }
  /** An asynchronous call was acknowledged to its client. */
  | { readonly kind: "externalAccepted"; readonly call: CallId }
  | {
      readonly kind: "externalDispatched";
      readonly call: CallId;
      readonly node: number;
      readonly queueingNanos: Nanos;
    }
  /** A node replied. `overheadNanos` is the time since the dispatch, minus the handler time. */
  | {
      readonly kind: "externalReplied";
      readonly call: CallId;
      readonly ok: boolean;
      readonly overheadNanos: Nanos;
    }
  /**
   * Emitted once for each call. `told` is false if no response was sent, because the client is gone or the
   * call is asynchronous.
   */
  | {
      readonly kind: "externalEnded";
      readonly call: CallId;
      readonly status: HttpStatus;
      readonly told: boolean;
    }
  | { readonly kind: "nodeListed"; readonly node: number }
  | { readonly kind: "nodeUnlisted"; readonly node: number }
  /**
   * The gateway's state at the end of a step. `inFlight` has each node's calls, in the order in which the
   * nodes first connected.
   */
  | {
      readonly kind: "gatewaySettled";
      readonly running: number;
      readonly waiting: number;
      readonly limit: number;
      readonly inFlight: readonly number[];
    };

export type Observation = EngineObservation | FileObservation | WorkerObservation | GatewayObservation;
