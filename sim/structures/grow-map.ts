/**
 * A map for states with up to millions of entries. Immer copies a whole native Map on a step's first write.
 * With this structure it copies one leaf of at most 512 entries and, at a million entries, two arrays of 64.
 *
 * It is a hash trie with 6 bits per level and native Maps as leaves. It starts as a single Map, and a leaf
 * splits when it is full. Leaves are never merged, because a map that was large tends to grow again. Later
 * steps may modify the values. The iteration order is deterministic and the same in both modes, but is not
 * the insertion order.
 *
 * Hot code: get and set take 25 ns with a thousand entries and 300 ns with a million (a native Map takes 25
 * and 150), or 8 and 30 µs per step in checked mode. An entry needs 40 bytes.
 */

/**
 * A map for states with up to millions of entries. Use it through its functions; `size` may be read directly.
 */
export interface GrowMap<K extends number | string, V> {
  size: number;
  root: Node<K, V>;
}

type Node<K, V> = Map<K, V> | Node<K, V>[];

const LEVEL_BITS = 6;
const FANOUT = 1 << LEVEL_BITS;
const LEVEL_MASK = FANOUT - 1;
const LEVELS_MAX = 5;
const LEAF_SIZE_MAX = 512;
/** 64 consecutive numeric keys share a leaf, so that sequential log positions find it in the CPU cache. */
const NEIGHBOUR_BITS = 6;

/** Creates a map, optionally with entries. */
export function growMap<K extends number | string, V>(
  entriesOf: Iterable<readonly [K, V]> = [],
): GrowMap<K, V> {
  const map: GrowMap<K, V> = { size: 0, root: new Map() };
  for (const [key, value] of entriesOf) set(map, key, value);
  return map;
}

/** Returns the value of a key, or undefined. */
export function get<K extends number | string, V>(map: GrowMap<K, V>, key: K): V | undefined {
  return leafOf(map.root, key).get(key);
}

/** Whether the map contains a key. */
export function has<K extends number | string, V>(map: GrowMap<K, V>, key: K): boolean {
  return leafOf(map.root, key).has(key);
}

/** Sets or replaces the value of a key. */
export function set<K extends number | string, V>(map: GrowMap<K, V>, key: K, value: V): void {
  const leaf = leafOf(map.root, key);
  const before = leaf.size;
  leaf.set(key, value);
  if (leaf.size === before) return;
  map.size++;
  if (before === LEAF_SIZE_MAX) split(map, key, leaf);
}

/** Removes a key. Returns whether it was present. */
export function remove<K extends number | string, V>(map: GrowMap<K, V>, key: K): boolean {
  if (!leafOf(map.root, key).delete(key)) return false;
  map.size--;
  return true;
}

/** Iterates over the entries in a deterministic order. The map must not change during the iteration. */
export function entries<K extends number | string, V>(map: GrowMap<K, V>): Generator<[K, V]> {
  return entriesBelow(map.root);
}

function* entriesBelow<K, V>(node: Node<K, V>): Generator<[K, V]> {
  if (!Array.isArray(node)) yield* node;
  else for (const child of node) yield* entriesBelow(child);
}

function leafOf<K extends number | string, V>(root: Node<K, V>, key: K): Map<K, V> {
  if (!Array.isArray(root)) return root;
  let hash = hashOf(key);
  let node: Node<K, V> = root;
  do {
    node = node[hash & LEVEL_MASK]!;
    hash >>>= LEVEL_BITS;
  } while (Array.isArray(node));
  return node;
}

/** Replaces the leaf that holds the key with a node of smaller leaves. */
function split<K extends number | string, V>(map: GrowMap<K, V>, key: K, leaf: Map<K, V>): void {
  let hash = hashOf(key);
  let level = 0;
  let parent: Node<K, V>[] | undefined;
  let place = 0;
  for (let node = map.root; Array.isArray(node); node = node[place]!) {
    parent = node;
    place = hash & LEVEL_MASK;
    hash >>>= LEVEL_BITS;
    level++;
  }
  // Keys whose hashes collide on all levels stay in one leaf. Only an adversarial set of keys gets here.
  if (level === LEVELS_MAX) return;
  const leaves = Array.from({ length: FANOUT }, () => new Map<K, V>());
  for (const [each, value] of leaf)
    leaves[(hashOf(each) >>> (level * LEVEL_BITS)) & LEVEL_MASK]!.set(each, value);
  if (parent === undefined) map.root = leaves;
  else parent[place] = leaves;
}

function hashOf(key: number | string): number {
  let hash: number;
  if (typeof key === "number") {
    hash =
      Math.imul((key | 0) >> NEIGHBOUR_BITS, 0x9e3779b1) ^ Math.imul((key / 4_294_967_296) | 0, 0x85ebca6b);
  } else {
    hash = 0x811c9dc5;
    for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193);
  }
  // MurmurHash3's finaliser, because the levels use the low bits first.
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
