/**
 * `bokisim capacity`: the largest load at which a scenario keeps what is asked of it, for each of its variants, with a
 * confidence interval over seeds (docs/guides/capacity.md).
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
import { moreRoomFor } from "../run/system-queries.ts";
import { type Violated, violatedIn } from "../run/violated.ts";
import { type FoundWarmup, findWarmup, warmupSetting } from "../run/warmup.ts";
import { eachOf } from "../runner/each-of.ts";
import type { Workers } from "../runner/workers.ts";
import { type Backlog, growingBacklog } from "./backlog.ts";
import {
  type BrokenCondition,
  type BusyStations,
  busyStations,
  type CapacityLimit,
  type LiftedLimit,
  usualLimit,
} from "./limit.ts";
import { arrivalNoise, type RateField, rateFields, settingsFor, totalPerSecond } from "./load.ts";
import { probesExpected, type SearchResult, searchCapacity, startOf } from "./search.ts";
import { searchesAtATime } from "./turns.ts";

/** Of what was offered, this share must be answered: a queue that only grows may look fast for a while. */
const ANSWERED_SHARE_MIN = 0.95;
/** The load of the file is taken to be within this factor of the answer. */
const SPREAD = 64;
/** What lifts a limit has to carry so many times what was found: clearly more, and less than twice, because something else is next. */
const LIFTED_SHARE = 1.25;
/** Loads of the curve, as shares of what was found. Behind the knee there is little to see: what waits there depends on how long the run is. */
const CURVE_SHARES = [0.1, 0.25, 0.4, 0.55, 0.7, 0.8, 0.88, 0.94, 1, 1.05];
const LATENCIES: ReadonlySet<Metric> = new Set(["p50", "p75", "p90", "p95", "p99", "p999", "mean", "max"]);
/** In the place of an operation: all of them. */
const EVERY = "*";

export interface CapacityOptions {
  /** What must hold, such as `p99<20ms` (of every operation) or `append.p99 < 2ms`. */
  readonly slo: readonly string[];
  /** The answer of one seed is known to this share of it. */
  readonly precision: number;
  /** Seeds, each with a search of its own: the interval comes from them. */
  readonly seeds: number;
  readonly jobs: number;
  /** Who makes the runs; threads of this process unless somebody else does. @internal */
  readonly workers?: Workers | undefined;
  readonly set: readonly string[];
  readonly seed?: number | undefined;
  /** Only this variant, where the scenario has several. */
  readonly variant?: string | undefined;
  /** Whether to run each variant at loads on both sides of what was found, for the curve of latency over throughput. */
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
  /** Searches that are over, and all. */
  readonly searchesDone: number;
  readonly searches: number;
  readonly runsDone: number;
  /** Of all searches together, about: how many a search needs depends on what it finds. */
  readonly runsExpected: number;
}

export interface CapacityProbe {
  readonly perSecond: number;
  readonly held: boolean;
  /** What was measured of each condition; null: nothing. */
  readonly measured: readonly { readonly expression: string; readonly value: number | null }[];
  /** What a backlog waited for that kept growing, such as `workers of Mail`; absent where none did. */
  readonly backlog?: string;
}

/** What a run at one load says about the limit. */
interface Evidence extends BusyStations, Pick<VariantResult, "violationCounts"> {
  readonly measured: CapacityProbe["measured"];
  readonly broken: readonly BrokenCondition[];
}

export interface CapacitySearch {
  readonly seed: number;
  readonly kind: "found" | "never" | "always";
  /** Where it lies, to the precision asked for; the largest load tried where all held, null where none did. */
  readonly perSecond: number | null;
  /** In the order they were run. */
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
  /** Over the seeds, those that found an answer. Null: none did. */
  readonly perSecond: Estimate | null;
  readonly searches: readonly CapacitySearch[];
  /** Absent where no capacity was found, and in results of earlier versions. */
  readonly limit?: CapacityLimit;
  /** With `curve`, in the order of loads and seeds; empty where no capacity was found. */
  readonly curve: readonly CurvePoint[];
}

/** The largest load that each variant carries, what was tried to find it, and the latency over the load. */
export interface CapacityResult {
  readonly format: "bokisim-capacity-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  readonly file: string;
  readonly slo: readonly string[];
  /** Upper bounds of latencies among them. */
  readonly bounds: readonly { readonly expression: string; readonly latencyNanos: number }[];
  readonly precision: number;
  /** The fields that were multiplied, and what they are in the file. */
  readonly load: readonly RateField[];
  readonly variants: readonly CapacityVariant[];
  /** The warm-up at the load that is written, where it had to be found. */
  readonly warmup?: FoundWarmup;
  /** Somebody stopped it: searches that were not over, and variants without any, are missing. */
  readonly stopped?: boolean;
}

/** What `capacity` throws where the question is wrong, such as a promise about an operation that there is not. */
export class CapacityError extends InputError {
  override readonly name = "CapacityError";
}

interface Search {
  readonly variant: string;
  /** The scenario as it was when the search began. */
  readonly base: AnyScenario;
  readonly settings: readonly string[];
  readonly fields: readonly RateField[];
  readonly seed: number;
  /** The factor it begins with. */
  readonly start: number;
}

