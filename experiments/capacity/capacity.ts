/**
 * `bokisim capacity`: finds the highest load at which each variant of a scenario meets a service-level
 * objective (SLO), with a confidence interval over seeds (docs/guides/experiments.md, "Capacity").
 */

import { settingsAlone, variantsOf } from "../../scenarios/format/variants.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { designCaveatsOf } from "../inputs/system-queries.ts";
import { expectSeeds } from "../run/seeds.ts";
import { studyWarnings } from "../run/study-warnings.ts";
import { variedSettingsOf } from "../run/varied-settings.ts";
import { violatedIn } from "../run/violated.ts";
import { findWarmup } from "../run/warmup.ts";
import { boundedLatency, conditionOf, expectationSettings } from "./conditions.ts";
import { runCurves } from "./curve.ts";
import { createExecutor } from "./executor.ts";
import { rateFields } from "./load.ts";
import { CapacityError, type CapacityOptions, overridesOf } from "./options.ts";
import { capacityRatio } from "./ratio.ts";
import type { CapacityResult, CapacityVariant } from "./result.ts";
import { runStages, type SearchPlan } from "./stages.ts";
import { finishedSearches, type VariantSearch } from "./variant-search.ts";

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

  const plans = planned.map(
    ({ name, settings, scenario, fields }): SearchPlan => ({
      subject: {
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
      },
      isWarmupAuto: scenario.detectWarmup,
      firstSeed: options.seed ?? base.seed,
      replications: scenario.replications,
    }),
  );
  const { executor, effort, close } = createExecutor(options, (replayed, signal) =>
    runStages(plans, replayed, { ...options, jobs: Infinity, onProbe: undefined, signal }),
  );
  const variants = await runStages(plans, executor, options).finally(close);
  const found = variants.flatMap(({ search, perSecond }) =>
    perSecond === null ? [] : [{ search, perSecond: perSecond.mean }],
  );
  const curves = options.curve === true ? await runCurves(found, options) : undefined;
  const [reference, ...others] = variants.map(({ search: { unsettled }, own, perSecond }) => ({
    perSecond,
    searches: own,
    ...(unsettled && { unsettled }),
  }));
  const ratios = [undefined, ...others.map((each) => capacityRatio(each, reference!, options.precision))];
  const varied = variedSettingsOf(planned);
  const warnings = [...studyWarnings(planned.map(({ scenario }) => scenario)), ...designCaveatsOf(planned)];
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
    variants: variants.map(({ search, own, perSecond, limit }, i) => {
      const { subject, unsettled, failures } = search;
      const ratio = ratios[i];
      return {
        variant: subject.variant,
        ...varied[planned.findIndex(({ name }) => name === subject.variant)],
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

function findingsOf(search: VariantSearch): Pick<CapacityVariant, "findings"> {
  const { probes } = finishedSearches(search)[0]!.result;
  const { findings } = probes.findLast(({ held }) => held) ?? probes.at(-1)!;
  return findings.length === 0 ? {} : { findings };
}
