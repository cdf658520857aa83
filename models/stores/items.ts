/** DynamoDB's data model: tables of items with atomic conditional updates. */

import { InitialItem } from "../functions/initial-item.ts";

/** An item's attributes by name. Items are immutable, so an update replaces the item. */
export type Item = Readonly<Record<string, unknown>>;

/** Identifies an item by its partition key and, if the partition has several items, its sort key. */
export interface ItemKey {
  readonly table: string;
  readonly key: string;
  readonly sort?: string;
}

/**
 * A condition on an attribute, or on a field of a map attribute. `below` is also true if the value is absent.
 */
export interface Condition {
  readonly attribute: string;
  readonly field?: string;
  readonly is: "absent" | "present" | "equal" | "absentOrEqual" | "below";
  readonly value?: unknown;
}

export interface Update extends ItemKey {
  /** The update is applied only if all conditions hold. */
  readonly when?: readonly Condition[];
  readonly set?: Item;
  /** Sets fields of map attributes. */
  readonly setFields?: Readonly<Record<string, Item>>;
  /** Adds to numeric attributes. A missing attribute counts as 0. */
  readonly add?: Readonly<Record<string, number>>;
  /** Adds to numeric fields of map attributes. */
  readonly addFields?: Readonly<Record<string, Readonly<Record<string, number>>>>;
  readonly remove?: readonly string[];
}

/**
 * The arguments of each command. `get` returns an item or undefined, `query` and `scan` return a list of
 * items, and `update` returns whether its conditions held.
 */
export interface CommandArguments {
  readonly get: ItemKey;
  /** Returns all items of a partition. Beldi begins each write with a query, which does not count as a read of the table. */
  readonly query: Omit<ItemKey, "sort"> & { readonly beginsWrite?: boolean };
  /** Returns all items of a table. */
  readonly scan: Pick<ItemKey, "table">;
  readonly update: Update;
  readonly delete: ItemKey;
}
export type Command = keyof CommandArguments;

/** Items by table, partition and sort key. */
export type Tables = Map<string, Map<string, Map<string, Item>>>;

/** Creates tables with the given numbers of items. Keys and values count from 1. */
export function tablesWith(items: Readonly<Record<string, number>>): Tables {
  const itemsOf = (count: number) =>
    Array.from({ length: count }, (_, i) => [String(i + 1), new Map([["", { V: i + 1 }]])] as const);
  return new Map(
    Object.entries(items).map(([table, count]) => [
      table,
      new Map<string, Map<string, Item>>(itemsOf(count)),
    ]),
  );
}

/** Executes a command and returns its result. */
export function executeOnTables(tables: Tables, command: Command, question: unknown): unknown {
  switch (command) {
    case "get":
      return find(tables, question as ItemKey);
    case "query": {
      const { table, key } = question as CommandArguments["query"];
      return [...(tables.get(table)?.get(key)?.values() ?? [])];
    }
    case "scan":
      return itemsOf(tables, question as CommandArguments["scan"]);
    case "update":
      return update(tables, question as Update);
    case "delete": {
      const { table, key, sort = "" } = question as ItemKey;
      return tables.get(table)?.get(key)?.delete(sort) ?? false;
    }
  }
}

export function itemsOf(tables: Tables, { table }: CommandArguments["scan"]): Item[] {
  return [...(tables.get(table)?.values() ?? [])].flatMap((partition) => [...partition.values()]);
}

function find(tables: Tables, { table, key, sort = "" }: ItemKey): Item | undefined {
  return tables.get(table)?.get(key)?.get(sort);
}

/** Updates or creates an item. Returns false, changing nothing, if a condition does not hold. */
function update(tables: Tables, asked: Update): boolean {
  const { table, key, sort = "", when = [], set = {}, setFields = {} } = asked;
  const { add = {}, addFields = {}, remove = [] } = asked;
  const found = find(tables, asked) ?? {};
  const old = found instanceof InitialItem && usesValue(asked) ? { V: found.V } : found;
  if (!when.every((condition) => holds(condition, old))) return false;
  const item: Record<string, unknown> = { ...old, ...set };
  for (const [name, fields] of Object.entries(setFields)) item[name] = { ...(item[name] as Item), ...fields };
  for (const [name, fields] of Object.entries(addFields))
    item[name] = increased((item[name] as Item) ?? {}, fields);
  Object.assign(item, increased(item, add));
  for (const name of remove) delete item[name];
  partitionOf(tables, table, key).set(sort, item);
  return true;
}

/** Whether an update treats its item as the workflow libraries do. */
const usesValue = ({ set = {}, setFields = {}, addFields = {} }: Update): boolean =>
  "V" in set || "V" in addFields || ["V", "CHANGES", "LOGS"].some((name) => name in setFields);

function increased(item: Item, amounts: Readonly<Record<string, number>>): Item {
  const sums = Object.entries(amounts).map(([name, amount]) => [
    name,
    ((item[name] as number) ?? 0) + amount,
  ]);
  return { ...item, ...Object.fromEntries(sums) };
}

function partitionOf(tables: Tables, table: string, key: string): Map<string, Item> {
  let partitions = tables.get(table);
  if (partitions === undefined) tables.set(table, (partitions = new Map()));
  const known = partitions.get(key);
  if (known !== undefined) return known;
  partitions.set(key, new Map());
  return partitions.get(key)!;
}

function holds({ attribute, field, is, value }: Condition, item: Item): boolean {
  const whole = item[attribute];
  const found = field === undefined ? whole : (whole as Item | undefined)?.[field];
  switch (is) {
    case "absent":
      return found === undefined;
    case "present":
      return found !== undefined;
    case "equal":
      return isEqual(found, value);
    case "absentOrEqual":
      return found === undefined || isEqual(found, value);
    case "below":
      return found === undefined || (found as number) < (value as number);
  }
}

/** DynamoDB compares maps and lists by their contents. An undefined field counts as absent. */
function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Object.prototype.toString.call(a) !== Object.prototype.toString.call(b)) return false;
  const [left, right] = [contentsOf(a), contentsOf(b)];
  return Object.keys({ ...left, ...right }).every((name) => isEqual(left[name], right[name]));
}

function contentsOf(value: object): Item {
  if (value instanceof Date) return { time: value.getTime() };
  if (value instanceof Map) return Object.fromEntries(value);
  if (value instanceof Set) return { members: [...value].sort() };
  return value as Item;
}
