/** How a system describes its messages, so that a trace can show calls as a distributed tracer would. */

import type { Address, Tagged } from "../../../sim/machine.ts";

export interface CallTarget {
  readonly kind: "method" | "store" | "queue";
  /** The name of the function, store or queue. */
  readonly service: string;
  /** The method or command. */
  readonly operation: string;
  /** The function's language, or the kind of store. */
  readonly technology: string;
}

/** A request or its reply, on one hop of a call. */
export interface CallMessage {
  /** The same for a request and its reply, and unique among the hops in progress. */
  readonly hop: string;
  /** Absent in a reply. */
  readonly request?: {
    /** The number of the client request that caused the call, or NaN if the message does not carry it. */
    readonly number: number;
    readonly target: CallTarget;
    /** Whether the sender is the caller, rather than a gateway or an engine. */
    readonly isFromCaller: boolean;
    /** Whether the receiver runs the method and replies when it has finished. */
    readonly isToCallee: boolean;
  };
}

/** Returns undefined for a message that is not part of a call. */
export type DescribeCall = (message: Tagged, from: Address, to: Address) => CallMessage | undefined;
