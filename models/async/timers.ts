/** The timers that async code sets, on the virtual clock. */

import type { Nanos } from "../../sim/units.ts";
import { describeValue } from "../system/user-code/stored.ts";
import { userCodeError } from "../system/user-code/user-code-error.ts";

export interface Timer {
  readonly dueNanos: Nanos;
  readonly callback: () => void;
  /** The sandbox's record of a timer that user code has set. */
  readonly source: object | undefined;
}

/** Timers fire in the order of their times, and then in the order in which they were set. */
export class Timers {
  private readonly pending: Timer[] = [];

  get nextNanos(): Nanos | undefined {
    return this.pending[0]?.dueNanos;
  }

  get lastNanos(): Nanos {
    return this.pending.at(-1)?.dueNanos ?? 0;
  }

  [Symbol.iterator](): Iterator<Timer> {
    return this.pending.values();
  }

  add(dueNanos: Nanos, callback: () => void, source?: object): Timer {
    const timer = { dueNanos, callback, source };
    this.pending.splice(this.pending.findLastIndex((each) => each.dueNanos <= dueNanos) + 1, 0, timer);
    return timer;
  }

  remove(timer: Timer): void {
    const index = this.pending.indexOf(timer);
    if (index >= 0) this.pending.splice(index, 1);
  }

  takeDue(nowNanos: Nanos): Timer | undefined {
    return (this.nextNanos ?? Infinity) <= nowNanos ? this.pending.shift() : undefined;
  }
}

const UNITS = { ns: 1, us: 1e3, ms: 1e6, s: 1e9, min: 60e9, h: 3_600e9 } as const;

/** A length of time, such as `"50ms"` or `"1.5s"`. */
export type Duration = `${number}${keyof typeof UNITS}`;

/** A bare number is rejected, because JavaScript counts milliseconds and bokisim nanoseconds. */
export function nanosIn(duration: Duration, who: string): Nanos {
  const [, amount, unit] = /^(\d+\.?\d*|\.\d+) ?(ns|us|ms|s|min|h)$/.exec(String(duration)) ?? [];
  if (unit === undefined)
    throw userCodeError(
      `${who} needs a time with a unit, such as "50ms" or "2s", but got ${describeValue(duration)}`,
    );
  return Math.round(Number(amount) * UNITS[unit as keyof typeof UNITS]);
}
