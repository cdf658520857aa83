/** Keeps the order of a function's requests on one connection. A request that is stalled or delayed holds up the later ones. */

import type { TracedCall } from "../../../models/system/operations/trace.ts";
import type { Nanos } from "../../../sim/units.ts";
import { isFunction, isObject, storedIn } from "./shapes.ts";

/** A request's place in the queue of its connection. */
export interface Place {
  /** Call it if a fault drops the request, so that it will never arrive. */
  drop(): void;
  /** Call it if the request will be sent only after this time. */
  hold(nanos: Nanos): void;
  /** Returns the time until all earlier requests have been sent, if the request has arrived and waits for them. */
  waitNanos(): Nanos | undefined;
  /** Call it when the request has reached the fake. `deliver` runs once all earlier requests have been delivered. */
  arrive(deliver: () => void): void;
}

interface Entry {
  deliver(): void;
  hasArrived: boolean;
  /** The time at which a held request is sent. */
  sendNanos: Nanos;
}

interface Host {
  readonly scope: { post(code: () => void): void };
  /** Runs code on the fakes' loop, when a request that is sent after this time has arrived. */
  send(afterNanos: 0, arrive: () => void): unknown;
  usesV4(): boolean;
}

/** Whether a method's name suggests that its callback gets a transaction, which uses one connection. For example, `.transaction().execute`. */
export const beginsTransaction = (name: string): boolean => /transaction(?!s)|\.(tx|begin)$/i.test(name);

/**
 * Returns the value if its methods show that it is a connection. This is stricter than `isConnection`, because a wrong guess
 * would hide a race: a deployment also has `rollback`, and the proxy of an RPC client seems to have every method.
 */
export function asConnection(value: unknown): object | undefined {
  const has = (key: string): boolean => isObject(value) && isFunction(storedIn(value, key));
  const keepsOrder = has("query") ? has("release") || has("rollback") : has("commit") && has("rollback");
  return keepsOrder ? (value as object) : undefined;
}

/** The connections of the option `singleConnection`, which applies to a replay of any version. */
const declared = new WeakSet<object>();

export const isDeclared = (connection: object | undefined): boolean => declared.has(connection!);

export function declaredConnection(): object {
  const connection = {};
  declared.add(connection);
  return connection;
}

export class Connections {
  private readonly host: Host;
  private readonly clock: { readonly nowNanos: Nanos };
  /** For each caller and connection, the requests that the fake has not got yet. */
  private readonly queues = new WeakMap<TracedCall, Map<object, Set<Entry>>>();

  constructor(host: Host, clock: Connections["clock"]) {
    this.clock = clock;
    this.host = host;
  }

  /** Adds a request that a caller has just made. `deliverUnsent` runs if the caller ends while a fault holds that request. */
  enqueue(caller: TracedCall, connection: object, deliverUnsent: () => void): Place {
    const queue = this.queueOf(caller, connection);
    const entry: Entry = { deliver: deliverUnsent, hasArrived: false, sendNanos: 0 };
    queue.add(entry);
    return {
      // Faults drop requests in the order of their calls, so no later request has arrived yet.
      drop: () => void queue.delete(entry),
      hold: (nanos) => void (entry.sendNanos = this.clock.nowNanos + nanos),
      waitNanos: () => {
        if (!entry.hasArrived || !queue.has(entry)) return undefined;
        let sendNanos = this.clock.nowNanos;
        for (const each of queue)
          if (each === entry) break;
          else sendNanos = Math.max(sendNanos, each.sendNanos);
        return sendNanos - this.clock.nowNanos;
      },
      arrive: (deliver) => {
        // The end of the caller may have delivered it while it was on its way.
        if (!queue.has(entry)) return;
        const [first] = queue;
        if (first === entry || isDeclared(connection) || this.host.usesV4()) {
          Object.assign(entry, { deliver, hasArrived: true });
          this.advance(caller, queue);
        } else {
          queue.delete(entry);
          deliver();
        }
      },
    };
  }

  private queueOf(caller: TracedCall, connection: object): Set<Entry> {
    const queues = this.queues.get(caller) ?? new Map<object, Set<Entry>>();
    if (queues.size === 0) {
      this.queues.set(caller, queues);
      caller.endListeners.add(() => {
        for (const queue of queues.values())
          if (hasWaiting(queue)) this.host.send(0, () => this.advance(caller, queue));
      });
    }
    if (!queues.has(connection)) queues.set(connection, new Set());
    return queues.get(connection)!;
  }

  /** Delivers the requests at the head of a queue. A caller that has ended sends nothing more, so no request waits for it. */
  private advance(caller: TracedCall, queue: Set<Entry>): void {
    const [first] = queue;
    if (first === undefined || !(first.hasArrived || (caller.status !== "running" && hasWaiting(queue))))
      return;
    queue.delete(first);
    first.deliver();
    // Each request gets its own turn, as it does when it arrives in order.
    if (queue.size > 0) this.host.scope.post(() => this.advance(caller, queue));
  }
}

const hasWaiting = (queue: ReadonlySet<Entry>): boolean => [...queue].some(({ hasArrived }) => hasArrived);
