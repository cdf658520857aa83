/**
 * A front end: what stands between clients or queues and a runtime, and runs code of the application there. A web server runs a
 * request's code and answers the client; a consumer runs a queue's code for each message and acknowledges it. A server of
 * remote procedure calls is one as well: it runs its methods, a bounded number at a time, and answers with their output.
 *
 * Calls leave as HTTP requests over kept connections, one under way on each (connections.ts); requests to stores likewise. A call
 * that has no answer in time, whose connection breaks or that comes back with anything but 200 has failed: the code ends there
 * (execution.ts), a web server answers 500, and a consumer acknowledges all the same, as nobody would do better.
 *
 * Why it is safe: an exchange is in `asks` until its answer, its time-out or the end of its connection, whichever comes first, and
 * whatever ends it takes it out. So a task is given one result, and what comes late finds nothing.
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
import type { Amount, Code, StoreKind } from "./application.ts";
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
import {
  type Crossings,
  type CrossingTimer,
  handBack,
  handOver,
  isCrossing,
  isHandedBack,
  noCrossings,
  takeCrossed,
} from "./crossings.ts";
import { advance, amountOf, fail, hasFailed, resume, startExecution } from "./execution.ts";
import type { ExecutionHost } from "./execution-host.ts";
import { emptyFifo, type Fifo, push, take } from "./fifo.ts";
import { collectGarbage } from "./garbage.ts";
import { type ApplicationMessage, type HttpStatus, RECONNECT_NANOS } from "./messages.ts";
import { resultOf } from "./programs.ts";
import type { Execution } from "./tasks.ts";

/** Somebody who is asked, and how many connections to keep. */
export interface Upstream {
  readonly address: Address;
  readonly connections: number;
}

export interface FrontEndConfig {
  /**
   * A web server's by the number of the request; a server's by that of the method, with undefined for those that others have; a
   * consumer's only one.
   */
  readonly codes: readonly (Code | undefined)[];
  readonly runtimes: readonly Upstream[];
  /**
   * By the application's number of a method: which of the runtimes has it, and under which number (`httpRequest.target`).
   * With `replicas`, so many from this one on have it, and calls go to them in turn.
   */
  readonly methods: readonly {
    readonly runtime: number;
    readonly target: number;
    readonly replicas?: number;
  }[];
  readonly stores: readonly (Upstream & { readonly kind: StoreKind })[];
  readonly queues: readonly Upstream[];
  /** A call without an answer for this long has failed; 0: never. */
  readonly callTimeoutNanos: Nanos;
  /** Runs at a time: what comes beyond waits, first in, first out. 0: any number. */
  readonly threads: number;
  /** By code: the size of its answer; undefined: that of its last call's. */
  readonly outputs?: readonly (Amount | undefined)[];
  /** See garbage.ts; default: none. */
  readonly callsPerCollection?: number;
  /** Other threads than those that run code read requests and write answers. */
  readonly handsOver?: boolean;
}

type Request = Extract<ApplicationMessage, { kind: "httpRequest" }>;
type Deliver = Extract<ApplicationMessage, { kind: "deliver" }>;

/** Whom a run is for. */
type Origin =
  | {
      readonly kind: "client";
      readonly client: Address;
      readonly exchange: number;
      readonly connection: number;
    }
  | { readonly kind: "queue"; readonly queue: Address; readonly delivery: number }
  /** Who asked has been told that it is taken over, and waits for no end. */
  | { readonly kind: "nobody" };

interface Run {
  readonly code: number;
  readonly origin: Origin;
  readonly execution: Execution;
  /** Of the last call that came back. */
  outputBytes: Bytes;
  /** Whose output its calls brought: another request's, if there was one. */
  output: number;
}

/** Something that a task waits for. */
interface Ask {
  readonly run: number;
  readonly task: number;
  /** Index in `peers`. */
  readonly peer: number;
  readonly askedNanos: Nanos;
  connection: number;
  /** What is sent once there is a connection. */
  unsent: ApplicationMessage | undefined;
}

