/**
 * `bokisim capacity`: finds the highest load at which each variant of a scenario meets a service-level
 * objective (SLO), with a confidence interval over seeds (docs/guides/experiments.md, "Capacity").
 */

import pLimit from "p-limit";
import { parseExpectation } from "../../scenarios/format/expectation-text.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { withPlainMetric } from "../../scenarios/format/metric-names.ts";
import { ScenarioError } from "../../scenarios/format/problems.ts";
import type { AnyScenario, Expectation, Metric } from "../../scenarios/format/scenario.ts";
import { settingsAlone, variantsOf } from "../../scenarios/format/variants.ts";
import { applicationsOf, loadAny } from "../../scenarios/systems/load.ts";
import { type Estimate, estimate } from "../../sim/metrics/statistics.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { evaluateExpectation } from "../run/expectations.ts";
import type { OperationResult, VariantResult } from "../run/result.ts";
import { runScenario } from "../run/run.ts";
import { expectSeeds } from "../run/seeds.ts";
import { scalingStepsFor } from "../run/system-queries.ts";
import { type Violated, violatedIn } from "../run/violated.ts";
import { type FoundWarmup, findWarmup, warmupSetting } from "../run/warmup.ts";
import { eachOf } from "../runner/each-of.ts";
import type { Workers } from "../runner/workers.ts";
import { type Backlog, growingBacklog } from "./backlog.ts";
import { searchConcurrency } from "./concurrency.ts";
import {
  type BrokenCondition,
  type BusyStations,
  busyStations,
  type CapacityLimit,
  type LiftedLimit,
  mostCommonLimit,
} from "./limit.ts";
import { arrivalNoise, type RateField, rateFields, settingsFor, totalPerSecond } from "./load.ts";
import { probesExpected, type SearchResult, searchCapacity, startOf } from "./search.ts";

/**
 * The fraction of offered calls that must complete. Latency alone is not enough: a growing queue looks fast
 * at first.
 */
const ANSWERED_SHARE_MIN = 0.95;
/** The search covers loads within this factor of the scenario's load, in both directions. */
const SPREAD = 64;
/**
 * A suggested fix must sustain this multiple of the capacity. The factor is well below 2, because doubling
 * one resource usually exposes the next bottleneck.
 */
const FIX_LOAD_FACTOR = 1.25;
/**
 * The loads of the latency curve, as fractions of the capacity. Few lie past the knee, where latency only
 * depends on the length of the run.
 */
const CURVE_SHARES = [0.1, 0.25, 0.4, 0.55, 0.7, 0.8, 0.88, 0.94, 1, 1.05];
const LATENCIES: ReadonlySet<Metric> = new Set(["p50", "p75", "p90", "p95", "p99", "p999", "mean", "max"]);
/** A wildcard for the operation name. */
const EVERY = "*";

export interface CapacityOptions {
  /** The conditions to meet, such as `p99<20ms` (for every operation) or `append.p99 < 2ms`. */
  readonly slo: readonly string[];
  /** The relative precision of each search, such as 0.02. */
  readonly precision: number;
  /** The number of seeds. Each has a separate search, and their spread gives the confidence interval. */
  readonly seeds: number;
  readonly jobs: number;
  /** Executes the runs. Default: threads of this process. @internal */
  readonly workers?: Workers | undefined;
  readonly set: readonly string[];
  readonly seed?: number | undefined;
  /** Searches only this variant. */
  readonly variant?: string | undefined;
  /**
   * Whether to also run each variant at loads below and above its capacity, for a latency-throughput curve.
   */
  readonly curve?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProbe?: ((probe: ProbeProgress) => void) | undefined;
  readonly onCurve?: ((run: CurveProgress) => void) | undefined;
}

export interface CurveProgress {
  readonly variant: string;
  readonly seed: number;
  readonly perSecond: number;
  readonly runsDone: number;
  readonly runs: number;
}

export interface ProbeProgress {
  readonly variant: string;
  readonly seed: number;
  readonly perSecond: number;
  readonly held: boolean;
  /** The number of finished searches, out of `searches`. */
  readonly searchesDone: number;
  readonly searches: number;
  readonly runsDone: number;
  /** An estimate of the runs that all searches need. The exact number depends on their results. */
  readonly runsExpected: number;
}

