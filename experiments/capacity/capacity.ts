/**
 * `bokisim capacity`: finds the highest load at which each variant of a scenario meets a service-level
 * objective (SLO), with a confidence interval over seeds (docs/guides/experiments.md, "Capacity").
 */

import pLimit from "p-limit";
import { settingsAlone, variantsOf } from "../../scenarios/format/variants.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { estimate } from "../../sim/metrics/statistics.ts";
import { studyWarnings } from "../compare/study-warnings.ts";
import { runAll } from "../run/replications.ts";
import { expectSeeds } from "../run/seeds.ts";
import { violatedIn } from "../run/violated.ts";
import { findWarmup } from "../run/warmup.ts";
import { eachOf } from "../runner/each-of.ts";
import { searchConcurrency } from "./concurrency.ts";
import { boundedLatency, conditionOf, expectationSettings } from "./conditions.ts";
import { runCurves } from "./curve.ts";
import { limitOf } from "./fixes.ts";
import type { CapacityLimit } from "./limit.ts";
import { rateFields, totalPerSecond } from "./load.ts";
import { CapacityError, type CapacityOptions, overridesOf } from "./options.ts";
import { sustainedLoad, withoutOverload } from "./overload.ts";
import type { Subject } from "./probe.ts";
import { capacityRatio } from "./ratio.ts";
import type { CapacityResult, CapacitySearch, CapacityVariant } from "./result.ts";
import { probesExpected } from "./search.ts";
import { isWarmupFixed } from "./settling.ts";
import { finishedSearches, searchVariant, type VariantSearch } from "./variant-search.ts";

export { CapacityError, type CapacityOptions } from "./options.ts";
export type { CapacityResult, CapacitySearch, CapacityVariant } from "./result.ts";

/**
 * Throws `ScenarioError` if the scenario file is invalid, and `CapacityError` if the search options are
 * invalid. @internal
 */
export async function findCapacity(
  text: string,
  file: string,
  version: string,
  options: CapacityOptions,
): Promise<CapacityResult> {
  expectSeeds("--seeds", options.seeds);
  const { jobs, workers, signal } = options;
  const conditions = options.slo.map(conditionOf);
  const base = loadAny(text, file, overridesOf(options));
  const set = [...options.set, ...expectationSettings(text, file, conditions, options)];
  const planned = variantsOf(base).map((variant) => {
    const load = rateFields(variant.scenario.written);
    if (!load.ok) throw new CapacityError(load.reason);
    return { ...variant, fields: load.fields };
  });
  const warmup = await findWarmup(planned, { jobs, workers, ...(signal && { signal }) });

  const effort = { runs: 0, events: 0 };
  const limitRuns = pLimit(jobs);
  const searches = planned.map(({ name, settings, scenario, fields }): VariantSearch => {
    const subject: Subject = {
      variant: name,
      text,
      file,
      base,
      settings: [
        ...set,
        ...(base.variants.length === 0 ? [] : settingsAlone({ settings })),
        // Each seed is a separate run, and the SLO replaces the scenario's expectations.
        "replications=1",
        "expect=[]",
      ],
      fields,
      conditions,
      warmupNanos: scenario.detectWarmup ? warmup!.nanos : scenario.warmupNanos,
      run: (spec, signal) =>
        limitRuns(async () => {
          signal.throwIfAborted();
          const [result] = await runAll([{ variant: "base", spec }], { jobs: 1, workers, signal });
          effort.runs++;
          effort.events += result!.events;
          return result!;
        }),
    };
    const firstSeed = options.seed ?? base.seed;
    return { subject, isWarmupFixed: isWarmupFixed(subject, scenario.detectWarmup), firstSeed, results: [] };
  });
  await searchAll(searches, options);

  // A variant with no finished search is omitted.
  const variants = searches.flatMap((search) => {
    const own = summariesOf(search);
    const found = own.flatMap(({ kind, perSecond }) => (kind === "found" ? [perSecond!] : []));
    return own.length === 0 ? [] : [{ search, own, perSecond: found.length === 0 ? null : estimate(found) }];
  });
  if (variants.length === 0) throw signal?.reason;
  await eachOf(
    variants,
    jobs,
    async (each, signal) => {
      const { replications } = planned[searches.indexOf(each.search)]!.scenario;
      if (each.perSecond !== null)
        each.perSecond = await withoutOverload(each.search, each.perSecond, replications, signal);
    },
    signal,
  );
  const found = variants.flatMap(({ search, perSecond }) =>
    perSecond === null ? [] : [{ search, perSecond: perSecond.mean }],
  );
  const limits = new Map<VariantSearch, CapacityLimit | undefined>();
  await eachOf(
    found,
    jobs,
    async ({ search, perSecond }, signal) =>
      void limits.set(search, await limitOf(search, perSecond, signal)),
    signal,
  );
  const curves = options.curve === true ? await runCurves(found, options) : undefined;
  const [reference, ...others] = variants.map(({ search: { unsettled }, own, perSecond }) => ({
    perSecond,
    searches: own,
    ...(unsettled && { unsettled }),
  }));
  const ratios = [undefined, ...others.map((each) => capacityRatio(each, reference!, options.precision))];
  const warnings = studyWarnings(planned.map(({ scenario }) => scenario));
  return {
    format: "bokisim-capacity-1",
    bokisimVersion: version,
    scenario: base.name,
    file: base.file,
    slo: options.slo,
    bounds: conditions
      .filter((condition) => boundedLatency(condition) !== undefined)
      .map(({ expectation: { expression, value } }) => ({ expression, latencyNanos: value })),
    precision: options.precision,
    load: planned[0]!.fields,
    variants: variants.map(({ search, own, perSecond }, i) => {
      const { subject, unsettled, failures } = search;
      const limit = limits.get(search);
      const ratio = ratios[i];
      return {
        variant: subject.variant,
        perSecond,
        ...(ratio && { ratio }),
        searches: own,
        ...findingsOf(search),
        ...violatedIn(finishedSearches(search).flatMap(({ result }) => result.probes)),
        ...(limit && { limit }),
        curve: curves?.get(search) ?? [],
        warmupNanos: subject.warmupNanos,
        ...(unsettled && { unsettled }),
        ...(failures && { failures }),
      };
    }),
    ...(warmup === undefined ? {} : { warmup }),
    ...(warnings.length > 0 && { warnings }),
    effort,
    ...(signal?.aborted === true ? { stopped: true } : {}),
  };
}

async function searchAll(variants: readonly VariantSearch[], options: CapacityOptions): Promise<void> {
  const { seeds, jobs, precision, onProbe } = options;
  const { first, later } = probesExpected(precision);
  // One more run per variant checks for steady state.
  const runsExpected = variants.length * (first + 1 + (seeds - 1) * later);
  let searchesDone = 0;
  let runsDone = 0;
  const searchOne = (search: VariantSearch, signal: AbortSignal): Promise<void> =>
    searchVariant(
      search,
      options,
      {
        searched: () => searchesDone++,
        probed: ({ held, point }) => {
          runsDone++;
          onProbe?.({
            variant: search.subject.variant,
            seed: point.seed,
            perSecond: point.offeredPerSecond,
            held,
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

function findingsOf(search: VariantSearch): Pick<CapacityVariant, "findings"> {
  const { probes } = finishedSearches(search)[0]!.result;
  const { findings } = probes.findLast(({ held }) => held) ?? probes.at(-1)!;
  return findings.length === 0 ? {} : { findings };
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
