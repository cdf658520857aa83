/**
 * `bokisim compare`: variants of a scenario, or scenarios, side by side (docs/guides/experiments.md, "Comparing variants").
 *
 * All of them are run with the same seeds. A seed's named random streams give each of them the same arrivals, sizes and delays, as far as
 * what they do is the same; so what a replication of one measured is held against the same replication of the other, and what both have in common by
 * chance drops out of the difference. Replications are added until the interval of every difference is narrow enough, or there are as many as
 * were allowed.
 */

import { InputError } from "../../scenarios/format/input-error.ts";
import { shownMetric, withPlainMetric } from "../../scenarios/format/metric-names.ts";
import { suggestion } from "../../scenarios/format/problems.ts";
import { type AnyScenario, COMPARED_METRICS } from "../../scenarios/format/scenario.ts";
import { settingsAlone } from "../../scenarios/format/variants.ts";
import { applicationsOf, loadAny } from "../../scenarios/systems/load.ts";
import { type Estimate, estimate, relativeDifference } from "../../sim/metrics/statistics.ts";
import type { OperationResult, VariantResult } from "../run/result.ts";
import { runScenario } from "../run/run.ts";
import { expectSeeds } from "../run/seeds.ts";
import { operationMissing } from "../run/system-queries.ts";
import { type Violated, violatedIn } from "../run/violated.ts";
import { type FoundWarmup, findWarmup, warmupSetting } from "../run/warmup.ts";
import { eachOf } from "../runner/each-of.ts";
import type { Workers } from "../runner/workers.ts";

export type ComparedMetric = (typeof COMPARED_METRICS)[number];

/** What is told of every operation, besides what was asked for. */
const TOLD: readonly ComparedMetric[] = ["throughput", "p50", "p99"];

export interface ScenarioText {
  readonly text: string;
  readonly file: string;
}

export interface ComparisonOptions {
  /** `append.p99`; undefined: the p99 of all requests, of appends, or of the first operation. */
  readonly metric: string | undefined;
  /** Half the width of an interval that is narrow enough, as a share of the first variant's value or the variant's own, whichever is more. */
  readonly precision: number;
  readonly replicationsMin: number;
  readonly replicationsMax: number;
  readonly jobs: number;
  /** Who makes the runs; threads of this process unless somebody else does. @internal */
  readonly workers?: Workers | undefined;
  readonly set: readonly string[];
  readonly seed?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Told the name of the result before anything runs; where it throws, nothing does. */
  readonly onStart?: ((scenario: string) => Promise<void>) | undefined;
  readonly onRun?: ((run: ComparisonProgress) => void) | undefined;
}

export interface ComparisonProgress {
  readonly variant: string;
  readonly seed: number;
  readonly runsDone: number;
  /** Of the round; there may be another. */
  readonly runs: number;
}

/** One metric of one operation. */
export interface ComparedValue {
  readonly operation: string;
  readonly metric: ComparedMetric;
  /** Over replications: nanoseconds, or per second. */
  readonly value: Estimate;
  /** By replication, in the order of seeds. */
  readonly values: readonly number[];
  /** Against the first variant, as a share of its value, from pairs of replications; null for the first. Nothing is less by more than all of it. */
  readonly difference: Estimate | null;
}

export interface ComparedVariant extends Violated {
  readonly variant: string;
  readonly file: string;
  /** What differs from the file, as a variant sets it. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** What was asked for first. Operations that not every variant has in every replication are left out. */
  readonly compared: readonly ComparedValue[];
  readonly digests: readonly string[];
  /** In how many replications not all that was offered was served, so that latencies hang on the length of the run; absent where in none. */
  readonly overloaded?: number;
  /** Of the operation that was asked for, the share that failed or ended unknown and so has no latency; absent where there is none. */
  readonly unsuccessfulShare?: number;
}

/** Variants against the first, by pairs of replications, with 95 % intervals. */
export interface ComparisonResult {
  readonly format: "bokisim-comparison-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  readonly metric: { readonly operation: string; readonly metric: ComparedMetric };
  readonly precision: number;
  /** One replication of each variant for each. */
  readonly seeds: readonly number[];
  /** Whether every interval came out as narrow as asked for. */
  readonly precise: boolean;
  /** Somebody stopped it before it was precise. */
  readonly stopped?: boolean;
  readonly variants: readonly ComparedVariant[];
  /** The warm-up of all of them, where it had to be found. */
  readonly warmup?: FoundWarmup;
}

/** What `compare` throws where the question is wrong, such as a metric that there is not. */
export class ComparisonError extends InputError {
  override readonly name = "ComparisonError";
}

/** What is kept of each replication: of a large deployment a whole result has megabytes. */
interface ReplicationKept extends Pick<VariantResult, "digests" | "events" | "violationCounts"> {
  readonly isOverloaded: boolean;
  readonly operations: readonly Omit<OperationResult, "cdf">[];
}

