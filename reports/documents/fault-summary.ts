/** The impact of faults on clients, as sentences and as tables. */

import type { Episode } from "../../experiments/faults/episodes.ts";
import type { FaultsResult, ScenarioResult } from "../../experiments/run/result.ts";
import { formatCount, formatDuration, formatNanos } from "../render/format.ts";
import { numberColumn, type Table, tableOf, textColumn } from "../render/table-description.ts";
import {
  type Cost,
  comparableOf,
  costsOf,
  meanOf,
  unaffectedOf,
  undisturbedOf,
  unservedCount,
} from "./fault-impact.ts";
import { CHANGE_PHASES, type ChangePhase, episodeGroups, FAULT_NAME, phasesOf } from "./faults.ts";

const NONE = "–";
const SENTENCES_MAX = 3;

/** Returns the mean duration of each phase of the view changes that a fault caused, if it caused any. */
function phasesAfter(
  { viewChanges }: FaultsResult,
  episodes: readonly Episode[],
): ReadonlyMap<ChangePhase, number> {
  const own = episodes.flatMap(({ periods }) => periods);
  const changes = viewChanges
    .filter(({ replication, cause, causeNanos }) =>
      own.some(
        (each) => each.replication === replication && each.fault === cause && each.fromNanos === causeNanos,
      ),
    )
    .map(phasesOf);
  return new Map(
    CHANGE_PHASES.flatMap((phase) => {
      const mean = meanOf(changes.map((each) => each[phase]));
      return mean === null ? [] : [[phase, mean] as const];
    }),
  );
}

const shown = (nanos: number | null | undefined): string => (nanos ? formatNanos(nanos) : NONE);
const recovered = ({ recoveredNanos }: Cost): string =>
  recoveredNanos === "never"
    ? "not recovered"
    : recoveredNanos === "unknown"
      ? "unknown"
      : shown(recoveredNanos);

/** Describes the impact of the first few faults: the operations affected, how badly, and for how long. */
export function faultSentences(faults: FaultsResult | undefined, warmupNanos: number): string[] {
  if (faults === undefined) return [];
  const groups = episodeGroups(faults.periods);
  const sentences = groups.slice(0, SENTENCES_MAX).map(({ fault, episodes }) => {
    const phases = [...phasesAfter(faults, episodes)].map(
      ([phase, nanos]) => `${phase} ${formatNanos(nanos)}`,
    );
    const change = phases.length === 0 ? "" : ` Reconfiguration: ${phases.join(", ")}.`;
    return `${fault} (${whenOf(episodes)}): ${impactText(episodes, warmupNanos)}${overlapOf(episodes)}${change}`;
  });
  const more = groups.length - sentences.length;
  return more === 0
    ? sentences
    : [...sentences, `${more} more fault${more === 1 ? " is" : "s are"} in the table.`];
}

function whenOf(episodes: readonly Episode[]): string {
  const { fromNanos } = episodes[0]!.periods[0]!;
  if (episodes.some(({ periods }) => periods[0]!.fromNanos !== fromNanos))
    return `${episodes.reduce((sum, episode) => sum + (isMixed(episode) ? 1 : episode.periods.length), 0)} times`;
  const untilNanos = episodes[0]!.periods.reduce(
    (last, each) => Math.max(last, each.untilNanos ?? Number.POSITIVE_INFINITY),
    fromNanos,
  );
  if (untilNanos === Number.POSITIVE_INFINITY) return `from ${formatDuration(fromNanos)} to the end`;
  return untilNanos === fromNanos
    ? `at ${formatDuration(fromNanos)}`
    : `at ${formatDuration(fromNanos)}, for ${formatDuration(untilNanos - fromNanos)}`;
}

const isMixed = ({ periods }: Episode): boolean => periods.some(({ fault }) => fault !== periods[0]!.fault);

function overlapOf(episodes: readonly Episode[]): string {
  if (episodes.some(isMixed)) return " These faults overlap, so their impact is reported together.";
  return episodes.some(({ periods }) => periods.length > 1) ? " Overlapping occurrences count as one." : "";
}

