/**
 * A front end is a process that runs application code outside Nightcore's workers. It has three uses:
 *
 * - A web server runs a request's code and responds to the client.
 * - A queue consumer runs its code for each message and then acknowledges the message.
 * - A baseline's function server runs its methods, a bounded number at a time, and returns their output.
 *
 * Function calls leave as HTTP requests over pooled connections (connections.ts), and store requests use such
 * pools too. A call fails if it times out, if its connection breaks, or if its status is not 200. The code
 * then stops (execution.ts). A web server responds with 500, and a consumer acknowledges the message anyway,
 * because another consumer would do no better.
 *
 * Safety: an exchange (a request and its response) stays in `outstanding` until its response arrives, it
 * times out or its connection breaks, and the first of these removes it. A task therefore gets exactly one
 * result, and a late response is ignored.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import {
  add,
  createInFlight,
  find,
  has,
  type InFlight,
  numbersOf,
  remove,
} from "../../sim/structures/in-flight.ts";
import { type Bytes, MICROSECOND, type Nanos } from "../../sim/units.ts";
import type { Reply } from "../boki/client/log-api.ts";
import { userCodeError } from "../system/user-code-error.ts";
import type { Amount, Code, StoreSpec } from "./application.ts";
import {
  breakConnections,
  type Connections,
  NO_CONNECTION,
  occupy,
  openConnections,
  release,
  reopen,
} from "./connections.ts";
import { CLIENT_WORK } from "./costs.ts";
import { advance, amountOf, fail, hasFailed, resume, startExecution } from "./execution.ts";
import type { ExecutionHost } from "./execution-host.ts";
import { emptyFifo, type Fifo, push, take } from "./fifo.ts";
import { collectGarbage } from "./garbage.ts";
import {
  createHandOffs,
  type HandOffs,
  type HandOffTimer,
  handBack,
  handOver,
  isHandedBack,
  isHandOff,
  takeHandOff,
} from "./hand-offs.ts";
import { type ApplicationMessage, type HttpStatus, RECONNECT_NANOS } from "./messages.ts";
import { resultOf } from "./programs.ts";
import type { Execution } from "./tasks.ts";

/** A server that the front end sends requests to, and the size of its connection pool. */
export interface Upstream {
  readonly address: Address;
  readonly connections: number;
}

export interface FrontEndConfig {
  /**
   * The code to run. A web server indexes it by kind of request. A function server indexes it by method, with
   * undefined for the methods of other functions. A consumer has a single entry.
   */
  readonly codes: readonly (Code | undefined)[];
  readonly runtimes: readonly Upstream[];
  /**
   * For each method, the index of its runtime and its number there (`httpRequest.target`). With `replicas`,
   * that many consecutive runtimes serve the method, and calls go to them round-robin.
   */
  readonly methods: readonly {
    readonly runtime: number;
    readonly target: number;
    readonly replicas?: number;
  }[];
  readonly stores: readonly (Upstream & Pick<StoreSpec, "kind" | "measured">)[];
  readonly queues: readonly Upstream[];
  /** A call fails if it has no response after this long. 0 disables the timeout. */
  readonly callTimeoutNanos: Nanos;
  /** The maximum number of concurrent runs; further requests wait in FIFO order. 0 means unlimited. */
  readonly threads: number;
  /** The response size for each entry of `codes`. Default: the output size of the code's last call. */
  readonly outputs?: readonly (Amount | undefined)[];
  /** The number of calls between two garbage collections (garbage.ts). Default: no collections. */
  readonly callsPerCollection?: number;
  /** Whether separate I/O threads read requests and write responses. */
  readonly handsOver?: boolean;
  /** The delay before a broken connection is reopened. Default: `RECONNECT_NANOS`. */
  readonly reconnectWaitNanos?: Nanos;
}

type Request = Extract<ApplicationMessage, { kind: "httpRequest" }>;
type Deliver = Extract<ApplicationMessage, { kind: "deliver" }>;

