/** Summarises what all faults of a run did to each operation. Every command reads its fault metrics from here. */

import { sum } from "../../sim/metrics/sum.ts";
import {
  affectedNanos,
  baselineOf,
  degradedP99Of,
  hasNotRecovered,
  type Impact,
  isAffected,
  lostNanosOf,
  outagesIn,
  partialLossesOf,
  partialOutageIn,
} from "../result/impact.ts";
import type { FaultPeriodResult, FaultsResult, ServiceResult } from "../result/result.ts";
import { episodesOf } from "./episodes.ts";

/** Returns one entry per replication and operation. Results before 0.12.0 store none, and no availability. */
export const serviceIn = (faults: FaultsResult | undefined): readonly ServiceResult[] =>
  faults === undefined ? [] : (faults.service ?? summariseService(faults.periods));

export function summariseService(periods: readonly FaultPeriodResult[]): ServiceResult[] {
  const impacts = episodesOf(periods).flatMap(({ periods: own, operations }) =>
    operations
      .filter(({ loadChanged }) => !loadChanged)
      .map((impact) => ({
        impact,
        replication: own[0]!.replication,
        faults: own.map(({ fault }) => fault),
        causes: causesOf(impact, own),
        origins: own.flatMap((each) => (beginsInLastOutage(each, impact, own[0]!) ? [] : each.fault)),
        faultsLast: own.every(lastsToEnd),
      })),
  );
  const groups = Map.groupBy(impacts, ({ replication, impact }) => `${replication} ${impact.operation}`);
  return [...groups.values()].map((all): ServiceResult => {
    const affected = all.filter(({ impact }) => isAffected(impact));
    const unrecovered = all.find(({ impact }) => hasNotRecovered(impact));
    const own = all.map(({ impact }) => impact);
    const most = (of: (impact: Impact) => number): number =>
      own.reduce((longest, each) => Math.max(longest, of(each)), 0);
    const [outages, partial] = [outagesIn(own), partialOutageIn(own)];
    const losing = affected.filter(({ impact }) => impact.outageNanos || partialLossesOf(impact).length > 0);
    // The waits of one fault's outage would hide the slowdown that another fault causes.
    const losingFaults = new Set(losing.flatMap(({ faults }) => faults));
    const others = all.filter(
      ({ impact, faults }) => impact.slow && !faults.some((each) => losingFaults.has(each)),
    );
    const isSeparate =
      losing.length > 0 && others.length > 0 && (!unrecovered || others.includes(unrecovered));
    const slowdown = isSeparate
      ? {
          ...slowdownIn(others.map(({ impact }) => impact))!,
          faults: [...new Set(others.flatMap(({ faults }) => faults))],
        }
      : slowdownIn(own);
    // A fault that adds under 1% to the outages would read as a cause of the longest one.
    const lostNanos = (impact: Impact): number => lostNanosOf(impact.losses ?? []);
    const leastNanos = most(lostNanos) / 100;
    const costly = losing.filter(({ impact }) => lostNanos(impact) >= leastNanos);
    const outageFaults = [...new Set(costly.flatMap(({ causes }) => causes))];
    const named =
      unrecovered?.faults ?? (costly.length > 0 ? outageFaults : affected.flatMap(({ faults }) => faults));
    const origins = (unrecovered ? [unrecovered, ...costly] : affected).flatMap((each) => each.origins);
    const laterFaults = [...new Set(named)].filter((each) => !origins.includes(each));
    return {
      replication: all[0]!.replication,
      operation: own[0]!.operation,
      faults: [...new Set(named)],
      ...(unrecovered && costly.length > 0 && { outageFaults }),
      ...(laterFaults.length > 0 && { laterFaults }),
      outageNanos: most(({ outageNanos = 0 }) => outageNanos),
      ...(outages.count > 0 && { outages }),
      ...(partial && { partial }),
      recoveryNanos: most((impact) => (impact.recovery.kind === "untold" ? 0 : affectedNanos(impact))),
      ...(unrecovered && { notRecovered: finalStateOf(unrecovered.impact) }),
      ...(unrecovered?.faultsLast && { faultsLast: true }),
      ...(slowdown && { slowdown }),
    };
  });
}

/** Returns the faults that began before the last outage ended. A later fault cannot have caused an outage. */
function causesOf(impact: Impact, periods: readonly FaultPeriodResult[]): string[] {
  const outages = [
    ...(impact.losses ?? []).filter(({ kind }) => kind === "outage"),
    ...partialLossesOf(impact),
  ];
  const earlier = periods.filter(({ fromNanos }) => outages.some(({ untilNanos }) => fromNanos < untilNanos));
  return (earlier.length > 0 ? earlier : periods).map(({ fault }) => fault);
}

/** Whether the operation was already down when a fault began, and nothing but that outage followed. */
function beginsInLastOutage(
  { fromNanos }: FaultPeriodResult,
  impact: Impact,
  first: FaultPeriodResult,
): boolean {
  const last = impact.losses?.findLast(({ kind }) => kind === "outage");
  if (last === undefined || (hasNotRecovered(impact) && !impact.stopped)) return false;
  // The outage begins with the last success, so it is evident only when a response is overdue.
  const evidentNanos = Math.max(first.fromNanos, last.fromNanos) + (impact.baseline?.maxNanos ?? 0);
  return (
    evidentNanos < fromNanos &&
    fromNanos < last.untilNanos &&
    partialLossesOf(impact).every(({ untilNanos }) => untilNanos <= last.untilNanos)
  );
}

/** A reset of connections has no end because it is instantaneous. */
export const lastsToEnd = ({ kind, untilNanos }: FaultPeriodResult): boolean =>
  untilNanos === null && kind !== "reset";

export function finalStateOf(impact: Impact): NonNullable<ServiceResult["notRecovered"]> {
  const { stopped, unserved, slow, recovery, losses, baseline } = impact;
  if (stopped) return "stopped";
  if (unserved?.goesOn) return "failing";
  // Slower closed-loop clients also complete fewer operations. Results without a baseline list no losses.
  const isOnlySlow = (slow?.goesOn || (baseline && !losses)) && losses?.at(-1)?.kind !== "reduced";
  return recovery.kind === "notRecovered" && !isOnlySlow ? "reduced" : "slow";
}

/** Returns the worst increase in latency, with the number and total duration of all. */
export function slowdownIn(impacts: readonly Impact[]): ServiceResult["slowdown"] {
  const slowed = impacts.filter(({ slow }) => slow);
  const [worst] = slowed.toSorted((a, b) => degradedP99Of(b)! - degradedP99Of(a)!);
  if (worst === undefined) return undefined;
  const { p50Nanos, p99Nanos, maxNanos, usualP50Nanos, usualP99Nanos } = worst.slow!;
  return {
    baselineP99Nanos: usualP99Nanos ?? baselineOf(worst)?.p99Nanos ?? 0,
    degradedP99Nanos: p99Nanos,
    ...(usualP50Nanos !== undefined && {
      baselineP50Nanos: usualP50Nanos,
      degradedP50Nanos: p50Nanos,
      degradedMaxNanos: maxNanos,
      count: slowed.length,
      totalNanos: sum(slowed.map(({ slow }) => slow!.nanos)),
    }),
  };
}
