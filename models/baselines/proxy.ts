/**
 * An HTTP reverse proxy. It models the OpenFaaS gateway and watchdogs, and Lambda's gateway
 * (docs/models/baselines.md).
 *
 * Each method has one or more upstreams, which are used round-robin. Calls are forwarded over pooled
 * connections, one call in flight on each. `delay` adds latency for the parts of a service whose internals
 * are unknown.
 *
 * Safety: a call stays in `open` until its response arrives or its connection breaks, so it gets exactly one
 * response. If the connection breaks, the proxy responds with 500, because it cannot know how far the call
 * got.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { type Bytes, MICROSECOND, type Nanos } from "../../sim/units.ts";
import {
  breakConnections,
  type Connections,
  NO_CONNECTION,
  occupy,
  openConnections,
  release,
  reopen,
} from "../applications/connections.ts";
import { type ApplicationMessage, type HttpStatus, RECONNECT_NANOS } from "../applications/messages.ts";

export interface ProxyConfig {
  readonly upstreams: readonly { readonly address: Address; readonly connections: number }[];
  /** For each method, the indices of the upstreams that serve it. */
  readonly routes: readonly (readonly number[])[];
  /** The delay between receiving and forwarding a call, if any. */
  readonly delay: Distribution | undefined;
}

type Request = Extract<ApplicationMessage, { kind: "httpRequest" }>;

interface OpenCall {
  readonly client: Address;
  readonly request: Request;
  readonly upstream: number;
  /** `NO_CONNECTION` while the call waits for its delay or for a connection. */
  connection: number;
  passedOn: boolean;
}

export interface ProxyState {
  readonly config: ProxyConfig;
  readonly peers: Connections[];
  /** Keyed by the exchange number used with the upstream. */
  readonly open: Map<number, OpenCall>;
  /** The round-robin position of each method; 0 if absent. */
  readonly turns: Map<number, number>;
  nextExchange: number;
}

/** A timer below `DELAYS` reconnects to that upstream. Timer `DELAYS + n` ends the delay of exchange n. */
type ProxyTimer = number;
type ProxyEffects = Effects<ApplicationMessage, ProxyTimer>;

const DELAYS = 65_536;

export const proxy: Machine<ProxyConfig, ProxyState, ApplicationMessage, ProxyTimer> = {
  start(config, out) {
    for (const { address } of config.upstreams) out.watch(address);
    return {
      config,
      peers: config.upstreams.map(({ address, connections }) => openConnections(address, connections)),
      open: new Map(),
      turns: new Map(),
      // Numbering from the boot time keeps responses to an earlier incarnation from matching.
      nextExchange: Math.max(0, Math.floor(out.now / MICROSECOND)),
    };
  },

  receive(state, from, message, out) {
    switch (message.kind) {
      case "httpRequest":
        takeRequest(state, from, message, out);
        return;
      case "httpResponse":
        takeResponse(state, message, out);
        return;
      case "closed":
        takeClosed(state, from, out);
        return;
      default:
        throw new Error(`a proxy cannot handle a ${message.kind} message`);
    }
  },

  timeout(state, timer, out) {
    if (timer >= DELAYS) {
      if (state.open.has(timer - DELAYS)) forward(state, timer - DELAYS, out);
      return;
    }
    const peer = state.peers[timer]!;
    out.watch(peer.peer);
    reopen(peer, (connection) => releaseConnection(state, peer, connection, out));
  },
};

function takeRequest(state: ProxyState, client: Address, request: Request, out: ProxyEffects): void {
  const { config, turns } = state;
  const { target } = request;
  const route = config.routes[target];
  if (route === undefined || route.length === 0) {
    respond(client, request, 404, 0, request.input.request, out);
    return;
  }
  const turn = turns.get(target) ?? 0;
  const upstream = route[turn % route.length]!;
  turns.set(target, turn + 1);
  const exchange = state.nextExchange++;
  state.open.set(exchange, { client, request, upstream, connection: NO_CONNECTION, passedOn: false });
  if (config.delay === undefined) forward(state, exchange, out);
  else out.setTimer(DELAYS + exchange, Math.max(0, Math.round(out.sample(config.delay))));
}

function forward(state: ProxyState, exchange: number, out: ProxyEffects): void {
  const call = state.open.get(exchange)!;
  const peer = state.peers[call.upstream]!;
  call.passedOn = true;
  const connection = occupy(peer, exchange);
  if (connection === NO_CONNECTION) out.count("proxy.connectionAwaited");
  else sendUpstream(state, exchange, call, connection, out);
}

function sendUpstream(
  state: ProxyState,
  exchange: number,
  call: OpenCall,
  connection: number,
  out: ProxyEffects,
): void {
  call.connection = connection;
  out.send(state.peers[call.upstream]!.peer, { ...call.request, exchange, connection }, connection);
}

/** Releases a connection, and forwards the oldest queued call over it. */
function releaseConnection(
  state: ProxyState,
  peer: Connections,
  connection: number,
  out: ProxyEffects,
): void {
  const exchange = release(peer, connection, (waiting) => state.open.has(waiting));
  if (exchange !== undefined) sendUpstream(state, exchange, state.open.get(exchange)!, connection, out);
}

function takeResponse(
  state: ProxyState,
  { exchange, status, outputBytes, output }: Extract<ApplicationMessage, { kind: "httpResponse" }>,
  out: ProxyEffects,
): void {
  const call = state.open.get(exchange);
  if (call === undefined) {
    out.count("proxy.lateAnswer");
    return;
  }
  state.open.delete(exchange);
  releaseConnection(state, state.peers[call.upstream]!, call.connection, out);
  respond(call.client, call.request, status, outputBytes, output, out);
}

function respond(
  client: Address,
  { exchange, connection }: Request,
  status: HttpStatus,
  outputBytes: Bytes,
  output: number,
  out: ProxyEffects,
): void {
  out.send(client, { kind: "httpResponse", exchange, connection, status, outputBytes, output }, connection);
}

/** Fails the calls in flight to an upstream. Queued calls keep waiting until the connections are reopened. */
function takeClosed(state: ProxyState, from: Address, out: ProxyEffects): void {
  const upstream = state.peers.findIndex(({ peer }) => peer === from);
  const wait: Nanos = RECONNECT_NANOS;
  breakConnections(state.peers[upstream]!);
  out.setTimer(upstream, wait);
  for (const [exchange, call] of [...state.open]) {
    if (call.upstream !== upstream || call.connection === NO_CONNECTION) continue;
    state.open.delete(exchange);
    out.count("proxy.callLost");
    respond(call.client, call.request, 500, 0, call.request.input.request, out);
  }
}
