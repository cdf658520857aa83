/**
 * Helpers shared by the clients of all logs: choosing a position to read, and avoiding unresponsive nodes.
 */

import type { Address } from "../../sim/machine.ts";
import type { Nanos } from "../../sim/units.ts";
import type { InputContext } from "../system/definition.ts";
import type { Step } from "../system/requests.ts";

/** A client's progress through the log. Both fields only increase. */
export interface ReadProgress {
  /** The client has read all positions below this one. */
  readonly readBelow: number;
  /** The highest tail that the client has seen. All positions below it have been assigned. */
  readonly end: number;
}

/** Generates the input of a read: the client's next unread position, or a random one below its known tail. */
export const readInput = ({ choose }: InputContext): "next" | number =>
  choose(2) === 0 ? "next" : choose(POSITIONS_MAX);
const POSITIONS_MAX = 2 ** 30;

/**
 * Generates the input of a trim: a random number, which the operation reduces to a position that it knows of.
 */
export const trimInput = ({ choose }: InputContext): number => choose(POSITIONS_MAX);

/** The input that makes a read return the last position of the log. */
export const latestInput = (): "latest" => "latest";

/**
 * Resolves a read's input to a position, and reports whether that position is below the tail. Returns
 * undefined if the tail is needed and `findTail` fails.
 */
export function* positionOf(
  input: unknown,
  { readBelow, end: knownEnd }: ReadProgress,
  findTail: () => Step<number | undefined>,
): Step<{ readonly position: number; readonly exists: boolean } | undefined> {
  const isLatest = input === "latest";
  const isNext = input === "next" || (knownEnd === 0 && !isLatest);
  const isBehind = isNext && knownEnd <= readBelow;
  const end = isBehind || isLatest ? yield* findTail() : knownEnd;
  if (end === undefined) return undefined;
  if (isLatest) return { position: Math.max(0, end - 1), exists: end > 0 };
  return isNext
    ? { position: readBelow, exists: readBelow < end }
    : { position: (input as number) % end, exists: true };
}

/** Nodes that recently timed out, each with the time until which the client avoids it. */
export type Suspects = readonly { readonly node: Address; readonly untilNanos: Nanos }[];

export const withSuspect = (suspects: Suspects, node: Address, untilNanos: Nanos): Suspects => [
  ...suspects.filter((each) => each.node !== node),
  { node, untilNanos },
];

/** Returns the nodes that are not suspected, or all nodes if every one is. */
export function unsuspected(nodes: readonly Address[], suspects: Suspects, now: Nanos): readonly Address[] {
  const others = nodes.filter(
    (node) => !suspects.some((each) => each.node === node && each.untilNanos > now),
  );
  return others.length > 0 ? others : nodes;
}