interface Contender extends ScenarioText {
  readonly name: string;
  readonly settings: Readonly<Record<string, unknown>>;
  /** As `--set` takes them. */
  readonly set: readonly string[];
}

interface PlannedContender extends Contender {
  /** As it was when the comparison began. */
  readonly scenario: AnyScenario;
}

/** Throws a `ScenarioError` for a file that is wrong, and a `ComparisonError` for a question that is. @internal */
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
  const asked = options.metric === undefined ? undefined : readMetric(options.metric);
  const missing =
    asked &&
    operationMissing(
      planned.map(({ scenario }) => scenario),
      asked.operation,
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
  const firstSeed = options.seed ?? base.seed;
  const results: ReplicationKept[][] = contenders.map(() => []);
  let seeds: number[] = [];
  for (;;) {
    const more =
      seeds.length === 0 ? replicationsMin : Math.min(replicationsMin, replicationsMax - seeds.length);
    const fresh = Array.from({ length: more }, (_, i) => firstSeed + seeds.length + i);
    await runRound(contenders, fresh, results, options);
    const whole = wholeReplications(results);
    seeds = [...seeds, ...fresh].slice(0, whole);
    const stopped = signal?.aborted === true;
    if (stopped) {
      if (whole === 0) throw signal.reason;
      for (const each of results) each.length = whole;
    }
    const metric = asked ?? defaultMetric(results);
    const variants = summarise(contenders, results, metric);
    const precise = variants.slice(1).every(({ compared }) => isNarrow(compared[0]!.difference!, precision));
    if (!precise && seeds.length < replicationsMax && !stopped) continue;
    return {
      format: "bokisim-comparison-1",
      bokisimVersion: version,
      scenario,
      metric,
      precision,
      seeds,
      precise,
      variants,
      ...(stopped ? { stopped } : {}),
      ...(warmup === undefined ? {} : { warmup }),
    };
  }
}

/** Four times as much that is known to 8 % of the first variant's value is known to 2 % of its own. */
function isNarrow({ mean, low, high }: Estimate, precision: number): boolean {
  return low !== null && high !== null && (high - low) / 2 <= precision * Math.max(1, 1 + mean);
}

/** How many replications all variants have: one that was stopped may have left holes. */
function wholeReplications(results: readonly (readonly (ReplicationKept | undefined)[])[]): number {
  const first = results.map((runs) => {
    const hole = Array.from(runs).indexOf(undefined);
    return hole < 0 ? runs.length : hole;
  });
  return Math.min(...first);
}

