/** The measurements from which a bottleneck is identified. */

import type { ThrottlingLimit } from "../../models/system/system.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Service } from "../inputs/demand.ts";
import type { OccupancySeries, ReplicationResult } from "../replication/replication-result.ts";
import type { BacklogResult, CallResult, InstancesResult, StationResult } from "../result/result.ts";
import type { Window } from "../windows/combine.ts";

export interface BottleneckEvidence {
  /** See `System.rejectingLimit`. */
  readonly rejectingLimit?: string | undefined;
  /** See `System.throttlingLimit`. It covers the measured time of the first replication. */
  readonly throttlingLimit?: ThrottlingLimit | undefined;
  /** The time for which the average client waited for its own load generator, of the first replication's measured time. */
  readonly generatorWait?: { readonly nanos: Nanos; readonly ofNanos: Nanos };
  /** Aggregated over the measured time and all replications. */
  readonly calls?: readonly CallResult[];
  readonly stations: readonly StationResult[];
  /** The stations that requests may wait for. By default, all of them. */
  readonly awaited?: readonly StationResult[];
  readonly windows?: readonly Window[];
  /** Time series of the first replication, including the warm-up. */
  readonly series: Pick<ReplicationResult["series"], "intervalNanos" | "stations">;
  readonly occupancy: OccupancySeries;
  readonly warmupNanos: Nanos;
  /** Periods in which a fault kept calls waiting. A pool that fills up during one is not a bottleneck. */
  readonly disturbed: readonly { readonly fromNanos: Nanos; readonly untilNanos: Nanos }[];
  readonly instances?: InstancesResult | undefined;
  /** Set if the load is recorded, so that a mean over the run says little about its peaks. */
  readonly isRecorded?: boolean;
  /** Set if no operation succeeded. Closed-loop clients then stop sending, so `short` does not show it. */
  readonly isStalled?: boolean;
  /** Set if work piled up. */
  readonly backlog?: BacklogResult | undefined;
  /** Set if fewer requests were served than offered. */
  readonly short: Service | undefined;
}