/** The source of a run, which is notified when the run ends. */
type Origin =
  | {
      readonly kind: "client";
      readonly client: Address;
      readonly exchange: number;
      readonly connection: number;
    }
  | { readonly kind: "queue"; readonly queue: Address; readonly delivery: number }
  /** An asynchronous call. It has already been acknowledged, so no response is due. */
  | { readonly kind: "nobody" };

interface Run {
  readonly code: number;
  readonly origin: Origin;
  readonly execution: Execution;
  /** The output size of the last call that returned. */
  outputBytes: Bytes;
  /**
   * The request that the run's output was computed from. It differs from the run's own request only if a call
   * returned another request's output.
   */
  output: number;
}

/** A request that a task has issued and is waiting for. */
interface OutstandingRequest {
  readonly run: number;
  readonly task: number;
  /** Index in `peers`. */
  readonly peer: number;
  readonly issuedNanos: Nanos;
  connection: number;
  /** The message to send as soon as a connection is free. */
  unsent: ApplicationMessage | undefined;
}

export interface FrontEndState {
  readonly config: FrontEndConfig;
  /**
   * The connection pools, created on first use. Peers are numbered in this order: runtimes, stores, queues.
   */
  readonly peers: Map<number, Connections>;
  readonly runs: InFlight<Run>;
  /** Keyed by exchange number. */
  readonly outstanding: InFlight<OutstandingRequest>;
  /** When this incarnation booted. */
  readonly bornNanos: Nanos;
  /** The requests and deliveries that wait for a thread. */
  readonly backlog: Fifo<{ readonly from: Address; readonly message: Request | Deliver }>;
  /** The `ifFirst` steps that have been reached. */
  readonly seen: Set<number>;
  /** The number of calls of each method, for round-robin over its replicas. */
  readonly calls: Map<number, number>;
  readonly handOffs: HandOffs;
  nextRun: number;
  nextExchange: number;
  /** The run whose code is executing in this step. */
  current: number;
  timeoutArmed: boolean;
}

const CALL_TIMEOUT = "callTimeout";
/** For example, `sleep 17 0` wakes task 0 of run 17. */
const SLEEP = "sleep ";
/** A numeric timer reopens the connections to the peer with that index. */
type FrontEndTimer = HandOffTimer | typeof CALL_TIMEOUT | `${typeof SLEEP}${number} ${number}` | number;
type FrontEndEffects = Effects<ApplicationMessage, FrontEndTimer>;

export const frontEnd: Machine<FrontEndConfig, FrontEndState, ApplicationMessage, FrontEndTimer> = {
  start(config, out) {
    const { runtimes, stores, queues } = config;
    for (const upstreams of [runtimes, stores, queues])
      for (const { address } of upstreams) out.watch(address);
    return {
      config,
      peers: new Map(),
      runs: createInFlight(),
      outstanding: createInFlight(),
      backlog: emptyFifo(),
      seen: new Set(),
      calls: new Map(),
      handOffs: createHandOffs(),
      nextRun: 0,
      bornNanos: out.now,
      // Numbering from the boot time keeps responses to an earlier incarnation from matching.
      nextExchange: Math.max(0, Math.floor(out.now / MICROSECOND)),
      current: 0,
      timeoutArmed: false,
    };
  },

  receive(state, from, message, out) {
    if (state.config.handsOver === true && message.kind === "httpRequest")
      handOver(state.handOffs, from, message, out);
    else handle(state, from, message, out);
  },

  timeout(state, timer, out) {
    if (timer === CALL_TIMEOUT) {
      expireCalls(state, out);
      return;
    }
    if (isHandOff(timer)) {
      const { peer, message, connection } = takeHandOff(state.handOffs, timer);
      if (isHandedBack(timer)) out.send(peer, message, connection);
      else handle(state, peer, message, out);
      return;
    }
    if (typeof timer === "string") {
      const [run, task] = timer.slice(SLEEP.length).split(" ").map(Number) as [number, number];
      resumeTask(state, { run, task }, true, false, out);
      return;
    }
    const connections = peerOf(state, timer);
    out.watch(connections.peer);
    reopen(connections, (connection) => releaseConnection(state, connections, connection, out));
  },
};

