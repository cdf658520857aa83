/**
 * The event queue: a ladder queue over parallel typed arrays. This is the hottest code in the project.
 * Measure before and after any change with `npm run bench` (bench/hold.ts compares it with C++, and
 * bench/floor.ts tries awkward delay distributions).
 *
 * An event is a slot: an index into the arrays `times`, `targets`, `sources`, `metas` and `payloads`, so it
 * needs no object or closure. Events are popped in time order, and FIFO among equal times. No sequence number
 * is stored. The FIFO order follows from the three places where events wait:
 *
 * - The **bottom** holds at most 32 events, sorted in descending order and popped from the end. A small queue
 *   uses nothing else.
 * - The **ring** is a FIFO of events for exactly the current time: zero-delay events, and long runs of equal
 *   times. Events of the same time in the bottom are older.
 * - Each **level** is a row of equal-width buckets, followed by one overflow bucket for all later times. A
 *   level subdivides the bucket that the level above is draining. A bucket is a linked list through `next`,
 *   newest first.
 *
 * When the bottom and the ring are empty, the next bucket is sorted into the bottom. If it is too long, it is
 * spread over a finer level instead. An overflow bucket is spread over its own level again.
 *
 * The bucket index is a monotone function of the time, so equal times always share a bucket and buckets never
 * overlap, regardless of rounding.
 */

import { DEAD, EventSlots, UNMARKED, widened } from "./event-slots.ts";
import { SlotRing } from "./slot-ring.ts";

/**
 * The capacity of the bottom, and so the longest bucket that is sorted rather than spread. A larger bottom is
 * slower than buckets: 66 ns per event with 60 pending, against 52 ns.
 */
const BOTTOM_MAX = 32;
const BUCKETS_MIN = 64;
const BUCKETS_MAX = 1 << 20;
/**
 * Each level is at least 64 times finer than the one above, so doubles run out of precision long before this
 * depth.
 */
const LEVELS_MAX = 400;

/**
 * Offsets of a level's fields in `shape`: its start time, its buckets per unit of time, and its first
 * undrained bucket.
 */
const START = 0;
const SCALE = 1;
const CURSOR = 2;
const SHAPE = 3;

export class EventQueue extends EventSlots {
  /** The time of the last popped event. It is stored in an array so that V8 never boxes it. */
  private readonly clock = new Float64Array(1);

  private readonly bottomTimes = new Float64Array(BOTTOM_MAX + 1);
  private readonly bottomSlots = new Int32Array(BOTTOM_MAX + 1);
  private bottomCount = 0;

  private readonly ring = new SlotRing();

  private depth = 0;
  private readonly shape = new Float64Array(SHAPE * LEVELS_MAX);
  /**
   * For each level, the newest slot of each bucket. `overflows` has the index of the level's overflow bucket.
   */
  private readonly heads: Int32Array[] = [];
  private readonly overflows = new Int32Array(LEVELS_MAX);

  /** The output of `gather`: the slots and times of a bucket, and the minimum and maximum time. */
  private gatheredSlots = new Int32Array(4 * BOTTOM_MAX);
  private gatheredTimes = new Float64Array(4 * BOTTOM_MAX);
  private readonly extremes = new Float64Array(2);

  /** The time of the last event popped. */
  get now(): number {
    return this.clock[0]!;
  }

  /**
   * Adds an event and returns its slot. The time must not be before that of the last popped event. The method
   * is small enough to be inlined, and passes the time to `place` through the slot to avoid boxing it.
   */
  push(time: number, target: number, source: number, meta: number, payload: unknown): number {
    if (this.free < 0) this.grow();
    const slot = this.free;
    this.free = this.next[slot]!;
    this.times[slot] = time;
    // `| 0` keeps V8 from converting these integers to doubles and back.
    this.targets[slot] = target | 0;
    this.sources[slot] = source | 0;
    this.metas[slot] = meta | 0;
    if (payload !== undefined) {
      this.hasPayloads = true;
      this.payloads[slot] = payload;
    } else if (this.hasPayloads) this.payloads[slot] = undefined;
    this.size++;
    this.place(slot);
    return slot;
  }

