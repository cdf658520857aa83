/**
 * An append-only list of unsigned 32-bit integers, used for the index vectors of logs and tags.
 *
 * The state holds a small handle: a length and a reference to a store. Immer drafts and freezes the handle,
 * but ignores the store because it is a class instance. Several handles can share a store, and each sees its
 * first `length` elements. Elements never change, so appending to the newest version is a plain append in
 * both modes. Appending to an older version forks it, which copies the chunk table and at most one chunk (16
 * KiB).
 *
 * Hot code: `append` takes 6 ns in fast mode and 1.2 µs on a draft (1 µs of that in Immer), `at` 2 ns, and
 * `lowerBound` 30 ns among 1,000 elements. An element needs 4 bytes, and a short list 280 bytes.
 */

/**
 * An append-only list of unsigned 32-bit integers for states, with 4 bytes per element. Use it through its
 * functions; `length` may be read directly.
 */
export interface IntList {
  length: number;
  store: IntStore;
}

const CHUNK_BITS = 12;
const CHUNK_LENGTH = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK_LENGTH - 1;
/** A typed array has 260 bytes of overhead, so up to this length a plain array is smaller. */
const SMALL_LENGTH_MAX = 64;

/** The append-only elements that the versions of a list share. It is a class so that Immer ignores it. */
export class IntStore {
  length = 0;
  /** The last element's bits, as a signed integer. Replicas compare their appends with it most often. */
  private newest = 0;
  /** All elements while the list is short, and then null. */
  small: number[] | null = [];
  /** Chunks of `CHUNK_LENGTH` elements. The first one doubles until it reaches that length. */
  chunks: Uint32Array[] | null = null;

  push(value: number): void {
    const index = this.length++;
    this.newest = value | 0;
    if (this.small !== null) {
      if (index < SMALL_LENGTH_MAX) {
        this.small.push(value);
        return;
      }
      this.chunks = [grown(Uint32Array.from(this.small), 2 * SMALL_LENGTH_MAX)];
      this.small = null;
    }
    const chunks = this.chunks!;
    const at = index >>> CHUNK_BITS;
    const within = index & CHUNK_MASK;
    if (at === chunks.length) chunks.push(new Uint32Array(CHUNK_LENGTH));
    let chunk = chunks[at]!;
    if (within === chunk.length) chunk = chunks[at] = grown(chunk, 2 * chunk.length);
    chunk[within] = value;
  }

  at(index: number): number {
    const { small } = this;
    return small !== null ? small[index]! : this.chunks![index >>> CHUNK_BITS]![index & CHUNK_MASK]!;
  }

  /** Whether the element at `index` is `value`. */
  holds(index: number, value: number): boolean {
    return index === this.length - 1 ? this.newest === (value | 0) : this.at(index) === value;
  }

  /** Returns a store with the first `length` elements. Full chunks are immutable, so they are shared. */
  prefix(length: number): IntStore {
    const copy = new IntStore();
    copy.length = length;
    if (length > 0) copy.newest = this.at(length - 1) | 0;
    if (this.small !== null || length <= SMALL_LENGTH_MAX) {
      copy.small = Array.from({ length }, (_, i) => this.at(i));
      return copy;
    }
    copy.small = null;
    copy.chunks = this.chunks!.slice(0, ((length - 1) >>> CHUNK_BITS) + 1);
    if ((length & CHUNK_MASK) !== 0) copy.chunks.push(copy.chunks.pop()!.slice());
    return copy;
  }
}

function grown(chunk: Uint32Array, length: number): Uint32Array {
  const longer = new Uint32Array(length);
  longer.set(chunk);
  return longer;
}

/** Creates a list, optionally with elements. */
export function intList(values: Iterable<number> = []): IntList {
  const list: IntList = { length: 0, store: new IntStore() };
  for (const value of values) append(list, value);
  return list;
}

/**
 * Returns an independent copy in O(1), for example for a message. Appends to one list do not affect the
 * other.
 */
export function copy(list: IntList): IntList {
  return { length: list.length, store: list.store };
}

