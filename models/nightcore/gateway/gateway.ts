/**
 * The gateway receives external calls (docs/models/nightcore.md). It assigns call IDs, admits calls up to
 * `maxRunningPerNode` per node and queues the rest, sends each admitted call to a node, and returns the
 * output on the request's connection. Internal calls bypass the gateway.
 *
 * Safety: a call stays in `calls` from its arrival until it ends, and whatever ends it (a reply, a timeout or
 * the loss of its node) removes it first. It therefore gets one response, and late or duplicate replies are
 * ignored. `running` counts the calls that were sent to a node and have not ended, and each of them also
 * counts in its node's `inFlight`.
 *
 * As released, a dead node stays in the node list. Calls routed to it get 404 and count against it forever,
 * and the calls that it was running never get a response. In the design, the node is removed, its calls fail,
 * and it rejoins with its engine's next handshake. Boki's copy sends without checking for a connection, so
 * calls to a dead node get no response at all.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import {
  add,
  createInFlight,
  find,
  type InFlight,
  oldestFirst,
  remove,
} from "../../../sim/structures/in-flight.ts";
import { MICROSECOND, type Nanos } from "../../../sim/units.ts";
import type { Amount } from "../../applications/application.ts";
import { logBookOf } from "../../applications/execution.ts";
import type { HttpMessage, HttpStatus } from "../../applications/messages.ts";
import type { Designed } from "../../system/design/designs.ts";
import { asyncCounter } from "../../system/run/call-counters.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import { type CallOutput, callIdOf, type NightcoreMessage } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import {
  anyConnection,
  connectNode,
  disconnectNode,
  hasConnection,
  isConnected,
  list,
  type Nodes,
  nextConnection,
  nodeIndexOf,
  noNodes,
  pickNode,
  unlist,
} from "./nodes.ts";
import {
  dropHead,
  headOf,
  noPendingCalls,
  type PendingCalls,
  pendingCount,
  pushPending,
} from "./pending-calls.ts";

export interface GatewayConfig extends Designed {
  readonly settings: NightcoreConfig;
  /** Maps each method index to its function index. */
  readonly functionOf: readonly number[];
  /** The name of each function, for the counters of asynchronous calls. Default: its index. */
  readonly functionNames?: readonly string[];
  readonly logBook?: Amount;
  /** The number of the injected bug, or 0 for none. */
  readonly mutation: number;
}

type Request = Extract<HttpMessage, { kind: "httpRequest" }>;

/** The `nodeIndex` of a call that has not been sent to a node. */
const WAITING = -1;

/** An external call that has not ended. `number` is its call ID. */
interface OpenCall {
  readonly number: number;
  readonly client: Address;
  /**
   * The incarnation of the client's connections that the request arrived on. A disconnection ends an
   * incarnation.
   */
  readonly incarnation: number;
  /** Replaced only by the injected bug `sharedContext`. */
  request: Request;
  readonly receivedNanos: Nanos;
  dispatchedNanos: Nanos;
  /** The index in `nodes.known` of the node that runs the call, or `WAITING`. */
  nodeIndex: number;
  /** Whether the client expects a response. False once an asynchronous call has been acknowledged. */
  awaited: boolean;
}

/** A connected client. */
interface Client {
  readonly incarnation: number;
  readonly bornNanos: Nanos | undefined;
  /** The number of `closed` notifications still due from earlier incarnations, which must be ignored. */
  staleCloses: number;
}

export interface GatewayState {
  readonly config: GatewayConfig;
  readonly nodes: Nodes;
  /** The open calls, in arrival order. */
  readonly calls: InFlight<OpenCall>;
  /** The number of open calls that were sent to a node. */
  running: number;
  /**
   * The IDs of the waiting calls, in one FIFO queue for all functions. It may also contain calls that have
   * ended.
   */
  readonly pending: PendingCalls;
  readonly clients: Map<Address, Client>;
  incarnations: number;
  /** The counter of the latest call ID. */
  lastCall: number;
  /** The last message sent to a node. Used only by the injected bug `bufferNotCleared`. */
  lastSent: Extract<NightcoreMessage, { kind: "externalCall" }> | undefined;
  /** Whether the timeout timer for the oldest call is set. */
  timeoutArmed: boolean;
}

