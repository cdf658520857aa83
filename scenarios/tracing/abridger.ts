/**
 * Abridges a large state for a step log. Late in a run a state can hold hundreds of thousands of values, and
 * copying them at every step would limit the log to a few steps.
 *
 * The first conversion of the state omits the older entries of every long collection. An omitted entry
 * reappears when its value is replaced. Changes inside an omitted object are not detected.
 */

type Pair = readonly [key: unknown, value: unknown];

const ENTRIES_MAX = 32;
const ENTRIES_KEPT = 8;

export class Abridger {
  /** True during the first conversion, which selects the entries to omit. */
  isSelecting = true;
  /** The number of omitted entries that were checked for changes, as a measure of time. */
  scanned = 0;
  private readonly firstIndexes = new WeakMap<object, number>();
  private readonly omitted = new WeakMap<object, Map<unknown, unknown>>();

  /** Returns the index of the first element to show of an append-only list, whose elements never change. */
  firstIndex(store: object, length: number): number {
    if (this.isSelecting && length > ENTRIES_MAX) this.firstIndexes.set(store, length - ENTRIES_KEPT);
    return Math.min(length, this.firstIndexes.get(store) ?? 0);
  }

  /** Returns the entries to show of a mutable collection, or undefined to show all. `pairs` is oldest first. */
  shown(collection: object, size: number, pairs: () => Iterable<Pair>): Pair[] | undefined {
    if (this.isSelecting && size > ENTRIES_MAX) {
      this.omitted.set(collection, new Map([...pairs()].slice(0, -ENTRIES_KEPT)));
    }
    const omitted = this.omitted.get(collection);
    if (omitted === undefined) return undefined;
    this.scanned += size;
    const shown: Pair[] = [];
    for (const pair of pairs()) {
      const [key, value] = pair;
      if (Object.is(omitted.get(key), value)) continue;
      omitted.delete(key);
      shown.push(pair);
    }
    return shown;
  }
}
