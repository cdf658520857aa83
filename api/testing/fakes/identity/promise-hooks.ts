/**
 * Tells the test's promise reactions from those of the fakes in one run. A reaction is a handler or the rest of an async function.
 * It runs in the turn of the code that has settled its promise, so either side can run in a turn of the other.
 */

import { promiseHooks } from "node:v8";
import { runningScope, type Scope } from "../../../../models/async/scope.ts";

export interface Listener {
  isTestRunning(): boolean;
  /** Runs before a fake's reaction in a turn of the test. The function that it returns runs afterwards. */
  resumeFake(): () => void;
  /** Runs when a fake settles a promise, before that promise's reactions are queued. */
  onSettle(promise: object): void;
}

/** The hooks slow all promises down, so only the latest run has them. */
let stopHooks: (() => void) | undefined;

export function stopWatchingPromises(): void {
  stopHooks?.();
  stopHooks = undefined;
}

export class PromiseHooks {
  /** The number of reactions that fakes have created in their own turns, and that have not run yet. */
  waiting = 0;
  /** The promise that the running microtask will settle. */
  current: object | undefined;
  /** The promises that the test has not created. The value is true for those of a fake's own turn. */
  private readonly created = new WeakMap<object, boolean>();
  private readonly reactions = new WeakSet<object>();
  private readonly ofTest = new WeakSet<object>();
  private readonly awaitedByTest = new WeakSet<object>();
  private readonly awaitedByFake = new WeakSet<object>();
  /** Whether the running reaction is a fake's. */
  private isInReaction = false;
  private afterResume: (() => void) | undefined;
  readonly scope: Scope;
  private readonly listener: Listener;

  /** The fakes run in `scope`. */
  constructor(scope: Scope, listener: Listener) {
    this.scope = scope;
    this.listener = listener;
    stopHooks = promiseHooks.createHook({
      init: (promise, parent) => this.init(promise, parent),
      before: (promise) => this.before(promise),
      after: () => this.after(),
      settled: (promise) => this.settled(promise),
    }) as () => void;
  }

  /** Whether the test may hold a promise, because no fake has created it in its own turn. */
  isForeign(promise: object): boolean {
    return this.created.get(promise) !== true;
  }

  /** Whether a promise is older than the run. Code of the test or of a fake may then wait for it unseen. */
  isOlder(promise: object): boolean {
    return !this.created.has(promise) && !this.ofTest.has(promise);
  }

  isAwaitedByTest(promise: object): boolean {
    return this.awaitedByTest.has(promise);
  }

  /** Whether the test waits for a promise, and no fake does. */
  isOnlyForTest(promise: object): boolean {
    return this.awaitedByTest.has(promise) && !this.awaitedByFake.has(promise);
  }

  private init(promise: object, parent: object | undefined): void {
    if (this.listener.isTestRunning() && !this.isInReaction) {
      this.ofTest.add(promise);
      if (parent !== undefined) this.awaitedByTest.add(parent);
      return;
    }
    const isInTurn = runningScope() === this.scope || this.afterResume !== undefined;
    this.created.set(promise, isInTurn);
    if (parent === undefined) return;
    this.awaitedByFake.add(parent);
    if (!isInTurn) return;
    this.reactions.add(promise);
    this.waiting++;
  }

  private before(promise: object): void {
    this.current = promise;
    const isFromTurn = this.reactions.delete(promise);
    if (isFromTurn) this.waiting--;
    this.isInReaction = this.created.has(promise);
    // A method that the body has called keeps the form of the callbacks that `StoredWrappers.inFake` has chosen for it.
    const resumes = isFromTurn || (this.isInReaction && runningScope() === this.scope);
    if (resumes && this.listener.isTestRunning()) this.afterResume = this.listener.resumeFake();
  }

  private after(): void {
    this.afterResume?.();
    [this.afterResume, this.isInReaction] = [undefined, false];
  }

  private settled(promise: object): void {
    // `await` also gives a parent to the promise that it makes for a plain value.
    if (this.reactions.delete(promise)) this.waiting--;
    if (runningScope() === this.scope) this.listener.onSettle(promise);
  }
}