export const CALL_TIMEOUT = "callTimeout";
export type GatewayEffects = Effects<NightcoreMessage, typeof CALL_TIMEOUT>;

export const gateway: Machine<GatewayConfig, GatewayState, NightcoreMessage, typeof CALL_TIMEOUT> = {
  start(config, out) {
    out.observe?.({ kind: "gatewayStarted" } satisfies Observation);
    return {
      config,
      nodes: noNodes(config.settings),
      calls: createInFlight(),
      running: 0,
      pending: noPendingCalls(),
      clients: new Map(),
      incarnations: 0,
      lastCall: config.settings.failureHandling ? firstNumber(out.now) : 0,
      lastSent: undefined,
      timeoutArmed: false,
    };
  },

  receive(state, from, message, out) {
    switch (message.kind) {
      case "httpRequest":
        takeRequest(state, from, message, out);
        break;
      case "externalDone":
        takeReply(state, message, out);
        break;
      case "engineHello":
        takeHello(state, from, message, out);
        break;
      case "closed":
        takeClosed(state, from, out);
        break;
      default:
        throw new Error(`the gateway cannot handle a ${message.kind} message`);
    }
    observeSettled(state, out);
  },

  timeout(state, _timer, out) {
    state.timeoutArmed = false;
    expireCalls(state, out);
    observeSettled(state, out);
  },
};

/** Numbering from the boot time keeps replies to an earlier incarnation from matching. */
function firstNumber(nowNanos: Nanos): number {
  return Math.max(0, Math.floor(nowNanos / MICROSECOND));
}

// ---- Calls ------------------------------------------------------------------------------------------------

function takeRequest(state: GatewayState, client: Address, request: Request, out: GatewayEffects): void {
  const { calls, nodes, config, pending } = state;
  const { waitForNode, gatewayFifo, callTimeoutNanos } = config.settings;
  const call = callIdOf(0, ++state.lastCall);
  const { target: method, async = false, bornNanos } = request;
  out.observe?.({ kind: "externalReceived", call, method, async } satisfies Observation);
  const incarnation = incarnationOf(state, client, bornNanos, out);
  if (config.mutation === Mutation.sharedContext) shareContext(state, client, request);
  const open: OpenCall = {
    number: call,
    client,
    incarnation,
    request,
    receivedNanos: out.now,
    dispatchedNanos: out.now,
    nodeIndex: WAITING,
    awaited: true,
  };
  add(calls, open.number, open);
  if (config.functionOf[method] === undefined) {
    end(state, open, 404, undefined, out);
    return;
  }
  if (nodes.listed.length === 0 && !waitForNode) {
    end(state, open, 500, undefined, out);
    return;
  }
  if (callTimeoutNanos > 0 && !state.timeoutArmed) armTimeout(state, callTimeoutNanos, out);
  const waiting = pendingCount(pending);
  if (!hasRoom(state) || (gatewayFifo && waiting > 0)) {
    out.count("gateway.queued");
    out.observe?.({ kind: "externalQueued", call, behind: waiting } satisfies Observation);
    pushPending(pending, call);
  } else if (!dispatch(state, open, out)) {
    return;
  }
  if (!async) return;
  out.observe?.({ kind: "externalAccepted", call } satisfies Observation);
  respond(open, 200, undefined, out);
  open.awaited = false;
}

/** Whether a node is available and the admission limit allows another call. */
function hasRoom({ nodes, running, config }: GatewayState): boolean {
  const nodeCount = nodes.listed.length;
  const { maxRunningPerNode, admitOneMore } = config.settings;
  let limit = maxRunningPerNode * nodeCount + (admitOneMore ? 1 : 0);
  if (config.mutation === Mutation.admissionOffByOne) limit++;
  return nodeCount > 0 && (maxRunningPerNode === 0 || running < limit);
}

/**
 * Sends a call to a node. If there is no connection to that node, ends the call with 404 and returns false.
 * Without `sendChecked`, such a call counts as running and is lost.
 */
