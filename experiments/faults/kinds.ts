/**
 * Computes the effects of a fault on `request` from those on its kinds (docs/reference/results.md, "All requests"). Judged
 * together, a healthy slow request would look lost among fast ones, and a lost fast one healthy among slow ones.
 */

import { ALL_REQUESTS, isKindOfRequest } from "../../models/system/run/operation-names.ts";
import { sum } from "../../sim/metrics/sum.ts";
import { type Loss, lostNanosOf, UNSERVED_MIN } from "../result/impact.ts";
import type { Effects } from "./effects.ts";
import type { Observation, Symptom } from "./observation.ts";
import { EVIDENCE_BITS } from "./scan.ts";
import {
  begunWithin,
  completedIn,
  completedWithin,
  firstAtOrAfter,
  type Interval,
  isMiss,
  latencyOf,
  lengthOf,
  merged,
  overlaps,
  type Timeline,
  without,
} from "./timeline.ts";

/** Returns the entries of an operation's kinds. Only `request` has any, and only if the application has several. */
export const kindsOf = <Entry extends { readonly operation: string }>(
  { operation }: { readonly operation: string },
  all: readonly Entry[],
): Entry[] => (operation === ALL_REQUESTS ? all.filter((each) => isKindOfRequest(each.operation)) : []);

/**
 * Only `whole`, the reading of all requests together, shows when none of them succeeded, and whether their percentiles have
 * changed. It counts only as far as the kinds confirm it.
 */
export function totalOf(kinds: readonly Effects[], whole: Effects, own: Timeline): Effects {
  const lost = kinds.flatMap(({ losses }) => losses);
  const confirmed = whole.losses.flatMap((each) => {
    const parts = each.kind === "outage" ? merged(lost.filter((loss) => overlaps(loss, each))) : [];
    if (parts.length === 0) return [];
    const span = { fromNanos: parts[0]!.fromNanos, untilNanos: parts.at(-1)!.untilNanos };
    // A loss that only touches the edge of the gap confirms no request of it.
    return partOf(each, span).filter((part) => part.count >= 1 || 2 * lengthOf(part) > lengthOf(each));
  });
  const shared = sharedOutagesOf(kinds, whole.seen, own).filter(
    (each) => !confirmed.some((one) => overlaps(one, each)),
  );
  const outages = [...confirmed, ...shared]
    .map((each) => ({ ...each, count: Math.round(each.count) }))
    .sort((a, b) => a.fromNanos - b.fromNanos);
  // One miss of a rare kind stands for a long time, which must not dilute the losses of the others.
  const clear = merged(lost.filter(({ count }) => count >= UNSERVED_MIN));
  const partial = [...clear, ...merged(lost).flatMap((period) => without(period, clear))]
    .flatMap((period) => without(period, outages))
    .flatMap((period) => partialLossesIn(period, kinds));
  const unserved = kinds.flatMap((each) => each.unserved ?? []);
  const slow = latestOf(kinds.map((each) => each.slow));
  // The percentiles also change if one kind is missing from the mix, and a kind that is overloaded anyway looks slow among the others.
  const { unknownDemand, baseline } = whole.seen;
  const isSameMix =
    lost.length === 0 &&
    unknownDemand.length === 0 &&
    baseline.attempts.every((each) => latencyOf(each) <= baseline.maxNanos);
  return {
    seen: whole.seen,
    slow: whole.slow && (slow ?? (isSameMix ? whole.slow : undefined)),
    isUnchanged: whole.isUnchanged,
    unserved:
      unserved.length === 0
        ? undefined
        : { ...latestOf(unserved)!, misses: unserved.flatMap(({ misses }) => misses) },
    losses: [...outages, ...partial].sort((a, b) => a.fromNanos - b.fromNanos),
    isStopped:
      outages.at(-1)?.untilNanos === whole.seen.events.measured.untilNanos &&
      kinds.some(({ isStopped }) => isStopped),
    deficit: latestOf(
      kinds.map(({ isStopped, deficit, losses, seen }) =>
        // An outage that outlasts the observation belongs to one episode with the next fault, or both would count it.
        isStopped || losses.some(({ kind, untilNanos }) => kind === "outage" && untilNanos > seen.untilNanos)
          ? { untilNanos: seen.untilNanos, goesOn: true }
          : deficit,
      ),
    ),
  };
}