function handle(
  state: FrontEndState,
  from: Address,
  message: ApplicationMessage,
  out: FrontEndEffects,
): void {
  switch (message.kind) {
    case "httpRequest":
    case "deliver": {
      const { threads } = state.config;
      if (threads === 0 || state.runs.count < threads) beginFor(state, from, message, out);
      else push(state.backlog, { from, message });
      return;
    }
    case "httpResponse": {
      const ask = takeOutstanding(state, message.exchange, out);
      if (ask === undefined) return;
      const run = find(state.runs, ask.run)!;
      run.outputBytes = message.outputBytes;
      if (message.output !== run.execution.request) run.output = message.output;
      resumeTask(state, ask, message.status === 200, false, out, resultOf(message.value));
      return;
    }
    case "storeReply": {
      const ask = takeOutstanding(state, message.exchange, out);
      if (ask !== undefined) resumeTask(state, ask, true, message.last, out, resultOf(message.value));
      return;
    }
    case "closed":
      loseConnections(state, from, out);
      return;
    default:
      throw new Error(`a front end cannot handle a ${message.kind} message`);
  }
}

// ---- Runs -------------------------------------------------------------------------------------------------

function begin(
  state: FrontEndState,
  code: number,
  origin: Origin,
  execution: Execution,
  out: FrontEndEffects,
): void {
  const number = state.nextRun++;
  add(state.runs, number, { code, origin, execution, outputBytes: 0, output: execution.request });
  state.current = number;
  collectGarbage(state.config.callsPerCollection ?? 0, number, out);
  if (advance(execution, 0, state.config.codes[code]!, HOST, state, out)) finish(state, number, out);
}

/** Starts a run for an HTTP request or a queue delivery. */
function beginFor(
  state: FrontEndState,
  from: Address,
  message: Request | Deliver,
  out: FrontEndEffects,
): void {
  const execution = startExecution(message.input);
  if (message.kind === "deliver") {
    begin(state, 0, { kind: "queue", queue: from, delivery: message.delivery }, execution, out);
    return;
  }
  const { exchange, connection, target, input } = message;
  const origin: Origin = { kind: "client", client: from, exchange, connection };
  if (state.config.codes[target] === undefined) {
    respond(state, origin, 404, 0, input.request, out);
  } else if (message.async === true) {
    respond(state, origin, 200, 0, input.request, out);
    begin(state, target, { kind: "nobody" }, execution, out);
  } else begin(state, target, origin, execution, out);
}

/** Delivers a result to a task, and finishes the run if its code has ended. */
function resumeTask(
  state: FrontEndState,
  { run: number, task }: Pick<OutstandingRequest, "run" | "task">,
  ok: boolean,
  last: boolean,
  out: FrontEndEffects,
  result?: Reply,
): void {
  const run = find(state.runs, number)!;
  const code = state.config.codes[run.code]!;
  state.current = number;
  const ended = ok
    ? resume(run.execution, task, last, code, HOST, state, out, result)
    : fail(run.execution, task, code, HOST, state, out);
  if (ended) finish(state, number, out);
}

function finish(state: FrontEndState, number: number, out: FrontEndEffects): void {
  const { code, origin, execution, outputBytes, output } = remove(state.runs, number)!;
  const failed = hasFailed(execution);
  if (failed) out.count(origin.kind === "queue" ? "consumer.failed" : "frontEnd.failed");
  if (origin.kind === "client") {
    const own = state.config.outputs?.[code];
    const bytes = own === undefined ? outputBytes : Math.round(amountOf(own, execution.variables));
    respond(state, origin, failed ? 500 : 200, failed ? 0 : bytes, output, out, execution.output);
  } else if (origin.kind === "queue") {
    out.send(origin.queue, { kind: "acknowledge", delivery: origin.delivery });
  }
  const { threads } = state.config;
  while (threads > 0 && state.runs.count < threads) {
    const next = take(state.backlog);
    if (next === undefined) return;
    beginFor(state, next.from, next.message, out);
  }
}

