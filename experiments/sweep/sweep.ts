/**
 * `bokisim sweep`: runs a scenario at every combination of some fields' values, with several seeds each
 * (docs/guides/experiments.md, "Sweeps"). All points use the same seeds, which reduces the noise in their
 * differences.
 */

import { dirname } from "node:path";
import { makeDirectory } from "../../scenarios/format/files/atomic-write.ts";
import { expectSeeds } from "../run/seeds.ts";
import {
  constantsPlan,
  isWorthwhile,
  probePlan,
  type SensitivitySpec,
  sensitivitySpec,
} from "./constants-plan.ts";
import { faultPlan } from "./fault-plan.ts";
import { withOneTwin } from "./one-twin.ts";
import { gridPlan, loadPlan } from "./plan.ts";
import type { SweepResult } from "./result.ts";
import { type PlanOf, type PlanOptions, runPlan } from "./run-plan.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepOptions } from "./sweep-types.ts";

/**
 * Runs or resumes a sweep. Throws `ScenarioError` if the scenario or a swept value is invalid, `SweepError`
 * if the options are invalid, and `JournalError` if the journal cannot be used.
 */
export async function runSweep(
  text: string,
  file: string,
  /** The result of `codeVersion`. */
  version: string,
  given: SweepOptions,
): Promise<SweepResult> {
  const options = { ...given, ...selectionOf(given) };
  expectSeeds("--seeds", options.seeds);
  if (options.constantsBy !== undefined) expectConstants(options);
  if (options.faults && (options.over ?? options.constantsBy) !== undefined)
    throw new SweepError(
      "--faults cannot be combined with --over or --sensitivity. To compare settings, add variants",
    );
  await makeDirectory(dirname(options.journal));
  const { over, seeds, seed, variant, variants, constantsBy, faults } = options;
  const optionsKey = JSON.stringify({ over, seeds, seed, variant, variants, constantsBy, faults });
  const alone: Sweep = (planOf, changed = {}) =>
    runPlan(text, file, version, { ...options, optionsKey, ...changed }, planOf);
  if (constantsBy !== undefined) return sweepConstants(alone, constantsBy, options);
  if (faults)
    return alone((subject) => faultPlan(subject, options), { workers: withOneTwin(options.workers) });
  return alone((subject) =>
    over === undefined ? loadPlan(subject, options) : gridPlan(subject, over, options),
  );
}

/** Returns the chosen variants, with a list of one name as `variant`. @internal */
export function selectionOf({
  variant,
  variants = [],
}: Pick<SweepOptions, "variant" | "variants">): Pick<SweepOptions, "variant" | "variants"> {
  if (variant !== undefined && variants.length > 0)
    throw new SweepError("the options variant and variants cannot be combined");
  const names = [...new Set(variants)];
  return names.length > 1 ? { variants: names } : { variant: variant ?? names[0], variants: undefined };
}

function expectConstants({ constantsBy, over, seeds, variants }: SweepOptions): void {
  if (variants !== undefined) throw new SweepError("--sensitivity takes only one --variant");
  if (over !== undefined) throw new SweepError("--over and --sensitivity cannot be combined");
  if (!(constantsBy! > 0 && constantsBy! < 1))
    throw new SweepError(`cannot vary constants by ${constantsBy}: expected a fraction between 0 and 1`);
  if (seeds < 2)
    throw new SweepError(
      "--seeds 1: a sensitivity analysis needs at least 2 seeds to distinguish effects from noise",
    );
}

/** Runs one plan. Several plans can share a journal. */
type Sweep = (planOf: PlanOf, changed?: Partial<PlanOptions>) => Promise<SweepResult>;

/**
 * Runs a sensitivity analysis: first the probes, then full runs for the constants that matter. The journal
 * stores both.
 */
async function sweepConstants(sweep: Sweep, share: number, { onRun }: SweepOptions): Promise<SweepResult> {
  let question: SensitivitySpec | undefined;
  const probes = await sweep((subject) => probePlan(subject, (question = sensitivitySpec(subject, share))), {
    isFirst: true,
    seeds: 1,
    onRun: onRun && ((run) => onRun({ ...run, isProbe: true })),
  });
  const { constants, variant, operation } = question!;
  const [usual, ...others] = probes.points.map(({ runs: [run] }) => run);
  const isUsed = constants.map((_, i) => isWorthwhile(usual, others[i]));
  const result = await sweep((subject) =>
    constantsPlan(subject, { ...question!, constants: constants.filter((_, i) => isUsed[i]) }),
  );
  return {
    ...result,
    constants: {
      share,
      ...(variant !== undefined && { variant }),
      ...(operation !== undefined && { operation }),
      unused: constants.filter((_, i) => !isUsed[i]).map(({ path }) => path),
    },
  };
}
