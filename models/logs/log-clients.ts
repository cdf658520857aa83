/** What clients of shared logs have in common: which position they read next, and whom they ask where several could answer. */

import type { Address } from "../../sim/machine.ts";
import type { Nanos } from "../../sim/units.ts";
import type { InputContext } from "../system/definition.ts";
import type { Step } from "../system/requests.ts";

/** What a client knows of the log. It only grows. */
export interface Reading {
  /** It has read all positions below this one. */
  readonly readBelow: number;
  /** All positions below this one have been given to somebody. */
  readonly end: number;
}

/** The next position that this client has not read, or any that it knows of. */
export const readInput = ({ choose }: InputContext): "next" | number =>
  choose(2) === 0 ? "next" : choose(POSITIONS_MAX);
const POSITIONS_MAX = 2 ** 30;

/** Any position that this client knows of. */
export const trimInput = ({ choose }: InputContext): number => choose(POSITIONS_MAX);

/** The last position of the log. */
export const latestInput = (): "latest" => "latest";

/** Which position a read is of, and whether the log goes so far. `findTail` asks where it ends; undefined: nobody could say. */
export function* positionOf(
  input: unknown,
  { readBelow, end: knownEnd }: Reading,
  findTail: () => Step<number | undefined>,
): Step<{ readonly position: number; readonly isThere: boolean } | undefined> {
  const isLatest = input === "latest";
  const isNext = input === "next" || (knownEnd === 0 && !isLatest);
  const isBehind = isNext && knownEnd <= readBelow;
  const end = isBehind || isLatest ? yield* findTail() : knownEnd;
  if (end === undefined) return undefined;
  if (isLatest) return { position: Math.max(0, end - 1), isThere: end > 0 };
  return isNext
    ? { position: readBelow, isThere: readBelow < end }
    : { position: (input as number) % end, isThere: true };
}

/** Nodes that have not answered, and until when others are asked in their place. */
export type Silent = readonly { readonly node: Address; readonly untilNanos: Nanos }[];

/** In times that an answer was waited for. */
const SILENT_FOR = 10;

export const withSilent = (silent: Silent, node: Address, now: Nanos, patienceNanos: Nanos): Silent => [
  ...silent.filter((each) => each.node !== node),
  { node, untilNanos: now + SILENT_FOR * patienceNanos },
];

/** All nodes but those that were silent a moment ago; where none is left, all. */
export function answering(nodes: readonly Address[], silent: Silent, now: Nanos): readonly Address[] {
  const others = nodes.filter((node) => !silent.some((each) => each.node === node && each.untilNanos > now));
  return others.length > 0 ? others : nodes;
}