function impactText(episodes: readonly Episode[], warmupNanos: number): string {
  const withOtherLoad = episodes.filter(({ operations }) =>
    operations.some(({ loadChanged }) => loadChanged),
  );
  if (comparableOf(episodes).length === 0) {
    if (withOtherLoad.length > 0)
      return "impact unknown, because the load changed at the same time or just before.";
    return episodes.every(({ periods }) => periods[0]!.fromNanos <= warmupNanos)
      ? "impact unknown, because it started during the warm-up."
      : "impact unknown, because too few operations completed before it to give a baseline.";
  }
  const rest =
    withOtherLoad.length === 0 ? "" : " The impact is unknown where the load changed at the same time.";
  const costs = costsOf(episodes);
  const [worst] = costs;
  if (worst === undefined) return `${nothingSeenText(episodes)}${rest}`;
  const [failing] = costs.toSorted((a, b) => unservedCount(b) - unservedCount(a));
  const also =
    unservedCount(worst) === 0 && unservedCount(failing!) > 0
      ? ` Also, ${failing!.operation} ${listed(unservedParts(failing!, episodes))}.`
      : "";
  const spared = undisturbedOf(episodes);
  const others = spared.length === 0 ? "" : ` Not affected: ${spared.join(", ")}.`;
  return `${costText(worst, episodes)}${also}${others}${rest}`;
}

function nothingSeenText(episodes: readonly Episode[]): string {
  const { spared, inconclusive } = unaffectedOf(episodes);
  if (spared.length === 0) return "impact unknown, because the period after it is too short.";
  if (inconclusive.length > 0)
    return `no effect on ${spared.join(", ")}. For ${inconclusive.join(", ")}, the period after the fault is too short to tell.`;
  const isAlwaysConclusive = comparableOf(episodes).every(({ recovery }) => recovery.kind === "recovered");
  const text = spared.length === 1 ? `no effect on ${spared[0]}` : "no effect on any operation";
  return isAlwaysConclusive
    ? `${text}.`
    : `${text}, although some occurrences were followed by too short a period to tell.`;
}

function costText(cost: Cost, episodes: readonly Episode[]): string {
  const {
    operation,
    outageNanos,
    recoveredNanos,
    baselineP99Nanos: usualNanos,
    degradedP99Nanos: slowNanos,
  } = cost;
  const parts = [
    ...(outageNanos > 0 ? [`was unavailable for ${formatNanos(outageNanos)}`] : []),
    ...unservedParts(cost, episodes),
  ];
  if (recoveredNanos === "never") parts.push("had not recovered by the end");
  else if (recoveredNanos !== "unknown" && recoveredNanos > 0)
    parts.push(`recovered after ${formatNanos(recoveredNanos)}`);
  if (parts.length === 0) parts.push("was slower");
  // The p99 of a few hundred operations varies by 10% through noise alone.
  const factor = cost.wasSlow ? 1.1 : 1.5;
  const isSlower = usualNanos !== null && slowNanos !== null && slowNanos > factor * usualNanos;
  const tail = isSlower
    ? `, with a p99 of ${formatNanos(slowNanos)} instead of ${formatNanos(usualNanos)}`
    : "";
  const inconclusive =
    recoveredNanos === "unknown"
      ? " The period after the fault is too short to measure the recovery time."
      : "";
  return `${operation} ${listed(parts)}${tail}.${inconclusive}`;
}

function unservedParts({ unserved }: Cost, episodes: readonly Episode[]): string[] {
  const parts = (
    [
      ["failed", unserved.failed],
      ["had an unknown outcome", unserved.unknown],
      ["got no response", unserved.unanswered - unserved.killed],
      ["was killed with its function", unserved.killed],
    ] as const
  ).flatMap(([what, count]) =>
    count === 0 ? [] : `${what} ${count === 1 ? "once" : `${formatCount(count)} times`}`,
  );
  if (parts.length === 0) return [];
  const inAll = episodes.length > 1 ? " in total" : "";
  const usual = unserved.usual > 0 ? ` (baseline: ${formatCount(unserved.usual)})` : "";
  return [...parts.slice(0, -1), `${parts.at(-1)}${inAll}${usual}`];
}

