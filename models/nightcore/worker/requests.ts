/**
 * The outgoing requests of function code (docs/models/nightcore.md): internal calls, and requests to stores
 * and queues.
 *
 * Internal calls use the worker's message channel to the engine, or go through the gateway if
 * `internalFastPath` is off. Everything else uses the process's connection pools, which are opened on first
 * use and carry one request per connection.
 */

import type { Address } from "../../../sim/machine.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { CallPolicy } from "../../applications/application.ts";
import { callInput } from "../../applications/call-policy.ts";
import {
  breakConnections,
  NO_CONNECTION,
  occupy,
  openConnections,
  reopen,
} from "../../applications/connections.ts";
import { CLIENT_WORK } from "../../applications/costs.ts";
import {
  abandonExchange,
  closeExchange,
  type Exchange,
  loseExchanges,
  openExchange,
  type PooledRequest,
  releaseConnection,
  storeRequest,
} from "../../applications/exchanges.ts";
import type { ExecutionHost } from "../../applications/execution-host.ts";
import { MEASURED_CONNECTIONS } from "../../applications/measured-store.ts";
import type { CodeEffects } from "../../applications/tasks.ts";
import { RECONNECT_NANOS } from "../../stores/messages.ts";
import { ENGINE_WORK } from "../engine/state.ts";
import { CHANNELS_PER_PROCESS } from "../protocol/config.ts";
import { type CallId, callIdOf, INLINE_BYTES_MAX, type NightcoreMessage } from "../protocol/messages.ts";
import type { FileDirection, Observation } from "../protocol/observations.ts";
import { abandonLogOperation, endCallOf, sessionForCall, startLogOperation, startLogStep } from "./log.ts";
import {
  clock,
  type OpenCall,
  SLEEP,
  type Slot,
  WORKER_WORK,
  type WorkerEffects,
  type WorkerState,
} from "./state.ts";

/** How long a C++ worker waits for a result with `nestedPipes`. */
export const NESTED_PIPE_NANOS: Nanos = 100 * MILLISECOND;

const GATEWAY = 0;
/** An upper bound on the `once` numbers within one method. */
const ONCE_STEPS_MAX = 65_536;

export const HOST: ExecutionHost<WorkerState> = {
  call(state, execution, task, method, inputBytes, async, out, value, policy) {
    const input = callInput(execution, value, async, policy?.timeoutNanos, out);
    if (state.config.settings.internalFastPath) {
      invoke(state, task, { method, input, inputBytes, async }, policy, out as WorkerEffects);
      return;
    }
    const exchange = state.nextExchange++;
    const connection = connect(state, GATEWAY, exchange, out);
    const { bornNanos } = state;
    const common = { kind: "httpRequest", exchange, connection, input, inputBytes, bornNanos } as const;
    const message = { ...common, target: method };
    sendRequest(state, task, GATEWAY, async ? { ...message, async } : message, policy, out);
  },

  store(state, { request }, task, command, sizes, out) {
    const { store, policy } = command;
    const peer = 1 + store;
    const { kind, measured } = state.config.application.stores[store]!;
    if (measured === undefined) out.work(CLIENT_WORK[kind], sizes.units);
    const exchange = state.nextExchange++;
    const connection = connect(state, peer, exchange, out);
    sendRequest(state, task, peer, storeRequest(exchange, connection, request, command, sizes), policy, out);
  },

  publish(state, { request, variables }, task, queue, bytes, out) {
    const peer = 1 + state.config.services.stores.length + queue;
    out.work(CLIENT_WORK.rabbitmq, 1);
    const exchange = state.nextExchange++;
    const connection = connect(state, peer, exchange, out);
    const input = { request, variables };
    sendRequest(state, task, peer, { kind: "publish", exchange, connection, input, bytes }, undefined, out);
  },

  log(state, _execution, task, step, amounts, out) {
    startLogStep(state, task, step, amounts, out as WorkerEffects);
  },

  operate(state, _execution, task, operation, out) {
    startLogOperation(state, task, operation, out as WorkerEffects);
  },

  sleep(state, _execution, task, nanos, out) {
    (out as WorkerEffects).setTimer(`${SLEEP}${state.current} ${task}`, nanos);
  },

  abandon(state, task, out) {
    const slot = state.slots.get(state.current)!;
    const at = slot.open.findIndex((each) => each.task === task);
    if (at >= 0) expireCall(state, slot, at, out as WorkerEffects);
    (out as WorkerEffects).cancelTimer(`${SLEEP}${state.current} ${task}`);
    abandonExchange(state, task, (peer) => state.peers[peer]!, out);
    abandonLogOperation(state, task, out as WorkerEffects);
  },

  backOff(state, task, nanos, out) {
    (out as WorkerEffects).setTimer({ kind: "backoff", run: state.current, task }, nanos);
  },

  isFirst(state, once) {
    const { seen, run } = state.slots.get(state.current)!;
    const place = run!.method * ONCE_STEPS_MAX + once;
    if (seen.has(place)) return false;
    seen.add(place);
    return true;
  },

  caller: (state) => state,
  nextRun: (state) => state.nextExchange++,
  isSequential: ({ language }) => language === "cpp",
  hasOneCorePerCall: () => false,
  place: ({ config }) => config.engine,
};

