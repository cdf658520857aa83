/** The input of one replication, and the progress that it reports. */

import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { TraceRequest } from "../../scenarios/tracing/trace.ts";
import type { Nanos } from "../../sim/units.ts";
import type { LatencyBound } from "./early-stop.ts";
import type { TwinRun } from "./twin-run.ts";

/** @internal */
export interface ReplicationSpec {
  readonly scenario: AnyScenario;
  readonly seed: number;
  readonly replication: number;
  readonly mode: "fast" | "checked";
  /** Whether to record the history of client operations and their results. */
  readonly history?: boolean;
  /** Whether to record the clients' calls of functions, if the system hosts applications. */
  readonly callHistory?: boolean;
  /** The causal trace to record. Only `runTraced` reads this field. */
  readonly trace?: TraceRequest | undefined;
  /** Whether to record the requests and operations of function code. Needs fast mode. */
  readonly recordsOperations?: boolean;
  /** Whether to continue after the end, to find the operations that dropped messages left waiting. */
  readonly findsBlocked?: boolean;
  /** The approximate number of intervals in the time series. The default suits charts. */
  readonly points?: number;
  /** Ends the run early once it is certain to miss one of these bounds. */
  readonly stopAtMiss?: readonly LatencyBound[];
  /**
   * Present if runs share their twins. `known` is the one for this scenario and seed. With `isNeeded`, other runs wait
   * for the twin, so this run simulates it in any case.
   */
  readonly sharedTwin?: { readonly known: TwinRun | undefined; readonly isNeeded?: true };
}

export interface ReplicationProgress {
  readonly simulatedNanos: Nanos;
  readonly events: number;
}
