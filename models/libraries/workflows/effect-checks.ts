/**
 * Checks the exactly-once and transaction guarantees of the test workflows (fuzz-workflows.ts), from their
 * outputs and the final contents of the tables.
 */

import { checkTransactions } from "../../../histories/transactions/check.ts";
import type { MicroOperation, Transaction } from "../../../histories/transactions/transaction.ts";
import type { WorkflowInvariant } from "../../functions/workflow-mutations.ts";
import type { Item, Tables, Update } from "../../stores/items.ts";
import { ACCOUNTS, type Entries, type Moved, PARTS, type Saga } from "./fuzz-workflows.ts";
import type { Id } from "./invocation.ts";

/** One completed execution of a workflow instance. */
export interface EndedRun {
  readonly execution: Id;
  readonly method: string;
  readonly output: unknown;
}

/** Reports a violated invariant. */
export type ReportViolation = (invariant: WorkflowInvariant, message: string) => void;

/** Checks that all executions of an instance returned the same output. */
export function checkSameOutputs(runs: readonly EndedRun[], reportViolation: ReportViolation): void {
  const returned = new Map<Id, string>();
  for (const { execution, method, output } of runs) {
    const text = JSON.stringify(output) ?? "nothing";
    const before = returned.get(execution);
    if (before !== undefined && before !== text)
      reportViolation(
        "same",
        `two executions of one ${method} instance returned different outputs: ${before} and ${text}`,
      );
    returned.set(execution, text);
  }
}

/** Checks that a BokiFlow update has a higher version than the item had `before`. */
export function checkVersion(
  { update: { table, set }, before }: { readonly update: Update; readonly before: Item | undefined },
  reportViolation: ReportViolation,
): void {
  const version = set?.VERSION as number | undefined;
  const had = (before?.VERSION as number | undefined) ?? -1;
  if (version !== undefined && version <= had)
    reportViolation(
      "inOrder",
      `an item of table ${table} was written with version ${version} after version ${had}`,
    );
}

/** Checks the final contents of the tables. Call it only after all workflows have finished. */
export function checkEffects(
  tables: Tables,
  runs: readonly EndedRun[],
  reportViolation: ReportViolation,
): void {
  /** Returns how many times each effect in a table was applied, by key. */
  const counted = (table: string) => {
    const times = new Map<string, number>();
    for (const key of tables.get(table)?.keys() ?? []) {
      const value = latestRow(tables, table, key)?.V as { readonly times: number } | undefined;
      if (value !== undefined) times.set(key, value.times);
    }
    return times;
  };
  const [payments, mails, followed] = [counted("payments"), counted("mails"), counted("moves")];
  const [trips, parts] = [counted("trips"), counted("parts")];
  const [rooms, bills, refunds] = [counted("rooms"), counted("bills"), counted("refunds")];
  const counters = [payments, mails, followed, trips, parts, rooms, bills, refunds];
  for (const times of counters.flatMap((each) => [...each.values()]))
    if (times !== 1) reportViolation("once", `an effect of a workflow was applied ${times} times`);
  const { bought = 0 } = (latestRow(tables, "shop", "all")?.V ?? {}) as { readonly bought?: number };
  if (payments.size !== bought || mails.size !== bought)
    reportViolation(
      "ended",
      `${bought} purchases resulted in ${payments.size} payments and ${mails.size} mails`,
    );
  if (parts.size !== PARTS.length * trips.size)
    reportViolation(
      "ended",
      `${trips.size} trips have ${parts.size} parts in total, instead of ${PARTS.length} each`,
    );
  for (const { method, execution } of runs)
    if (method === "Shop.Buy" && !payments.has(String(execution)))
      reportViolation("ended", "a purchase finished without its payment");

  for (const key of tables.get("sagas")?.keys() ?? []) {
    const { route, declines } = latestRow(tables, "sagas", key)!.V as Saga;
    const isRolledBack = declines && route === "transaction";
    if (isRolledBack && rooms.has(key))
      reportViolation("whole", "a transaction threw an error, but its write was applied");
    if ((!isRolledBack && !rooms.has(key)) || bills.has(key) === declines)
      reportViolation("calleeEnds", "a saga finished, but its callee did not");
    else if (refunds.has(key) !== declines)
      reportViolation(
        "calleeEnds",
        `a saga ${declines ? "missed" : "caught"} an error that its callee ${declines ? "threw" : "did not throw"}`,
      );
  }

  const moves = new Map(
    runs.flatMap(({ method, execution, output }) =>
      method === "Bank.Move" ? [[execution, output as Moved] as const] : [],
    ),
  );
  const entries = ACCOUNTS.map((account) => (latestRow(tables, "accounts", account)?.V ?? []) as Entries);
  for (const move of new Set([...entries.flat(), ...moves.keys()])) {
    const times = entries.map((each) => each.filter((id) => id === move).length);
    if (times.some((each) => each > 1)) reportViolation("once", "a transaction wrote the same account twice");
    const written = times.filter((each) => each > 0).length;
    if (written === 1) reportViolation("whole", "a transaction wrote only one of its two accounts");
    const isCommitted = moves.has(move) ? moves.get(move) !== undefined : written > 0;
    if (isCommitted && written === 0)
      reportViolation("whole", "a transaction committed, but none of its writes were applied");
    if (!isCommitted && written > 0)
      reportViolation("whole", "a transaction aborted, but its writes were applied");
    if (isCommitted !== followed.has(String(move)))
      reportViolation(
        "ended",
        `the step after a transaction ${isCommitted ? "is missing, although it committed" : "ran, although it aborted"}`,
      );
  }
  checkSerializable(entries, moves, reportViolation);
}

/** Checks that the transactions are serializable, using the list-append checker. */
function checkSerializable(
  entries: readonly Entries[],
  moves: ReadonlyMap<Id, Moved>,
  reportViolation: ReportViolation,
): void {
  const transactions: Transaction[] = [];
  const add = (outcome: Transaction["outcome"], operations: readonly MicroOperation[]) =>
    void transactions.push({ process: transactions.length, outcome, invoked: 0, returned: 1, operations });
  for (const [move, moved] of moves)
    if (moved !== undefined)
      add("ok", [
        ["r", ...moved.read],
        ...moved.written.flatMap(([account, before]): MicroOperation[] => [
          ["r", account, before],
          ["append", account, move],
        ]),
      ]);
  // These transactions wrote but never returned, so their reads are unknown.
  for (const move of new Set(entries.flat()))
    if (moves.get(move) === undefined)
      add(
        "unknown",
        ACCOUNTS.flatMap((account, i) => (entries[i]!.includes(move) ? [["append", account, move]] : [])),
      );
  add(
    "ok",
    ACCOUNTS.map((account, i) => ["r", account, entries[i]!]),
  );
  const { verdict, anomalies } = checkTransactions(transactions, { consistencyModels: ["serializable"] });
  if (verdict !== "invalid") return;
  const found = anomalies.filter(({ harmless }) => !harmless).map(({ name }) => name);
  reportViolation("serial", `the transactions are not serializable: ${found.join(", ")}`);
}

/** Returns an item. For a Beldi item, returns the last row of its linked DAAL. */
export function latestRow(tables: Tables, table: string, key: string): Item | undefined {
  const rows = tables.get(table)?.get(key);
  let row = rows?.get("");
  while (row?.NEXTROW !== undefined) row = rows!.get(row.NEXTROW as string);
  return row;
}
