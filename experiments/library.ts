/**
 * The library functions that correspond to the commands, with the same options and defaults
 * (docs/guides/experiments.md, "From TypeScript").
 *
 * An invalid scenario throws a `ScenarioError` that lists every problem. Invalid options throw an error that
 * names the option.
 */

import { statSync } from "node:fs";
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { SHARED_EXPERIMENT_OPTIONS, warnOfUnknownOptions } from "../models/system/user-code/option-names.ts";
import { warnOnce } from "../models/system/user-code/warn-once.ts";
import { catalogue } from "../scenarios/format/catalogue.ts";
import { MATRIX_SEEDS, PRECISION, REPLICATIONS, SEEDS, SENSITIVITY } from "../scenarios/format/defaults.ts";
import { readTextFileSync } from "../scenarios/format/files/text-file.ts";
import { suggestion } from "../scenarios/format/problems.ts";
import type { AnyScenario } from "../scenarios/format/scenario.ts";
import { fittingFile, type ScenarioChanges } from "../scenarios/systems/earlier-set-up.ts";
import { loadAny } from "../scenarios/systems/load.ts";
import type { Explanation } from "../scenarios/tracing/explanation.ts";
import type { SpaceTime } from "../scenarios/tracing/space-time.ts";
import { BOKISIM_VERSION } from "../scenarios/version.ts";
import { type CapacityOptions, type CapacityResult, findCapacity } from "./capacity/capacity.ts";
import {
  type ComparisonOptions,
  type ComparisonResult,
  compareScenarios,
  type ScenarioText,
} from "./compare/comparison.ts";
import {
  type ExplainRequest,
  runExplain,
  runStates,
  type StatesRequest,
  type TracedRunOptions,
} from "./explain/run-explain.ts";
import { runSpaceTime, type SpaceTimeRequest } from "./explain/run-space-time.ts";
import type { States } from "./explain/states.ts";
import type { ScenarioResult } from "./result/result.ts";
import { type RunOptions, runScenario } from "./run/run.ts";
import { codeVersion } from "./runner/code-version.ts";
import { CACHE_BYTES_MAX, cacheDirectoryIn, resultCache } from "./runner/result-cache.ts";
import { retireProgramThreads } from "./runner/threads.ts";
import type { Workers } from "./runner/workers.ts";
import { parseOver } from "./sweep/over.ts";
import type { SweepResult } from "./sweep/result.ts";
import { runSweep } from "./sweep/sweep.ts";
import type { SweepOptions } from "./sweep/sweep-types.ts";

/**
 * A path, the name of a scenario in the catalogue, or `{ text, file }`. In the last form, `file` is the name
 * used in errors and reports, and relative paths are resolved against it.
 */
export type ScenarioSource = string | ScenarioText;

/** Overrides of a scenario, like `--set` and `--seed`. */
export interface Changes {
  /** Overrides of scenario fields, such as `["duration=2s", "boki.globalCut=1ms"]`. */
  readonly set?: readonly string[];
  /** The seed of the first replication. Default: the scenario's. */
  readonly seed?: number | undefined;
}

/** Like `--on`. */
interface RemoteOptions {
  /**
   * The address of a queue whose remote workers execute the runs (docs/guides/distributed-runs.md).
   * `explain`, `spaceTime` and `states` ignore it.
   */
  readonly on?: string | undefined;
}

/** A command's options, of which only `Required` are mandatory. */
type CommandOptions<Options, Required extends keyof Options = never> = Partial<
  Omit<Options, Required | keyof Changes>
> &
  Pick<Options, Required> &
  Changes &
  RemoteOptions;

interface CacheChoice {
  /**
   * A folder in which to keep finished runs and from which to reuse them, such as `out`, where the commands keep
   * theirs. Loaded programs must then read no other input. Default: every run is simulated.
   */
  readonly cache?: string | undefined;
}

/** The options of every experiment that executes many runs. */
const RUNNER_OPTIONS = {
  set: true,
  seed: true,
  on: true,
  signal: true,
  jobs: true,
  workers: true,
  cache: true,
} as const;

export type SimulateOptions = CommandOptions<RunOptions> & CacheChoice;

