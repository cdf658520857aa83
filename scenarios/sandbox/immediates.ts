/** `setImmediate` takes no simulated time, but a loop that polls with it must let replies and timers arrive. */

import type { Scope } from "../../models/async/scope.ts";
import { captureSite } from "../../models/system/user-code/source-line.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import type { AnyFunction } from "./patches.ts";

/** After this many immediates at one instant, the next takes time. */
const BATCH = 500;
const BATCH_NANOS: Nanos = 2 * MILLISECOND;
/** A loop that has this many batches in a row with nothing to wait for is taken to be endless. */
const IDLE_BATCHES_MAX = 2_500;

interface Loop {
  readonly sinceNanos: Nanos;
  /** The operations that had ended when the loop began. */
  readonly settled: number;
  /** The instant of the current batch. */
  atNanos: Nanos;
  count: number;
  idleBatches: number;
  /** Doubles while the loop waits for an operation, so that a long stall needs few batches. */
  waitNanos: Nanos;
}

const loops = new WeakMap<Scope, Loop>();

/** Returns the delay of an immediate that the code sets now. */
export function immediateNanos(scope: Scope): Nanos {
  const { nowNanos, timers, settled } = scope;
  let loop = loops.get(scope);
  if (loop?.settled !== settled || (loop.atNanos !== nowNanos && loop.count <= BATCH)) {
    loop = { sinceNanos: nowNanos, settled, atNanos: nowNanos, count: 0, idleBatches: 0, waitNanos: 0 };
    loops.set(scope, loop);
  } else if (loop.atNanos !== nowNanos) {
    loop.atNanos = nowNanos;
    loop.count = 0;
  }
  if (++loop.count <= BATCH) return 0;
  if (loop.count > BATCH + 1) return loop.waitNanos;
  const hasTimer = timers.lastNanos > nowNanos;
  if (!hasTimer && !scope.isWaiting && ++loop.idleBatches > IDLE_BATCHES_MAX)
    scope.misuse("calls setImmediate in a loop that never ends", captureSite());
  const forTimer = hasTimer ? Math.floor((nowNanos - loop.sinceNanos) / 64) : 0;
  loop.waitNanos = Math.max(BATCH_NANOS, scope.isWaiting ? 2 * loop.waitNanos : forTimer);
  return loop.waitNanos;
}

/**
 * Bluebird runs the handlers of all its promises from one immediate, and sets no other until that one has fired. Dropping it at the end of a
 * call would therefore stop every Bluebird promise in the process. `fire` must do nothing if the immediate has already fired.
 */
export function keepIfScheduler(scope: Scope, callback: AnyFunction, fire: () => void): void {
  if (Function.prototype.toString.call(callback).includes("._drainQueues()"))
    scope.finalizers.set(callback, fire);
}
