/**
 * Shows a test its own callbacks where fakes have stored wrappers. The originals are in place while the test's code runs and after
 * the run, and the wrappers while a fake or a function runs.
 */

import { type Method, tagOf } from "../shapes.ts";
import { stopWatching } from "./breakpoints.ts";
import { type Callbacks, mayBeStored, type Storage } from "./callbacks.ts";
import { Cells } from "./cells.ts";
import { frozenCopiesOf } from "./frozen-copies.ts";
import { lacksInspector } from "./inspector.ts";
import { type Handling, implementationOf, sourceOf } from "./method-source.ts";
import { type Reach, reachOf } from "./reach.ts";
import { replaceForGood, replaceForNow } from "./replace.ts";
import type { TestMemory } from "./verdict.ts";

/**
 * The work that a run may spend on finding wrappers, which keeps a test with a large library or a polling body within its
 * timeout. A search needs less, because it can always repeat a run with the originals.
 */
const BUDGETS = { once: 200_000, search: 10_000, afterOperation: 4_000 } as const;

/** The number of holders that stay tracked after a fake has dropped them, because the body may still refer to them. */
const DROPPED_MAX = 20;

export class StoredWrappers {
  /** Whether a fake has run since the latest scan, and may have moved a wrapper. */
  isOutdated = false;
  /** The body's open calls of methods that compare a wrapper with the stored ones. */
  private comparingCalls = 0;
  private readonly callbacks: Callbacks;
  readonly isClosed: (value: object) => boolean;
  private holders = new Set<object>();
  private readonly cells = new Cells();
  /** Whether the run also replaces wrappers in cells and frozen objects. A search repeats its run instead, which is faster. */
  private isThorough = false;
  /** The pairs of a callback's and a method's source texts that `watch` has considered. */
  private readonly considered = new Set<string>();
  /** The wrappers that scans have found only in writable places. */
  private readonly replaceable = new Set<object>();
  private readonly originals = new Map<object, object>();
  /** The function that puts the wrappers back. It is undefined while they are in place. */
  private undo: (() => void) | undefined;
  private isBodyRunning = false;
  private body: object | undefined;
  private test: TestMemory = {};
  private budget = 0;
  /** Whether the body has run without a scan, for lack of budget. */
  private hasSkipped = false;
  /** Whether a scan has stopped before it had followed every reference. */
  private wasCutOff = false;

  /** `owner` leads to the simulator's own references to the wrappers, which must stay. */
  constructor(callbacks: Callbacks, owner: object) {
    this.callbacks = callbacks;
    const own: object[] = [callbacks, owner, this];
    // A callback leads to its context, and from there into the simulator.
    this.isClosed = (value) => own.includes(value) || callbacks.has(value);
  }

  /** A library such as Immer can freeze a holder at any time. */
  private get changeable(): object[] {
    return [...this.holders].filter((holder) => !Object.isFrozen(holder));
  }

  /** `followsSearch` is true for a replay, whose body must see what it saw in the search. */
  begin(body: object, test: TestMemory, followsSearch: boolean): void {
    this.isThorough = test.runsOnce === true && !followsSearch;
    this.body = body;
    this.test = test;
    this.callbacks.firstRuns = test.firstRuns ??= new WeakMap();
    this.budget = test.runsOnce ? BUDGETS.once : BUDGETS.search;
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
    if (this.isOutdated) this.locate(this.callbacks.storages.filter((each) => this.mayCompare(each)));
    this.undo = this.replaceAllForNow();
  }

  private replaceAllForNow(): () => void {
    const undos = this.changeable.map((holder) => replaceForNow(holder, this.originals));
    undos.push(this.cells.replace(this.originals));
    return () => {
      for (const undo of undos) undo();
    };
  }

  private restoreWrappers(): void {
    this.undo?.();
    this.undo = undefined;
  }