/** Runs every variant and replication of a scenario. */
export async function simulate(
  source: ScenarioSource,
  options: SimulateOptions = {},
): Promise<ScenarioResult> {
  warnOfUnknownOptions(
    "simulate",
    options,
    {
      ...RUNNER_OPTIONS,
      checked: true,
      onHistory: true,
      onCallHistory: true,
      trace: true,
      onTrace: true,
      onProgress: true,
    },
    SHARED_EXPERIMENT_OPTIONS,
  );
  const { set = [], seed, on, cache, ...others } = checkOptions(options);
  const scenario = load(source, { set, seed });
  return withWorkers({ on, cache, ...others }, (executor) =>
    runScenario(scenario, { checked: false, ...others, ...executor }),
  );
}

/** Compares the variants of a scenario, or several scenarios, using paired replications. */
export async function compare(
  sources: ScenarioSource | readonly ScenarioSource[],
  options: CommandOptions<ComparisonOptions> & CacheChoice = {},
): Promise<ComparisonResult> {
  warnOfUnknownOptions(
    "compare",
    options,
    {
      ...RUNNER_OPTIONS,
      metric: true,
      precision: true,
      replicationsMin: true,
      replicationsMax: true,
      onStart: true,
      onRun: true,
    },
    SHARED_EXPERIMENT_OPTIONS,
  );
  const { metric, on, cache, ...others } = checkOptions(options);
  const texts = (isSeveral(sources) ? sources : [sources]).map((each) => textOf(each, { ...others, metric }));
  if (texts.length === 0) throw new TypeError("there is no scenario to compare");
  const usual = { ...REPLICATIONS, precision: PRECISION, set: [] };
  return withWorkers({ on, cache, ...others }, (executor) =>
    compareScenarios(texts, BOKISIM_VERSION, { ...usual, metric, ...others, ...executor }),
  );
}

/**
 * Runs a parameter sweep.
 *
 * - `over` lists the fields to vary, in command-line syntax such as `boki.globalCut=100us..2ms:log:5`.
 *   Without it, the sweep varies the load.
 * - Each variant becomes one line. `variant` or `variants` selects some of them.
 * - `constantsBy: 0.2` instead varies each hardware and cost constant by 20%.
 * - `faults: {}` instead applies each kind of fault to each role.
 * - `journal` is the file that stores finished runs. If another version of bokisim wrote to it and this
 *   version cannot continue, the result's `notContinued` gives the reason. `renew` starts a new journal.
 */
export async function sweep(
  source: ScenarioSource,
  options: CommandOptions<Omit<SweepOptions, "over">, "journal"> &
    CacheChoice & {
      /** The fields to vary, each like a value of `--over`. Default: the load. */
      readonly over?: readonly string[];
    },
): Promise<SweepResult> {
  warnOfUnknownOptions(
    "sweep",
    options,
    {
      ...RUNNER_OPTIONS,
      over: true,
      constantsBy: true,
      faults: true,
      seeds: true,
      variant: true,
      variants: true,
      metric: true,
      journal: true,
      renew: true,
      onDamaged: true,
      onStale: true,
      onChecked: true,
      onRun: true,
    },
    SHARED_EXPERIMENT_OPTIONS,
  );
  const { over, on, cache, ...others } = checkOptions(options, "journal");
  if (others.faults)
    warnOfUnknownOptions("sweep's faults", others.faults, { roles: true, kinds: true, duration: true });
  const swept = over?.map((each) => {
    const parsed = parseOver(each);
    if (!parsed.ok) throw new RangeError(`cannot sweep "${each}": ${parsed.reason}`);
    return parsed.swept;
  });
  const { text, file } = textOf(source, {
    set: others.set,
    variant: others.variants ?? others.variant,
    over: swept,
    metric: others.metric,
  });
  const usual = {
    seeds: others.faults ? MATRIX_SEEDS : others.constantsBy === undefined ? SEEDS : SENSITIVITY.seeds,
    set: [],
  };
  return withWorkers({ on, cache, ...others }, (executor) =>
    runSweep(text, file, codeVersion(), { ...usual, ...others, over: swept, ...executor }),
  );
}

