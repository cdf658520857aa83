/**
 * An unordered queue (a multiset). `enqueue` adds a value. `dequeue` removes any value, or returns `null` if
 * the queue is empty. `drain` returns a list of the values that it removed.
 *
 * No search is needed unless a dequeue found the queue empty. Values are independent, so each enqueue can be
 * linearized at its invocation and each dequeue at its return. If a value is dequeued before it is enqueued
 * in that order, no other order is valid either.
 *
 * A dequeue with an unknown outcome removed an unknown value, arbitrarily late. The choice of that value is
 * deferred until another dequeue finds the queue empty.
 */

import { canonical } from "../canonical.ts";
import { hasReturned, type Operation } from "../history.ts";
import type { Model, Trace } from "../model.ts";
import type { SearchResult } from "../search.ts";
import type { Timeline } from "../timeline.ts";
import { queue } from "./queue.ts";

interface Bag {
  /** The multiplicity of each value, keyed by its canonical JSON. */
  readonly counts: ReadonlyMap<string, number>;
  readonly size: number;
  /** How many of these values were removed by dequeues with an unknown outcome. */
  readonly missing: number;
}
const EMPTY: Bag = { counts: new Map(), size: 0, missing: 0 };

/** Returns the values that an operation is known to have removed, as canonical JSON. */
function takenBy({ name, output, outcome }: Operation): readonly string[] {
  if (name === "enqueue" || outcome !== "ok") return [];
  if (name === "drain") return (output as readonly unknown[]).map(canonical);
  return output === null ? [] : [canonical(output)];
}

const foundNothing = ({ name, output, outcome }: Operation): boolean =>
  name === "dequeue" && outcome === "ok" && output === null;

export const unorderedQueue: Model<Bag> = {
  name: "unordered-queue",
  operations: ["enqueue", "dequeue", "drain"],
  // Never chosen automatically: most queues are FIFO, and total-queue checks histories with drains.
  recognises: () => false,
  problem(operation) {
    const { name, output, outcome } = operation;
    if (name !== "drain") return queue.problem!(operation);
    if (outcome !== "ok" || Array.isArray(output)) return undefined;
    return {
      field: "output",
      message: `is ${canonical(output)}; a drain returns the list of values that it removed`,
    };
  },
  initialProblem: (given) => queue.initialProblem!(given),
  initial: (_operations, given) => joined(EMPTY, ((given ?? []) as readonly unknown[]).map(canonical)),
  step(state, operation) {
    const { name, input, outcome } = operation;
    if (name === "enqueue") return joined(state, [canonical(input)]);
    if (foundNothing(operation)) return state.size === state.missing ? EMPTY : undefined;
    if (outcome !== "unknown") return without(state, takenBy(operation));
    return state.missing < state.size ? { ...state, missing: state.missing + 1 } : state;
  },
  // Even an empty dequeue changes the state, because it determines which values the unknown dequeues removed.
  isReadOnly: () => false,
  identify: ({ counts, missing }) =>
    [missing, ...[...counts].map(([value, count]) => `${count} ${value}`).sort()].join("\n"),
  describe({ counts, missing }) {
    const values = [...counts].flatMap(([value, count]) => Array<string>(count).fill(value));
    return `[${values.join(", ")}]${missing === 0 ? "" : ` without ${missing} of them`}`;
  },
  expected({ counts, size }, { name }) {
    if (name === "enqueue") return "nothing";
    return size === 0 ? "null" : `one of ${[...counts.keys()].join(", ")}`;
  },
  traces: (operations) =>
    operations.map((operation): Trace => {
      if (operation.name === "enqueue") return { writes: [canonical(operation.input)], reads: [] };
      // Removing a dequeue leaves its value in the queue, which would invalidate dequeues that found the
      // queue empty.
      const emptied = operations.some(foundNothing) ? ["nothing"] : [];
      return { writes: emptied, reads: foundNothing(operation) ? emptied : takenBy(operation) };
    }),
  decide: (timeline, given) =>
    given !== undefined || timeline.operations.some(foundNothing) ? undefined : decide(timeline),
};

function joined(state: Bag, values: readonly string[]): Bag {
  const counts = new Map(state.counts);
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return { ...state, counts, size: state.size + values.length };
}

function without(state: Bag, values: readonly string[]): Bag | undefined {
  if (state.size - values.length < state.missing) return undefined;
  const counts = new Map(state.counts);
  for (const value of values) {
    const count = counts.get(value) ?? 0;
    if (count === 0) return undefined;
    if (count === 1) counts.delete(value);
    else counts.set(value, count - 1);
  }
  return { ...state, counts, size: state.size - values.length };
}

function decide({ operations, count, invokedAt, returnedAt }: Timeline): SearchResult {
  const isPut = ({ name }: Operation): boolean => name === "enqueue";
  const byPlace = new Int32Array(2 * count).fill(-1);
  operations.forEach((operation, number) => {
    if (isPut(operation)) byPlace[invokedAt[number]!] = number;
    else if (hasReturned(operation)) byPlace[returnedAt[number]!] = number;
  });
  const order = byPlace.filter((number) => number >= 0);
  const there = new Map<string, number>();
  for (const number of order) {
    const operation = operations[number]!;
    if (isPut(operation)) {
      const value = canonical(operation.input);
      there.set(value, (there.get(value) ?? 0) + 1);
      continue;
    }
    for (const value of takenBy(operation)) {
      const left = (there.get(value) ?? 0) - 1;
      if (left < 0) return { verdict: "violated", visited: 0, order: new Int32Array(0) };
      there.set(value, left);
    }
  }
  return { verdict: "linearizable", visited: order.length, order };
}
