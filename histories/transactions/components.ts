/** The strongly connected components of a graph. Every cycle lies within one component. */

import { type Graph, vertexCount } from "./graph.ts";

export interface Components {
  /** The component of each vertex, in reverse topological order: no edge leads to a higher number. */
  readonly numbers: Int32Array;
  readonly count: number;
}

/**
 * Finds the components of the subgraph with the edge kinds in `kinds`. Uses Tarjan's algorithm (1972) with an
 * explicit stack, in linear time.
 */
export function componentsOf(graph: Graph, kinds: number): Components {
  const { starts, targets, kinds: kindOf } = graph;
  const vertices = vertexCount(graph);
  const numbers = new Int32Array(vertices).fill(-1);
  let count = 0;
  /** Tarjan's lowlink of each vertex. `reached` holds its discovery index, counted from 1. */
  const lowlink = new Int32Array(vertices);
  const reached = new Int32Array(vertices);
  const nextEdge = starts.slice(0, vertices);
  const path = new Int32Array(vertices);
  const open = new Int32Array(vertices);
  let pathLength = 0;
  let openLength = 0;
  let clock = 0;

  for (let root = 0; root < vertices; root++) {
    if (reached[root] !== 0) continue;
    reached[root] = lowlink[root] = ++clock;
    path[pathLength++] = open[openLength++] = root;
    while (pathLength > 0) {
      const vertex = path[pathLength - 1]!;
      const end = starts[vertex + 1]!;
      let low = lowlink[vertex]!;
      let edge = nextEdge[vertex]!;
      let deeper = -1;
      for (; edge < end && deeper === -1; edge++) {
        if ((kindOf[edge]! & kinds) === 0) continue;
        const target = targets[edge]!;
        if (reached[target] === 0) deeper = target;
        else if (numbers[target] === -1 && lowlink[target]! < low) low = lowlink[target]!;
      }
      nextEdge[vertex] = edge;
      lowlink[vertex] = low;
      if (deeper !== -1) {
        reached[deeper] = lowlink[deeper] = ++clock;
        path[pathLength++] = open[openLength++] = deeper;
        continue;
      }
      pathLength--;
      if (pathLength > 0) {
        const parent = path[pathLength - 1]!;
        if (low < lowlink[parent]!) lowlink[parent] = low;
      }
      if (low !== reached[vertex]) continue;
      do numbers[open[--openLength]!] = count;
      while (open[openLength] !== vertex);
      count++;
    }
  }
  return { numbers, count };
}

/**
 * Groups the vertices by component. Component c consists of `members` from `starts[c]` up to `starts[c + 1]`.
 */
export function membersOf({ numbers, count }: Components): { starts: Int32Array; members: Int32Array } {
  const starts = new Int32Array(count + 1);
  for (const number of numbers) starts[number + 1]!++;
  for (let number = 0; number < count; number++) starts[number + 1]! += starts[number]!;
  const next = starts.slice();
  const members = new Int32Array(numbers.length);
  for (let vertex = 0; vertex < numbers.length; vertex++) members[next[numbers[vertex]!]!++] = vertex;
  return { starts, members };
}
