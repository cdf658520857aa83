/** Identifies a variant's bottleneck, and spends a few more runs on finding a setting that removes it. */

import { scalingStepsFor } from "../inputs/system-queries.ts";
import { type CapacityLimit, type LiftedLimit, mostCommonLimit } from "./limit.ts";
import { totalPerSecond } from "./load.ts";
import { accepts, scenarioOf } from "./probe.ts";
import { finishedSearches, type VariantSearch } from "./variant-search.ts";

/**
 * A suggested fix must sustain this multiple of the capacity. The factor is well below 2, because doubling
 * one resource usually exposes the next bottleneck.
 */
const FIX_LOAD_FACTOR = 1.25;

/** Returns undefined if no search found a capacity. If the signal aborts, lists the fixes tried so far. */
export async function limitOf(
  search: VariantSearch,
  capacityPerSecond: number,
  signal: AbortSignal,
): Promise<CapacityLimit | undefined> {
  const { subject, settledMiss } = search;
  // Only the first seed is checked for steady state.
  const searches = finishedSearches(search).slice(0, settledMiss === undefined ? undefined : 1);
  const ends = searches.flatMap(({ seed, result }) => {
    const lowest = settledMiss ?? result.probes.findLast(({ held }) => !held);
    if (result.kind !== "found" || lowest === undefined) return [];
    const { perSecond, stoppedAfterNanos: measuredNanos = Number.MAX_VALUE } = lowest.summary;
    return [{ seed, measuredNanos, perSecond, broken: lowest.broken, ...lowest.stations }];
  });
  // A probe that stopped early saw only its worst period, so the longest one is the most representative.
  const usual = mostCommonLimit(ends.sort((a, b) => b.measuredNanos - a.measuredNanos));
  if (usual === undefined) return undefined;
  const { seed, measuredNanos: _, ...limit } = usual;
  const lifted: LiftedLimit[] = [];
  const factor = (FIX_LOAD_FACTOR * capacityPerSecond) / totalPerSecond(subject.fields);
  try {
    for (const { path, from, to } of scalingStepsFor(limit.full, scenarioOf(subject), limit.next?.station)) {
      // A setting that requires another change is not suggested.
      if (!accepts(subject, [`${path}=${to}`])) continue;
      const changed = { ...subject, settings: [...subject.settings, `${path}=${to}`] };
      const { held, summary } = await subject.probe(changed, { seed, factor }, signal);
      lifted.push({ path, from, to, perSecond: summary.perSecond, held });
      if (held) break;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  return { ...limit, lifted };
}
