/** The impact of faults on clients, as sentences. */

import { stopsOnlyClients } from "../../../experiments/faults/callers.ts";
import type { Episode } from "../../../experiments/faults/episodes.ts";
import { CHANGE_MIN, TAIL_CHANGE_MIN } from "../../../experiments/result/impact.ts";
import type { FaultsResult, VariantResult } from "../../../experiments/result/result.ts";
import type { WindowChange } from "../../../experiments/result/windows.ts";
import { mainOperation } from "../../../experiments/run/operation-order.ts";
import { largestChange } from "../../../experiments/windows/changes.ts";
import { type Window, windowsIn } from "../../../experiments/windows/combine.ts";
import { formatCount, formatDuration, formatNanos } from "../../render/format.ts";
import { changeSuffix, outageClauses, percentOf } from "./effect-text.ts";
import { type Cost, comparableOf, costsOf, meanOf, unaffectedOf } from "./fault-impact.ts";
import { type ChangePhase, causeOf, episodeGroups, faultGroups, phaseNamesOf, phasesOf } from "./faults.ts";

const SENTENCES_MAX = 3;

const CHANGES_DESCRIBED_MAX = 3;

/** One of the view changes that follow a fault, over all occurrences of the fault. */
interface FollowingChange {
  readonly cause: string;
  /** The mean duration of each phase that the change has, or null if the phase never finished. */
  readonly phases: ReadonlyMap<ChangePhase, number | null>;
}

/**
 * Returns the view changes that a fault caused, in order. The first change of one occurrence is averaged only
 * with the first changes of the others, and so on.
 */
export function changesAfter({ viewChanges }: FaultsResult, episodes: readonly Episode[]): FollowingChange[] {
  const numbered = episodes
    .flatMap(({ periods }) => periods)
    .flatMap(({ replication, fault, fromNanos }) =>
      viewChanges
        .filter(
          (each) => each.replication === replication && each.cause === fault && each.causeNanos === fromNanos,
        )
        .map((change, number) => ({ change, number })),
    )
    .sort((a, b) => a.change.frozenNanos - b.change.frozenNanos);
  const groups = Map.groupBy(numbered, ({ change, number }) => `${number} ${causeOf(change)}`);
  return [...groups.values()].map((group) => ({
    cause: causeOf(group[0]!.change),
    phases: new Map(
      phaseNamesOf(group[0]!.change).map((phase) => [
        phase,
        meanOf(group.map(({ change }) => phasesOf(change)[phase])),
      ]),
    ),
  }));
}

function changesText(changes: readonly FollowingChange[], fault: string, open: OpenEnds): string {
  const sentences = changes.slice(0, CHANGES_DESCRIBED_MAX).map(({ cause, phases }, i) => {
    const name = changes.length === 1 ? "Reconfiguration" : `Reconfiguration ${i + 1}`;
    const durations = [...phases].map(
      ([phase, nanos]) => `${phase} ${nanos === null ? open.phase : formatNanos(nanos)}`,
    );
    return ` ${name}${cause === fault ? "" : ` (${cause})`}: ${durations.join(", ")}.`;
  });
  const more = changes.length - sentences.length;
  return `${sentences.join("")}${more === 0 ? "" : ` ${more} more followed.`}`;
}

/** The words for what is still open, in a run that has ended and in one that is in progress. */
const OPEN_ENDS = {
  ended: {
    fault: "to the end",
    phase: "never finished",
    outage: "had not recovered by the end",
    recovery: "The run does not show a recovery",
    noEffect: "no effect",
  },
  running: {
    fault: "on",
    phase: "in progress",
    outage: "has not recovered yet",
    recovery: "It is too early to see a recovery",
    noEffect: "so far no effect",
  },
} as const;

type OpenEnds = (typeof OPEN_ENDS)[keyof typeof OPEN_ENDS];