/** Throws a `ScenarioError` for a file that is wrong, and a `CapacityError` for a question that is. @internal */
export async function findCapacity(
  text: string,
  file: string,
  version: string,
  given: CapacityOptions,
): Promise<CapacityResult> {
  expectSeeds("--seeds", given.seeds);
  const conditions = given.slo.map(conditionOf);
  const base = loadAny(text, file, overridesOf(given, []));
  const options = { ...given, set: [...given.set, ...expecting(text, file, conditions, given)] };
  const { jobs, workers, signal } = options;
  // At the load that is written: it is looked for once, and not anew at every load.
  const warmup = await findWarmup(variantsOf(base), { jobs, workers, ...(signal && { signal }) });
  const searches = searchesOf(base, options, warmup);
  let searchesDone = 0;
  let runsDone = 0;
  const results: { search: Search; result: SearchResult<Evidence> }[] = [];
  const inTurn = pLimit(jobs);
  const atATime = searchesAtATime(searches.length, jobs);
  const searchOne = async (search: Search, signal: AbortSignal, index: number): Promise<void> => {
    const result = await searchCapacity(
      async (factor) => {
        const probe = await inTurn(async () => {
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
  // A variant whose searches were all cut short is left out.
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

/** What limits each variant with an answer; and, for that a run or two more, which setting lifts it. */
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
    const usual = usualLimit(ends);
    if (usual === undefined || perSecond === null) return;
    const { search, measured: _, violationCounts: __, ...limit } = usual;
    const lifted: LiftedLimit[] = [];
    limits.set(variant, { ...limit, lifted });
    const scenario = loadAny(text, file, { set: search.settings, ...applicationsOf(search.base) });
    const factor = (LIFTED_SHARE * perSecond.mean) / totalPerSecond(search.fields);
    for (const { path, from, to } of moreRoomFor(limit.full, scenario)) {
      if (signal.aborted) return;
      const settings = [...search.settings, `${path}=${to}`];
      if (!isRight(text, file, { ...search, settings })) continue;
      const lifting = { ...search, settings };
      const { held } = await probeAt(text, file, lifting, factor, conditions, { ...options, signal });
      lifted.push({ path, from, to, perSecond: totalPerSecond(search.fields, factor), held });
      if (held) return;
    }
  };
  await eachOf(variants, options.jobs, limitOf, options.signal);
  return limits;
}

/** More of one thing may need more of another: such a setting is none that can be recommended alone. */
function isRight(text: string, file: string, { settings, base }: Search): boolean {
  try {
    loadAny(text, file, { set: settings, ...applicationsOf(base) });
    return true;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

/** Each variant with an answer, at its share of it, with every seed. */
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
  // Where it was stopped there are holes, which `forEach` leaves out.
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
      // A run of its own for each seed; what the file expects is not what is asked here.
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

/** The scenario at `factor` times its load, once. */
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
  const judged = conditions.flatMap((condition) =>
    operationsMeant(condition, operations).map((operation) => ({
      operation: operation ?? null,
      ...evaluateExpectation({ ...condition.expectation, operation }, operations, faults),
    })),
  );
  const answeredShare = answeredOf(operations, totalPerSecond(search.fields, factor));
  const noise = arrivalNoise(search.fields, factor, durationNanos / SECOND);
  const broken: BrokenCondition[] = judged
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
    held: judged.length > 0 && broken.length === 0,
    evidence: {
      measured: judged.map(({ expression, measured }, i) => ({
        expression: conditions.length === judged.length ? expression : `${expression} #${i + 1}`,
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

/** `p99<20ms` is said of every operation. */
function conditionOf(text: string): Condition {
  const everyOperation = /^\s*\w+\s*[<>=]/.test(withPlainMetric(text));
  const parsed = parseExpectation(everyOperation ? `${EVERY}.${text.trim()}` : text);
  if (!parsed.ok) throw new CapacityError(`--slo ${JSON.stringify(text)}: ${parsed.reason}`);
  return { expectation: { ...parsed.value, expression: text.trim() }, everyOperation };
}

/**
 * Conditions of single operations are expectations of the scenario: so an operation that there is not is found out at once, and what
 * is measured only where it is asked for is measured.
 */
function expecting(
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
 * A condition of no operation in particular is for the calls of clients, which is what the load is counted in: all of them
 * together where they are counted so, and otherwise every operation.
 */
function operationsMeant(
  { expectation, everyOperation }: Condition,
  operations: readonly OperationResult[],
): (string | undefined)[] {
  if (!everyOperation) return [expectation.operation];
  const names = operations.map(({ operation }) => operation);
  return names.includes(ALL_REQUESTS) ? [ALL_REQUESTS] : names;
}

/** What all requests of an application together are measured as. */
const ALL_REQUESTS = "request";

/** Which share of the calls that were offered had an answer within the run; 1 where calls are not measured by themselves. */
function answeredOf(operations: readonly OperationResult[], offeredPerSecond: number): number {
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
