/** Tables by name, as they appear in a user's definitions. */

export type Table<Value> = Readonly<Record<string, Value>>;

export const mapValues = <From, To>(table: Table<From>, map: (value: From, name: string) => To): Table<To> =>
  Object.fromEntries(Object.entries(table).map(([name, value]) => [name, map(value, name)]));
