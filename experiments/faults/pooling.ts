/** Pools the occurrences of a recurring fault, which may each be too short to show what they show together. */

import type { Impact } from "../result/impact.ts";
import type { Attributed, Period } from "./attribution.ts";
import type { Compared } from "./effects.ts";
import { slownessOf } from "./latency-curve.ts";
import { observe, type RunEvents } from "./observation.ts";
import { type Attempt, begunWithin, latenciesOfSuccesses, lengthOf } from "./timeline.ts";

/** Replaces the impacts that were unclear on their own. `results` is parallel to `periods`. */
export function pooled(
  results: readonly Attributed[],
  periods: readonly Period[],
  operations: readonly Compared[],
  events: RunEvents,
): Attributed[] {
  const replaced = new Map<Impact, Impact>();
  for (const { own, attempts, baseline, unknownDemand, latencyIn } of operations) {
    const unclear = results.flatMap(({ operations: impacts, togetherFromNanos }, i) => {
      const impact = impacts.find((each) => each.operation === own.operation && each.unchanged === false);
      return impact === undefined || togetherFromNanos !== undefined ? [] : { impact, period: periods[i]! };
    });
    for (const group of Map.groupBy(unclear, ({ period }) => period.fault).values()) {
      if (group.length === 1) continue;
      const faults = group.map(({ period }) => period);
      const within = (all: readonly Attempt[]): Attempt[] =>
        group.flatMap(({ impact }) => begunWithin(all, impact.during));
      const usual = { ...baseline, attempts: within(baseline.attempts) };
      const seen = observe(
        { attempts: within(attempts), baseline: usual, unknownDemand },
        events,
        faults,
        events.measured.untilNanos,
      );
      const { slow, isUnchanged } = latencyIn(seen);
      const slowness =
        slow && slownessOf(seen, 0, { ...slow, goesOn: false }, latenciesOfSuccesses(usual.attempts));
      for (const { impact } of group) {
        const { unchanged: _, ...rest } = impact;
        replaced.set(
          impact,
          slowness
            ? { ...rest, slow: { ...slowness, nanos: lengthOf(impact.during) } }
            : { ...rest, unchanged: isUnchanged },
        );
      }
    }
  }
  return results.map((each) => ({
    ...each,
    operations: each.operations.map((impact) => replaced.get(impact) ?? impact),
  }));
}
