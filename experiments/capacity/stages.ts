/** The stages of a capacity search: the search of each seed, the check for overload, and the test of a fix. */

import { type Estimate, estimate } from "../../sim/metrics/statistics.ts";
import { eachOf } from "../runner/each-of.ts";
import { searchConcurrency } from "./concurrency.ts";
import { limitOf } from "./fixes.ts";
import type { CapacityLimit } from "./limit.ts";
import { totalPerSecond } from "./load.ts";
import type { CapacityOptions, ProbeProgress } from "./options.ts";
import { sustainedLoad, withoutOverload } from "./overload.ts";
import type { Executor, Subject } from "./probe.ts";
import type { CapacitySearch } from "./result.ts";
import { type Bracket, probesExpected } from "./search.ts";
import { isWarmupFixed } from "./settling.ts";
import { finishedSearches, searchVariant, type VariantSearch } from "./variant-search.ts";

export interface SearchPlan {
  readonly subject: Omit<Subject, keyof Executor>;
  readonly isWarmupAuto: boolean;
  readonly firstSeed: number;
  /** The number of replications with which `run` would execute the variant. */
  readonly replications: number;
}

export interface SearchedVariant {
  readonly search: VariantSearch;
  readonly own: CapacitySearch[];
  perSecond: Estimate | null;
  limit?: CapacityLimit | undefined;
}

/** Omits a variant with no finished search, and throws if the signal leaves none. */
export async function runStages(
  plans: readonly SearchPlan[],
  executor: Executor,
  options: CapacityOptions,
): Promise<SearchedVariant[]> {
  const { jobs, signal } = options;
  const searches = plans.map(({ isWarmupAuto, firstSeed, ...plan }): VariantSearch => {
    const subject = { ...plan.subject, ...executor };
    return { subject, isWarmupFixed: isWarmupFixed(subject, isWarmupAuto), firstSeed, results: [] };
  });
  await searchAll(searches, options);
  const variants = searches.flatMap((search): SearchedVariant[] => {
    const own = summariesOf(search);
    const found = own.flatMap(({ kind, perSecond }) => (kind === "found" ? [perSecond!] : []));
    return own.length === 0 ? [] : [{ search, own, perSecond: found.length === 0 ? null : estimate(found) }];
  });
  if (variants.length === 0) throw signal?.reason;
  const found = variants.filter(({ perSecond }) => perSecond !== null);
  await eachOf(
    found,
    jobs,
    async (each, signal) => {
      const { replications } = plans[searches.indexOf(each.search)]!;
      each.perSecond = await withoutOverload(each.search, each.perSecond!, replications, signal);
    },
    signal,
  );
  await eachOf(
    found,
    jobs,
    async (each, signal) => {
      each.limit = await limitOf(each.search, each.perSecond!.mean, signal);
    },
    signal,
  );
  return variants;
}

async function searchAll(variants: readonly VariantSearch[], options: CapacityOptions): Promise<void> {
  const { seeds, jobs, precision, onProbe } = options;
  const { first, later } = probesExpected(precision);
  // Two more runs per variant check for steady state.
  const runsExpected = variants.length * (first + 2 + (seeds - 1) * later);
  let searchesDone = 0;
  let runsDone = 0;
  const searchOne = (search: VariantSearch, signal: AbortSignal): Promise<void> =>
    searchVariant(
      search,
      options,
      {
        searched: () => searchesDone++,
        probed: ({ held, point }, bracket) => {
          runsDone++;
          onProbe?.({
            variant: search.subject.variant,
            seed: point.seed,
            perSecond: point.offeredPerSecond,
            held,
            ...(bracket && { bracket: bracketLoads(search.subject, bracket) }),
            searchesDone,
            searches: variants.length * seeds,
            runsDone,
            runsExpected: Math.max(runsDone, runsExpected),
          });
        },
      },
      signal,
    );
  await eachOf(variants, searchConcurrency(variants.length, jobs), searchOne, options.signal);
}

function bracketLoads({ fields }: Subject, { low, high }: Bracket): NonNullable<ProbeProgress["bracket"]> {
  return {
    lowPerSecond: low === 0 ? null : totalPerSecond(fields, low),
    highPerSecond: high === Number.POSITIVE_INFINITY ? null : totalPerSecond(fields, high),
  };
}

function summariesOf(search: VariantSearch): CapacitySearch[] {
  return finishedSearches(search).map(({ seed, result }) => ({
    seed,
    kind: result.kind,
    perSecond:
      result.kind === "found"
        ? sustainedLoad(totalPerSecond(search.subject.fields, result.factor), result.probes)
        : (result.probes.findLast(({ held }) => held)?.summary.perSecond ?? null),
    probes: result.probes.map(({ summary }) => summary),
  }));
}