// ---- Calls through the engine -----------------------------------------------------------------------------

type Invoke = Pick<
  Extract<NightcoreMessage, { kind: "invoke" }>,
  "method" | "input" | "inputBytes" | "async"
>;

function invoke(
  state: WorkerState,
  task: number,
  { method, input, inputBytes, async }: Invoke,
  policy: CallPolicy | undefined,
  out: WorkerEffects,
): void {
  const { engine, settings } = state.config;
  const client = state.current;
  const slot = state.slots.get(client)!;
  const call = callIdOf(client, slot.counter++);
  const parent = slot.run!.call;
  if (state.language === "cpp" && slot.open.length > 0) {
    throw new Error(`C++ worker ${client} called method ${method} while it was waiting for another call`);
  }
  const session = sessionForCall(state, slot.run!, out);
  const timedTarget = policy?.timeoutNanos === undefined ? undefined : policy.target;
  slot.open.push({
    call,
    request: input.request,
    task,
    inputBytes,
    async,
    session: session?.call,
    timedTarget,
  });
  if (policy?.timeoutNanos !== undefined) {
    const afterNanos = policy.timeoutNanos;
    out.setTimer({ kind: "invokeTimeout", call }, afterNanos);
    out.observe?.({ kind: "callTimerSet", node: state.config.node, call, afterNanos } satisfies Observation);
  }
  if (inputBytes > INLINE_BYTES_MAX) noteFile(state, call, "input", inputBytes, out);
  if (settings.nestedPipes && !async) {
    out.work(WORKER_WORK.nestedPipe, 1);
    if (state.language === "cpp") out.setTimer(-client, NESTED_PIPE_NANOS);
  }
  const sentNanos = clock(out);
  const message = {
    kind: "invoke",
    client,
    call,
    parent,
    method,
    input,
    inputBytes,
    async,
    sentNanos,
  } as const;
  out.send(engine, session === undefined ? message : { ...message, session }, client % CHANNELS_PER_PROCESS);
}

/**
 * Removes and returns the open call at index `at`, and deletes its input file. The engine deletes the input
 * file of an asynchronous call.
 */
export function closeCall(
  state: WorkerState,
  { client, open, run }: Slot,
  at: number,
  out: WorkerEffects,
): OpenCall {
  const closed = open[at]!;
  if (at === open.length - 1) open.pop();
  else open.splice(at, 1);
  endCallOf(run!, closed, out);
  if (closed.async) return closed;
  if (closed.timedTarget !== undefined) out.cancelTimer({ kind: "invokeTimeout", call: closed.call });
  if (state.config.settings.nestedPipes && state.language === "cpp") out.cancelTimer(-client);
  if (closed.inputBytes > INLINE_BYTES_MAX) {
    out.work(ENGINE_WORK.removeFile, 1);
    noteFileRemoved(state, closed.call, "input", out);
  }
  return closed;
}

