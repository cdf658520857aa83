/** Compares the latency distribution with the baseline's over time (docs/reference/results.md, "Two curves"). */

import { estimate } from "../../sim/metrics/statistics.ts";
import { log } from "../../sim/random/deterministic-math.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Baseline } from "./baseline.ts";
import { CHANGE_MIN, TAIL_CHANGE_MIN } from "./impact.ts";
import type { Observation, Symptom } from "./observation.ts";
import { differs, EVIDENCE_BITS, evidenceBeyond, risesOf } from "./scan.ts";
import {
  type Attempt,
  begunWithin,
  firstBegun,
  type Interval,
  isMiss,
  lastWithin,
  latenciesOfSuccesses,
  latencyOf,
} from "./timeline.ts";

/** A period is compared in this many sections. Their scatter includes the correlation that queues cause. */
const SECTIONS = 10;
/** A shift is significant at this multiple of its 95% interval, because a report makes many comparisons. */
const SIGNIFICANT_INTERVALS = 3;
/** The backlog of a background stall drains within this multiple of its length. */
export const STALL_LENGTHS = 3;

export interface LatencyCurve {
  readonly slow: Symptom | undefined;
  /** Whether the samples exclude a change of the median, the p99 and the throughput. */
  readonly isUnchanged: boolean;
}

/** Returns a function that reads the curve in any period of the run. */
export function latencyCurve(baseline: Baseline, stallNanos: Nanos): (seen: Observation) => LatencyCurve {
  const evidenceMin = evidenceBeyond(scoresOf(baseline.attempts, baseline, stallNanos));
  return (seen) => {
    const { attempts, split, censoredFrom, faultUntilNanos, fromNanos, untilNanos } = seen;
    const scores = scoresOf(attempts, baseline, stallNanos);
    const last = risesOf(scores, evidenceMin, { split }).findLast(
      (rise) => !isStall(attempts.slice(rise.first, rise.last + 1), seen),
    )?.last;
    const filledNanos = baseline.attempts[firstBegun(baseline.attempts, fromNanos) + SECTIONS]?.startNanos;
    const activeNanos = Math.min(untilNanos, Math.max(faultUntilNanos ?? Infinity, filledNanos ?? Infinity));
    const whole = shiftIn({ fromNanos, untilNanos: activeNanos }, seen, CHANGE_MIN);
    if (last === undefined && !whole.isSlower) return { slow: undefined, isUnchanged: whole.isUnchanged };

    const end = (last ?? -1) + 1;
    // After a failover, latency may settle slightly higher. That still counts as a recovery.
    const rest = { fromNanos: attempts[end]?.startNanos ?? activeNanos, untilNanos: activeNanos };
    const isSingle = scores.slice(0, end).filter((each) => each > 0).length === 1;
    const lasts =
      whole.isSlower ||
      shiftIn(rest, seen, TAIL_CHANGE_MIN).isSlower ||
      (!isSingle && !differs(scores.slice(0, end), scores.slice(end, Math.min(split, censoredFrom))));
    const slowUntilNanos = attempts
      .slice(0, lasts ? Math.max(end, split) : end)
      .reduce((latest, each) => (isMiss(each) ? latest : Math.max(latest, each.endNanos)), fromNanos);
    const isPresent =
      faultUntilNanos === undefined
        ? lasts
        : end > split && !differs(scores.slice(split, end), scores.slice(end, censoredFrom));
    const goesOn = slowUntilNanos > untilNanos || (isPresent && baseline.loadEndNanos >= untilNanos);
    return { slow: { untilNanos: slowUntilNanos, goesOn }, isUnchanged: false };
  };
}

/**
 * Scores each latency by how rare it is in the baseline. A latency that one operation in 2^n exceeds has n bits,
 * which is 1 on average without a fault. Beyond the baseline's maximum, a lognormal tail extends that scale.
 */
