/** The offered load of each operation over time, against which measured throughput is compared. */

import { systemOf } from "../../models/registry.ts";
import type { OfferedLoad } from "../../models/system/run/offered-load.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { replaysRecording } from "./system-queries.ts";

/** A period of constant load. Times count from the start of the warm-up. */
export interface Demand {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  /** Undefined for closed-loop clients, whose rate depends on how fast the system responds. */
  readonly perSecond: number | undefined;
}

/** Returns the load that all workloads offer to an operation during the run. */
export const demandFor = (scenario: AnyScenario, operation: string): Demand[] =>
  demandOf(scenario, systemOf(scenario).offeredLoad(scenario, operation));

/** Whether some of an operation's clients wait for each response before they send again. */
export const isSentByLoops = (scenario: AnyScenario, operation: string): boolean =>
  !replaysRecording(scenario) &&
  demandFor(scenario, operation).some(({ perSecond }) => perSecond === undefined);

export function demandOf(scenario: AnyScenario, loads: readonly OfferedLoad[]): Demand[] {
  const endNanos = scenario.warmupNanos + scenario.durationNanos;
  return loads.flatMap(({ steps, stopNanos = endNanos }) =>
    steps
      .map(({ fromNanos, perSecond }, i) => ({
        fromNanos,
        untilNanos: Math.min(steps[i + 1]?.fromNanos ?? endNanos, stopNanos, endNanos),
        perSecond,
      }))
      .filter(({ fromNanos, untilNanos, perSecond }) => perSecond !== 0 && fromNanos < untilNanos),
  );
}

/** Returns the total load as steps from time 0, or undefined if a closed loop or a replay has no set rate. */
export function offeredSteps(
  scenario: AnyScenario,
): { readonly fromNanos: Nanos; readonly perSecond: number }[] | undefined {
  const demand = systemOf(scenario)
    .countedOperations(scenario)
    .flatMap((name) => demandFor(scenario, name));
  if (demand.some(({ perSecond }) => perSecond === undefined)) return undefined;
  const steps: { readonly fromNanos: Nanos; readonly perSecond: number }[] = [];
  for (let at = 0; at < scenario.warmupNanos + scenario.durationNanos; at = nextChange(demand, at)) {
    const active = demand.filter(({ fromNanos, untilNanos }) => fromNanos <= at && at < untilNanos);
    steps.push({ fromNanos: at, perSecond: active.reduce((total, { perSecond }) => total + perSecond!, 0) });
  }
  return steps;
}

/** Returns the periods between two times in which any load is offered. Adjacent periods are merged. */
export function activeWithin(
  demand: readonly Omit<Demand, "perSecond">[],
  fromNanos: Nanos,
  untilNanos: Nanos,
): { readonly fromNanos: Nanos; readonly untilNanos: Nanos }[] {
  const merged: { fromNanos: Nanos; untilNanos: Nanos }[] = [];
  for (const each of [...demand].sort((a, b) => a.fromNanos - b.fromNanos)) {
    const from = Math.max(each.fromNanos, fromNanos);
    const until = Math.min(each.untilNanos, untilNanos);
    if (from >= until) continue;
    const last = merged.at(-1);
    if (last !== undefined && from <= last.untilNanos) last.untilNanos = Math.max(last.untilNanos, until);
    else merged.push({ fromNanos: from, untilNanos: until });
  }
  return merged;
}

/**
 * Returns the expected number of requests between two times, or undefined if closed-loop clients are active.
 */
export function requestsWithin(
  demand: readonly Demand[],
  fromNanos: Nanos,
  untilNanos: Nanos,
): number | undefined {
  let requests = 0;
  for (const each of demand) {
    const nanos = Math.min(each.untilNanos, untilNanos) - Math.max(each.fromNanos, fromNanos);
    if (nanos <= 0) continue;
    if (each.perSecond === undefined) return undefined;
    requests += (each.perSecond * nanos) / SECOND;
  }
  return requests;
}

/** Returns the time of the next load change. After it, throughput would differ even without a fault. */
export function nextChange(demand: readonly Demand[], atNanos: Nanos): Nanos {
  const changes = demand.flatMap(({ fromNanos, untilNanos }) => [fromNanos, untilNanos]);
  return Math.min(Number.POSITIVE_INFINITY, ...changes.filter((each) => each > atNanos));
}

/** Offered and served requests per second, summed over all open-loop clients. */
export interface Service {
  readonly offeredPerSecond: number;
  readonly servedPerSecond: number;
}

/**
 * A shortfall is significant only if it exceeds both this many standard deviations and this fraction of the
 * load.
 */
export const DEVIATIONS_MIN = 4;
const SHORTFALL_MIN = 0.02;

/**
 * Returns the offered and served rates if significantly fewer requests were served than offered in the
 * measured time. Returns undefined otherwise, and if there are closed-loop clients.
 */
export function shortfall(
  scenario: AnyScenario,
  operations: readonly { readonly operation: string; readonly count: number }[],
  replications: number,
): Service | undefined {
  const { warmupNanos, durationNanos } = scenario;
  const named = systemOf(scenario).countedOperations(scenario);
  let offered = 0;
  let served = 0;
  for (const name of named) {
    const demand = demandFor(scenario, name);
    const requests = requestsWithin(demand, warmupNanos, warmupNanos + durationNanos);
    if (requests === undefined) return undefined;
    offered += requests * replications;
    served += operations.find(({ operation }) => operation === name)?.count ?? 0;
  }
  const noise = Math.max(SHORTFALL_MIN * offered, DEVIATIONS_MIN * Math.sqrt(offered));
  if (offered - served <= noise) return undefined;
  const seconds = (durationNanos / SECOND) * replications;
  return { offeredPerSecond: offered / seconds, servedPerSecond: served / seconds };
}
