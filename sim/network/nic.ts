/**
 * A network interface: an outgoing and an incoming line, each with a fixed bit rate.
 *
 * A message books the line when it is sent, for the time at which it will be ready. Steps do not end in the
 * order in which they begin, so bookings arrive out of order. A line therefore stores its future bookings as
 * intervals, and a message fills the free gaps from its ready time on. It waits for a message that is ready
 * later only if that one was booked first. No capacity is lost or booked twice.
 *
 * Hot code, guarded by `npm run bench -- --only boki`.
 */

import { type QueueCounts, QueueMeter } from "../metrics/queue-meter.ts";
import { allocate } from "../structures/number-arena.ts";
import type { Nanos } from "../units.ts";

/**
 * Offsets of a line's counters from `at`. The booked intervals follow as ascending, disjoint pairs of start
 * and end.
 */
const WAIT = 0;
const BOOKED = 1;
const FRAMES = 2;
const INTERVALS = 3;
const LENGTH_MIN = 33;

export class Line {
  /** 0 means an unlimited line, which is never booked. */
  readonly nanosPerByte: number;
  /** The line's `length` numbers start at `words[at]`. */
  private words: Float64Array;
  private at: number;
  private length = LENGTH_MIN;
  /** The intervals that may not have ended yet are `words[head]` up to, but excluding, `words[tail]`. */
  private head: number;
  private tail: number;
  /** Created when the first message has to wait, because most lines of a large deployment never queue. */
  private queue: QueueMeter | undefined = undefined;

  constructor(bitsPerSecond: number) {
    this.nanosPerByte = bitsPerSecond > 0 ? 8e9 / bitsPerSecond : 0;
    const { words, at } = allocate(LENGTH_MIN);
    this.words = words;
    this.at = at;
    this.head = at + INTERVALS;
    this.tail = at + INTERVALS;
  }

  /** Prefetches the data that the next message needs. The return value has no meaning. */
  touch(): number {
    return this.words[this.head]! > 0 ? 1 : 0;
  }

  /** The number of messages booked. */
  get frames(): number {
    return this.words[this.at + FRAMES]!;
  }

  /** The total time that messages have waited for the line. */
  get waitNanos(): number {
    return this.words[this.at + WAIT]!;
  }

  /** The line time of the messages booked, including those that have not passed yet. @internal */
  get demandNanos(): number {
    return this.words[this.at + BOOKED]!;
  }

  /**
   * Books the line for `lineNanos` from `readyNanos`, which must not be in the past. Returns when the last
   * bit has passed.
   */
  book(nowNanos: Nanos, readyNanos: number, lineNanos: number): number {
    const { words, at } = this;
    words[at + FRAMES]!++;
    words[at + BOOKED]! += lineNanos;
    // Drop one finished interval per message, which keeps pace with new bookings.
    if (this.head < this.tail && words[this.head + 1]! <= nowNanos) this.head += 2;
    if (this.head === this.tail) this.head = this.tail = at + INTERVALS;
    const { tail } = this;
    if (this.head < tail && words[tail - 1]! >= readyNanos)
      return this.squeeze(nowNanos, readyNanos, lineNanos);
    // The common case: the message is ready after all earlier bookings have ended.
    if (tail + 2 > at + this.length) return this.squeeze(nowNanos, readyNanos, lineNanos);
    const end = readyNanos + lineNanos;
    words[tail] = readyNanos;
    words[tail + 1] = end;
    this.tail = tail + 2;
    return end;
  }

  /** Books a message that is ready before the earlier bookings end, by filling the gaps between them. */
  private squeeze(nowNanos: Nanos, readyNanos: number, lineNanos: number): number {
    const { words, head, tail } = this;
    let first = tail;
    while (first > head && words[first - 1]! >= readyNanos) first -= 2;
    // Intervals from `first` end at or after the ready time. The message fills the gaps between them until it
    // is complete.
    const start = first < tail && words[first]! < readyNanos ? words[first]! : readyNanos;
    let at = readyNanos;
    let left = lineNanos;
    let next = first;
    for (; next < tail && words[next]! < at + left; next += 2) {
      if (words[next]! > at) left -= words[next]! - at;
      at = words[next + 1]!;
    }
    const end = at + left;
    // Rounding could make the wait slightly negative.
    words[this.at + WAIT]! += Math.max(0, end - readyNanos - lineNanos);
    if (at > readyNanos) {
      this.queue ??= new QueueMeter();
      this.queue.add(nowNanos, readyNanos, end - lineNanos);
    }
    this.replace(first, next, start, end);
    return end;
  }

