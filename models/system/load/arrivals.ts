/** Arrival patterns: when clients start their operations. arrival-scheduler.ts turns them into timers. */

import type { Distribution } from "../../../sim/random/distribution.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Replay } from "../replay/replay.ts";
import type { Rate } from "./rate.ts";

/** Each client runs an operation, waits for `think`, and runs the next. */
export interface ClosedLoop {
  readonly kind: "closedLoop";
  readonly clients: number;
  readonly think: Distribution;
}

/** The arrival pattern of a workload. */
export type Arrival =
  | ClosedLoop
  | Replay
  /**
   * Each client starts an operation every `intervalNanos` and has one in flight at most. With `together`, the
   * clients of a host start their operations at the same time.
   */
  | {
      readonly kind: "paced";
      readonly clients: number;
      readonly intervalNanos: Nanos;
      readonly together?: boolean;
    }
  /** An open loop with exponential gaps. */
  | { readonly kind: "poisson"; readonly perSecond: number }
  /** An open loop with equal gaps. */
  | { readonly kind: "constantRate"; readonly perSecond: number }
  /** The papers' load generator, a modified wrk2 (timetable.ts). */
  | {
      readonly kind: "timetable";
      readonly perSecond: number;
      readonly connections: number;
      readonly threads: number;
    };

/**
 * An arrival pattern over a fixed number of connections, whose rate may change in steps. A request that finds
 * every connection busy waits in the client.
 */
export type ConnectionArrival =
  | { readonly kind: "poisson" | "constantRate"; readonly rate: Rate; readonly connections: number }
  /** Requests at given times, counted from the start of the load, in ascending order. */
  | { readonly kind: "moments"; readonly atNanos: readonly Nanos[]; readonly connections: number }
  | {
      readonly kind: "timetable";
      readonly rate: Rate;
      readonly connections: number;
      readonly threads: number;
    };

/** Named operations at given times, as in a fuzz case. */
export interface Script {
  readonly kind: "script";
  /** Times count from the start of the load and are in ascending order. */
  readonly operations: readonly { readonly atNanos: Nanos; readonly operation: string }[];
}
