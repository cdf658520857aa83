/**
 * `bokisim compare`: a paired comparison of variants or scenarios (docs/guides/experiments.md, "Comparing
 * variants").
 *
 * It uses common random numbers. All variants run with the same seeds, and named random streams give them the
 * same arrivals, sizes and delays for as long as they behave alike. Each replication is compared with the
 * baseline's replication of the same seed, so shared noise cancels out of the difference. Replications are
 * added until every confidence interval is narrow enough or the maximum is reached.
 */

import { InputError } from "../../scenarios/format/input-error.ts";
import { type OperationMetric, parseMetric } from "../../scenarios/format/metrics.ts";
import { suggestion } from "../../scenarios/format/problems.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { settingsAlone } from "../../scenarios/format/variants.ts";
import { applicationsOf, loadAny } from "../../scenarios/systems/load.ts";
import { operationMissing } from "../inputs/system-queries.ts";
import type { ReplicationSummary, ScenarioResult } from "../result/result.ts";
import { measureRun, replicationSummary } from "../run/metrics.ts";
import { mainOperations } from "../run/operation-order.ts";
import { runScenario } from "../run/run.ts";
import { expectSeeds, withSeed } from "../run/seeds.ts";
import { studyWarnings } from "../run/study-warnings.ts";
import { variedSettingsOf } from "../run/varied-settings.ts";
import { type FoundWarmup, findWarmup, warmupSetting } from "../run/warmup.ts";
import { eachOf } from "../runner/each-of.ts";
import type { Workers } from "../runner/workers.ts";
import { intervalWarnings } from "./caveats.ts";
import { timelineIn } from "./fault-costs.ts";
import {
  type ComparedMetric,
  type ComparedValue,
  type ComparedVariant,
  commonOperations,
  type Replications,
  summarise,
} from "./summarise.ts";

export interface ScenarioText {
  readonly text: string;
  readonly file: string;
}

export interface ComparisonOptions {
  /** The metric to compare, such as `append.p99`. Default: the cost of the faults, or else the p99 of the main operation. */
  readonly metric: string | undefined;
  /** The target half-width of the confidence interval, as a fraction of the variants' ratio. Default: 0.02. */
  readonly precision: number;
  /** The minimum number of replications of each variant. Default: 5. */
  readonly replicationsMin: number;
  /** The number of replications at which to stop, even without reaching `precision`. Default: 30. */
  readonly replicationsMax: number;
  /** The number of concurrent runs. Default: the number of cores. */
  readonly jobs: number;
  /** Executes the runs. Default: threads of this process. @internal */
  readonly workers?: Workers | undefined;
  readonly set: readonly string[];
  readonly seed?: number | undefined;
  /** Stops the runs when it is aborted. */
  readonly signal?: AbortSignal | undefined;
  /** Called with the result's name before any run starts. If it throws, nothing runs. */
  readonly onStart?: ((scenario: string) => Promise<void>) | undefined;
  /** Called after each run. */
  readonly onRun?: ((run: ComparisonProgress) => void) | undefined;
}

export interface ComparisonProgress {
  readonly variant: string;
  readonly seed: number;
  readonly runsDone: number;
  /** The number of runs in the current round. More rounds may follow. */
  readonly runs: number;
}

/** A paired comparison of each variant with the first, with 95% confidence intervals. */
export interface ComparisonResult {
  readonly format: "bokisim-comparison-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  /** The primary metric of the first variant. Other variants may have another main operation: see `compared`. */
  readonly metric: {
    readonly operation: string;
    readonly metric: ComparedMetric;
    readonly deadlineNanos?: number;
  };
  /** Set if no metric was requested and the variants have `faultCosts`. `precise` then refers to the first cost. */
  readonly leadsWithFaults?: true;
  readonly precision: number;
  /** The seeds. Every variant ran once with each. */
  readonly seeds: readonly number[];
  /** Whether every interval reached the requested precision. */
  readonly precise: boolean;
  /** Whether the comparison was interrupted. */
  readonly stopped?: boolean;
  readonly variants: readonly ComparedVariant[];
  /** With `warmup: auto`, the detected warm-up, which all variants share. */
  readonly warmup?: FoundWarmup;
  /** Warnings about the settings that the study varies, and about its metric. Absent if there are none. */
  readonly warnings?: readonly string[];
  /** Only for saved results: sentences that say whether their code and their scenarios differ. */
  readonly provenance?: readonly string[];
}

/** Thrown by `compare` if its options are invalid, for example if the metric is unknown. */
export class ComparisonError extends InputError {
  override readonly name = "ComparisonError";
}

interface Contender extends ScenarioText {
  readonly name: string;
  readonly settings: Readonly<Record<string, unknown>>;
  /** The overrides, as `--set` takes them. */
  readonly set: readonly string[];
}

interface PlannedContender extends Contender {
  /** The scenario as loaded when the comparison began. */
  readonly scenario: AnyScenario;
}