export interface CapacityProbe {
  readonly perSecond: number;
  readonly held: boolean;
  /** The measured value for each condition, or null if there was nothing to measure. */
  readonly measured: readonly { readonly expression: string; readonly value: number | null }[];
  /** The pool with a growing backlog, such as `workers of Mail`. Absent if there was none. */
  readonly backlog?: string;
}

/** The measurements of one run that explain why it met or missed the SLO. */
interface Evidence extends BusyStations, Pick<VariantResult, "violationCounts"> {
  readonly measured: CapacityProbe["measured"];
  readonly broken: readonly BrokenCondition[];
}

export interface CapacitySearch {
  readonly seed: number;
  readonly kind: "found" | "never" | "always";
  /**
   * The capacity, to the requested precision. If every load met the SLO, the highest load tried. Null if none
   * did.
   */
  readonly perSecond: number | null;
  /** The runs of the search, in order. */
  readonly probes: readonly CapacityProbe[];
}

/** One run at one load. */
export interface CurvePoint {
  readonly seed: number;
  readonly offeredPerSecond: number;
  readonly operations: readonly {
    readonly operation: string;
    readonly completedPerSecond: number;
    readonly p50Nanos: number;
    readonly p99Nanos: number;
  }[];
}

export interface CapacityVariant extends Violated {
  readonly variant: string;
  /** The capacity, estimated from the searches that found one. Null if none did. */
  readonly perSecond: Estimate | null;
  readonly searches: readonly CapacitySearch[];
  /** The bottleneck. Absent if no capacity was found, and in results of earlier versions. */
  readonly limit?: CapacityLimit;
  /**
   * The latency-throughput curve, ordered by load and seed. Empty without `curve`, or if no capacity was
   * found.
   */
  readonly curve: readonly CurvePoint[];
}

/** The highest load that each variant sustains, the runs that found it, and the latency at each load. */
export interface CapacityResult {
  readonly format: "bokisim-capacity-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  readonly file: string;
  readonly slo: readonly string[];
  /** The conditions of `slo` that are upper bounds on a latency. */
  readonly bounds: readonly { readonly expression: string; readonly latencyNanos: number }[];
  readonly precision: number;
  /** The rate fields that the search scaled, with their values in the scenario. */
  readonly load: readonly RateField[];
  readonly variants: readonly CapacityVariant[];
  /** With `warmup: auto`, the warm-up detected at the scenario's own load. */
  readonly warmup?: FoundWarmup;
  /**
   * Whether the command was interrupted. Unfinished searches are omitted, as are variants with no finished
   * search.
   */
  readonly stopped?: boolean;
}

/** Thrown by `capacity` if its options are invalid, for example if a condition names an unknown operation. */
export class CapacityError extends InputError {
  override readonly name = "CapacityError";
}

interface Search {
  readonly variant: string;
  /** The scenario as loaded when the search began. */
  readonly base: AnyScenario;
  readonly settings: readonly string[];
  readonly fields: readonly RateField[];
  readonly seed: number;
  /** The first load factor to try. */
  readonly start: number;
}

/**
 * Throws `ScenarioError` if the scenario file is invalid, and `CapacityError` if the search options are
 * invalid. @internal
 */
