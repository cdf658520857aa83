/** Compares the latency distribution with the baseline's over time (docs/reference/results.md, "Two curves"). */

import { estimate } from "../../sim/metrics/statistics.ts";
import { mean } from "../../sim/metrics/sum.ts";
import { log } from "../../sim/random/deterministic-math.ts";
import type { Nanos } from "../../sim/units.ts";
import { CHANGE_MIN, type Latencies, type Slowness, TAIL_CHANGE_MIN } from "../result/impact.ts";
import type { Baseline } from "./baseline.ts";
import type { Observation, Symptom } from "./observation.ts";
import { differs, EVIDENCE_BITS, evidenceBeyond, type Rise, risesOf } from "./scan.ts";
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
    const slowIn = ({ first, last }: Rise): Attempt[] => attempts.slice(first, last + 1);
    const rises = risesOf(scores, evidenceMin, { split }).filter((rise) => !isStall(slowIn(rise), seen));
    const filledNanos = baseline.attempts[firstBegun(baseline.attempts, fromNanos) + SECTIONS]?.startNanos;
    const activeNanos = Math.min(untilNanos, Math.max(faultUntilNanos ?? Infinity, filledNanos ?? Infinity));
    const whole = shiftIn({ fromNanos, untilNanos: activeNanos }, seen, CHANGE_MIN);
    if (rises.length === 0 && !whole.isSlower) return { slow: undefined, isUnchanged: whole.isUnchanged };

    const end = (rises.at(-1)?.last ?? -1) + 1;
    // After a failover, latency may settle slightly higher. That still counts as a recovery.
    const rest = { fromNanos: attempts[end]?.startNanos ?? activeNanos, untilNanos: activeNanos };
    // The quiet time between bursts belongs to the effect only if they recur. A failover's burst does not.
    const bursts = rises.map(slowIn).filter(([first]) => !isAtEvent(first!, seen));
    const effect = scores.slice(bursts.length > 1 ? 0 : rises.at(-1)?.first, end);
    // An effect lasts only if the last operations show it, or if it consists of rare long waits that may come again.
    const mayLast =
      endsSlow(seen) ||
      bursts.filter((burst) => burst.some((each) => latencyOf(each) > 2 * baseline.maxNanos)).length > 1;
    const lasts =
      (mayLast || faultUntilNanos !== undefined || rises.length === 0) &&
      (whole.isSlower ||
        shiftIn(rest, seen, TAIL_CHANGE_MIN).isSlower ||
        (effect.length > 1 && !differs(effect, scores.slice(end, Math.min(split, censoredFrom)))));
    const slowUntilNanos = attempts
      .slice(0, lasts ? Math.max(end, split) : end)
      .reduce((latest, each) => (isMiss(each) ? latest : Math.max(latest, each.endNanos)), fromNanos);
    const isPresent =
      faultUntilNanos === undefined
        ? lasts
        : end > split &&
          endsSlow(seen) &&
          !differs(scores.slice(split, end), scores.slice(end, censoredFrom));
    const goesOn = slowUntilNanos > untilNanos || (isPresent && baseline.loadEndNanos >= untilNanos);
    return { slow: { untilNanos: slowUntilNanos, goesOn }, isUnchanged: false };
  };
}

/** Whether the operations of the last quarter took longer than the baseline's in the same time, on average or at worst. */
function endsSlow({ attempts, baseline, faults, fromNanos, untilNanos }: Observation): boolean {
  const quarter = { fromNanos: untilNanos - (untilNanos - fromNanos) / 4, untilNanos };
  const isInQuarter = ({ endNanos }: Attempt): boolean => endNanos >= quarter.fromNanos;
  const last = attempts.filter(isInQuarter);
  if (last.length === 0) return faults.some((each) => each.onlySlows && each.untilNanos === null);
  const same = begunWithin(baseline.attempts, {
    ...quarter,
    fromNanos: quarter.fromNanos - baseline.maxNanos,
  }).filter(isInQuarter);
  const [own, usual] = [last, same.length > 0 ? same : baseline.attempts].map((all) =>
    all.map(latencyOf).sort((a, b) => b - a),
  ) as [Nanos[], Nanos[]];
  return mean(own) > (1 + CHANGE_MIN) * mean(usual) || own[0]! > (1 + TAIL_CHANGE_MIN) * usual[0]!;
}

/**
 * Scores each latency by how rare it is in the baseline. A latency that one operation in 2^n exceeds has n bits,
 * which is 1 on average without a fault. Beyond the baseline's maximum, a lognormal tail extends that scale.
 */
