/**
 * Generates fuzz cases for any system. A case depends only on the system, the campaign's seed and the run's
 * index, not on earlier runs. Each part of a case has its own random stream, so changing or fixing one part does not affect
 * the others.
 *
 * Each case uses only a random subset of the operations and fault kinds, because a case with a little of
 * everything rarely has enough of anything (swarm testing, Groce et al., ISSTA 2012).
 */

import { designMember } from "../../models/system/design/designs.ts";
import { type Campaign, type Case, EMPTY, hasFaults } from "../../models/system/fuzz/case.ts";
import { type Draw, drawFrom } from "../../models/system/fuzz/draw.ts";
import { drawFaults } from "../../models/system/fuzz/draw-faults.ts";
import { isOptionalFault } from "../../models/system/fuzz/fault-kinds.ts";
import type { Drawing } from "../../models/system/fuzz/fuzzing.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import { numbered } from "../../sim/faults/injector.ts";
import { streamFor } from "../../sim/random/streams.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { drawLongCase } from "./nemesis/long-case.ts";
import { lastRequestAt } from "./run-case.ts";

/** The fraction of the short cases that have faults. The others show which failures need no fault. */
const FAULTY = 0.65;
/** The fraction of cases that model CPU time. Slow-CPU and bandwidth faults have an effect only in those. */
const COSTED = 0.15;
const LONGEST_FAULT_NANOS: Nanos = 100 * MILLISECOND;

/**
 * Generates the case for a campaign's run, given its 0-based index. Generating a long case executes the system.
 * Without `mayExecute`, such a run gets an ordinary case instead. @internal
 */
export function drawCase<Subject extends Case>(
  system: FuzzTarget<Subject>,
  campaign: Campaign,
  index: number,
  mayExecute = true,
): Subject {
  const subject = drawUnlimited(system, campaign, index, mayExecute);
  return system.fuzz.limitFaults?.(subject) ?? subject;
}

function drawUnlimited<Subject extends Case>(
  system: FuzzTarget<Subject>,
  campaign: Campaign,
  index: number,
  mayExecute: boolean,
): Subject {
  const { system: name, seed, mutation, calm: faultFree, given, faultsMax } = campaign;
  const { faults: asked = [], scenarioFaults = [] } = campaign;
  const streamOf = (part: string): Draw => drawFrom(streamFor(seed, `campaign run ${index} ${part}`));
  const general = streamOf("general");
  const common = {
    ...EMPTY,
    system: name,
    ...designMember(campaign),
    mutation,
    seed: general.between(1, 1_000_000_000),
    shuffleTies: general.chance(0.5),
    costs: streamOf("costs").chance(COSTED),
  };
  const drawnNanos = campaign.spanNanos ?? general.spread(2 * MILLISECOND, 40 * MILLISECOND);
  const isLong = mayExecute && streamOf("length").chance(system.fuzz.longRuns?.share ?? 0);
  const isFaulty = (general.chance(FAULTY) || isLong) && !faultFree;
  const { costs } = common;
  const drawing: Drawing = { streamOf, spanNanos: drawnNanos, isFaulty, faultFree, costs, given };
  const subject = { ...system.fuzz.empty, ...common, ...system.fuzz.draw(drawing) } as Subject;
  const varied = (of: Subject): Subject => system.fuzz.vary?.(of, drawing) ?? of;
  if (!isFaulty) return varied(subject);
  const added = [...asked, ...scenarioFaults.filter(isOptionalFault)];
  const scheduled = isLong
    ? drawLongCase(system, subject, streamOf, added)
    : system.fuzz.schedule?.(streamOf("schedule"), subject);
  if (scheduled !== undefined) return scheduled;
  const spanNanos =
    campaign.faultSpanNanos ??
    (system.fuzz.fillsSpan ? drawnNanos : Math.max(MILLISECOND, lastRequestAt(system, subject)));
  const draw = streamOf("faults");
  const risks = system.fuzz.risks(draw, subject, added);
  const { leastNanos, ...faults } = drawFaults(draw, risks, spanNanos, { faultsMax });
  const staysDown = system.fuzz.lose?.(streamOf("lost"), subject, faults) ?? [];
  // All faults end at this time, and the liveness checks start.
  const healNanos = spanNanos + streamOf("heal").spread(MILLISECOND, LONGEST_FAULT_NANOS);
  return varied({
    ...subject,
    faults: faults.repeated === undefined ? { timed: numbered(faults).timed } : numbered(faults),
    staysDown,
    healNanos: hasFaults(faults) ? Math.max(healNanos, leastNanos) : 0,
  });
}
