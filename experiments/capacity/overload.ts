/**
 * Keeps a reported capacity below overload. A search tests loads on either side of its result but not the result
 * itself, and a short run can pass although its queue grows slowly.
 */

import type { Estimate } from "../../sim/metrics/statistics.ts";
import { healthOf, isOverloaded } from "../run/health.ts";
import { variantResult } from "../run/run.ts";
import { settingsFor, totalPerSecond } from "./load.ts";
import { type Probe, scenarioOf } from "./probe.ts";
import { finishedSearches, type VariantSearch } from "./variant-search.ts";

/** The fractions of a capacity that are tried in turn. The steps grow, because each costs several runs. */
const SCALES = [1, 0.98, 0.95, 0.9, 0.8, 0.7, 0.5];

/** Whether the lowest load that failed fell behind its arrivals. A run that stopped early failed on latency. */
function endsInOverload(probes: readonly Probe[]): boolean {
  const lowest = probes.findLast(({ held }) => !held);
  return lowest?.isBehind === true && lowest.summary.stoppedAfterNanos === undefined;
}

/** If falling behind ended a search, limits its result to the highest throughput that any of its runs reached. */
export function sustainedLoad(perSecond: number, probes: readonly Probe[]): number {
  if (!endsInOverload(probes)) return perSecond;
  return Math.min(perSecond, Math.max(...probes.map(({ servedPerSecond }) => servedPerSecond)));
}

/** Lowers a capacity until the scenario's own replications, as `run` executes them, sustain it. */
export async function withoutOverload(
  search: VariantSearch,
  capacity: Estimate,
  replications: number,
  signal: AbortSignal,
): Promise<Estimate> {
  const { subject, firstSeed } = search;
  const searches = finishedSearches(search);
  // A system may also collapse only with a seed that `run` uses and the search did not.
  const isAtRisk =
    replications > searches.length || searches.some(({ result }) => endsInOverload(result.probes));
  if (!isAtRisk) return capacity;
  let scale = 1;
  for (scale of SCALES) {
    const factor = (scale * capacity.mean) / totalPerSecond(subject.fields);
    const scenario = scenarioOf(subject, settingsFor(subject.fields, factor), firstSeed);
    const runs = await Promise.all(
      Array.from({ length: replications }, (_, replication) =>
        subject.run({ scenario, seed: firstSeed + replication, replication, mode: "fast" }, signal),
      ),
    );
    const variant = variantResult({ name: subject.variant, settings: {}, scenario }, runs, undefined);
    // No lower load would remove a backlog that a fault causes.
    const pilesUp = variant.backlog !== undefined && variant.backlog.afterFault !== true;
    if (!isOverloaded(healthOf(variant)) && !pilesUp) break;
  }
  const { mean, low, high } = capacity;
  return {
    mean: scale * mean,
    low: low === null ? null : scale * low,
    high: high === null ? null : scale * high,
  };
}