function scoresOf(
  attempts: readonly Attempt[],
  { normalAt, maxNanos, driftsToNanos = 0 }: Baseline,
  stallNanos: Nanos,
): number[] {
  return attempts.map((attempt) => {
    const { tailNanos } = normalAt(attempt.startNanos);
    if (isMiss(attempt) || tailNanos.length === 0) return 0;
    const nanos = latencyOf(attempt) / (1 + CHANGE_MIN);
    let bits = 0;
    while (bits < tailNanos.length && nanos > tailNanos[bits]!) bits++;
    if (nanos <= driftsToNanos) bits = Math.min(bits, 1);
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
function isStall(slow: readonly Attempt[], seen: Observation): boolean {
  const [{ stallNanos }, { maxNanos }] = [seen.events, seen.baseline];
  const fits = (stalls: number, latencyNanosMax: Nanos): boolean =>
    slow.at(-1)!.startNanos - slow[0]!.startNanos < stalls * STALL_LENGTHS * stallNanos &&
    slow.every((each) => latencyOf(each) <= latencyNanosMax);
  // In a busy run, a few stalls that are no worse than the baseline's can follow each other closely.
  return (fits(1, maxNanos + stallNanos) || fits(3, maxNanos)) && !isAtEvent(slow[0]!, seen);
}

const isAtEvent = ({ startNanos, endNanos }: Attempt, { events }: Observation): boolean =>
  [events.faultStartsNanos, events.faultEndsNanos, events.viewChangesNanos].some(
    (times) => lastWithin(times, startNanos - events.stallNanos, endNanos) !== undefined,
  );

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
  if (usual.length === 0) return { isSlower: false, isUnchanged: begunWithin(attempts, period).length === 0 };
  const count = Math.min(SECTIONS, usual.length);
  const starts = Array.from(
    { length: count },
    (_, i) => usual[Math.floor((usual.length * i) / count)]!.startNanos,
  );
  const edges = [period.fromNanos, ...starts.slice(1), usual.at(-1)!.startNanos + 1];
  const changesIn = (fromNanos: Nanos, untilNanos: Nanos): Changes => {
    const own = latenciesOfSuccesses(begunWithin(attempts, { fromNanos, untilNanos }));
    const normal = latenciesOfSuccesses(begunWithin(usual, { fromNanos, untilNanos }));
    const change = (a: number | null, b: number | null): number | undefined =>
      a && b ? log(a / b) : undefined;
    return {
      median: change(own.p50Nanos, normal.p50Nanos),
      tail: change(own.p99Nanos, normal.p99Nanos),
      served: (own.completed - normal.completed) / Math.max(1, normal.completed),
    };
  };
  const sections = starts.map((_, i) => changesIn(edges[i]!, edges[i + 1]!));
  const pooled = changesIn(period.fromNanos, edges.at(-1)!);
  const test = (field: keyof Changes, size: number): { readonly isUp: boolean; readonly isSame: boolean } => {
    const values = sections.flatMap((each) => each[field] ?? []);
    if (values.length === 0) return { isUp: false, isSame: false };
    const { mean, high } = estimate(values);
    const error = high === null ? (mean === 0 ? 0 : Infinity) : high - mean;
    const [change, limit] = [pooled[field]!, log(1 + size)];
    return {
      isUp: change >= limit && mean > SIGNIFICANT_INTERVALS * error && values.at(-1)! > mean / 4,
      isSame: Math.max(Math.abs(change), Math.abs(mean)) + error < limit,
    };
  };
  const [median, tail] = [test("median", medianChangeMin), test("tail", TAIL_CHANGE_MIN)];
  const { p50Nanos } = latenciesOfSuccesses(begunWithin(attempts, period));
  const isDrift = (p50Nanos ?? 0) <= (1 + CHANGE_MIN) * (baseline.driftsToNanos ?? -1);
  return {
    isSlower: (median.isUp && !isDrift) || tail.isUp,
    isUnchanged: median.isSame && tail.isSame && test("served", CHANGE_MIN).isSame,
  };
}

/** The logarithms of the ratios of two medians and two p99s, and the relative change of the successes. */
type Changes = Readonly<Record<"median" | "tail" | "served", number | undefined>>;

/** Returns the figures of a slowdown. `usual` has the baseline's latencies around it. */
export function slownessOf(
  { attempts, baseline }: Observation,
  fromNanos: Nanos,
  slow: Symptom,
  usual: Latencies,
): Slowness | null {
  const own = attempts.filter(({ outcome, endNanos }) => outcome === "ok" && endNanos <= slow.untilNanos);
  if (own.length === 0) return null;
  const { p50Nanos, p99Nanos, maxNanos } = latenciesOfSuccesses(own);
  // The twin's operations of the same time have the same arrivals, so their median is the fairest comparison.
  const same = { fromNanos: own[0]!.startNanos, untilNanos: own.at(-1)!.startNanos + 1 };
  const usualP50Nanos = latenciesOfSuccesses(begunWithin(baseline.attempts, same)).p50Nanos ?? usual.p50Nanos;
  const usualP99Nanos = usual.p99Nanos ?? baseline.maxNanos;
  return {
    nanos: slow.untilNanos - fromNanos,
    share: own.filter((each) => latencyOf(each) > 1.5 * usualP99Nanos).length / own.length,
    p50Nanos: p50Nanos!,
    p99Nanos: p99Nanos!,
    maxNanos: maxNanos!,
    usualP99Nanos,
    ...(usualP50Nanos !== null && { usualP50Nanos }),
    ...(slow.goesOn && { goesOn: true }),
  };
}
