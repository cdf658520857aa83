/** Decides whether a run is more heavily loaded than the points that bokisim is known to predict well. */

import type { StationResult } from "../result/result.ts";

/**
 * The highest bottleneck utilisation among the accurate validation points, rounded up to a whole percent
 * (docs/results/validation.md, "The rough-estimate warning"). A test compares it with the table on that page.
 */
export const VALIDATED_UTILISATION_MAX = 0.75;

/** Returns the mean utilisation of the busiest station, from 0 to 1. */
export const bottleneckUtilisation = (stations: readonly StationResult[]): number =>
  stations.reduce((highest, { utilisation }) => Math.max(highest, utilisation.mean), 0);

export const exceedsValidatedLoad = (stations: readonly StationResult[]): boolean =>
  bottleneckUtilisation(stations) > VALIDATED_UTILISATION_MAX;
