/**
 * Maps pairs of 32-bit integers to non-negative integers. It is one flat array, so a small table stays in the
 * CPU cache, where a Map of Maps would not.
 *
 * Hot code, guarded by `npm run bench -- --only explore`.
 */

const SLOT = 3;

export class PairTable {
  size = 0;
  /** Each slot is the pair, and the value plus 1, which is 0 in a free slot. */
  private slots = new Int32Array(SLOT * 64);
  private mask = 63;

  /** Returns -1 if the pair has no value. */
  get(first: number, second: number): number {
    return this.slots[this.slotOf(first, second) + 2]! - 1;
  }

  set(first: number, second: number, value: number): void {
    if (2 * this.size > this.mask) this.grow();
    const { slots } = this;
    const slot = this.slotOf(first, second);
    if (slots[slot + 2] === 0) this.size++;
    slots[slot] = first;
    slots[slot + 1] = second;
    slots[slot + 2] = value + 1;
  }

  private slotOf(first: number, second: number): number {
    const { slots, mask } = this;
    const hash = Math.imul(Math.imul(first, 0x85ebca6b) ^ second, 0x9e3779b1);
    for (let index = (hash ^ (hash >>> 15)) & mask; ; index = (index + 1) & mask) {
      const slot = SLOT * index;
      if (slots[slot + 2] === 0 || (slots[slot] === first && slots[slot + 1] === second)) return slot;
    }
  }

  private grow(): void {
    const old = this.slots;
    this.slots = new Int32Array(2 * old.length);
    this.mask = 2 * this.mask + 1;
    this.size = 0;
    for (let slot = 0; slot < old.length; slot += SLOT)
      if (old[slot + 2] !== 0) this.set(old[slot]!, old[slot + 1]!, old[slot + 2]! - 1);
  }
}
