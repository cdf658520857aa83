/** Explains a failure that may come from a fake's timer which bokisim has dropped or slowed down. */

import type { TimerCallback } from "../../../../scenarios/sandbox/timer-callback.ts";
import type { Nanos } from "../../../../sim/units.ts";
import type { InheritedTimers } from "./inherited-timers.ts";

const SLOWED =
  "The timers that a fake's create function had set fired late, because bokisim slows them down after 5,000 turns without a request. If the fake counts ticks to measure time, let it compare Date.now() instead.";

const dropped = (method: string): string =>
  `A timer that ${method}(...) had set never fired, because the timer of a synchronous method ends with the calling function. If the fake needs that timer, make the method async, or call it from an async method of the fake.`;

export class TimerHints {
  /** The timers that synchronous methods have set, each with the name of its method. */
  private readonly timers = new Map<TimerCallback, string>();

  noteSet(method: string, timers: readonly TimerCallback[]): void {
    for (const timer of timers) this.timers.set(timer, method);
  }

  has(timer: TimerCallback): boolean {
    return this.timers.has(timer);
  }

  hintsAt(nowNanos: Nanos, { hasSlowedDown }: InheritedTimers): string[] {
    const overdue = [...this.timers].filter(([{ dueNanos = Infinity }]) => dueNanos < nowNanos);
    return [...new Set(overdue.map(([, method]) => dropped(method))), ...(hasSlowedDown ? [SLOWED] : [])];
  }
}