export async function findCapacity(
  text: string,
  file: string,
  version: string,
  given: CapacityOptions,
): Promise<CapacityResult> {
  expectSeeds("--seeds", given.seeds);
  const conditions = given.slo.map(conditionOf);
  const base = loadAny(text, file, overridesOf(given, []));
  const options = { ...given, set: [...given.set, ...expectationSettings(text, file, conditions, given)] };
  const { jobs, workers, signal } = options;
  // The warm-up is detected once, at the scenario's own load, and used at every load.
  const warmup = await findWarmup(variantsOf(base), { jobs, workers, ...(signal && { signal }) });
  const searches = searchesOf(base, options, warmup);
  let searchesDone = 0;
  let runsDone = 0;
  const results: { search: Search; result: SearchResult<Evidence> }[] = [];
  const limitRuns = pLimit(jobs);
  const atATime = searchConcurrency(searches.length, jobs);
  const searchOne = async (search: Search, signal: AbortSignal, index: number): Promise<void> => {
    const result = await searchCapacity(
      async (factor) => {
        const probe = await limitRuns(async () => {
          signal.throwIfAborted();
          return probeAt(text, file, search, factor, conditions, { ...options, signal });
        });
        const perSecond = totalPerSecond(search.fields, factor);
        const { variant, seed } = search;
        runsDone++;
        options.onProbe?.({
          variant,
          seed,
          perSecond,
          held: probe.held,
          searchesDone,
          searches: searches.length,
          runsDone,
          runsExpected: Math.max(runsDone, searches.length * probesExpected(options.precision)),
        });
        return probe;
      },
      { precision: options.precision, spread: SPREAD, start: search.start },
    );
    searchesDone++;
    results[index] = { search, result };
  };
  await eachOf(searches, atATime, searchOne, signal);
  if (searchesDone === 0) throw signal?.reason;
  // A variant with no finished search is omitted.
  const variants = [...new Set(results.flatMap(({ search }) => search.variant))].map((variant) => {
    const own = results.filter(({ search }) => search.variant === variant);
    const found = own
      .map(searchResult)
      .flatMap(({ kind, perSecond }) => (kind === "found" ? [perSecond!] : []));
    return { variant, own, perSecond: found.length === 0 ? null : estimate(found) };
  });
  const limits = await limitsOf(text, file, variants, conditions, options);
  const curves = options.curve === true ? await runCurves(text, file, variants, options) : undefined;
  return {
    format: "bokisim-capacity-1",
    bokisimVersion: version,
    scenario: base.name,
    file: base.file,
    slo: options.slo,
    bounds: conditions
      .filter(
        ({ expectation: { metric, comparison } }) => LATENCIES.has(metric) && comparison.startsWith("<"),
      )
      .map(({ expectation: { expression, value } }) => ({ expression, latencyNanos: value })),
    precision: options.precision,
    load: searches[0]!.fields,
    variants: variants.map(({ variant, own, perSecond }) => ({
      variant,
      perSecond,
      searches: own.map(searchResult),
      ...violatedIn(own.flatMap(({ result }) => result.probes.map(({ evidence }) => evidence))),
      ...(limits.has(variant) ? { limit: limits.get(variant)! } : {}),
      curve: curves?.get(variant) ?? [],
    })),
    ...(warmup === undefined ? {} : { warmup }),
    ...(signal?.aborted === true ? { stopped: true } : {}),
  };
}

interface SearchedVariant {
  readonly variant: string;
  readonly own: readonly { readonly search: Search; readonly result: SearchResult<Evidence> }[];
  readonly perSecond: Estimate | null;
}

/** Identifies each variant's bottleneck, and spends a few more runs on finding a setting that removes it. */
async function limitsOf(
  text: string,
  file: string,
  variants: readonly SearchedVariant[],
  conditions: readonly Condition[],
  options: CapacityOptions,
): Promise<Map<string, CapacityLimit>> {
  const limits = new Map<string, CapacityLimit>();
  const limitOf = async (
    { variant, own, perSecond }: SearchedVariant,
    signal: AbortSignal,
  ): Promise<void> => {
    const ends = own.flatMap(({ search, result }) => {
      const [least] = result.probes.filter(({ held }) => !held).sort((a, b) => a.factor - b.factor);
      return result.kind !== "found" || least === undefined
        ? []
        : [{ search, perSecond: totalPerSecond(search.fields, least.factor), ...least.evidence }];
    });
    const usual = mostCommonLimit(ends);
    if (usual === undefined || perSecond === null) return;
    const { search, measured: _, violationCounts: __, ...limit } = usual;
    const lifted: LiftedLimit[] = [];
    limits.set(variant, { ...limit, lifted });
    const scenario = loadAny(text, file, { set: search.settings, ...applicationsOf(search.base) });
    const factor = (FIX_LOAD_FACTOR * perSecond.mean) / totalPerSecond(search.fields);
    for (const { path, from, to } of scalingStepsFor(limit.full, scenario)) {
      if (signal.aborted) return;
      const settings = [...search.settings, `${path}=${to}`];
      if (!isValidScenario(text, file, { ...search, settings })) continue;
      const lifting = { ...search, settings };
      const { held } = await probeAt(text, file, lifting, factor, conditions, { ...options, signal });
      lifted.push({ path, from, to, perSecond: totalPerSecond(search.fields, factor), held });
      if (held) return;
    }
  };
  await eachOf(variants, options.jobs, limitOf, options.signal);
  return limits;
}

/**
 * Whether the scenario is valid with these settings. A setting that requires another change is not suggested.
 */