/** Finds the highest load at which a scenario meets a service-level objective, such as `p99<20ms`. */
export async function capacity(
  source: ScenarioSource,
  options: CommandOptions<CapacityOptions, "slo"> & CacheChoice,
): Promise<CapacityResult> {
  warnOfUnknownOptions(
    "capacity",
    options,
    {
      ...RUNNER_OPTIONS,
      slo: true,
      precision: true,
      seeds: true,
      variant: true,
      curve: true,
      onProbe: true,
      onCurve: true,
    },
    SHARED_EXPERIMENT_OPTIONS,
  );
  const { on, cache, ...others } = checkOptions(options, "slo");
  const { text, file } = textOf(source, others);
  const usual = { precision: PRECISION, seeds: SEEDS, set: [] };
  return withWorkers({ on, cache, ...others }, (executor) =>
    findCapacity(text, file, BOKISIM_VERSION, { ...usual, ...others, ...executor }),
  );
}

/** Explains a latency percentile by comparing where slow and typical operations spent their time. */
export async function explain(
  source: ScenarioSource,
  options: CommandOptions<ExplainRequest, "operation"> & Changes & TracedRunOptions,
): Promise<Explanation> {
  warnOfUnknownOptions(
    "explain",
    options,
    {
      set: true,
      seed: true,
      on: true,
      signal: true,
      variant: true,
      replication: true,
      onProgress: true,
      operation: true,
      percentile: true,
      usualPercentile: true,
    },
    SHARED_EXPERIMENT_OPTIONS,
  );
  const {
    operation,
    percentile = 99,
    usualPercentile = 50,
    variant,
    replication = 0,
    ...rest
  } = checkOptions(options, "operation");
  const request = { operation, percentile, usualPercentile, variant, replication };
  return runExplain(load(source, { set: rest.set ?? [], seed: rest.seed }), request, undefined, rest);
}

/**
 * Returns a space-time diagram: the messages between processes in a time window, or those of one operation.
 */
export async function spaceTime(
  source: ScenarioSource,
  options: CommandOptions<SpaceTimeRequest, "of"> & Changes & TracedRunOptions,
): Promise<SpaceTime> {
  warnOfUnknownOptions(
    "spaceTime",
    options,
    {
      set: true,
      seed: true,
      on: true,
      signal: true,
      variant: true,
      replication: true,
      onProgress: true,
      of: true,
      nodes: true,
    },
    SHARED_EXPERIMENT_OPTIONS,
  );
  const { of, nodes = [], variant, replication = 0, ...rest } = checkOptions(options, "of");
  if (typeof of === "object") warnOfUnknownOptions<object>("spaceTime({ of })", of, DIAGRAM_SUBJECT);
  const op = typeof of === "object" && "operation" in of ? of.operation : undefined;
  return runSpaceTime(
    loadFitting(source, { set: rest.set ?? [], seed: rest.seed }, op),
    { of, nodes, variant, replication },
    undefined,
    rest,
  );
}

/**
 * Returns the state of a process at a given time and its changes until a later time. Times count from the
 * start of the warm-up.
 */
export async function states(
  source: ScenarioSource,
  options: CommandOptions<StatesRequest, "node" | "atNanos"> & Changes & TracedRunOptions,
): Promise<States> {
  warnOfUnknownOptions(
    "states",
    options,
    {
      set: true,
      seed: true,
      on: true,
      signal: true,
      variant: true,
      replication: true,
      onProgress: true,
      node: true,
      atNanos: true,
      untilNanos: true,
      changesOnly: true,
    },
    SHARED_EXPERIMENT_OPTIONS,
  );
  const {
    node,
    atNanos,
    untilNanos,
    changesOnly,
    variant,
    replication = 0,
    ...rest
  } = checkOptions(options, "node", "atNanos");
  return runStates(
    load(source, { set: rest.set ?? [], seed: rest.seed }),
    { node, atNanos, untilNanos, changesOnly, variant, replication },
    rest,
  );
}

/** Loads and validates a scenario without running it. */
export function load(source: ScenarioSource, changes: Changes = {}): AnyScenario {
  warnOfUnknownOptions("load", changes, { set: true, seed: true }, SHARED_EXPERIMENT_OPTIONS);
  return loadFitting(source, checkOptions(changes));
}

