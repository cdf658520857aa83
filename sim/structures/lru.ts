/**
 * An LRU cache with a limit in bytes and an optional limit on entries.
 *
 * Entries live in numbered slots of parallel arrays and are linked by slot number. That saves 56 bytes per
 * entry over objects linked by key, and a lookup per neighbour. Slots come in chunks, so a step in checked
 * mode, which changes at most four entries, copies only a few short arrays.
 *
 * Hot code: 90 bytes per entry.
 */

import { type GrowMap, get, growMap, remove, set } from "./grow-map.ts";

/**
 * An LRU cache for states, with a capacity in bytes. Use it through its functions; `usedBytes` may be read
 * directly.
 */
export interface Lru<K extends number | string, V> {
  readonly capacityBytes: number;
  readonly entriesMax: number;
  usedBytes: number;
  /** The slots at the two ends of the recency list, or `NONE`. */
  newest: number;
  oldest: number;
  /** The head of the free list, which is linked through `older`. */
  free: number;
  places: GrowMap<K, number>;
  chunks: LruChunk<K, V>[];
}

/** Parallel arrays. */
interface LruChunk<K, V> {
  keys: K[];
  /** Undefined in a free slot. */
  values: (V | undefined)[];
  sizesBytes: number[];
  newer: number[];
  older: number[];
}

const NONE = -1;
const CHUNK_BITS = 7;
const CHUNK_LENGTH = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK_LENGTH - 1;

/** Creates an empty cache. `entriesMax` also limits the number of entries. */
export function lru<K extends number | string, V>(
  capacityBytes: number,
  entriesMax: number = Number.MAX_SAFE_INTEGER,
): Lru<K, V> {
  if (!(entriesMax >= 1)) throw new RangeError(`a cache must hold at least one entry, not ${entriesMax}`);
  return {
    capacityBytes,
    entriesMax,
    usedBytes: 0,
    newest: NONE,
    oldest: NONE,
    free: NONE,
    places: growMap(),
    chunks: [],
  };
}

/** Returns the value of a key and marks it as most recently used. Returns undefined on a miss. */
export function lruGet<K extends number | string, V>(cache: Lru<K, V>, key: K): V | undefined {
  const slot = get(cache.places, key);
  if (slot === undefined) return undefined;
  touch(cache, slot);
  return chunkOf(cache, slot).values[slot & CHUNK_MASK];
}

/** Returns the value of a key without marking it as used. */
export function lruPeek<K extends number | string, V>(cache: Lru<K, V>, key: K): V | undefined {
  const slot = get(cache.places, key);
  return slot === undefined ? undefined : chunkOf(cache, slot).values[slot & CHUNK_MASK];
}

/**
 * Inserts a value as the most recently used, and evicts the oldest entries until the cache is within its
 * limits. Returns the number of evictions. A value larger than the cache is not stored, and its key is
 * removed.
 */
export function lruPut<K extends number | string, V>(
  cache: Lru<K, V>,
  key: K,
  value: V,
  sizeBytes: number,
): number {
  if (!(sizeBytes >= 0))
    throw new RangeError(`the size of a cached value must not be negative; found ${sizeBytes}`);
  if (sizeBytes > cache.capacityBytes) {
    lruRemove(cache, key);
    return 0;
  }
  const slot = get(cache.places, key);
  if (slot !== undefined) {
    const { values, sizesBytes } = chunkOf(cache, slot);
    cache.usedBytes += sizeBytes - sizesBytes[slot & CHUNK_MASK]!;
    values[slot & CHUNK_MASK] = value;
    sizesBytes[slot & CHUNK_MASK] = sizeBytes;
    touch(cache, slot);
  } else {
    cache.usedBytes += sizeBytes;
    const taken = takeSlot(cache, key, value, sizeBytes);
    set(cache.places, key, taken);
    lead(cache, taken);
  }
  let evicted = 0;
  // The new entry fits on its own, so it is never evicted here.
  while (cache.usedBytes > cache.capacityBytes || cache.places.size > cache.entriesMax) {
    lruRemove(cache, lruOldest(cache)!);
    evicted++;
  }
  return evicted;
}

/** Removes a key. Returns whether it was present. */
export function lruRemove<K extends number | string, V>(cache: Lru<K, V>, key: K): boolean {
  const slot = get(cache.places, key);
  if (slot === undefined) return false;
  unlink(cache, slot);
  const chunk = chunkOf(cache, slot);
  cache.usedBytes -= chunk.sizesBytes[slot & CHUNK_MASK]!;
  chunk.values[slot & CHUNK_MASK] = undefined;
  chunk.older[slot & CHUNK_MASK] = cache.free;
  cache.free = slot;
  return remove(cache.places, key);
}

/** Returns the number of entries. */
export function lruSize<K extends number | string, V>(cache: Lru<K, V>): number {
  return cache.places.size;
}

/** Returns the least recently used key, or undefined if the cache is empty. */
export function lruOldest<K extends number | string, V>(cache: Lru<K, V>): K | undefined {
  const { oldest } = cache;
  return oldest === NONE ? undefined : chunkOf(cache, oldest).keys[oldest & CHUNK_MASK];
}

function chunkOf<K extends number | string, V>({ chunks }: Lru<K, V>, slot: number): LruChunk<K, V> {
  return chunks[slot >>> CHUNK_BITS]!;
}

/** Stores an entry in a free or new slot, without linking it. Returns the slot. */
function takeSlot<K extends number | string, V>(
  cache: Lru<K, V>,
  key: K,
  value: V,
  sizeBytes: number,
): number {
  const { chunks, free } = cache;
  if (free !== NONE) {
    const { keys, values, sizesBytes, older } = chunkOf(cache, free);
    const within = free & CHUNK_MASK;
    cache.free = older[within]!;
    keys[within] = key;
    values[within] = value;
    sizesBytes[within] = sizeBytes;
    return free;
  }
  if (chunks.length === 0 || chunks.at(-1)!.keys.length === CHUNK_LENGTH)
    chunks.push({ keys: [], values: [], sizesBytes: [], newer: [], older: [] });
  const chunk = chunks.at(-1)!;
  const slot = (chunks.length - 1) * CHUNK_LENGTH + chunk.keys.length;
  chunk.keys.push(key);
  chunk.values.push(value);
  chunk.sizesBytes.push(sizeBytes);
  chunk.newer.push(NONE);
  chunk.older.push(NONE);
  return slot;
}

function touch<K extends number | string, V>(cache: Lru<K, V>, slot: number): void {
  if (cache.newest === slot) return;
  unlink(cache, slot);
  lead(cache, slot);
}

/** Links an unlinked slot as the most recently used. */
function lead<K extends number | string, V>(cache: Lru<K, V>, slot: number): void {
  const { newest } = cache;
  const { newer, older } = chunkOf(cache, slot);
  newer[slot & CHUNK_MASK] = NONE;
  older[slot & CHUNK_MASK] = newest;
  if (newest === NONE) cache.oldest = slot;
  else chunkOf(cache, newest).newer[newest & CHUNK_MASK] = slot;
  cache.newest = slot;
}

function unlink<K extends number | string, V>(cache: Lru<K, V>, slot: number): void {
  const chunk = chunkOf(cache, slot);
  const newer = chunk.newer[slot & CHUNK_MASK]!;
  const older = chunk.older[slot & CHUNK_MASK]!;
  if (newer === NONE) cache.newest = older;
  else chunkOf(cache, newer).older[newer & CHUNK_MASK] = older;
  if (older === NONE) cache.oldest = newer;
  else chunkOf(cache, older).newer[older & CHUNK_MASK] = newer;
}
