/** The scenario that a sweep runs, and the execution of one run. */

import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { readSource } from "../../scenarios/format/files/source.ts";
import type { WithDeadline } from "../../scenarios/format/metrics.ts";
import { ScenarioError } from "../../scenarios/format/problems.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { settingsAlone } from "../../scenarios/format/variants.ts";
import { programsHash } from "../../scenarios/programs/programs.ts";
import { applicationsOf, loadAny, type Overrides } from "../../scenarios/systems/load.ts";
import { timelineIn } from "../compare/fault-costs.ts";
import { measuredHandlers, runInputs } from "../inputs/run-inputs.ts";
import { runsUserCode } from "../inputs/system-queries.ts";
import { runTotalsOf } from "../run/instances.ts";
import { figuresOfRun } from "../run/metrics.ts";
import { runScenario } from "../run/run.ts";
import { withSeed } from "../run/seeds.ts";
import type { FinishedRun, JournalHead, RunKey, VariantKey } from "./journal-lines.ts";
import type { SweepOptions, SweepRun } from "./sweep-types.ts";

/** The swept scenario, with the text and `--set` values that it was loaded from. */
export interface Subject {
  readonly text: string;
  readonly file: string;
  readonly set: readonly string[];
  readonly scenario: AnyScenario;
}

/**
 * Whether a journal belongs to this scenario. The text may differ in ways that do not affect the runs, such
 * as comments.
 */
export function isJournalOf({ text, set }: JournalHead, subject: Subject): boolean {
  if (text === subject.text && isDeepStrictEqual(set, subject.set)) return true;
  try {
    const before = loadAny(text, subject.file, { set });
    const measured = measuredHandlers(before);
    return (
      isDeepStrictEqual(runInputs(before), runInputs(subject.scenario)) &&
      measuredHandlers(subject.scenario).every((each) => measured.includes(each))
    );
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

/**
 * Hashes the loaded programs and the scenario's applications and recordings, ignoring comments in the
 * applications. Returns undefined if the scenario uses none of them.
 */
export function applicationsHash(scenario: AnyScenario): string | undefined {
  const ofPrograms = programsHash();
  const { applications = {}, recordings } = scenario.source ?? {};
  // Measurements do not affect a run, so editing them keeps the journal valid.
  const measured = [scenario, ...scenario.variants.map((each) => each.scenario)].map(
    ({ written }) => written.measuredFile,
  );
  const texts = Object.entries(applications).flatMap(([name, text]) => (measured.includes(name) ? [] : text));
  if (texts.length === 0 && recordings === undefined) return runsUserCode(scenario) ? ofPrograms : undefined;
  const hash = createHash("sha256").update(ofPrograms ?? "");
  for (const text of texts) hash.update(JSON.stringify(readSource(text, "").source.value));
  for (const { id } of recordings ?? []) hash.update(id);
  return hash.digest("hex").slice(0, 16);
}

/** Returns the overrides that turn the scenario into one point of the sweep. @internal */
export function overridesAt(
  { set, scenario }: Subject,
  { variant, isCompared }: VariantKey,
  settings: readonly string[],
  seed?: number,
): Overrides {
  const own = isCompared && scenario.variants.find(({ name }) => name === variant);
  // The other variants are removed, because a swept value need not be valid for them or for the base scenario.
  const before = withSeed(own ? [...set, ...settingsAlone(own)] : set, seed);
  // The swept values come last, because the user may sweep the seed itself.
  return { ...before, set: [...before.set, ...settings], ...(!own && variant !== undefined && { variant }) };
}

/**
 * Executes one run, with the applications as they were when the sweep began. Throws if the signal aborts it.
 */
export async function runOnce(
  subject: Subject,
  key: RunKey,
  { workers, signal }: Pick<SweepOptions, "workers" | "signal">,
  metrics: readonly WithDeadline[] = [],
  keepsTimeline = false,
): Promise<SweepRun & Pick<FinishedRun, "applications">> {
  const scenario = loadAny(subject.text, subject.file, {
    ...overridesAt(subject, key, [...key.settings, "replications=1"], key.seed),
    ...applicationsOf(subject.scenario),
  });
  const result = await runScenario(
    scenario,
    { jobs: 1, workers, checked: false, ...(signal && { signal }) },
    metrics,
  );
  const [variant] = result.variants;
  return {
    applications: applicationsHash(scenario),
    digest: variant!.digests[0]!,
    ...figuresOfRun(variant!),
    ...(variant!.instances && { instances: runTotalsOf(variant!.instances) }),
    ...(keepsTimeline && variant!.faults && timelineIn(variant!, result.warmupNanos)),
  };
}
