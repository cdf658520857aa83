/** Draws what goes wrong in a case: which of the risks that its system has, when, how long, and how often. */

import type {
  Fault,
  FaultPlan,
  LinkRule,
  RepeatedFault,
  Selector,
  TimedFault,
} from "../../../sim/faults/fault.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { Draw } from "./draw.ts";

/** Something that may go wrong, and whom it may strike. */
export interface Risk {
  /** How often it is drawn beside others. */
  readonly weight: number;
  /** Undefined: there is nobody whom it may strike. */
  fault(): Fault | undefined;
  /** The host loses its power meanwhile, which is when this shows. */
  readonly losesPower?: boolean;
  /** One is enough: they multiply, and a step, a message or a sync that has begun is not cut short by the healing. */
  readonly once?: boolean;
  /** It lasts as long as this, whatever is drawn, and comes once. */
  readonly leastNanos?: Nanos;
}

const FAULTS_MAX = 6;
/** Share of the kinds of faults that a run keeps. */
const KEPT = 0.65;
/** Share of the faults that come again and again. */
const REPEATED = 0.12;

/** Faults that begin within a time. `leastNanos`: the healing may not come sooner. */
export function drawFaults(
  draw: Draw,
  risks: Readonly<Record<string, Risk>>,
  spanNanos: Nanos,
): FaultPlan & { readonly leastNanos: Nanos } {
  const weights = Object.fromEntries(
    Object.entries(risks).map(([name, { weight }]) => [name, draw.chance(KEPT) ? weight : 0]),
  );
  const timed: TimedFault[] = [];
  const repeated: RepeatedFault[] = [];
  let wholeNanos: Nanos = 0;
  for (let left = draw.between(1, FAULTS_MAX); left > 0; left--) {
    if (Object.values(weights).every((weight) => weight === 0)) break;
    const name = draw.weighted(weights);
    const { losesPower = false, once = false, leastNanos = 0, ...risk } = risks[name]!;
    const fault = risk.fault();
    if (fault === undefined) continue;
    if (once) weights[name] = 0;
    const atNanos = draw.between(0, Math.floor(spanNanos / MICROSECOND)) * MICROSECOND;
    if (!losesPower && !once && leastNanos === 0 && draw.chance(REPEATED)) {
      repeated.push({ fromNanos: atNanos, ...drawRhythm(draw, fault), fault });
      continue;
    }
    // A reset takes no time; one in five of the others lasts until everything heals.
    const endless = fault.kind === "reset" || draw.chance(0.2);
    timed.push({ atNanos, ...(endless ? {} : { forNanos: Math.max(drawLength(draw), leastNanos) }), fault });
    wholeNanos = Math.max(wholeNanos, atNanos + leastNanos);
    if (!losesPower) continue;
    const afterNanos = draw.spread(10 * MICROSECOND, 10 * MILLISECOND);
    timed.push({
      atNanos: Math.min(atNanos + afterNanos, spanNanos),
      forNanos: drawLength(draw),
      fault: { kind: "crash", of: fault.of, wholeHost: true, disk: "kept" },
    });
  }
  timed.sort((a, b) => a.atNanos - b.atNanos);
  return { timed, ...(repeated.length > 0 && { repeated }), leastNanos: wholeNanos };
}

const drawLength = (draw: Draw): Nanos => draw.spread(200 * MICROSECOND, 100 * MILLISECOND);

/**
 * How often something comes, and how long it stays: some of it overlaps with itself. Wrong clocks do not: slow ones add up until they
 * hardly move, and a timer that is set by such a clock outlasts the healing.
 */
function drawRhythm(draw: Draw, { kind }: Fault): Pick<RepeatedFault, "everyNanos" | "lengthNanos"> {
  const everyNanos = draw.spread(500 * MICROSECOND, 20 * MILLISECOND);
  const drawnNanos = draw.spread(50 * MICROSECOND, 10 * MILLISECOND);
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

/** One of these processes. */
export const one = (draw: Draw, names: readonly string[]): Selector => ({ names: [draw.pick(names)] });

/** Up to three of them. */
export const several = (draw: Draw, names: readonly string[]): Selector => ({
  names: draw.some(names, draw.between(1, Math.min(3, names.length))),
});

/** Faults of links, whatever is sent over them. `ends`: draws between whom. */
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
