/** What is wrong with a history, told by some of its operations: the same for a model and for a checker, so that both are drawn alike. */

import type { Anomaly } from "../../histories/checker.ts";
import type { Explanation } from "../../histories/explain.ts";
import type { History, Operation } from "../../histories/history.ts";
import { callText } from "./text.ts";

export interface Story {
  /** `lost`, `not linearizable`. */
  readonly title: string;
  readonly message: string;
  /** Those that show it. */
  readonly operations: readonly Operation[];
  /** The one that cannot be explained, where it is a single one. */
  readonly culprit?: Operation | undefined;
  readonly labels?: readonly string[] | undefined;
  readonly texts?: readonly string[] | undefined;
  readonly proof: readonly string[];
  readonly edges: readonly { readonly from: number; readonly to: number; readonly name: string }[];
  /** Others that happened meanwhile. */
  readonly around: readonly Operation[];
}

const STATES_MAX = 5;

export function violationStory(history: History, { operation, part, states }: Explanation): Story {
  const expected = [...new Set(states?.flatMap((state) => (state.possible ? [] : (state.expected ?? []))))];
  const more = expected.length > STATES_MAX ? ", ..." : "";
  const right =
    expected.length === 0 ? "" : ` It should return ${expected.slice(0, STATES_MAX).join(" or ")}${more}.`;
  return {
    title: "not linearizable",
    message: `${callText(operation)} (operation ${operation.index}) fits into no order of the others.${right}`,
    operations: part,
    culprit: operation,
    proof: [],
    edges: [],
    around: aroundOf(history, part, operation),
  };
}

/** The first case of an anomaly; undefined when it has none. */
export function anomalyStory(history: History, { name, count, cases }: Anomaly): Story | undefined {
  const [first] = cases;
  if (first === undefined || first.operations.length === 0) return undefined;
  const { message, operations, labels, texts, proof = [], edges = [] } = first;
  // The one that returned last says what is wrong.
  const last =
    operations.findLast(({ name, outcome }) => outcome === "ok" && /^read/.test(name)) ?? operations.at(-1)!;
  return {
    title: count > 1 ? `${name}, one of ${count}` : name,
    message,
    operations,
    // Where operations have names, each is as much to blame as the others.
    culprit: labels === undefined ? last : undefined,
    labels,
    texts,
    proof,
    edges,
    around: aroundOf(history, operations, last),
  };
}

/** A history without an error, if it is short enough to be seen. */
export function wholeStory({ operations }: History, title: string): Story | undefined {
  const shown = operations.filter(({ outcome }) => outcome !== "failed");
  if (shown.length === 0 || shown.length > SHOWN_MAX) return undefined;
  return { title, message: "All operations.", operations: shown, proof: [], edges: [], around: [] };
}

/** More than these are no picture. */
const SHOWN_MAX = 40;

/** What happened on the same object while the story went on, the nearest to where it ends. */
function aroundOf(
  { operations }: History,
  told: readonly Operation[],
  last: Operation,
): readonly Operation[] {
  const indices = new Set(told.map(({ index }) => index));
  const start = Math.min(...told.map(({ invoked }) => invoked));
  const end = Math.max(...told.map(endOf));
  const among = operations.filter(
    (operation) =>
      !indices.has(operation.index) &&
      operation.outcome !== "failed" &&
      operation.key === last.key &&
      operation.invoked <= end &&
      operation.returned >= start,
  );
  const distance = ({ invoked }: Operation): number => Math.abs(invoked - last.invoked);
  return among.sort((a, b) => distance(a) - distance(b)).slice(0, Math.max(0, SHOWN_MAX - told.length));
}

const endOf = ({ invoked, returned }: Operation): number => (Number.isFinite(returned) ? returned : invoked);
