/** The tables of a run's faults, outages and view changes. */

import { type Episode, episodesOf } from "../../../experiments/faults/episodes.ts";
import { affectedNanos, hasNotRecovered } from "../../../experiments/result/impact.ts";
import type {
  FaultPeriodResult,
  FaultsResult,
  ViewChangeResult,
} from "../../../experiments/result/result.ts";
import { type Estimate, estimate, sectioningInterval } from "../../../sim/metrics/statistics.ts";
import { mean } from "../../../sim/metrics/sum.ts";
import { estimateNanos, formatDuration, formatNanos, onOneLine } from "../../render/format.ts";
import {
  type Cell,
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";
import { isLastingSlowdown } from "./fault-impact.ts";

/** The cell for a value that is missing or unknown. */
const NONE = "–";
const NAMES_SHOWN_MAX = 2;

/** Long enough for `crash any running worker of ComposePost`, and short enough for the terminal. */
export const FAULT_NAME = { shortenTo: 39 } as const;

/** Groups the fault periods of all replications by label, in order of first occurrence. */
export function faultGroups(
  periods: readonly FaultPeriodResult[],
): readonly { readonly fault: string; readonly periods: readonly FaultPeriodResult[] }[] {
  const groups = Map.groupBy(
    periods.toSorted((a, b) => a.fromNanos - b.fromNanos),
    ({ fault }) => fault,
  );
  return [...groups].map(([fault, each]) => ({ fault, periods: each }));
}

/** All episodes of one fault on its own, or of one combination of overlapping faults. */
export interface EpisodeGroup {
  /** The labels of the group's faults, joined with " + ". */
  readonly fault: string;
  readonly episodes: readonly Episode[];
}

export function episodeGroups(periods: readonly FaultPeriodResult[]): EpisodeGroup[] {
  // Order labels the same way in every episode, whichever of its faults started first.
  const labels = faultGroups(periods).map(({ fault }) => fault);
  const groups = Map.groupBy(episodesOf(periods), (episode) =>
    labels.filter((label) => episode.periods.some(({ fault }) => fault === label)).join(" + "),
  );
  return [...groups].map(([fault, episodes]) => ({ fault, episodes }));
}

/** The target and time of each fault, and when the last operation recovered. */
const periodsTable = ({ periods }: FaultsResult): Table =>
  tableOf("Faults", faultGroups(periods), [
    textColumn("fault", ({ fault }) => fault, FAULT_NAME),
    periods.some(({ struck }) => struck.length > 0) &&
      textColumn("target", (group) => namesOf(group.periods), FAULT_NAME),
    numberColumn("start", (group) => whenOf(group.periods)),
    numberColumn("duration", (group) => lengthOf(group.periods)),
    numberColumn("recovery time", (group) => recoveryOf(group.periods)),
  ]);

function namesOf(group: readonly FaultPeriodResult[]): string {
  const names = [...new Set(group.flatMap(({ struck }) => struck))].sort();
  if (names.length <= NAMES_SHOWN_MAX) return names.join(", ");
  const roles = new Set(names.map((name) => name.replace(/-.*/, "")));
  return `${names.length} ${roles.size === 1 ? [...roles][0] : "processe"}s`;
}

function whenOf(group: readonly FaultPeriodResult[]): string {
  const first = group[0]!.fromNanos;
  const isOneMoment = group.every(({ fromNanos }) => fromNanos === first);
  return isOneMoment ? formatDuration(first) : `${group.length} times`;
}

function lengthOf(group: readonly FaultPeriodResult[]): string {
  const lengths = group.map(({ fromNanos, untilNanos }) =>
    untilNanos === null ? null : untilNanos - fromNanos,
  );
  if (lengths.includes(null)) return "to the end";
  const known = lengths as number[];
  const isOne = known.every((each) => each === known[0]);
  if (isOne) return known[0] === 0 ? "instant" : formatDuration(known[0]!);
  return `${formatNanos(mean(known))} on average`;
}

/** Returns the longest recovery time, and the operation that had it. */
function recoveryOf(group: readonly FaultPeriodResult[]): string {
  const alone = group.filter(({ togetherFromNanos }) => togetherFromNanos === undefined);
  if (alone.length === 0) return "overlaps";
  const all = alone.flatMap(({ operations }) => operations).filter(({ loadChanged }) => !loadChanged);
  const unrecovered = all.filter(hasNotRecovered);
  if (unrecovered.length > 0)
    return isLastingSlowdown(unrecovered, alone)
      ? "fault continues"
      : `not recovered (${unrecovered[0]!.operation})`;
  let longest: { readonly operation: string; readonly nanos: number } | undefined;
  for (const impact of all.filter(({ recovery }) => recovery.kind === "recovered")) {
    const nanos = affectedNanos(impact);
    if (longest === undefined || nanos > longest.nanos) longest = { operation: impact.operation, nanos };
  }
  if (longest === undefined) return NONE;
  if (longest.nanos > 0) return `${formatNanos(longest.nanos)} (${longest.operation})`;
  return all.some(({ unserved }) => unserved !== undefined) ? NONE : "not affected";
}

/** The phases between a fault and the time when the next view is ready. */
export const CHANGE_PHASES = ["detection", "seal", "next view"] as const;
export type ChangePhase = (typeof CHANGE_PHASES)[number];

/** Results of earlier versions have no `trigger`. */
const triggerOf = ({ trigger, cause }: ViewChangeResult): NonNullable<ViewChangeResult["trigger"]> =>
  trigger ?? (cause === "reconfiguration" ? "request" : "failure");

/** Returns the phases that a view change has. Only a change that a failure triggered has a detection time. */
export function phaseNamesOf(change: ViewChangeResult): readonly ChangePhase[] {
  const isDetected = triggerOf(change) === "failure" && change.causeNanos !== null;
  return CHANGE_PHASES.filter((phase) => isDetected || phase !== "detection");
}

/**
 * Returns the duration of each phase of a view change in nanoseconds. It is undefined if the phase never
 * finished, or if the change has no such phase.
 */
export function phasesOf(change: ViewChangeResult): Readonly<Record<ChangePhase, number | undefined>> {
  const between = (from: number | null, until: number | null): number | undefined =>
    from === null || until === null ? undefined : until - from;
  return {
    detection: triggerOf(change) === "failure" ? between(change.causeNanos, change.frozenNanos) : undefined,
    seal: between(change.frozenNanos, change.sealedNanos),
    "next view": between(change.sealedNanos, change.readyNanos ?? change.firstAppendNanos),
  };
}

export function causeOf(change: ViewChangeResult): string {
  if (change.cause === null) return NONE;
  return triggerOf(change) === "rejoin" ? `end of ${change.cause}` : change.cause;
}

/** The same view change in several replications. */
interface ChangeGroup {
  readonly name: string;
  readonly cause: string;
  readonly phases: readonly ChangePhase[];
  readonly changes: readonly ViewChangeResult[];
}

/** Groups the view changes of all replications by view and cause. */
export function changeGroups(changes: readonly ViewChangeResult[]): ChangeGroup[] {
  const groups = Map.groupBy(changes, (change) => `${change.viewId} ${causeOf(change)}`);
  return [...groups.values()].map((group) => {
    const first = group[0]!;
    return {
      name: `view ${first.viewId} to ${first.viewId + 1}`,
      cause: causeOf(first),
      phases: phaseNamesOf(first),
      changes: group,
    };
  });
}

/** The duration of each phase of each view change. */
function viewChangesTable({ viewChanges }: FaultsResult): Table {
  const rows = changeGroups(viewChanges);
  return tableOf("Reconfigurations", rows, [
    textColumn("view", ({ name }) => name),
    textColumn("cause", ({ cause }) => cause, FAULT_NAME),
    ...CHANGE_PHASES.map(
      (phase) =>
        rows.some(({ phases }) => phases.includes(phase)) &&
        numberColumn(phase, ({ phases, changes }: ChangeGroup) =>
          phases.includes(phase) ? durationCell(changes.map((each) => phasesOf(each)[phase])) : NONE,
        ),
    ),
    numberColumn("total", ({ changes }) => durationCell(changes.map(totalOf))),
  ]);
}

/** Returns the duration of a view change, or undefined if one of its phases never ended. */
function totalOf(change: ViewChangeResult): number | undefined {
  const durations = phaseNamesOf(change).map((phase) => phasesOf(change)[phase]);
  return durations.includes(undefined) ? undefined : (durations as number[]).reduce((a, b) => a + b, 0);
}

/** Returns the mean of durations, one per replication, with an interval that stays above zero. */
export function durationEstimate(nanos: readonly number[]): Estimate {
  const plain = estimate(nanos);
  if (plain.low === null || nanos.some((each) => each <= 0)) return plain;
  const withoutEach = nanos.map((each) => (plain.mean * nanos.length - each) / (nanos.length - 1));
  return { mean: plain.mean, ...sectioningInterval(plain.mean, nanos, withoutEach) };
}

/** Estimates a duration from one value per replication. An undefined value means that it never ended. */
function durationCell(values: readonly (number | undefined)[]): Cell {
  const known = values.filter((each) => each !== undefined);
  if (known.length === 0) return "never";
  const shown = estimateNanos(durationEstimate(known));
  return known.length < values.length ? `${onOneLine(shown)}, or never` : estimateCell(shown);
}

export const faultTables = (faults: FaultsResult | undefined): readonly Table[] =>
  faults === undefined ? [] : [periodsTable(faults), viewChangesTable(faults)];