/**
 * Throws `ScenarioError` if a scenario file is invalid, and `ComparisonError` if the options are invalid.
 * @internal
 */
export async function compareScenarios(
  texts: readonly ScenarioText[],
  version: string,
  options: ComparisonOptions,
): Promise<ComparisonResult> {
  const { replicationsMin, replicationsMax, precision } = options;
  expectSeeds("--min-replications", replicationsMin);
  expectSeeds("--max-replications", replicationsMax);
  const base = loadAny(texts[0]!.text, texts[0]!.file, overridesOf(options));
  const planned = contendersOf(texts, options).map((contender) => ({
    contender,
    name: contender.name,
    scenario: loadAny(contender.text, contender.file, { ...overridesOf(options), set: contender.set }),
  }));
  const requested = options.metric === undefined ? undefined : readMetric(options.metric);
  const missing =
    requested &&
    operationMissing(
      planned.map(({ scenario }) => scenario),
      requested.operation,
    );
  if (missing) throw new ComparisonError(`--metric ${JSON.stringify(options.metric)}: ${missing}`);
  const scenario = texts.length === 1 ? base.name : planned.map(({ name }) => name).join(" and ");
  await options.onStart?.(scenario);
  const { jobs, workers, signal } = options;
  const warmup = await findWarmup(planned, { jobs, workers, ...(signal && { signal }) });
  const contenders = planned.map(({ contender, scenario }): PlannedContender => {
    const found = warmup !== undefined && scenario.detectWarmup ? [warmupSetting(warmup.nanos)] : [];
    return { ...contender, set: [...contender.set, ...found], scenario };
  });
  const varied = variedSettingsOf(contenders);
  const firstSeed = options.seed ?? base.seed;
  const results: ReplicationSummary[][] = contenders.map(() => []);
  const timelines: Pick<ComparedVariant, "timeline">[] = [];
  const keepTimeline = (which: number, { variants: [only], warmupNanos }: ScenarioResult): void => {
    timelines[which] = timelineIn(only!, warmupNanos);
  };
  let seeds: number[] = [];
  for (;;) {
    const more =
      seeds.length === 0 ? replicationsMin : Math.min(replicationsMin, replicationsMax - seeds.length);
    const fresh = Array.from({ length: more }, (_, i) => firstSeed + seeds.length + i);
    await runRound(contenders, fresh, results, options, requested ? [requested] : [], keepTimeline);
    const complete = completeReplications(results);
    seeds = [...seeds, ...fresh].slice(0, complete);
    const stopped = signal?.aborted === true;
    if (stopped) {
      if (complete === 0) throw signal.reason;
      for (const each of results) each.length = complete;
    }
    const primary = primaryOperations(results, requested);
    const metric: OperationMetric = requested ?? { operation: primary[0]!, metric: "p99" };
    const variants = summarise(results, primary, metric).map((summary, which): ComparedVariant => {
      const { name, file, settings } = contenders[which]!;
      return {
        variant: name,
        file,
        settings,
        ...varied[which],
        ...summary,
        ...(summary.faultCosts && timelines[which]),
      };
    });
    const reached = precisionOf(variants, options);
    if (!reached.precise && seeds.length < replicationsMax && !stopped) continue;
    const warnings = [
      ...studyWarnings(planned.map((each) => each.scenario)),
      ...(requested ? intervalWarnings(results, requested) : []),
    ];
    return {
      format: "bokisim-comparison-1",
      bokisimVersion: version,
      scenario,
      metric,
      precision,
      seeds,
      ...reached,
      variants,
      ...(stopped ? { stopped } : {}),
      ...(warmup === undefined ? {} : { warmup }),
      ...(warnings.length > 0 && { warnings }),
    };
  }
}

/** Says which value the report begins with, and whether its differences are precise enough. @internal */
export function precisionOf(
  [first, ...others]: readonly ComparedVariant[],
  { metric, precision }: { readonly metric?: string | undefined; readonly precision: number },
): Pick<ComparisonResult, "precise" | "leadsWithFaults"> {
  const leadsWithFaults = metric === undefined && first!.faultCosts !== undefined;
  return {
    precise: others.every((each) =>
      isNarrow((leadsWithFaults ? each.faultCosts! : each.compared)[0]!, precision),
    ),
    ...(leadsWithFaults && { leadsWithFaults }),
  };
}

/**
 * Whether a difference is precise enough, by a rule that does not depend on the order of the variants. If one value
 * is 0, there is no ratio, and the other value must be precise.
 */
function isNarrow({ difference, absoluteDifference }: ComparedValue, precision: number): boolean {
  const hasRatio = difference !== null && difference.mean > -1;
  const { mean, low, high } = hasRatio ? difference : absoluteDifference!;
  if (low === null || high === null) return false;
  return hasRatio
    ? Math.sqrt((1 + high) / (1 + low)) <= 1 + precision
    : (high - low) / 2 <= precision * Math.abs(mean);
}

