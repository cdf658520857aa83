/** Lets the logs' checkers describe their memory in a way that does not depend on the order of observations. */

/** Returns the entries of a map, sorted by the text of their keys. An absent map has none. */
export const inKeyOrder = <Key, Value>(map: ReadonlyMap<Key, Value> | undefined): [Key, Value][] =>
  [...(map ?? [])].sort(([a], [b]) => (String(a) < String(b) ? -1 : 1));
