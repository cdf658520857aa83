/** The messages of a combined deployment: Nightcore's and Boki's (docs/models/nightcore-boki.md). */

import type { BokiMessage, CallMessage, EngineToWorker, WorkerToEngine } from "../boki/protocol/messages.ts";
import type { NightcoreMessage } from "../nightcore/protocol/messages.ts";

/** The messages of the Boki model's minimal function runtime, which Nightcore replaces here. */
type ReplacedMessage =
  | CallMessage
  | Exclude<EngineToWorker, { kind: "opResult" }>
  | Extract<WorkerToEngine, { kind: "invoke" | "callDone" | "workerStarted" }>;

export type LogPartMessage = Exclude<BokiMessage, ReplacedMessage>;

export type CombinedMessage = NightcoreMessage | LogPartMessage;

type RuntimeMessage = Exclude<NightcoreMessage, { kind: LogPartMessage["kind"] }>;

/**
 * The runtime's message kinds; all others are the log's. This is a table because every engine message is
 * looked up several times.
 */
const RUNTIME_KINDS: { readonly [Kind in RuntimeMessage["kind"]]: true } = {
  acknowledge: true,
  closed: true,
  createWorker: true,
  deliver: true,
  dispatch: true,
  done: true,
  engineHello: true,
  externalCall: true,
  externalDone: true,
  healthProbe: true,
  healthReply: true,
  httpRequest: true,
  httpResponse: true,
  invoke: true,
  launcherHello: true,
  launcherWelcome: true,
  publish: true,
  returned: true,
  startWorker: true,
  stopWorker: true,
  storeReply: true,
  storeRequest: true,
  workerGone: true,
  workerHello: true,
  workerWelcome: true,
};

/** Whether a message belongs to the runtime rather than the log. */
export function isRuntimeMessage(message: CombinedMessage): message is RuntimeMessage {
  return Object.hasOwn(RUNTIME_KINDS, message.kind);
}
