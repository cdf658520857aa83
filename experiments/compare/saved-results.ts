/** Compares the saved results of `bokisim run` (docs/reference/experiments.md, "Comparing saved results"). */

import { basename, dirname, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { OperationMetric } from "../../scenarios/format/metrics.ts";
import { findNamed } from "../../scenarios/format/variants.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import type { ReplicationSummary, ScenarioResult, VariantResult } from "../result/result.ts";
import { lacksMetric, replicationSummary } from "../run/metrics.ts";
import { groupWarnings } from "../warnings/merge.ts";
import { shownWarnings, storeWarnings, warningsIn } from "../warnings/stored.ts";
import { intervalWarnings } from "./caveats.ts";
import {
  ComparisonError,
  type ComparisonResult,
  precisionOf,
  primaryOperations,
  readMetric,
} from "./comparison.ts";
import { timelineIn } from "./fault-costs.ts";
import { type ComparedVariant, summarise } from "./summarise.ts";

export interface ResultFile {
  readonly file: string;
  readonly result: ScenarioResult;
}

interface SavedOptions {
  readonly metric?: string | undefined;
  readonly variant?: string | undefined;
  readonly precision: number;
}

/** One variant of one result, with the name that the comparison gives it. */
interface Side extends ResultFile {
  readonly name: string;
  readonly variant: VariantResult;
}

/** Compares several results, or the variants of a single one. Throws `ComparisonError` if they cannot be paired. */
export function compareResults(saved: readonly ResultFile[], options: SavedOptions): ComparisonResult {
  const sides = sidesOf(saved, options.variant);
  const seeds = sides
    .map(({ variant }) => variant.seeds)
    .reduce((a, b) => a.filter((seed) => b.includes(seed)));
  const ranges = sides
    .map(({ name, variant }) => `"${name}" has ${variant.seeds.length} from seed ${variant.seeds[0]}`)
    .join(", ");
  if (seeds.length === 0)
    throw new ComparisonError(
      `The replications have no seed in common: ${ranges}. Run with the same --seed.`,
    );
  const results = sides.map((side) => runsOf(side, seeds));
  const requested = options.metric === undefined ? undefined : readMetric(options.metric);
  const lacking = requested && sides.find((_, i) => results[i]!.some((run) => lacksMetric(run, requested)));
  if (lacking)
    throw new ComparisonError(
      `${lacking.file} did not measure ${options.metric}. ${requested.metric === "success" ? 'Add it to "expect" and run' : "Run the scenario"} again.`,
    );
  const primary = primaryOperations(results, requested);
  const metric: OperationMetric = requested ?? { operation: primary[0]!, metric: "p99" };
  const variants = summarise(results, primary, metric).map((summary, i): ComparedVariant => {
    const { name, file, result, variant } = sides[i]!;
    // Some warnings concern the whole result, so no single replication has them.
    const groups = groupWarnings([warningsIn(summary), shownWarnings(variant)]);
    return {
      variant: name,
      file,
      ...(result.source?.code && { code: result.source.code }),
      settings: variant.settings,
      ...(variant.variedSettings && { variedSettings: variant.variedSettings }),
      ...summary,
      ...(summary.faultCosts && timelineIn(variant, result.warmupNanos)),
      ...storeWarnings(groups.map(([first]) => first!.warning)),
    };
  });
  const warnings = requested ? intervalWarnings(results, requested) : [];
  if (sides.some(({ variant }) => variant.seeds.length > seeds.length))
    warnings.push(`Warning: only the replications with common seeds are compared: ${ranges}.`);
  return {
    format: "bokisim-comparison-1",
    bokisimVersion: BOKISIM_VERSION,
    scenario: saved.length === 1 ? saved[0]!.result.scenario : sides.map(({ name }) => name).join(" and "),
    metric,
    precision: options.precision,
    seeds,
    ...precisionOf(variants, options),
    variants,
    ...(warnings.length > 0 && { warnings }),
    provenance: saved.length === 1 ? [] : [codeSentence(sides), scenarioSentence(sides)],
  };
}

function sidesOf(saved: readonly ResultFile[], wanted: string | undefined): Side[] {
  if (saved.length === 1) {
    const { file, result } = saved[0]!;
    if (result.variants.length < 2 || wanted !== undefined)
      throw new ComparisonError(`One variant of ${file} cannot be compared alone. Name a second result.`);
    return result.variants.map((variant) => ({ file, result, variant, name: variant.variant }));
  }
  const paths = saved.map(({ file }) => resolve(file));
  if (!areDistinct(paths)) throw new ComparisonError("A result is named twice. Name each result once.");
  const names = paths.map((path) => basename(basename(path) === "result.json" ? dirname(path) : path));
  return saved.map(({ file, result }, i) => {
    const { variants } = result;
    const only = variants.length === 1 ? variants[0] : undefined;
    const variant = wanted === undefined ? only : findNamed(variants, (each) => each.variant, wanted);
    if (variant) return { file, result, variant, name: areDistinct(names) ? names[i]! : file };
    const problem = wanted === undefined ? `${variants.length} variants` : `no variant "${wanted}"`;
    const choices = variants.map((each) => `"${each.variant}"`).join(", ");
    throw new ComparisonError(`${file} has ${problem}. Choose one with --variant: ${choices}.`);
  });
}

const areDistinct = (texts: readonly string[]): boolean => new Set(texts).size === texts.length;

function runsOf({ file, variant }: Side, seeds: readonly number[]): ReplicationSummary[] {
  // A single replication's figures are those of its variant, unless an early version omitted some percentiles.
  if (
    variant.seeds.length === 1 &&
    variant.operations.every(({ p75Nanos, p95Nanos }) => p75Nanos && p95Nanos)
  )
    return [replicationSummary(variant)];
  if (variant.runs?.length !== variant.seeds.length) {
    throw new ComparisonError(
      `${file} lacks the figures of each replication, which earlier versions of bokisim did not save. Run the scenario again.`,
    );
  }
  return seeds.map((seed) => variant.runs![variant.seeds.indexOf(seed)]!);
}

function codeSentence(sides: readonly Side[]): string {
  const codes = sides.map(({ result }) => result.source?.code);
  const list = sides.map(({ name }, i) => `${codes[i] ?? "no hash"} in "${name}"`).join(", ");
  if (codes.includes(undefined)) return `The code of bokisim may differ: ${list}.`;
  return `The code of bokisim ${new Set(codes).size > 1 ? `differs: ${list}` : `is the same: ${codes[0]}`}.`;
}

/** The inputs of a run besides bokisim's code. A difference in one of them could be mistaken for the edit's effect. */
const INPUTS: Readonly<Record<string, (side: Side) => unknown>> = {
  text: ({ result }) => result.source?.text,
  variant: ({ variant }) => variant.variant,
  // Pairing removes the effect of the seeds, and the warm-up has its own entry because it may be detected.
  "--set options": ({ result }) =>
    result.source?.set.filter((each) => !/^(seed|replications|warmup)=/.test(each)),
  "warm-up": ({ result }) => result.warmupNanos,
  applications: ({ result }) => result.source?.applications,
  recordings: ({ result }) => result.source?.recordings,
  "loaded programs": ({ result }) => result.source?.programs,
};

function scenarioSentence(sides: readonly Side[]): string {
  const changed = Object.entries(INPUTS)
    .filter(([, of]) => sides.some((side) => !isDeepStrictEqual(of(side), of(sides[0]!))))
    .map(([name]) => name);
  return changed.length === 0
    ? "The scenario is the same."
    : `The scenarios differ in: ${changed.join(", ")}.`;
}
