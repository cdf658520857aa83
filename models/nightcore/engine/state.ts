/**
 * The engine's state (docs/models/nightcore.md): a dispatcher for each function, the connected workers, and
 * the tracing log, which has a record for each call in flight.
 *
 * Records are pooled in an array, so a lookup is an array access and memory is bounded by the calls in
 * flight. A record's index is held by the worker that runs the call, the dispatch queue or the instance
 * pool. Anything else that stores an index must also store the call ID, to detect a reuse of the record.
 */

import type { Address, Effects } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { FunctionSpec } from "../../applications/application.ts";
import type { CallInput } from "../../applications/messages.ts";
import type { InstancePool, PoolTimer } from "../../instances/state.ts";
import type { Designed } from "../../system/design/designs.ts";
import { noPendingCalls, type PendingCalls, pendingCount } from "../gateway/pending-calls.ts";
import { INITIAL_WORKERS, type NightcoreConfig } from "../protocol/config.ts";
import type { CallId, ClientId, EngineToWorker, LogSession, NightcoreMessage } from "../protocol/messages.ts";
import { type CrashCause, crashCounter, type Observation } from "../protocol/observations.ts";
import { type Average, emptyAverage, emptyRate, type Micros, type RateEstimator } from "./estimator.ts";

export interface EngineConfig extends Designed {
  /** The number by which the gateway identifies the node. */
  readonly node: number;
  readonly gateway: Address;
  readonly settings: NightcoreConfig;
  /** The application's functions. The engine has a dispatcher for each. */
  readonly functions: readonly FunctionSpec[];
  /** Maps each method index to its function index. */
  readonly functionOf: readonly number[];
  /** The number of the injected bug, or 0 for none. */
  readonly mutation: number;
}

export const RECONNECT = "reconnect";
export const LAUNCHES = "launches";
export type EngineTimer = typeof RECONNECT | typeof LAUNCHES | PoolTimer;

export type EngineEffects = Effects<NightcoreMessage, EngineTimer>;

/**
 * The kinds of work that the engine charges in addition to messages. For creating and reading a file, the
 * amount is its size in bytes.
 */
export const ENGINE_WORK = {
  /** Creates the two pipes of a worker's message channel. */
  createChannel: "createChannel",
  /** Writes an external call's input to a file. */
  createFile: "createFile",
  /** Reads an external call's output from its file. */
  readFile: "readFile",
  removeFile: "removeFile",
} as const;

/** Stands for a record index when there is no record. */
export const NO_RECORD = -1;

/** A call's entry in the tracing log, from its arrival until it ends. */
export interface CallRecord {
  /** 0 if the record is free. */
  call: CallId;
  fn: number;
  method: number;
  input: CallInput;
  inputBytes: Bytes;
  async: boolean;
  /** The worker that made the call, or 0 for an external call. */
  caller: ClientId;
  /** Whether the caller has died or disconnected. */
  callerGone: boolean;
  /** The calling call (0 if none) and the index of its record, which may since have been reused. */
  parent: CallId;
  parentIndex: number;
  /** The worker that runs the call, or 0 while it is queued. */
  client: ClientId;
  receivedMicros: Micros;
  dispatchedMicros: Micros;
  /** The total queueing time of the call's finished descendants. */
  childQueueingMicros: Micros;
  /** The call's identity in the shared log; undefined if there is no log. */
  session: LogSession | undefined;
}

export interface Worker {
  readonly fn: number;
  /** The function process that hosts the worker. */
  readonly process: Address;
  /** The record of the call that the worker runs, or `NO_RECORD` if it is idle. */
  recordIndex: number;
  /** Whether the message channel is open. Until it is, messages are buffered in `held`. */
  open: boolean;
  readonly held: EngineToWorker[];
  /** The number of calls dispatched to the worker. Only injected bugs and reports read it. */
  calls: number;
}

/** The dispatch state of one function on one engine. */
export interface Dispatcher {
  readonly fn: number;
  /** The bounds of the worker pool. `max` may be Infinity. Only instances.ts raises `min`. */
  min: number;
  readonly max: number;
  /** The initial pool size. It has a different default from `min`. */
  readonly initial: number;
  /** The number of connected workers. */
  workers: number;
  /**
   * The number of calls dispatched and not finished. The released code does not decrement it when a worker
   * dies.
   */
  running: number;
  /** The idle workers, as a LIFO stack. */
  readonly idle: ClientId[];
  /** The workers that were requested but have not connected, with the time of each request. */
  readonly requested: Map<ClientId, Nanos>;
  readonly pending: PendingCalls;
  /** When the pool last requested a worker because of load, or -1 if it never has. */
  lastGrowthNanos: Nanos;
  readonly rate: RateEstimator;
  /** The time from dispatch to completion as the engine sees it, including the queueing of internal calls. */
  readonly runningMicros: Average;
  /** The time in the handler, as the worker reports it. */
  readonly handlerMicros: Average;
  /** The time from arrival to completion, excluding all queueing. */
  readonly processingMicros: Average;
}

