/**
 * Explains a linearizability violation: the longest linearizable prefix, the operation that cannot be
 * linearized, and a small counterexample.
 */

import { firstWhere } from "../sim/structures/binary-search.ts";
import { canonical } from "./canonical.ts";
import { type CheckOptions, checkInitial, checkObject, objectsOf } from "./check.ts";
import type { History, Operation } from "./history.ts";
import { type Model, numbered } from "./model.ts";
import { shrink } from "./shrink.ts";
import { IMPOSSIBLE } from "./specification.ts";
import { type Timeline, timelineOf } from "./timeline.ts";

/** The explanation of why one object's operations are not linearizable. */
export interface Explanation {
  /** The operation whose return ends the shortest non-linearizable prefix of the history. */
  readonly operation: Operation;
  /** The number of operations that returned before `operation`. */
  readonly returnedBefore: number;
  /** A linearization of the history up to just before `operation` returned. */
  readonly linearization: readonly Operation[];
  /**
   * A small non-linearizable subset of that prefix. It is minimal: removing any other operation, together
   * with the operations that read its value, makes it linearizable.
   */
  readonly part: readonly Operation[];
  /** Shrinking reached its search limit, so `part` may not be minimal. */
  readonly isPartLarge?: boolean;
  /**
   * The states that `operation` could have observed in `part`, or in the whole prefix if `part` contains
   * nothing else. Undefined if there are too many to enumerate.
   */
  readonly states: readonly PossibleState[] | undefined;
}

/** A state that the violating operation could have observed, and the output expected in that state. */
export interface PossibleState {
  /** The state in human-readable form. */
  readonly state: string;
  /** The expected output in human-readable form. Undefined if the model has no `expected` function. */
  readonly expected: string | undefined;
  /** The operation is legal in this state, but the remaining operations then cannot be linearized. */
  readonly possible: boolean;
}

/** An `Explanation` together with the key of the object that is not linearizable. */
export interface Violation extends Explanation {
  /** Undefined if the history has no keys. */
  readonly key: string | undefined;
}

/**
 * Explains the violation in the first non-linearizable object of a history. Returns undefined if no violation
 * is found within `visitedMax`. Takes as long as a few dozen checks of that object.
 */
export function explainHistory<State>(
  history: History,
  model: Model<State>,
  options: CheckOptions = {},
): Violation | undefined {
  checkInitial(model, options);
  for (const [key, operations] of objectsOf(history.operations, model)) {
    const { verdict } = checkObject(timelineOf(operations), model, options);
    if (verdict === "violated") return { key, ...explain(operations, model, options) };
  }
  return undefined;
}

/**
 * Explains the violation in one object. `operations` must be non-linearizable and exclude failed operations.
 */
export function explain<State>(
  operations: readonly Operation[],
  model: Model<State>,
  options: CheckOptions = {},
): Explanation {
  const timeline = timelineOf(operations);
  const isViolated = (some: readonly Operation[]): boolean =>
    checkObject(timelineOf(some), model, options).verdict === "violated";
  // Linearizability is prefix-closed, so a binary search finds the first return that violates it.
  const returns = timeline.byReturn.length;
  const fits = returns - firstWhere(1, returns, (dropped) => !isViolated(until(timeline, returns - dropped)));
  const breaks = fits + 1;
  const before = timelineOf(until(timeline, fits));
  const beginning = until(timeline, breaks);
  const operation = timeline.operations[timeline.byReturn[breaks - 1]!]!;
  let left = SHRINKING_VISITED_MAX;
  const isStillViolated = (some: readonly Operation[]): boolean => {
    if (left <= 0) return false;
    const visitedMax = Math.min(left, options.visitedMax ?? left);
    const { verdict, visited } = checkObject(timelineOf(some), model, { ...options, visitedMax });
    left -= visited;
    return verdict === "violated";
  };
  const part = shrink(beginning, operation, model, options.initial, isStillViolated);
  return {
    ...(left <= 0 && { isPartLarge: true }),
    operation,
    returnedBefore: fits,
    linearization: [...checkObject(before, model, options).order].map((number) => before.operations[number]!),
    part: part.map(({ index }) => operations.find((each) => each.index === index)!),
    // In isolation the operation would see only the initial state, so use the whole prefix instead.
    states: possibleStates(part.length === 1 ? beginning : part, operation, model, options),
  };
}