function scoresOf(
  attempts: readonly Attempt[],
  { normalAt, maxNanos }: Baseline,
  stallNanos: Nanos,
): number[] {
  return attempts.map((attempt) => {
    const { tailNanos } = normalAt(attempt.startNanos);
    if (isMiss(attempt) || tailNanos.length === 0) return 0;
    const nanos = latencyOf(attempt) / (1 + CHANGE_MIN);
    let bits = 0;
    while (bits < tailNanos.length && nanos > tailNanos[bits]!) bits++;
    if (nanos - stallNanos > maxNanos) {
      const medianNanos = Math.max(1, tailNanos[0]!);
      const spread = log(Math.max(1 + TAIL_CHANGE_MIN, maxNanos / medianNanos));
      bits = Math.min(
        2 * EVIDENCE_BITS,
        bits * Math.max(1, log((nanos - stallNanos) / medianNanos) / spread) ** 2,
      );
    }
    // An operation that is still in flight may yet turn out slow.
    return attempt.outcome === "censored" ? Math.max(0, bits - 2) : bits - 2;
  });
}

/** Whether some slow operations may be the work of a background stall, which any run can have. */
function isStall(slow: readonly Attempt[], { events, baseline }: Observation): boolean {
  const { stallNanos, faultStartsNanos, faultEndsNanos, viewChangesNanos } = events;
  const [{ startNanos, endNanos }, last] = [slow[0]!, slow.at(-1)!];
  return (
    last.startNanos - startNanos < STALL_LENGTHS * stallNanos &&
    slow.every((each) => latencyOf(each) <= baseline.maxNanos + stallNanos) &&
    [faultStartsNanos, faultEndsNanos, viewChangesNanos].every(
      (times) => lastWithin(times, startNanos - stallNanos, endNanos) === undefined,
    )
  );
}

/**
 * Compares the operations that began in a period with the baseline's, section by section. The twin has the same
 * arrivals, so this finds small shifts in few operations. `isSlower` means until the end of the period.
 */
function shiftIn(
  period: Interval,
  { attempts, baseline }: Observation,
  medianChangeMin: number,
): { readonly isSlower: boolean; readonly isUnchanged: boolean } {
  // The last operations of a period are due in the next one, and so are missing from `attempts`.
  const usual = begunWithin(baseline.attempts, period).filter(
    ({ endNanos }) => endNanos < period.untilNanos || period.untilNanos <= (attempts.at(-1)?.startNanos ?? 0),
  );
  const count = Math.min(SECTIONS, usual.length);
  const edge = (i: number): Nanos =>
    i === 0
      ? period.fromNanos
      : (usual[Math.floor((usual.length * i) / count)]?.startNanos ?? usual.at(-1)!.startNanos + 1);
  const changesIn = (fromNanos: Nanos, untilNanos: Nanos): (number | undefined)[] => {
    const [own, normal] = [attempts, usual].map((all) =>
      latenciesOfSuccesses(begunWithin(all, { fromNanos, untilNanos })),
    );
    const change = (a: number | null, b: number | null) => (a && b ? log(a / b) : undefined);
    const served =
      ((own!.completed - normal!.completed) * (untilNanos > fromNanos ? count : 0)) / usual.length;
    return [change(own!.p50Nanos, normal!.p50Nanos), change(own!.p99Nanos, normal!.p99Nanos), served];
  };
  if (count === 0) return { isSlower: false, isUnchanged: begunWithin(attempts, period).length === 0 };
  const sections = Array.from({ length: count }, (_, i) => changesIn(edge(i), edge(i + 1)));
  const pooled = changesIn(period.fromNanos, edge(count));
  const [median, tail, served] = [medianChangeMin, TAIL_CHANGE_MIN, CHANGE_MIN].map((size, i) => {
    const values = sections.flatMap((each) => each[i] ?? []);
    if (values.length === 0) return { isUp: false, isSame: i === 2 };
    const { mean, high } = estimate(values);
    const error = high === null ? (mean === 0 ? 0 : Infinity) : high - mean;
    const [change, limit] = [i === 2 ? mean : pooled[i]!, log(1 + size)];
    return {
      isUp: change >= limit && mean > SIGNIFICANT_INTERVALS * error && values.at(-1)! > mean / 4,
      isSame: Math.max(Math.abs(change), Math.abs(mean)) + error < limit,
    };
  });
  return {
    isSlower: median!.isUp || tail!.isUp,
    isUnchanged: median!.isSame && tail!.isSame && served!.isSame,
  };
}