function dispatch(state: GatewayState, open: OpenCall, out: GatewayEffects): boolean {
  const { nodes, config } = state;
  const { number: call } = open;
  const { target: method, input, inputBytes, async = false } = open.request;
  const nodeIndex = pickNode(
    nodes,
    config,
    config.functionOf[method]!,
    logBookOf(config.logBook, input),
    out,
  );
  const node = nodes.known[nodeIndex]!;
  let connection = nextConnection(node, out.thread);
  const { failureHandling, sendChecked } = config.settings;
  // In Boki's copy, every thread has its own connections to every node.
  let searches = failureHandling || !sendChecked;
  if (config.mutation === Mutation.failedSendCounts) searches = false;
  if (connection === undefined && searches) connection = anyConnection(node);
  node.inFlight++;
  if (connection === undefined) out.count("gateway.noConnection");
  if (connection === undefined && sendChecked) {
    // The released code never decrements `inFlight` for this call.
    end(state, open, 404, undefined, out);
    return false;
  }
  state.running++;
  open.nodeIndex = nodeIndex;
  open.dispatchedNanos = out.now;
  out.observe?.({
    kind: "externalDispatched",
    call,
    node: node.node,
    queueingNanos: out.now - open.receivedNanos,
  } satisfies Observation);
  if (connection === undefined) return true;
  const sent = { kind: "externalCall", call, connection, method, input, inputBytes, async } as const;
  if (config.mutation === Mutation.bufferNotCleared) resendPrevious(state, node.engine, sent, out);
  out.send(node.engine, sent, connection);
  return true;
}

/**
 * Handles an engine's reply: responds to the client, then admits one queued call, or with `drainAll` as many
 * as fit.
 */
function takeReply(
  state: GatewayState,
  { call, ok, output, processingNanos }: Extract<NightcoreMessage, { kind: "externalDone" }>,
  out: GatewayEffects,
): void {
  const open = find(state.calls, call);
  if (open === undefined) {
    out.count("gateway.lateReply");
    return;
  }
  out.observe?.({
    kind: "externalReplied",
    call,
    ok,
    overheadNanos: out.now - open.dispatchedNanos - processingNanos,
  } satisfies Observation);
  end(state, open, ok ? 200 : 500, output, out);
  if (state.config.mutation === Mutation.drainIgnoresLimit) return void admitTwo(state, out);
  if (state.config.settings.drainAll) admitAll(state, out);
  else if (hasRoom(state)) admit(state, out);
}

/**
 * Dispatches the oldest queued call, skipping calls whose client has disconnected. Returns false if none is
 * queued.
 */
function admit(state: GatewayState, out: GatewayEffects): boolean {
  const { pending, calls } = state;
  while (pendingCount(pending) > 0) {
    const call = headOf(pending);
    dropHead(pending);
    const open = find(calls, call);
    // A call that has timed out leaves its ID in the queue.
    if (open === undefined) continue;
    if (open.awaited && !isClientConnected(state, open)) {
      end(state, open, 500, undefined, out);
      continue;
    }
    dispatch(state, open, out);
    return true;
  }
  return false;
}

function admitAll(state: GatewayState, out: GatewayEffects): void {
  while (hasRoom(state) && admit(state, out));
}

/** Ends a call: removes it, updates the counts, and responds if the client is still waiting. */
function end(
  state: GatewayState,
  open: OpenCall,
  status: HttpStatus,
  output: CallOutput | undefined,
  out: GatewayEffects,
): void {
  remove(state.calls, open.number);
  if (open.nodeIndex !== WAITING) {
    state.running--;
    state.nodes.known[open.nodeIndex]!.inFlight--;
  }
  const told = open.awaited && isClientConnected(state, open);
  out.observe?.({ kind: "externalEnded", call: open.number, status, told } satisfies Observation);
  if (told) respond(open, status, output, out);
  else if (open.awaited) out.count("gateway.clientGone");
  else {
    // Without a reply from the engine, the call may have run or still be running.
    const failure = output === undefined ? "lost" : "failed";
    out.count(asyncCounter(status === 200 ? "succeeded" : failure, calleeOf(state, open)));
  }
}

function calleeOf({ config }: GatewayState, { request }: OpenCall): string {
  const fn = config.functionOf[request.target]!;
  return config.functionNames?.[fn] ?? String(fn);
}

/** Returns the callee of each asynchronous call that has been acknowledged and has not ended. */
export const asyncCallsInGateway = (state: GatewayState): string[] =>
  oldestFirst(state.calls)
    .filter(({ awaited }) => !awaited)
    .map((open) => calleeOf(state, open));

