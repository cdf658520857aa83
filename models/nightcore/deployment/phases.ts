/**
 * The critical-path phases of a request on Nightcore or a baseline (docs/models/nightcore.md). For each
 * message kind and timer, the table gives the phase labels, and lists the earlier messages whose waiting work
 * the step can resume.
 */

import type { Tagged } from "../../../sim/machine.ts";
import { createPhases, type PhaseRow, type Phases } from "../../system/phases.ts";
import type { NightcoreMessage } from "../protocol/messages.ts";

const TO_GATEWAY = "engine to gateway";
const TO_WORKER = "engine to worker";
const TO_ENGINE = "worker to engine";
const FUNCTION = "function code";
const BETWEEN_THREADS = "thread hand-off";
const STORE = "stores";
const QUEUES = "queues";
const WORKERS = "worker pool management";
const WAIT_WORKER = "wait for a worker or the concurrency limit";
const WAIT_CONNECTION = "wait for a connection";
const FAILED = "timeouts and failures";

/** A request that waits for a connection resumes when a response frees one. */
const CONNECTIONS = {
  waiting: WAIT_CONNECTION,
  takesUp: ["httpRequest", "dispatch", "returned", "storeReply", "httpResponse", "deliver"],
  // Empty, so that this rule is only a fallback. Usually the step sends the next message of the same request.
  sends: [],
} as const;
/** A queued call is dispatched when another call ends or a worker connects. */
const QUEUED = { waiting: WAIT_WORKER, takesUp: ["invoke", "externalCall"], sends: ["dispatch"] };

type Timer =
  | "arrival"
  | "callTimeout"
  | "timeout"
  | "invokeTimeout"
  | "backoff"
  | "free"
  | "healthCheck"
  | "reconnect"
  | "launches"
  | "coldStart"
  | "scaling"
  | "gatewayDelay"
  | "probe"
  | "sleep"
  | "retry"
  | "log"
  | "handle"
  | "write"
  | "group"
  | "synced"
  | "check"
  | "#client"
  | "collects"
  | "collected"
  | "#worker"
  | "#launcher"
  | "#web"
  | "#store"
  | "written"
  | "receive"
  | "#consumer"
  | "#queue"
  | "#gateway"
  | "#watchdog"
  | "#server";

export const RUNTIME_ROWS: Readonly<
  Record<NightcoreMessage["kind"] | Timer, PhaseRow | readonly PhaseRow[]>
