/** Turns the effects of some faults on one operation into the figures of a result. */

import type { Nanos } from "../../sim/units.ts";
import { type Impact, isAffected, type Latencies, type Unserved } from "../result/impact.ts";
import { type Baseline, BEFORE_NANOS } from "./baseline.ts";
import type { Compared, Effects } from "./effects.ts";
import { slownessOf } from "./latency-curve.ts";
import {
  completedWithin,
  firstAtOrAfter,
  type Interval,
  latenciesOf,
  lengthOf,
  overlaps,
  periodStats,
} from "./timeline.ts";

/** Returns undefined if the operation had no load. `fromNanos` is the start of the first fault. */
export function impactOf(
  { own, baseline, silences }: Compared,
  effects: Effects,
  fromNanos: Nanos,
): Impact | undefined {
  const { seen, slow, isUnchanged, unserved, losses, isStopped, deficit } = effects;
  const { faultUntilNanos, untilNanos: horizonNanos, events } = seen;
  const hasOperations =
    unserved !== undefined ||
    seen.attempts.some(({ outcome }) => outcome !== "censored") ||
    completedWithin(baseline.timeline, seen.fromNanos, horizonNanos) > 0 ||
    silences.some((each) => overlaps(each, seen));
  if (!hasOperations && baseline.loadEndNanos <= fromNanos) return undefined;

  const outages = losses.filter(({ kind }) => kind === "outage");
  const [longest] = outages.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  const lostUntilNanos = losses.findLast(({ kind }) => kind !== "failed")?.untilNanos ?? 0;
  const recoveredNanos = Math.max(fromNanos, lostUntilNanos, deficit?.untilNanos ?? 0);
  const isBack = !isStopped && lostUntilNanos <= horizonNanos && deficit?.goesOn !== true;
  // If the clients stop permanently early in an outage, no operation shows its end.
  const isAbandoned =
    seen.unknownDemand.some(
      (each) => each.untilNanos === Infinity && each.fromNanos === outages.at(-1)?.untilNanos,
    ) &&
    completedWithin(own, lostUntilNanos, Infinity) === 0 &&
    events.measured.untilNanos - lostUntilNanos > lengthOf(outages.at(-1)!);
  const goesOn = !isBack || slow?.goesOn === true || unserved?.goesOn === true;
  const affectedUntilNanos = Math.max(recoveredNanos, slow?.untilNanos ?? 0, unserved?.untilNanos ?? 0);
  const hasEnd = !goesOn && (faultUntilNanos !== undefined || affectedUntilNanos > fromNanos);
  const endNanos = Math.min(
    horizonNanos,
    hasEnd ? Math.max(faultUntilNanos ?? 0, affectedUntilNanos) : horizonNanos,
  );
  const catchUpNanos = Math.max(faultUntilNanos ?? 0, lostUntilNanos) || endNanos;
  const beforeNanos = Math.max(events.measured.fromNanos, fromNanos - BEFORE_NANOS);
  const usual = baselineAround(baseline, seen.fromNanos, endNanos, events.measured);
  const latenciesBegun = (matches: (startNanos: Nanos) => boolean): Latencies => {
    const begin = firstAtOrAfter(own.atNanos, fromNanos);
    const completed = own.latenciesNanos.slice(begin, firstAtOrAfter(own.atNanos, horizonNanos));
    return latenciesOf(completed.filter((nanos, i) => matches(own.atNanos[begin + i]! - nanos)));
  };
  const impact: Impact = {
    operation: own.operation,
    before: beforeNanos < fromNanos ? periodStats(own, beforeNanos, fromNanos) : null,
    baseline: usual,
    during: periodStats(own, fromNanos, endNanos),
    ...(losses.length > 0 &&
      catchUpNanos < endNanos && { catchUp: periodStats(own, catchUpNanos, endNanos) }),
    after: endNanos < horizonNanos ? periodStats(own, endNanos, horizonNanos) : null,
    latencies: {
      during: latenciesBegun((start) => start < endNanos),
      after: endNanos < horizonNanos ? latenciesBegun((start) => start >= endNanos) : null,
    },
    recovery: !isBack
      ? { kind: "notRecovered" }
      : hasOperations && !isAbandoned
        ? { kind: "recovered", nanos: recoveredNanos - fromNanos }
        : { kind: "untold" },
    ...(isStopped && { stopped: true }),
    outageNanos: longest === undefined ? 0 : lengthOf(longest),
    ...(longest && { outageFromNanos: longest.fromNanos }),
    ...(losses.length > 0 && { losses }),
    slow: slow === undefined ? null : slownessOf(seen, fromNanos, slow, usual),
    ...(unserved && { unserved: unservedOf(unserved, baseline, fromNanos) }),
  };
  return isAffected(impact) ? impact : { ...impact, unchanged: isUnchanged };
}

/** The baseline's statistics cover at least a second and the 100 completions of a p99, if the run has them. */
function baselineAround({ timeline }: Baseline, fromNanos: Nanos, untilNanos: Nanos, measured: Interval) {
  const { atNanos } = timeline;
  const filledNanos = atNanos[firstAtOrAfter(atNanos, fromNanos) + 100] ?? Infinity;
  const endNanos = Math.min(measured.untilNanos, Math.max(untilNanos, fromNanos + BEFORE_NANOS, filledNanos));
  return periodStats(timeline, fromNanos, endNanos);
}

function unservedOf(
  { misses, untilNanos, goesOn }: NonNullable<Effects["unserved"]>,
  baseline: Baseline,
  fromNanos: Nanos,
): Unserved {
  const count = (outcome: (typeof misses)[number]["outcome"]): number =>
    misses.filter((each) => each.outcome === outcome).length;
  const killed = count("killed");
  return {
    failed: count("failed"),
    unknown: count("unknown"),
    unanswered: count("pending") + killed,
    ...(killed > 0 && { killed }),
    usual: baseline.timeline.misses.filter(
      ({ outcome, startNanos }) =>
        outcome !== "pending" && fromNanos <= startNanos && startNanos <= untilNanos,
    ).length,
    nanos: untilNanos - fromNanos,
    goesOn,
  };
}
