/** The terminal report of a fuzzing campaign: its totals, coverage and failures. */

import pc from "picocolors";
import type { CampaignResult, FailingCase } from "../../../experiments/fuzz/campaign.ts";
import { fuzzTargetOf } from "../../../models/registry.ts";
import { designCaveats } from "../../../models/system/design/waivers.ts";
import type { Campaign } from "../../../models/system/fuzz/case.ts";
import { describeFailure, rulesOf } from "../../../models/system/fuzz/verdict.ts";
import { NONDETERMINISM } from "../../../scenarios/cases/determinism.ts";
import { knownDefectNote } from "../../../scenarios/cases/known-defects.ts";
import { describeSize, sizeOf } from "../../../scenarios/cases/size.ts";
import { formatCount, formatNanos, formatShare } from "../../render/format.ts";
import { numberColumn, tableOf, textColumn } from "../../render/table-description.ts";
import { type Colours, paragraph, textTable } from "../../render/text-table.ts";
import { campaignGaps, campaignVerdict, faultSummary } from "./campaign-verdict.ts";

/** The variant of a scenario that a campaign tested. */
export interface CampaignVariant {
  readonly variant: string;
  /** The command line that fuzzes only this variant. */
  readonly command: string;
  /** Whether other variants are reported too. The report then has no verdict and no table of situations. */
  readonly isOneOfSeveral: boolean;
}

/**
 * Renders the report. `files` has the `bokisim run` arguments that replay each finding, or undefined where
 * its file could not be written. `pages` has the path of each finding's debugger page.
 */
export function renderCampaign(
  result: CampaignResult,
  files: readonly (string | undefined)[],
  colour: boolean,
  pages: readonly (string | undefined)[] = [],
  of?: CampaignVariant,
): string {
  const colours = pc.createColors(colour);
  const sections = [
    facts(result, of, colours),
    ...(of?.isOneOfSeveral ? [] : [marksTable(result, colours)]),
    ...result.findings.map((finding, i) =>
      findingText(result.campaign, finding, files[i], pages[i], colours),
    ),
    faultSummary(result, colours),
    ...result.warnings.map((warning) => colours.yellow(paragraph(`Warning: ${warning}`))),
    ...(of?.isOneOfSeveral ? campaignGaps(result, colours) : [campaignVerdict(result, colours)]),
  ];
  return `${sections.join("\n\n")}\n`;
}

/** The part of a campaign's result that does not depend on the system. */
type CampaignTotals = Omit<CampaignResult, "campaign" | "findings" | "failures">;

function facts(result: CampaignResult, of: CampaignVariant | undefined, colours: Colours): string {
  const { runs, wallMillis, simulatedNanos, events, settledNanosMax } = result;
  const seconds = Math.max(wallMillis, 1) / 1_000;
  const hoursPerHour = simulatedNanos / 1e9 / seconds;
  const lines = [
    `${formatCount(runs)} runs in ${seconds.toFixed(1)} s: ${(runs / seconds).toFixed(0)} runs/s, ${formatCount(events / seconds)} events/s, ${hoursPerHour.toFixed(1)} simulated hours per hour.`,
    `After the last fault healed, all pending operations finished within ${formatNanos(settledNanosMax)}.`,
    ...designCaveats(result.campaign, fuzzTargetOf(result.campaign)),
  ];
  return [
    colours.bold(of === undefined ? "campaign" : `campaign of the variant "${of.variant}"`),
    ...lines.map((line) => paragraph(line)),
    ...(of?.isOneOfSeveral ? [`  only this variant: ${of.command} --runs ${Math.max(1, runs)}`] : []),
  ].join("\n");
}

function marksTable(
  { marks, runs, campaign }: CampaignTotals & { readonly campaign: Campaign },
  colours: Colours,
): string {
  const meanings = fuzzTargetOf(campaign).fuzz.marks;
  const table = tableOf("Coverage", Object.entries(marks), [
    textColumn("situation", ([name]) => name),
    numberColumn("runs", ([, count]) =>
      count === 0 ? { text: "never", tone: "warning" } : formatShare(count / Math.max(1, runs)),
    ),
    textColumn("meaning", ([name]) => meanings[name]!),
  ]);
  return textTable(table, colours);
}

function findingText(
  campaign: Campaign,
  finding: FailingCase,
  file: string | undefined,
  page: string | undefined,
  colours: Colours,
): string {
  const { name, run, runs } = finding;
  const system = fuzzTargetOf(campaign);
  const first = finding.verdict.failures.find((failure) => failure.name === name);
  const size = describeSize(sizeOf(system, finding.case));
  const extent =
    name === NONDETERMINISM
      ? `Only a sample of runs is repeated, and ${formatCount(runs)} of them differed. The case is not shrunk: ${size}.`
      : `It is the first failure in ${formatCount(runs)} run${runs === 1 ? "" : "s"}. Smallest case: ${size}.`;
  return [
    `${colours.red(name)} ${rulesOf(system)[name]}`,
    ...(first === undefined ? [] : [paragraph(describeFailure(first))]),
    ...knownDefectNote(system, finding.case, finding.verdict).map((note) => paragraph(note)),
    paragraph(`First seen in run ${run}. ${extent}`),
    ...(file === undefined ? [] : [`  replay: bokisim run ${file}`]),
    ...(page === undefined ? [] : [`  debugger: ${page}`]),
  ].join("\n");
}
