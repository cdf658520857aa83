/**
 * Finds G-single cycles, which have exactly one rw edge. Such a cycle exists if the target of an rw edge
 * reaches its source without rw edges. One pass over the component graph tests 32 edges, using one bit for
 * each.
 */

import { componentsOf, membersOf } from "./components.ts";
import { type Graph, RW } from "./graph.ts";
import { PathFinder } from "./paths.ts";

const BITS = 32;
/**
 * The maximum number of edges to visit. Beyond it, the cycle may be reported as one with several rw edges,
 * which is a weaker anomaly.
 */
const EDGES_VISITED_MAX = 1_000_000_000;

/** Returns the transactions of a short cycle with one rw edge whose other edges are in `kinds`. */
export function findGSingle(graph: Graph, kinds: number): readonly number[] | undefined {
  const components = componentsOf(graph, kinds);
  const { numbers } = components;
  const candidates: (readonly [from: number, to: number])[] = [];
  for (let from = 0; from < graph.transactions; from++) {
    for (let edge = graph.starts[from]!; edge < graph.starts[from + 1]!; edge++) {
      const to = graph.targets[edge]!;
      // No edge leads to a higher component number, so a target with a lower number cannot reach the source.
      if (graph.kinds[edge] === RW && numbers[to]! >= numbers[from]!) candidates.push([from, to]);
    }
  }
  if (candidates.length === 0) return undefined;
  candidates.sort((a, b) => numbers[b[1]]! - numbers[a[1]]!);
  const { starts, members } = membersOf(components);
  const reached = new Int32Array(components.count);
  let looked = 0;
  for (let first = 0; first < candidates.length && looked < EDGES_VISITED_MAX; first += BITS) {
    const group = candidates.slice(first, first + BITS);
    const highest = numbers[group[0]![1]]!;
    const lowest = Math.min(...group.map(([from]) => numbers[from]!));
    group.forEach(([, to], bit) => {
      reached[numbers[to]!]! |= 1 << bit;
    });
    for (let number = highest; number > lowest; number--) {
      const bits = reached[number]!;
      if (bits === 0) continue;
      for (let at = starts[number]!; at < starts[number + 1]!; at++) {
        const vertex = members[at]!;
        const end = graph.starts[vertex + 1]!;
        looked += end - graph.starts[vertex]!;
        for (let edge = graph.starts[vertex]!; edge < end; edge++) {
          if ((graph.kinds[edge]! & kinds) !== 0) reached[numbers[graph.targets[edge]!]!]! |= bits;
        }
      }
    }
    const closed = group.filter(([from], bit) => (reached[numbers[from]!]! & (1 << bit)) !== 0);
    if (closed.length > 0) return shortestOf(closed, new PathFinder(graph, kinds));
    reached.fill(0, 0, highest + 1);
  }
  return undefined;
}

function shortestOf(
  edges: readonly (readonly [from: number, to: number])[],
  paths: PathFinder,
): readonly number[] | undefined {
  let best: readonly number[] | undefined;
  for (const [from, to] of edges) best = paths.shortest(to, from, best?.length) ?? best;
  return best;
}
