/**
 * A library may save `setTimeout` or `setImmediate` when it loads, and so start a real timer during a run. That timer cannot
 * fire, because a run is one synchronous call. A simulated twin fires instead, and the real timer is cleared after the run.
 */

import timers from "node:timers";
import type { Scope } from "../../models/async/scope.ts";
import { immediateNanos, keepIfScheduler } from "./immediates.ts";
import type { AnyFunction } from "./patches.ts";
import { nanosOf, SimulatedTimeout, twinned } from "./simulated-timers.ts";

/** The undocumented fields of Node's `Timeout` and `Immediate`. */
interface RealTimer {
  readonly _onTimeout?: unknown;
  readonly _timerArgs?: unknown[];
  readonly _idleTimeout?: number;
  readonly _repeat?: number | null;
  readonly _onImmediate?: unknown;
  readonly _argv?: unknown[];
}

/** The sandbox and fake timers replace these functions. */
const { clearTimeout: clearRealTimeout, clearImmediate: clearRealImmediate } = timers;

/** Returns false if the timer lacks the expected fields. */
export function simulateRealTimer(scope: Scope, real: RealTimer): boolean {
  const callback = real._onTimeout ?? real._onImmediate;
  if (typeof callback !== "function") return false;
  const isImmediate = callback === real._onImmediate;
  const twin = new SimulatedTimeout(
    scope,
    isImmediate ? immediateNanos(scope) : nanosOf(real._idleTimeout),
    typeof real._repeat === "number",
    (callback as AnyFunction).bind(real),
    real._timerArgs ?? real._argv ?? [],
  );
  if (isImmediate) keepIfScheduler(scope, callback as AnyFunction, twin._onTimeout as () => void);
  twinned.add(real);
  let isCleared = false;
  Object.defineProperties(real, {
    // Node's `clearTimeout` and `clearImmediate` set this field.
    _destroyed: {
      get: () => isCleared,
      set(value: boolean) {
        isCleared = value;
        if (value) twin.close();
      },
    },
    unref: {
      value() {
        twin.unref();
        return real;
      },
    },
    refresh: {
      value() {
        twin.refresh();
        return real;
      },
    },
  });
  return true;
}

export function clearRealTimers(): void {
  for (const real of twinned) ("_onTimeout" in real ? clearRealTimeout : clearRealImmediate)(real as never);
  twinned.clear();
}
