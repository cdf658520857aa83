/** Generates the fault schedule of a case from the system's fault model. */

import type {
  Fault,
  FaultPlan,
  LinkRule,
  RepeatedFault,
  Selector,
  TimedFault,
} from "../../../sim/faults/fault.ts";
import { MICROSECOND, MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { Draw } from "./draw.ts";

/** One kind of fault in a system's fault model. */
export interface FaultGenerator {
  /** The relative probability of this kind. */
  readonly weight: number;
  /** Generates a fault, or returns undefined if no process can be its target. */
  fault(): Fault | undefined;
  /** Follows the fault with a power loss of the host, because only that makes the fault visible. */
  readonly losesPower?: boolean;
  /**
   * Injects this kind at most once. Slowdowns multiply, and healing does not shorten a step, message or sync
   * that is already in progress.
   */
  readonly once?: boolean;
  /** The minimum duration. Such a fault never recurs. */
  readonly leastNanos?: Nanos;
}

const FAULTS_MAX = 6;
/** The probability that a run enables a kind of fault (swarm testing). */
const ENABLED = 0.65;
/** The probability that a fault recurs. */
const REPEATED = 0.12;

/**
 * Generates faults that begin within `spanNanos`. The returned `leastNanos` is the earliest time at which
 * they may heal. Durations and periods are multiplied by `stretch`.
 */
export function drawFaults(
  draw: Draw,
  risks: Readonly<Record<string, FaultGenerator>>,
  spanNanos: Nanos,
  {
    stretch = 1,
    faultsMax = FAULTS_MAX,
  }: { readonly stretch?: number; readonly faultsMax?: number | undefined } = {},
): FaultPlan & { readonly leastNanos: Nanos } {
  const weights = Object.fromEntries(
    Object.entries(risks).map(([name, { weight }]) => [name, draw.chance(ENABLED) ? weight : 0]),
  );
  const timed: TimedFault[] = [];
  const repeated: RepeatedFault[] = [];
  let earliestHealNanos: Nanos = 0;
  for (let left = draw.between(1, faultsMax); left > 0; left--) {
    if (Object.values(weights).every((weight) => weight === 0)) break;
    const name = draw.weighted(weights);
    const { losesPower = false, once = false, leastNanos = 0, ...risk } = risks[name]!;
    const fault = risk.fault();
    if (fault === undefined) continue;
    if (once) weights[name] = 0;
    const atNanos = draw.between(0, Math.floor(spanNanos / MICROSECOND)) * MICROSECOND;
    if (!losesPower && !once && leastNanos === 0 && draw.chance(REPEATED)) {
      repeated.push({ fromNanos: atNanos, ...drawRhythm(draw, fault, stretch), fault });
      continue;
    }
    // A reset is instantaneous. Of the other faults, 20% last until the final healing.
    const endless = fault.kind === "reset" || draw.chance(0.2);
    timed.push({
      atNanos,
      ...(endless ? {} : { forNanos: Math.max(stretch * drawLength(draw), leastNanos) }),
      fault,
    });
    earliestHealNanos = Math.max(earliestHealNanos, atNanos + leastNanos);
    if (!losesPower) continue;
    const afterNanos = draw.spread(10 * MICROSECOND, 10 * MILLISECOND);
    timed.push({
      atNanos: Math.min(atNanos + afterNanos, spanNanos),
      forNanos: stretch * drawLength(draw),
      fault: { kind: "crash", of: fault.of, wholeHost: true, disk: "kept" },
    });
  }
  timed.sort((a, b) => a.atNanos - b.atNanos);
  return { timed, ...(repeated.length > 0 && { repeated }), leastNanos: earliestHealNanos };
}

const drawLength = (draw: Draw): Nanos => draw.spread(200 * MICROSECOND, 100 * MILLISECOND);

/**
 * Generates the period and duration of a recurring fault. Occurrences may overlap, except for clock faults:
 * overlapping slowdowns would almost stop the clock, and its timers would fire long after the healing.
 */
function drawRhythm(
  draw: Draw,
  { kind }: Fault,
  stretch: number,
): Pick<RepeatedFault, "everyNanos" | "lengthNanos"> {
  // A stretched fault recurs about as many times as an ordinary one.
  const period = stretch === 1 ? 1 : 20 * stretch;
  const everyNanos = period * draw.spread(500 * MICROSECOND, 20 * MILLISECOND);
  const drawnNanos = period * draw.spread(50 * MICROSECOND, 10 * MILLISECOND);
  const isClock = kind === "clock";
  const lengthNanos = isClock ? Math.min(drawnNanos, everyNanos) : drawnNanos;
  return draw.chance(0.5) || isClock
    ? {
        everyNanos: { kind: "constant", value: everyNanos },
        lengthNanos: { kind: "constant", value: lengthNanos },
      }
    : {
        everyNanos: { kind: "exponential", mean: everyNanos },
        lengthNanos: { kind: "exponential", mean: lengthNanos },
      };
}

/** Selects one of the processes at random. */
export const one = (draw: Draw, names: readonly string[]): Selector => ({ names: [draw.pick(names)] });

/** Selects one to three of the processes at random. */
export const several = (draw: Draw, names: readonly string[]): Selector => ({
  names: draw.some(names, draw.between(1, Math.min(3, names.length))),
});

/** Generates a jump of the clocks, forwards or backwards, often with drift. They jump back when it ends. */
export const clockFault = (draw: Draw, of: Selector): Fault => ({
  kind: "clock",
  of,
  offsetNanos: draw.pick([-1, 1]) * draw.spread(100 * MICROSECOND, 2 * SECOND),
  driftPpm: draw.pick([0, 0, -100_000, 100_000, 400_000]),
});

/** Returns generators for the link faults, which suit any protocol. `ends` picks the endpoints. */
export function linkRisks(
  draw: Draw,
  ends: () => { readonly of: Selector; readonly to?: Selector },
): Readonly<
  Record<"loss" | "duplication" | "delay" | "reordering" | "corruption" | "slowLine", () => Fault>
> {
  const link = (rule: LinkRule): Fault => {
    const bothWays = draw.chance(0.5);
    return { kind: "link", ...ends(), bothWays, rule };
  };
  return {
    loss: () => link({ lossShare: draw.pick([0.02, 0.1, 0.3]) }),
    duplication: () => link({ duplicateShare: draw.pick([0.1, 0.5]) }),
    delay: () =>
      link({
        extraLatency: draw.pick([
          { kind: "constant" as const, value: draw.spread(200 * MICROSECOND, 20 * MILLISECOND) },
          { kind: "exponential" as const, mean: draw.spread(200 * MICROSECOND, 5 * MILLISECOND) },
        ]),
      }),
    reordering: () => link({ reorder: true }),
    corruption: () => link({ corruptShare: draw.pick([0.02, 0.1, 0.3]) }),
    slowLine: () => link({ slowdown: draw.pick([100, 1_000, 10_000]) }),
  };
}
