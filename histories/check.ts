/**
 * Linearizability checking. A history is linearizable if each operation can be assigned an instant between
 * its invocation and its return such that the model allows the resulting sequential order.
 *
 * Linearizability is local: a history is linearizable exactly if the subhistory of each object is (Herlihy
 * and Wing 1990). Each key is therefore checked separately.
 */

import type { History, Operation } from "./history.ts";
import { type Model, specificationOf } from "./model.ts";
import { HistoryError } from "./problems.ts";
import { Search, type SearchResult, search } from "./search.ts";
import { type Timeline, timelineOf } from "./timeline.ts";

/** The initial state and the search limit of a linearizability check. */
export interface CheckOptions {
  /** The initial state of every object. Each model has a default. */
  readonly initial?: unknown;
  /**
   * The maximum number of configurations to visit per object before the verdict is `unknown`. Default: no
   * limit.
   */
  readonly visitedMax?: number;
}

/**
 * The verdict of a linearizability check. `unknown` means that the search stopped early, either at
 * `CheckOptions.visitedMax` or because another object was found not to be linearizable.
 */
export type Verdict = "linearizable" | "violated" | "unknown";

/** The result for one object (one key) of a history. */
export interface ObjectResult {
  /** Undefined if the history has no keys. */
  readonly key: string | undefined;
  readonly verdict: Verdict;
  readonly operations: number;
  /** Configurations that the search visited. */
  readonly visited: number;
}

/** The result of a linearizability check, overall and per object. */
export interface CheckResult {
  /** `violated` if any object is violated, otherwise `unknown` if any object is unknown. */
  readonly verdict: Verdict;
  readonly operations: number;
  readonly visited: number;
  /** In order of first appearance in the history. */
  readonly objects: readonly ObjectResult[];
}

/**
 * Checks whether a history is linearizable with respect to a model, one object at a time. Throws a
 * `HistoryError` if the model rejects `options.initial`. The search can take exponential time if many
 * operations overlap, so set `visitedMax` for unfamiliar histories.
 *
 *     const { verdict } = check(parseHistory(text, MODELS.kv), MODELS.kv, { visitedMax: 1_000_000 });
 */
export function check<State>(history: History, model: Model<State>, options: CheckOptions = {}): CheckResult {
  checkInitial(model, options);
  const results = new Map<string | undefined, ObjectResult>();
  const { visitedMax = Number.POSITIVE_INFINITY } = options;
  let undecided = Array.from(objectsOf(history.operations, model), ([key, operations]) => ({
    key,
    operations: operations.length,
    decision: new Decision(operations, model, options.initial),
  }));
  let limit = Math.min(FIRST_LIMIT, visitedMax);
  for (;;) {
    undecided = undecided.filter(({ key, operations, decision }) => {
      const { verdict, visited } = decision.run(limit);
      results.set(key, { key, verdict, operations, visited });
      return verdict === "unknown";
    });
    // One non-linearizable object decides the whole history.
    const isSettled = [...results.values()].some(({ verdict }) => verdict === "violated");
    if (undecided.length === 0 || isSettled || limit === visitedMax) break;
    limit = undecided.length === 1 ? visitedMax : Math.min(limit * LIMIT_GROWTH, visitedMax);
  }
  const objects = [...results.values()];
  const has = (verdict: Verdict): boolean => objects.some((object) => object.verdict === verdict);
  return {
    verdict: has("violated") ? "violated" : has("unknown") ? "unknown" : "linearizable",
    operations: history.operations.length,
    visited: objects.reduce((sum, { visited }) => sum + visited, 0),
    objects,
  };
}
/**
 * Objects are searched in rounds with a growing limit. A hard object need not be decided if an easy one shows
 * a violation.
 */
const FIRST_LIMIT = 4_096;
const LIMIT_GROWTH = 8;

/** Checks one object in several rounds, each with a higher limit on visited configurations. */
class Decision<State> {
  private readonly operations: readonly Operation[];
  private readonly model: Model<State>;
  private readonly initial: unknown;
  private search: Search | undefined;

  constructor(operations: readonly Operation[], model: Model<State>, initial: unknown) {
    this.operations = operations;
    this.model = model;
    this.initial = initial;
  }

  run(limit: number): SearchResult {
    const { operations, model, initial } = this;
    let { search } = this;
    if (search === undefined) {
      const timeline = timelineOf(operations);
      const decided = model.decide?.(timeline, initial);
      if (decided !== undefined) return decided;
      search = new Search(timeline, specificationOf(model, timeline, initial));
    }
    const result = search.run(limit);
    // The suspended searches of all objects must fit in memory together, so large ones are discarded.
    // Restarting them costs about 14% more time.
    const isKept = result.verdict === "unknown" && limit <= operations.length;
    this.search = isKept ? search : undefined;
    return result;
  }
}

/** Throws a `HistoryError` if the model rejects the initial state. */
export function checkInitial<State>(model: Model<State>, { initial }: CheckOptions): void {
  const problem = initial === undefined ? undefined : model.initialProblem?.(initial);
  if (problem !== undefined) throw new HistoryError([{ field: "initial", message: problem }]);
}

/** Checks one object for linearizability. */
export function checkObject<State>(
  timeline: Timeline,
  model: Model<State>,
  options: CheckOptions,
): SearchResult {
  const decided = model.decide?.(timeline, options.initial);
  if (decided !== undefined) return decided;
  const specification = specificationOf(model, timeline, options.initial);
  return search(timeline, specification, options.visitedMax ?? Number.POSITIVE_INFINITY);
}

/**
 * Groups the operations by key or, without keys, by the model's `partition`. Failed operations are dropped,
 * because they had no effect.
 */
export function objectsOf<State>(
  operations: readonly Operation[],
  { partition }: Model<State>,
): Map<string | undefined, Operation[]> {
  const isKeyed = operations.some(({ key }) => key !== undefined);
  const parts = isKeyed ? undefined : partition?.(operations);
  const objects = new Map<string | undefined, Operation[]>();
  operations.forEach((operation, place) => {
    const key = parts === undefined ? operation.key : parts[place];
    let of = objects.get(key);
    if (of === undefined) objects.set(key, (of = []));
    if (operation.outcome !== "failed") of.push(operation);
  });
  return objects;
}