/**
 * Returns the number of leading replications that every variant has finished. An interruption can leave
 * holes.
 */
function completeReplications(results: readonly (readonly (ReplicationSummary | undefined)[])[]): number {
  const first = results.map((runs) => {
    const hole = Array.from(runs).indexOf(undefined);
    return hole < 0 ? runs.length : hole;
  });
  return Math.min(...first);
}

/** Returns the scenarios to compare: the variants of one file, or several files without variants. */
function contendersOf(texts: readonly ScenarioText[], options: ComparisonOptions): Contender[] {
  if (texts.length > 1) {
    const names = new Set<string>();
    return texts.map(({ text, file }) => {
      const { name, variants } = loadAny(text, file, overridesOf(options));
      if (variants.length > 0) {
        throw new ComparisonError(
          `${file} has variants, so it cannot be compared with other files; pass it alone to compare its variants`,
        );
      }
      const own = names.has(name) ? file : name;
      names.add(name);
      return { name: own, text, file, settings: {}, set: options.set };
    });
  }
  const { text, file } = texts[0]!;
  const { variants } = loadAny(text, file, overridesOf(options));
  if (variants.length < 2) {
    throw new ComparisonError(
      `${file} has ${variants.length === 0 ? "no variants" : "one variant"}: name another file to compare it with, or add "variants"`,
    );
  }
  return variants.map(({ name, settings }) => ({
    name,
    text,
    file,
    settings,
    set: [...options.set, ...settingsAlone({ settings })],
  }));
}

/** One replication of one contender. */
interface PlannedRun {
  readonly seed: number;
  /** The replication's index within its round. */
  readonly i: number;
  readonly contender: PlannedContender;
  readonly which: number;
}

async function runRound(
  contenders: readonly PlannedContender[],
  seeds: readonly number[],
  results: ReplicationSummary[][],
  { jobs, workers, signal, onRun }: ComparisonOptions,
  metrics: readonly OperationMetric[],
  onFirst: (which: number, result: ScenarioResult) => void,
): Promise<void> {
  const before = results[0]!.length;
  const runs = seeds.length * contenders.length;
  const eventsOf = (which: number): number => results[which]!.find((each) => each !== undefined)?.events ?? 0;
  // Runs seed by seed, so that an interrupted comparison has complete pairs. Within a seed the longest runs
  // start first, so that no core is left waiting for one at the end.
  function* wanted(): Iterable<PlannedRun> {
    for (const [i, seed] of seeds.entries()) {
      const each = contenders.map((contender, which) => ({ seed, i, contender, which }));
      yield* each.sort((a, b) => eventsOf(b.which) - eventsOf(a.which));
    }
  }
  let runsDone = 0;
  const runOne = async ({ seed, i, contender, which }: PlannedRun, signal: AbortSignal): Promise<void> => {
    const { text, file, set, name } = contender;
    // Each seed is a separate run, and a comparison ignores the scenario's expectations.
    const alone = [...set, "replications=1", "expect=[]"];
    const scenario = loadAny(text, file, { ...withSeed(alone, seed), ...applicationsOf(contender.scenario) });
    const result = await runScenario(scenario, { jobs: 1, workers, checked: false, signal }, metrics);
    results[which]![before + i] = replicationSummary(result.variants[0]!);
    if (before + i === 0) onFirst(which, result);
    runsDone++;
    onRun?.({ variant: name, seed, runsDone, runs });
  };
  await eachOf(wanted(), jobs, runOne, signal);
}

/** @internal */
export function readMetric(text: string): OperationMetric {
  const parsed = parseMetric(text);
  if (!parsed.ok) throw new ComparisonError(`--metric ${JSON.stringify(text)}: ${parsed.reason}`);
  return parsed.value;
}

/** Returns the operation by which each variant is compared: the requested one, or else its main operation. @internal */
export function primaryOperations(results: Replications, requested: OperationMetric | undefined): string[] {
  if (requested === undefined) {
    const mains = mainOperations(results);
    const hasCompleted = (runs: readonly ReplicationSummary[], which: number): boolean =>
      commonOperations([runs]).includes(mains[which]!);
    if (!results.every(hasCompleted))
      throw new ComparisonError("no operation completed in all runs: there is nothing to compare");
    return mains as string[];
  }
  const { operation } = requested;
  const runs = results.flat();
  const isSeen = runs.some((run) =>
    [...run.operations, ...run.service!].some((each) => each.operation === operation),
  );
  if (!isSeen || runs.some((run) => measureRun(run, requested) === undefined)) {
    throw new ComparisonError(
      `--metric: operation "${operation}" did not complete in every run${suggestion(operation, commonOperations(results), "operations")}`,
    );
  }
  return results.map(() => operation);
}

function overridesOf({ set, seed }: ComparisonOptions) {
  return { set: [...set], ...(seed === undefined ? {} : { seed }) };
}