/** The function instances of a node (instances.ts). Calls are identified by their record index. */
export interface NodeInstances {
  readonly pool: InstancePool;
  /** The calls that wait for an instance, and that no dispatcher has seen yet. */
  readonly held: Set<number>;
  /** The calls that have ended in the current step. */
  readonly ended: number[];
}

export interface EngineState {
  readonly config: EngineConfig;
  readonly dispatchers: Dispatcher[];
  /**
   * Indexed by worker ID. IDs are issued in order and never reused. An entry is undefined unless the worker
   * is connected.
   */
  readonly workers: (Worker | undefined)[];
  /** Indexed by function. */
  readonly launchers: (Address | undefined)[];
  readonly tracingLog: CallRecord[];
  readonly freeRecords: number[];
  gatewayConnected: boolean;
  /** How often this incarnation has tried to connect to the gateway. */
  gatewayAttempts: number;
  /** The reconnection attempts since the gateway last sent a call. */
  reconnects: number;
  /** Each I/O thread's round-robin position among its gateway connections. */
  readonly replyTurns: number[];
  /** The last input sent to a worker. Used only by the injected bug `messageNotCleared`. */
  lastInput: CallInput | undefined;
  /** Whether the launch timeout timer is set. */
  launchesArmed: boolean;
  /**
   * The log session of the arriving call. The combined engine sets it (models/nightcore-boki/engine.ts), and
   * the tracer moves it to the call's record.
   */
  arriving: LogSession | undefined;
  /** The sessions of calls that have ended, which the combined engine still has to close. */
  readonly ended: LogSession[];
  /** Undefined if no function has instance settings. */
  instances: NodeInstances | undefined;
}

export function emptyEngine(config: EngineConfig): EngineState {
  return {
    config,
    dispatchers: config.functions.map(dispatcherFor),
    workers: [undefined],
    launchers: config.functions.map(() => undefined),
    tracingLog: [],
    freeRecords: [],
    gatewayConnected: true,
    gatewayAttempts: 0,
    reconnects: 0,
    replyTurns: new Array<number>(config.settings.engineThreads).fill(0),
    lastInput: undefined,
    launchesArmed: false,
    arriving: undefined,
    ended: [],
    instances: undefined,
  };
}

function dispatcherFor({ minWorkers, maxWorkers }: FunctionSpec, fn: number): Dispatcher {
  return {
    fn,
    min: minWorkers !== undefined && minWorkers > 0 ? minWorkers : 0,
    max: maxWorkers !== undefined && maxWorkers > 0 ? maxWorkers : Infinity,
    initial: minWorkers ?? INITIAL_WORKERS,
    workers: 0,
    running: 0,
    idle: [],
    requested: new Map(),
    pending: noPendingCalls(),
    lastGrowthNanos: -1,
    rate: emptyRate(),
    runningMicros: emptyAverage(),
    handlerMicros: emptyAverage(),
    processingMicros: emptyAverage(),
  };
}

/** Whether the pool is below its maximum size, counting requested workers. */
export function hasRoom({ workers, requested, max }: Dispatcher): boolean {
  return workers + requested.size < max;
}

/** Reports a dispatcher's state to observers after a transition. */
export function observeSettled(
  state: EngineState,
  dispatcher: Dispatcher,
  limit: number,
  out: EngineEffects,
): void {
  const { fn, pending, running, idle, workers } = dispatcher;
  out.observe?.({
    kind: "dispatcherSettled",
    node: state.config.node,
    fn,
    pending: pendingCount(pending),
    running,
    idle: idle.length,
    workers,
    limit,
  } satisfies Observation);
}

/**
 * Aborts the engine, as the released code does in situations that it does not handle. Its container restarts
 * it with empty state. `why` describes this occurrence, naming the call and the worker.
 */
export function crash(state: EngineState, cause: CrashCause, why: string, out: EngineEffects): void {
  out.count(crashCounter(cause));
  out.observe?.({ kind: "engineCrashed", node: state.config.node, why } satisfies Observation);
  out.crash(state.config.settings.restartNanos);
}
