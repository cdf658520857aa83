/** Node's timer functions, on the virtual clock of the running scope. */

import timers from "node:timers";
import timerPromises from "node:timers/promises";
import { promisify } from "node:util";
import { runningScope, type Scope } from "../../models/async/scope.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { immediateNanos, keepIfScheduler } from "./immediates.ts";
import type { AnyFunction, Patches } from "./patches.ts";
import { TimerCallback } from "./timer-callback.ts";
import { originOf } from "./timer-origin.ts";

/**
 * The timers that code has converted to a number, as it may before it clears them. In a test, all calls of a run share one list,
 * because one call may clear another's timer. In a scenario, each call has its own list, so that its replay gives the same numbers.
 */
const numbered = new WeakMap<Heir | Scope, SimulatedTimeout[]>();

/** The real timers for which a simulated twin fires (saved-timers.ts). Clearing one also clears its twin. */
export const twinned: Set<object> = new Set();

/** An event loop that takes over some timers of other loops, because those timers must outlive them. */
export interface Heir {
  readonly scope: Scope;
  /** Whether that applies to a timer that the running code sets. */
  readonly inherits: boolean;
  /** Returns the function that removes the timer. A backup fires only if the timer of another loop has not. */
  add(setNanos: Nanos, nanos: Nanos, isBackup: boolean, callback: () => void): () => void;
}

let heir: Heir | undefined;

export function useHeir(given: Heir | undefined): void {
  heir = given;
}

/** Has the methods of Node's `Timeout`. A function's process stays alive anyway, so `unref` only lets some timers outlive their call. */
export class SimulatedTimeout {
  #scope: Scope;
  readonly #nanos: Nanos;
  readonly #repeats: boolean;
  readonly #callback: TimerCallback;
  readonly #fire: () => void;
  readonly #heir = heir?.inherits ? heir : undefined;
  /** Removes the pending timer. */
  #remove: (() => void) | undefined;
  #changes = 0;
  #isCleared = false;

  constructor(scope: Scope, nanos: Nanos, repeats: boolean, callback: AnyFunction, given: unknown[]) {
    if (typeof callback !== "function") throw new TypeError("the callback of a timer must be a function");
    this.#scope = scope;
    this.#nanos = nanos;
    this.#repeats = repeats;
    this.#callback = new TimerCallback(callback, this, given, originOf(scope, callback));
    this.#fire = () => {
      // The timer must not fire in a second loop.
      if (this.#heir !== undefined) this.#cancel();
      const fired = this.#changes;
      this.#scope.noteWakeUp();
      this.#callback.run();
      // The callback may have cleared or refreshed the timer.
      if (repeats && this.#changes === fired) this.refresh();
    };
    this.refresh();
  }

  refresh(): this {
    if (this.#isCleared) return this;
    this.#cancel();
    // The clock of a call that has ended is behind that of the call which refreshes its timer.
    if (this.#scope.afterEnd !== undefined) this.#scope = runningScope() ?? this.#scope;
    const [{ timers: own, nowNanos }, heir] = [this.#scope, this.#heir];
    this.#callback.setDue(nowNanos + this.#nanos);
    const source = heir === undefined ? this.#callback : undefined;
    const timer =
      this.#scope === heir?.scope ? undefined : own.add(nowNanos + this.#nanos, this.#fire, source);
    const removeInherited = heir?.add(nowNanos, this.#nanos, timer !== undefined, () => {
      this.#scope = heir.scope;
      this.#fire();
    });
    this.#remove = () => {
      if (timer !== undefined) own.remove(timer);
      removeInherited?.();
    };
    return this;
  }

  #cancel(): void {
    this.#remove?.();
    this.#remove = undefined;
    this.#changes++;
  }

  close(): this {
    this.#isCleared = true;
    this.#callback.clearedNanos ??= runningScope()?.nowNanos;
    this.#callback.setDue(undefined);
    this.#cancel();
    return this;
  }

  /** A saved `clearTimeout` ignores a timer without this field, and otherwise sets it to null. */
  get _onTimeout(): unknown {
    return this.#isCleared ? null : this.#fire;
  }

  set _onTimeout(callback: unknown) {
    if (callback === null) this.close();
  }

  ref(): this {
    return this;
  }

  unref(): this {
    this.#callback.isUnrefed = true;
    if (!this.#repeats) this.#callback.lingerIfHarmless();
    return this;
  }

  hasRef(): boolean {
    return true;
  }

  [Symbol.toPrimitive](): number {
    const known = numbered.get(heir ?? this.#scope) ?? [];
    numbered.set(heir ?? this.#scope, known);
    return known.includes(this) ? known.indexOf(this) + 1 : known.push(this);
  }
}

/** A saved `clearImmediate` reads these fields. It must stop at `_destroyed`, because it would go on to change Node's own queue. */
class SimulatedImmediate extends SimulatedTimeout {
  get _onImmediate(): unknown {
    return this._onTimeout;
  }

  get _destroyed(): boolean {
    this.close();
    return true;
  }
}

/** As in Node, a delay is an integer number of milliseconds, and 1 ms if it is out of range. */
export function nanosOf(millis: unknown): Nanos {
  const number = Number(millis);
  return (number >= 1 && number < 2 ** 31 ? Math.trunc(number) : 1) * MILLISECOND;
}

function sleep(
  scope: Scope,
  nanos: Nanos,
  value: unknown,
  { signal }: { signal?: AbortSignal } = {},
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      timer.close();
      const error = new Error("The operation was aborted", { cause: signal!.reason });
      reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
    };
    const fire = (): void => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    };
    const timer = new SimulatedTimeout(scope, nanos, false, fire, []);
    if (signal?.aborted) abort();
    else signal?.addEventListener("abort", abort, { once: true });
  });
}