const listed = (parts: readonly string[]): string =>
  parts.length < 2 ? parts.join("") : `${parts.slice(0, -1).join(", ")} and ${parts.at(-1)}`;

/** Returns the "affected" cell for a fault that had no visible effect on any operation. */
function unaffectedCell(episodes: readonly Episode[]): string {
  const { spared, inconclusive } = unaffectedOf(episodes);
  if (spared.length === 0) return "unknown";
  return inconclusive.length === 0 ? "none" : "none seen";
}

const unservedCell = (cost: Cost): string =>
  unservedCount(cost) === 0 ? NONE : formatCount(unservedCount(cost));

/** One row for each fault and affected operation. Empty if the impact of no fault is known. */
export function costsTable(faults: FaultsResult | undefined): Table {
  const groups = episodeGroups(faults?.periods ?? []);
  const isKnown = groups.some(({ episodes }) => comparableOf(episodes).length > 0);
  const rows = (isKnown ? groups : []).flatMap((group) => {
    const costs = costsOf(group.episodes);
    return (costs.length === 0 ? [undefined] : costs).map((cost) => ({ ...group, cost }));
  });
  return tableOf("Impact of each fault", rows, [
    textColumn("fault", ({ fault }) => fault, { ...FAULT_NAME, groups: true }),
    textColumn("affected", ({ cost, episodes }) => cost?.operation ?? unaffectedCell(episodes), FAULT_NAME),
    rows.some(({ cost }) => cost !== undefined && unservedCount(cost) > 0) &&
      numberColumn("not served", ({ cost }) => (cost === undefined ? NONE : unservedCell(cost))),
    numberColumn("outage", ({ cost }) => shown(cost?.outageNanos)),
    numberColumn("recovery time", ({ cost }) => (cost === undefined ? NONE : recovered(cost))),
    numberColumn("baseline p99", ({ cost }) => shown(cost?.baselineP99Nanos)),
    numberColumn("degraded p99", ({ cost }) => shown(cost?.degradedP99Nanos)),
  ]);
}

/** Names the longest outage across all variants. */
export function longestOutageText({ variants }: ScenarioResult): string | undefined {
  const outages = variants.flatMap(({ variant, faults }) =>
    (faults === undefined ? [] : episodeGroups(faults.periods)).flatMap(({ episodes }) =>
      costsOf(episodes).map(({ operation, outageNanos }) => ({ variant, operation, outageNanos })),
    ),
  );
  const [first, ...others] = outages;
  if (first === undefined) return undefined;
  const worst = others.reduce((most, each) => (each.outageNanos > most.outageNanos ? each : most), first);
  if (worst.outageNanos === 0) return undefined;
  return `Longest outage: ${worst.operation} was unavailable for ${formatNanos(worst.outageNanos)} in "${worst.variant}".`;
}

/** One row for each variant and fault, with the operation that the fault affected most. */
export function comparedCostsTable({ variants }: ScenarioResult): Table {
  const rows = variants.flatMap(({ variant, faults }) =>
    episodeGroups(faults?.periods ?? []).map(({ fault, episodes }) => ({
      variant,
      fault,
      episodes,
      worst: costsOf(episodes).at(0),
      phases: phasesAfter(faults!, episodes),
    })),
  );
  type Row = (typeof rows)[number];
  const hasSeveralFaults = rows.some(({ variant }, i) => rows[i - 1]?.variant === variant);
  const hasViewChanges = rows.some(({ phases }) => phases.size > 0);
  return tableOf("Impact of the faults", rows, [
    textColumn("variant", ({ variant }) => variant, { groups: true, wrapAt: 24 }),
    hasSeveralFaults && textColumn("fault", ({ fault }) => fault, FAULT_NAME),
    textColumn(
      "most affected",
      ({ worst, episodes }) => worst?.operation ?? unaffectedCell(episodes),
      FAULT_NAME,
    ),
    numberColumn("outage", ({ worst }) => shown(worst?.outageNanos)),
    ...CHANGE_PHASES.map(
      (phase) => hasViewChanges && numberColumn(phase, ({ phases }: Row) => shown(phases.get(phase))),
    ),
    numberColumn("recovery time", ({ worst }) => (worst === undefined ? NONE : recovered(worst))),
  ]);
}
