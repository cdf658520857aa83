import type { Address, Observed } from "./machine.ts";
import type { Routing } from "./network/network.ts";
import type { Corrupt } from "./network/transport.ts";
import type { Mode } from "./processes/interpreter.ts";
import type { Nanos } from "./units.ts";

/** How a simulation is built; seed, mode and routing are all that it needs. */
export interface SimulationOptions {
  readonly seed: number | string;
  readonly mode: Mode;
  readonly routing: Routing;
  readonly history?: boolean;
  readonly seriesIntervalNanos?: Nanos;
  /** All that comes before is one interval of the series, the first; default: there is no such interval. */
  readonly seriesFromNanos?: Nanos;
  readonly warmupNanos?: Nanos;
  /** Keep the moment and the latency of every completed operation. */
  readonly completions?: boolean;
  /**
   * What a receiver gets for a message that a fault alters on its way; undefined: nothing, as where a checksum finds it.
   * `below` draws an integer in [0, n). It returns a new message and leaves the one it is given alone. Default: nothing.
   */
  readonly corrupt?: Corrupt;
  /** Executes simultaneous events in an order drawn from a stream of its own; default: as they were scheduled. */
  readonly shuffleTies?: boolean;
  /** A run of more events throws: a deployment may set itself spinning. Default: no limit. */
  readonly eventsMax?: number;
  /** Receives what machines observe; undefined: nothing is observed and observing costs nothing. */
  readonly observer?: (at: Address, observation: Observed, nowNanos: Nanos) => void;
}