function respond(
  { config, handOffs }: FrontEndState,
  { client, exchange, connection }: Extract<Origin, { kind: "client" }>,
  status: HttpStatus,
  outputBytes: Bytes,
  output: number,
  out: FrontEndEffects,
  value?: unknown,
): void {
  const common = { kind: "httpResponse", exchange, connection, status, outputBytes, output } as const;
  const message = value === undefined ? common : { ...common, value };
  if (config.handsOver === true) handBack(handOffs, client, message, connection, out);
  else out.send(client, message, connection);
}

// ---- Outgoing requests ------------------------------------------------------------------------------------

/** An upper bound on the `once` numbers within one body. */
const ONCE_STEPS_MAX = 65_536;

const HOST: ExecutionHost<FrontEndState> = {
  log() {
    throw new Error("web servers and queue consumers cannot use the shared log; only functions can");
  },

  operate(_state, _execution, _task, { op }) {
    throw userCodeError(
      `a function uses the log operation ${op}, but this system has no log; use the system nightcore-boki`,
    );
  },

  call(state, { request, variables }, task, method, inputBytes, async, out, value) {
    const { runtime: first, target, replicas = 1 } = state.config.methods[method]!;
    const turn = state.calls.get(method) ?? 0;
    state.calls.set(method, turn + 1);
    const runtime = first + (turn % replicas);
    const exchange = state.nextExchange++;
    const connection = occupy(peerOf(state, runtime), exchange);
    const input = value === undefined ? { request, variables } : { request, variables, value };
    const { bornNanos } = state;
    const common = {
      kind: "httpRequest",
      exchange,
      connection,
      target,
      input,
      inputBytes,
      bornNanos,
    } as const;
    sendRequest(state, task, runtime, exchange, connection, async ? { ...common, async } : common, out);
    const { callTimeoutNanos } = state.config;
    if (callTimeoutNanos === 0 || state.timeoutArmed) return;
    state.timeoutArmed = true;
    out.setTimer(CALL_TIMEOUT, callTimeoutNanos);
  },

  store(state, { request }, task, { store, command, arrivalOf, question }, sizes, out) {
    const { stores, runtimes } = state.config;
    const peer = runtimes.length + store;
    const exchange = state.nextExchange++;
    const connection = occupy(peerOf(state, peer), exchange);
    const { units, requestBytes, replyBytes, latencyNanos } = sizes;
    const { kind, measured } = stores[store]!;
    if (measured === undefined) out.work(CLIENT_WORK[kind], units);
    const common = {
      kind: "storeRequest",
      exchange,
      connection,
      command,
      units,
      requestBytes,
      replyBytes,
    } as const;
    let message: ApplicationMessage = common;
    if (arrivalOf !== undefined) message = { ...common, request, arrivalOf };
    else if (question !== undefined) message = { ...common, question };
    if (latencyNanos !== undefined) message = { ...message, latencyNanos };
    sendRequest(state, task, peer, exchange, connection, message, out);
  },

  publish(state, { request, variables }, task, queue, bytes, out) {
    const { runtimes, stores } = state.config;
    const peer = runtimes.length + stores.length + queue;
    const exchange = state.nextExchange++;
    const connection = occupy(peerOf(state, peer), exchange);
    out.work(CLIENT_WORK.rabbitmq, 1);
    const input = { request, variables };
    sendRequest(
      state,
      task,
      peer,
      exchange,
      connection,
      { kind: "publish", exchange, connection, input, bytes },
      out,
    );
  },

  sleep(state, _execution, task, nanos, out) {
    (out as FrontEndEffects).setTimer(`${SLEEP}${state.current} ${task}`, nanos);
  },

  isFirst(state, once) {
    const place = find(state.runs, state.current)!.code * ONCE_STEPS_MAX + once;
    if (state.seen.has(place)) return false;
    state.seen.add(place);
    return true;
  },

  nextRun: (state) => state.nextExchange++,
  isSequential: () => false,
  place: ({ config }) => config.runtimes[0]?.address ?? 0,
};

/**
 * Returns the connection pool for a peer. Pools are created lazily, because a process uses only a few of
 * possibly thousands of servers.
 */