  /**
   * Removes the earliest event and returns its slot, or returns -1 if that event is later than `limit`. The
   * slot's fields stay valid until the next push, pop or cancel.
   */
  pop(limit: number): number {
    this.forgetPopped();
    const clock = this.clock;
    for (;;) {
      let slot: number;
      let time: number;
      const last = this.bottomCount - 1;
      if (last >= 0 && (this.ring.count === 0 || this.bottomTimes[last]! <= clock[0]!)) {
        time = this.bottomTimes[last]!;
        if (time > limit) return -1;
        slot = this.bottomSlots[last]!;
        this.bottomCount = last;
      } else if (this.ring.count > 0) {
        time = clock[0]!;
        if (time > limit) return -1;
        slot = this.ring.shift();
      } else {
        if (this.depth === 0 || !this.refill(limit)) return -1;
        continue;
      }
      this.next[slot] = this.free;
      this.free = slot;
      if (this.hasTickets) {
        const mark = this.marks[slot]!;
        this.marks[slot] = UNMARKED;
        if (mark === DEAD) {
          this.dead--;
          continue;
        }
      }
      clock[0] = time;
      this.size--;
      return slot;
    }
  }

  /**
   * Whether another event, possibly a cancelled one, has the time of the last popped event. Equal times share
   * a bucket, so such an event is in the bottom or the ring.
   */
  get hasTie(): boolean {
    const last = this.bottomCount - 1;
    return this.ring.count > 0 || (last >= 0 && this.bottomTimes[last]! <= this.clock[0]!);
  }

  /** Cancels the event of a ticket. Returns false if it has already fired or been cancelled. */
  cancel(ticket: number): boolean {
    if (!this.kill(ticket)) return false;
    if (this.dead > this.size && this.dead > BOTTOM_MAX) this.compact();
    return true;
  }

  /**
   * Writes the slots of the next events into `slots`, for prefetching, and returns their count. They are only
   * roughly in order, come from the finest level at most, and may include cancelled events.
   */
  upcoming(slots: Int32Array): number {
    let count = 0;
    while (count < this.bottomCount && count < slots.length) {
      slots[count] = this.bottomSlots[this.bottomCount - 1 - count]!;
      count++;
    }
    for (let i = 0; i < this.ring.count && count < slots.length; i++) slots[count++] = this.ring.at(i);
    if (this.depth === 0) return count;
    const level = this.depth - 1;
    const heads = this.heads[level]!;
    const overflow = this.overflows[level]!;
    for (let bucket = this.shape[SHAPE * level + CURSOR]! | 0; bucket < overflow; bucket++) {
      for (let slot = heads[bucket]!; slot >= 0; slot = this.next[slot]!) {
        if (count === slots.length) return count;
        slots[count++] = slot;
      }
    }
    return count;
  }

  /**
   * Visits the live events in the order in which they would be popped. Pushing them in this order into a
   * queue that was `reset` to the same time restores this one.
   */
  forEachInOrder(visit: (slot: number) => void): void {
    const slots: number[] = [];
    for (let i = this.bottomCount - 1; i >= 0; i--) slots.push(this.bottomSlots[i]!);
    for (let i = 0; i < this.ring.count; i++) slots.push(this.ring.at(i));
    for (let level = this.depth - 1; level >= 0; level--) {
      for (let bucket = 0; bucket <= this.overflows[level]!; bucket++) {
        const newestFirst: number[] = [];
        for (let slot = this.heads[level]![bucket]!; slot >= 0; slot = this.next[slot]!)
          newestFirst.push(slot);
        for (let i = newestFirst.length - 1; i >= 0; i--) slots.push(newestFirst[i]!);
      }
    }
    const live = slots.filter((slot) => this.marks[slot] !== DEAD);
    // The sort is stable, and events with equal times are already in FIFO order.
    live.sort((a, b) => this.times[a]! - this.times[b]!);
    for (const slot of live) visit(slot);
  }

  /** Removes all events and sets the current time. */
  reset(now: number): void {
    for (let level = 0; level < this.depth; level++) this.heads[level]!.fill(-1);
    this.depth = 0;
    this.bottomCount = 0;
    this.ring.count = 0;
    this.releaseAll();
    this.clock[0] = now;
  }

  /** Inserts a new event into the ring, a bucket or the bottom. */
  private place(slot: number): void {
    const time = this.times[slot]!;
    if (!(time > this.clock[0]!)) {
      this.placeNow(slot);
      return;
    }
    const shape = this.shape;
    const depth = this.depth;
    for (let level = 0, at = 0; level < depth; level++, at += SHAPE) {
      const position = (time - shape[at + START]!) * shape[at + SCALE]!;
      if (position >= shape[at + CURSOR]!) {
        const heads = this.heads[level]!;
        const overflow = this.overflows[level]!;
        const bucket = position < overflow ? position | 0 : overflow;
        this.next[slot] = heads[bucket]!;
        heads[bucket] = slot;
        return;
      }
    }
    const bottomTimes = this.bottomTimes;
    const bottomSlots = this.bottomSlots;
    let i = this.bottomCount++;
    while (i > 0 && bottomTimes[i - 1]! <= time) {
      bottomTimes[i] = bottomTimes[i - 1]!;
      bottomSlots[i] = bottomSlots[i - 1]!;
      i--;
    }
    bottomTimes[i] = time;
    bottomSlots[i] = slot;
    if (this.bottomCount > BOTTOM_MAX) this.spill();
  }

