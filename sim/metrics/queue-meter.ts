/**
 * Measures the queue of a device that books its work in advance and so has no real queue: a disk, or a line of
 * a network interface.
 *
 * The device reports the interval during which each job waits. Intervals may lie in the future and arrive out
 * of order, so the meter keeps their starts and ends sorted, and counts them once the clock has passed them.
 *
 * Hot code, guarded by `npm run bench -- --only boki`. A job that does not wait never reaches the meter.
 */

/** Ascending times. Those before `head` have been consumed. */
class SortedTimes {
  times: number[] = [];
  head = 0;

  get first(): number {
    return this.head < this.times.length ? this.times[this.head]! : Number.POSITIVE_INFINITY;
  }

  get last(): number {
    return this.head < this.times.length ? this.times[this.times.length - 1]! : Number.NEGATIVE_INFINITY;
  }

  /** Searches from the back, because times arrive almost in order. */
  insert(nanos: number): void {
    if (this.head >= 64 && 2 * this.head >= this.times.length) {
      this.times.splice(0, this.head);
      this.head = 0;
    }
    const { times, head } = this;
    let at = times.length;
    for (; at > head && times[at - 1]! > nanos; at--) times[at] = times[at - 1]!;
    times[at] = nanos;
  }

  pending(): number[] {
    return this.times.slice(this.head);
  }

  replace(times: readonly number[]): void {
    this.times = [...times];
    this.head = 0;
  }
}

/** A queue's counters since they were last reset. @internal */
export interface QueueCounts {
  /** Time integral of the number of waiting jobs. */
  readonly areaNanos: number;
  readonly lengthMax: number;
}

/** @internal */
export class QueueMeter {
  private readonly starts = new SortedTimes();
  private readonly ends = new SortedTimes();
  private length = 0;
  private lengthMax = 0;
  private areaNanos = 0;
  /** The longest wait since the queue was last empty. */
  private waitNanosMax = 0;
  private countedUntilNanos = 0;

  /** Records that a job waits from `fromNanos`, which must not be in the past, until `untilNanos`. */
  add(nowNanos: number, fromNanos: number, untilNanos: number): void {
    // Bookings have fractional times, so a shorter wait is a rounding error.
    if (untilNanos - fromNanos < 1) return;
    this.advance(nowNanos);
    this.waitNanosMax = Math.max(this.backlogNanos(nowNanos), untilNanos - fromNanos);
    this.starts.insert(fromNanos);
    this.ends.insert(untilNanos);
  }

  /** Extends all unfinished waits, because the device has stalled. */
  postpone(nowNanos: number, byNanos: number): void {
    this.advance(nowNanos);
    this.waitNanosMax += byNanos;
    this.ends.replace(this.ends.pending().map((nanos) => nanos + byNanos));
  }

  /** Ends all waits, because a crash has dropped the jobs. */
  clear(nowNanos: number): void {
    this.advance(nowNanos);
    this.starts.replace([]);
    this.ends.replace([]);
    this.length = 0;
  }

  counts(nowNanos: number): QueueCounts {
    this.advance(nowNanos);
    return { areaNanos: this.areaNanos, lengthMax: this.lengthMax };
  }

  /** Returns an upper bound on the whole wait of any job that is still waiting, or 0 if none is. */
  backlogNanos(nowNanos: number): number {
    return this.ends.last > nowNanos ? this.waitNanosMax : 0;
  }

  resetCounts(nowNanos: number): void {
    this.advance(nowNanos);
    this.areaNanos = 0;
    this.lengthMax = this.length;
  }

  private advance(nowNanos: number): void {
    const { starts, ends } = this;
    for (;;) {
      const start = starts.first;
      const end = ends.first;
      const nanos = Math.min(start, end, nowNanos);
      this.areaNanos += this.length * (nanos - this.countedUntilNanos);
      this.countedUntilNanos = nanos;
      // At equal times a job leaves before the next one joins.
      if (end === nanos) {
        ends.head++;
        this.length--;
      } else if (start === nanos) {
        starts.head++;
        if (++this.length > this.lengthMax) this.lengthMax = this.length;
      } else return;
    }
  }

  save(): object {
    const { length, lengthMax, areaNanos, waitNanosMax, countedUntilNanos } = this;
    return {
      starts: this.starts.pending(),
      ends: this.ends.pending(),
      numbers: { length, lengthMax, areaNanos, waitNanosMax, countedUntilNanos },
    };
  }

  restore(saved: object): void {
    const { starts, ends, numbers } = saved as { starts: number[]; ends: number[]; numbers: object };
    this.starts.replace(starts);
    this.ends.replace(ends);
    Object.assign(this, numbers);
  }
}