function respond(
  { client, request }: OpenCall,
  status: HttpStatus,
  output: CallOutput | undefined,
  out: GatewayEffects,
): void {
  const { exchange, connection, input } = request;
  const outputBytes = status === 200 && output !== undefined ? output.bytes : 0;
  const of = output === undefined ? input.request : output.request;
  const common = { kind: "httpResponse", exchange, connection, status, outputBytes, output: of } as const;
  const value = output?.value;
  out.send(client, value === undefined ? common : { ...common, value }, connection);
}

// ---- Timeouts ---------------------------------------------------------------------------------------------

/** One timer is enough, because all calls have the same timeout and expire in arrival order. */
function armTimeout(state: GatewayState, afterNanos: Nanos, out: GatewayEffects): void {
  state.timeoutArmed = true;
  out.setTimer(CALL_TIMEOUT, afterNanos);
}

function expireCalls(state: GatewayState, out: GatewayEffects): void {
  const { callTimeoutNanos } = state.config.settings;
  for (const open of oldestFirst(state.calls)) {
    const leftNanos = open.receivedNanos + callTimeoutNanos - out.now;
    if (leftNanos > 0) {
      armTimeout(state, leftNanos, out);
      break;
    }
    out.count("gateway.timeout");
    end(state, open, 504, undefined, out);
  }
  admitAll(state, out);
}

// ---- Node and client membership ---------------------------------------------------------------------------

function takeHello(
  state: GatewayState,
  engine: Address,
  { node, connection, attempt }: Extract<NightcoreMessage, { kind: "engineHello" }>,
  out: GatewayEffects,
): void {
  const { nodes, config } = state;
  const { settings } = config;
  const before = nodeIndexOf(nodes, engine);
  // The network has duplicated this handshake.
  if (nodes.known[before]?.handshakes.get(connection) === attempt) return;
  if (before >= 0 && hasConnection(nodes.known[before]!, connection)) {
    // The engine has restarted before the gateway noticed its crash, so the recorded connections are stale.
    loseNode(state, before, out);
    nodes.known[before]!.staleCloses++;
  }
  const listedBefore = nodes.listed.length;
  const nodeIndex = connectNode(nodes, settings, engine, node, connection);
  nodes.known[nodeIndex]!.handshakes.set(connection, attempt);
  if (isFirst(nodes.known[nodeIndex]!.connections)) out.watch(engine);
  if (nodes.listed.length > listedBefore) noteListed(state, node, out);
}

function noteListed(state: GatewayState, node: number, out: GatewayEffects): void {
  out.observe?.({ kind: "nodeListed", node } satisfies Observation);
  if (state.config.settings.waitForNode) admitAll(state, out);
}

/**
 * Applies ZooKeeper's list of online engines. An engine that is no longer listed is removed even if it is
 * still connected.
 */
export function followMembership(
  state: GatewayState,
  engines: ReadonlySet<Address>,
  out: GatewayEffects,
): void {
  const { nodes } = state;
  const { online, known, listed } = nodes;
  if (online === undefined) return;
  const gone: number[] = [];
  for (const engine of [...online]) {
    if (engines.has(engine)) continue;
    online.delete(engine);
    const nodeIndex = nodeIndexOf(nodes, engine);
    if (listed.includes(nodeIndex)) gone.push(nodeIndex);
  }
  removeNodes(state, gone, out);
  for (const engine of engines) {
    online.add(engine);
    const nodeIndex = nodeIndexOf(nodes, engine);
    if (nodeIndex < 0 || listed.includes(nodeIndex) || !isConnected(known[nodeIndex]!)) continue;
    list(nodes, nodeIndex);
    noteListed(state, known[nodeIndex]!.node, out);
  }
  observeSettled(state, out);
}

function isFirst(connections: readonly (readonly number[])[]): boolean {
  let count = 0;
  for (const { length } of connections) count += length;
  return count === 1;
}

/** Handles a disconnection. All connections to a peer break together. */
function takeClosed(state: GatewayState, peer: Address, out: GatewayEffects): void {
  const nodeIndex = nodeIndexOf(state.nodes, peer);
  const node = state.nodes.known[nodeIndex];
  if (node === undefined) loseClient(state, peer);
  else if (node.staleCloses > 0) node.staleCloses--;
  else loseNode(state, nodeIndex, out);
}

