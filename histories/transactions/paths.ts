/**
 * Finds shortest paths by breadth-first search. Length is counted in transactions, so auxiliary vertices are
 * free.
 */

import { type Graph, vertexCount } from "./graph.ts";

export class PathFinder {
  /** The number of edges visited so far, so that callers can enforce a budget. */
  edgesVisited = 0;
  private readonly graph: Graph;
  private readonly kinds: number;
  /**
   * The number of the last search that reached each vertex. `cameFrom` holds its predecessor in that search.
   */
  private readonly reachedIn: Int32Array;
  private readonly cameFrom: Int32Array;
  private search = 0;

  /** Paths use only the edge kinds in `kinds`. */
  constructor(graph: Graph, kinds: number) {
    this.graph = graph;
    this.kinds = kinds;
    this.reachedIn = new Int32Array(vertexCount(graph));
    this.cameFrom = new Int32Array(vertexCount(graph));
  }

  /**
   * Returns the transactions on a shortest path, including both ends, or undefined if no path has fewer than
   * `lengthMax` transactions. `from` may be an auxiliary vertex.
   */
  shortest(from: number, to: number, lengthMax = Number.POSITIVE_INFINITY): number[] | undefined {
    const { transactions } = this.graph;
    this.search++;
    this.reachedIn[from] = this.search;
    this.cameFrom[from] = -1;
    let layer = [from];
    for (let length = from < transactions ? 2 : 1; layer.length > 0 && length < lengthMax; length++) {
      const next: number[] = [];
      // Auxiliary vertices are appended to the current layer, because they add no length.
      for (let at = 0; at < layer.length; at++) {
        if (this.expand(layer[at]!, to, layer, next)) return this.pathTo(to);
      }
      layer = next;
    }
    return undefined;
  }

  private expand(vertex: number, to: number, layer: number[], next: number[]): boolean {
    const { starts, targets, kinds, transactions } = this.graph;
    const end = starts[vertex + 1]!;
    this.edgesVisited += end - starts[vertex]!;
    for (let edge = starts[vertex]!; edge < end; edge++) {
      const target = targets[edge]!;
      if ((kinds[edge]! & this.kinds) === 0 || this.reachedIn[target] === this.search) continue;
      this.reachedIn[target] = this.search;
      this.cameFrom[target] = vertex;
      if (target === to) return true;
      (target < transactions ? next : layer).push(target);
    }
    return false;
  }

  private pathTo(to: number): number[] {
    const way: number[] = [];
    for (let vertex = to; vertex !== -1; vertex = this.cameFrom[vertex]!) {
      if (vertex < this.graph.transactions) way.push(vertex);
    }
    return way.reverse();
  }
}
