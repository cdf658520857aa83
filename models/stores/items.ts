/** DynamoDB's data model: tables of items with atomic conditional updates. */

import { InitialItem } from "../functions/initial-item.ts";
import { oneLine, userCodeError } from "../system/user-code/user-code-error.ts";
import { compare, fieldOf, fieldsOf, isEqual, sumOf, typeOfValue } from "./attribute-values.ts";

/** An item's attributes by name. Items are immutable, so an update replaces the item. */
export type Item = Readonly<Record<string, unknown>>;

/** The libraries use only strings as keys, but `ask` also takes numbers. */
export type KeyValue = string | number;

/** Identifies an item by its partition key and, if the partition has several items, its sort key. */
export interface ItemKey {
  readonly table: string;
  readonly key: string;
  readonly sort?: string;
  /** The real Beldi has a copy of its own tables for each function. The limits of this function's copy apply. */
  readonly tableOwner?: string;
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
  /** Returns all items of a partition, by sort key. Beldi begins each write with a query, which does not count as a read of the table. */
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
      return bySortKey(tables.get(table)?.get(key) ?? new Map());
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
  return [...(tables.get(table)?.values() ?? [])].flatMap(bySortKey);
}

/** A real table has one type of sort key. If a partition has several, each type stays together. */
function bySortKey(partition: ReadonlyMap<KeyValue, Item>): Item[] {
  if (partition.size < 2) return [...partition.values()];
  const typeName = (sort: KeyValue): string => (sort === "" ? "" : typeOfValue(sort));
  return [...partition]
    .sort(([a], [b]) => compare(a, b) ?? compare(typeName(a), typeName(b))!)
    .map(([, item]) => item);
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
  // An assignment would lose an attribute named `__proto__`, whereas a computed key keeps it.
  let item: Record<string, unknown> = { ...old, ...set };
  for (const [name, fields] of Object.entries(setFields))
    item = { ...item, [name]: { ...mapIn(item, name, asked), ...fields } };
  for (const [name, fields] of Object.entries(addFields))
    item = { ...item, [name]: increased(mapIn(item, name, asked), fields ?? {}, asked) };
  item = increased(item, add, asked);
  for (const name of remove) delete item[name];
  partitionOf(tables, table, key).set(sort, item);
  return true;
}

/** Whether an update treats its item as the workflow libraries do. */
const usesValue = ({ set = {}, setFields = {}, addFields = {} }: Update): boolean =>
  "V" in set || "V" in addFields || ["V", "CHANGES", "LOGS"].some((name) => name in setFields);

/** Returns the fields of a map attribute that an update changes. */
function mapIn(item: Item, name: string, asked: Update): Item {
  const found = fieldOf(item, name);
  if (typeOfValue(found) === "map") return fieldsOf(found);
  // The number that `tablesWith` gives an item is only a placeholder for its contents.
  if (found === undefined || (name === "V" && found === Number(asked.key))) return {};
  throw rejected(asked, `change a field of ${name === "V" ? "its value" : `"${name}"`}`, found);
}

function increased(item: Item, amounts: Readonly<Record<string, number>>, asked: Update): Item {
  const sums = Object.entries(amounts).map(([name, amount]) => {
    const found = fieldOf(item, name);
    const sum = sumOf(found, amount);
    if (sum === undefined) throw rejected(asked, `add ${describeType(amount)} to "${name}"`, found);
    return [name, sum];
  });
  return sums.length === 0 ? item : { ...item, ...Object.fromEntries(sums) };
}

function describeType(value: unknown): string {
  if (value instanceof Set && value.size > 0) return `a set of ${typeOfValue([...value][0])}s`;
  return value === null ? "null" : `a ${typeOfValue(value)}`;
}

const rejected = ({ table, key }: Update, action: string, found: unknown): Error =>
  userCodeError(
    oneLine(
      `DynamoDB rejects an update of the item "${key}" in the table "${table}": it cannot ${action}, which is ${describeType(found)}`,
    ),
  );

function partitionOf(tables: Tables, table: string, key: string): Map<string, Item> {
  let partitions = tables.get(table);
  if (partitions === undefined) tables.set(table, (partitions = new Map()));
  const known = partitions.get(key);
  if (known !== undefined) return known;
  partitions.set(key, new Map());
  return partitions.get(key)!;
}

function holds({ attribute, field, is, value }: Condition, item: Item): boolean {
  // An `InitialItem` inherits its `V`.
  const whole = attribute === "V" ? item.V : fieldOf(item, attribute);
  const found = field === undefined ? whole : fieldOf(whole, field);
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
      return found === undefined || (compare(found, value) ?? 0) < 0;
  }
}