function loseNode(state: GatewayState, nodeIndex: number, out: GatewayEffects): void {
  const { nodes, config } = state;
  disconnectNode(nodes.known[nodeIndex]!);
  out.count("gateway.nodeLost");
  const { nodesLeave, membership, failureHandling } = config.settings;
  // With ZooKeeper membership, the released code waits for ZooKeeper. The design acts on whichever signal
  // comes first.
  if (nodesLeave && (membership === "connections" || failureHandling)) removeNodes(state, [nodeIndex], out);
}

function unlistNode({ nodes, config }: GatewayState, nodeIndex: number): void {
  if (config.mutation === Mutation.deadNodeListed) return;
  unlist(nodes, nodeIndex);
}

function removeNodes(state: GatewayState, gone: readonly number[], out: GatewayEffects): void {
  const { nodes, calls, config } = state;
  // All of them leave before any call is admitted, so that none of them gets it or counts toward the limit.
  for (const nodeIndex of gone.filter((each) => nodes.listed.includes(each))) {
    unlistNode(state, nodeIndex);
    out.observe?.({ kind: "nodeUnlisted", node: nodes.known[nodeIndex]!.node } satisfies Observation);
  }
  // The gateway released with Boki removes the node but keeps counting its calls as running.
  if (!config.settings.failureHandling || gone.length === 0) return;
  for (const open of oldestFirst(calls)) {
    if (gone.includes(open.nodeIndex)) end(state, open, 500, undefined, out);
  }
  admitAll(state, out);
}

/**
 * Returns the incarnation of the connections that a request arrived on. A client's first request starts one,
 * and so does a later boot time. Another I/O thread may still deliver the old connections' `closed`
 * notification or last request afterwards.
 */
function incarnationOf(
  state: GatewayState,
  client: Address,
  bornNanos: Nanos | undefined,
  out: GatewayEffects,
): number {
  const known = state.clients.get(client);
  if (known !== undefined && known.bornNanos === bornNanos) return known.incarnation;
  const incarnation = ++state.incarnations;
  const isStale = known?.bornNanos !== undefined && bornNanos !== undefined && bornNanos < known.bornNanos;
  if (isStale) return incarnation;
  const staleCloses = known === undefined ? 0 : known.staleCloses + 1;
  state.clients.set(client, { incarnation, bornNanos, staleCloses });
  out.watch(client);
  return incarnation;
}

function loseClient({ clients }: GatewayState, client: Address): void {
  const known = clients.get(client);
  if (known !== undefined && known.staleCloses > 0) known.staleCloses--;
  else clients.delete(client);
}

function isClientConnected({ clients }: GatewayState, { client, incarnation }: OpenCall): boolean {
  return clients.get(client)?.incarnation === incarnation;
}

function observeSettled({ config, nodes, calls, running }: GatewayState, out: GatewayEffects): void {
  out.observe?.({
    kind: "gatewaySettled",
    running,
    waiting: calls.count - running,
    limit:
      config.settings.maxRunningPerNode === 0
        ? Infinity
        : config.settings.maxRunningPerNode * nodes.listed.length,
    inFlight: nodes.known.map((node) => node.inFlight),
  } satisfies Observation);
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

/**
 * Sends the previous message again if it used the same connection, as a send buffer that is not cleared
 * would.
 */
function resendPrevious(
  state: GatewayState,
  engine: Address,
  sent: NonNullable<GatewayState["lastSent"]>,
  out: GatewayEffects,
): void {
  const previous = state.lastSent;
  if (previous?.connection === sent.connection) out.send(engine, previous, sent.connection);
  state.lastSent = sent;
}

/** Admits waiting calls without checking the limit first. */
function admitTwo(state: GatewayState, out: GatewayEffects): void {
  admit(state, out);
  if (state.config.settings.drainAll) admitAll(state, out);
  else admit(state, out);
}

/** Makes a request take over the context of the same client's requests that are in flight. */
function shareContext({ calls }: GatewayState, client: Address, request: Request): void {
  for (const open of oldestFirst(calls)) {
    if (open.client === client && open.awaited)
      open.request = { ...open.request, exchange: request.exchange };
  }
}
