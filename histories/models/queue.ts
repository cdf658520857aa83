/**
 * A first-in, first-out queue: `enqueue` of a value, `dequeue` returns the oldest or `null` when there is
 * none.
 */

import { canonical } from "../canonical.ts";
import { hasReturned, type Operation } from "../history.ts";
import { type Model, numbered, type Trace } from "../model.ts";
import type { Specification } from "../specification.ts";
import type { Timeline } from "../timeline.ts";
import { decideQueue } from "./queue-order.ts";

/** The queued values as canonical JSON, oldest first, each followed by a line break. */
type QueueState = string;

/** The value that a dequeue would return, as canonical text. */
const oldest = (state: QueueState): string => (state === "" ? "null" : state.slice(0, state.indexOf("\n")));

export const queue: Model<QueueState> = {
  name: "queue",
  operations: ["enqueue", "dequeue"],
  problem({ name, input, output, outcome }) {
    if (name === "enqueue") {
      if (input !== undefined && input !== null) return undefined;
      return {
        field: "input",
        message: "is missing; an enqueue needs a value other than null",
      };
    }
    if (outcome !== "ok" || output !== undefined) return undefined;
    return {
      field: "output",
      message:
        "is missing; a successful dequeue needs the value that it returned, or null if the queue was empty",
    };
  },
  initialProblem: (given) =>
    Array.isArray(given) && given.every((value) => value !== null)
      ? undefined
      : "expected a list of non-null values, oldest first",
  initial: (_operations, given) =>
    ((given ?? []) as readonly unknown[])
      .map(
        (value) => `${canonical(value)}
`,
      )
      .join(""),
  step(state, { name, input, output, outcome }) {
    if (name === "enqueue") return `${state}${canonical(input)}\n`;
    if (outcome !== "unknown" && canonical(output) !== oldest(state)) return undefined;
    return state.slice(state.indexOf("\n") + 1);
  },
  isReadOnly: ({ name, output, outcome }) => name === "dequeue" && outcome === "ok" && output === null,
  identify: (state) => state,
  describe: (state) => `[${state.slice(0, -1).replaceAll("\n", ", ")}]`,
  expected: (state, { name }) => (name === "enqueue" ? "nothing" : oldest(state)),
  traces,
  decide: (timeline, given) => (given === undefined ? decideQueue(timeline) : undefined),
  specify,
};

/**
 * Marks the only dequeue of a value as eager, so that it is linearized as soon as the value is at the head.
 * Only a dequeue with an unknown outcome could take the value instead, and the two can be swapped.
 */
function specify(timeline: Timeline, given: unknown): Specification {
  const dequeues = new Map<string, number>();
  const taken = (operation: Operation): string | undefined =>
    operation.name === "dequeue" && hasReturned(operation) && operation.output !== null
      ? canonical(operation.output)
      : undefined;
  for (const operation of timeline.operations) {
    const value = taken(operation);
    if (value !== undefined) dequeues.set(value, (dequeues.get(value) ?? 0) + 1);
  }
  const isOnly = (value: string | undefined): boolean => value !== undefined && dequeues.get(value) === 1;
  const eager = Uint8Array.from(timeline.operations, (operation) => (isOnly(taken(operation)) ? 1 : 0));
  return { ...numbered(queue, timeline, given).specification, eager };
}

/** Shrinking removes the enqueue and the dequeue of a value together. */
function traces(operations: readonly Operation[]): Trace[] {
  return operations.map(({ name, input, output, outcome }) => {
    if (name === "enqueue") return { writes: [canonical(input)], reads: [canonical(input)] };
    if (outcome === "unknown") return { writes: ["any"], reads: [] };
    if (output === null) return { writes: [], reads: ["any"] };
    return { writes: [canonical(output)], reads: [canonical(output), "any"] };
  });
}