export interface FrontEndState {
  readonly config: FrontEndConfig;
  /** To those that it has asked, by their places: the runtimes, then the stores, then the queues. */
  readonly peers: Map<number, Connections>;
  readonly runs: InFlight<Run>;
  /** By exchange. */
  readonly asks: InFlight<Ask>;
  /** When this life began. */
  readonly bornNanos: Nanos;
  /** What waits for a thread. */
  readonly backlog: Fifo<{ readonly from: Address; readonly message: Request | Deliver }>;
  /** Places of code that have been come to once. */
  readonly seen: Set<number>;
  /** Calls of each method so far: whose turn it is of its replicas. */
  readonly calls: Map<number, number>;
  readonly crossings: Crossings;
  nextRun: number;
  nextExchange: number;
  /** The run whose code is executed in this step. */
  current: number;
  timeoutArmed: boolean;
}

const CALL_TIMEOUT = "callTimeout";
/** `sleep 17 0`: task 0 of run 17 has slept. */
const SLEEP = "sleep ";
/** A number: time to open the connections to a peer again. */
type FrontEndTimer = CrossingTimer | typeof CALL_TIMEOUT | `${typeof SLEEP}${number} ${number}` | number;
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
      asks: createInFlight(),
      backlog: emptyFifo(),
      seen: new Set(),
      calls: new Map(),
      crossings: noCrossings(),
      nextRun: 0,
      bornNanos: out.now,
      // No two lives count from the same, so that an answer to an earlier one belongs to nothing of this.
      nextExchange: Math.max(0, Math.floor(out.now / MICROSECOND)),
      current: 0,
      timeoutArmed: false,
    };
  },

  receive(state, from, message, out) {
    if (state.config.handsOver === true && message.kind === "httpRequest")
      handOver(state.crossings, from, message, out);
    else handle(state, from, message, out);
  },

  timeout(state, timer, out) {
    if (timer === CALL_TIMEOUT) {
      expireCalls(state, out);
      return;
    }
    if (isCrossing(timer)) {
      const { peer, message, connection } = takeCrossed(state.crossings, timer);
      if (isHandedBack(timer)) out.send(peer, message, connection);
      else handle(state, peer, message, out);
      return;
    }
    if (typeof timer === "string") {
      const [run, task] = timer.slice(SLEEP.length).split(" ").map(Number) as [number, number];
      goOn(state, { run, task }, true, false, out);
      return;
    }
    const connections = peerOf(state, timer);
    out.watch(connections.peer);
    reopen(connections, (connection) => handOn(state, connections, connection, out));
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
      const ask = takeAsk(state, message.exchange, out);
      if (ask === undefined) return;
      const run = find(state.runs, ask.run)!;
      run.outputBytes = message.outputBytes;
      if (message.output !== run.execution.request) run.output = message.output;
      goOn(state, ask, message.status === 200, false, out, resultOf(message.value));
      return;
    }
    case "storeReply": {
      const ask = takeAsk(state, message.exchange, out);
      if (ask !== undefined) goOn(state, ask, true, message.last, out, resultOf(message.value));
      return;
    }
    case "closed":
      loseConnections(state, from, out);
      return;
    default:
      throw new Error(`a front end does not take ${message.kind}`);
  }
}

// ---- Runs ------------------------------------------------------------------------------------------------------------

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

/** Begins a run for a client or a queue. */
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

/** A task has its result, and its run goes on. */
function goOn(
  state: FrontEndState,
  { run: number, task }: Pick<Ask, "run" | "task">,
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
  { config, crossings }: FrontEndState,
  { client, exchange, connection }: Extract<Origin, { kind: "client" }>,
  status: HttpStatus,
  outputBytes: Bytes,
  output: number,
  out: FrontEndEffects,
  value?: unknown,
): void {
  const common = { kind: "httpResponse", exchange, connection, status, outputBytes, output } as const;
  const message = value === undefined ? common : { ...common, value };
  if (config.handsOver === true) handBack(crossings, client, message, connection, out);
  else out.send(client, message, connection);
}

// ---- What runs ask for -----------------------------------------------------------------------------------------------

/** Places of one code that are come to only once have smaller numbers. */
const PLACES_MAX = 65_536;

