/**
 * CORFU's projections. A projection maps log positions to replica chains, and names the sequencer, for one
 * epoch.
 *
 * A projection is immutable. After a failure, the next epoch's projection keeps the surviving replicas for
 * positions up to the tail, and starts a new range there with full-length chains. A chain only loses replicas
 * or gains them at its end, so the replicas that hold a position always form a prefix of the chain.
 */

import type { Address } from "../../../sim/machine.ts";

/** The storage units that replicate the same positions, in write order. */
export type ReplicaChain = readonly Address[];

export interface PositionRange {
  readonly from: number;
  /** Positions are assigned to the chains round-robin. Every range has the same number of chains. */
  readonly chains: readonly ReplicaChain[];
}

export interface Projection {
  readonly epoch: number;
  /** In ascending order. The last range is unbounded. */
  readonly ranges: readonly PositionRange[];
  readonly sequencer: Address;
  /** The first position that the sequencer issues in this epoch. */
  readonly next: number;
  /**
   * Units that have never been in a chain. A removed unit is never reused, because it may hold writes that no
   * other replica has.
   */
  readonly spares: readonly Address[];
}

/** A unit that is in a chain of the last range, but has yet to join that chain in the older ranges. */
export interface JoiningUnit {
  readonly unit: Address;
  readonly chain: number;
  /** The unit must copy all of its chain's positions below this one before it joins. */
  readonly below: number;
}

export function chainOf({ ranges }: Projection, position: number): ReplicaChain {
  let i = ranges.length - 1;
  while (ranges[i]!.from > position) i--;
  const { chains } = ranges[i]!;
  return chains[position % chains.length]!;
}

/** Returns all units that are in a chain, without duplicates. */
export const unitsOf = ({ ranges }: Projection): Address[] => [
  ...new Set(ranges.flatMap(({ chains }) => chains.flat())),
];

/** Returns whether every chain has at least one replica in `units`. */
export const isCovered = ({ ranges }: Projection, units: ReadonlySet<Address>): boolean =>
  ranges.every(({ chains }) => chains.every((chain) => chain.some((unit) => units.has(unit))));

/** Returns the next unit that must catch up, or undefined if every chain is the same in all ranges. */
export function nextJoiningUnit({ ranges }: Projection): JoiningUnit | undefined {
  const { from, chains } = ranges.at(-1)!;
  for (const [chain, units] of chains.entries()) {
    const unit = units.find((each) => ranges.some((range) => !range.chains[chain]!.includes(each)));
    if (unit !== undefined) return { unit, chain, below: from };
  }
  return undefined;
}

export interface ProjectionChange {
  readonly survivors: ReadonlySet<Address>;
  readonly sequencer: Address;
  readonly next: number;
  /** Spare units that are up. */
  readonly spares: readonly Address[];
  readonly replicas: number;
  /** A unit that has caught up and now joins its chain in the older ranges. */
  readonly joining: JoiningUnit | undefined;
}

/**
 * Returns the next epoch's projection. It drops failed units, and refills the chains with spares from
 * position `next` on.
 */
export function successor(current: Projection, change: ProjectionChange): Projection {
  const { survivors, sequencer, next, joining, replicas } = change;
  const ranges = current.ranges.map(({ from, chains }) => ({
    from,
    chains: chains.map((chain, index) => {
      const left = chain.filter((unit) => survivors.has(unit));
      const joins = joining?.chain === index && survivors.has(joining.unit) && !left.includes(joining.unit);
      return joins ? [...left, joining.unit] : left;
    }),
  }));
  const free = [...change.spares];
  const chains = ranges.at(-1)!.chains.map((chain) => [...chain, ...free.splice(0, replicas - chain.length)]);
  const taken = new Set(chains.flat());
  return {
    epoch: current.epoch + 1,
    ranges: merged([...ranges, { from: next, chains }]),
    sequencer,
    next,
    spares: current.spares.filter((unit) => !taken.has(unit)),
  };
}

/** Drops empty ranges and merges adjacent ranges that have the same chains. */
function merged(ranges: readonly PositionRange[]): PositionRange[] {
  const result: PositionRange[] = [];
  for (const [i, range] of ranges.entries()) {
    const isEmpty = range.from === ranges[i + 1]?.from;
    const before = result.at(-1);
    if (!isEmpty && (before === undefined || before.chains.join("|") !== range.chains.join("|"))) {
      result.push(range);
    }
  }
  return result;
}
