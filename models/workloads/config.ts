/** What clients do, as plain data: who calls when, on which LogBooks and tags, with which operations and sizes. */

import type { Nanos } from "../../sim/units.ts";
import type { Arrival } from "../system/arrivals.ts";
import type { OperationName, OperationSettings, Popularity } from "./operations.ts";

export interface WorkloadConfig extends OperationSettings {
  readonly name: string;
  readonly arrival: Arrival;
  /** Weight of each operation; they need not add up to 1. */
  readonly mix: Partial<Record<OperationName, number>>;
  readonly logBooks: Popularity;
  /** Share of the calls, 0 to 1, that invoke a nested call on the same engine for their operation. */
  readonly nestedShare: number;
  /** Offset of the first action after the start of the run, and when to stop; undefined: until the end. */
  readonly startNanos: Nanos;
  readonly stopNanos?: Nanos;
}
