/**
 * A network interface: two lines, one out and one in, that carry so many bits per second.
 *
 * Hot code, guarded by `npm run bench -- --only boki`. A message is booked when it is sent, for the moment at which it is
 * ready; steps end in another order than they begin, so bookings come out of order. A line therefore remembers what is
 * booked from now on, as intervals, and a message takes the capacity that is free from its moment on. It never
 * waits for one that is ready later unless that one was booked first, and no capacity is given twice or lost.
 */

import { allot } from "../structures/number-arena.ts";
import type { Nanos } from "../units.ts";

/** Where things lie from a line's `at` on; behind these what is booked: starts and ends in turn, ascending, disjoint. */
const WAIT = 0;
const BOOKED = 1;
const FRAMES = 2;
const INTERVALS = 3;
const LENGTH_MIN = 33;

export class Line {
  /** 0: unlimited, nothing is booked. */
  readonly nanosPerByte: number;
  /** The line's numbers: `words` from `at` on, `length` of them. */
  private words: Float64Array;
  private at: number;
  private length = LENGTH_MIN;
  /** The intervals not known to be over: from the index of the first start up to, not including, that behind the last end. */
  private head: number;
  private tail: number;

  constructor(bitsPerSecond: number) {
    this.nanosPerByte = bitsPerSecond > 0 ? 8e9 / bitsPerSecond : 0;
    const { words, at } = allot(LENGTH_MIN);
    this.words = words;
    this.at = at;
    this.head = at + INTERVALS;
    this.tail = at + INTERVALS;
  }

  /** Reads what the next message will need, for who wants it in the cache. What it returns means nothing. */
  touch(): number {
    return this.words[this.head]! > 0 ? 1 : 0;
  }

  /** Messages that have been booked. */
  get frames(): number {
    return this.words[this.at + FRAMES]!;
  }

  /** Time messages spent waiting for the line, over all of them. */
  get waitNanos(): number {
    return this.words[this.at + WAIT]!;
  }

  /** Books `lineNanos` of the line from `readyNanos` on, which is not before now; returns when the last bit has passed. */
  book(nowNanos: Nanos, readyNanos: number, lineNanos: number): number {
    const { words, at } = this;
    words[at + FRAMES]!++;
    words[at + BOOKED]! += lineNanos;
    // One that is over a message: as many go as come.
    if (this.head < this.tail && words[this.head + 1]! <= nowNanos) this.head += 2;
    if (this.head === this.tail) this.head = this.tail = at + INTERVALS;
    const { tail } = this;
    if (this.head < tail && words[tail - 1]! >= readyNanos) return this.squeeze(readyNanos, lineNanos);
    // Behind all that is booked, as most are.
    if (tail + 2 > at + this.length) return this.squeeze(readyNanos, lineNanos);
    const end = readyNanos + lineNanos;
    words[tail] = readyNanos;
    words[tail + 1] = end;
    this.tail = tail + 2;
    return end;
  }

  /** Books a message that is ready before the line has carried all that is booked: it takes what is free from then on. */
  private squeeze(readyNanos: number, lineNanos: number): number {
    const { words, head, tail } = this;
    let first = tail;
    while (first > head && words[first - 1]! >= readyNanos) first -= 2;
    // Intervals from `first` on end at or after the message is ready; it fills the gaps between them until it is through.
    const start = first < tail && words[first]! < readyNanos ? words[first]! : readyNanos;
    let at = readyNanos;
    let left = lineNanos;
    let next = first;
    for (; next < tail && words[next]! < at + left; next += 2) {
      if (words[next]! > at) left -= words[next]! - at;
      at = words[next + 1]!;
    }
    const end = at + left;
    // Not below nothing, as the last digits of a sum may be.
    words[this.at + WAIT]! += Math.max(0, end - readyNanos - lineNanos);
    this.replace(first, next, start, end);
    return end;
  }

  /** Time the line was busy since the counts were last reset; what is booked for later does not count yet. */
  busyNanos(nowNanos: Nanos): number {
    return this.words[this.at + BOOKED]! - this.aheadNanos(nowNanos);
  }

  resetCounts(nowNanos: Nanos): void {
    const { words, at } = this;
    words[at + BOOKED] = this.aheadNanos(nowNanos);
    words[at + WAIT] = 0;
    words[at + FRAMES] = 0;
  }

  save(): object {
    const { words, at, head, tail } = this;
    return { counts: words.slice(at, at + INTERVALS), booked: words.slice(head, tail) };
  }

  restore(saved: object): void {
    const { counts, booked } = saved as { counts: Float64Array; booked: Float64Array };
    this.head = this.tail = this.at + INTERVALS;
    while (INTERVALS + booked.length > this.length) this.makeRoom();
    this.words.set(counts, this.at);
    this.words.set(booked, this.head);
    this.tail = this.head + booked.length;
  }

  /** Puts one interval in the place of those from `first` up to, not including, `next`. */
  private replace(first: number, next: number, start: number, end: number): void {
    let place = first;
    if (next === first) {
      if (this.tail + 2 > this.at + this.length) place += this.makeRoom();
      const { words } = this;
      // By hand: most often nothing or one interval moves, and a call costs more than that.
      for (let i = this.tail - 1; i >= place; i--) words[i + 2] = words[i]!;
      this.tail += 2;
    } else if (next > first + 2) {
      this.words.copyWithin(first + 2, next, this.tail);
      this.tail -= next - first - 2;
    }
    this.words[place] = start;
    this.words[place + 1] = end;
  }

  /** Moves the intervals to the front, of a longer stretch if they fill half of this one; returns how far they moved. */
  private makeRoom(): number {
    const { words, at, head, tail } = this;
    if ((tail - head) * 2 >= this.length - INTERVALS || head === at + INTERVALS) {
      this.length = INTERVALS + 2 * (this.length - INTERVALS);
      const place = allot(this.length);
      this.words = place.words;
      this.at = place.at;
      this.words.set(words.subarray(at, at + INTERVALS), this.at);
    }
    this.head = this.at + INTERVALS;
    this.words.set(words.subarray(head, tail), this.head);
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
