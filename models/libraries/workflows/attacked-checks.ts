/** What workflows promise whoever crashes, decided on what they have returned and left behind (attacked.ts) once nobody is there any more. */

import { checkTransactions } from "../../../histories/transactions/check.ts";
import type { MicroOperation, Transaction } from "../../../histories/transactions/transaction.ts";
import type { Item, Tables, Update } from "../../stores/items.ts";
import { ACCOUNTS, type Entries, type Moved, PARTS } from "./attacked.ts";
import type { Id } from "./invocation.ts";
import type { WorkflowPromise } from "./mutations.ts";

/** A run of a function that has come to its end. */
export interface EndedRun {
  readonly execution: Id;
  readonly method: string;
  readonly output: unknown;
}

/** Takes what is broken. */
export type Broken = (promise: WorkflowPromise, message: string) => void;

/** Whether runs of one execution have returned the same. */
export function checkSame(runs: readonly EndedRun[], reportViolation: Broken): void {
  const returned = new Map<Id, string>();
  for (const { execution, method, output } of runs) {
    const text = JSON.stringify(output) ?? "nothing";
    const before = returned.get(execution);
    if (before !== undefined && before !== text)
      reportViolation(
        "same",
        `a run of ${method} returned ${before}, and another run of the same one ${text}`,
      );
    returned.set(execution, text);
  }
}

/** Whether an update of BokiFlow's comes behind those that the item has had; `before`: the item as it was. */
export function checkAge(
  { update: { table, set }, before }: { readonly update: Update; readonly before: Item | undefined },
  reportViolation: Broken,
): void {
  const version = set?.VERSION as number | undefined;
  const had = (before?.VERSION as number | undefined) ?? -1;
  if (version !== undefined && version <= had)
    reportViolation("inOrder", `an item of ${table} was written by record ${version} after record ${had}`);
}

/** What workflows have left behind that they should not, when all of them have ended. */
export function checkEffects(tables: Tables, runs: readonly EndedRun[], reportViolation: Broken): void {
  /** How often each effect took place, by the execution that it belongs to. */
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
  for (const times of [payments, mails, followed, trips, parts].flatMap((each) => [...each.values()]))
    if (times !== 1) reportViolation("once", `an effect of a workflow took place ${times} times`);
  const { bought = 0 } = (latestRow(tables, "shop", "all")?.V ?? {}) as { readonly bought?: number };
  if (payments.size !== bought || mails.size !== bought)
    reportViolation("ended", `${bought} purchases have ${payments.size} payments and ${mails.size} mails`);
  if (parts.size !== PARTS.length * trips.size)
    reportViolation("ended", `${trips.size} trips have ${parts.size} parts, and not ${PARTS.length} each`);
  for (const { method, execution } of runs)
    if (method === "Shop.Buy" && !payments.has(String(execution)))
      reportViolation("ended", "a purchase has ended without its payment");

  const moves = new Map(
    runs.flatMap(({ method, execution, output }) =>
      method === "Bank.Move" ? [[execution, output as Moved] as const] : [],
    ),
  );
  const entries = ACCOUNTS.map((account) => (latestRow(tables, "accounts", account)?.V ?? []) as Entries);
  for (const move of new Set([...entries.flat(), ...moves.keys()])) {
    const times = entries.map((each) => each.filter((id) => id === move).length);
    if (times.some((each) => each > 1))
      reportViolation("once", "a transaction has written the same account twice");
    const written = times.filter((each) => each > 0).length;
    if (written === 1) reportViolation("whole", "of the two accounts of a transaction one was written");
    const isCommitted = moves.has(move) ? moves.get(move) !== undefined : written > 0;
    if (isCommitted && written === 0)
      reportViolation("whole", "a transaction was committed, and has written nothing");
    if (!isCommitted && written > 0)
      reportViolation("whole", "a transaction was given up, and has written all the same");
    if (isCommitted !== followed.has(String(move)))
      reportViolation(
        "ended",
        `what follows a transaction ${isCommitted ? "is missing" : "took place without it"}`,
      );
  }
  checkSerial(entries, moves, reportViolation);
}

/** Whether there is an order of the transactions that explains what they have read. */
function checkSerial(
  entries: readonly Entries[],
  moves: ReadonlyMap<Id, Moved>,
  reportViolation: Broken,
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
  // Nobody has told what these have read.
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
  reportViolation("serial", `no order of the transactions explains what they have read: ${found.join(", ")}`);
}

/** An item; of Beldi's its last row. */
export function latestRow(tables: Tables, table: string, key: string): Item | undefined {
  const rows = tables.get(table)?.get(key);
  let row = rows?.get("");
  while (row?.NEXTROW !== undefined) row = rows!.get(row.NEXTROW as string);
  return row;
}