/** The variants of a file, or files, each of which has none. */
function contendersOf(texts: readonly ScenarioText[], options: ComparisonOptions): Contender[] {
  if (texts.length > 1) {
    const names = new Set<string>();
    return texts.map(({ text, file }) => {
      const { name, variants } = loadAny(text, file, overridesOf(options));
      if (variants.length > 0) {
        throw new ComparisonError(`${file} has variants: compare them by themselves, or files without`);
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
interface Replicated {
  readonly seed: number;
  /** Within its round. */
  readonly i: number;
  readonly contender: PlannedContender;
  readonly which: number;
}

async function runRound(
  contenders: readonly PlannedContender[],
  seeds: readonly number[],
  results: ReplicationKept[][],
  { jobs, workers, signal, onRun }: ComparisonOptions,
): Promise<void> {
  const before = results[0]!.length;
  const runs = seeds.length * contenders.length;
  const eventsOf = (which: number): number => results[which]!.find((each) => each !== undefined)?.events ?? 0;
  // One replication of each after the other: what is stopped early has pairs. The longest come first, so that none of them is left to the end.
  function* wanted(): Iterable<Replicated> {
    for (const [i, seed] of seeds.entries()) {
      const each = contenders.map((contender, which) => ({ seed, i, contender, which }));
      yield* each.sort((a, b) => eventsOf(b.which) - eventsOf(a.which));
    }
  }
  let runsDone = 0;
  const runOne = async ({ seed, i, contender, which }: Replicated, signal: AbortSignal): Promise<void> => {
    const { text, file, set, name } = contender;
    // A run of its own for each seed; what the file expects is not what is asked here.
    const alone = [...set, "replications=1", "expect=[]"];
    const scenario = loadAny(text, file, { set: alone, seed, ...applicationsOf(contender.scenario) });
    const result = await runScenario(scenario, { jobs: 1, workers, checked: false, signal });
    const { digests, events, violationCounts, operations, shortfall } = result.variants[0]!;
    const kept = operations.map(({ cdf: _, ...operation }) => operation);
    const isOverloaded = shortfall !== undefined;
    results[which]![before + i] = { digests, events, violationCounts, operations: kept, isOverloaded };
    runsDone++;
    onRun?.({ variant: name, seed, runsDone, runs });
  };
  await eachOf(wanted(), jobs, runOne, signal);
}

const METRIC = /^\s*(\S(?:.*\S)?)\.(\w+)\s*$/;

function readMetric(text: string): ComparisonResult["metric"] {
  const [, operation, metric = ""] = METRIC.exec(withPlainMetric(text)) ?? [];
  if (operation === undefined) {
    throw new ComparisonError(
      `--metric ${JSON.stringify(text)}: an operation, a dot and a metric are wanted, such as append.p99`,
    );
  }
  if (!isMetric(metric)) {
    throw new ComparisonError(
      `--metric ${JSON.stringify(text)}: there is no metric "${metric}"${suggestion(metric, COMPARED_METRICS.map(shownMetric), "metrics")}`,
    );
  }
  return { operation, metric };
}

function isMetric(text: string): text is ComparedMetric {
  return (COMPARED_METRICS as readonly string[]).includes(text);
}

/** What people ask of first: all requests of an application, or appends. */
const USUAL = ["request", "append"];

function defaultMetric(results: readonly (readonly ReplicationKept[])[]): ComparisonResult["metric"] {
  const names = commonOperations(results);
  const operation = USUAL.find((each) => names.includes(each)) ?? names[0];
  if (operation === undefined)
    throw new ComparisonError("no operation completed in all runs: there is nothing to compare");
  return { operation, metric: "p99" };
}

/** Operations that completed in every replication of every variant, in the first one's order. */
function commonOperations(results: readonly (readonly ReplicationKept[])[]): string[] {
  const runs = results.flat();
  const completed = ({ operations }: ReplicationKept): string[] =>
    operations.filter(({ count }) => count > 0).map(({ operation }) => operation);
  return completed(runs[0]!).filter((name) => runs.every((run) => completed(run).includes(name)));
}

function summarise(
  contenders: readonly Contender[],
  results: readonly (readonly ReplicationKept[])[],
  asked: ComparisonResult["metric"],
): ComparedVariant[] {
  const names = commonOperations(results);
  if (!names.includes(asked.operation)) {
    throw new ComparisonError(
      `--metric: no operation "${asked.operation}" completed in all runs${suggestion(asked.operation, names, "there are")}`,
    );
  }
  const others = names.flatMap((operation) => TOLD.map((metric) => ({ operation, metric })));
  const wanted = [
    asked,
    ...others.filter(({ operation, metric }) => operation !== asked.operation || metric !== asked.metric),
  ];
  const valuesOf = (which: number, { operation, metric }: ComparisonResult["metric"]): number[] =>
    results[which]!.map(({ operations }) =>
      measured(operations.find((each) => each.operation === operation)!, metric),
    );
  return contenders.map(({ name, file, settings }, which) => ({
    variant: name,
    file,
    settings,
    compared: wanted.map(({ operation, metric }): ComparedValue => {
      const values = valuesOf(which, { operation, metric });
      const reference = valuesOf(0, { operation, metric });
      const difference = which === 0 ? null : aboveNothing(relativeDifference(values, reference));
      return { operation, metric, value: estimate(values), values, difference };
    }),
    digests: results[which]!.flatMap(({ digests }) => digests),
    ...overloadedIn(results[which]!),
    ...unsuccessfulIn(results[which]!, asked.operation),
    ...violatedIn(results[which]!),
  }));
}

const aboveNothing = ({ mean, low, high }: Estimate): Estimate => ({
  mean,
  low: low === null ? null : Math.max(-1, low),
  high,
});

function overloadedIn(runs: readonly ReplicationKept[]): Pick<ComparedVariant, "overloaded"> {
  const overloaded = runs.filter(({ isOverloaded }) => isOverloaded).length;
  return overloaded === 0 ? {} : { overloaded };
}

function unsuccessfulIn(
  runs: readonly ReplicationKept[],
  name: string,
): Pick<ComparedVariant, "unsuccessfulShare"> {
  const own = runs.flatMap(({ operations }) => operations.filter(({ operation }) => operation === name));
  const completed = own.reduce((sum, { count }) => sum + count, 0);
  const unsuccessful = own.reduce((sum, { failed, unknown }) => sum + failed + unknown, 0);
  return unsuccessful === 0 ? {} : { unsuccessfulShare: unsuccessful / (completed + unsuccessful) };
}

function measured(operation: Omit<OperationResult, "cdf">, metric: ComparedMetric): number {
  return metric === "throughput" ? operation.throughputPerSecond.mean : operation[`${metric}Nanos`]!.mean;
}

function overridesOf({ set, seed }: ComparisonOptions) {
  return { set: [...set], ...(seed === undefined ? {} : { seed }) };
}
