/**
 * The callback of a simulated timer. A function's timers end with its call, but the objects of a library outlive that call. lru-cache
 * saves the time and clears it with a timer, without which its entries would never expire. Such a timer therefore lingers: its callback
 * only resets a variable and cannot resume the call's code, so it runs before any code that runs after its due time.
 */

import { AsyncResource } from "node:async_hooks";
import { type Timer, Timers } from "../../models/async/timers.ts";
import { captureSite, isOfLibrary, outsideFilesOf } from "../../models/system/user-code/source-line.ts";
import type { Nanos } from "../../sim/units.ts";
import type { AnyFunction } from "./patches.ts";
import type { TimerOrigin } from "./timer-origin.ts";

/** Matches the source of `() => (cachedNow = 0)` and of `function close() { this.isOpen = false; }`, also if it is minified. */
const ONLY_ASSIGNS =
  /^(\(\)\s*=>|function[\s\w$]*\(\))[\s({]*(this\.#?)?[\w$]+\s*=\s*(void 0|!?[\w$]+)[\s;)}]*$/;

const lingering = new Timers();

/** Runs the lingering callbacks that were due before this time. One that is due now may still run in its own call. */
export function runLingering(nowNanos: Nanos): void {
  while ((lingering.nextNanos ?? Infinity) < nowNanos) lingering.takeDue(nowNanos)!.callback();
}

/** As in Node, the callback sees every `AsyncLocalStorage` as it was when the timer was set. */
export class TimerCallback extends AsyncResource {
  /** The time at which the callback should run. It is undefined once the callback has run or the timer has been cleared. */
  dueNanos: Nanos | undefined;
  /** The time at which code has cleared the timer. */
  clearedNanos: Nanos | undefined;
  /** Whether the callback runs even if its call has ended. */
  lingers = false;
  isUnrefed = false;
  readonly origin: TimerOrigin | undefined;
  private entry: Timer | undefined;
  private readonly callback: AnyFunction;
  private readonly self: object;
  private readonly given: readonly unknown[];

  constructor(
    callback: AnyFunction,
    self: object,
    given: readonly unknown[],
    origin: TimerOrigin | undefined,
  ) {
    super("SimulatedTimeout", { requireManualDestroy: true });
    this.origin = origin;
    this.callback = callback;
    this.self = self;
    this.given = given;
  }

  /** Whether the timer may be meant to outlive its call. Any other timer is a sleep or a deadline, which only resumes waiting code. */
  get mayOutlive(): boolean {
    return this.origin?.mayOutlive(this.isUnrefed) ?? false;
  }

  setDue(dueNanos: Nanos | undefined): void {
    this.dueNanos = dueNanos;
    if (this.entry !== undefined) lingering.remove(this.entry);
    this.entry =
      this.lingers && dueNanos !== undefined ? lingering.add(dueNanos, () => this.run()) : undefined;
  }

  /** Call it when code unrefs a timeout. A test may rely on the end of its own timers, so only those of libraries linger. */
  lingerIfHarmless(): void {
    this.lingers ||=
      ONLY_ASSIGNS.test(Function.prototype.toString.call(this.callback)) &&
      isOfLibrary(outsideFilesOf(captureSite())[0] ?? "");
    this.setDue(this.dueNanos);
  }

  /** Does nothing if the callback has already run, as it has if another call has noticed a lingering timer first. */
  run(): void {
    if (this.dueNanos === undefined) return;
    this.setDue(undefined);
    this.runInAsyncScope(this.callback, this.self, ...this.given);
  }
}