  /**
   * Inserts an event for the current time. All older events of this time are already in the bottom or the
   * ring.
   */
  private placeNow(slot: number): void {
    const time = this.times[slot]!;
    if (time !== this.now) throw new RangeError(`event at ${time}, before the current time ${this.now}`);
    this.ring.push(slot);
  }

  /**
   * Moves an overfull bottom to a new finest level. The level starts at the current time, so that every later
   * push finds a bucket. Events that are due now stay in the bottom, because they must be popped before those
   * in the ring.
   */
  private spill(): void {
    const now = this.clock[0]!;
    const { bottomTimes, bottomSlots } = this;
    let count = this.bottomCount;
    while (count > 0 && bottomTimes[count - 1]! <= now) count--;
    if (count === 0) return;
    const kept = this.bottomCount - count;
    // The bottom's descending order puts the newest of equal times first, as `spread` expects.
    this.gatheredSlots.set(bottomSlots.subarray(0, count));
    this.gatheredTimes.set(bottomTimes.subarray(0, count));
    this.extremes[0] = now;
    this.extremes[1] = bottomTimes[0]!;
    bottomTimes.copyWithin(0, count, this.bottomCount);
    bottomSlots.copyWithin(0, count, this.bottomCount);
    this.bottomCount = kept;
    this.spread(this.depth++, count);
  }

  /**
   * Refills the empty bottom or ring with the earliest events of the levels. Returns false, and changes
   * nothing, if they are later than `limit`. A bucket is opened only to pop its first event, which guarantees
   * that no later push falls before it.
   */
  private refill(limit: number): boolean {
    while (this.depth > 0) {
      const level = this.depth - 1;
      const heads = this.heads[level]!;
      const overflow = this.overflows[level]!;
      const at = SHAPE * level + CURSOR;
      let bucket = this.shape[at]! | 0;
      while (bucket < overflow && heads[bucket]! < 0) bucket++;
      const head = heads[bucket]!;
      if (head < 0) {
        this.depth = level;
        continue;
      }
      const count = bucket === overflow && this.isLong(head) ? BOTTOM_MAX + 1 : this.sortIntoBottom(head);
      if (count > BOTTOM_MAX) {
        if (this.openLong(level, bucket, limit)) continue;
        return this.ring.count > 0;
      }
      if (this.bottomTimes[count - 1]! > limit) return false;
      this.bottomCount = count;
      heads[bucket] = -1;
      if (bucket < overflow) this.shape[at] = bucket + 1;
      else this.depth = level;
      return true;
    }
    return false;
  }

  /**
   * Insertion-sorts a bucket into the bottom, leaving the bucket intact. Returns the count, which exceeds
   * `BOTTOM_MAX` if the bucket is too long.
   */
  private sortIntoBottom(head: number): number {
    const { times, next, bottomTimes, bottomSlots } = this;
    let count = 0;
    for (let slot = head; slot >= 0; slot = next[slot]!) {
      if (count === BOTTOM_MAX) return BOTTOM_MAX + 1;
      const time = times[slot]!;
      let i = count++;
      // The list is newest first, so an older event goes after its equals, nearer the end that is popped.
      while (i > 0 && bottomTimes[i - 1]! < time) {
        bottomTimes[i] = bottomTimes[i - 1]!;
        bottomSlots[i] = bottomSlots[i - 1]!;
        i--;
      }
      bottomTimes[i] = time;
      bottomSlots[i] = slot;
    }
    return count;
  }

  /**
   * Whether a bucket is too long for the bottom. Only overflow buckets are checked in advance, because others
   * rarely are.
   */
  private isLong(head: number): boolean {
    let count = 0;
    for (let slot = head; slot >= 0 && count <= BOTTOM_MAX; slot = this.next[slot]!) count++;
    return count > BOTTOM_MAX;
  }

  /**
   * Opens the next bucket of the finest level, which is too long to sort. Returns whether `refill` should
   * continue. It stops if the bucket is later than `limit`, or if all its times are equal and it went into
   * the ring.
   */
  private openLong(level: number, bucket: number, limit: number): boolean {
    const heads = this.heads[level]!;
    const count = this.gather(heads[bucket]!);
    // The bucket may be short enough now that its cancelled events are gone.
    if (count <= BOTTOM_MAX || this.extremes[0]! > limit) {
      this.relink(heads, bucket, count);
      return count <= BOTTOM_MAX;
    }
    heads[bucket] = -1;
    if (bucket < this.overflows[level]!) this.shape[SHAPE * level + CURSOR] = bucket + 1;
    else this.depth = level;
    if (this.extremes[0] === this.extremes[1]) {
      this.moveIntoRing(count);
      return false;
    }
    this.spread(this.depth++, count);
    return true;
  }

