/** The messages between a store and its clients. */

import type { Closed } from "../../sim/machine.ts";
import { type Bytes, MILLISECOND, type Nanos } from "../../sim/units.ts";

/** The default delay before a broken connection is reopened. */
export const RECONNECT_NANOS: Nanos = 100 * MILLISECOND;

export type StoreMessage =
  | {
      readonly kind: "storeRequest";
      readonly exchange: number;
      /** The connection in the client's pool. Requests on one connection keep their order. */
      readonly connection: number;
      readonly command: string;
      readonly units: number;
      readonly requestBytes: Bytes;
      readonly replyBytes: Bytes;
      /** The client request under which the store counts this arrival; absent if it is not counted. */
      readonly request?: number;
      readonly arrivalOf?: number;
      /** The command's arguments, for a store that holds data. Their type depends on the kind of store. */
      readonly question?: unknown;
      /** For a measured store: replaces the store's latency. */
      readonly latencyNanos?: Nanos;
      /** When the sender times out and closes the connection (`LinkRule.heldUntilNanos`). */
      readonly expiresNanos?: Nanos;
    }
  | {
      readonly kind: "storeReply";
      readonly exchange: number;
      readonly connection: number;
      readonly replyBytes: Bytes;
      /** Whether this request was the last of the `arrivalOf` counted arrivals. */
      readonly last: boolean;
      /** The command's result, if any. */
      readonly value?: unknown;
    }
  | Closed;