  /**
   * Calls a fake's method for the body. If the method gets a callback that has a wrapper, it must find the stored ones in the
   * same form until it has ended.
   */
  inFake(call: () => unknown, passes: "wrapper" | "original" | undefined): unknown {
    if (!this.isBodyRunning) return call();
    if (passes !== "original") this.restoreWrappers();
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

  /** Puts a wrapper back into lists that the body copied while they held the original, before a fake compares it. */
  reclaim(wrapper: Method): void {
    const storage = this.replaceable.has(wrapper) && this.callbacks.storageOf(wrapper);
    if (!storage) return;
    const { callback, roots } = storage;
    const { found, holders } = this.scan([...roots], [wrapper, callback]);
    if (found.has(wrapper)) return;
    for (const holder of holders) {
      replaceForGood(holder, new Map([[callback, wrapper]]));
      this.holders.add(holder);
    }
  }

  /**
   * Prepares to replace a wrapper in variables, before a method gets it. The debugger slows a run down, so a search does without
   * it, and so does a callback to which the test has no reference, such as the anonymous body of a transaction.
   */
  watch(wrapper: Method, method: Method, { parameter, calls, keeps, assigns }: Handling): void {
    const storage = this.test.runsOnce && (keeps || !calls) && this.callbacks.storageOf(wrapper);
    if (!storage) return;
    const { callback, use, roots } = storage;
    const pair = use.source + sourceOf(implementationOf(method));
    if (this.considered.has(pair)) return;
    this.considered.add(pair);
    const { body, test, isClosed } = this;
    if (
      use.name !== "" ||
      assigns ||
      reachOf([body, ...test.handlers!], new Set([callback]), isClosed, Infinity, ["run"]).found.size > 0
    )
      this.cells.watch(reachOf([...roots], new Set(), isClosed), parameter);
  }

  /** Notes that a fake is about to run. */
  noteFakeTurn(): void {
    this.isOutdated = true;
    this.cells.limitWatching();
  }

  /** Refills the scan budget after a method has received a callback, because a large table may have used it up. */
  noteEnded(): void {
    if (!this.test.runsOnce) this.budget = Math.max(this.budget, BUDGETS.afterOperation);
  }

  /** Leaves the originals in place for the assertions that follow the run. */
  end(): void {
    stopWatching();
    this.isThorough = this.test.runsOnce === true;
    if (this.isThorough) this.budget = BUDGETS.once;
    const stuck = this.locate(
      this.callbacks.storages.filter((each) => mayBeStored(each.use) || this.mayCompare(each)),
    );
    for (const holder of this.changeable) replaceForGood(holder, this.originals);
    this.cells.trackParameters();
    this.cells.replace(this.originals);
    if (this.test.runsOnce) this.noteRemaining(stuck);
    this.callbacks.retired = this.replaceable;
  }

  /** Spares a search the work for the callbacks to which its body has no reference, such as those of transactions. */
  private mayCompare({ callback, use }: Storage): boolean {
    if (this.test.runsOnce) return true;
    const known = (this.test.isKnownToBody ??= new Map());
    if (!known.has(use.source))
      known.set(
        use.source,
        reachOf([this.body], new Set([callback]), this.isClosed).found.size > 0 || lacksInspector(),
      );
    const isKnown = known.get(use.source)!;
    // A scan can miss the wrapper, so a search also repeats the run.
    use.mayBeKept ||= isKnown;
    return isKnown;
  }

  /** Marks the wrappers that a test may still see. Only `runOnce` needs this, because it avoids repeating its body. */
  private noteRemaining(stuck: Storage[]): void {
    // The variables that `create` can see were declared outside the fake. It may also return a fake that already exists.
    const { fixed } = this.scan(
      stuck.map(({ create }) => create),
      stuck.map(({ wrapper }) => wrapper),
      stuck.flatMap(({ use }) => use.method.split(".").slice(-1)),
    );
    for (const { wrapper, use } of stuck) use.outlivesRun = fixed.has(wrapper);

    const lost = this.callbacks.storages.filter(({ use, wrapper }) =>
      lacksInspector() ? !this.replaceable.has(wrapper) : this.wasCutOff && !use.isLocated,
    );
    const { found } = this.scan(
      [this.body],
      lost.map(({ callback }) => callback),
    );
    for (const { callback, use } of lost) use.isLost = found.has(callback) || lacksInspector();
  }

  /** Finds the holders of the wrappers, and returns the wrappers that cannot be replaced everywhere. */
  private locate(storages: Storage[]): Storage[] {
    this.isOutdated = false;
    if (storages.length === 0) return [];
    for (const { wrapper, callback } of storages) this.originals.set(wrapper, callback);
    if (this.budget <= 0) {
      this.hasSkipped = true;
      return [];
    }
    const roots = storages.flatMap((each) => [...each.roots]);
    const wrappers = storages.map(({ wrapper }) => wrapper);
    const reach = this.scan(roots, wrappers);
    const { holders, found, isComplete } = reach;
    const goesDeeper = this.isThorough && reach.fixed.size > 0;
    if (goesDeeper) for (const holder of this.trackFixed(reach, roots)) holders.add(holder);
    this.wasCutOff ||= !isComplete;
    const wasMissed = this.hasSkipped && [...holders].some((holder) => !this.holders.has(holder));
    const dropped = [...this.holders].filter((holder) => !holders.has(holder));
    this.holders = new Set([...dropped.slice(-DROPPED_MAX), ...holders]);
    // The following scans must find only the wrappers that the body would still see.
    const undo = goesDeeper ? this.replaceAllForNow() : undefined;
    const { fixed } = goesDeeper ? this.rescan(roots, new Set(wrappers), reach) : reach;
    for (const { wrapper, use } of storages) use.isLocated ||= found.has(wrapper);
    for (const wrapper of found) this.replaceable.add(wrapper);
    for (const wrapper of fixed) this.replaceable.delete(wrapper);
    const stuck = storages.filter(({ wrapper }) => fixed.has(wrapper));
    const exposed = wasMissed ? storages : stuck;
    for (const { use } of exposed) use.isKept = true;
    const unsure = exposed.filter(({ use }) => !use.isComparable);
    const ofBody = this.scan(
      [this.body],
      unsure.flatMap(({ wrapper, callback }) => [wrapper, callback]),
    );
    undo?.();
    for (const { wrapper, callback, use } of unsure)
      use.isComparable = ofBody[wasMissed ? "found" : "fixed"].has(wrapper) && ofBody.found.has(callback);
    return stuck;
  }

  /** Tracks the cells that contain a wrapper or a frozen object with one, and returns the holders of such objects. */
  private trackFixed(reach: Reach, roots: unknown[]): Set<object> {
    const copies = frozenCopiesOf(reach.visited, this.originals);
    for (const [frozen, copy] of copies) this.originals.set(frozen, copy);
    const targets = new Set([...reach.found, ...copies.keys()]);
    const outer = copies.size > 0 ? this.rescan(roots, targets, reach) : reach;
    this.cells.update(outer);
    return outer.holders;
  }

  /** Scans at least as far as an earlier scan, even without budget, because a shorter one would overlook a wrapper. */
  private rescan(roots: unknown[], targets: Set<object>, earlier: Reach): Reach {
    const reach = reachOf(roots, targets, this.isClosed, 2 * earlier.work);
    this.budget -= reach.work;
    return reach;
  }

  private scan(roots: unknown[], targets: object[], methods: string[] = []): Reach {
    const { isClosed, budget } = this;
    const reach = reachOf(targets.length > 0 ? roots : [], new Set(targets), isClosed, budget, methods);
    this.budget -= reach.work;
    return reach;
  }
}
