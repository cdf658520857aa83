/** The measurements from which a bottleneck is identified. */

import type { Nanos } from "../../sim/units.ts";
import type { PlacesSeries, ReplicationResult } from "../run/replication.ts";
import type { StationResult } from "../run/result.ts";
import type { Service } from "./demand.ts";

export interface Limits {
  /** Over all of the measured time and all replications. */
  readonly stations: readonly StationResult[];
  /** Of the first replication, the warm-up included. */
  readonly series: Pick<ReplicationResult["series"], "intervalNanos" | "stations">;
  readonly places: PlacesSeries;
  readonly warmupNanos: Nanos;
  /** Stretches in which a fault kept calls waiting: whatever they occupy meanwhile is not what limits the load. */
  readonly disturbed: readonly { readonly fromNanos: Nanos; readonly untilNanos: Nanos }[];
  /** Set where less was answered than was asked for. */
  readonly short: Service | undefined;
}
