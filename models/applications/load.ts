/** When the clients of an application send their requests. */

import type { ClosedLoop, ConnectionArrival } from "../system/arrivals.ts";
import type { Replay } from "../system/replay/replay.ts";

export type Load =
  | (ClosedLoop & {
      /** `go` models a generator that uses CPU time and receives responses in two parts (go-generator.ts). */
      readonly generator?: "ideal" | "go";
    })
  | ConnectionArrival
  | Replay;

/** A replay opens a connection whenever all are busy. The limit only bounds the memory of an overloaded run. */
const REPLAY_CONNECTIONS_MAX = 1_000_000;

/** Returns the most connections that a load opens. */
export function connectionCount(load: Load): number {
  if (load.kind === "replay") return REPLAY_CONNECTIONS_MAX;
  return load.kind === "closedLoop" ? load.clients : load.connections;
}
