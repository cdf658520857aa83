/**
 * The faults that the nemesis injects at one process. An action has up to four parts, in any combination. For
 * example, the messages of a step can stay in flight while their sender crashes and restarts. Lengths are
 * multiples of the system's timeout.
 */

import type { Draw } from "../../../models/system/fuzz/draw.ts";
import type { ActionKind } from "../../../models/system/fuzz/fuzzing.ts";
import type { Fault } from "../../../sim/faults/fault.ts";
import { MICROSECOND, type Nanos } from "../../../sim/units.ts";
import type { Tactics } from "./tactics.ts";

export interface Lasting {
  readonly fault: Fault;
  readonly forNanos: Nanos;
}

export interface Action {
  /** Drops or delays some messages of the current step. */
  readonly step: readonly Fault[];
  /** Cuts links of the process after the step. With `coversStep`, the cut also affects the step's messages. */
  readonly cut?: Lasting & { readonly coversStep: boolean };
  /** Pauses or crashes the process after the step. */
  readonly halt?: Lasting;
}

/** The processes around the target. `peers` has at least one. */
export interface Surroundings {
  readonly target: string;
  readonly peers: readonly string[];
  readonly clients: readonly string[];
}

/** The kinds of one part exclude each other. */
const PARTS: readonly (readonly ActionKind[])[] = [
  ["dropStep"],
  ["delayStep"],
  ["isolate", "cutSome"],
  ["pause", "crash"],
];

/** Draws one kind by its weight, and adds kinds for the other parts. Returns undefined if no kind is possible. */
export function drawAction(
  draw: Draw,
  tactics: Tactics,
  isPossible: (kind: ActionKind) => boolean,
  around: Surroundings,
): Action | undefined {
  const { weights, addedShares, lengthNanos } = tactics;
  const firsts = PARTS.flat().filter((kind) => weights[kind] && isPossible(kind));
  if (firsts.length === 0) return undefined;
  const first = draw.weighted(Object.fromEntries(firsts.map((kind) => [kind, weights[kind]!]))) as ActionKind;
  const [drop, delay, cut, halt] = PARTS.map((kinds) =>
    kinds.includes(first)
      ? first
      : kinds.find((kind) => draw.chance(addedShares[kind] ?? 0) && isPossible(kind)),
  );
  const forNanos = draw.spread(...lengthNanos);
  const { target, peers } = around;
  // On its own, a drop leaves a quorum, so that the protocol goes on with different members.
  const droppedMax =
    first === drop ? Math.max(1, Math.floor(peers.length / 2)) : peers.length - (delay ? 1 : 0);
  const dropped = drop ? someOf(draw, peers, droppedMax) : [];
  const others = delay ? peers.filter((name) => !dropped.includes(name)) : [];
  const delayed = draw.chance(tactics.delayAllShare) ? others : someOf(draw, others, others.length);
  const step = [
    ...(dropped.length > 0 ? [faultOf([target], dropped, undefined, true)] : []),
    // Other connections between the two processes stay open, so a delay lets everything else go on.
    ...(delayed.length > 0 ? [faultOf([target], delayed, forNanos, true)] : []),
  ];
  // Half of the cuts that have no fault of their own for the step begin before it.
  const coversStep = step.length === 0 && isPossible("dropStep") && draw.chance(0.5);
  return {
    step,
    ...(cut && { cut: { fault: drawCut(draw, tactics, cut, forNanos, around), forNanos, coversStep } }),
    ...(halt && { halt: drawHalt(draw, tactics, halt, forNanos, around) }),
  };
}

/** Returns one to `most` of the names, or none if `most` is 0. */
const someOf = (draw: Draw, names: readonly string[], most: number): string[] =>
  most === 0 ? [] : draw.some(names, draw.between(1, most));

function drawCut(
  draw: Draw,
  { holdShare, oneWayShare, companionShare }: Tactics,
  kind: ActionKind,
  forNanos: Nanos,
  { target, peers, clients }: Surroundings,
): Fault {
  const [holdNanos, isOneWay] = [draw.chance(holdShare) ? forNanos : undefined, draw.chance(oneWayShare)];
  if (kind === "cutSome") {
    return faultOf([target], someOf(draw, peers, Math.max(1, peers.length - 1)), holdNanos, isOneWay);
  }
  const companions =
    peers.length > 2 ? peers.filter(() => draw.chance(companionShare)).slice(0, peers.length - 1) : [];
  const others = peers.filter((name) => !companions.includes(name));
  // Clients that still reach a deposed leader give it entries that no other server has.
  const cutClients = draw.chance(0.2) ? clients.filter((name) => name !== target) : [];
  return faultOf([target, ...companions], [...others, ...cutClients], holdNanos, isOneWay);
}

/** Returns a fault that delays messages by `holdNanos`, or else drops them. */
function faultOf(
  from: readonly string[],
  to: readonly string[],
  holdNanos: Nanos | undefined,
  isOneWay: boolean,
): Fault {
  const [of, other] = [{ names: from }, { names: to }];
  if (holdNanos === undefined)
    return { kind: "partition", shape: isOneWay ? "oneWay" : "symmetric", of, from: other };
  const rule = { extraLatency: { kind: "constant", value: holdNanos } } as const;
  return { kind: "link", of, to: other, ...(!isOneWay && { bothWays: true }), rule };
}

function drawHalt(
  draw: Draw,
  { lengthNanos: [shortestNanos], quickShare }: Tactics,
  kind: ActionKind,
  forNanos: Nanos,
  { target }: Surroundings,
): Lasting {
  const of = { names: [target] };
  if (kind === "pause") return { fault: { kind: "pause", of }, forNanos };
  // A quick restart comes before the others notice, and before the delayed messages arrive.
  const isQuick = draw.chance(quickShare);
  return {
    fault: { kind: "crash", of, wholeHost: true },
    forNanos: isQuick ? draw.spread(100 * MICROSECOND, shortestNanos + 100 * MICROSECOND) : forNanos,
  };
}
