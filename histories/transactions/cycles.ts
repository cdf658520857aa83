/**
 * Finds cycles in the dependency graph and classifies them as Adya and Elle do. The fewer anti-dependency
 * (rw) edges a cycle has, the weaker the isolation level that forbids it.
 *
 * Every cycle lies within a strongly connected component, and most histories have no non-trivial component.
 * In each component, the search looks for one cycle of each class, skipping classes implied by a cycle
 * already found. Detection takes linear time, but in a large component the reported cycle may not be the
 * shortest.
 */

import type { CycleName } from "./anomalies.ts";
import { componentsOf, membersOf } from "./components.ts";
import { cycleOfWalk, doubledGraph } from "./g-nonadjacent.ts";
import { findGSingle } from "./g-single.ts";
import { type Graph, PROCESS, REALTIME, RW, subgraphOf, vertexCount, WR, WW } from "./graph.ts";
import { PathFinder } from "./paths.ts";

/** A dependency cycle: each transaction precedes the next, and the last precedes the first. */
export interface Cycle {
  readonly base: CycleName;
  readonly time: "" | "-process" | "-realtime";
  readonly transactions: readonly number[];
  /** The kind of the edge from each transaction to the next. */
  readonly kinds: readonly number[];
}

/**
 * Edge kinds in order of preference, for transactions joined by several edges. A real-time edge is more
 * informative than an rw edge.
 */
const KINDS = [WW, WR, PROCESS, REALTIME, RW];
const ALL = WW | WR | RW | PROCESS | REALTIME;
const TIMES = [0, PROCESS, PROCESS | REALTIME];

/** The maximum number of edges to visit while looking for a shorter cycle than the first one found. */
const EDGES_VISITED_MAX = 2_000_000;

export function findCycles(graph: Graph, found: (cycle: Cycle) => void): void {
  const components = componentsOf(graph, ALL);
  if (components.count === vertexCount(graph)) return;
  const { starts, members } = membersOf(components);
  const numbers = new Int32Array(vertexCount(graph)).fill(-1);
  for (let component = 0; component < components.count; component++) {
    const vertices = members.subarray(starts[component], starts[component + 1]);
    if (vertices.length === 1) continue;
    for (const { transactions, ...cycle } of cyclesIn(subgraphOf(graph, vertices, numbers))) {
      found({ ...cycle, transactions: transactions.map((transaction) => vertices[transaction]!) });
    }
  }
}

/**
 * Two families of cycles, without and with rw edges. Within a family, each anomaly implies the later ones.
 */
const FLOWS = ["G0", "G1c"] as const;
const SKEWS = ["G-single-item", "G-nonadjacent-item", "G2-item"] as const;

function cyclesIn(part: Graph): Cycle[] {
  const found: Cycle[] = [];
  let flows: readonly CycleName[] = FLOWS;
  let skews: readonly CycleName[] = SKEWS;
  for (const time of TIMES) {
    const { count } = componentsOf(part, WW | WR | RW | time);
    if (count === vertexCount(part)) continue;
    flows = addFirst(part, time, flows, found);
    skews = addFirst(part, time, skews, found);
  }
  return found;
}

/**
 * Adds a cycle of the first class in `names` that occurs. Returns the more severe classes, which may still
 * occur once more edge kinds are included.
 */
function addFirst(
  part: Graph,
  time: number,
  names: readonly CycleName[],
  found: Cycle[],
): readonly CycleName[] {
  for (const name of names) {
    const way = CYCLE_FINDERS[name](part, time);
    // A G0 cycle must not be renamed after a parallel wr edge: read uncommitted forbids only G0.
    const cycle = way && cycleOf(part, (name === "G0" ? WW : WW | WR | RW) | time, way);
    if (cycle === undefined || !names.includes(cycle.base)) continue;
    found.push(cycle);
    return names.slice(0, names.indexOf(cycle.base));
  }
  return names;
}

type Path = readonly number[] | undefined;

const CYCLE_FINDERS: Readonly<Record<CycleName, (part: Graph, time: number) => Path>> = {
  G0: (part, time) => shortestThrough(part, WW | time, WW),
  G1c: (part, time) => shortestThrough(part, WW | WR | time, WR),
  "G-single-item": (part, time) => findGSingle(part, WW | WR | time),
  "G-nonadjacent-item"(part, time) {
    const way = shortestThrough(doubledGraph(part, WW | WR | time), ALL, RW);
    return way && cycleOfWalk(way);
  },
  "G2-item": (part, time) => shortestThrough(part, WW | WR | RW | time, RW),
};

/** Returns a short cycle that uses only edges in `kinds` and has at least one edge of kind `wanted`. */
function shortestThrough(graph: Graph, kinds: number, wanted: number): Path {
  const { numbers, count } = componentsOf(graph, kinds);
  if (count === vertexCount(graph)) return undefined;
  const paths = new PathFinder(graph, kinds);
  let best: Path;
  for (let from = 0; from < graph.transactions; from++) {
    for (let edge = graph.starts[from]!; edge < graph.starts[from + 1]!; edge++) {
      const to = graph.targets[edge]!;
      if (graph.kinds[edge] !== wanted || numbers[from] !== numbers[to]) continue;
      best = paths.shortest(to, from, best?.length) ?? best;
      if (best !== undefined && (best.length === 2 || paths.edgesVisited > EDGES_VISITED_MAX)) return best;
    }
  }
  return best;
}

/**
 * Classifies a cycle by the preferred edge of the permitted kinds at each step, and rotates it to start at
 * its earliest transaction.
 */
function cycleOf(part: Graph, permitted: number, way: readonly number[]): Cycle {
  const first = way.indexOf(way.reduce((least, each) => Math.min(least, each)));
  const transactions = [...way.slice(first), ...way.slice(0, first)];
  const allowed = KINDS.filter((kind) => (kind & permitted) !== 0);
  const steps = allowed.map((kind) => new PathFinder(part, kind));
  const kinds = transactions.map((from, place) => {
    const to = transactions[(place + 1) % transactions.length]!;
    return allowed.find((_, i) => steps[i]!.shortest(from, to, 3) !== undefined)!;
  });
  return { base: baseOf(kinds), time: timeOf(kinds), transactions, kinds };
}

function baseOf(kinds: readonly number[]): CycleName {
  const skews = kinds.filter((kind) => kind === RW).length;
  if (skews === 0) return kinds.includes(WR) ? "G1c" : "G0";
  if (skews === 1) return "G-single-item";
  const isPair = (kind: number, place: number) => kind === RW && kinds.at(place - 1) === RW;
  return kinds.some(isPair) ? "G2-item" : "G-nonadjacent-item";
}

const timeOf = (kinds: readonly number[]): Cycle["time"] =>
  kinds.includes(REALTIME) ? "-realtime" : kinds.includes(PROCESS) ? "-process" : "";
