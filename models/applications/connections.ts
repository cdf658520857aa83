/**
 * A pool of persistent connections to one peer, such as a web server has to its upstream or a client library
 * to its store. Each connection carries one request at a time. Requests that find no free connection wait in
 * FIFO order.
 *
 * All connections to a peer break together. The pool's owner then fails the requests in flight and reopens
 * the pool after a pause. Queued requests keep waiting.
 */

import type { Address } from "../../sim/machine.ts";
import { emptyFifo, type Fifo, fifoLength, push, take } from "../../sim/structures/fifo.ts";

export interface Connections {
  readonly peer: Address;
  readonly count: number;
  open: boolean;
  /**
   * Connections that have been used and are free again. Reused in LIFO order, to keep as few as possible in
   * use.
   */
  readonly free: number[];
  /** Connections from `unused` up to `end` have never been used. One is taken only if `free` is empty. */
  unused: number;
  end: number;
  /** The exchanges that wait for a connection. Some of them may have ended in the meantime. */
  readonly waiting: Fifo<number>;
}

/** Stands for a connection number while an exchange has no connection. */
export const NO_CONNECTION = -1;

export function openConnections(peer: Address, count: number): Connections {
  return { peer, count, open: true, free: [], unused: 0, end: count, waiting: emptyFifo<number>() };
}

/**
 * Acquires a connection for an exchange. If none is free, queues the exchange and returns `NO_CONNECTION`.
 */
export function occupy(connections: Connections, exchange: number): number {
  if (connections.open) {
    const connection = connections.free.pop();
    if (connection !== undefined) return connection;
    if (connections.unused < connections.end) return connections.unused++;
  }
  push(connections.waiting, exchange);
  return NO_CONNECTION;
}

/**
 * Releases a connection. Returns the oldest queued exchange for which `isWaiting` is true, which now owns the
 * connection, or undefined if there is none.
 */
export function release(
  { free, waiting }: Connections,
  connection: number,
  isWaiting: (exchange: number) => boolean,
): number | undefined {
  for (let next = take(waiting); next !== undefined; next = take(waiting)) {
    if (isWaiting(next)) return next;
  }
  free.push(connection);
  return undefined;
}

export function breakConnections(connections: Connections): void {
  connections.open = false;
  connections.free.length = 0;
  connections.unused = connections.end;
}

/**
 * Reopens the pool. Calls `handOn` with one connection after another while exchanges are queued; `handOn`
 * must call `release`.
 */
export function reopen(connections: Connections, handOn: (connection: number) => void): void {
  connections.open = true;
  connections.unused = 0;
  connections.end = connections.count;
  while (fifoLength(connections.waiting) > 0 && connections.end > 0) handOn(--connections.end);
  // The last connection came back unused if the exchanges that were still queued had already ended.
  connections.end += connections.free.splice(0).length;
}
