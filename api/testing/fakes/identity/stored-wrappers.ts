/**
 * Shows a test its own callbacks where fakes have stored wrappers. The originals are in place while the test's code runs and after
 * the run, and the wrappers while a fake or a function runs.
 */

import { runningScope, type Scope } from "../../../../models/async/scope.ts";
import { type Method, tagOf } from "../shapes.ts";
import { stopNoticing, stopWatching } from "./breakpoints.ts";
import type { Callbacks, Storage } from "./callbacks.ts";
import { Locator } from "./locator.ts";
import { Places } from "./places.ts";
import { PromiseHooks, stopWatchingPromises } from "./promise-hooks.ts";
import { redirect } from "./promise-results.ts";

/** The sandbox and fake timers replace the global function. */
const { queueMicrotask: queueRealMicrotask } = globalThis;

/** Each continuation of a fake after the run costs a scan, and a fake may poll forever. */
const RESUMPTIONS_MAX = 20;

export class StoredWrappers {
  /** Whether a fake has run since the latest scan, and may have moved a wrapper. */
  isOutdated = false;
  readonly locator: Locator;
  private readonly callbacks: Callbacks;
  private readonly places = new Places();
  /** The body's open calls of methods that compare a wrapper with the stored ones. */
  private comparingCalls = 0;
  /** The function that puts the wrappers back. It is undefined while they are in place. */
  private undo: (() => void) | undefined;
  private isBodyRunning = false;
  private hasEnded = false;
  private hooks: PromiseHooks | undefined;
  /** The wrappers that have entered a promise from before the run in this turn, each with whether its chain has ended without it. */
  private readonly inOlderPromise = new Map<Storage, boolean>();
  /** The promises that have been fulfilled with a callback in place of its wrapper. */
  private readonly adopters = new WeakSet<object>();
  private resumptionsLeft = RESUMPTIONS_MAX;

  /** `owner` leads to the simulator's own references to the wrappers, which must stay. */
  constructor(callbacks: Callbacks, owner: object) {
    stopWatchingPromises();
    this.callbacks = callbacks;
    callbacks.adopted = (storage) => this.adopted(storage);
    this.locator = new Locator(callbacks, this.places, [owner, this]);
  }

  inBody(turn: () => void): void {
    this.isBodyRunning = true;
    this.showOriginals();
    try {
      turn();
    } finally {
      this.endBodyTurn();
    }
  }

  private endBodyTurn(): void {
    this.isBodyRunning = false;
    this.restoreWrappers();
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

  /** Starts to note which code waits for which promise. The fakes run in `scope`. */
  watchPromises(scope: Scope): void {
    this.hooks ??= new PromiseHooks(scope, {
      isTestRunning: () => this.isBodyRunning || this.hasEnded,
      resumeFake: () => this.resumeFake(),
      onSettle: (promise) => this.noteSettled(promise, this.hooks!),
    });
  }

  private noteSettled(promise: object, hooks: PromiseHooks): void {
    if (!this.callbacks.hasWrappers) return;
    this.places.promises.add(promise, hooks.isForeign(promise));
    if (!hooks.isAwaitedByTest(promise) && !hooks.isOlder(promise)) return;
    const earlier = [...this.inOlderPromise.keys()];
    // This microtask precedes the promise's reactions.
    queueRealMicrotask(() => {
      if (this.isBodyRunning) return;
      if (hooks.isOlder(promise)) this.followOlderPromise(promise, earlier, hooks.scope);
      if (hooks.isAwaitedByTest(promise)) this.startReactions(promise, hooks);
    });
  }

  /** Shows the originals for the rest of a fake's turn, if the test's reactions to a promise are about to get a wrapper. */
  private startReactions(promise: object, hooks: PromiseHooks): void {
    const [inResult, isOnlyForTest] = [this.locator.locateIn(promise), hooks.isOnlyForTest(promise)];
    // An async function that returns a wrapper settles its promise without `adopted`.
    const unadopted = this.adopters.has(promise) ? undefined : this.places.promises.holderOf(promise)?.result;
    for (const [{ use, wrapper }, isFixed] of inResult)
      use.wasAwaited ||= isFixed || !isOnlyForTest || wrapper === unadopted;
    if (inResult.size === 0 || !isOnlyForTest) return;
    this.isBodyRunning = true;
    this.showOriginals();
    hooks.scope.post(() => this.endBodyTurn());
  }

  /**
   * Code that has waited since before the run may be a fake's worker, so it keeps the wrapper. Such code may have compared the
   * wrapper if the last promise of its chain lacks it.
   */
  private followOlderPromise(promise: object, earlier: readonly Storage[], scope: Scope): void {
    const inResult = this.locator.locateIn(promise);
    for (const each of earlier) this.inOlderPromise.set(each, !inResult.has(each));
    for (const each of inResult.keys()) {
      if (this.inOlderPromise.has(each)) continue;
      this.inOlderPromise.set(each, false);
      const { use } = each;
      const { wasCalled } = use;
      scope.post(() => {
        // Code that makes the first call of the callback is a worker.
        use.wasAwaited ||= this.inOlderPromise.get(each)! && use.wasCalled === wasCalled;
        this.inOlderPromise.delete(each);
      });
    }
  }

  /** Returns the value with which a promise that a fake has resolved with a wrapper is fulfilled. */
  private adopted({ wrapper, callback, use }: Storage): Method {
    const { hooks, places } = this;
    const promise = runningScope() === hooks?.scope ? hooks?.current : undefined;
    if (promise === undefined || !hooks!.isOnlyForTest(promise)) return wrapper;
    // The test's reactions get the original, but a fake that reads the promise later must get the wrapper.
    this.adopters.add(promise);
    const holder = redirect(promise, { result: wrapper });
    if (holder !== undefined) places.holders.add(holder);
    places.originals.set(wrapper, callback);
    use.isLocated = true;
    return callback;
  }

  /** A fake that the test lets continue may have a wrapper on its stack, so it must find the stored ones in the same form. */
  private resumeFake(): () => void {
    const { isBodyRunning, hasEnded, places } = this;
    if (hasEnded) places.restoreWrappers();
    this.restoreWrappers();
    this.isBodyRunning = false;
    return () => {
      this.isBodyRunning = isBodyRunning;
      this.isOutdated = true;
      if (hasEnded) this.end();
      else this.showOriginals();
    };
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
    stopNoticing();
    // An error can end the run while the test's reactions run in a fake's turn.
    this.endBodyTurn();
    const stuck = this.locator.locateAtEnd();
    this.places.replaceForGood();
    this.locator.noteRemaining(stuck);
    this.hasEnded = true;
    const mayResume = (this.hooks?.waiting ?? 0) > 0 && this.resumptionsLeft-- > 0;
    if (!mayResume || !this.callbacks.uses.some(({ isLocated }) => isLocated)) stopWatchingPromises();
  }
}