  /** Returns the line's busy time since the counters were reset, excluding future bookings. */
  busyNanos(nowNanos: Nanos): number {
    return this.words[this.at + BOOKED]! - this.aheadNanos(nowNanos);
  }

  /** Returns the counters of the messages that were ready but had to wait for the line. @internal */
  queueCounts(nowNanos: Nanos): QueueCounts {
    return this.queue?.counts(nowNanos) ?? { areaNanos: 0, lengthMax: 0 };
  }

  /** See `QueueMeter.backlogNanos`. @internal */
  backlogNanos(nowNanos: Nanos): number {
    return this.queue?.backlogNanos(nowNanos) ?? 0;
  }

  resetCounts(nowNanos: Nanos): void {
    this.queue?.resetCounts(nowNanos);
    const { words, at } = this;
    words[at + BOOKED] = this.aheadNanos(nowNanos);
    words[at + WAIT] = 0;
    words[at + FRAMES] = 0;
  }

  save(): object {
    const { words, at, head, tail } = this;
    return {
      counts: words.slice(at, at + INTERVALS),
      booked: words.slice(head, tail),
      queue: this.queue?.save(),
    };
  }

  restore(saved: object): void {
    const { counts, booked, queue } = saved as { counts: Float64Array; booked: Float64Array; queue?: object };
    this.queue = undefined;
    if (queue !== undefined) {
      this.queue = new QueueMeter();
      this.queue.restore(queue);
    }
    this.head = this.tail = this.at + INTERVALS;
    while (INTERVALS + booked.length > this.length) this.makeRoom();
    this.words.set(counts, this.at);
    this.words.set(booked, this.head);
    this.tail = this.head + booked.length;
  }

  /** Replaces the intervals from `first` up to, but excluding, `next` with one interval. */
  private replace(first: number, next: number, start: number, end: number): void {
    let place = first;
    if (next === first) {
      if (this.tail + 2 > this.at + this.length) place += this.makeRoom();
      const { words } = this;
      // Usually at most one interval moves, so a loop is faster than `copyWithin`.
      for (let i = this.tail - 1; i >= place; i--) words[i + 2] = words[i]!;
      this.tail += 2;
    } else if (next > first + 2) {
      this.words.copyWithin(first + 2, next, this.tail);
      this.tail -= next - first - 2;
    }
    this.words[place] = start;
    this.words[place + 1] = end;
  }

  /**
   * Moves the intervals to the front, doubling the space if they fill half of it. Returns the change of their
   * index.
   */
  private makeRoom(): number {
    const { words, at, head, tail } = this;
    if ((tail - head) * 2 >= this.length - INTERVALS || head === at + INTERVALS) {
      this.length = INTERVALS + 2 * (this.length - INTERVALS);
      const place = allocate(this.length);
      this.words = place.words;
      this.at = place.at;
      this.words.set(words.subarray(at, at + INTERVALS), this.at);
    }
    this.head = this.at + INTERVALS;
    // A loop is faster than `set` for these few numbers.
    for (let i = head; i < tail; i++) this.words[this.head + i - head] = words[i]!;
    this.tail = this.head + tail - head;
    return this.head - head;
  }

  private aheadNanos(nowNanos: Nanos): number {
    let ahead = 0;
    for (let i = this.head; i < this.tail; i += 2) {
      ahead += Math.max(0, this.words[i + 1]! - Math.max(nowNanos, this.words[i]!));
    }
    return ahead;
  }
}

export interface Nic {
  readonly out: Line;
  readonly in: Line;
}

export function createNic(bitsPerSecond: number): Nic {
  return { out: new Line(bitsPerSecond), in: new Line(bitsPerSecond) };
}
