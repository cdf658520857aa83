/** When the clients of an application send their requests. */

import type { ClosedLoop, ConnectionArrival } from "../../system/load/arrivals.ts";
import type { Replay } from "../../system/replay/replay.ts";

export type Load =
  | (ClosedLoop & {
      /** `go` models a generator that uses CPU time and receives responses in two parts (go-generator.ts). */
      readonly generator?: "ideal" | "go";
    })
  | (ConnectionArrival & {
      /** Opens another connection whenever all are busy, so that no request waits in the client. */
      readonly opensMore?: true;
    })
  | Replay;

/** The limit for loads that open connections on demand. It only bounds the memory of an overloaded run. */
const ON_DEMAND_MAX = 1_000_000;

/** Returns the most connections that a load opens. */
export function connectionCount(load: Load): number {
  return load.kind === "replay" || "opensMore" in load ? ON_DEMAND_MAX : initialConnections(load);
}

export function initialConnections(load: Load): number {
  if (load.kind === "replay") return 0;
  return load.kind === "closedLoop" ? load.clients : load.connections;
}
