/**
 * Checks a history of transactions against isolation levels, in two phases. The first follows Elle (Kingsbury
 * and Alvaro 2020): it infers dependencies from the reads and classifies the cycles among them. The second
 * searches for a commit order where the reads leave the order of writes open (search-levels.ts).
 */

import type { AnomalyName } from "./anomalies.ts";
import {
  CONSISTENCY_MODELS,
  type ConsistencyModel,
  consistencyModelOf,
  implies,
  isForbidden,
  type Levels,
  levelsWith,
  needsTime,
  SEVERITY,
  strongestOf,
} from "./consistency-models.ts";
import { findCycles } from "./cycles.ts";
import { explainCycle, reasonsOf } from "./explain-cycle.ts";
import { type AnomalyFinding, AnomalyFindings, word } from "./findings.ts";
import { Edges, PROCESS } from "./graph.ts";
import { KeyedSteps } from "./keys.ts";
import { addListOrder } from "./lists.ts";
import { addRegisterOrder } from "./registers.ts";
import { searchLevels } from "./search-levels.ts";
import { TransactionTable } from "./table.ts";
import { addRealtimeOrder, forEachSessionEdge } from "./time.ts";
import type { Transaction } from "./transaction.ts";
import { type VersionOrder, versionOrderOf } from "./version-order.ts";

/** The isolation levels to check, and assumptions about the database. */
export interface TransactionOptions {
  /**
   * The isolation levels that the system guarantees, such as `snapshot-isolation`. Default:
   * `strict-serializable`.
   */
  readonly consistencyModels?: readonly string[];
  /** The version orders to assume for registers. Lists need none, because their reads reveal the order. */
  readonly versionOrders?: readonly VersionOrder[];
}

/** All occurrences of one kind of transactional anomaly. */
export interface TransactionAnomaly<Shown> {
  readonly name: AnomalyName;
  /** All of the expected isolation levels allow this anomaly. */
  readonly harmless: boolean;
  readonly count: number;
  /** The first few occurrences, smallest first. */
  readonly cases: readonly TransactionCase<Shown>[];
}

/** One occurrence of a transactional anomaly, with the transactions involved and a proof. */
export interface TransactionCase<Shown> extends Omit<AnomalyFinding, "transactions"> {
  /** The message and the proof refer to these as T1, T2 and so on. */
  readonly transactions: readonly Shown[];
}

/** The result of `checkTransactions`: a verdict, the anomalies and the isolation levels. */
export interface TransactionResult<Shown = Transaction> extends Levels {
  /**
   * `invalid`: an expected level is violated. `valid`: no anomaly was found that an expected level forbids.
   * `unknown`: the history has too little information, and `notes` gives the reason.
   */
  readonly verdict: "valid" | "invalid" | "unknown";
  /** Most severe first, including anomalies that the expected levels allow. */
  readonly anomalies: readonly TransactionAnomaly<Shown>[];
  readonly notes: readonly string[];
  /** The strongest levels that the history is proven to satisfy. */
  readonly proven: readonly ConsistencyModel[];
}

/**
 * Checks transactions on registers or lists against isolation levels. Throws a `HistoryError` if a
 * micro-operation is malformed.
 *
 *     const { verdict, anomalies } = checkTransactions(transactions, { consistencyModels: ["snapshot-isolation"] });
 */
export function checkTransactions(
  transactions: readonly Transaction[],
  options: TransactionOptions = {},
): TransactionResult {
  const table = new TransactionTable(writeOf(transactions));
  for (const transaction of transactions) table.add(transaction);
  return checkTable(table, options, (transaction) => transactions[transaction]!);
}

function writeOf(transactions: readonly Transaction[]): "w" | "append" {
  const has = (kind: string): boolean =>
    transactions.some(({ operations }) => operations.some((operation) => operation[0] === kind));
  if (has("append")) return "append";
  // In a history without writes, the values read show whether the keys are lists.
  const readsLists = transactions.some(({ operations }) =>
    operations.some(([, , value]) => Array.isArray(value)),
  );
  return !has("w") && readsLists ? "append" : "w";
}

/**
 * Like `checkTransactions`, for a table. `shown` converts a transaction number to the value that represents
 * it in the result.
 */
