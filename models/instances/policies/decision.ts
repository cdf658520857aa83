/** The input and output of every scaling policy. */

import type { Nanos } from "../../../sim/units.ts";

/** One function on one node. The pool reports it after every change, and at `Decision.reviewAtNanos`. */
export interface Demand {
  readonly nowNanos: Nanos;
  /** The calls in flight, including those that wait. */
  readonly calls: number;
  /** The instances that have finished starting. */
  readonly ready: number;
}

export interface Decision {
  /** The pool starts instances up to this number, and keeps them even if they are idle. */
  readonly wanted: number;
  /** The pool stops any further instance once it has been idle for this long. */
  readonly keepIdleNanos: Nanos;
  /** When to decide again if nothing changes. `FOREVER` needs no timer. */
  readonly reviewAtNanos: Nanos;
}
