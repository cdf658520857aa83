/** Detects a run in which events cause each other without delay, so that simulated time never advances. */

import type { Nanos } from "../units.ts";

/** The simulation takes a sample whenever its number of ties has these bits clear. */
export const SAMPLE_MASK = 0x3ff;
const EVENTS_AT_ONE_TIME_MAX = 1_000_000;
/** A large deployment may legitimately handle several events per process or pending event at one time. */
const EVENTS_PER_PENDING = 16;

export class StallDetector {
  private atNanos: Nanos = -1;
  private firstEvent = 0;
  private allowed = 0;

  /** Returns whether there have been too many events at this time. `pending` counts events and processes. */
  sample(nowNanos: Nanos, events: number, pending: number): boolean {
    if (nowNanos === this.atNanos) return events - this.firstEvent > this.allowed;
    this.atNanos = nowNanos;
    this.firstEvent = events;
    this.allowed = EVENTS_AT_ONE_TIME_MAX + EVENTS_PER_PENDING * pending;
    return false;
  }

  /** Returns a lower bound on the number of events at this time. */
  eventsAt(nowNanos: Nanos, events: number): number {
    return nowNanos === this.atNanos ? events - this.firstEvent : 0;
  }
}
