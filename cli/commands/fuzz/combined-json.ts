/**
 * The output of `fuzz --json` for a scenario whose variants are fuzzed separately. It keeps the fields of a single
 * result, so a reader that knows nothing of variants still sees every failure.
 */

import { type CampaignOutcome, worstOutcome } from "../../../experiments/fuzz/coverage.ts";
import type { SkippedVariant } from "./scenario-variants.ts";

type Counts = Readonly<Record<string, number>>;

interface VariantJson {
  readonly variant?: string;
  readonly runs?: number;
  readonly failedRuns?: number;
  readonly failures?: Counts;
}

/** The JSON of one variant's campaign, or of a search, which has `variants`. */
export interface PartJson extends VariantJson {
  readonly format: string;
  readonly variants?: readonly VariantJson[];
  readonly outcome: CampaignOutcome;
  readonly succeeded: number;
  readonly events: number;
  readonly wallMillis: number;
  readonly stopped: boolean;
  readonly findings: readonly object[];
}

interface CampaignJson extends PartJson {
  readonly marks: Counts;
  readonly missedSituations: readonly string[];
  readonly failedWrites: readonly string[];
  readonly warnings: readonly string[];
  readonly faults: {
    readonly injected: Counts;
    readonly leftOut: readonly string[];
    readonly missed: readonly string[];
    readonly missedDeclared: readonly string[];
  };
  readonly simulatedNanos: number;
  readonly settledNanosMax: number;
}

/** If there are both kinds of part, `isBaseSearched` decides which format the result claims. It has the fields of both. */
export function combinedJson(
  parts: readonly PartJson[],
  outcome: CampaignOutcome,
  skipped: readonly SkippedVariant[],
  isBaseSearched: boolean,
): object {
  const search = parts.find((part) => part.variants !== undefined);
  const campaigns = parts.filter((part) => part !== search) as CampaignJson[];
  const variants = parts.flatMap((part): readonly VariantJson[] => {
    const { format, findings, ...own } = part;
    return part.variants ?? [own];
  });
  return {
    ...search,
    ...(campaigns.length > 0 && campaignTotals(campaigns)),
    ...(isBaseSearched && search !== undefined && { format: search.format }),
    ...totalsOf(variants, ["runs", "failedRuns"]),
    failures: added(variants.map(({ failures }) => failures!)),
    ...totalsOf(parts, ["succeeded", "events", "wallMillis"]),
    outcome,
    stopped: parts.some(({ stopped }) => stopped),
    variants,
    skippedVariants: skipped,
    findings: parts.flatMap(({ findings }) => findings),
  };
}

/** The fields that cannot be added up, such as `base`, describe the first campaign with the worst outcome. */
function campaignTotals(campaigns: readonly CampaignJson[]): object {
  const worst = worstOutcome(campaigns.map(({ outcome }) => outcome));
  const inAny = (listOf: (campaign: CampaignJson) => readonly string[]) => [
    ...new Set(campaigns.flatMap(listOf)),
  ];
  return {
    ...campaigns.find(({ outcome }) => outcome === worst),
    marks: added(campaigns.map(({ marks }) => marks)),
    missedSituations: inAny(({ missedSituations }) => missedSituations),
    failedWrites: inAny(({ failedWrites }) => failedWrites),
    warnings: inAny(({ warnings }) => warnings),
    faults: {
      injected: added(campaigns.map(({ faults }) => faults.injected)),
      leftOut: inAny(({ faults }) => faults.leftOut),
      missed: inAny(({ faults }) => faults.missed),
      missedDeclared: inAny(({ faults }) => faults.missedDeclared),
    },
    ...totalsOf(campaigns, ["simulatedNanos"]),
    settledNanosMax: Math.max(...campaigns.map(({ settledNanosMax }) => settledNanosMax)),
  };
}

const totalsOf = <Name extends string>(
  parts: readonly Partial<Record<Name, number>>[],
  names: readonly Name[],
): Counts => added(parts.map((part) => Object.fromEntries(names.map((name) => [name, part[name] ?? 0]))));

function added(all: readonly Counts[]): Counts {
  const totals = new Map<string, number>();
  for (const [name, count] of all.flatMap(Object.entries)) totals.set(name, (totals.get(name) ?? 0) + count);
  return Object.fromEntries(totals);
}
