/** The impact of faults on clients, as sentences. */

import type { Episode } from "../../../experiments/faults/episodes.ts";
import { CHANGE_MIN, type Impact, TAIL_CHANGE_MIN } from "../../../experiments/result/impact.ts";
import type { FaultsResult, VariantResult } from "../../../experiments/result/result.ts";
import { mainOperation } from "../../../experiments/run/operation-order.ts";
import { groupBy } from "../../../sim/structures/group-by.ts";
import { formatCount, formatDuration, formatNanos, formatPerSecond } from "../../render/format.ts";
import { outageClauses, percentOf, slowdownClause } from "./effect-text.ts";
import { type Cost, comparableOf, costsOf, meanOf, unaffectedOf, unservedCount } from "./fault-impact.ts";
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
  const groups = groupBy(numbered, ({ change, number }) => `${number} ${causeOf(change)}`);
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
    recovery: "The run ended before the recovery.",
    noEffect: "no effect",
  },
  running: {
    fault: "on",
    phase: "in progress",
    outage: "has not recovered yet",
    recovery: "It is too early to see a recovery.",
    noEffect: "so far no effect",
  },
} as const;

type OpenEnds = (typeof OPEN_ENDS)[keyof typeof OPEN_ENDS];

/** The main operation and the backlog of a run. A run in progress does not know its backlog yet. */
export type RunFacts = Pick<VariantResult, "backlog"> & { readonly main: string | undefined };

export const factsOf = (variant: VariantResult): RunFacts => ({ ...variant, main: mainOperation(variant) });

/** Describes the impact of each fault: the operations affected, how badly, and for how long. */
export function allFaultSentences(
  faults: FaultsResult,
  warmupNanos: number,
  run: keyof typeof OPEN_ENDS,
  facts: RunFacts,
): string[] {
  const open = OPEN_ENDS[run];
  return episodeGroups(faults.periods).map(({ fault, episodes }) => {
    const change = changesText(changesAfter(faults, episodes), fault, open);
    return `${fault} (${whenOf(episodes, open)}): ${impactText(episodes, warmupNanos, open, facts)}${overlapOf(episodes)}${change}`;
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
  if (worst === undefined) return `${nothingSeenText(episodes, open, facts)}${rest}`;
  const [failing] = costs.toSorted((a, b) => unservedCount(b) - unservedCount(a));
  const also =
    unservedCount(worst) === 0 && unservedCount(failing!) > 0
      ? ` Also, ${failing!.operation} ${listed(unservedParts(failing!, episodes))}.`
      : "";
  const { spared } = unaffectedOf(episodes);
  const others = spared.length === 0 ? "" : ` Not affected: ${spared.join(", ")}.`;
  return `${costText(worst, episodes, open)}${also}${others}${rest}`;
}

function nothingSeenText(episodes: readonly Episode[], open: OpenEnds, { main, backlog }: RunFacts): string {
  const { spared, unclear, inconclusive } = unaffectedOf(episodes);
  if (spared.length + unclear.length === 0)
    return "impact unknown, because no operation was requested during or after it.";
  if (backlog !== undefined) return "clients have noticed nothing yet, but a backlog is still growing.";
  const unknown = inconclusive.length === 0 ? "" : ` The effect on ${inconclusive.join(", ")} is unknown.`;
  const impacts = comparableOf(episodes);
  if (unclear.length > 0) {
    const operation = unclear.find((each) => each === main) ?? unclear[0]!;
    const own = impacts.filter((each) => each.operation === operation);
    return `no clear effect, but the samples do not exclude one.${figuresText(operation, own)}${unknown}`;
  }
  const which = inconclusive.length > 0 || spared.length === 1 ? spared.join(", ") : "any operation";
  // Results before 0.17.0 did not test this.
  const size = impacts.some(({ unchanged }) => unchanged)
    ? ` (throughput and median within ${percentOf(CHANGE_MIN)}, p99 within ${percentOf(TAIL_CHANGE_MIN)})`
    : "";
  return `${open.noEffect} on ${which}${size}.${unknown}`;
}

/** Compares an operation during a fault with its baseline, as means over the fault's occurrences. */
function figuresText(operation: string, impacts: readonly Impact[]): string {
  const parts = (
    [
      ["median", "p50Nanos", formatNanos],
      ["p99", "p99Nanos", formatNanos],
      ["throughput", "throughputPerSecond", formatPerSecond],
    ] as const
  ).flatMap(([name, field, format]) => {
    const [own, usual] = (["during", "baseline"] as const).map((period) =>
      meanOf(impacts.map((each) => each[period]?.[field])),
    );
    return own && usual && format(own) !== format(usual)
      ? `a ${name} of ${format(own)} instead of ${format(usual)}`
      : [];
  });
  return parts.length === 0 ? "" : ` During the fault, ${operation} had ${listed(parts)}.`;
}

function costText(cost: Cost, episodes: readonly Episode[], open: OpenEnds): string {
  const {
    operation,
    recoveredNanos,
    slowdown,
    baselineP99Nanos: usualNanos,
    degradedP99Nanos: slowNanos,
  } = cost;
  const [isOwn, clauses] = [(clause: string) => clause.startsWith(`${operation} `), outageClauses(cost)];
  const parts = [
    ...clauses.filter(isOwn).map((clause) => clause.slice(operation.length + 1)),
    ...unservedParts(cost, episodes),
  ];
  const isOnlySlow = slowdown !== undefined && clauses.length === 0;
  if (isOnlySlow && parts.length === 0) parts.push("was slower");
  if (recoveredNanos === "never") parts.push(open.outage);
  else if (recoveredNanos !== "unknown" && recoveredNanos > 0)
    parts.push(`recovered after ${formatNanos(recoveredNanos)}`);
  if (parts.length === 0) parts.push("was slower");
  // The p99 of a few hundred operations varies by 10% through noise alone.
  const isSlower =
    usualNanos !== null && slowNanos !== null && slowNanos > (slowdown ? 1.1 : 1.5) * usualNanos;
  const tail = isOnlySlow
    ? `: ${slowdownClause(slowdown)}`
    : isSlower
      ? `, with a p99 of ${formatNanos(slowNanos)} instead of ${formatNanos(usualNanos)}`
      : "";
  const sentences = [...clauses.filter((clause) => !isOwn(clause)), `${operation} ${listed(parts)}${tail}`];
  if (isOwn(clauses[0] ?? "")) sentences.reverse();
  return `${sentences.join(". ")}.${recoveredNanos === "unknown" ? ` ${open.recovery}` : ""}`;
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
  return [...groupBy(found, ({ fault }) => fault)].slice(0, SENTENCES_MAX).map(([fault, own]) => {
    const where =
      own.length === variants.length ? "" : ` in ${own.map(({ variant }) => `"${variant}"`).join(", ")}`;
    return `The fault "${fault}" touched nothing${where}: ${UNTOUCHED[own[0]!.kind]}.`;
  });
}
