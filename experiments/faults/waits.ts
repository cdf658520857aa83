/** Distinguishes blocked operations, which wait for the same release, from slow ones, which keep completing. */

import type { Nanos } from "../../sim/units.ts";
import type { ActiveFault, Observation } from "./observation.ts";
import type { Silence } from "./silences.ts";
import {
  type Attempt,
  begunWithin,
  firstBegun,
  type Interval,
  lastWithin,
  latencyOf,
  lengthOf,
} from "./timeline.ts";

/** A wait recurs if another one reaches this fraction of it. Timeouts repeat exactly, but service times scatter. */
const RECURRING = { blocking: 0.9, slowing: 0.25 } as const;
/** Operations are blocked if fewer than this fraction of them complete while the others wait. */
const TURNOVER_MAX = 0.1;

/** Returns the period of each fault's longest wait, if the operations in it were blocked. */
export function blockedPeriods(seen: Observation): Interval[] {
  const { attempts, faults } = seen;
  const { faultEndsNanos } = seen.events;
  return faults.flatMap((fault, i) => {
    // A fault also blocks the operations that are in flight when it begins.
    const edge = (which: number): Nanos => (faults[which]?.fromNanos ?? Infinity) - seen.baseline.maxNanos;
    const longest = begunWithin(attempts, { fromNanos: edge(i), untilNanos: edge(i + 1) })
      .filter(({ outcome }) => outcome === "ok")
      .reduce<Attempt | undefined>(
        (most, each) => (most && latencyOf(most) >= latencyOf(each) ? most : each),
        undefined,
      );
    if (
      longest === undefined ||
      latencyOf(longest) <= 2 * seen.baseline.normalAt(longest.startNanos).p99Nanos
    )
      return [];
    const waitNanos = latencyOf(longest);
    const at = (fraction: number): Nanos => longest.startNanos + fraction * waitNanos;
    const late = begunWithin(attempts, { fromNanos: at(-2), untilNanos: at(0.75) }).filter(
      (each) =>
        each.outcome === "ok" &&
        latencyOf(each) > Math.max(waitNanos / 4, 2 * seen.baseline.normalAt(each.startNanos).p99Nanos),
    );
    const waiting = late.filter(({ endNanos }) => endNanos >= at(0.75));
    // The end of an overlapping fault releases its own operations, which does not show that these ones move.
    const completing = late.filter(
      ({ endNanos }) =>
        at(0.25) < endNanos &&
        endNanos < at(0.75) &&
        lastWithin(faultEndsNanos, endNanos - waitNanos / 2, endNanos) === undefined,
    );
    const [first] = waiting;
    if (first === undefined || completing.length > TURNOVER_MAX * waiting.length) return [];
    // An earlier release belongs to an overlapping fault.
    const earliestNanos = Math.min(longest.endNanos, lastWithin(faultEndsNanos, at(0), at(1)) ?? 0);
    const releasedNanos = waiting.reduce(
      (least, { endNanos }) => (endNanos < earliestNanos ? least : Math.min(least, endNanos)),
      Infinity,
    );
    if (recurs({ fromNanos: first.startNanos, untilNanos: longest.endNanos }, waitNanos, seen, fault))
      return [];
    // The first blocked operation arrives about one of their gaps after the fault.
    const isAtOnset = first.startNanos - fault.fromNanos < waitNanos / (TURNOVER_MAX * waiting.length + 1);
    const fromNanos = Math.max(seen.fromNanos, isAtOnset ? fault.fromNanos : first.startNanos);
    return fromNanos < releasedNanos ? [{ fromNanos, untilNanos: releasedNanos }] : [];
  });
}

/** Whether a silence is one of the long waits of a slowdown, such as the gap that a sudden delay leaves. */
export function isSlowdown(silence: Silence, seen: Observation): boolean {
  if (lastWithin(seen.events.viewChangesNanos, silence.fromNanos, silence.untilNanos) !== undefined)
    return false;
  const causes = causesOf(silence, seen);
  const onlySlows = causes.every((each) => each.onlySlows);
  // Closed-loop clients do not send this operation while they all wait for another one. That gap is no outage.
  const isIdle =
    seen.events.hasLoops && seen.attempts.every((each) => 2 * latencyOf(each) < silence.waitedNanos);
  if (onlySlows && !silence.isOpen && (isIdle || !silence.isBusy)) return true;
  // A gap that fills most of its faults' time is an outage, whatever the operations around it show.
  const fills = ({ fromNanos, untilNanos }: ActiveFault): boolean =>
    2 * lengthOf(silence) > (untilNanos ?? seen.untilNanos) - fromNanos;
  if (silence.isBusy && causes.every(fills)) return false;
  return (onlySlows || !silence.isBusy) && recurs(silence, silence.waitedNanos, seen);
}

/** Whether operations waited about as long at another time of the same fault. */
function recurs(wait: Interval, waitNanos: Nanos, seen: Observation, fault?: ActiveFault): boolean {
  const causes = causesOf(wait, seen);
  // A slowdown can span several occurrences of a blocking fault, whose waits are separate outages.
  const { fromNanos, untilNanos } = fault ?? causes.findLast((each) => !each.onlySlows) ?? causes.at(-1)!;
  const onlySlows = causes.every((each) => each.onlySlows);
  if (!onlySlows && wait.fromNanos > (untilNanos ?? Infinity)) return false;
  const leastNanos = RECURRING[onlySlows ? "slowing" : "blocking"] * waitNanos;
  const { attempts } = seen;
  const end = firstBegun(attempts, untilNanos ?? Infinity);
  for (let i = firstBegun(attempts, fromNanos); i < end; i++) {
    const { outcome, startNanos, endNanos } = attempts[i]!;
    // Later waits may be the backlog of this one, so they must be longer than earlier ones.
    const factor = endNanos <= wait.fromNanos ? 2 : startNanos >= wait.untilNanos ? 1 : 0;
    if (outcome === "ok" && factor * (endNanos - startNanos) >= leastNanos) return true;
  }
  return false;
}

/** Returns the faults that were active during a wait, or else the last one before it. */
function causesOf(wait: Interval, { faults }: Observation): Observation["faults"] {
  const begun = faults.filter(({ fromNanos }, i) => i === 0 || fromNanos < wait.untilNanos);
  const active = begun.filter(({ untilNanos }) => (untilNanos ?? Infinity) >= wait.fromNanos);
  return active.length > 0 ? active : begun.slice(-1);
}
