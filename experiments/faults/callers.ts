/** Finds the periods in which an operation may have no demand, because its clients or calling functions are down. */

import { systemOf } from "../../models/registry.ts";
import { LOG_OPERATIONS } from "../../models/system/run/operation-names.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { Nanos } from "../../sim/units.ts";
import type { FaultPeriodResult } from "../result/result.ts";
import type { Baseline } from "./baseline.ts";
import {
  type Attempt,
  firstBegun,
  type Interval,
  latencyOf,
  merged,
  type Timeline,
  without,
} from "./timeline.ts";

type Struck = Pick<FaultPeriodResult, "kind" | "struck" | "fromNanos" | "untilNanos">;

export interface FaultedCallers {
  readonly scenario: AnyScenario;
  readonly periods: readonly Struck[];
  /** The names of the engines, if the system has any. */
  readonly engines?: readonly string[];
}

export const isClient = (process: string): boolean => process.startsWith("client-");

export const stopsProcesses = ({ kind }: Struck): boolean => kind === "crash" || kind === "pause";

export const stopsOnlyClients = (fault: Struck): boolean =>
  stopsProcesses(fault) && fault.struck.length > 0 && fault.struck.every(isClient);

/** Leaves out the operations whose client stopped permanently while they were still in time. They say nothing about the service. */
export const withoutOrphans = (timeline: Timeline, usualMaxNanos: Nanos): Timeline => ({
  ...timeline,
  misses: timeline.misses.filter(
    (each) => !each.diedWithClient || latencyOf(each) > 2 * (usualMaxNanos || Infinity),
  ),
});

/** All lists are in time order. */
export interface DownTimes {
  /**
   * The periods in which the twin's operations do not show the demand. A stopped client wants nothing, and an application's
   * functions use the log only while they run.
   */
  readonly unknownDemand: readonly Interval[];
  /** Boki's engines serve the log and also host its callers, so a crash of all is an outage even if no operation is left to wait. */
  readonly enginesDown: readonly Interval[];
  /** While all its clients are paused, an operation does not wait for the service. */
  readonly clientsPaused: readonly Interval[];
}

export function downTimesOf(
  { scenario, periods, engines = [] }: FaultedCallers,
  operation: string,
  attempts: readonly Attempt[],
  { normalAt }: Baseline,
): DownTimes {
  const system = systemOf(scenario);
  const restartOf = ({ untilNanos }: Struck): Nanos => untilNanos ?? Infinity;
  // A restarted process takes a while to send again, and a client's first response takes its usual time.
  const backAt = (fault: Struck): Nanos => {
    const next = attempts[firstBegun(attempts, restartOf(fault))];
    if (!fault.struck.some(isClient)) return next?.startNanos ?? restartOf(fault);
    if (next === undefined) return Infinity;
    const [medianNanos = 0] = normalAt(next.startNanos).tailNanos;
    return Math.min(next.endNanos, next.startNanos + medianNanos);
  };
  const downWith = (isHit: (process: string) => boolean, endOf = backAt): Interval[] =>
    merged(
      periods
        .filter((each) => (each.kind === "crash" || stopsOnlyClients(each)) && each.struck.some(isHit))
        .map((each) => ({ fromNanos: each.fromNanos, untilNanos: endOf(each) })),
    );
  const loads = system.offeredLoad(scenario, operation);
  const callersDown = downWith((process) =>
    loads.length === 0 ? isClient(process) : loads.some(({ name }) => process === `client-${name}`),
  );
  const clientsPaused = merged(
    periods
      .filter((each) => each.kind === "pause" && stopsOnlyClients(each) && loads.length > 0)
      .filter(({ struck }) => loads.every(({ name }) => struck.includes(`client-${name}`)))
      .map((each) => ({ fromNanos: each.fromNanos, untilNanos: restartOf(each) })),
  );
  const always = { fromNanos: 0, untilNanos: Infinity };
  const allDownUntil = (endOf: typeof backAt): Interval[] => {
    const down = engines.map((engine) => downWith((process) => process === engine, endOf));
    return engines.length === 0 ? [] : without(always, merged(down.flatMap((each) => without(always, each))));
  };
  if (!LOG_OPERATIONS.includes(operation)) {
    const enginesDown = allDownUntil(restartOf).flatMap((each) => without(each, callersDown));
    return { unknownDemand: callersDown, enginesDown, clientsPaused };
  }
  const unknown = system.recordCalls === undefined ? callersDown : [always];
  return {
    unknownDemand: unknown.flatMap((period) => without(period, allDownUntil(backAt))),
    enginesDown: allDownUntil(restartOf),
    // Functions go on using the log without their client.
    clientsPaused: engines.length === 0 ? clientsPaused : [],
  };
}

/** Returns the start of the earliest overdue request, of any kind, that blocks one of this operation's closed-loop clients. */
export function stuckSince(
  scenario: AnyScenario,
  operation: string,
  all: readonly { readonly operation: string; readonly attempts: readonly Attempt[] }[],
): Nanos {
  const loopsOf = (name: string): string[] =>
    systemOf(scenario)
      .offeredLoad(scenario, name)
      .flatMap((load) => (load.steps.some(({ perSecond }) => perSecond === undefined) ? load.name : []));
  const own = loopsOf(operation);
  return Math.min(
    ...all
      .filter((each) => loopsOf(each.operation).some((name) => own.includes(name)))
      .map(({ attempts }) => attempts.find(({ outcome }) => outcome === "pending")?.startNanos ?? Infinity),
  );
}
