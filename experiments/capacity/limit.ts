/** Why a system carries no more: what no longer held just beyond its capacity, what was full there, and which setting lifts it. */

import { limitingStation } from "../bottlenecks/bottleneck.ts";
import type { StationResult, VariantResult } from "../run/result.ts";

/** A condition that did not hold. */
export interface BrokenCondition {
  /** As it was asked for, or `answered`: too few of the calls had an answer within the run, or `backlog`: work piled up that no client waits for. */
  readonly expression: string;
  /** Of which operation; null: of all. */
  readonly operation: string | null;
  /** Nanoseconds, per second or a count, as the metric has it, of `answered` a share, and of `backlog` its growth per second; null: nothing was measured. */
  readonly value: number | null;
  /** Of `backlog`: what it waits for, such as `workers of Mail`. */
  readonly place?: string;
}

/** What was busy at one load. */
export interface BusyStations {
  /** What is full, and holds up the rest. Null: no station is. */
  readonly full: BusyStation | null;
  /** The busiest station of another role, or of all where none is full: how far the rest is from its own limit. */
  readonly next: BusyStation | null;
  /** What held the load back, in a sentence: also workers and connections that all were taken. */
  readonly bottleneck: string;
}

export interface BusyStation extends Pick<StationResult, "station" | "role" | "kind" | "servers"> {
  readonly utilisation: number;
}

/** What would carry more, as it was tried: one run at `perSecond` with twice as much of a setting. */
export interface LiftedLimit {
  readonly path: string;
  readonly from: number;
  readonly to: number;
  readonly perSecond: number;
  readonly held: boolean;
}

/** Why a variant carries no more than it does. */
export interface CapacityLimit extends BusyStations {
  /** The least load that did not hold. */
  readonly perSecond: number;
  readonly broken: readonly BrokenCondition[];
  /** In the order they were tried; the last may have held. */
  readonly lifted: readonly LiftedLimit[];
}

export function busyStations({ stations, bottleneck }: VariantResult): BusyStations {
  const full = limitingStation(stations);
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

/** Of several searches what most of them ended at: the same station, or none. */
export function usualLimit<Of extends BusyStations>(limits: readonly Of[]): Of | undefined {
  const counts = new Map<string | undefined, number>();
  const nameOf = ({ full }: BusyStations): string | undefined => full?.station;
  for (const each of limits) counts.set(nameOf(each), (counts.get(nameOf(each)) ?? 0) + 1);
  const most = Math.max(...counts.values());
  return limits.find((each) => counts.get(nameOf(each)) === most);
}
