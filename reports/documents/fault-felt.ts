/** Who felt a fault and how much, over all its occurrences: the figures behind the sentences and rows of fault-costs.ts. */

import { type Episode, hasNotRecovered } from "../../experiments/faults/episodes.ts";
import { GROUP, type Impact, type Unserved } from "../../experiments/faults/impact.ts";
import { groupBy } from "../../sim/structures/group-by.ts";
import { SECOND } from "../../sim/units.ts";

/** What a fault did to an operation that felt it: the worst of all its occurrences. */
export interface Cost {
  readonly operation: string;
  /** How often it completed before. */
  readonly usualPerSecond: number;
  /** How long nothing completed; 0: never for long. */
  readonly outageNanos: number;
  /** Until it was as before; `never`: it was not, up to the next fault or the end; `untold`: too little followed to tell. */
  readonly recoveredNanos: number | "never" | "untold";
  /** The same for how bad it was: to the end where it did not recover. */
  readonly feltNanos: number;
  /** The p99 before, and until then. */
  readonly usualNanos: number | null;
  readonly slowNanos: number | null;
  /** Latencies were seen to rise, by more than chance makes them. */
  readonly wasSlow: boolean;
  /** Sums of all occurrences. */
  readonly unserved: Required<Pick<Unserved, "failed" | "unknown" | "unanswered" | "killed" | "usual">>;
}

/** Whether the time before the fault is fit to hold the time after it against. */
const isComparable = ({ before, loadChanged }: Impact): boolean =>
  before !== null && before.completed > 0 && loadChanged !== true;

export const comparableOf = (episodes: readonly Episode[]): Impact[] =>
  episodes.flatMap(({ operations }) => operations).filter(isComparable);

/** How long the fault is known to have been felt: in throughput, in latency or in operations without success. */
const feltNanos = ({ recovery, slow, unserved }: Impact): number =>
  Math.max(recovery.kind === "recovered" ? recovery.nanos : 0, slow?.nanos ?? 0, unserved?.nanos ?? 0);

const isFelt = (impact: Impact): boolean =>
  hasNotRecovered(impact) || feltNanos(impact) > 0 || (impact.outageNanos ?? 0) > 0 || !!impact.unserved;

/** Where throughput cannot tell, latencies do if they were seen to come down again and nothing goes on failing. */
function isEndSeen({ recovery, slow, unserved, during, after }: Impact): boolean {
  if (recovery.kind === "recovered") return true;
  if (!slow || unserved?.goesOn === true) return false;
  // A fault without an end has no time after it: there they must have stayed down for as long as they were up.
  return after !== null || 2 * slow.nanos < during.untilNanos - during.fromNanos;
}

/** Whether latencies were still up when the next fault came or the run ended. */
function staysSlow({ slow, during, after }: Impact): boolean {
  const { untilNanos, throughputPerSecond } = after ?? during;
  return !!slow && ((untilNanos - during.fromNanos - slow.nanos) / SECOND) * throughputPerSecond < GROUP;
}

/** So many completions after a fault were time enough for latencies to come down. */
const AFTER_COMPLETIONS_MIN = 5 * GROUP;

function recoveredNanosOf(impacts: readonly Impact[]): Cost["recoveredNanos"] {
  const hadTime = ({ after }: Impact): boolean => after === null || after.completed >= AFTER_COMPLETIONS_MIN;
  if (impacts.some((each) => hasNotRecovered(each) || (staysSlow(each) && hadTime(each)))) return "never";
  const seen = impacts.filter((each) => isEndSeen(each) && !staysSlow(each)).map(feltNanos);
  const longestNanos = Math.max(...impacts.map(feltNanos));
  return seen.includes(longestNanos) ? longestNanos : "untold";
}

export const unservedCount = ({ unserved }: Cost): number =>
  unserved.failed + unserved.unknown + unserved.unanswered;