/** A run in progress does not know its backlog and its windows yet. */
export interface RunFacts extends Pick<VariantResult, "backlog"> {
  readonly main: string | undefined;
  readonly windows?: readonly Window[];
  /** The faults whose impact an earlier sentence has stated. */
  readonly described?: readonly string[];
}

export const factsOf = (variant: VariantResult): RunFacts => ({
  ...variant,
  main: mainOperation(variant),
  windows: windowsIn(variant),
});

/** Describes the impact of each fault: the operations affected, how badly, and for how long. */
export function allFaultSentences(
  faults: FaultsResult,
  warmupNanos: number,
  run: keyof typeof OPEN_ENDS,
  facts: RunFacts,
): string[] {
  const open = OPEN_ENDS[run];
  return episodeGroups(faults.periods).flatMap(({ fault, episodes }) => {
    const change = changesText(changesAfter(faults, episodes), fault, open);
    const text =
      `${impactText(episodes, warmupNanos, open, facts)}${overlapOf(episodes)}${change}`.trimStart();
    return text === "" ? [] : `${fault} (${whenOf(episodes, open)}): ${text}`;
  });
}

/** Describes the impact of the first few faults of a run that has ended. */
export function faultSentences(
  faults: FaultsResult | undefined,
  warmupNanos: number,
  facts: RunFacts = { main: undefined },
): string[] {
  if (faults === undefined) return [];
  const all = allFaultSentences(faults, warmupNanos, "ended", facts);
  const sentences = all.slice(0, SENTENCES_MAX);
  const more = all.length - sentences.length;
  return more === 0
    ? sentences
    : [...sentences, `${more} more fault${more === 1 ? " is" : "s are"} in the table.`];
}

function whenOf(episodes: readonly Episode[], open: OpenEnds): string {
  const { fromNanos } = episodes[0]!.periods[0]!;
  if (episodes.some(({ periods }) => periods[0]!.fromNanos !== fromNanos))
    return `${episodes.reduce((sum, episode) => sum + (isMixed(episode) ? 1 : episode.periods.length), 0)} times`;
  const untilNanos = episodes[0]!.periods.reduce(
    (last, each) => Math.max(last, each.untilNanos ?? Number.POSITIVE_INFINITY),
    fromNanos,
  );
  if (untilNanos === Number.POSITIVE_INFINITY) return `from ${formatDuration(fromNanos)} ${open.fault}`;
  return untilNanos === fromNanos
    ? `at ${formatDuration(fromNanos)}`
    : `at ${formatDuration(fromNanos)}, for ${formatDuration(untilNanos - fromNanos)}`;
}

const isMixed = ({ periods }: Episode): boolean => periods.some(({ fault }) => fault !== periods[0]!.fault);

function overlapOf(episodes: readonly Episode[]): string {
  if (episodes.some(isMixed)) return " These faults overlap, so their impact is reported together.";
  return episodes.some(({ periods }) => periods.length > 1) ? " Overlapping occurrences count as one." : "";
}

function impactText(
  episodes: readonly Episode[],
  warmupNanos: number,
  open: OpenEnds,
  facts: RunFacts,
): string {
  const withOtherLoad = episodes.filter(({ operations }) =>
    operations.some(({ loadChanged }) => loadChanged),
  );
  if (episodes.every(({ periods }) => periods.every(({ untouched }) => untouched))) return "touched nothing.";
  if (comparableOf(episodes).length === 0) {
    if (withOtherLoad.length > 0)
      return "impact unknown, because the load changed at the same time or just before.";
    return episodes.every(({ periods }) => periods[0]!.fromNanos <= warmupNanos)
      ? "impact unknown, because it started during the warm-up."
      : "impact unknown, because no operation was requested during or after it.";
  }
  const rest =
    withOtherLoad.length === 0 ? "" : " The impact is unknown where the load changed at the same time.";
  const costs = costsOf(episodes, facts.main);
  const [worst] = costs;
  if (worst === undefined && episodes.every(({ periods }) => periods.every(stopsOnlyClients)))
    return "the clients were down and sent nothing, which is not an outage.";
  if (worst === undefined) return `${nothingSeenText(episodes, open, facts)}${rest}`;
  const { spared } = unaffectedOf(episodes);
  const others = spared.length === 0 ? "" : ` Not affected: ${spared.join(", ")}.`;
  const faults = episodes[0]!.periods.map(({ fault }) => fault);
  if (faults.some((each) => facts.described?.includes(each))) {
    const unknown =
      worst.recoveredNanos === "unknown" ? `The run does not show whether ${worst.operation} recovered.` : "";
    return `${unknown}${others}${rest}`;
  }
  const change = facts.windows && (largestChange(facts.windows, worst.operation, faults) ?? null);
  return `${costText(worst, change, open)}${others}${rest}`;
}

