/**
 * Generates the trials of a fault search. A trial depends only on the seed, the run number and the fault
 * space, so variants with the same fault space get the same trials.
 */

import { type Draw, drawFrom } from "../../../models/system/fuzz/draw.ts";
import { formatQuantity, TIME } from "../../../scenarios/format/quantity.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { FaultSpace, FaultSpec, Trial } from "./fault-space.ts";

const FAULTS_MAX = 12;
/** Times are rounded to this resolution for readability. No generated fault is shorter. */
const GRAIN_NANOS: Nanos = MILLISECOND / 10;

/** Generates one trial. Run 0 has no faults, which exposes failures that need none. */
export function generateTrial(space: FaultSpace, seed: number, run: number): Trial {
  const draw = drawFrom(streamFor(seed, `fault search run ${run}`));
  const simulation = { seed: draw.between(1, 1_000_000_000), load: 1 };
  if (run === 0) return { ...simulation, faults: [] };
  const count = draw.between(1, FAULTS_MAX);
  const faults = Array.from({ length: count }, () => generateFault(draw, space));
  return { ...simulation, faults: faults.sort((a, b) => a.atNanos - b.atNanos).map(({ fault }) => fault) };
}

function generateFault(
  draw: Draw,
  { mayFail, fromNanos, healNanos }: FaultSpace,
): { readonly atNanos: Nanos; readonly fault: FaultSpec } {
  const happening = draw.pick(mayFail);
  const spanNanos = healNanos - fromNanos;
  const atNanos = fromNanos + draw.between(0, Math.floor((spanNanos - 1) / GRAIN_NANOS)) * GRAIN_NANOS;
  const maxNanos = Math.max(2 * MILLISECOND, Math.min(SECOND, spanNanos / 2));
  const lastsNanos = Math.round(draw.spread(MILLISECOND, maxNanos) / GRAIN_NANOS) * GRAIN_NANOS;
  const times = {
    at: formatQuantity(TIME, atNanos),
    // A connection reset is instantaneous.
    ...("reset" in happening ? {} : { for: formatQuantity(TIME, lastsNanos) }),
  };
  return { atNanos, fault: { ...times, ...happening } };
}
