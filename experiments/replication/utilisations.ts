/** Collects the utilisation over time of a replication's threads, cores, disks and network interfaces. */

import type { Utilisation } from "../windows/utilisation.ts";
import type { ReplicationResult } from "./replication-result.ts";
import type { StationRow } from "./station-rows.ts";
import type { BackgroundSeries } from "./watch-background.ts";

/** Omits idle stations. A device without samples in `background` has its mean utilisation at all times. @internal */
export function utilisationsOf(
  rows: readonly StationRow[],
  { stations, intervalNanos }: Pick<ReplicationResult["series"], "stations" | "intervalNanos">,
  background?: BackgroundSeries,
): Utilisation[] {
  const threads = new Map(stations.map(({ station, utilisation }) => [station, utilisation]));
  const devices = new Map(background?.servers.map(({ name, demandNanos }) => [name, demandNanos]));
  return rows
    .filter(({ utilisation }) => utilisation > 0)
    .map(({ station, utilisation }): Utilisation => {
      const [shares = [], demandNanos = []] = [threads.get(station), devices.get(station)];
      if (shares.length > 0) return { station, fromNanos: 0, intervalNanos, shares };
      if (demandNanos.length > 1) return deviceUtilisation(station, demandNanos, background!);
      return { station, fromNanos: 0, intervalNanos, shares: [utilisation] };
    });
}

/** The samples count work when it arrives. Work that does not fit into its interval occupies the following ones. */
function deviceUtilisation(
  station: string,
  demandNanos: readonly number[],
  { fromNanos, intervalNanos }: BackgroundSeries,
): Utilisation {
  let doneNanos = demandNanos[0]!;
  const shares = demandNanos.slice(1).map((arrivedNanos) => {
    const busyNanos = Math.max(0, Math.min(intervalNanos, arrivedNanos - doneNanos));
    doneNanos = Math.min(arrivedNanos, doneNanos + busyNanos);
    return busyNanos / intervalNanos;
  });
  return { station, fromNanos, intervalNanos, shares };
}
