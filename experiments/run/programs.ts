/**
 * What programs call: the commands, by their names, with their options and defaults (docs/guides/experiments.md, "From TypeScript").
 *
 * A scenario is named as on the command line, by a path or a name of the catalogue, or given as text. What is wrong with it is a
 * `ScenarioError` with every mistake; what is wrong with the question is an error that says so.
 */

import { readFileSync, statSync } from "node:fs";
import { availableParallelism } from "node:os";
import { catalogue } from "../../scenarios/format/catalogue.ts";
import { PRECISION, REPLICATIONS, SEEDS, SENSITIVITY } from "../../scenarios/format/defaults.ts";
import { readTextFileSync } from "../../scenarios/format/files/text-file.ts";
import { suggestion } from "../../scenarios/format/problems.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import type { Explanation } from "../../scenarios/tracing/explanation.ts";
import type { SpaceTime } from "../../scenarios/tracing/space-time.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import { type CapacityOptions, type CapacityResult, findCapacity } from "../capacity/capacity.ts";
import {
  type ComparisonOptions,
  type ComparisonResult,
  compareScenarios,
  type ScenarioText,
} from "../compare/comparison.ts";
import {
  type ExplainRequest,
  runExplain,
  runStates,
  type StatesRequest,
  type TracedRunOptions,
} from "../explain/run-explain.ts";
import { runSpaceTime, type SpaceTimeRequest } from "../explain/run-space-time.ts";
import type { States } from "../explain/states.ts";
import { retireProgramThreads } from "../runner/threads.ts";
import type { Workers } from "../runner/workers.ts";
import { parseOver } from "../sweep/over.ts";
import { runSweep, type SweepResult } from "../sweep/sweep.ts";
import type { SweepOptions } from "../sweep/sweep-types.ts";
import { codeVersion } from "./code-version.ts";
import type { ScenarioResult } from "./result.ts";
import { type RunOptions, runScenario } from "./run.ts";

/** A path, a name of the catalogue, or a text with the name that errors and reports call it by and other files are looked up beside. */
export type ScenarioSource = string | ScenarioText;

/** As `--set` and `--seed`. */
export interface Changes {
  readonly set?: readonly string[];
  readonly seed?: number | undefined;
}

/** As `--on`: the address of a queue, whose workers make the runs (docs/guides/distributed-runs.md). */
interface Elsewhere {
  readonly on?: string | undefined;
}

/** What is optional on the command line is optional here. */
type Given<Options, Required extends keyof Options = never> = Partial<
  Omit<Options, Required | keyof Changes>
> &
  Pick<Options, Required> &
  Changes &
  Elsewhere;

export type SimulateOptions = Given<RunOptions>;

/** Runs every variant and replication of a scenario. */
export async function simulate(
  source: ScenarioSource,
  options: SimulateOptions = {},
): Promise<ScenarioResult> {
  const { set = [], seed, on, ...others } = given(options);
  const scenario = load(source, { set, seed });
  return by({ on, ...others }, (hands) => runScenario(scenario, { checked: false, ...others, ...hands }));
}

/** Variants of a scenario, or several scenarios, by pairs of replications. */
export async function compare(
  sources: ScenarioSource | readonly ScenarioSource[],
  options: Given<ComparisonOptions> = {},
): Promise<ComparisonResult> {
  const texts = (isSeveral(sources) ? sources : [sources]).map(textOf);
  if (texts.length === 0) throw new TypeError("there is no scenario to compare");
  const { metric, on, ...others } = given(options);
  const usual = { ...REPLICATIONS, precision: PRECISION, set: [] };
  return by({ on, ...others }, (hands) =>
    compareScenarios(texts, BOKISIM_VERSION, { ...usual, metric, ...others, ...hands }),
  );
}

/**
 * `over`: as on the command line, such as `boki.globalCut=100us..2ms:log:5`. Without it the load is varied, or with `constantsBy: 0.2` each
 * constant of the machines by 20 %. `journal`: the file where finished runs are kept. Where another version of bokisim has made some, the
 * result says whether this one went on with them (`notContinued`); `renew` makes all anew.
 */
export async function sweep(
  source: ScenarioSource,
  options: Given<Omit<SweepOptions, "over">, "journal"> & { readonly over?: readonly string[] },
): Promise<SweepResult> {
  const { over, on, ...others } = given(options, "journal");
  const { text, file } = textOf(source);
  const swept = over?.map((each) => {
    const parsed = parseOver(each);
    if (!parsed.ok) throw new RangeError(`"${each}" cannot be swept: ${parsed.reason}`);
    return parsed.swept;
  });
  const usual = { seeds: others.constantsBy === undefined ? SEEDS : SENSITIVITY.seeds, set: [] };
  return by({ on, ...others }, (hands) =>
    runSweep(text, file, codeVersion(), { ...usual, ...others, over: swept, ...hands }),
  );
}

