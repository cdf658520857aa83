/**
 * `bokisim fuzz SCENARIO`: makes a campaign for each variant that has generated cases, and one search for those
 * that run functions. It runs them one after another and combines their results.
 */

import { worstOutcome } from "../../../experiments/fuzz/coverage.ts";
import type { FuzzProgress } from "../../../experiments/fuzz/driver.ts";
import type { VariantTotals } from "../../../reports/documents/verification/fuzzed-variants.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { sum } from "../../../sim/metrics/sum.ts";
import { printToStderr } from "../../output.ts";
import { printRemarks, warnOfUnused } from "../../unused-input.ts";
import { campaignPlan } from "./campaign-plan.ts";
import { combinedJson, type PartJson } from "./combined-json.ts";
import type { FuzzOptions } from "./options.ts";
import { scenarioPlan } from "./scenario-plan.ts";
import { chooseVariants, type FuzzedVariant, isSearched, type SkippedVariant } from "./scenario-variants.ts";
import type { FindingFiles, FuzzPlan, FuzzResult } from "./session.ts";
import { unusedIn } from "./unused-in-variant.ts";

type PartResult = FuzzResult<unknown>;

interface Part {
  readonly plan: FuzzPlan<unknown, PartResult>;
  readonly variants: readonly FuzzedVariant[];
}

interface PartFinding {
  readonly part: Part;
  readonly finding: unknown;
}

interface CombinedResult extends PartResult {
  readonly findings: readonly PartFinding[];
  /** The results of the parts that ran, which are the first ones. */
  readonly results: readonly PartResult[];
}

/** Warns about the input that the plan does not use. `name` is the scenario as given on the command line. */
export function variantsPlan(
  loaded: AnyScenario,
  name: string,
  options: FuzzOptions,
): FuzzPlan<unknown, PartResult> {
  const { fuzzed, skipped } = chooseVariants(loaded, name, options);
  const searched = fuzzed.filter((each) => each.isSearched);
  // All variants of a search get the same faults, so they share a seed.
  const seedOf = (variant: FuzzedVariant): number =>
    options.seed ?? (variant.isSearched ? searched[0]! : variant).scenario.seed;
  const parts = fuzzed.flatMap((variant): Part | [] => {
    if (!variant.isSearched)
      return {
        variants: [variant],
        plan: campaignPlan({ ...variant.options, seed: seedOf(variant) }, { name, variant }),
      };
    if (variant !== searched[0]) return [];
    return {
      variants: searched,
      plan: scenarioPlan(loaded, searched, name, { ...options, seed: seedOf(variant) }),
    };
  });

  for (const { variant, reason } of skipped)
    printToStderr(`warning: fuzz skips the variant "${variant}": ${reason}.\n`);
  const unused = fuzzed.map((each) => ({
    variant: each.name,
    unused: unusedIn(each, options, seedOf(each)),
  }));
  warnOfUnused("fuzz", unused, options.quiet);
  printRemarks(
    searched.map(({ scenario }) => scenario),
    options.quiet,
  );

  const isWhole = loaded.variants.length === 0 || searched.length === loaded.variants.length;
  return isWhole ? parts[0]!.plan : combinedPlan(parts, skipped, isSearched(loaded));
}

function combinedPlan(
  parts: readonly Part[],
  skipped: readonly SkippedVariant[],
  isBaseSearched: boolean,
): FuzzPlan<PartFinding, CombinedResult> {
  const variants = parts.flatMap((part) => part.variants);
  let running = parts[0]!;
  const qualified = (part: Part, kind: string): string => `${parts.indexOf(part)} ${kind}`;
  /** Returns the entries of a list that belong to the findings of one part. */
  const within = (part: Part, { findings }: CombinedResult, files: FindingFiles): FindingFiles =>
    files.filter((_, i) => findings[i]!.part === part);
  const jsonOfParts = (result: CombinedResult, files: FindingFiles): PartJson[] =>
    result.results.map((each, i) => parts[i]!.plan.json(each, within(parts[i]!, result, files)) as PartJson);
  const notRun = ({ results }: CombinedResult): SkippedVariant[] => [
    ...skipped,
    ...parts
      .slice(results.length)
      .flatMap((part) => part.variants)
      .map(({ name }) => ({ variant: name, reason: "--bail stopped at the failure of an earlier variant" })),
  ];
  return {
    async run({ timeMillis, onProgress, onFirst, ...options }) {
      const results: PartResult[] = [];
      const latest = new Map<Part, FuzzProgress>();
      const total = (what: Exclude<keyof FuzzProgress, "phase" | "firstFailure">): number =>
        sum([...latest.values()].map((progress) => progress[what]));
      for (const part of parts) {
        running = part;
        const started = sum(parts.slice(0, results.length + 1).map((each) => each.variants.length));
        const result = await part.plan.run({
          ...options,
          timeMillis: timeMillis && (timeMillis * part.variants.length) / variants.length,
          onFirst: (finding) => onFirst?.({ part, finding }),
          onProgress(progress) {
            latest.set(part, progress);
            onProgress?.({
              runsDone: total("runsDone"),
              // An estimate until the last part has started, because the parts have their own defaults.
              runs: Math.round((total("runs") * variants.length) / started),
              failedRuns: total("failedRuns"),
              simulatedNanos: total("simulatedNanos"),
              phase: progress.phase,
              firstFailure: [...latest.values()].find((each) => each.firstFailure)?.firstFailure,
            });
          },
        });
        results.push(result);
        if (options.bail && result.outcome === "failed") break;
      }
      return {
        results,
        findings: results.flatMap(({ findings }, i) =>
          findings.map((finding) => ({ part: parts[i]!, finding })),
        ),
        outcome: worstOutcome([
          ...results.map(({ outcome }) => outcome),
          ...skipped.map(() => "incomplete" as const),
        ]),
      };
    },
    kindOf: ({ part, finding }) => qualified(part, part.plan.kindOf(finding)),
    mergedKindsOf: ({ part, finding }) =>
      (part.plan.mergedKindsOf?.(finding) ?? []).map((kind) => qualified(part, kind)),
    caseFile: ({ part, finding }) => part.plan.caseFile(finding),
    lostCaseFile: (error) => running.plan.lostCaseFile(error),
    illustrate: async ({ part, finding }, file) => part.plan.illustrate?.(finding, file),
    json: (result, files) =>
      combinedJson(jsonOfParts(result, files), result.outcome, notRun(result), isBaseSearched),
    async report(result, replays, { details }) {
      const { renderVariants } = await import("../../../reports/documents/verification/fuzzed-variants.ts");
      const sections = await Promise.all(
        result.results.map((each, i) =>
          parts[i]!.plan.report(each, within(parts[i]!, result, replays), {
            details,
            isOneOfSeveral: variants.length + skipped.length > 1,
          }),
        ),
      );
      const totals = jsonOfParts(result, replays).flatMap((json): VariantTotals[] =>
        (json.variants ?? [json]).map((each) => ({
          ...(each as Required<PartJson>),
          system: variants.find(({ name }) => name === each.variant)!.scenario.system,
          stopped: json.stopped,
        })),
      );
      const failed = sections.filter((_, i) => result.results[i]!.outcome === "failed");
      const failedFirst = [...new Set([...failed, ...sections])];
      return (colour) =>
        renderVariants(
          failedFirst.map((render) => render(colour)),
          totals,
          notRun(result),
          { colour, details },
        );
    },
  };
}
