/**
 * A counterexample prepared for display. Linearizability violations and checker anomalies share this form, so
 * that one diagram serves both.
 */

import type { Anomaly } from "../../histories/checker.ts";
import type { Explanation } from "../../histories/explain.ts";
import type { History, Operation } from "../../histories/history.ts";
import { callText } from "./text.ts";

export interface Counterexample {
  /** For example `lost` or `not linearizable`. */
  readonly title: string;
  readonly message: string;
  /** The operations that show the violation. */
  readonly operations: readonly Operation[];
  /** The operation to highlight, if a single one is at fault. */
  readonly culprit?: Operation | undefined;
  readonly labels?: readonly string[] | undefined;
  readonly texts?: readonly string[] | undefined;
  readonly proof: readonly string[];
  readonly edges: readonly { readonly from: number; readonly to: number; readonly name: string }[];
  /** Concurrent operations, shown for context. */
  readonly around: readonly Operation[];
}

const STATES_MAX = 5;

export function violationCounterexample(
  history: History,
  { operation, part, states }: Explanation,
): Counterexample {
  const expected = [...new Set(states?.flatMap((state) => (state.possible ? [] : (state.expected ?? []))))];
  const more = expected.length > STATES_MAX ? ", ..." : "";
  const right =
    expected.length === 0 ? "" : ` It should return ${expected.slice(0, STATES_MAX).join(" or ")}${more}.`;
  return {
    title: "not linearizable",
    message: `${callText(operation)} (operation ${operation.index}) has no valid place in any order of the other operations.${right}`,
    operations: part,
    culprit: operation,
    proof: [],
    edges: [],
    around: aroundOf(history, part, operation),
  };
}

/** Returns the first case of an anomaly, or undefined if it has no case with operations. */
export function anomalyCounterexample(
  history: History,
  { name, count, cases }: Anomaly,
): Counterexample | undefined {
  const [first] = cases;
  if (first === undefined || first.operations.length === 0) return undefined;
  const { message, operations, labels, texts, proof = [], edges = [] } = first;
  // The last successful read usually reveals the anomaly.
  const last =
    operations.findLast(({ name, outcome }) => outcome === "ok" && /^read/.test(name)) ?? operations.at(-1)!;
  return {
    title: count > 1 ? `${name}, one of ${count}` : name,
    message,
    operations,
    // Labelled operations are transactions that form the anomaly together, so none is highlighted.
    culprit: labels === undefined ? last : undefined,
    labels,
    texts,
    proof,
    edges,
    around: aroundOf(history, operations, last),
  };
}

/** Returns a whole valid history for display, or undefined if it is empty or too long to draw. */
export function wholeHistory({ operations }: History, title: string): Counterexample | undefined {
  const shown = operations.filter(({ outcome }) => outcome !== "failed");
  if (shown.length === 0 || shown.length > SHOWN_MAX) return undefined;
  return { title, message: "All operations.", operations: shown, proof: [], edges: [], around: [] };
}

/** The maximum number of operations in a legible diagram. */
const SHOWN_MAX = 40;

/**
 * Returns the other operations on the same object that overlap the counterexample, nearest to `last` first.
 */
function aroundOf(
  { operations }: History,
  shown: readonly Operation[],
  last: Operation,
): readonly Operation[] {
  const indices = new Set(shown.map(({ index }) => index));
  const start = Math.min(...shown.map(({ invoked }) => invoked));
  const end = Math.max(...shown.map(endOf));
  const among = operations.filter(
    (operation) =>
      !indices.has(operation.index) &&
      operation.outcome !== "failed" &&
      operation.key === last.key &&
      operation.invoked <= end &&
      operation.returned >= start,
  );
  const distance = ({ invoked }: Operation): number => Math.abs(invoked - last.invoked);
  return among.sort((a, b) => distance(a) - distance(b)).slice(0, Math.max(0, SHOWN_MAX - shown.length));
}

const endOf = ({ invoked, returned }: Operation): number => (Number.isFinite(returned) ? returned : invoked);