/** Returns the gaps between all successes that fill most of an outage of the kinds that have most of the demand. */
function sharedOutagesOf(
  kinds: readonly Effects[],
  { baseline }: Observation,
  { atNanos }: Timeline,
): Loss[] {
  const outages = kinds.flatMap(({ losses }) => losses).filter(({ kind }) => kind === "outage");
  // A shorter gap counts if it is busy and no kind is healthy.
  const harmsAll = (gap: Interval): boolean =>
    completedIn(baseline.timeline, [gap]) >= EVIDENCE_BITS &&
    kinds.every(({ losses }) => losses.some((each) => overlaps(each, gap)));
  const gaps = [...merged(outages), ...outages].flatMap((period) => {
    const inside = atNanos.slice(
      firstAtOrAfter(atNanos, period.fromNanos),
      firstAtOrAfter(atNanos, period.untilNanos),
    );
    return [period.fromNanos, ...inside]
      .map((fromNanos, i) => ({ fromNanos, untilNanos: inside[i] ?? period.untilNanos }))
      .filter((each) => 2 * lengthOf(each) > lengthOf(period) || harmsAll(each));
  });
  const distinct = gaps.filter((gap, i) => gaps.findIndex((each) => overlaps(each, gap)) === i);
  return distinct.flatMap((gap): Loss[] => {
    if (completedWithin(baseline.timeline, gap.fromNanos + 1, gap.untilNanos) < UNSERVED_MIN) return [];
    const count = countOf(outages.flatMap((each) => partOf(each, gap)));
    const isMost = 2 * count >= begunWithin(baseline.attempts, gap).length;
    return isMost ? [{ ...gap, kind: "outage", share: 1, count }] : [];
  });
}

function latestOf(symptoms: readonly (Symptom | undefined)[]): Symptom | undefined {
  const present = symptoms.filter((each) => each !== undefined);
  if (present.length === 0) return undefined;
  return {
    untilNanos: Math.max(...present.map(({ untilNanos }) => untilNanos)),
    goesOn: present.some(({ goesOn }) => goesOn),
  };
}

/** Weights each kind's losses in a period by its demand in that period. */
function partialLossesIn(period: Interval, kinds: readonly Effects[]): Loss[] {
  const weights = kinds.map(({ seen, losses }) =>
    Math.max(
      begunWithin(seen.baseline.attempts, period).length,
      begunWithin(seen.all, period).length,
      sum(losses.map((loss) => countOf(partOf(loss, period)))),
    ),
  );
  const parts = kinds.flatMap(({ losses, seen }, i) =>
    losses
      .flatMap((loss) => partOf(loss, period))
      .map((part) => ({
        ...part,
        seen,
        share: (part.share * servableIn(period, seen) * weights[i]!) / sum(weights),
      })),
  );
  const [largest] = parts.toSorted((a, b) => lostNanosOf([b]) - lostNanosOf([a]));
  if (largest === undefined || !(largest.share > 0)) return [];
  const kind = largest.kind === "outage" ? kindOfOutage(largest, largest.seen) : largest.kind;
  return [
    { ...period, kind, share: lostNanosOf(parts) / lengthOf(period), count: Math.round(countOf(parts)) },
  ];
}

/** Returns the fraction of a period's requests that the baseline keeps up with. A fault cannot cost the rest. */
function servableIn(period: Interval, { baseline: { attempts, maxNanos } }: Observation): number {
  const served = begunWithin(attempts, { ...period, fromNanos: period.fromNanos - maxNanos }).filter(
    ({ outcome }) => outcome === "ok",
  );
  const sent = begunWithin(attempts, period).length;
  return served.length < sent ? served.length / sent : 1;
}

const countOf = (losses: readonly Loss[]): number => sum(losses.map(({ count }) => count));

function partOf(loss: Loss, period: Interval): Loss[] {
  if (!overlaps(loss, period)) return [];
  const fromNanos = Math.max(loss.fromNanos, period.fromNanos);
  const untilNanos = Math.min(loss.untilNanos, period.untilNanos);
  return [
    { ...loss, fromNanos, untilNanos, count: (loss.count * (untilNanos - fromNanos)) / lengthOf(loss) },
  ];
}

/** The outage of one kind is a partial loss of all requests. The outcomes of that kind's requests classify the loss. */
function kindOfOutage(outage: Interval, { all }: Observation): Loss["kind"] {
  const present = all.filter(
    ({ startNanos, endNanos }) => startNanos < outage.untilNanos && endNanos >= outage.fromNanos,
  );
  if (present.length === 0) return "reduced";
  return 2 * present.filter(isMiss).length >= present.length ? "failed" : "blocked";
}