function loadFitting(source: ScenarioSource, { set = [], seed }: Changes, op?: string): AnyScenario {
  const { text, file } = textOf(source, { set, op });
  return loadAny(text, file, seed === undefined ? { set } : { set, seed });
}

const DIAGRAM_SUBJECT = { fromNanos: true, untilNanos: true, operation: true, percentile: true };

const LISTS = ["set", "over", "slo", "nodes"];

/**
 * Validates options at run time and drops undefined ones. JavaScript callers have no type checks, and a run
 * to a time of NaN would never end.
 */
function checkOptions<Options extends object>(
  options: Options,
  ...required: readonly (keyof Options & string)[]
): Options {
  for (const name of required) if (options?.[name] === undefined) throw new TypeError(`${name} is missing`);
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  for (const [name, value] of entries) {
    const wanted = expectedValue(name, value);
    if (wanted !== undefined)
      throw new TypeError(
        `${name} must be ${wanted}, but is ${typeof value === "string" ? `"${value}"` : value}`,
      );
  }
  return Object.fromEntries(entries) as Options;
}

/** Describes the values that an option accepts. Returns undefined if the given value is valid. */
function expectedValue(name: string, value: unknown): string | undefined {
  if (LISTS.includes(name)) return Array.isArray(value) ? undefined : "an array";
  if (name === "cache")
    return typeof value === "string" && value !== "" ? undefined : 'a folder, such as "out"';
  if (name === "jobs")
    return Number.isInteger(value) && (value as number) > 0 ? undefined : "a positive integer";
  if (name.endsWith("ercentile"))
    return (value as number) > 0 && (value as number) < 100 ? undefined : "a number between 0 and 100";
  const isTime = name.endsWith("Nanos");
  return (isTime || typeof value === "number") && !((value as number) >= 0)
    ? "a non-negative number"
    : undefined;
}

/** Runs an experiment on local threads or, with `on`, on remote workers. */
async function withWorkers<T>(
  {
    on,
    cache,
    jobs,
    workers,
  }: RemoteOptions & CacheChoice & { readonly jobs?: number; readonly workers?: Workers | undefined },
  make: (executor: { readonly jobs: number; readonly workers: Workers | undefined }) => Promise<T>,
): Promise<T> {
  if (on !== undefined) {
    const { withQueue } = await import("./runner/queue/queue.ts");
    return withQueue(on, { jobs }, ({ jobs, workers }) => make({ jobs, workers }));
  }
  const local = { jobs: jobs ?? availableParallelism(), workers };
  if (cache === undefined) return make(local);
  const directory = cacheDirectoryIn(resolve(cache));
  const kept = resultCache({
    directory: () => directory,
    isKept: true,
    uncached: workers,
    addedBytesMax: CACHE_BYTES_MAX,
  });
  return make({ ...local, workers: kept.workers }).finally(() => kept.close(true));
}

function isSeveral(
  sources: ScenarioSource | readonly ScenarioSource[],
): sources is readonly ScenarioSource[] {
  return Array.isArray(sources);
}

/**
 * Reads a scenario's text. Also retires the threads that ran user programs, whose inputs may have changed.
 */
function textOf(source: ScenarioSource, changes: ScenarioChanges): ScenarioText {
  retireProgramThreads();
  if (typeof source !== "string") {
    if (typeof source?.text === "string" && typeof source.file === "string") return source;
    throw new TypeError("a scenario must be a path, a name from the catalogue, or { text, file }");
  }
  const file = fittingFile(fileOf(source), changes, (text) => warnOnce(text, () => text));
  return { text: readTextFileSync(file), file };
}

function fileOf(source: string): string {
  // Directories are skipped, because a report's directory may have the same name as its scenario.
  if (statSync(source, { throwIfNoEntry: false })?.isDirectory() === false) return source;
  const entries = catalogue();
  const entry = entries.find(({ name }) => name === source);
  if (entry === undefined) {
    const names = entries.map(({ name }) => name);
    throw new Error(
      `${source} is neither a file nor a scenario in the catalogue${suggestion(source, names)}`,
    );
  }
  return entry.file;
}
