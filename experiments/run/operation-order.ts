/**
 * Ranks operations: their order in tables and charts, and the choice of the main one. Neither depends on which
 * operation a run saw first.
 */

import {
  ALL_REQUESTS,
  COLLECT_OPERATION,
  isHandler,
  LOG_OPERATIONS,
} from "../../models/system/run/operation-names.ts";

/** The standard operations: an application's requests, then queue operations, then log operations. */
const FIRST = [ALL_REQUESTS, "push", "pop", "delivery", ...LOG_OPERATIONS];

/** Sorts the standard operations first, then the others alphabetically, such as `request compose_post`. */
export function inOrder(operations: readonly string[]): string[] {
  const rank = (operation: string): number => {
    const place = FIRST.indexOf(operation);
    return place < 0 ? FIRST.length : place;
  };
  return [...operations].sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : a > b ? 1 : 0));
}

/** Sorts records by their operation, in the same order. */
export function inOrderOf<Of extends { readonly operation: string }>(all: readonly Of[]): Of[] {
  const names = inOrder(all.map(({ operation }) => operation));
  return [...all].sort((a, b) => names.indexOf(a.operation) - names.indexOf(b.operation));
}

/** The facts about a run from which its main operation is chosen. */
export interface CountedRun {
  readonly operations: readonly { readonly operation: string; readonly count: number }[];
  /** The choice that was made with knowledge of the scenario. Absent in results of earlier versions. */
  readonly main?: string;
}

/** Whether an operation is a whole client request, including its wait for a worker. */
export const isWholeRequest = (operation: string): boolean =>
  operation === ALL_REQUESTS || operation.startsWith("call ");

/** Whether an operation is a subset of the requests, or an event that accompanies the workload. */
const isSecondary = (operation: string): boolean =>
  ["conflict", "comeBack", "restart", COLLECT_OPERATION].includes(operation) ||
  operation.startsWith(`${ALL_REQUESTS} `) ||
  isHandler(operation);

/** Whether an operation measures a step in serving a request. */
export const isStep = (operation: string): boolean => !isWholeRequest(operation) && !isSecondary(operation);

/** Whether a scenario's system or its function code, rather than a built-in library, named the operation. */
export const isCustom = (operation: string): boolean =>
  isStep(operation) && !FIRST.includes(operation) && operation !== "done";

/** Returns the operations that an application's function code measured. A run without `request` has none. */
export const measuredByCode = <Of extends { readonly operation: string }>(all: readonly Of[]): Of[] =>
  all.some(({ operation }) => operation === ALL_REQUESTS)
    ? all.filter(({ operation }) => isCustom(operation))
    : [];

/** Reorders the custom operations that are in `declared` to follow that list. All others keep their places. */
export function inDeclaredOrder<Of extends { readonly operation: string }>(
  all: readonly Of[],
  declared: readonly string[],
): Of[] {
  const isDeclared = ({ operation }: Of): boolean => isCustom(operation) && declared.includes(operation);
  const sorted = all
    .filter(isDeclared)
    .sort((a, b) => declared.indexOf(a.operation) - declared.indexOf(b.operation));
  return all.map((each) => (isDeclared(each) ? sorted.shift()! : each));
}

/** It is just below 50%, so that noise does not decide between two operations of which one has half the rate. */
const FREQUENT_FRACTION = 0.45;

/** Whether `count` completions are enough to represent a workload that had `reference` completions. */
export const isFrequent = (count: number, reference: number): boolean =>
  count >= FREQUENT_FRACTION * reference;

/**
 * Returns the operations that can be the main one, best first: the application's own measurements, then the
 * requests as clients see them. Other steps qualify only if no whole request completed. The clients then
 * call those steps directly, or loop inside a request that never ends.
 */
function candidatesOf({ operations, main }: CountedRun, isApplication?: boolean): string[] {
  const countOf = (name: string): number => operations.find((each) => each.operation === name)?.count ?? 0;
  const frequentFirst = (names: readonly string[]): string[] => {
    const most = Math.max(...names.map(countOf));
    const rank = (name: string): number => (isFrequent(countOf(name), most) ? 0 : 1);
    return names.toSorted((a, b) => rank(a) - rank(b));
  };
  const completed = inOrder(operations.filter(({ count }) => count > 0).map(({ operation }) => operation));
  const requests = frequentFirst(completed.filter(isWholeRequest));
  const custom = frequentFirst(completed.filter(isCustom));
  const isMeasuredByCode = isApplication ?? operations.some(({ operation }) => operation === ALL_REQUESTS);
  return [
    ...(main !== undefined && completed.includes(main) ? [main] : []),
    ...completed.filter((name) => name === "delivery"),
    ...(isMeasuredByCode ? custom.filter((name) => isFrequent(countOf(name), countOf(ALL_REQUESTS))) : []),
    ...requests,
    ...(requests.length > 0 ? [] : [...FIRST.filter((name) => completed.includes(name)), ...custom]),
  ];
}

/**
 * Returns the operation that summaries, tables and charts are about unless the user names one
 * (docs/reference/results.md, "Main operation"). If nothing completed, it is the first one that is listed.
 * Without `isApplication`, only a run that lists `request` counts as an application.
 */
export const mainOperation = (run: CountedRun, isApplication?: boolean): string | undefined =>
  candidatesOf(run, isApplication)[0] ?? inOrder(run.operations.map(({ operation }) => operation))[0];

/**
 * Returns the main operation of each variant, given its runs. The variants share one if they can. Otherwise each
 * keeps its own, because a name that they have in common would cover different intervals: Raft's `append`
 * includes all of the client's waiting, and in Boki only `call NAME` does.
 */
export function mainOperations(variants: readonly (readonly CountedRun[])[]): (string | undefined)[] {
  const candidates = variants.map((runs) => runs.map((run) => candidatesOf(run)));
  const shared = firstInAll(candidates.flat());
  return variants.map(
    ([first], i) => shared ?? firstInAll(candidates[i]!) ?? (first && mainOperation(first)),
  );
}

/** Names the main operations of several variants in one label, such as `append / call writers`. */
export const jointName = (operations: readonly (string | undefined)[]): string =>
  [...new Set(operations.flatMap((each) => each ?? []))].join(" / ");

/** Empty lists are ignored, so that a run in which nothing completed does not change the choice. */
function firstInAll(lists: readonly (readonly string[])[]): string | undefined {
  const filled = lists.filter(({ length }) => length > 0);
  return filled[0]?.find((name) => filled.every((list) => list.includes(name)));
}
