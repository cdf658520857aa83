/** The calls, store requests and messages that the code of a front end sends (front-end.ts). */

import type { Address } from "../../../sim/machine.ts";
import { find } from "../../../sim/structures/in-flight.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";
import type { CallPolicy } from "../application.ts";
import { callInput } from "../call-policy.ts";
import { type Connections, NO_CONNECTION, occupy, openConnections } from "../connections.ts";
import { CLIENT_WORK } from "../costs.ts";
import {
  abandonExchange,
  closeExchange,
  type Exchange,
  openExchange,
  type PooledRequest,
  releaseConnection,
  storeRequest,
} from "../exchanges.ts";
import type { ExecutionHost } from "../execution-host.ts";
import { replicaFor } from "../health-checks.ts";
import type { CodeEffects } from "../tasks.ts";
import {
  CALL_TIMEOUT,
  type FrontEndConfig,
  type FrontEndEffects,
  type FrontEndState,
  SLEEP,
} from "./state.ts";

/** An upper bound on the `once` numbers within one body. */
const ONCE_STEPS_MAX = 65_536;

export const HOST: ExecutionHost<FrontEndState> = {
  log() {
    throw new Error("web servers and queue consumers cannot use the shared log; only functions can");
  },

  operate(_state, _execution, _task, { op }) {
    throw userCodeError(
      `a function uses the log operation ${op}, but this system has no log; use the system nightcore-boki`,
    );
  },

  call(state, execution, task, method, inputBytes, async, out, value, policy) {
    const { runtime: first, target, replicas = 1 } = state.config.methods[method]!;
    const turn = state.calls.get(method) ?? 0;
    state.calls.set(method, turn + 1);
    const runtime =
      first + replicaFor(state.health, turn, replicas, (i) => state.config.runtimes[first + i]!.address);
    const exchange = state.nextExchange++;
    const connection = occupy(peerOf(state, runtime), exchange);
    const input = callInput(execution, value, async, policy?.timeoutNanos, out);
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
    sendRequest(state, task, runtime, async ? { ...common, async } : common, policy, out);
    const { callTimeoutNanos } = state.config;
    if (callTimeoutNanos === 0 || state.timeoutArmed) return;
    state.timeoutArmed = true;
    out.setTimer(CALL_TIMEOUT, callTimeoutNanos);
  },

  store(state, { request }, task, command, sizes, out) {
    const { store, policy } = command;
    const { stores, runtimes } = state.config;
    const peer = runtimes.length + store;
    const exchange = state.nextExchange++;
    const connection = occupy(peerOf(state, peer), exchange);
    const { kind, measured } = stores[store]!;
    if (measured === undefined) out.work(CLIENT_WORK[kind], sizes.units);
    sendRequest(state, task, peer, storeRequest(exchange, connection, request, command, sizes), policy, out);
  },

  publish(state, { request, variables }, task, queue, bytes, out) {
    const { runtimes, stores } = state.config;
    const peer = runtimes.length + stores.length + queue;
    const exchange = state.nextExchange++;
    const connection = occupy(peerOf(state, peer), exchange);
    out.work(CLIENT_WORK.rabbitmq, 1);
    const input = { request, variables };
    sendRequest(state, task, peer, { kind: "publish", exchange, connection, input, bytes }, undefined, out);
  },

  sleep(state, _execution, task, nanos, out) {
    (out as FrontEndEffects).setTimer(`${SLEEP}${state.current} ${task}`, nanos);
  },

  abandon(state, task, out) {
    (out as FrontEndEffects).cancelTimer(`${SLEEP}${state.current} ${task}`);
    abandonExchange(state, task, (peer) => peerOf(state, peer), out);
  },

  backOff(state, task, nanos, out) {
    (out as FrontEndEffects).setTimer({ kind: "backoff", run: state.current, task }, nanos);
  },

  isFirst(state, once) {
    const place = find(state.runs, state.current)!.code * ONCE_STEPS_MAX + once;
    if (state.seen.has(place)) return false;
    state.seen.add(place);
    return true;
  },

  caller: (state) => state,
  nextRun: (state) => state.nextExchange++,
  isSequential: () => false,
  hasOneCorePerCall: ({ config }) => config.hasOneCorePerCall === true,
  place: ({ config }) => config.runtimes[0]?.address ?? 0,
};

/**
 * Returns the connection pool for a peer. Pools are created lazily, because a process uses only a few of
 * possibly thousands of servers.
 */
export function peerOf({ peers, config }: FrontEndState, peer: number): Connections {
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
  message: PooledRequest,
  policy: CallPolicy | undefined,
  out: CodeEffects,
): void {
  if (message.connection === NO_CONNECTION) out.count("frontEnd.connectionAwaited");
  openExchange(state, task, peer, peerOf(state, peer), message, policy, out);
}

/**
 * Removes and returns the request that a response belongs to, and releases its connection. Returns undefined
 * for a late response.
 */
export function takeOutstanding(
  state: FrontEndState,
  exchange: number,
  out: FrontEndEffects,
): Exchange | undefined {
  const taken = closeExchange(state, exchange, out);
  if (taken === undefined) {
    out.count("frontEnd.lateAnswer");
    return undefined;
  }
  releaseConnection(state, peerOf(state, taken.peer), taken.connection, out);
  return taken;
}

/** Returns the replicas of each method that the code may call. A program may call any method. */
export function calledReplicas({ codes, methods, runtimes }: FrontEndConfig): Address[][] {
  const steps = codes.flatMap((code) => code ?? []);
  const called = steps.some(({ op }) => op === "program")
    ? methods
    : steps.flatMap((step) => (step.op === "call" || step.op === "callAsync" ? [methods[step.method]!] : []));
  return called.map(({ runtime, replicas = 1 }) =>
    runtimes.slice(runtime, runtime + replicas).map(({ address }) => address),
  );
}
