/** Works out which kinds of fault a campaign injected, and whether a campaign without failures is conclusive. */

import type { Campaign } from "../../models/system/fuzz/case.ts";
import { type CampaignFault, FAULT_KINDS } from "../../models/system/fuzz/fault-kinds.ts";
import type { FaultModel } from "../../models/system/fuzz/fuzzing.ts";
import type { FuzzTarget } from "../../models/system/system.ts";

export type RunsByFault = Partial<Record<CampaignFault, number>>;

export interface FaultCoverage {
  /** The number of runs in which each kind occurred. Kinds that never occurred are omitted. */
  readonly injected: Readonly<RunsByFault>;
  /** The kinds that the campaign did not enable. */
  readonly leftOut: readonly CampaignFault[];
  /** The kinds that were enabled by default or asked for, but never occurred. */
  readonly missed: readonly CampaignFault[];
  /** The missed kinds that the system's declaration, the scenario or the campaign asked for. */
  readonly missedDeclared: readonly CampaignFault[];
}

/**
 * - `failed`: a run failed.
 * - `untested`: no operation or no write succeeded, a kind that `faults` asks for never occurred, or no run reached a
 *   situation that a user's system declares.
 * - `incomplete`: a kind that `mayCrash` or the scenario asks for never occurred, or no run reached a situation
 *   of a built-in system. This is separate from `untested` because short campaigns of this sort have always
 *   exited with status 0.
 */
export type CampaignOutcome = "passed" | "incomplete" | "untested" | "failed";

const WORST_FIRST: readonly CampaignOutcome[] = ["failed", "untested", "incomplete"];

export const worstOutcome = (outcomes: readonly CampaignOutcome[]): CampaignOutcome =>
  WORST_FIRST.find((each) => outcomes.includes(each)) ?? "passed";

/** Returns the fault model that a campaign starts from. Throws if the system's declaration is invalid. */
export const faultModelOf = ({ fuzz }: FuzzTarget, { calm, given }: Campaign): FaultModel =>
  calm ? { byDefault: [], declared: [], unavailable: {} } : fuzz.faultModel(given);

export function faultCoverage(campaign: Campaign, model: FaultModel, runs: RunsByFault): FaultCoverage {
  const { calm, faults = [], scenarioFaults = [] } = campaign;
  const declared = calm ? [] : [...model.declared, ...faults, ...scenarioFaults];
  const absent = FAULT_KINDS.filter((kind) => !runs[kind]);
  // `disk` includes slow disks.
  const implied = declared.includes("disk") ? ["slowDisk"] : [];
  const enabled = [...model.byDefault, ...declared, ...implied];
  return {
    injected: Object.fromEntries(FAULT_KINDS.flatMap((kind) => (runs[kind] ? [[kind, runs[kind]]] : []))),
    leftOut: absent.filter((kind) => !enabled.includes(kind)),
    missed: absent.filter((kind) => enabled.includes(kind)),
    missedDeclared: absent.filter((kind) => declared.includes(kind)),
  };
}

export interface MissedSituations {
  readonly names: readonly string[];
  /** Whether they make the campaign `untested`. */
  readonly isRequired: boolean;
}

/** Most situations need faults, so a campaign without faults is not expected to reach them. */
export function missedSituations(
  { fuzz: { sometimes = [] }, explored }: FuzzTarget,
  { calm }: Campaign,
  marks: Readonly<Partial<Record<string, number>>>,
): MissedSituations {
  const isUsers = explored?.isUserDefined === true;
  const names = calm && !isUsers ? [] : sometimes.filter((name) => !marks[name]);
  return { names, isRequired: names.length > 0 && isUsers && !calm };
}

export function outcomeOf(
  { faults = [] }: Campaign,
  model: FaultModel,
  { missedDeclared }: FaultCoverage,
  totals: {
    readonly failedRuns: number;
    readonly succeeded: number;
    readonly failedWrites?: readonly string[];
  },
  missed: MissedSituations = { names: [], isRequired: false },
): CampaignOutcome {
  if (totals.failedRuns > 0) return "failed";
  const required: readonly CampaignFault[] = [
    ...faults,
    ...model.declared.filter((kind) => kind !== "crash"),
  ];
  if (totals.succeeded === 0 || missedDeclared.some((kind) => required.includes(kind))) return "untested";
  if (missed.isRequired || totals.failedWrites?.length) return "untested";
  return missedDeclared.length + missed.names.length > 0 ? "incomplete" : "passed";
}
