/**
 * The storage of the event queue: each pending event is a slot in parallel typed arrays, so it needs no
 * object or closure. Hot code, guarded by the benchmarks of sim/events/event-queue.ts. This is a base class
 * rather than a member so that each field is a single load away.
 *
 * The free list is LIFO, so the next slot to be used is still in the CPU cache.
 */

/** A ticket packs a 29-bit serial number and a 24-bit slot into one double. */
const SLOTS_MAX = 1 << 24;
const SERIAL_MAX = 2 ** 29 - 1;
const CAPACITY_MIN = 256;

/** Values of `marks` that are not serial numbers of tickets. */
export const UNMARKED = 0;
export const DEAD = -1;

export class EventSlots {
  /** The fields of the events, by slot. Growth replaces the arrays: read them through the queue. */
  times = new Float64Array(0);
  targets = new Int32Array(0);
  sources = new Int32Array(0);
  metas = new Int32Array(0);
  payloads: unknown[] = [];
  /** Live events: neither popped nor cancelled. */
  size = 0;

  /** The next slot in the same bucket or in the free list. */
  protected next = new Int32Array(0);
  protected free = -1;
  /** For each slot: `UNMARKED`, `DEAD` (cancelled), or the serial number of its ticket. */
  protected marks = new Int32Array(0);
  /** Cancelled events that still occupy a slot. */
  protected dead = 0;
  /**
   * Whether any event ever had a ticket or a payload. A queue that uses neither never touches their arrays.
   */
  protected hasTickets = false;
  protected hasPayloads = false;
  private serial = 0;

  constructor() {
    this.grow();
  }

  /**
   * Returns a ticket with which the event in `slot` can be cancelled. A new ticket invalidates the event's
   * earlier one.
   */
  ticket(slot: number): number {
    this.hasTickets = true;
    this.serial = this.serial === SERIAL_MAX ? 1 : this.serial + 1;
    this.marks[slot] = this.serial;
    return this.serial * SLOTS_MAX + slot;
  }

  /** Marks the event of a ticket as cancelled. Returns false if it has already fired or been cancelled. */
  protected kill(ticket: number): boolean {
    const serial = Math.floor(ticket / SLOTS_MAX);
    const slot = ticket - serial * SLOTS_MAX;
    if (serial <= 0 || this.marks[slot] !== serial) return false;
    this.marks[slot] = DEAD;
    if (this.hasPayloads) this.payloads[slot] = undefined;
    this.size--;
    this.dead++;
    return true;
  }

  /** Frees the slot of a cancelled event. */
  protected freeCancelled(slot: number): void {
    this.marks[slot] = UNMARKED;
    this.dead--;
    this.next[slot] = this.free;
    this.free = slot;
  }

  /**
   * Releases the payload of the last popped event for garbage collection. Only the most recently freed slot
   * can hold one.
   */
  protected forgetPopped(): void {
    if (this.hasPayloads && this.free >= 0) this.payloads[this.free] = undefined;
  }

  /** Frees all slots. The serial number is not reset, so earlier tickets stay invalid. */
  protected releaseAll(): void {
    this.size = 0;
    this.dead = 0;
    this.marks.fill(UNMARKED);
    this.payloads.fill(undefined);
    this.free = -1;
    this.freeFrom(0);
  }

  protected grow(): void {
    const before = this.times.length;
    const capacity = Math.max(2 * before, CAPACITY_MIN);
    if (capacity > SLOTS_MAX) throw new RangeError(`more than ${SLOTS_MAX} pending events`);
    this.times = widened(this.times, new Float64Array(capacity));
    this.targets = widened(this.targets, new Int32Array(capacity));
    this.sources = widened(this.sources, new Int32Array(capacity));
    this.metas = widened(this.metas, new Int32Array(capacity));
    this.next = widened(this.next, new Int32Array(capacity));
    this.marks = widened(this.marks, new Int32Array(capacity));
    while (this.payloads.length < capacity) this.payloads.push(undefined);
    this.freeFrom(before);
  }

  /** Adds every slot from `first` to the free list, with the lowest at its head. */
  private freeFrom(first: number): void {
    for (let slot = this.times.length - 1; slot >= first; slot--) {
      this.next[slot] = this.free;
      this.free = slot;
    }
  }
}

/** Copies a typed array into a larger one. */
export function widened<A extends Float64Array | Int32Array>(from: A, to: A): A {
  to.set(from);
  return to;
}
