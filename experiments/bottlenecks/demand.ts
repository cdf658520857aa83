/** When clients are at work and how much they ask for, operation by operation: what was measured is held against it. */

import { systemOf } from "../../models/registry.ts";
import type { OfferedLoad } from "../../models/system/run/offered-load.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";

/** A stretch in which a load is the same; times count from the start of the warm-up. */
export interface Demand {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  /** Undefined: clients that ask again once they are answered, so that the system says how much comes. */
  readonly perSecond: number | undefined;
}

/** What is asked of an operation, by all workloads that have it, as long as the run lasts. */
export const demandFor = (scenario: AnyScenario, operation: string): Demand[] =>
  demandOf(scenario, systemOf(scenario).offeredLoad(scenario, operation));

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

/** The stretches in which anything is asked at all, within two moments; those that touch are one. */
export function activeWithin(
  demand: readonly Demand[],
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

/** How many requests come between two moments; undefined where answers decide that. */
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

/** When the load of an operation changes next: from then on throughput is another without a fault. */
export function nextChange(demand: readonly Demand[], atNanos: Nanos): Nanos {
  const changes = demand.flatMap(({ fromNanos, untilNanos }) => [fromNanos, untilNanos]);
  return Math.min(Number.POSITIVE_INFINITY, ...changes.filter((each) => each > atNanos));
}

/** How much was asked for and how much was answered, each second, over all clients that do not wait for answers. */
export interface Service {
  readonly offeredPerSecond: number;
  readonly servedPerSecond: number;
}

/** A difference of so many standard deviations, and of this share, is none of chance. */
const DEVIATIONS_MIN = 4;
const SHORTFALL_MIN = 0.02;

/** What came and what was answered in the measured time, where that was less; undefined where it was not, or where answers decide what comes. */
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
  const chance = Math.max(SHORTFALL_MIN * offered, DEVIATIONS_MIN * Math.sqrt(offered));
  if (offered - served <= chance) return undefined;
  const seconds = (durationNanos / SECOND) * replications;
  return { offeredPerSecond: offered / seconds, servedPerSecond: served / seconds };
}
