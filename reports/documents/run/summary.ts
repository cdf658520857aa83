/** The summary at the top of a run's report: the verdict, the impact of faults, and the bottleneck. */

import { awaitedStations } from "../../../experiments/bottlenecks/awaited-stations.ts";
import {
  exceedsValidatedLoad,
  VALIDATED_UTILISATION_MAX,
} from "../../../experiments/bottlenecks/validated-load.ts";
import type { ScenarioResult, VariantResult } from "../../../experiments/result/result.ts";
import { assess, healthOf, isOverloaded } from "../../../experiments/run/health.ts";
import { warningsIn } from "../../../experiments/warnings/stored.ts";
import { expectationCaveats, failureSentences, failuresOf, MISSING_SHARE_MAX } from "../failure-rates.ts";
import { factsOf, faultSentences, untouchedFaults } from "../faults/fault-summary.ts";
import { describedFaults, findingSentences } from "../findings.ts";
import { retrySentences } from "./calls.ts";
import { failureText } from "./failure-text.ts";
import { coldStartSentences } from "./instances.ts";
import { logSizeSentences } from "./log-size.ts";
import { lostMessages } from "./lost-messages.ts";
import { resultSentences } from "./result-sentence.ts";
import { throttlingSentences } from "./throttling.ts";

export interface RunSummary {
  readonly verdict: SummaryVerdict;
  /** The paragraphs. The worst findings or else the result come first, then the verdict unless it is "untested". */
  readonly sentences: readonly string[];
}

/**
 * "untested" means that nothing could fail: no request finished, or no expectation or invariant was checked.
 * "warning" replaces "held" and "untested" if service was worse than normal or the verdict needs a qualification.
 */
export type SummaryVerdict = "held" | "failed" | "untested" | "warning";

export const VERDICT_WORDS: Readonly<Record<SummaryVerdict, string>> = {
  held: "✔ held",
  failed: "✘ failed",
  untested: "not tested",
  warning: "! warning",
};

const VARIANTS_SHOWN_MAX = 4;

export function verdictOf(
  { invariantsChecked }: Pick<ScenarioResult, "invariantsChecked">,
  variant: VariantResult,
): SummaryVerdict {
  const { violations, expectations } = variant;
  if (violations.length > 0 || expectations.some(({ held }) => !held)) return "failed";
  return hasMeasured(variant) && (expectations.length > 0 || invariantsChecked) ? "held" : "untested";
}

/** Returns the reasons why a pass proves less than it seems to, as clauses that follow "held, but". */
export function qualificationsOf(variants: readonly VariantResult[]): string[] {
  const expectations = variants.flatMap((variant) => variant.expectations);
  const [unfired, ...moreUnfired] = new Set(
    variants.flatMap(warningsIn).flatMap(({ kind, summary }) => (kind === "unfiredFault" ? summary! : [])),
  );
  return [
    expectations.some(({ missingShare = 0 }) => missingShare > MISSING_SHARE_MAX) &&
      "the latencies cover only the operations that succeeded",
    expectations.some(({ withoutSamples }) => withoutSamples) && "an expectation had no samples",
    untouchedFaults(variants).length > 0 && "a fault touched nothing",
    unfired !== undefined && (moreUnfired.length === 0 ? `the fault ${unfired}` : "some faults never fired"),
  ].filter((each) => each !== false);
}

const hasMeasured = ({ operations }: VariantResult): boolean =>
  operations.some(({ count, failed, unknown }) => count + failed + unknown > 0);