/** Operations that felt a fault, the worst first. */
export function costsOf(episodes: readonly Episode[]): Cost[] {
  const byOperation = groupBy(comparableOf(episodes).filter(isFelt), ({ operation }) => operation);
  const costs = [...byOperation].map(([operation, impacts]): Cost => {
    const sum = (what: keyof Cost["unserved"]): number =>
      impacts.reduce((all, { unserved }) => all + (unserved?.[what] ?? 0), 0);
    return {
      operation,
      usualPerSecond: meanOf(impacts.map(({ before }) => before?.throughputPerSecond)) ?? 0,
      outageNanos: Math.max(...impacts.map(({ outageNanos = 0 }) => outageNanos)),
      recoveredNanos: recoveredNanosOf(impacts),
      feltNanos: Math.max(
        ...impacts.map((each) =>
          hasNotRecovered(each) ? each.during.untilNanos - each.during.fromNanos : feltNanos(each),
        ),
      ),
      // An occurrence that follows another closely has that one in its time before.
      usualNanos:
        medianOf(impacts.map(({ slow }) => slow?.usualP99Nanos)) ??
        medianOf(impacts.map(({ before }) => before?.p99Nanos)),
      slowNanos: meanOf(
        impacts.map(
          ({ slow, latencies, during }) => slow?.p99Nanos ?? (latencies?.during ?? during).p99Nanos,
        ),
      ),
      wasSlow: impacts.some(({ slow }) => slow),
      unserved: {
        failed: sum("failed"),
        unknown: sum("unknown"),
        unanswered: sum("unanswered"),
        killed: sum("killed"),
        usual: sum("usual"),
      },
    };
  });
  return worstFirst(costs);
}

/** An operation has felt a fault as the worst one has if it has felt it for this share of that time. */
const ALIKE_SHARE = 0.9;
/** And that one is rare beside it if it completes so many times as often. */
const RARER_BY = 2;

/** Of those that felt it alike the most frequent leads: a rare one seems to stop for longer only because its completions lie further apart. */
function worstFirst(costs: readonly Cost[]): Cost[] {
  const badness = (cost: Cost): number => cost.outageNanos + cost.feltNanos;
  const sorted = costs.toSorted((a, b) => badness(b) - badness(a));
  const [worst] = sorted;
  if (worst === undefined) return sorted;
  const isAlike = (cost: Cost): boolean =>
    badness(cost) >= ALIKE_SHARE * badness(worst) &&
    (cost.recoveredNanos === "never") === (worst.recoveredNanos === "never") &&
    cost.usualPerSecond >= RARER_BY * worst.usualPerSecond;
  const [first = worst] = sorted.filter(isAlike).sort((a, b) => b.usualPerSecond - a.usualPerSecond);
  return [first, ...sorted.filter((each) => each !== first)];
}

/** Operations that show nothing of a fault: those that are known not to have felt it, and those of which too little followed it. */
export function unaffectedOf(episodes: readonly Episode[]): { spared: string[]; untold: string[] } {
  const spared: string[] = [];
  const untold: string[] = [];
  for (const [operation, impacts] of groupBy(comparableOf(episodes), (each) => each.operation)) {
    if (impacts.some(isFelt)) continue;
    (impacts.some(({ recovery }) => recovery.kind === "recovered") ? spared : untold).push(operation);
  }
  return { spared, untold };
}

/** Of those that have not felt a fault, the ones that kept at least half of their pace: few in the time of a fault show nothing of it. */
export function undisturbedOf(episodes: readonly Episode[]): string[] {
  const fell = comparableOf(episodes).filter(
    ({ before, during }) =>
      during.untilNanos > during.fromNanos &&
      during.throughputPerSecond < (before?.throughputPerSecond ?? 0) / 2,
  );
  return unaffectedOf(episodes).spared.filter((name) => !fell.some(({ operation }) => operation === name));
}

type Values = readonly (number | null | undefined)[];

export function meanOf(values: Values): number | null {
  const known = values.filter((each) => typeof each === "number");
  return known.length === 0 ? null : known.reduce((sum, each) => sum + each, 0) / known.length;
}

function medianOf(values: Values): number | null {
  const known = values.filter((each) => typeof each === "number").sort((a, b) => a - b);
  return meanOf([known[(known.length - 1) >> 1], known[known.length >> 1]]);
}