function nothingSeenText(episodes: readonly Episode[], open: OpenEnds, { backlog }: RunFacts): string {
  const { spared, unclear, inconclusive } = unaffectedOf(episodes);
  if (spared.length + unclear.length === 0)
    return "impact unknown, because no operation was requested during or after it.";
  if (backlog !== undefined) return "clients have noticed nothing yet, but a backlog is still growing.";
  const unknown = inconclusive.length === 0 ? "" : ` The effect on ${inconclusive.join(", ")} is unknown.`;
  const impacts = comparableOf(episodes);
  if (unclear.length > 0) return `no clear effect, but the samples do not exclude one.${unknown}`;
  const which = inconclusive.length > 0 || spared.length === 1 ? spared.join(", ") : "any operation";
  // Results before 0.17.0 did not test this.
  const size = impacts.some(({ unchanged }) => unchanged)
    ? ` (throughput and median within ${percentOf(CHANGE_MIN)}, p99 within ${percentOf(TAIL_CHANGE_MIN)})`
    : "";
  return `${open.noEffect} on ${which}${size}.${unknown}`;
}

function costText(cost: Cost, change: WindowChange | null | undefined, open: OpenEnds): string {
  const { operation, recoveredNanos, slowdown, unserved } = cost;
  const clauses = outageClauses(cost);
  if (clauses.length === 0 && slowdown !== undefined)
    clauses.push(`${operation} was slower${changeSuffix(change, slowdown)}`);
  if (unserved > 0)
    clauses.push(
      `${operation} did not succeed ${unserved === 1 ? "once" : `${formatCount(unserved)} times`}`,
    );
  if (recoveredNanos === "never") clauses.push(`${operation} ${open.outage}`);
  else if (recoveredNanos === "unknown") clauses.push(open.recovery);
  else if (typeof recoveredNanos === "number" && recoveredNanos > 0)
    clauses.push(`${operation} recovered after ${formatNanos(recoveredNanos)}`);
  return `${clauses.join(". ") || `${operation} was affected`}.`;
}

const UNTOUCHED: Readonly<Record<string, string>> = {
  link: "it delayed or lost no message. Messages within one node do not pass through the network",
  partition: "it blocked no message. Messages within one node do not pass through the network",
  slowCpu: "it slowed no step, because its target used no CPU time",
  disk: "its disk was not used",
};

/** Returns a sentence for each fault that touched nothing in any of its occurrences. */
export function untouchedFaults(variants: readonly VariantResult[]): string[] {
  const found = variants.flatMap(({ variant, faults }) =>
    faultGroups(faults?.periods ?? [])
      .filter(({ periods }) => periods.every(({ untouched }) => untouched))
      .map(({ fault, periods }) => ({ variant, fault, kind: periods[0]!.kind })),
  );
  return [...Map.groupBy(found, ({ fault }) => fault)].slice(0, SENTENCES_MAX).map(([fault, own]) => {
    const where =
      own.length === variants.length ? "" : ` in ${own.map(({ variant }) => `"${variant}"`).join(", ")}`;
    return `The fault "${fault}" touched nothing${where}: ${UNTOUCHED[own[0]!.kind]}.`;
  });
}
