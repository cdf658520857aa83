/** Tables by name, as they appear in a user's definitions. */

export type Table<Value> = Readonly<Record<string, Value>>;

/** A value that is not a table passes through, so that validation can report it. */
export function mapValues<From, To>(table: Table<From> | undefined, map: (value: From) => To): Table<To> {
  if (typeof table !== "object" || table === null) return table as never;
  return Object.fromEntries(Object.entries(table).map(([name, value]) => [name, map(value)]));
}
