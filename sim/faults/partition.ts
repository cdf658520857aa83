/** Computes which links each shape of partition cuts. */

import type { Address } from "../machine.ts";
import type { RandomStream } from "../random/streams.ts";
import type { Fault } from "./fault.ts";
import type { Coverage } from "./link-rules.ts";

type Shape = Extract<Fault, { kind: "partition" }>["shape"];
type Pair = readonly [from: Address, to: Address];

/**
 * Returns the links from `peers` back to the targets, except those that the forward direction already covers.
 * A message between two processes that are in both groups is then affected only once.
 */
export function reverseCoverage(targets: readonly Address[], peers: readonly Address[]): Coverage {
  const [these, those] = [new Set(targets), new Set(peers)];
  const coverage: Coverage = { from: peers, to: targets };
  const isThere = (from: Address, to: Address) => these.has(from) && those.has(to);
  const pairs = pairsBetween(peers, targets);
  return pairs.some(([from, to]) => isThere(from, to))
    ? { ...coverage, pairs: pairs.filter(([from, to]) => !isThere(from, to)) }
    : coverage;
}

/** The links that a partition cuts, as one or two coverages. */
export function coverageOf(
  shape: Shape,
  targets: readonly Address[],
  peers: readonly Address[],
  stream: RandomStream,
): Coverage[] {
  switch (shape) {
    case "oneWay":
      return [{ from: targets, to: peers }];
    case "symmetric":
      return [
        { from: targets, to: peers },
        { from: peers, to: targets },
      ];
    case "ring":
      return [{ from: targets, to: targets, pairs: beyondNeighbours(targets) }];
    case "partial": {
      const [these, those] = [new Set(targets), new Set(peers)];
      // Two processes that are in both groups appear as two pairs, but have one link.
      const isOther = (a: Address, b: Address) => a > b && those.has(a) && these.has(b);
      const links = pairsBetween(targets, peers).filter(([a, b]) => !isOther(a, b));
      const cut = links.filter(() => stream.uniform() < 0.5);
      const everyone = [...targets, ...peers];
      return [
        { from: everyone, to: everyone, pairs: cut.flatMap(([a, b]) => [[a, b] as const, [b, a] as const]) },
      ];
    }
  }
}

/** Returns the pairs that are not adjacent in the ring. */
function beyondNeighbours(circle: readonly Address[]): Pair[] {
  const pairs: Pair[] = [];
  for (const [i, a] of circle.entries()) {
    for (const [j, b] of circle.entries()) {
      const apart = Math.abs(i - j);
      if (apart > 1 && apart < circle.length - 1) pairs.push([a, b]);
    }
  }
  return pairs;
}

function pairsBetween(from: readonly Address[], to: readonly Address[]): Pair[] {
  return from.flatMap((a) => to.filter((b) => b !== a).map((b) => [a, b] as const));
}