export function checkTable<Shown>(
  table: TransactionTable,
  options: TransactionOptions,
  shown: (transaction: number) => Shown,
): TransactionResult<Shown> {
  const models = (options.consistencyModels ?? ["strict-serializable"]).map(consistencyModelOf);
  table.finish();
  const findings = new AnomalyFindings<AnomalyName>();
  const keyed = new KeyedSteps(table);
  const edges = new Edges(table.count, 4 * table.count + 2 * table.stepCount);
  const positions = table.write === "append" ? addListOrder(keyed, edges, findings) : undefined;
  const assumed = (options.versionOrders ?? []).map(versionOrderOf);
  const initialValues =
    positions === undefined ? addRegisterOrder(keyed, edges, findings, assumed) : new Map();
  const hasDataDependencies = edges.length > 0;
  const hasSessions = forEachSessionEdge(table, (before, after) => edges.add(before, after, PROCESS));
  const hasRealtimeOrder = addRealtimeOrder(table, edges);
  const isUnconstrained = !hasDataDependencies && !(hasRealtimeOrder && models.some(needsTime));
  const reasons = reasonsOf(table, positions);
  findCycles(edges.graph(), (cycle) =>
    findings.add(`${cycle.base}${cycle.time}`, () => explainCycle(cycle, reasons)),
  );
  const isBroken = (model: ConsistencyModel): boolean =>
    [...findings.counts.keys()].some((name) => isForbidden(name, model));
  const decided = decidedByGraph(table.write).filter((model) => hasSessions || !needsTime(model));
  // Reads that contradict each other leave the order of writes undefined, even for read uncommitted.
  const proven = findings.counts.has("incompatible-order") ? [] : decided.filter((model) => !isBroken(model));
  searchLevels(keyed, positions, models, findings, proven);
  const anomalies = SEVERITY.filter((name) => findings.counts.has(name)).map((name) => ({
    name,
    harmless: !models.some((model) => isForbidden(name, model)),
    count: findings.counts.get(name)!,
    // Smaller cases are easier to understand.
    cases: findings.described
      .get(name)!
      .toSorted((a, b) => a.transactions.length - b.transactions.length)
      .map(({ transactions, ...rest }) => ({ transactions: transactions.map(shown), ...rest })),
  }));
  const isAmbiguous = keyed.ambiguous.size > 0;
  const isInvalid = models.some(isBroken);
  const isSatisfied = (model: ConsistencyModel): boolean =>
    !isAmbiguous && !isBroken(model) && proven.some((each) => implies(each, model));
  return {
    verdict: isInvalid ? "invalid" : isUnconstrained || isAmbiguous ? "unknown" : "valid",
    anomalies,
    notes: [
      ...(isAmbiguous ? [ambiguousText(keyed)] : []),
      ...(isUnconstrained && !isInvalid && !isAmbiguous ? ["No transaction depends on another one."] : []),
      ...(initialValues.size > 0 ? [initialText(table, initialValues)] : []),
    ],
    ...levelsWith(anomalies.map(({ name }) => name)),
    proven: strongestOf(CONSISTENCY_MODELS.filter(isSatisfied)),
  };
}

/**
 * Returns the levels that hold whenever the graph has no cycle that they forbid. Any topological order of the
 * graph then supplies the unknown order of writes. For serializability this needs the order that lists show.
 */
const decidedByGraph = (write: "w" | "append"): readonly ConsistencyModel[] =>
  CONSISTENCY_MODELS.filter(
    (model) =>
      implies("strong-read-committed", model) || (write === "append" && implies(model, "serializable")),
  );

function ambiguousText({ table, owners, ambiguous }: KeyedSteps): string {
  const [key, step] = ambiguous.entries().next().value!;
  const value = word(table.values[step]);
  const name = word(table.keyNames[key]);
  const index = table.indices[owners[step]!]!;
  const how = table.values[step] === null ? ", which is also its initial value" : " more than once";
  const keys = ambiguous.size === 1 ? "this key" : `${ambiguous.size} such keys`;
  return `${value} was written to ${name}${how} (operation ${index}), so a read does not identify its writer. Dependencies through ${keys} were not checked. Write each value to a key only once.`;
}

function initialText({ keyNames }: TransactionTable, initialValues: ReadonlyMap<number, unknown>): string {
  const [key, value] = initialValues.entries().next().value!;
  const others = initialValues.size === 1 ? "" : ` The same applies to ${initialValues.size - 1} more.`;
  return `No transaction wrote ${word(value)} to key ${word(keyNames[key])}, so it was taken as the key's initial value.${others}`;
}
