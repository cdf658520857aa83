/** Finds the periods in which an operation may have no demand, because its clients or calling functions are down. */

import { systemOf } from "../../models/registry.ts";
import { LOG_OPERATIONS } from "../../models/system/run/operation-names.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { Nanos } from "../../sim/units.ts";
import type { FaultPeriodResult } from "../result/result.ts";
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

export const crashesOnlyClients = ({ kind, struck }: Struck): boolean =>
  kind === "crash" && struck.length > 0 && struck.every(isClient);

/** Leaves out the operations that died with their client while they were still in time. They say nothing about the service. */
export const withoutOrphans = (timeline: Timeline, usualMaxNanos: Nanos): Timeline => ({
  ...timeline,
  misses: timeline.misses.filter(
    (each) => !each.diedWithClient || latencyOf(each) > 2 * (usualMaxNanos || Infinity),
  ),
});

/**
 * Returns the periods in which the twin's operations do not show the demand, in time order. A crashed client wants nothing,
 * and an application's functions use the log only while they run. Boki's engines serve the log and also host its callers, so
 * a crash of all of them is an outage even if no operation is left to wait.
 */
export function unknownDemandOf(
  { scenario, periods, engines = [] }: FaultedCallers,
  operation: string,
  attempts: readonly Attempt[],
): Interval[] {
  const system = systemOf(scenario);
  // A process takes a while to send again after its restart.
  const downWith = (isHit: (process: string) => boolean): Interval[] =>
    merged(
      periods
        .filter(({ kind, struck }) => kind === "crash" && struck.some(isHit))
        .map(({ fromNanos, untilNanos }) => ({
          fromNanos,
          untilNanos: attempts[firstBegun(attempts, untilNanos ?? Infinity)]?.startNanos ?? Infinity,
        })),
    );
  const loads = system.offeredLoad(scenario, operation);
  const callersDown = downWith((process) =>
    loads.length === 0 ? isClient(process) : loads.some(({ name }) => process === `client-${name}`),
  );
  if (!LOG_OPERATIONS.includes(operation)) return callersDown;
  const always = { fromNanos: 0, untilNanos: Infinity };
  const unknown = system.recordCalls === undefined ? callersDown : [always];
  if (engines.length === 0) return unknown;
  const served = merged(
    engines.flatMap((engine) =>
      without(
        always,
        downWith((process) => process === engine),
      ),
    ),
  );
  return unknown.flatMap((period) => without(period, without(always, served)));
}
