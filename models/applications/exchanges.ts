/**
 * The requests that a process has sent over its connection pools (connections.ts). An exchange is a request and
 * its response. Front ends and Nightcore's workers share this code.
 *
 * Safety: an exchange stays in `outstanding` until its response arrives, it times out or its connection breaks,
 * and the first of these removes it. A task therefore gets exactly one result, and a late response is ignored.
 */

import { add, find, has, type InFlight, numbersOf, remove } from "../../sim/structures/in-flight.ts";
import type { Nanos } from "../../sim/units.ts";
import { callCounter } from "../system/run/call-counters.ts";
import type { CallPolicy } from "./application.ts";
import { expiryOf } from "./call-policy.ts";
import { type Connections, NO_CONNECTION, release } from "./connections.ts";
import type { HostTimer, StoreCommand, StoreSizes } from "./execution-host.ts";
import type { ApplicationMessage } from "./messages.ts";
import type { CodeEffects } from "./tasks.ts";

export type PooledRequest = Extract<ApplicationMessage, { kind: "httpRequest" | "storeRequest" | "publish" }>;

export interface Exchange {
  /** The process's number for the execution that waits. */
  readonly run: number;
  readonly task: number;
  /** The process's number for the connection pool. */
  readonly peer: number;
  readonly issuedNanos: Nanos;
  /** The policy's target if the exchange has a timeout, and otherwise undefined. */
  readonly timedTarget: string | undefined;
  connection: number;
  /** The message to send as soon as a connection is free. */
  unsent: PooledRequest | undefined;
}

export interface Exchanges {
  /** Keyed by exchange number. */
  readonly outstanding: InFlight<Exchange>;
  /** The execution whose code runs in this step. */
  current: number;
  /** The exchanges that have timed out and whose response may still arrive. Absent until there is one. */
  expired?: Set<number>;
}

const timeoutOf = (exchange: number): HostTimer => ({ kind: "timeout", exchange });

/** Sends a request, or keeps it if it has no connection yet. The timeout includes that wait. */
export function openExchange(
  state: Exchanges,
  task: number,
  peer: number,
  pool: Connections,
  request: PooledRequest,
  policy: CallPolicy | undefined,
  out: CodeEffects,
): void {
  const { exchange, connection } = request;
  const timeoutNanos = policy?.timeoutNanos;
  const message =
    timeoutNanos === undefined ? request : { ...request, expiresNanos: expiryOf(timeoutNanos, out) };
  const waits = connection === NO_CONNECTION;
  add(state.outstanding, exchange, {
    run: state.current,
    task,
    peer,
    issuedNanos: out.now,
    timedTarget: timeoutNanos === undefined ? undefined : policy!.target,
    connection,
    unsent: waits ? message : undefined,
  });
  if (!waits) out.send(pool.peer, message, connection);
  if (timeoutNanos !== undefined) out.setTimer(timeoutOf(exchange), timeoutNanos);
}

/** Removes and returns an exchange. Returns undefined if it has already ended. */
export function closeExchange(state: Exchanges, exchange: number, out: CodeEffects): Exchange | undefined {
  const closed = remove(state.outstanding, exchange);
  if (closed?.timedTarget !== undefined) out.cancelTimer(timeoutOf(exchange));
  return closed;
}

/** Removes and returns an exchange that has timed out, and releases its connection. */
export function expireExchange(
  state: Exchanges,
  exchange: number,
  poolOf: (peer: number) => Connections,
  out: CodeEffects,
): Exchange {
  const expired = closeExchange(state, exchange, out)!;
  const { timedTarget, connection, peer } = expired;
  if (timedTarget !== undefined) out.count(callCounter("timeouts", timedTarget));
  if (connection === NO_CONNECTION) return expired;
  if (timedTarget !== undefined) {
    state.expired ??= new Set();
    state.expired.add(exchange);
  }
  // A real client closes the connection and opens a new one. The model just reuses its number.
  releaseConnection(state, poolOf(peer), connection, out);
  return expired;
}

/** Ends the exchange for which a task of the current execution waits, if there is one. */
export function abandonExchange(
  state: Exchanges,
  task: number,
  poolOf: (peer: number) => Connections,
  out: CodeEffects,
): void {
  for (const exchange of numbersOf(state.outstanding)) {
    const each = find(state.outstanding, exchange)!;
    if (each.run === state.current && each.task === task) expireExchange(state, exchange, poolOf, out);
  }
}

/** Whether a response belongs to an exchange that has timed out. It is true only once for each. */
export const takeExpired = ({ expired }: Exchanges, exchange: number): boolean =>
  expired?.delete(exchange) === true;

/** Removes and returns the exchanges in flight to a peer. Those without a connection keep waiting. */
export function loseExchanges(state: Exchanges, peer: number, out: CodeEffects): Exchange[] {
  return numbersOf(state.outstanding).flatMap((exchange) => {
    const each = find(state.outstanding, exchange)!;
    return each.peer === peer && each.connection !== NO_CONNECTION
      ? [closeExchange(state, exchange, out)!]
      : [];
  });
}

/** Releases a connection, and sends the oldest queued request over it. */
export function releaseConnection(
  { outstanding }: Exchanges,
  pool: Connections,
  connection: number,
  out: CodeEffects,
): void {
  const exchange = release(pool, connection, (waiting) => has(outstanding, waiting));
  if (exchange === undefined) return;
  const next = find(outstanding, exchange)!;
  const message = { ...next.unsent!, connection };
  next.connection = connection;
  next.unsent = undefined;
  out.send(pool.peer, message, connection);
}

/** Returns the message of a store request that belongs to the client request `request`. */
export function storeRequest(
  exchange: number,
  connection: number,
  request: number,
  { command, arrivalOf, question }: StoreCommand,
  { units, requestBytes, replyBytes, latencyNanos }: StoreSizes,
): PooledRequest {
  const common = {
    kind: "storeRequest",
    exchange,
    connection,
    command,
    units,
    requestBytes,
    replyBytes,
  } as const;
  let message: PooledRequest = common;
  if (arrivalOf !== undefined) message = { ...common, request, arrivalOf };
  else if (question !== undefined) message = { ...common, question };
  return latencyNanos === undefined ? message : { ...message, latencyNanos };
}
