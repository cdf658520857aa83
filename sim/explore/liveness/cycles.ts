/**
 * Finds a fair cycle throughout which a liveness condition is false.
 *
 * The first traversal keeps no transitions. Most protocols have no step that can repeat forever, which the
 * memo of steps reveals. Otherwise a second traversal keeps the transitions that consist of such steps.
 */

import { BreadthFirst, type Poll } from "../breadth-first.ts";
import { type Edge, scheduleTo } from "../path.ts";
import type { Counterexample } from "../result.ts";
import type { Space } from "../space/space.ts";
import type { StepResult } from "../steps/execute.ts";
import { NONE } from "../steps/parts.ts";
import { componentsOf } from "./components.ts";
import { CycleGraph, type CycleNode } from "./cycle-graph.ts";

type Graph = ReadonlyMap<number, CycleNode>;

/** A Map holds about 16 million entries. */
const NODES_MAX = 16_000_000;
/** An estimate of the memory that a node needs while components are found. */
const NODE_BYTES = 800;

/** Call it after the space has been exhausted. Returns a string if `poll` stopped the search. */
export function findFairCycle(
  space: Space,
  poll: (bytes: number) => ReturnType<Poll>,
): Counterexample | string | undefined {
  const repeatable = repeatableSteps(space);
  if (repeatable.size === 0) return undefined;
  const packed = new CycleGraph();
  // Fairness concerns single processes, so this traversal does without symmetry.
  const traversal = new BreadthFirst(space, space, () => poll(0));
  while (traversal.advance() && traversal.depth < space.bounds.depth) {
    const node = expand(space, traversal, repeatable);
    if (node !== undefined) packed.add(traversal.index, node);
  }
  if (traversal.stoppedBy !== undefined) return traversal.stoppedBy;
  const nodes = packed.prune(traversal.progress().states);
  const stoppedBy = nodes > NODES_MAX ? "memory" : poll(nodes * NODE_BYTES);
  if (stoppedBy !== undefined) return stoppedBy;

  const graph = packed.nodes();
  const names = new Set(
    [...graph.values()].flatMap(({ unsettled }) => unsettled.map((each) => each.invariant)),
  );
  const [found] = [...names].flatMap((name) => fairComponents(graph, name)).sort((a, b) => a.first - b.first);
  if (found === undefined) return undefined;
  const { first, members, name } = found;
  const violations = graph.get(first)!.unsettled.filter(({ invariant }) => invariant === name);
  const cycle = fairCycleIn(graph, new Set(members), first);
  return { violations, schedule: scheduleTo(space, traversal, first, "cycle", cycle), isShortest: true };
}

/**
 * Returns the steps that a cycle could contain. Such a step lies on a cycle of its own host's states, and if
 * it consumes a message, another such step sends it.
 */
export function repeatableSteps({ moves, parts, bounds }: Space): Set<StepResult> {
  const isFree = ({ before, after, input }: StepResult): boolean =>
    after === before ||
    bounds.timeouts === Number.POSITIVE_INFINITY ||
    !moves.ownInputs(before).some((own) => own.input === input && own.timerClass === "timeout");
  let steps: StepResult[] = [];
  for (const { results } of moves.all)
    for (const step of results)
      if (step.events === NONE && step.crashed.length === 0 && isFree(step)) steps.push(step);
  for (let before = Number.POSITIVE_INFINITY; steps.length < before;) {
    before = steps.length;
    const sent = new Set(steps.flatMap((step) => step.sent.map((id) => parts.flights.entries[id]!.head)));
    steps = steps.filter(({ input }) => parts.inputs.entries[input]!.kind !== "message" || sent.has(input));
    const byHost = Map.groupBy(steps, (step) => step.before);
    const components = componentsOf(
      byHost.keys(),
      (host) => byHost.get(host)?.map(({ after }) => after) ?? [],
    );
    steps = steps.filter((step) => components.get(step.before) === components.get(step.after));
  }
  return new Set(steps);
}

function expand(
  space: Space,
  traversal: BreadthFirst,
  repeatable: ReadonlySet<StepResult>,
): CycleNode | undefined {
  const { transitions, bounds } = space;
  const enabled: number[] = [];
  const edges: Required<Edge>[] = [];
  transitions.onEnabled = (input) => void enabled.push(input);
  transitions.expand(space.current, (kind, input, result) => {
    const target = traversal.follow();
    // Faults have stopped, so a cycle has none.
    const isFree =
      kind === "step" ||
      kind === "repeat" ||
      (kind === "timeout" && bounds.timeouts === Number.POSITIVE_INFINITY);
    if (isFree && repeatable.has(result!)) edges.push({ target, input });
  });
  transitions.onEnabled = undefined;
  if (edges.length === 0) return undefined;
  const unsettled = space.unsettled();
  return unsettled.length === 0 ? undefined : { unsettled, enabled, edges };
}

/**
 * Returns the components of the states that violate one condition, in which every input that is enabled
 * throughout is also taken. Exactly those contain a fair cycle.
 */
function fairComponents(graph: Graph, name: string): { first: number; members: number[]; name: string }[] {
  const violates = (index: number): boolean =>
    graph.get(index)?.unsettled.some(({ invariant }) => invariant === name) === true;
  const nodes = [...graph.keys()].filter(violates);
  const components = componentsOf(nodes, (index) =>
    graph
      .get(index)!
      .edges.map(({ target }) => target)
      .filter(violates),
  );
  return [...Map.groupBy(nodes, (index) => components.get(index)!)].flatMap(([component, members]) => {
    const inner = members.flatMap((index) =>
      graph.get(index)!.edges.filter(({ target }) => components.get(target) === component),
    );
    const first = members[0]!;
    const isServed = (input: number): boolean =>
      inner.some((edge) => edge.input === input) ||
      members.some((index) => !graph.get(index)!.enabled.includes(input));
    return inner.length > 0 && graph.get(first)!.enabled.every(isServed) ? [{ first, members, name }] : [];
  });
}

/** Returns a cycle through `first` that takes or disables each input that is enabled there. */
function fairCycleIn(graph: Graph, members: ReadonlySet<number>, first: number): Edge[] {
  const cycle: Required<Edge>[] = [];
  const walkTo = (isGoal: (edge: Required<Edge>) => boolean): void => {
    const paths = new Map<number, Required<Edge>[]>([[cycle.at(-1)?.target ?? first, []]]);
    for (const [index, path] of paths) {
      for (const edge of graph.get(index)!.edges) {
        if (!members.has(edge.target)) continue;
        if (isGoal(edge)) return void cycle.push(...path, edge);
        if (!paths.has(edge.target)) paths.set(edge.target, [...path, edge]);
      }
    }
  };
  for (const input of graph.get(first)!.enabled) {
    const serves = (edge: Required<Edge>): boolean =>
      edge.input === input || !graph.get(edge.target)!.enabled.includes(input);
    if (!cycle.some(serves)) walkTo(serves);
  }
  if (cycle.at(-1)?.target !== first) walkTo(({ target }) => target === first);
  return cycle;
}
