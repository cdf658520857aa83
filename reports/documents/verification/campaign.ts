/** The terminal report of a fuzzing campaign: its verdict, failures, totals and coverage. */

import pc from "picocolors";
import type { CampaignResult, FailingCase } from "../../../experiments/fuzz/campaign.ts";
import { fuzzTargetOf } from "../../../models/registry.ts";
import { designCaveats } from "../../../models/system/design/waivers.ts";
import type { Campaign } from "../../../models/system/fuzz/case.ts";
import type { TimelineEntry } from "../../../models/system/fuzz/happening.ts";
import { describeFailure, rulesOf } from "../../../models/system/fuzz/verdict.ts";
import { NONDETERMINISM } from "../../../scenarios/cases/determinism.ts";
import { knownDefectNote } from "../../../scenarios/cases/known-defects.ts";
import { describeSize, sizeOf } from "../../../scenarios/cases/size.ts";
import { counted } from "../../../sim/counts.ts";
import { sum } from "../../../sim/metrics/sum.ts";
import { formatCount, formatNanos, formatShare } from "../../render/format.ts";
import { numberColumn, tableOf, textColumn } from "../../render/table-description.ts";
import { type Colours, paragraph, textTable } from "../../render/text-table.ts";
import { renderTimeline } from "../inspection/timeline.ts";
import {
  campaignGaps,
  campaignVerdict,
  coverageGaps,
  detailsHint,
  faultSummary,
} from "./campaign-verdict.ts";

/** The variant of a scenario that a campaign tested. */
export interface CampaignVariant {
  readonly variant: string;
  /** The command line that fuzzes only this variant. */
  readonly command: string;
  /** Whether other variants are reported too. The report then has no verdict. */
  readonly isOneOfSeveral: boolean;
}

/** A finding, with the ways to inspect it. Each is undefined if a file could not be written. */
export interface ShownFinding {
  readonly finding: FailingCase;
  /** The arguments of `bokisim run` that replay it. */
  readonly replay: string | undefined;
  /** The path of its debugger page. */
  readonly page: string | undefined;
  readonly timeline: readonly TimelineEntry[] | undefined;
}

interface CampaignStyle {
  readonly colour: boolean;
  /** Adds the coverage of situations and faults. */
  readonly details: boolean;
  readonly of: CampaignVariant | undefined;
}

/** A longer timeline would push the replay command off the first screen. */
const TIMELINE_ROWS_MAX = 10;

export function renderCampaign(
  result: CampaignResult,
  findings: readonly ShownFinding[],
  { colour, details, of }: CampaignStyle,
): string {
  const colours = pc.createColors(colour);
  const size = ({ finding }: ShownFinding): number =>
    sum(Object.values(sizeOf(fuzzTargetOf(result.campaign), finding.case)));
  const failures = findings
    .toSorted((a, b) => size(a) - size(b))
    .map((each, i) =>
      findingText(result.campaign, i === 0 ? each : { ...each, timeline: undefined }, colours),
    );
  const totals = facts(result, of, details, colours);
  const sections = [
    ...(of?.isOneOfSeveral
      ? [totals, ...campaignGaps(result, colours), ...failures]
      : [campaignVerdict(result, colours), ...failures, totals]),
    ...result.warnings.map((warning) => colours.yellow(paragraph(`Warning: ${warning}`))),
    ...(details
      ? [marksTable(result, colours), faultSummary(result, colours)]
      : [coverageGaps(result, colours)]),
    details || of?.isOneOfSeveral ? "" : detailsHint(colours),
  ];
  return `${sections.filter((each) => each !== "").join("\n\n")}\n`;
}

/** The part of a campaign's result that does not depend on the system. */
type CampaignTotals = Omit<CampaignResult, "campaign" | "findings" | "failures">;

function facts(
  result: CampaignResult,
  of: CampaignVariant | undefined,
  details: boolean,
  colours: Colours,
): string {
  const { runs, wallMillis, simulatedNanos, events, settledNanosMax } = result;
  const seconds = Math.max(wallMillis, 1) / 1_000;
  const hoursPerHour = simulatedNanos / 1e9 / seconds;
  const lines = [
    `${formatCount(runs)} runs in ${seconds.toFixed(1)} s: ${(runs / seconds).toFixed(0)} runs/s, ${formatCount(events / seconds)} events/s, ${hoursPerHour.toFixed(1)} simulated hours per hour.`,
    ...(details
      ? [
          `After the last fault healed, all pending operations finished within ${formatNanos(settledNanosMax)}.`,
        ]
      : []),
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
  { finding, replay, page, timeline = [] }: ShownFinding,
  colours: Colours,
): string {
  const { name, run, runs } = finding;
  const system = fuzzTargetOf(campaign);
  const first = finding.verdict.failures.find((failure) => failure.name === name);
  const size = describeSize(sizeOf(system, finding.case));
  const extent =
    name === NONDETERMINISM
      ? `Only a sample of runs is repeated, and ${formatCount(runs)} of them differed. The case is not shrunk: ${size}.`
      : `${counted(runs, "run")} first failed this way. Smallest case: ${size}.`;
  return [
    `${colours.red(name)} ${rulesOf(system)[name]}`,
    ...(first === undefined ? [] : [paragraph(describeFailure(first))]),
    ...knownDefectNote(system, finding.case, finding.verdict).map((note) => paragraph(note)),
    paragraph(`First seen in run ${run}. ${extent}`),
    ...(timeline.length === 0 ? [] : ["", renderTimeline(timeline, TIMELINE_ROWS_MAX), ""]),
    ...(replay === undefined ? [] : [`  replay: bokisim run ${replay}`]),
    ...(page === undefined ? [] : [`  debugger: ${page}`]),
  ].join("\n");
}