/** The search budget for shrinking, in visited configurations. It amounts to a few seconds. */
const SHRINKING_VISITED_MAX = 2_000_000;

/**
 * Returns the prefix of the history that ends with its first `returns` returns. Operations still pending then
 * need not take effect.
 */
function until(timeline: Timeline, returns: number): Operation[] {
  if (returns === 0) return [];
  const { byReturn, returnedAt, invokedAt, operations } = timeline;
  const end = returnedAt[byReturn[returns - 1]!]!;
  return operations.flatMap((operation, number) => {
    if (invokedAt[number]! > end) return [];
    return [returnedAt[number]! <= end ? operation : { ...operation, returned: Number.POSITIVE_INFINITY }];
  });
}

const OPERATIONS_MAX = 30;
const CONFIGURATIONS_MAX = 20_000;

/**
 * Returns every state that the operation could observe in some linearization of the other operations.
 * Enumerates their configurations and keeps those from which the linearization can be completed.
 */
function possibleStates<State>(
  part: readonly Operation[],
  operation: Operation,
  model: Model<State>,
  options: CheckOptions,
): PossibleState[] | undefined {
  if (part.length > OPERATIONS_MAX) return undefined;
  const timeline = timelineOf(part);
  // The initial state must not be inferred from the violating operation.
  const known = timeline.operations.filter((each) => each !== operation);
  const { specification, states } = numbered(model, timeline, options.initial, known);
  const { count, byReturn, invokedAt, returnedAt } = timeline;
  const itself = timeline.operations.indexOf(operation);
  const others = [...Array(count).keys()].filter((number) => number !== itself);
  const mustTake = [...byReturn]
    .filter((number) => number !== itself)
    .reduce((set, number) => set | (1 << number), 0);
  const precedes = (a: number, b: number): boolean => returnedAt[a]! < invokedAt[b]!;
  const before = (number: number): number =>
    others.filter((other) => precedes(other, number)).reduce((set, other) => set | (1 << other), 0);
  const predecessors = [...Array(count).keys()].map(before);
  interface Configuration {
    readonly done: number;
    readonly state: number;
    readonly from: Configuration[];
  }
  const first: Configuration = { done: 0, state: specification.initial, from: [] };
  const all = new Map<string, Configuration>([[`0 ${first.state}`, first]]);
  for (const configuration of all.values()) {
    for (const number of others) {
      const { done, state } = configuration;
      if ((done & (1 << number)) !== 0 || (predecessors[number]! & ~done) !== 0) continue;
      const after = specification.step(state, number);
      if (after === IMPOSSIBLE) continue;
      const key = `${done | (1 << number)} ${after}`;
      const known = all.get(key);
      if (known !== undefined) known.from.push(configuration);
      else all.set(key, { done: done | (1 << number), state: after, from: [configuration] });
      if (all.size > CONFIGURATIONS_MAX) return undefined;
    }
  }
  // Walk backwards from the configurations in which all other completed operations are linearized.
  const completing = new Set([...all.values()].filter(({ done }) => (mustTake & ~done) === 0));
  for (const configuration of completing) for (const from of configuration.from) completing.add(from);
  const found = new Map<number, PossibleState>();
  for (const { done, state } of completing) {
    if ((predecessors[itself]! & ~done) !== 0 || found.has(state)) continue;
    // Skip configurations that include an operation invoked after this one returned.
    if (others.some((other) => precedes(itself, other) && (done & (1 << other)) !== 0)) continue;
    const value = states[state]!;
    found.set(state, {
      state: model.describe?.(value) ?? canonical(value),
      expected: model.expected?.(value, operation),
      possible: specification.step(state, itself) !== IMPOSSIBLE,
    });
  }
  return [...found.values()];
}