function peerOf({ peers, config }: FrontEndState, peer: number): Connections {
  let known = peers.get(peer);
  if (known === undefined) {
    const { runtimes, stores, queues } = config;
    const { address, connections } =
      runtimes[peer] ?? stores[peer - runtimes.length] ?? queues[peer - runtimes.length - stores.length]!;
    known = openConnections(address, connections);
    peers.set(peer, known);
  }
  return known;
}

function sendRequest(
  state: FrontEndState,
  task: number,
  peer: number,
  exchange: number,
  connection: number,
  message: ApplicationMessage,
  out: Effects,
): void {
  const waits = connection === NO_CONNECTION;
  add(state.outstanding, exchange, {
    run: state.current,
    task,
    peer,
    issuedNanos: out.now,
    connection,
    unsent: waits ? message : undefined,
  });
  if (waits) out.count("frontEnd.connectionAwaited");
  else out.send(peerOf(state, peer).peer, message, connection);
}

/**
 * Removes and returns the request that a response belongs to, and releases its connection. Returns undefined
 * for a late response.
 */
function takeOutstanding(
  state: FrontEndState,
  exchange: number,
  out: FrontEndEffects,
): OutstandingRequest | undefined {
  const taken = remove(state.outstanding, exchange);
  if (taken === undefined) {
    out.count("frontEnd.lateAnswer");
    return undefined;
  }
  releaseConnection(state, peerOf(state, taken.peer), taken.connection, out);
  return taken;
}

/** Releases a connection, and sends the oldest queued request over it. */
function releaseConnection(
  { outstanding }: FrontEndState,
  connections: Connections,
  connection: number,
  out: FrontEndEffects,
): void {
  const exchange = release(connections, connection, (waiting) => has(outstanding, waiting));
  if (exchange === undefined) return;
  const next = find(outstanding, exchange)!;
  const message = { ...next.unsent!, connection } as ApplicationMessage;
  next.connection = connection;
  next.unsent = undefined;
  out.send(connections.peer, message, connection);
}

// ---- Timeouts and broken connections ----------------------------------------------------------------------

/**
 * Fails the calls that have timed out. One timer is enough, because all calls have the same timeout and
 * expire in order.
 */
function expireCalls(state: FrontEndState, out: FrontEndEffects): void {
  const { callTimeoutNanos, runtimes } = state.config;
  state.timeoutArmed = false;
  // Calls that are issued during this loop are too young to expire, so the snapshot need not include them.
  for (const exchange of numbersOf(state.outstanding)) {
    const waiting = find(state.outstanding, exchange);
    if (waiting === undefined || waiting.peer >= runtimes.length) continue;
    const leftNanos = waiting.issuedNanos + callTimeoutNanos - out.now;
    if (leftNanos > 0) {
      state.timeoutArmed = true;
      out.setTimer(CALL_TIMEOUT, leftNanos);
      return;
    }
    out.count("frontEnd.callTimeout");
    remove(state.outstanding, exchange);
    // A real client closes the connection and opens a new one. The model just reuses its number.
    if (waiting.connection !== NO_CONNECTION)
      releaseConnection(state, peerOf(state, waiting.peer), waiting.connection, out);
    resumeTask(state, waiting, false, false, out);
  }
}

/**
 * Fails the requests in flight to a peer. Queued requests keep waiting until the connections are reopened.
 */
function loseConnections(state: FrontEndState, from: Address, out: FrontEndEffects): void {
  const { runtimes, stores, queues } = state.config;
  const peer = [...runtimes, ...stores, ...queues].findIndex(({ address }) => address === from);
  breakConnections(peerOf(state, peer));
  out.setTimer(peer, state.config.reconnectWaitNanos ?? RECONNECT_NANOS);
  for (const exchange of numbersOf(state.outstanding)) {
    const lost = find(state.outstanding, exchange);
    if (lost === undefined || lost.peer !== peer || lost.connection === NO_CONNECTION) continue;
    remove(state.outstanding, exchange);
    resumeTask(state, lost, false, false, out);
  }
}
