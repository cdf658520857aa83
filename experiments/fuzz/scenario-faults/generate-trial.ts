/**
 * Generates the trials of a fault search. A trial depends only on the seed, the run number and the fault
 * space, so variants with the same fault space get the same trials.
 */

import { type Draw, drawFrom } from "../../../models/system/fuzz/draw.ts";
import type { OperationFault } from "../../../models/system/operations/faults.ts";
import { formatQuantity, TIME } from "../../../scenarios/format/quantity.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { FaultSpace, FaultSpec, Trial } from "./fault-space.ts";

const FAULTS_MAX = 12;
/** Times are rounded to this resolution for readability. No generated fault is shorter. */
const GRAIN_NANOS: Nanos = MILLISECOND / 10;

/** Returns the single fault at an operation that a run tries. Odd runs try them in order. */
export const singleFaultOf = ({ operations }: FaultSpace, run: number): OperationFault | undefined =>
  run % 2 === 1 ? operations.singles[(run - 1) / 2] : undefined;

/** Whether a run tries two faults at operations. After the single faults, every fourth run does. */
export const triesPair = ({ operations: { singles } }: FaultSpace, run: number): boolean =>
  singles.length > 0 && run > 2 * singles.length && run % 4 === 1;

/** Picks one of the faults, preferring the first ones, which are the most revealing. */
export const pickFault = (draw: Draw, faults: readonly OperationFault[]): OperationFault =>
  faults[Math.min(draw.between(0, faults.length - 1), draw.between(0, faults.length - 1))]!;

/** Returns the longest that a generated fault lasts. */
export const longestFault = ({ fromNanos, healNanos }: FaultSpace): Nanos =>
  Math.max(2 * MILLISECOND, Math.min(SECOND, (healNanos - fromNanos) / 2));

/**
 * Generates one trial. Run 0 has no faults, which exposes failures that need none. A pair has only its first
 * fault, because the second needs a pilot run (placements.ts).
 */
export function generateTrial(space: FaultSpace, seed: number, run: number): Trial {
  const draw = drawOf(seed, run);
  const placed = triesPair(space, run)
    ? pickFault(draw, space.operations.singles)
    : singleFaultOf(space, run);
  // With the seed of the pilot run, the same requests are made up to the fault.
  if (placed !== undefined) return { ...timedTrial(space, seed, 0), operationFaults: [placed] };
  return timedTrial(space, seed, run);
}

const drawOf = (seed: number, run: number): Draw => drawFrom(streamFor(seed, `fault search run ${run}`));

/** Generates a trial with faults at random times. */
export function timedTrial(space: FaultSpace, seed: number, run: number): Trial {
  const draw = drawOf(seed, run);
  const simulation = { seed: draw.between(1, 1_000_000_000), load: 1 };
  if (run === 0) return { ...simulation, faults: [] };
  const count = draw.between(1, FAULTS_MAX);
  const faults = Array.from({ length: count }, () => generateFault(draw, space));
  return { ...simulation, faults: faults.sort((a, b) => a.atNanos - b.atNanos).map(({ fault }) => fault) };
}

function generateFault(
  draw: Draw,
  space: FaultSpace,
): { readonly atNanos: Nanos; readonly fault: FaultSpec } {
  const { mayFail, fromNanos, healNanos } = space;
  const happening = draw.pick(mayFail);
  const spanNanos = healNanos - fromNanos;
  const atNanos = fromNanos + draw.between(0, Math.floor((spanNanos - 1) / GRAIN_NANOS)) * GRAIN_NANOS;
  const lastsNanos = Math.round(draw.spread(MILLISECOND, longestFault(space)) / GRAIN_NANOS) * GRAIN_NANOS;
  const times = {
    at: formatQuantity(TIME, atNanos),
    // A connection reset is instantaneous.
    ...("reset" in happening ? {} : { for: formatQuantity(TIME, lastsNanos) }),
  };
  return { atNanos, fault: { ...times, ...happening } };
}
