/**
 * The state of a function process (docs/models/nightcore.md). It has one slot for each function worker that
 * it hosts, and tracks the requests that their code is waiting for.
 */

import type { Address, Effects, OperationId } from "../../../sim/machine.ts";
import type { InFlight } from "../../../sim/structures/in-flight.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { Application, Language } from "../../applications/application.ts";
import type { RetryingCaller } from "../../applications/call-policy.ts";
import type { Connections } from "../../applications/connections.ts";
import type { Exchanges } from "../../applications/exchanges.ts";
import type { HostTimer } from "../../applications/execution-host.ts";
import type { ServiceAddresses } from "../../applications/messages.ts";
import type { LateTimer } from "../../applications/operation-faults.ts";
import type { CodeEffects, Execution } from "../../applications/tasks.ts";
import type { LogOperation } from "../../boki/client/log-client.ts";
import type { ObservedOperation } from "../../boki/client/worker-observations.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import type { CallId as LogCallId } from "../../boki/protocol/messages.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import type { CallId, ClientId, LogMessage, LogSession, NightcoreMessage } from "../protocol/messages.ts";

/** The settings of the shared log's client library. */
export interface LogSettings {
  readonly appendBytesMax: Bytes;
  readonly auxBytesMax: Bytes;
  /** An operation times out after this long, with an unknown outcome. */
  readonly operationTimeoutNanos: Nanos;
  /** The back-off before each retry of an append that the engine discarded. */
  readonly retrySleeps: readonly Nanos[];
}

export interface WorkerConfig {
  readonly node: number;
  readonly fn: number;
  readonly engine: Address;
  readonly launcher: Address;
  /** Receives internal calls if `internalFastPath` is off. */
  readonly gateway: Address;
  readonly application: Application;
  readonly services: ServiceAddresses;
  /** The pool size for each store, each queue and the gateway: one connection for each possible worker. */
  readonly connections: number;
  /** Go only: the number of threads needed for the maximum number of workers. */
  readonly threads: number;
  readonly settings: NightcoreConfig;
  /** The number of the injected bug, or 0 for none. */
  readonly mutation: number;
  /** Undefined if the runtime has no log, in which case the code must not use log operations. */
  readonly log?: LogSettings | undefined;
  /** The delay before a broken connection is reopened. Default: `RECONNECT_NANOS`. */
  readonly reconnectWaitNanos?: Nanos;
}

export type Dispatch = Extract<NightcoreMessage, { kind: "dispatch" }>;

/** An internal call that has not returned yet. */
export interface OpenCall {
  readonly call: CallId;
  /**
   * The client request that the call was made for; used only by checkers. It differs from the caller's
   * request when lost work is re-executed.
   */
  readonly request: number;
  readonly task: number;
  readonly inputBytes: Bytes;
  readonly async: boolean;
  /** The call's ID in the shared log; undefined if there is no log. */
  readonly session: LogCallId | undefined;
  /** The policy's target if the call has a timeout, and otherwise undefined. */
  readonly timedTarget: string | undefined;
}

/** The state of one function worker within its process. */
export interface Slot {
  readonly client: ClientId;
  /** Whether the engine has answered the handshake. The worker reads its channel only afterwards. */
  welcomed: boolean;
  /** The calls that were dispatched to the worker but cannot start yet. */
  readonly held: Dispatch[];
  /** The call being executed; undefined while the worker is idle. */
  run: Run | undefined;
  /**
   * The internal calls that the worker waits for, at most one in C++. Empty while it is idle, as is
   * `outputs`.
   */
  readonly open: OpenCall[];
  /** C++ only: the callees whose output files the worker removes when its own call ends. */
  readonly outputs: CallId[];
  /** The number of internal calls that the worker has made. */
  counter: number;
  /** Whether the worker has executed a call. */
  used: boolean;
  /** The `ifFirst` steps that the worker has reached. */
  readonly seen: Set<number>;
}

