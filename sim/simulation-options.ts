import type { Address, Observed } from "./machine.ts";
import type { Routing } from "./network/network.ts";
import type { Corrupt } from "./network/transport.ts";
import type { Mode } from "./processes/interpreter.ts";
import type { Nanos } from "./units.ts";

/** The options of a simulation. Only `seed`, `mode` and `routing` are required. */
export interface SimulationOptions {
  /** Determines every random number of the run. */
  readonly seed: number | string;
  /** `fast` for measurements, or `checked` to detect steps that break the contract. */
  readonly mode: Mode;
  /** Returns the link from one process to another. */
  readonly routing: Routing;
  /** Whether to keep every invocation and completion, with its values. Default: false. */
  readonly history?: boolean;
  /** The width of an interval of the time series. Default: 0, which disables the series. */
  readonly seriesIntervalNanos?: Nanos;
  /**
   * Makes everything before this time the first interval of the series. By default all intervals are equal.
   */
  readonly seriesFromNanos?: Nanos;
  /** Histograms and counts exclude the time before this. Default: 0. */
  readonly warmupNanos?: Nanos;
  /** Whether to keep the time and latency of every completed operation. */
  readonly completions?: boolean;
  /**
   * Returns the message that arrives when a fault corrupts one, or undefined to drop it, as a checksum would.
   * `below(n)` returns a random integer in [0, n). The function must not modify its argument. Default: drop
   * the message.
   */
  readonly corrupt?: Corrupt;
  /**
   * Executes simultaneous events in random order, from a separate stream. Default: in the order of
   * scheduling.
   */
  readonly shuffleTies?: boolean;
  /** Throws after this many events, which stops a livelock. Default: no limit. */
  readonly eventsMax?: number;
  /** Receives the machines' observations. Without an observer, `Effects.observe` costs nothing. */
  readonly observer?: (at: Address, observation: Observed, nowNanos: Nanos) => void;
}
