/**
 * Draws cases of any system. Run i of campaign seed s is the same wherever and whenever it is drawn: everything comes from streams that are named
 * after both, and nothing from the runs before. Each part has a stream of its own: what one draws, or is given, changes nothing in the others.
 *
 * Swarm testing (Groce et al., ISSTA 2012): each run leaves out a random part of what its clients ask for and of the kinds of faults, because a run with
 * a bit of everything seldom has much of anything.
 */

import { type Campaign, type Case, EMPTY, hasFaults } from "../../models/system/fuzz/case.ts";
import { type Draw, drawFrom } from "../../models/system/fuzz/draw.ts";
import { drawFaults } from "../../models/system/fuzz/draw-faults.ts";
import type { Drawing } from "../../models/system/fuzz/fuzzing.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import { numbered } from "../../sim/faults/injector.ts";
import { streamFor } from "../../sim/random/streams.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { askedUntil } from "./run-case.ts";

/** Share of the runs in which something goes wrong: what breaks in the others needs no fault. */
const FAULTY = 0.65;
/** Share of the runs in which steps take CPU time: processors and lines can be slow only there. */
const COSTED = 0.15;
const LONGEST_FAULT_NANOS: Nanos = 100 * MILLISECOND;

/** Run `index` of a campaign, from 0 on. @internal */
export function drawCase<Subject extends Case>(
  system: FuzzTarget<Subject>,
  { system: name, seed, mutation, calm, given }: Campaign,
  index: number,
): Subject {
  const streamOf = (part: string): Draw => drawFrom(streamFor(seed, `campaign run ${index} ${part}`));
  const general = streamOf("general");
  const common = {
    ...EMPTY,
    system: name,
    mutation,
    seed: general.between(1, 1_000_000_000),
    shuffleTies: general.chance(0.5),
    costs: streamOf("costs").chance(COSTED),
  };
  const drawnNanos = general.spread(2 * MILLISECOND, 40 * MILLISECOND);
  const isFaulty = general.chance(FAULTY) && !calm;
  const { costs } = common;
  const drawing: Drawing = { streamOf, spanNanos: drawnNanos, isFaulty, calm, costs, given };
  const subject = { ...system.fuzz.empty, ...common, ...system.fuzz.draw(drawing) } as Subject;
  if (!isFaulty) return subject;
  const spanNanos = system.fuzz.fillsSpan ? drawnNanos : Math.max(MILLISECOND, askedUntil(system, subject));
  const draw = streamOf("faults");
  const { leastNanos, ...faults } = drawFaults(draw, system.fuzz.risks(draw, subject), spanNanos);
  const staysDown = system.fuzz.lose?.(streamOf("lost"), subject, faults) ?? [];
  // What was to last longer is cut short: liveness begins here.
  const healNanos = spanNanos + streamOf("heal").spread(MILLISECOND, LONGEST_FAULT_NANOS);
  return {
    ...subject,
    faults: faults.repeated === undefined ? { timed: numbered(faults).timed } : numbered(faults),
    staysDown,
    healNanos: hasFaults(faults) ? Math.max(healNanos, leastNanos) : 0,
  };
}
