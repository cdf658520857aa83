/** Fills DynamoDB's tables from the option `tables`, for workflows and for `ask` alike. */

import { serializedCopy } from "../../models/functions/by-value.ts";
import { InitialItem } from "../../models/functions/initial-item.ts";
import type { Item, ItemKey, KeyValue, Tables } from "../../models/stores/items.ts";
import type { TestDeployment } from "./deployment.ts";
import { isRecord } from "./options.ts";
import { LIBRARY_ATTRIBUTES } from "./stored-data.ts";

export function fillTables(tables: Tables, { options, functions }: TestDeployment): void {
  const hasWorkflows = Object.values(functions).some(({ isWorkflow }) => isWorkflow);
  const itemOf = (V: unknown): Item => {
    if (!isRecord(V)) return { V };
    // An object with a library's attribute cannot have both forms.
    if (hasWorkflows ? LIBRARY_ATTRIBUTES.some((name) => name in V) : "V" in V)
      return hasWorkflows ? { V } : (V as Item);
    return new InitialItem(V);
  };
  for (const [table, items] of Object.entries(serializedCopy(options.tables ?? {})))
    tables.set(table, new Map(Object.entries(items).map(([key, V]) => [key, new Map([["", itemOf(V)]])])));
}

/**
 * The option's key `"7"` can mean a number, and `"a/b"` a partition key with a sort key. Only a request shows which is
 * meant, so this moves the initial items to where the request looks for them. `hasTextSorts` remembers the
 * type of sort key that requests have used for each table.
 */
export function resolveKeys(
  tables: Tables,
  command: string,
  { table, key, sort = "" }: ItemKey,
  hasTextSorts: Map<string, boolean>,
): void {
  const partitions = tables.get(table);
  if (partitions === undefined || command === "scan") return;
  const move = (name: string, to: string): void => {
    const item = partitions.get(name)?.get("");
    if (name === key || !(item instanceof InitialItem)) return;
    partitions.get(name)!.delete("");
    partitions.set(key, (partitions.get(key) ?? new Map<string, Item>()).set(to, item));
  };
  move(sort === "" ? `${key}` : `${key}/${sort}`, sort);
  for (const name of command === "query" ? partitions.keys() : [])
    if (`${name}`.startsWith(`${key}/`)) move(name, name.slice(`${key}/`.length));
  if (sort !== "") hasTextSorts.set(table, typeof sort === "string");
  if (command === "query" || sort !== "")
    resolveSortType(partitions.get(key) ?? new Map(), hasTextSorts.get(table));
}

/** Gives initial items their table's type of sort key. Until a request shows that type, numerals are numbers. */
function resolveSortType(partition: Map<KeyValue, Item>, isText = false): void {
  const initial = [...partition.keys()].filter(
    (sort) => sort !== "" && partition.get(sort) instanceof InitialItem,
  );
  const areNumbers = !isText && initial.every((sort) => `${Number(sort)}` === `${sort}`);
  for (const sort of initial) {
    const typed = areNumbers ? Number(sort) : String(sort);
    if (!partition.has(typed)) partition.set(typed, partition.get(sort)!).delete(sort);
  }
}