export const TIMER_NAMES: readonly string[] = ["Timeout", "Interval", "Immediate"].flatMap((kind) => [
  `set${kind}`,
  `clear${kind}`,
]);

export function simulateTimers(patches: Patches): void {
  patches.simulate(timerPromises, "setTimeout", (scope, [millis, value, options]) =>
    sleep(scope, nanosOf(millis), value, options),
  );
  patches.simulate(timerPromises, "setImmediate", (scope, [value, options]) =>
    sleep(scope, immediateNanos(scope), value, options),
  );
  for (const owner of [globalThis, timers]) {
    for (const name of ["setTimeout", "setInterval"])
      patches.simulate(
        owner,
        name,
        (scope, [callback, millis, ...given]) =>
          new SimulatedTimeout(scope, nanosOf(millis), name === "setInterval", callback, given),
      );
    patches.simulate(owner, "setImmediate", (scope, [callback, ...given]) => {
      const immediate = new SimulatedImmediate(scope, immediateNanos(scope), false, callback, given);
      keepIfScheduler(scope, callback, immediate._onTimeout as () => void);
      return immediate;
    });
    for (const name of ["setTimeout", "setImmediate"] as const)
      Object.defineProperty(owner[name], promisify.custom, { value: timerPromises[name] });
    for (const name of ["clearTimeout", "clearInterval", "clearImmediate"])
      patches.simulate(owner, name, (scope, [timer], real) => {
        if (timer instanceof SimulatedTimeout) timer.close();
        else if (twinned.has(timer)) real(timer);
        else if (typeof timer !== "object") {
          const id = Number(timer);
          numbered.get(heir ?? scope)?.[id - 1]?.close();
          if ([...twinned].some((each) => Number(each) === id)) real(timer);
        }
      });
  }
  patches.simulate(AbortSignal, "timeout", (scope, [millis]) => {
    const controller = new AbortController();
    const abort = (): void =>
      controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
    new SimulatedTimeout(scope, nanosOf(millis), false, abort, []);
    return controller.signal;
  });
}