const HOST: ExecutionHost<FrontEndState> = {
  log() {
    throw new Error("web servers and consumers of queues have no log: its operations are for functions");
  },

  operate(_state, _execution, _task, { op }) {
    throw userCodeError(`a function asks for ${op}, and this system has no log; nightcore-boki has`);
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
    ask(state, task, runtime, exchange, connection, async ? { ...common, async } : common, out);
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
    out.work(CLIENT_WORK[stores[store]!.kind], sizes.units);
    const { units, requestBytes, replyBytes } = sizes;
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
    ask(state, task, peer, exchange, connection, message, out);
  },

  publish(state, { request, variables }, task, queue, bytes, out) {
    const { runtimes, stores } = state.config;
    const peer = runtimes.length + stores.length + queue;
    const exchange = state.nextExchange++;
    const connection = occupy(peerOf(state, peer), exchange);
    out.work(CLIENT_WORK.rabbitmq, 1);
    const input = { request, variables };
    ask(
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
    const place = find(state.runs, state.current)!.code * PLACES_MAX + once;
    if (state.seen.has(place)) return false;
    state.seen.add(place);
    return true;
  },

  nextRun: (state) => state.nextExchange++,
  isSequential: () => false,
  place: ({ config }) => config.runtimes[0]?.address ?? 0,
};

/** The connections to a peer. Of thousands of servers each asks a few. */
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

function ask(
  state: FrontEndState,
  task: number,
  peer: number,
  exchange: number,
  connection: number,
  message: ApplicationMessage,
  out: Effects,
): void {
  const waits = connection === NO_CONNECTION;
  add(state.asks, exchange, {
    run: state.current,
    task,
    peer,
    askedNanos: out.now,
    connection,
    unsent: waits ? message : undefined,
  });
  if (waits) out.count("frontEnd.connectionAwaited");
  else out.send(peerOf(state, peer).peer, message, connection);
}

/** The answer to an exchange is here: its connection goes to the next. Undefined: nobody waits for it any more. */
function takeAsk(state: FrontEndState, exchange: number, out: FrontEndEffects): Ask | undefined {
  const taken = remove(state.asks, exchange);
  if (taken === undefined) {
    out.count("frontEnd.lateAnswer");
    return undefined;
  }
  handOn(state, peerOf(state, taken.peer), taken.connection, out);
  return taken;
}

/** A connection is free for who waits longest. */
function handOn(
  { asks }: FrontEndState,
  connections: Connections,
  connection: number,
  out: FrontEndEffects,
): void {
  const exchange = release(connections, connection, (waiting) => has(asks, waiting));
  if (exchange === undefined) return;
  const next = find(asks, exchange)!;
  const message = { ...next.unsent!, connection } as ApplicationMessage;
  next.connection = connection;
  next.unsent = undefined;
  out.send(connections.peer, message, connection);
}

// ---- What fails ------------------------------------------------------------------------------------------------------

/** One timer, for the oldest call: all have the same time, so they expire in the order in which they were asked for. */
function expireCalls(state: FrontEndState, out: FrontEndEffects): void {
  const { callTimeoutNanos, runtimes } = state.config;
  state.timeoutArmed = false;
  // What is asked meanwhile is younger than what has expired.
  for (const exchange of numbersOf(state.asks)) {
    const waiting = find(state.asks, exchange);
    if (waiting === undefined || waiting.peer >= runtimes.length) continue;
    const leftNanos = waiting.askedNanos + callTimeoutNanos - out.now;
    if (leftNanos > 0) {
      state.timeoutArmed = true;
      out.setTimer(CALL_TIMEOUT, leftNanos);
      return;
    }
    out.count("frontEnd.callTimeout");
    remove(state.asks, exchange);
    // Its connection is closed, so that a late answer finds nobody, and another one opened in its place.
    if (waiting.connection !== NO_CONNECTION)
      handOn(state, peerOf(state, waiting.peer), waiting.connection, out);
    goOn(state, waiting, false, false, out);
  }
}

/** What was under way to a peer has failed; what waits for a connection goes on waiting until they are open again. */
function loseConnections(state: FrontEndState, from: Address, out: FrontEndEffects): void {
  const { runtimes, stores, queues } = state.config;
  const peer = [...runtimes, ...stores, ...queues].findIndex(({ address }) => address === from);
  breakConnections(peerOf(state, peer));
  out.setTimer(peer, RECONNECT_NANOS);
  for (const exchange of numbersOf(state.asks)) {
    const lost = find(state.asks, exchange);
    if (lost === undefined || lost.peer !== peer || lost.connection === NO_CONNECTION) continue;
    remove(state.asks, exchange);
    goOn(state, lost, false, false, out);
  }
}