  /** Copies a bucket to the gathered arrays, newest first, and frees cancelled events. Returns the count. */
  private gather(head: number): number {
    const { times, next, marks } = this;
    const watchDead = this.dead > 0;
    let slots = this.gatheredSlots;
    let gatheredTimes = this.gatheredTimes;
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    let count = 0;
    for (let slot = head, following: number; slot >= 0; slot = following) {
      following = next[slot]!;
      if (watchDead && marks[slot] === DEAD) {
        this.freeCancelled(slot);
        continue;
      }
      if (count === slots.length) {
        this.growGathered();
        slots = this.gatheredSlots;
        gatheredTimes = this.gatheredTimes;
      }
      const time = times[slot]!;
      if (time < min) min = time;
      if (time > max) max = time;
      slots[count] = slot;
      gatheredTimes[count++] = time;
    }
    this.extremes[0] = min;
    this.extremes[1] = max;
    return count;
  }

  /** Links the gathered events back into a bucket. */
  private relink(heads: Int32Array, bucket: number, count: number): void {
    let older = -1;
    for (let i = count - 1; i >= 0; i--) {
      const slot = this.gatheredSlots[i]!;
      this.next[slot] = older;
      older = slot;
    }
    heads[bucket] = older;
  }

  /** Moves a long run of equal times into the ring. It is already in order, so it needs no sorting. */
  private moveIntoRing(count: number): void {
    for (let i = count - 1; i >= 0; i--) this.ring.push(this.gatheredSlots[i]!);
    this.clock[0] = this.extremes[0]!;
  }

  /** Distributes the gathered events over the buckets of an empty level. */
  private spread(level: number, count: number): void {
    let buckets = BUCKETS_MIN;
    while (buckets < count && buckets < BUCKETS_MAX) buckets *= 2;
    const heads = this.bucketsOf(level, buckets);
    const start = this.extremes[0]!;
    const width = Math.min(this.extremes[1]! - start, Number.MAX_VALUE) / buckets;
    const scale = 1 / width;
    if (level === LEVELS_MAX || scale === Number.POSITIVE_INFINITY) {
      throw new RangeError(`event times from ${start} to ${this.extremes[1]} are too close to tell apart`);
    }
    this.shape[SHAPE * level + START] = start;
    this.shape[SHAPE * level + SCALE] = scale;
    this.shape[SHAPE * level + CURSOR] = 0;
    const { next, gatheredSlots, gatheredTimes } = this;
    for (let i = count - 1; i >= 0; i--) {
      const position = (gatheredTimes[i]! - start) * scale;
      const bucket = position < buckets ? position | 0 : buckets;
      const slot = gatheredSlots[i]!;
      next[slot] = heads[bucket]!;
      heads[bucket] = slot;
    }
  }

  /** Returns the empty buckets of a level, reusing its earlier array if that is large enough. */
  private bucketsOf(level: number, buckets: number): Int32Array {
    this.overflows[level] = buckets;
    let heads = this.heads[level];
    if (heads === undefined || heads.length <= buckets) {
      heads = new Int32Array(buckets + 1).fill(-1);
      this.heads[level] = heads;
    }
    return heads;
  }

  /** Frees all cancelled events. */
  private compact(): void {
    this.forgetPopped();
    this.bottomCount = this.compactBottom();
    const ringCount = this.ring.count;
    for (let i = 0; i < ringCount; i++) {
      const slot = this.ring.shift();
      if (this.marks[slot] === DEAD) this.freeCancelled(slot);
      else this.ring.push(slot);
    }
    for (let level = 0; level < this.depth; level++) {
      const heads = this.heads[level]!;
      for (let bucket = 0; bucket <= this.overflows[level]!; bucket++) {
        if (heads[bucket]! >= 0) this.relink(heads, bucket, this.gather(heads[bucket]!));
      }
    }
  }

  private compactBottom(): number {
    let kept = 0;
    for (let i = 0; i < this.bottomCount; i++) {
      const slot = this.bottomSlots[i]!;
      if (this.marks[slot] === DEAD) {
        this.freeCancelled(slot);
        continue;
      }
      this.bottomTimes[kept] = this.bottomTimes[i]!;
      this.bottomSlots[kept++] = slot;
    }
    return kept;
  }

  private growGathered(): void {
    const capacity = 2 * this.gatheredSlots.length;
    this.gatheredSlots = widened(this.gatheredSlots, new Int32Array(capacity));
    this.gatheredTimes = widened(this.gatheredTimes, new Float64Array(capacity));
  }
}