/**
 * Creates lists that share their storage while their contents agree. Replicas append the same values in the
 * same order, so their elements are stored only once. A replica that diverges forks, like any other version.
 * This is a storage optimisation, not state, and it is a class so that Immer ignores it. @internal
 */
export class SharedLists {
  private readonly stores = new Map<number, Map<number, IntStore>>();

  /** Returns an empty list on the store with this two-part name. */
  handle(first: number, second: number): IntList {
    let inner = this.stores.get(first);
    if (inner === undefined) {
      inner = new Map();
      this.stores.set(first, inner);
    }
    let store = inner.get(second);
    if (store === undefined) {
      store = new IntStore();
      inner.set(second, store);
    }
    return { length: 0, store };
  }

  /** Stops sharing a list's store with new lists, so that it can be freed. */
  release(first: number, second: number, { store }: IntList): void {
    const inner = this.stores.get(first);
    if (inner?.get(second) === store) inner.delete(second);
  }
}

/** Appends a value. Throws `RangeError` unless it is an integer from 0 to 2^32 - 1. */
export function append(list: IntList, value: number): void {
  if (value >>> 0 !== value)
    throw new RangeError(`an IntList holds integers from 0 to 2^32 - 1; found ${value}`);
  const { length, store } = list;
  // Update the handle first, so that a frozen one throws before the store changes.
  list.length = length + 1;
  if (store.length === length) {
    store.push(value);
  } else if (!store.holds(length, value)) {
    // Another version has appended a different value here, so fork. With the same value, both keep sharing
    // the store.
    const fork = store.prefix(length);
    fork.push(value);
    list.store = fork;
  }
}

/** Returns the element at an index. Throws `RangeError` if the index is out of bounds. */
export function at(list: IntList, index: number): number {
  const { length, store } = list;
  if (!(index >= 0 && index < length)) throw new RangeError(`index ${index} of a list of ${length}`);
  return store.at(index);
}

/** Returns the last element, or undefined if the list is empty. */
export function last(list: IntList): number | undefined {
  const { length, store } = list;
  return length === 0 ? undefined : store.at(length - 1);
}

/**
 * Binary search in an ascending list: returns the index of the first element >= value, or the length if there
 * is none.
 */
export function lowerBound(list: IntList, value: number): number {
  const { length, store } = list;
  if (length === 0) return 0;
  if (store.small !== null) return searchIn(store.small, length, value);
  const chunks = store.chunks!;
  // Find the last chunk that starts below the value. The result is in that chunk or directly after it.
  // Index lookups are hot, so they avoid the callback of `firstWhere`.
  let low = 0;
  let high = (length - 1) >>> CHUNK_BITS;
  while (low < high) {
    const middle = (low + high + 1) >>> 1;
    if (chunks[middle]![0]! < value) low = middle;
    else high = middle - 1;
  }
  const start = low << CHUNK_BITS;
  return start + searchInChunk(chunks[low]!, Math.min(CHUNK_LENGTH, length - start), value);
}

// The two functions are identical, because V8 optimises an access only if it sees one kind of array. The
// search is branch-free to avoid mispredictions.
function searchIn(elements: readonly number[], length: number, value: number): number {
  let base = 0;
  let rest = length;
  while (rest > 1) {
    const half = rest >>> 1;
    base += half & -Number(elements[base + half - 1]! < value);
    rest -= half;
  }
  return base + Number(rest === 1 && elements[base]! < value);
}

function searchInChunk(elements: Uint32Array, length: number, value: number): number {
  let base = 0;
  let rest = length;
  while (rest > 1) {
    const half = rest >>> 1;
    base += half & -Number(elements[base + half - 1]! < value);
    rest -= half;
  }
  return base + Number(rest === 1 && elements[base]! < value);
}

/** Returns the elements from index `from` up to, but excluding, `to`. */
export function slice(list: IntList, from = 0, to: number = list.length): number[] {
  const { length, store } = list;
  const result: number[] = [];
  for (let i = Math.max(0, from); i < Math.min(to, length); i++) result.push(store.at(i));
  return result;
}

/** Iterates over the elements that exist when the iteration begins. */
export function* values(list: IntList): Generator<number> {
  const { length, store } = list;
  for (let i = 0; i < length; i++) yield store.at(i);
}