/** Closes the open call at index `at` as failed, even if the callee completes it later. */
export function abandonCall(state: WorkerState, slot: Slot, at: number, out: WorkerEffects): OpenCall {
  const { client } = slot;
  const given = closeCall(state, slot, at, out);
  const { call, execution } = slot.run!;
  out.observe?.({
    kind: "resultTaken",
    node: state.config.node,
    client,
    parent: call,
    call: given.call,
    of: given.call,
    request: execution.request,
    outputRequest: execution.request,
    ok: false,
  } satisfies Observation);
  return given;
}

/** Like `abandonCall`, and remembers that the call's result may still arrive. */
export function expireCall(state: WorkerState, slot: Slot, at: number, out: WorkerEffects): OpenCall {
  state.expiredCalls ??= new Set();
  state.expiredCalls.add(slot.open[at]!.call);
  return abandonCall(state, slot, at, out);
}

export function noteFile(
  { config }: WorkerState,
  call: CallId,
  direction: FileDirection,
  sizeBytes: number,
  out: CodeEffects,
): void {
  out.observe?.({
    kind: "fileCreated",
    node: config.node,
    call,
    direction,
    sizeBytes,
  } satisfies Observation);
}

export function noteFileRemoved(
  { config }: WorkerState,
  call: CallId,
  direction: FileDirection,
  out: CodeEffects,
): void {
  out.observe?.({ kind: "fileRemoved", node: config.node, call, direction } satisfies Observation);
}

// ---- Services ---------------------------------------------------------------------------------------------

/** Acquires a connection to a peer. Returns `NO_CONNECTION` if the request has to wait for one. */
function connect(state: WorkerState, peer: number, exchange: number, out: CodeEffects): number {
  let connections = state.peers[peer];
  if (connections === undefined) {
    const isMeasured = state.config.application.stores[peer - 1]?.measured !== undefined;
    const count = isMeasured ? MEASURED_CONNECTIONS : state.config.connections;
    connections = openConnections(addressOf(state, peer), count);
    state.peers[peer] = connections;
    out.watch(connections.peer);
  }
  return occupy(state.peers[peer]!, exchange);
}

function addressOf({ config }: WorkerState, peer: number): Address {
  if (peer === GATEWAY) return config.gateway;
  const { stores, queues } = config.services;
  return peer <= stores.length ? stores[peer - 1]! : queues[peer - 1 - stores.length]!;
}

function sendRequest(
  state: WorkerState,
  task: number,
  peer: number,
  message: PooledRequest,
  policy: CallPolicy | undefined,
  out: CodeEffects,
): void {
  if (message.connection === NO_CONNECTION) out.count("worker.connectionAwaited");
  openExchange(state, task, peer, state.peers[peer]!, message, policy, out);
}

/**
 * Removes and returns the request that a response belongs to, and releases its connection. Returns undefined
 * for a late response.
 */
export function takeOutstanding(
  state: WorkerState,
  exchange: number,
  out: WorkerEffects,
): Exchange | undefined {
  const taken = closeExchange(state, exchange, out);
  if (taken === undefined) {
    out.count("worker.lateAnswer");
    return undefined;
  }
  releaseConnection(state, state.peers[taken.peer]!, taken.connection, out);
  return taken;
}

/**
 * Removes and returns the requests in flight to a disconnected peer. Queued requests keep waiting for the
 * reconnection.
 */
export function loseConnections(state: WorkerState, from: Address, out: WorkerEffects): Exchange[] {
  const peer = state.peers.findIndex((each) => each?.peer === from);
  const connections = state.peers[peer];
  if (connections === undefined) return [];
  breakConnections(connections);
  out.setTimer(peer, state.config.reconnectWaitNanos ?? RECONNECT_NANOS);
  return loseExchanges(state, peer, out);
}

/** Reopens the connections to a peer, and sends the queued requests over them. */
export function reconnect(state: WorkerState, peer: number, out: WorkerEffects): void {
  const connections = state.peers[peer]!;
  out.watch(connections.peer);
  reopen(connections, (connection) => releaseConnection(state, connections, connection, out));
}
