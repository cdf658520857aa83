/**
 * Numbers 64-bit fingerprints from 0 in the order in which they are added, with 15 to 23 bytes each.
 *
 * The table is split into shards that grow one at a time, so growing never needs much extra memory. Each
 * shard uses open addressing, and a slot holds the two halves and the number, so a lookup is one cache miss.
 *
 * Hot code, guarded by `npm run bench -- --only explore`.
 */

const SHARD_MASK = 255;
const SLOT = 3;
const SLOTS_MIN = 4;
const LOAD_MAX = 0.8;
const GROWTH = 1.5;
const SLOT_PER_HASH = 2 ** -32 / SLOT;

export class FingerprintTable {
  size = 0;
  /** Each slot is the low half, the high half, and the number plus 1, which is 0 in a free slot. */
  private readonly shards: Int32Array[] = new Array(SHARD_MASK + 1).fill(new Int32Array(0));
  private readonly counts = new Int32Array(SHARD_MASK + 1);

  /** Returns the number of a fingerprint, or -1. */
  find(low: number, high: number): number {
    const shard = this.shards[high & SHARD_MASK]!;
    return shard.length === 0 ? -1 : shard[slotOf(shard, low, high) + 2]! - 1;
  }

  /** Returns the number of a fingerprint. A new one gets the previous `size`. */
  add(low: number, high: number): number {
    const index = high & SHARD_MASK;
    let shard = this.shards[index]!;
    if ((this.counts[index]! + 1) * SLOT > shard.length * LOAD_MAX) shard = this.grow(index);
    const slot = slotOf(shard, low, high);
    if (shard[slot + 2] !== 0) return shard[slot + 2]! - 1;
    shard[slot] = low;
    shard[slot + 1] = high;
    shard[slot + 2] = ++this.size;
    this.counts[index]!++;
    return this.size - 1;
  }

  private grow(index: number): Int32Array {
    const old = this.shards[index]!;
    // Shards start at different sizes. Otherwise all would grow at once, and memory would rise in steps.
    const slots = old.length === 0 ? SLOTS_MIN + (index % 13) : Math.ceil((old.length / SLOT) * GROWTH);
    const shard = new Int32Array(SLOT * slots);
    for (let from = 0; from < old.length; from += SLOT) {
      if (old[from + 2] === 0) continue;
      const to = slotOf(shard, old[from]!, old[from + 1]!);
      shard[to] = old[from]!;
      shard[to + 1] = old[from + 1]!;
      shard[to + 2] = old[from + 2]!;
    }
    this.shards[index] = shard;
    return shard;
  }
}

/** Returns the offset of the fingerprint's slot, or of the free slot where it belongs. */
function slotOf(shard: Int32Array, low: number, high: number): number {
  const { length } = shard;
  let slot = SLOT * (((low >>> 0) * length * SLOT_PER_HASH) | 0);
  while (shard[slot + 2] !== 0 && (shard[slot] !== low || shard[slot + 1] !== high)) {
    slot += SLOT;
    if (slot === length) slot = 0;
  }
  return slot;
}