/** The largest load at which a scenario keeps what is asked of it, such as `p99<20ms`. */
export async function capacity(
  source: ScenarioSource,
  options: Given<CapacityOptions, "slo">,
): Promise<CapacityResult> {
  const { text, file } = textOf(source);
  const { on, ...others } = given(options, "slo");
  const usual = { precision: PRECISION, seeds: SEEDS, set: [] };
  return by({ on, ...others }, (hands) =>
    findCapacity(text, file, BOKISIM_VERSION, { ...usual, ...others, ...hands }),
  );
}

/** Where the time of slow operations went, against ordinary ones. */
export async function explain(
  source: ScenarioSource,
  options: Given<ExplainRequest, "operation"> & Changes & TracedRunOptions,
): Promise<Explanation> {
  const {
    operation,
    percentile = 99,
    usualPercentile = 50,
    variant,
    replication = 0,
    ...rest
  } = given(options, "operation");
  const request = { operation, percentile, usualPercentile, variant, replication };
  return runExplain(load(source, rest), request, undefined, rest);
}

/** Who sent what to whom, in a stretch of time or for one operation. */
export async function spaceTime(
  source: ScenarioSource,
  options: Given<SpaceTimeRequest, "of"> & Changes & TracedRunOptions,
): Promise<SpaceTime> {
  const { of, nodes = [], variant, replication = 0, ...rest } = given(options, "of");
  return runSpaceTime(load(source, rest), { of, nodes, variant, replication }, undefined, rest);
}

/** The state of a process at a moment, and what changed until another. Times count from the start of the warm-up. */
export async function states(
  source: ScenarioSource,
  options: Given<StatesRequest, "node" | "atNanos"> & Changes & TracedRunOptions,
): Promise<States> {
  const { node, atNanos, untilNanos, variant, replication = 0, ...rest } = given(options, "node", "atNanos");
  return runStates(load(source, rest), { node, atNanos, untilNanos, variant, replication }, rest);
}

/** Reads and checks a scenario, without running it. */
export function load(source: ScenarioSource, changes: Changes = {}): AnyScenario {
  const { set = [], seed } = given(changes);
  const { text, file } = textOf(source);
  return loadAny(text, file, seed === undefined ? { set } : { set, seed });
}

const LISTS = ["set", "over", "slo", "nodes"];

/** What was given of the options, where nobody may have checked its types: a time that is no number would never come. */
function given<Options extends object>(
  options: Options,
  ...required: readonly (keyof Options & string)[]
): Options {
  for (const name of required) if (options?.[name] === undefined) throw new TypeError(`${name} is missing`);
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  for (const [name, value] of entries) {
    const wanted = wantedOf(name, value);
    if (wanted !== undefined)
      throw new TypeError(
        `${name} is ${typeof value === "string" ? `"${value}"` : value}; ${wanted} is wanted`,
      );
  }
  return Object.fromEntries(entries) as Options;
}

/** Undefined: the value will do. */
function wantedOf(name: string, value: unknown): string | undefined {
  if (LISTS.includes(name)) return Array.isArray(value) ? undefined : "a list";
  if (name === "jobs")
    return Number.isInteger(value) && (value as number) > 0 ? undefined : "a whole number from 1 on";
  if (name.endsWith("ercentile"))
    return (value as number) > 0 && (value as number) < 100 ? undefined : "a number between 0 and 100";
  const isTime = name.endsWith("Nanos");
  return (isTime || typeof value === "number") && !((value as number) >= 0)
    ? "a number from 0 on"
    : undefined;
}

/** Threads of this process, or the workers of a queue. */
async function by<T>(
  { on, jobs, workers }: Elsewhere & { readonly jobs?: number; readonly workers?: Workers | undefined },
  make: (hands: { readonly jobs: number; readonly workers: Workers | undefined }) => Promise<T>,
): Promise<T> {
  if (on === undefined) return make({ jobs: jobs ?? availableParallelism(), workers });
  const { withQueue } = await import("../runner/queue/queue.ts");
  return withQueue(on, { jobs }, ({ jobs, workers }) => make({ jobs, workers }));
}

function isSeveral(
  sources: ScenarioSource | readonly ScenarioSource[],
): sources is readonly ScenarioSource[] {
  return Array.isArray(sources);
}

/** With all that belongs to it as it is now. */
function textOf(source: ScenarioSource): ScenarioText {
  retireProgramThreads();
  if (typeof source !== "string") {
    if (typeof source?.text === "string" && typeof source.file === "string") return source;
    throw new TypeError(
      "a scenario is a path, a name of the catalogue, or a text with a name: { text, file }",
    );
  }
  // A report may lie in a directory that has the name of its scenario.
  if (statSync(source, { throwIfNoEntry: false })?.isDirectory() === false)
    return { text: readTextFileSync(source), file: source };
  const entries = catalogue();
  const entry = entries.find(({ name }) => name === source);
  if (entry === undefined) {
    const names = entries.map(({ name }) => name);
    throw new Error(
      `no file and no scenario of the catalogue is named ${source}${suggestion(source, names)}`,
    );
  }
  return { text: readFileSync(entry.file, "utf8"), file: entry.file };
}
