/**
 * Describes what limits a system's capacity: the conditions that fail just above it, the saturated station,
 * and the setting that removes the bottleneck.
 */

import { saturatedStation } from "../bottlenecks/bottleneck.ts";
import type { StationResult, VariantResult } from "../result/result.ts";

/** A condition that was not met. */
export interface BrokenCondition {
  /**
   * The condition as given, or a built-in condition. `answered` means that too few calls completed within the
   * run, `failed` that too many operations failed, `backlog` that background work kept piling up, and
   * `recovered` that an outage lasted to the end of the run.
   */
  readonly expression: string;
  /** The operation, or null if the condition covers all operations. */
  readonly operation: string | null;
  /**
   * The measured value in the metric's unit: nanoseconds, a rate per second or a count. It is a fraction for
   * `answered` and `failed`, and the growth per second for `backlog`. Null if there was nothing to measure.
   */
  readonly value: number | null;
  /** For `backlog`, the resource that the work waits for, such as `workers of Mail`. */
  readonly place?: string;
  /** For `backlog`, the unit of its growth. Absent for calls, messages and records. */
  readonly unit?: "bytes";
}

/** The busiest stations at one load. */
export interface BusyStations {
  /** The saturated station, or null if there is none. */
  readonly full: BusyStation | null;
  /**
   * The busiest station of any other role, which shows how much headroom the rest of the system has. If no
   * station is saturated, the busiest station overall. Clients are excluded.
   */
  readonly next: BusyStation | null;
  /**
   * A description of the bottleneck. Unlike `full`, it also covers exhausted pools of workers and
   * connections.
   */
  readonly bottleneck: string;
}

export interface BusyStation extends Pick<StationResult, "station" | "role" | "kind" | "servers"> {
  readonly utilisation: number;
}

/** An attempt to remove the bottleneck: one run at `perSecond` with one setting doubled. */
export interface LiftedLimit {
  readonly path: string;
  readonly from: number;
  readonly to: number;
  readonly perSecond: number;
  readonly held: boolean;
}

/** The bottleneck that limits a variant's capacity. */
export interface CapacityLimit extends BusyStations {
  /** The lowest load that missed the SLO. */
  readonly perSecond: number;
  readonly broken: readonly BrokenCondition[];
  /** The fixes that were tried, in order. Only the last can have succeeded. */
  readonly lifted: readonly LiftedLimit[];
}

export function busyStations({ stations, bottleneck }: VariantResult): BusyStations {
  const full = saturatedStation(stations);
  const others = stations.filter(({ role }) => role !== full?.role && role !== "client");
  const next = others.reduce<StationResult | undefined>(
    (most, each) => (most === undefined || each.utilisation.mean > most.utilisation.mean ? each : most),
    undefined,
  );
  return {
    full: full === undefined ? null : busy(full),
    next: next === undefined ? null : busy(next),
    bottleneck,
  };
}

const busy = ({ station, role, kind, servers, utilisation }: StationResult): BusyStation => ({
  station,
  role,
  kind,
  servers,
  utilisation: utilisation.mean,
});

/** Returns the most common outcome of several searches, by the station that was saturated (or none). */
export function mostCommonLimit<Of extends BusyStations>(limits: readonly Of[]): Of | undefined {
  const counts = new Map<string | undefined, number>();
  const nameOf = ({ full }: BusyStations): string | undefined => full?.station;
  for (const each of limits) counts.set(nameOf(each), (counts.get(nameOf(each)) ?? 0) + 1);
  const most = Math.max(...counts.values());
  return limits.find((each) => counts.get(nameOf(each)) === most);
}
