/** Finds the busiest station in any periods of a run. */

import { sum } from "../../sim/metrics/sum.ts";
import type { Nanos } from "../../sim/units.ts";
import { type Interval, lengthOf } from "../faults/timeline.ts";
import type { WindowMeasurements } from "../result/windows.ts";

/** A station's utilisation in successive intervals. The first and the last value also hold before and after them. */
export interface Utilisation {
  readonly station: string;
  readonly fromNanos: Nanos;
  readonly intervalNanos: Nanos;
  readonly shares: readonly number[];
}

export function busiestIn(
  stations: readonly Utilisation[],
  periods: readonly Interval[],
): WindowMeasurements["busiest"] {
  const totalNanos = sum(periods.map(lengthOf));
  let busiest: WindowMeasurements["busiest"];
  for (const each of stations) {
    const utilisation = Math.min(1, sum(periods.map((period) => busyNanosIn(each, period))) / totalNanos);
    if (utilisation > (busiest?.utilisation ?? 0)) busiest = { station: each.station, utilisation };
  }
  return busiest;
}

function busyNanosIn({ fromNanos, intervalNanos, shares }: Utilisation, period: Interval): Nanos {
  const from = (period.fromNanos - fromNanos) / intervalNanos;
  const until = (period.untilNanos - fromNanos) / intervalNanos;
  let busy = 0;
  for (let i = Math.floor(from); i < until; i++) {
    const share = shares[Math.max(0, Math.min(shares.length - 1, i))]!;
    busy += share * (Math.min(until, i + 1) - Math.max(from, i));
  }
  return busy * intervalNanos;
}
