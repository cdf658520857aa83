/**
 * The dependency graph (Adya's direct serialization graph), stored as adjacency arrays. The first vertices
 * are the transactions. The others are *auxiliary vertices*, which encode many-to-many dependencies with a
 * linear number of edges. A path through auxiliary vertices counts as one edge between two transactions.
 */

import { resized } from "./table.ts";

/**
 * Edge kinds, as bit flags: Adya's write, read and anti-dependencies, then session order and real-time order.
 */
export const WW = 1;
export const WR = 2;
export const RW = 4;
export const PROCESS = 8;
export const REALTIME = 16;
/**
 * The kind of an edge that leaves an auxiliary vertex. It matches ww and rw, because the edge into the vertex
 * has the actual kind.
 */
export const VERSION = WW | RW;

export interface Graph {
  /** The number of vertices that are transactions. */
  readonly transactions: number;
  /** The index of each vertex's first edge, followed by the total number of edges. */
  readonly starts: Int32Array;
  readonly targets: Int32Array;
  readonly kinds: Uint8Array;
}

export const vertexCount = ({ starts }: Graph): number => starts.length - 1;

/** A growable edge list from which a `Graph` is built. */
export class Edges {
  length = 0;
  vertices: number;
  private from: Int32Array;
  private to: Int32Array;
  private kinds: Uint8Array;
  private readonly transactions: number;

  /** `length` is the initial capacity in edges. */
  constructor(transactions: number, length = 16) {
    this.from = new Int32Array(length);
    this.to = new Int32Array(length);
    this.kinds = new Uint8Array(length);
    this.transactions = transactions;
    this.vertices = transactions;
  }

  /** Creates an auxiliary vertex. */
  addAuxiliaryVertex(): number {
    return this.vertices++;
  }

  /** Adds an edge. Self-loops are ignored. */
  add(from: number, to: number, kind: number): void {
    if (from === to) return;
    if (this.length === this.from.length) {
      this.from = resized(this.from, new Int32Array(2 * this.length));
      this.to = resized(this.to, new Int32Array(2 * this.length));
      this.kinds = resized(this.kinds, new Uint8Array(2 * this.length));
    }
    this.from[this.length] = from;
    this.to[this.length] = to;
    this.kinds[this.length++] = kind;
  }

  /**
   * Connects every source to every target other than itself, with a linear number of edges. For large sets,
   * the targets are attached to an ascending and a descending chain of auxiliary vertices. A source that is
   * also a target enters the chains on either side of its own position.
   */
  addAll(sources: readonly number[], kinds: readonly number[], targets: readonly number[]): void {
    if (sources.length * targets.length <= 4 * (sources.length + targets.length)) {
      sources.forEach((from, i) => {
        for (const to of targets) this.add(from, to, kinds[i]!);
      });
      return;
    }
    const positions = new Map(targets.map((target, place) => [target, place]));
    const ups = targets.map(() => this.addAuxiliaryVertex());
    const downs = targets.map(() => this.addAuxiliaryVertex());
    targets.forEach((target, place) => {
      this.add(ups[place]!, target, VERSION);
      this.add(downs[place]!, target, VERSION);
      if (place + 1 < targets.length) this.add(ups[place]!, ups[place + 1]!, VERSION);
      if (place > 0) this.add(downs[place]!, downs[place - 1]!, VERSION);
    });
    sources.forEach((from, i) => {
      const place = positions.get(from) ?? -1;
      if (place + 1 < targets.length) this.add(from, ups[place + 1]!, kinds[i]!);
      if (place > 0) this.add(from, downs[place - 1]!, kinds[i]!);
    });
  }

  graph(): Graph {
    const { length, from, to } = this;
    const starts = new Int32Array(this.vertices + 1);
    for (let edge = 0; edge < length; edge++) starts[from[edge]! + 1]!++;
    for (let vertex = 0; vertex < this.vertices; vertex++) starts[vertex + 1]! += starts[vertex]!;
    const next = starts.slice();
    const targets = new Int32Array(length);
    const kinds = new Uint8Array(length);
    for (let edge = 0; edge < length; edge++) {
      const at = next[from[edge]!]!++;
      targets[at] = to[edge]!;
      kinds[at] = this.kinds[edge]!;
    }
    return { transactions: this.transactions, starts, targets, kinds };
  }
}

/**
 * Returns the subgraph induced by `vertices`, which must be ascending, renumbered from 0. `numbers` is
 * scratch space that is filled with -1 before and after the call.
 *
 * In the full graph, a process edge leads only to the process's next transaction. In the subgraph, a chain of
 * auxiliary vertices reaches all its later transactions in one step. Otherwise the shortest cycle would list
 * every transaction in between.
 */
export function subgraphOf(graph: Graph, vertices: Int32Array, numbers: Int32Array): Graph {
  vertices.forEach((vertex, number) => {
    numbers[vertex] = number;
  });
  const edges = new Edges(vertices.filter((vertex) => vertex < graph.transactions).length);
  const chain = vertices.length;
  edges.vertices = chain + edges.vertices;
  vertices.forEach((vertex, number) => {
    for (let edge = graph.starts[vertex]!; edge < graph.starts[vertex + 1]!; edge++) {
      const target = numbers[graph.targets[edge]!]!;
      if (target < 0) continue;
      const kind = graph.kinds[edge]!;
      if (kind === PROCESS) {
        edges.add(number, chain + number, kind);
        edges.add(chain + number, target, kind);
        edges.add(chain + number, chain + target, kind);
      } else edges.add(number, target, kind);
    }
  });
  for (const vertex of vertices) numbers[vertex] = -1;
  return edges.graph();
}