export function summaryOf(result: ScenarioResult): RunSummary {
  const verdicts = result.variants.map((variant) => verdictOf(result, variant));
  const verdict = verdicts.includes("failed") ? "failed" : verdicts.includes("held") ? "held" : "untested";
  const [only, ...others] = result.variants;
  const text = verdictText(result, verdict);
  const where = ({ variant }: VariantResult): string => (others.length === 0 ? "" : ` in "${variant}"`);
  const failures = failureSentences(
    result.variants.flatMap((variant) =>
      failuresOf(variant)
        .slice(0, others.length === 0 ? undefined : 1)
        .map((each) => ({ failures: each, where: where(variant) })),
    ),
  );
  const caveats = result.variants
    .flatMap((variant) => expectationCaveats(variant, where(variant)))
    .slice(0, VARIANTS_SHOWN_MAX);
  const assessed = result.variants.map((each) => ({
    findings: assess([healthOf(each)]),
    where: where(each),
  }));
  const retriesIn = (variants: readonly VariantResult[]): string[] =>
    variants.flatMap((each) => retrySentences(each, where(each))).slice(0, VARIANTS_SHOWN_MAX);
  // Retries can be the cause of an overload, so they share its paragraph.
  const [overload, ...moreOverloads] = findingSentences(assessed, ["overload"]);
  const overloaded = result.variants.find((each) => isOverloaded(each));
  const worst = [
    ...result.variants.flatMap((each) => lostMessages(each, where(each))).slice(0, VARIANTS_SHOWN_MAX),
    ...findingSentences(assessed, ["notRecovered", "outage"]),
    ...(overload === undefined ? [] : [[overload, ...retriesIn([overloaded!])].join(" "), ...moreOverloads]),
    ...findingSentences(assessed, ["backlog"]),
    ...failures,
    ...findingSentences(assessed, ["asyncFailures"]),
    ...retriesIn(result.variants.filter((each) => each !== overloaded)),
    ...findingSentences(assessed, ["slowdown", "extrapolation"]),
    ...untouchedFaults(result.variants),
  ];
  const described = describedFaults(assessed[0]?.findings ?? []);
  const found = [
    ...coldStartSentences(result),
    ...logSizeSentences(result),
    ...(only !== undefined && others.length === 0
      ? [...faultSentences(only.faults, result.warmupNanos, { ...factsOf(only), described }), only.bottleneck]
      : shortfalls(result)),
    ...throttlingSentences(result),
    ...accuracyCaveat(result),
  ];
  const rest = verdict === "untested" ? [...found, text] : [text, ...caveats, ...found];
  const isQualified = worst.length + qualificationsOf(result.variants).length > 0;
  // A violated invariant matters more than any finding, and a failed or qualified verdict more than the result.
  const isViolated = result.variants.some(({ violations }) => violations.length > 0);
  const isDoubtful = verdict === "failed" || (verdict === "held" && isQualified);
  const isVerdictFirst = isViolated || (isDoubtful && worst.length === 0);
  const lead = worst.length > 0 ? worst : resultSentences(result);
  return {
    verdict: verdict !== "failed" && isQualified ? "warning" : verdict,
    sentences: isVerdictFirst ? [text, ...lead, ...rest.slice(1)] : [...lead, ...rest],
  };
}

function verdictText(result: ScenarioResult, verdict: SummaryVerdict): string {
  if (verdict === "failed") return failureText(result);
  const { variants, invariantsChecked, withoutInvariants } = result;
  const idle = variants.filter((variant) => !hasMeasured(variant));
  if (idle.length === variants.length)
    return "Nothing was tested, because no request finished in the measured period.";
  const expectations = variants.reduce((sum, variant) => sum + variant.expectations.length, 0);
  const held = [
    ...(expectations > 0
      ? [expectations === 1 ? "The expectation" : `All ${expectations} expectations`]
      : []),
    ...(invariantsChecked ? ["all invariants"] : []),
  ].join(" and ");
  const off = withoutInvariants
    ? "The system has no invariants to check."
    : "Invariant checks are off (enable them with `check: on`).";
  const qualifications = qualificationsOf(variants);
  const but = qualifications.length === 0 ? "" : `, but ${qualifications.join(", and ")}`;
  const text =
    held === ""
      ? `No expectations defined. ${off}`
      : `${held[0]!.toUpperCase()}${held.slice(1)} held${but}.${invariantsChecked ? "" : ` ${off}`}`;
  const untested =
    idle.length === 0 ? "" : ` No request finished in ${namesOf(idle)}, so nothing was tested there.`;
  return text + untested;
}

/** Returns the bottleneck of each variant that did not serve all offered requests. */
function shortfalls({ variants }: ScenarioResult): string[] {
  const short = variants.filter(({ shortfall }) => shortfall !== undefined);
  const shown = short
    .slice(0, VARIANTS_SHOWN_MAX)
    .map(({ variant, bottleneck }) => `${variant}: ${bottleneck}`);
  const more = short.length - shown.length;
  return more === 0 ? shown : [...shown, `${more} more variants did not serve all offered requests.`];
}

/** Warns that the latencies of heavily loaded variants are outside the validated range. */
function accuracyCaveat({ variants }: ScenarioResult): string[] {
  const loaded = variants.filter((variant) => exceedsValidatedLoad(awaitedStations(variant)));
  if (loaded.length === 0) return [];
  const where = variants.length === 1 ? "" : ` in ${namesOf(loaded)}`;
  const limit = `${Math.round(100 * VALIDATED_UTILISATION_MAX)}%`;
  return [
    `Latencies${where} are a rough estimate: the bottleneck's utilisation exceeds ${limit}, the highest at which bokisim has been validated.`,
  ];
}

function namesOf(variants: readonly VariantResult[]): string {
  const names = variants.slice(0, VARIANTS_SHOWN_MAX).map(({ variant }) => `"${variant}"`);
  const more = variants.length - names.length;
  return more === 0 ? names.join(", ") : `${names.join(", ")} and ${more} more`;
}
