/**
 * The random edits with which shorter-case.ts searches for a smaller script. Removals alone get stuck, because
 * several short faults often do the work of one long one. An edit may therefore also merge or strengthen faults.
 */

import type { Case } from "../../../models/system/fuzz/case.ts";
import type { Draw } from "../../../models/system/fuzz/draw.ts";
import type { LongRunExposure } from "../../../models/system/fuzz/fuzzing.ts";
import type { Fault, TimedFault } from "../../../sim/faults/fault.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";

export interface Edit {
  /** The new faults. Each has the number and the start of an old one. */
  readonly timed: readonly TimedFault[];
  /** A period to leave out, with all that lies within it. */
  readonly period?: readonly [fromNanos: Nanos, untilNanos: Nanos];
}

const WEIGHTS = { remove: 5, merge: 5, strengthen: 2, period: 4, beginning: 1 };
/** Large removals rarely keep the failure, so this fraction takes only one or two faults. */
const SMALL_SHARE = 0.7;

/** The case must have at least two timed faults. */
export function drawEdit(
  draw: Draw,
  { faults: { timed }, healNanos }: Case,
  exposure: LongRunExposure,
): Edit {
  const kind = draw.weighted(WEIGHTS);
  const count = kind === "beginning" ? draw.between(1, timed.length - 1) : drawCount(draw, timed.length);
  const first = kind === "beginning" ? 0 : draw.between(0, timed.length - count);
  switch (kind) {
    case "remove":
      return { timed: timed.toSpliced(first, count) };
    case "merge":
      return { timed: merged(draw, timed, first, exposure) ?? timed.toSpliced(first, 1) };
    case "strengthen":
      return {
        timed: timed.with(first, {
          ...timed[first]!,
          fault: strengthened(draw, timed[first]!.fault, exposure),
        }),
      };
    case "period":
    case "beginning": {
      const times = [0, ...timed.map(({ atNanos }) => atNanos).sort((a, b) => a - b), healNanos];
      const before = (index: number): Nanos => draw.between(times[index]!, times[index + 1]!);
      return { timed, period: [before(first), before(first + count)] };
    }
  }
}

function drawCount(draw: Draw, faults: number): number {
  if (draw.chance(SMALL_SHARE)) return draw.pick([1, 1, 2]);
  // `spread` is log-uniform, but it samples times.
  return Math.floor(draw.spread(MILLISECOND, faults * MILLISECOND - MICROSECOND) / MILLISECOND);
}

const kindsOf = (fault: Fault): readonly string[] | undefined =>
  fault.kind === "link" ? fault.kinds : undefined;

/** Returns the process whose links a fault cuts or disturbs, for all kinds of message. */
const targetOf = (fault: Fault): string | undefined =>
  (fault.kind === "partition" || fault.kind === "link") && kindsOf(fault) === undefined
    ? fault.of.names?.[0]
    : undefined;

/** Lets a network fault take over a later one. Returns undefined if there is no such pair. */
function merged(
  draw: Draw,
  timed: readonly TimedFault[],
  index: number,
  exposure: LongRunExposure,
): TimedFault[] | undefined {
  const one = timed[index]!;
  const [kinds, target] = [kindsOf(one.fault), targetOf(one.fault)];
  if (kinds === undefined && target === undefined) return undefined;
  const last = timed.findIndex(
    ({ fault }, i) => i > index && (kinds ? kindsOf(fault) !== undefined : targetOf(fault) === target),
  );
  const other = timed[last];
  if (one.forNanos === undefined || other?.forNanos === undefined) return undefined;
  const forNanos = Math.max(one.forNanos, other.atNanos + other.forNanos - one.atNanos);
  const fault = kinds
    ? { ...one.fault, kinds: [...new Set([...kinds, ...kindsOf(other.fault)!])] }
    : draw.pick([one.fault, other.fault, strengthened(draw, one.fault, exposure)]);
  // The cuts of other processes in between may only have interrupted this one.
  const from = kinds === undefined && draw.chance(0.5) ? index + 1 : last;
  return timed
    .with(index, { ...one, forNanos, fault })
    .filter((each, i) => i < from || i > last || (i < last && targetOf(each.fault) === undefined));
}

/** A complete loss depends less on timing and chance, so it may make other faults redundant. */
function strengthened(draw: Draw, fault: Fault, { servers, actions }: LongRunExposure): Fault {
  if (fault.kind === "link" && fault.kinds !== undefined && fault.of.names !== undefined)
    return { ...fault, of: { names: [draw.pick(fault.of.names)] }, rule: { lossShare: 1 } };
  const target = targetOf(fault);
  const others = servers.filter((name) => name !== target);
  if (
    !actions.includes("isolate") ||
    target === undefined ||
    !servers.includes(target) ||
    others.length === 0
  )
    return fault;
  return { kind: "partition", shape: "symmetric", of: { names: [target] }, from: { names: others } };
}
