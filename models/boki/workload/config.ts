/** A workload of Boki's log, as plain data: its arrival pattern, LogBooks, tags, operations and sizes. */

import type { Nanos } from "../../../sim/units.ts";
import type { Arrival } from "../../system/load/arrivals.ts";
import type { OperationName, OperationSettings, Popularity } from "./operations.ts";

export interface WorkloadConfig extends OperationSettings {
  readonly name: string;
  readonly arrival: Arrival;
  /** The weight of each operation. The weights need not add up to 1. */
  readonly mix: Partial<Record<OperationName, number>>;
  readonly logBooks: Popularity;
  /** The fraction of calls that perform their operation in a nested call on the same engine. */
  readonly nestedShare: number;
  /**
   * When the workload starts and stops, counted from the start of the run. Without `stopNanos` it runs until
   * the end.
   */
  readonly startNanos: Nanos;
  readonly stopNanos?: Nanos;
}
