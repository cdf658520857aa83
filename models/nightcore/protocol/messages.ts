/** Nightcore's messages (docs/models/nightcore.md). */

import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { ApplicationMessage, CallInput } from "../../applications/messages.ts";
import type { OperationMessage } from "../../boki/client/log-client.ts";
import type { LogBookId } from "../../boki/protocol/identifiers.ts";
import type { CallId as LogCallId, EngineToWorker as LogToWorker } from "../../boki/protocol/messages.ts";

/**
 * A worker's ID on its engine, which Nightcore calls the client ID. IDs start at 1 and are never reused. 0
 * stands for the gateway.
 */
export type ClientId = number;

/**
 * `client * 2^32 + counter`, unique within an engine. External calls (client 0) are unique across all nodes
 * within one incarnation of the gateway.
 */
export type CallId = number;

/** The largest worker ID that fits in 14 bits. */
export const CLIENT_MAX: ClientId = 16_383;
/** The largest payload that fits in a channel's 1,024-byte message. Larger payloads go through a file. */
export const INLINE_BYTES_MAX: Bytes = 960;
export const CHANNEL_MESSAGE_BYTES: Bytes = 1_024;
/** The header size of a message between the gateway and an engine. */
export const GATEWAY_HEADER_BYTES: Bytes = 16;

/** A call's identity in the shared log, where call IDs are globally unique. */
export interface LogSession {
  readonly call: LogCallId;
  readonly logBook: LogBookId;
}

/**
 * The result of a log operation, sent over the worker's message channel. Its `client` field is
 * `callIdOf(worker ID, operation counter)`.
 */
export type LogAnswer = Extract<LogToWorker, { kind: "opResult" }>;

/** The output that a call returns to its caller. */
export interface CallOutput {
  readonly bytes: Bytes;
  /** The call that produced the output; used only by checkers. */
  readonly of: CallId;
  /** The client request that the output was computed from; used only by checkers. */
  readonly request: number;
  /** The program's return value, if any. */
  readonly value?: unknown;
}

export type GatewayToEngine = {
  readonly kind: "externalCall";
  readonly call: CallId;
  /** The gateway connection that carries the call. */
  readonly connection: number;
  readonly method: number;
  readonly input: CallInput;
  readonly inputBytes: Bytes;
  readonly async: boolean;
};

export type EngineToGateway =
  /** The handshake, sent first on each connection to identify the node. */
  | {
      readonly kind: "engineHello";
      readonly node: number;
      readonly connection: number;
      /** Identifies the attempt to connect, as the initial sequence number does in TCP. */
      readonly attempt: string;
    }
  | {
      readonly kind: "externalDone";
      readonly call: CallId;
      readonly connection: number;
      readonly ok: boolean;
      readonly output: CallOutput;
      /** The handler time that the worker reported. */
      readonly processingNanos: Nanos;
    };

export type LauncherMessage =
  /** The launcher's handshake with the engine. */
  | { readonly kind: "launcherHello"; readonly fn: number }
  /** The engine's response. It rejects the launcher if the function already has one. */
  | { readonly kind: "launcherWelcome"; readonly accepted: boolean }
  | { readonly kind: "createWorker"; readonly client: ClientId }
  /** Exists only in the design. The released code cannot stop a worker. */
  | { readonly kind: "stopWorker"; readonly client: ClientId }
  /** Tells a function process to host a worker with this ID. */
  | { readonly kind: "startWorker"; readonly client: ClientId };

export type WorkerToEngine =
  | { readonly kind: "workerHello"; readonly client: ClientId; readonly fn: number }
  /**
   * Models the operating system's error for a write to a channel without a reader: the process has no such
   * worker.
   */
  | { readonly kind: "workerGone"; readonly client: ClientId }
  | {
      readonly kind: "invoke";
      readonly client: ClientId;
      readonly call: CallId;
      /** The call that the calling worker is executing. */
      readonly parent: CallId;
      readonly method: number;
      readonly input: CallInput;
      readonly inputBytes: Bytes;
      readonly async: boolean;
      readonly sentNanos: Nanos;
      /** The shared log's IDs of the new call and of its parent, if there is a log. */
      readonly session?: { readonly call: LogCallId; readonly parent: LogCallId };
    }
  | {
      readonly kind: "done";
      readonly client: ClientId;
      readonly call: CallId;
      readonly ok: boolean;
      readonly output: CallOutput;
      readonly processingNanos: Nanos;
      /** The time from the engine's write to the worker's read. */
      readonly dispatchDelayNanos: Nanos;
      readonly sentNanos: Nanos;
    };

export type EngineToWorker =
  | { readonly kind: "workerWelcome"; readonly client: ClientId }
  | {
      readonly kind: "dispatch";
      readonly client: ClientId;
      readonly call: CallId;
      readonly method: number;
      readonly input: CallInput;
      readonly inputBytes: Bytes;
      readonly sentNanos: Nanos;
      /** The worker to send the output to directly; set only with `nestedPipes`. */
      readonly replyTo?: { readonly process: number; readonly client: ClientId };
      /** Set only if there is a log. */
      readonly session?: LogSession;
    }
  /** The result of an internal call that the worker made, forwarded from the callee's `done`. */
  | {
      readonly kind: "returned";
      readonly client: ClientId;
      readonly call: CallId;
      readonly ok: boolean;
      readonly output: CallOutput;
      readonly sentNanos: Nanos;
    };

export type NightcoreMessage =
  ApplicationMessage | GatewayToEngine | EngineToGateway | LauncherMessage | WorkerToEngine | EngineToWorker;

/** The additional messages on a worker's channel if the runtime has a log. */
export type LogMessage = OperationMessage | LogAnswer;

const COUNTER = 2 ** 32;

/** Returns the ID of a client's nth call. Counters wrap at 2^32. */
export function callIdOf(client: ClientId, counter: number): CallId {
  return client * COUNTER + (counter % COUNTER);
}

export function clientOf(call: CallId): ClientId {
  return Math.floor(call / COUNTER);
}
