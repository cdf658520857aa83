/** The latency-throughput curves of a capacity search. */

import { eachOf } from "../runner/each-of.ts";
import { totalPerSecond } from "./load.ts";
import type { CapacityOptions } from "./options.ts";
import type { CurvePoint } from "./result.ts";
import { finishedSearches, type VariantSearch } from "./variant-search.ts";

/**
 * The loads of the latency curve, as fractions of the capacity. Few lie past the knee, where latency only
 * depends on the length of the run.
 */
const CURVE_SHARES = [0.1, 0.25, 0.4, 0.55, 0.7, 0.8, 0.88, 0.94, 1, 1.05];
/** A probe of the search replaces a run if their loads differ by less than this fraction of the capacity. */
const REUSE_WITHIN = 0.025;

/** Returns each variant's points for all seeds, ordered by load and seed. Loads may differ between seeds. */
export async function runCurves(
  variants: readonly { readonly search: VariantSearch; readonly perSecond: number }[],
  { jobs, signal, onCurve }: CapacityOptions,
): Promise<Map<VariantSearch, CurvePoint[]>> {
  const curves = new Map(variants.map(({ search }) => [search, [] as CurvePoint[]]));
  const missing: { search: VariantSearch; seed: number; factor: number }[] = [];
  for (const { search, perSecond } of variants) {
    const capacity = perSecond / totalPerSecond(search.subject.fields);
    for (const share of CURVE_SHARES) {
      for (const { seed, result } of finishedSearches(search)) {
        const distance = ({ factor }: { factor: number }): number => Math.abs(factor / capacity - share);
        // A probe that stopped early measured only its worst period.
        const [nearest] = result.probes
          .filter((probe) => probe.summary.stoppedAfterNanos === undefined && distance(probe) < REUSE_WITHIN)
          .sort((a, b) => distance(a) - distance(b));
        if (nearest === undefined) missing.push({ search, seed, factor: share * capacity });
        else curves.get(search)!.push(nearest.point);
      }
    }
  }
  let runsDone = 0;
  await eachOf(
    missing,
    jobs,
    async ({ search, seed, factor }, signal) => {
      const { point } = await search.subject.probe(search.subject, { seed, factor, toEnd: true }, signal);
      curves.get(search)!.push(point);
      runsDone++;
      const { variant } = search.subject;
      onCurve?.({ variant, seed, perSecond: point.offeredPerSecond, runsDone, runs: missing.length });
    },
    signal,
  );
  for (const points of curves.values()) {
    points.sort((a, b) => a.offeredPerSecond - b.offeredPerSecond || a.seed - b.seed);
  }
  return curves;
}
