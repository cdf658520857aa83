/** The verdict of a campaign, and the faults and situations that it did not cover. */

import type { CampaignResult } from "../../../experiments/fuzz/campaign.ts";
import { faultModelOf } from "../../../experiments/fuzz/coverage.ts";
import { fuzzTargetOf } from "../../../models/registry.ts";
import { type CampaignFault, isOptionalFault } from "../../../models/system/fuzz/fault-kinds.ts";
import type { FaultModel } from "../../../models/system/fuzz/fuzzing.ts";
import { formatCount } from "../../render/format.ts";
import { type Colours, paragraph } from "../../render/text-table.ts";

const NO_BUDGET = "declare mayCrash to allow crashes";

/** Lists the kinds of fault that were injected, and the others with the way to add them. */
export function faultSummary(result: CampaignResult, colours: Colours): string {
  const injected = Object.entries(result.faults.injected).map(
    ([kind, runs]) => `${kind} (${formatCount(runs)})`,
  );
  const first = injected.length === 0 ? "Injected: none." : `Injected (runs): ${injected.join(", ")}.`;
  const lines = [first, ...missedFaults(result), ...leftOutFaults(result)];
  return [colours.bold("Fault kinds"), ...lines.map((line) => paragraph(line))].join("\n");
}

/** Warns of the situations and faults that no run had. Returns an empty string if there are none. */
export function coverageGaps(result: CampaignResult, colours: Colours): string {
  const { marks, outcome, missedSituations, stopped } = result;
  // A campaign that ends at a failure has not tried to cover anything.
  if (outcome === "failed" && stopped) return "";
  const inVerdict = outcome === "incomplete" ? missedSituations : [];
  const unreached = Object.keys(marks).filter((name) => marks[name] === 0 && !inVerdict.includes(name));
  const warnings = [
    ...(unreached.length === 0 ? [] : [`Never reached: ${unreached.join(", ")}.`]),
    ...missedFaults(result),
  ];
  return [
    ...warnings.map((line) => colours.yellow(paragraph(line))),
    // A pass says nothing about the kinds that were left out.
    ...(outcome === "failed" ? [] : leftOutFaults(result)).map((line) => paragraph(line)),
  ].join("\n");
}

export const detailsHint = (colours: Colours): string =>
  colours.dim(paragraph("--details shows what the runs covered."));

function missedFaults({ campaign, faults }: CampaignResult): string[] {
  const model = faultModelOf(fuzzTargetOf(campaign), campaign);
  return [...Map.groupBy(faults.missed, (kind) => whyMissed(kind, model))].map(
    ([why, kinds]) => `Never occurred: ${kinds.join(", ")} (${why}).`,
  );
}

function leftOutFaults({ campaign, faults }: CampaignResult): string[] {
  if (campaign.calm) return ["Left out: every kind of fault, because of --no-faults."];
  const model = faultModelOf(fuzzTargetOf(campaign), campaign);
  return [...Map.groupBy(faults.leftOut, (kind) => whyLeftOut(kind, model))].map(
    ([why, kinds]) =>
      `Left out: ${kinds.join(", ")} (${why ?? `add any with --faults, as in --faults ${kinds[0]}`}).`,
  );
}

/** Returns undefined if `--faults` can add the kind. */
const whyLeftOut = (kind: CampaignFault, { unavailable }: FaultModel): string | undefined =>
  unavailable[kind] ?? (isOptionalFault(kind) ? undefined : NO_BUDGET);

function whyMissed(kind: CampaignFault, { unavailable, byDefault, declared }: FaultModel): string {
  const reason = unavailable[kind];
  if (reason !== undefined) return reason;
  if (byDefault.includes(kind)) return "try more runs";
  if (kind === "crash" && !declared.includes(kind)) return NO_BUDGET;
  const needsDisk = kind === "disk" || kind === "slowDisk" || kind === "diskCorruption";
  return needsDisk ? "needs a process with hasDisk: true, or more runs" : "try more runs";
}

export function campaignVerdict(result: CampaignResult, colours: Colours): string {
  const { outcome, failedRuns, stopped, faults } = result;
  const runs = `${formatCount(result.runs)} runs`;
  const early = stopped ? " (stopped early)" : "";
  if (outcome === "failed") return colours.red(`${formatCount(failedRuns)} of ${runs} failed${early}.`);
  if (outcome === "passed") return colours.green(`No failures in ${runs}${early}.`);
  const lack = lackOfSuccess(result);
  if (lack !== undefined) return colours.yellow(`Nothing was tested: ${lack} in ${runs}${early}.`);
  // Scripts look for the words of a pass, which this has always been for a built-in system.
  const start =
    outcome === "incomplete" && faults.missedDeclared.length === 0
      ? `No failures in ${runs}${early}. The campaign is incomplete, because`
      : `Incomplete: none of ${runs} failed${early}, but`;
  return colours.yellow(`${start} ${gapsIn(result).join(", and ")}.`);
}

/** Says what a campaign did not test, for a report that has no verdict of its own. Returns at most one line. */
export function campaignGaps(result: CampaignResult, colours: Colours): string[] {
  if (result.outcome === "passed" || result.outcome === "failed") return [];
  const lack = lackOfSuccess(result);
  const gaps = lack === undefined ? gapsIn(result) : [lack];
  return [colours.yellow(paragraph(`This variant is ${result.outcome}, because ${gaps.join(", and ")}.`))];
}

function lackOfSuccess({ succeeded, failedWrites }: CampaignResult): string | undefined {
  if (succeeded === 0) return "no operation succeeded";
  return failedWrites.length === 0 ? undefined : `no ${failedWrites.join(" or ")} succeeded`;
}

function gapsIn({ faults, missedSituations }: CampaignResult): string[] {
  const gaps = [
    ["these declared faults never occurred", faults.missedDeclared],
    ["no run reached these situations", missedSituations],
  ] as const;
  return gaps.flatMap(([text, names]) => (names.length === 0 ? [] : [`${text}: ${names.join(", ")}`]));
}