function isValidScenario(text: string, file: string, { settings, base }: Search): boolean {
  try {
    loadAny(text, file, { set: settings, ...applicationsOf(base) });
    return true;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

/** Runs each variant that has a capacity at fractions of that capacity, with every seed. */
async function runCurves(
  text: string,
  file: string,
  variants: readonly SearchedVariant[],
  options: CapacityOptions,
): Promise<Map<string, CurvePoint[]>> {
  const wanted = variants.flatMap(({ perSecond, own }) =>
    perSecond === null
      ? []
      : CURVE_SHARES.flatMap((share) =>
          own.map(({ search }) => ({ search, perSecond: share * perSecond.mean })),
        ),
  );
  const points: CurvePoint[] = [];
  let runsDone = 0;
  const runOne = async (
    { search, perSecond }: (typeof wanted)[number],
    signal: AbortSignal,
    index: number,
  ): Promise<void> => {
    const factor = perSecond / totalPerSecond(search.fields);
    const { operations } = (await runAt(text, file, search, factor, { ...options, signal })).variant;
    const offeredPerSecond = totalPerSecond(search.fields, factor);
    points[index] = {
      seed: search.seed,
      offeredPerSecond,
      operations: operations.map(({ operation, throughputPerSecond, p50Nanos, p99Nanos }) => ({
        operation,
        completedPerSecond: throughputPerSecond.mean,
        p50Nanos: p50Nanos.mean,
        p99Nanos: p99Nanos.mean,
      })),
    };
    runsDone++;
    options.onCurve?.({
      variant: search.variant,
      seed: search.seed,
      perSecond: offeredPerSecond,
      runsDone,
      runs: wanted.length,
    });
  };
  await eachOf(wanted, options.jobs, runOne, options.signal);
  const curves = new Map<string, CurvePoint[]>();
  // An interrupted command leaves holes in the array, which `forEach` skips.
  points.forEach((point, index) => {
    const { variant } = wanted[index]!.search;
    curves.set(variant, [...(curves.get(variant) ?? []), point]);
  });
  return curves;
}

function searchesOf(
  base: AnyScenario,
  { set, seed, seeds }: CapacityOptions,
  warmup: FoundWarmup | undefined,
): Search[] {
  return variantsOf(base).flatMap(({ name, settings, scenario }) => {
    const load = rateFields(scenario.written);
    if (!load.ok) throw new CapacityError(load.reason);
    const own = [
      ...set,
      ...(base.variants.length === 0 ? [] : settingsAlone({ settings })),
      ...(warmup !== undefined && scenario.detectWarmup ? [warmupSetting(warmup.nanos)] : []),
      // Each seed is a separate run, and the SLO replaces the scenario's expectations.
      "replications=1",
      "expect=[]",
    ];
    return Array.from({ length: seeds }, (_, i) => ({
      variant: name,
      base,
      settings: own,
      fields: load.fields,
      seed: (seed ?? base.seed) + i,
      start: startOf(i, seeds),
    }));
  });
}

/** Runs the scenario once at `factor` times its load. */
async function runAt(
  text: string,
  file: string,
  { settings, fields, seed, base }: Search,
  factor: number,
  { signal, workers }: CapacityOptions,
): Promise<{
  readonly durationNanos: Nanos;
  readonly variant: VariantResult;
  readonly backlog: Backlog | undefined;
}> {
  const set = [...settings, ...settingsFor(fields, factor)];
  const scenario = loadAny(text, file, { set, seed, ...applicationsOf(base) });
  let backlog: Backlog | undefined;
  const result = await runScenario(scenario, {
    jobs: 1,
    workers,
    checked: false,
    ...(signal && { signal }),
    onPlaces: (places) => {
      backlog = growingBacklog(places, scenario.warmupNanos);
    },
  });
  return { durationNanos: result.durationNanos, variant: result.variants[0]!, backlog };
}

async function probeAt(
  text: string,
  file: string,
  search: Search,
  factor: number,
  conditions: readonly Condition[],
  options: CapacityOptions,
): Promise<{ held: boolean; evidence: Evidence }> {
  const { durationNanos, variant, backlog } = await runAt(text, file, search, factor, options);
  const { operations, faults } = variant;
  const evaluated = conditions.flatMap((condition) =>
    operationsCovered(condition, operations).map((operation) => ({
      operation: operation ?? null,
      ...evaluateExpectation({ ...condition.expectation, operation }, operations, faults),
    })),
  );
  const answeredShare = completedFraction(operations, totalPerSecond(search.fields, factor));
  const noise = arrivalNoise(search.fields, factor, durationNanos / SECOND);
  const broken: BrokenCondition[] = evaluated
    .filter(({ held }) => !held)
    .map(({ expression, operation, measured }) => ({ expression, operation, value: measured }));
  if (answeredShare < ANSWERED_SHARE_MIN - noise) {
    broken.push({ expression: "answered", operation: null, value: answeredShare });
  }
  if (backlog !== undefined) {
    broken.push({
      expression: "backlog",
      operation: null,
      value: backlog.growthPerSecond,
      place: backlog.place,
    });
  }
  return {
    held: evaluated.length > 0 && broken.length === 0,
    evidence: {
      measured: evaluated.map(({ expression, measured }, i) => ({
        expression: conditions.length === evaluated.length ? expression : `${expression} #${i + 1}`,
        value: measured,
      })),
      broken,
      ...busyStations(variant),
      violationCounts: variant.violationCounts,
    },
  };
}

interface Condition {
  readonly expectation: Expectation;
  readonly everyOperation: boolean;
}

/** Parses a condition. One without an operation, such as `p99<20ms`, applies to every operation. */
function conditionOf(text: string): Condition {
  const everyOperation = /^\s*\w+\s*[<>=]/.test(withPlainMetric(text));
  const parsed = parseExpectation(everyOperation ? `${EVERY}.${text.trim()}` : text);
  if (!parsed.ok) throw new CapacityError(`--slo ${JSON.stringify(text)}: ${parsed.reason}`);
  return { expectation: { ...parsed.value, expression: text.trim() }, everyOperation };
}

/**
 * Returns the `--set` value that turns conditions on named operations into expectations of the scenario. This
 * rejects unknown operations before any run, and enables measurements that are taken only on demand.
 */
function expectationSettings(
  text: string,
  file: string,
  conditions: readonly Condition[],
  options: CapacityOptions,
): string[] {
  const named = conditions.filter(({ everyOperation }) => !everyOperation);
  const setting = (of: readonly Condition[]) =>
    `expect=${JSON.stringify(of.map(({ expectation }) => expectation.expression))}`;
  for (const each of named) {
    try {
      loadAny(text, file, overridesOf(options, [setting([each])]));
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      throw new CapacityError(`--slo: ${error.problems[0]!.message}`);
    }
  }
  return named.length === 0 ? [] : [setting(named)];
}

/**
 * Returns the operations that a condition applies to. A condition without an operation applies to `request`,
 * the total of all client calls, if the system reports it. Otherwise it applies to every operation.
 */
function operationsCovered(
  { expectation, everyOperation }: Condition,
  operations: readonly OperationResult[],
): (string | undefined)[] {
  if (!everyOperation) return [expectation.operation];
  const names = operations.map(({ operation }) => operation);
  return names.includes(ALL_REQUESTS) ? [ALL_REQUESTS] : names;
}

/** The operation that covers all requests of an application. */
const ALL_REQUESTS = "request";

/**
 * Returns the fraction of offered calls that completed within the run, or 1 if the system does not measure
 * calls.
 */
function completedFraction(operations: readonly OperationResult[], offeredPerSecond: number): number {
  const calls = operations.filter(
    ({ operation }) => operation === ALL_REQUESTS || operation.startsWith("call "),
  );
  const answered = calls.reduce((sum, { throughputPerSecond }) => sum + throughputPerSecond.mean, 0);
  return calls.length === 0 ? 1 : answered / offeredPerSecond;
}

function searchResult({
  search,
  result,
}: {
  search: Search;
  result: SearchResult<Evidence>;
}): CapacitySearch {
  const { kind, probes } = result;
  const held = probes.filter((each) => each.held).map(({ factor }) => factor);
  const largest = held.length === 0 ? null : totalPerSecond(search.fields, Math.max(...held));
  return {
    seed: search.seed,
    kind,
    perSecond: kind === "found" ? totalPerSecond(search.fields, result.factor) : largest,
    probes: probes.map(({ factor, held, evidence: { measured, broken } }) => {
      const backlog = broken.find(({ place }) => place !== undefined)?.place;
      const perSecond = totalPerSecond(search.fields, factor);
      return { perSecond, held, measured, ...(backlog !== undefined && { backlog }) };
    }),
  };
}

function overridesOf({ set, seed, variant }: CapacityOptions, more: readonly string[]) {
  return {
    set: [...set, ...more],
    ...(seed === undefined ? {} : { seed }),
    ...(variant === undefined ? {} : { variant }),
  };
}
