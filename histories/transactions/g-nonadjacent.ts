/**
 * Finds G-nonadjacent cycles, in which no two rw edges are adjacent. Snapshot isolation forbids them. The
 * search uses a doubled graph with two copies of each vertex: one reached by an rw edge, and one reached
 * otherwise. No rw edge leaves the former, so a closed walk has no adjacent rw edges.
 */

import { Edges, type Graph, RW, vertexCount } from "./graph.ts";

const doubled = (vertex: number, afterRw: boolean): number => 2 * vertex + Number(afterRw);

/** Builds the doubled graph from the rw edges and the edges in `kinds`. */
export function doubledGraph(graph: Graph, kinds: number): Graph {
  const edges = new Edges(2 * graph.transactions, 2 * graph.targets.length);
  edges.vertices = 2 * vertexCount(graph);
  for (let from = 0; from < vertexCount(graph); from++) {
    const isBetween = from >= graph.transactions;
    for (let edge = graph.starts[from]!; edge < graph.starts[from + 1]!; edge++) {
      const to = graph.targets[edge]!;
      const kind = graph.kinds[edge]!;
      if (kind === RW) edges.add(doubled(from, false), doubled(to, true), kind);
      else if ((kind & kinds) !== 0) {
        edges.add(doubled(from, false), doubled(to, false), kind);
        // An auxiliary vertex passes on whether the incoming edge was rw.
        edges.add(doubled(from, true), doubled(to, isBetween), kind);
      }
    }
  }
  return edges.graph();
}

/**
 * Reduces a closed walk of the doubled graph to a simple cycle. The walk may visit both copies of a
 * transaction, which splits it into two loops. The loop that returns to the transaction by a non-rw edge and
 * leaves it from the rw copy has no adjacent rw edges either, so that loop is kept.
 */
export function cycleOfWalk(walk: readonly number[]): readonly number[] {
  const positions = new Map<number, number>();
  for (const [place, vertex] of walk.entries()) {
    const before = positions.get(vertex >> 1);
    if (before === undefined) {
      positions.set(vertex >> 1, place);
      continue;
    }
    const wasAfterRw = (walk[before]! & 1) === 1;
    return cycleOfWalk(
      wasAfterRw
        ? walk.slice(before + 1, place + 1)
        : [...walk.slice(0, before + 1), ...walk.slice(place + 1)],
    );
  }
  return walk.map((vertex) => vertex >> 1);
}