export interface Run {
  readonly call: CallId;
  readonly method: number;
  readonly replyTo: Dispatch["replyTo"];
  readonly execution: Execution;
  readonly startedNanos: Nanos;
  readonly dispatchDelayNanos: Nanos;
  /**
   * The request that this call's output was computed from; used only by checkers. It differs from the call's
   * own request if an internal call returned another request's output.
   */
  outputRequest: number;
  /** Undefined if there is no log. */
  readonly log: SessionRun | undefined;
}

/** The log state of a running call. */
export interface SessionRun {
  readonly session: LogSession;
  /**
   * `open` counts the outstanding log operations and internal calls. `request` is the number of the first one
   * issued since `open` was last 0.
   */
  open: number;
  request: number;
  /** The seqnums of the records that the call last appended and last read. */
  appended: Seqnum | undefined;
  found: Seqnum | undefined;
}

/** A log operation that has no result yet. */
export interface OpenLogOperation extends ObservedOperation {
  readonly request: LogOperation;
  readonly client: ClientId;
  readonly task: number;
  readonly measured: OperationId;
  readonly begunNanos: Nanos;
  /** The number of retries so far. */
  attempt: number;
  /** Whether the arguments are invalid, in which case the operation is never sent to the engine. */
  readonly refused: boolean;
}

/** The number of an execution (`Exchange.run`, `current`) is the ID of its worker. */
export interface WorkerState extends Exchanges, RetryingCaller {
  readonly config: WorkerConfig;
  readonly language: Language;
  readonly slots: Map<ClientId, Slot>;
  /** The connection pools for the gateway, then the stores, then the queues. Each is created on first use. */
  readonly peers: (Connections | undefined)[];
  /** When this incarnation booted. */
  readonly bornNanos: Nanos;
  nextExchange: number;
  /** The number of calls that this incarnation has started. */
  calls: number;
  /** Go only: the number of threads that may run handlers in parallel (GOMAXPROCS). */
  parallelism: number;
  /** The open log operations, keyed by an ID that includes the worker's ID. */
  readonly operations: InFlight<OpenLogOperation>;
  nextLogNumber: number;
  /** Whether the timer that checks for timed-out operations is set. */
  logTimeoutArmed: boolean;
  /** The internal calls that have timed out and whose result may still arrive. Absent until there is one. */
  expiredCalls?: Set<CallId>;
}

export const LOG_TIMEOUT = "log";
/** For example, `retry 17` retries the discarded append with ID 17. */
export const RETRY = "retry ";
export type LogTimer = typeof LOG_TIMEOUT | `${typeof RETRY}${number}`;

/** For example, `sleep 17 0` wakes task 0 of worker 17. */
export const SLEEP = "sleep ";
export type SleepTimer = `${typeof SLEEP}${ClientId} ${number}`;

/** The timeout of an internal call. */
export interface InvokeTimer {
  readonly kind: "invokeTimeout";
  readonly call: CallId;
}

/** Timer n >= 0 reconnects to peer n. Timer n < 0 is the `nestedPipes` timeout of worker -n. */
export type WorkerTimer = number | SleepTimer | LogTimer | HostTimer | InvokeTimer | LateTimer;

/** The runtime's messages, plus those of log operations. */
export type WorkerMessage = NightcoreMessage | LogMessage;

export type WorkerEffects = Effects<WorkerMessage, WorkerTimer>;

/**
 * The kinds of work that a worker charges in addition to messages, function code and
 * `ENGINE_WORK.removeFile`.
 */
export const WORKER_WORK = {
  /** The cold-start cost of a worker's first call. */
  firstCall: "firstCall",
  /** Creates, opens, closes and removes the pipe of one internal call. */
  nestedPipe: "nestedPipe",
} as const;

/** Returns the time that function code sees, which includes the CPU time spent so far in this step. */
export function clock(out: CodeEffects): Nanos {
  return out.now + out.spentNanos;
}

export const executionsOf = ({ slots }: WorkerState): Execution[] =>
  [...slots.values()].flatMap(({ run }) => run?.execution ?? []);