> = {
  // Requests.
  httpRequest: [
    { at: "gateway", way: "caller to gateway", waiting: "wait for the gateway's limit" },
    { at: "web", way: "client to web server", step: "web server code" },
    { at: "watchdog", way: "gateway to watchdog" },
    { way: "to the function", step: FUNCTION },
  ],
  httpResponse: [
    { at: "client", way: "response to the client" },
    { at: "web", way: "response to the web server", step: "web server code", ...CONNECTIONS },
    { way: "response to the caller", ...CONNECTIONS },
  ],
  externalCall: { way: "gateway to engine", ...QUEUED, sends: [] },
  externalDone: {
    way: TO_GATEWAY,
    waiting: "wait for the gateway's limit",
    takesUp: ["httpRequest"],
    sends: ["externalCall"],
  },
  engineHello: {
    way: TO_GATEWAY,
    waiting: "wait for a node",
    takesUp: ["httpRequest"],
    sends: ["externalCall"],
  },

  // Calls on a node.
  invoke: { way: TO_ENGINE, ...QUEUED, sends: [] },
  dispatch: { way: TO_WORKER, step: FUNCTION },
  done: { way: TO_ENGINE, ...QUEUED },
  returned: { way: TO_WORKER, step: FUNCTION, ...CONNECTIONS },

  // Stores and queues.
  storeRequest: { way: STORE },
  storeReply: { way: STORE, step: FUNCTION, ...CONNECTIONS },
  "#store": { way: STORE, waiting: STORE },
  written: { way: STORE, waiting: "MongoDB replication" },
  // Pulsar's bookies and brokers.
  receive: { way: STORE, waiting: "wait for a message" },
  group: { way: STORE, waiting: "bookie group commit" },
  synced: { way: STORE, waiting: "bookie disk sync" },
  check: { way: STORE, waiting: "broker poll interval" },
  publish: { way: QUEUES },
  deliver: { way: QUEUES, step: "consumer code" },
  acknowledge: { way: QUEUES, waiting: "wait for a consumer", takesUp: ["publish"], sends: ["deliver"] },

  // Hand-offs between the threads of an RPC server.
  handle: { way: BETWEEN_THREADS, step: FUNCTION },
  write: { way: BETWEEN_THREADS },
  free: { way: BETWEEN_THREADS, waiting: WAIT_WORKER, takesUp: ["httpRequest"] },

  // Sleeps in application code. A computation ends with this timer too, but has no delay.
  sleep: { way: "function waits to run", step: FUNCTION, waiting: "function sleeps" },

  // Function instances. An engine or a gateway holds the call while its instance starts.
  coldStart: {
    way: "cold start",
    takesUp: ["invoke", "externalCall", "httpRequest", "gatewayDelay"],
    sends: ["dispatch", "httpRequest"],
  },
  scaling: { way: "wait for the autoscaler" },

  // Worker life cycle and failures.
  workerHello: { way: WORKERS, ...QUEUED },
  workerWelcome: { way: WORKERS },
  workerGone: { way: WORKERS },
  launcherHello: { way: WORKERS },
  launcherWelcome: { way: WORKERS },
  createWorker: { way: WORKERS },
  stopWorker: { way: WORKERS },
  startWorker: { way: WORKERS },
  launches: { way: WORKERS, waiting: WORKERS },
  probe: { way: WORKERS, waiting: WORKERS },
  "#launcher": { way: WORKERS, waiting: "worker start-up" },
  closed: { way: FAILED, waiting: FAILED },
  callTimeout: { way: FAILED, waiting: "call timeout" },
  timeout: { way: FAILED, waiting: "call timeout" },
  invokeTimeout: { way: FAILED, waiting: "call timeout" },
  backoff: { way: FAILED, waiting: "retry backoff" },
  healthCheck: { way: FAILED },
  healthProbe: { way: FAILED },
  healthReply: { way: FAILED },
  reconnect: { way: FAILED, waiting: FAILED },

  // Timers of clients, front ends and proxies.
  arrival: { way: "client", waiting: "client" },
  "#client": { way: "client", waiting: "client" },
  collects: { way: "client", waiting: "client garbage collection" },
  collected: { way: "client", waiting: "client garbage collection" },
  "#worker": { way: FUNCTION, waiting: "workers' connections" },
  "#web": { way: FAILED, waiting: FAILED },
  "#consumer": { way: FAILED, waiting: FAILED },
  "#queue": { way: FAILED, waiting: FAILED },
  "#gateway": { way: "gateway", waiting: "gateway delay" },
  gatewayDelay: { way: "gateway", waiting: "gateway delay" },
  "#watchdog": { way: "watchdog", waiting: "watchdog delay" },
  "#server": { way: FAILED, waiting: FAILED },

  // Log operations, if the runtime has a log.
  retry: { way: TO_ENGINE, waiting: "retry backoff" },
  log: { way: FAILED, waiting: "operation timeout" },
};

/** Returns the call ID, which links a call's messages from its caller to the worker that runs it. */
function keyOf(tagged: Tagged): number | undefined {
  const message = tagged as NightcoreMessage;
  switch (message.kind) {
    case "externalCall":
    case "invoke":
    case "dispatch":
      return message.call;
    default:
      return undefined;
  }
}

export const RUNTIME_PHASES: Phases = createPhases(RUNTIME_ROWS, keyOf);
