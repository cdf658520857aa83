/**
 * Beldi's linked DAAL (distributed atomic affinity log). One atomic update both changes an item and adds the
 * write's name to a log in the same row. A repeated write finds its name there and changes nothing.
 *
 * A row holds at most `rowCapacity` names. When it is full, a new row is linked after it, starting with the
 * same value. The head row is the item that a plain DynamoDB client would see, and the last row holds the
 * current value.
 *
 * On a first reading, skip the conditions on `bug`, which inject mutations.
 */

import { choose } from "../../boki/client/log-api.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import type { Condition, Item, Update } from "../../stores/items.ts";
import type { ItemName } from "./invocation.ts";
import type { DynamoClient } from "./items.ts";

/**
 * A row of a linked DAAL. `LOGS` maps each write's name to whether its condition held. `NEXTROW` is the sort
 * key of the next row.
 */
interface Row extends Item {
  readonly ROW?: string;
  readonly LOGS?: Readonly<Record<string, boolean>>;
  readonly NEXTROW?: string;
  readonly V?: unknown;
  readonly HOLDER?: string;
}

const HEAD = "";

export interface DaalWrite extends ItemName {
  /** Identifies the write. It must be the same on every re-execution. */
  readonly name: string;
  readonly change: Partial<Update>;
  /** The write's conditions. Empty for an unconditional write. */
  readonly when: readonly Condition[];
}

type RowSettings = Pick<WorkflowSettings, "rowCapacity" | "rowsLoseLocks" | "bug">;

/** Creates an item as a chain of `rows` rows, as the authors' benchmark does. All but the last count as full. */
export function* createChain(
  ask: DynamoClient,
  item: ItemName,
  rows: number,
  { rowCapacity }: RowSettings,
): FunctionSteps<void> {
  // The head comes last, so that a concurrent request never follows a link to a missing row.
  for (let i = rows - 1; i >= 0; i--) {
    const sort = i === 0 ? HEAD : `row ${i}`;
    const link = i + 1 < rows && { NEXTROW: `row ${i + 1}`, LOGSIZE: rowCapacity };
    yield* ask("update", { ...item, sort, set: { MADE: true, ...(i > 0 && { ROW: sort }), ...link } });
  }
}

/** Follows the `NEXTROW` links in a query's result, and returns the sort key of the last row. */
function lastRowKey(rows: readonly Row[]): string {
  let last = HEAD;
  for (;;) {
    const next = rows.find(({ ROW = HEAD }) => ROW === last)?.NEXTROW;
    if (next === undefined) return last;
    last = next;
  }
}

/** Returns the last row of each item in the result of a scan. A row that was never linked belongs to no item. */
export function lastRows(rows: readonly Row[], { bug }: RowSettings): Row[] {
  if (bug === "scansUnlinkedRows") return rows.filter(({ NEXTROW }) => NEXTROW === undefined);
  // A row's sort key contains the name of a write, so it is unique in the table.
  const bySortKey = new Map(rows.map((row) => [row.ROW, row]));
  const heads = rows.filter(({ ROW }) => ROW === undefined);
  return heads.map((head) => {
    let row = head;
    while (row.NEXTROW !== undefined) row = bySortKey.get(row.NEXTROW)!;
    return row;
  });
}

function* queryRows(
  ask: DynamoClient,
  { table, key }: ItemName,
  beginsWrite = false,
): FunctionSteps<readonly Row[]> {
  return (yield* ask("query", { table, key, beginsWrite })) as readonly Row[];
}

/** Reads an item's last row, which holds its current value. */
export function* readRow(ask: DynamoClient, item: ItemName): FunctionSteps<Row | undefined> {
  let sort = lastRowKey(yield* queryRows(ask, item));
  for (;;) {
    const row = (yield* ask("get", { ...item, sort })) as Row | undefined;
    // Another row may have been linked since the query.
    if (row?.NEXTROW === undefined) return row;
    sort = row.NEXTROW;
  }
}

/** Writes an item exactly once. Returns whether the conditions held on the first attempt. */
export function* writeRow(
  ask: DynamoClient,
  write: DaalWrite,
  settings: RowSettings,
): FunctionSteps<boolean> {
  const { table, key, name, change, when } = write;
  const rows = yield* queryRows(ask, write, true);
  const searched =
    settings.bug === "looksAtLastRow" ? rows.filter(({ NEXTROW }) => NEXTROW === undefined) : rows;
  const before = searched.find(({ LOGS }) => LOGS?.[name] !== undefined);
  if (before !== undefined) return before.LOGS![name]!;
  const absent = { attribute: "MADE", is: "absent" } as const;
  if (rows.length === 0) yield* ask("update", { table, key, set: { MADE: true }, when: [absent] });
  const isNew = { attribute: "LOGS", field: name, is: "absent" } as const;
  const hasRoom = { attribute: "LOGSIZE", is: "below", value: settings.rowCapacity } as const;
  for (let sort = lastRowKey(rows); ;) {
    const row = { table, key, sort };
    const logged = (held: boolean) => ({ setFields: { ...change.setFields, LOGS: { [name]: held } } });
    const all = { ...change, ...logged(true), add: { LOGSIZE: 1 }, when: [isNew, hasRoom, ...when] };
    if (yield* ask("update", { ...row, ...all })) return true;
    if (when.length > 0) {
      const refused = { setFields: { LOGS: { [name]: false } }, when: [isNew, hasRoom] };
      if (yield* ask("update", { ...row, ...refused })) return false;
    }
    const found = (yield* ask("get", row)) as Row | undefined;
    // A concurrent execution has already made this write and deleted the item.
    if (found === undefined) return true;
    const { LOGS, NEXTROW } = found;
    if (LOGS?.[name] !== undefined) return LOGS[name];
    const next = NEXTROW ?? (yield* addRow(ask, write, sort, settings));
    if (next === undefined) return true;
    sort = next;
  }
}

/**
 * Links a new row after a full one, unless another writer does so first. Returns the next row's sort key, or
 * undefined if the item was deleted in the meantime.
 */
function* addRow(
  ask: DynamoClient,
  write: DaalWrite,
  fullRow: string,
  settings: RowSettings,
): FunctionSteps<string | undefined> {
  const { table, key, name } = write;
  const { V, HOLDER } = ((yield* ask("get", { table, key, sort: fullRow })) ?? {}) as Row;
  const kept = settings.rowsLoseLocks || HOLDER === undefined ? { V } : { V, HOLDER };
  const own = { table, key, sort: `${name}.${yield* choose(2 ** 31)}` };
  const isEmpty = settings.bug === "linksEmptyRow";
  yield* ask("update", { ...own, set: { ...(!isEmpty && kept), ROW: own.sort, MADE: true } });
  const isLast = { attribute: "NEXTROW", is: "absent" } as const;
  const isLinked = yield* ask("update", {
    table,
    key,
    sort: fullRow,
    set: { NEXTROW: own.sort },
    when: [isLast],
  });
  if (isLinked && isEmpty) yield* ask("update", { ...own, set: kept });
  if (isLinked) return own.sort;
  yield* ask("delete", own);
  return ((yield* ask("get", { table, key, sort: fullRow })) as Row | undefined)?.NEXTROW;
}
