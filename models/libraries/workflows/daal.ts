/**
 * Items that remember which writes they have had (Beldi's linked DAAL): each write is of a row of the item, together with its name in the row's log. Who
 * writes again finds the name and changes nothing.
 *
 * A row holds so many names. Then another one follows it, with the value as it was. The first row is the item that any other client of the store would see;
 * the last one counts.
 */

import { choose } from "../../boki/client/log-api.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { Condition, Item, Update } from "../../stores/items.ts";
import type { ItemName } from "./invocation.ts";
import type { Ask } from "./items.ts";
import type { WorkflowSettings } from "./settings.ts";

/** A row's own attributes: `LOGS` has the outcome of each write by its name, `NEXTROW` the row behind it. */
interface Row extends Item {
  readonly ROW?: string;
  readonly LOGS?: Readonly<Record<string, boolean>>;
  readonly NEXTROW?: string;
  readonly V?: unknown;
  readonly HOLDER?: string;
}

const HEAD = "";

export interface Write extends ItemName {
  /** The same whenever it is tried again. */
  readonly name: string;
  readonly change: Partial<Update>;
  /** Empty: it takes place in any case. */
  readonly when: readonly Condition[];
}

type RowSettings = Pick<WorkflowSettings, "rowCapacity" | "rowsLoseLocks" | "bug">;

/** The last row, from what the first request tells of all of them: their names and what follows. */
function lastOf(rows: readonly Row[]): string {
  let last = HEAD;
  for (;;) {
    const next = rows.find(({ ROW = HEAD }) => ROW === last)?.NEXTROW;
    if (next === undefined) return last;
    last = next;
  }
}

function* queryRows(ask: Ask, { table, key }: ItemName): FunctionSteps<readonly Row[]> {
  return (yield* ask("query", { table, key })) as readonly Row[];
}

/** The row that counts. */
export function* readRow(ask: Ask, item: ItemName): FunctionSteps<Row | undefined> {
  let sort = lastOf(yield* queryRows(ask, item));
  for (;;) {
    const row = (yield* ask("get", { ...item, sort })) as Row | undefined;
    // It was the last one when the rows were asked for.
    if (row?.NEXTROW === undefined) return row;
    sort = row.NEXTROW;
  }
}

/** Writes an item once. Whether the conditions held, the first time. */
export function* writeRow(ask: Ask, write: Write, settings: RowSettings): FunctionSteps<boolean> {
  const { table, key, name, change, when } = write;
  const rows = yield* queryRows(ask, write);
  const looked = settings.bug === "looksAtLastRow" ? rows.slice(-1) : rows;
  const before = looked.find(({ LOGS }) => LOGS?.[name] !== undefined);
  if (before !== undefined) return before.LOGS![name]!;
  const absent = { attribute: "MADE", is: "absent" } as const;
  if (rows.length === 0) yield* ask("update", { table, key, set: { MADE: true }, when: [absent] });
  const isNew = { attribute: "LOGS", field: name, is: "absent" } as const;
  const hasRoom = { attribute: "LOGSIZE", is: "below", value: settings.rowCapacity } as const;
  for (let sort = lastOf(rows); ; ) {
    const row = { table, key, sort };
    const logged = (held: boolean) => ({ setFields: { ...change.setFields, LOGS: { [name]: held } } });
    const all = { ...change, ...logged(true), add: { LOGSIZE: 1 }, when: [isNew, hasRoom, ...when] };
    if (yield* ask("update", { ...row, ...all })) return true;
    if (when.length > 0) {
      const refused = { setFields: { LOGS: { [name]: false } }, when: [isNew, hasRoom] };
      if (yield* ask("update", { ...row, ...refused })) return false;
    }
    const found = (yield* ask("get", row)) as Row | undefined;
    // Somebody who has done the same has already given the item up.
    if (found === undefined) return true;
    const { LOGS, NEXTROW } = found;
    if (LOGS?.[name] !== undefined) return LOGS[name];
    const next = NEXTROW ?? (yield* addRow(ask, write, sort, settings));
    if (next === undefined) return true;
    sort = next;
  }
}

/** Puts a row behind a full one, unless somebody else does. Its name; undefined: the item has been given up meanwhile. */
function* addRow(
  ask: Ask,
  write: Write,
  behind: string,
  settings: RowSettings,
): FunctionSteps<string | undefined> {
  const { table, key, name } = write;
  const { V, HOLDER } = ((yield* ask("get", { table, key, sort: behind })) ?? {}) as Row;
  const kept = settings.rowsLoseLocks || HOLDER === undefined ? { V } : { V, HOLDER };
  const own = { table, key, sort: `${name}.${yield* choose(2 ** 31)}` };
  const isEmpty = settings.bug === "linksEmptyRow";
  yield* ask("update", { ...own, set: { ...(!isEmpty && kept), ROW: own.sort, MADE: true } });
  const isLast = { attribute: "NEXTROW", is: "absent" } as const;
  const isLinked = yield* ask("update", {
    table,
    key,
    sort: behind,
    set: { NEXTROW: own.sort },
    when: [isLast],
  });
  if (isLinked && isEmpty) yield* ask("update", { ...own, set: kept });
  if (isLinked) return own.sort;
  yield* ask("delete", own);
  return ((yield* ask("get", { table, key, sort: behind })) as Row | undefined)?.NEXTROW;
}
