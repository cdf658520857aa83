/**
 * Shows a test its own callbacks where fakes have stored wrappers. The originals are in place while the test's code runs and after
 * the run, and the wrappers while a fake or a function runs.
 */

import { type Method, tagOf } from "../shapes.ts";
import { stopWatching } from "./breakpoints.ts";
import type { Callbacks } from "./callbacks.ts";
import { Locator } from "./locator.ts";
import { Places } from "./places.ts";

export class StoredWrappers {
  /** Whether a fake has run since the latest scan, and may have moved a wrapper. */
  isOutdated = false;
  readonly locator: Locator;
  private readonly places = new Places();
  /** The body's open calls of methods that compare a wrapper with the stored ones. */
  private comparingCalls = 0;
  /** The function that puts the wrappers back. It is undefined while they are in place. */
  private undo: (() => void) | undefined;
  private isBodyRunning = false;
  private hasEnded = false;

  /** `owner` leads to the simulator's own references to the wrappers, which must stay. */
  constructor(callbacks: Callbacks, owner: object) {
    this.locator = new Locator(callbacks, this.places, [owner, this]);
  }

  inBody(turn: () => void): void {
    this.isBodyRunning = true;
    this.showOriginals();
    try {
      turn();
    } finally {
      this.isBodyRunning = false;
      this.restoreWrappers();
    }
  }

  private showOriginals(): void {
    if (!this.isBodyRunning || this.undo !== undefined || this.comparingCalls > 0) return;
    if (this.isOutdated) this.locator.locateForBody();
    this.isOutdated = false;
    this.undo = this.places.replaceForNow();
  }

  private restoreWrappers(): void {
    this.undo?.();
    this.undo = undefined;
  }

  /**
   * Calls a fake's method for the body. If the method gets or has captured a callback that has a wrapper, it must find the stored ones in the
   * same form until it has ended.
   */
  inFake(call: () => unknown, passes: "wrapper" | "original" | undefined, wrapper?: Method): unknown {
    if (!this.isBodyRunning) return call();
    if (passes !== "original") this.restoreWrappers();
    if (wrapper !== undefined) this.locator.reclaim(wrapper);
    // The method may call another stand-in, which must not bring the originals back.
    this.isBodyRunning = false;
    try {
      const result = call();
      if (passes === "wrapper" && tagOf(result) === "Promise") {
        this.comparingCalls++;
        const done = (): void => {
          this.comparingCalls--;
          this.isOutdated = true;
          this.showOriginals();
        };
        (result as Promise<unknown>).then(done, done);
      }
      return result;
    } finally {
      this.isBodyRunning = true;
      this.isOutdated = true;
      this.showOriginals();
    }
  }

  /** Notes that a fake is about to run. */
  noteFakeTurn(): void {
    this.isOutdated = true;
    this.places.variables.limitWatching();
  }

  /** Returns the object that a handle refers to now. After the run, a bound `unsubscribe` must pass the original callback. */
  current(value: unknown): unknown {
    return (this.hasEnded && this.places.originals.get(value as object)) || value;
  }

  /** Leaves the originals in place for the assertions that follow the run. */
  end(): void {
    stopWatching();
    const stuck = this.locator.locateAtEnd();
    this.places.replaceForGood();
    this.locator.noteRemaining(stuck);
    this.hasEnded = true;
  }
}
