/**
 * Shows a test its own callbacks where fakes have stored wrappers. The originals are in place while the test's code runs and after
 * the run, and the wrappers while a fake or a function runs.
 */

import { type Method, tagOf } from "../shapes.ts";
import { type Callbacks, mayBeStored, type Storage } from "./callbacks.ts";
import { lacksInspector, setPrivateField } from "./internals.ts";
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
  private fields: Reach["fields"] = [];
  /** The wrappers that scans have found only in writable places. */
  private readonly replaceable = new Set<Method>();
  private readonly originals = new Map<Method, Method>();
  /** The functions that put the wrappers back. It is undefined while the wrappers are in place. */
  private undo: (() => void)[] | undefined;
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

  begin(body: object, test: TestMemory): void {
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
    this.undo = this.changeable.map((holder) => replaceForNow(holder, this.originals));
  }

  private restoreWrappers(): void {
    for (const undo of this.undo ?? []) undo();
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
    const storage =
      this.replaceable.has(wrapper) && this.callbacks.storages.find((each) => each.wrapper === wrapper);
    if (!storage) return;
    const { callback, roots } = storage;
    const { found, holders } = this.scan([...roots], [wrapper, callback]);
    if (found.has(wrapper)) return;
    for (const holder of holders) {
      replaceForGood(holder, new Map([[callback, wrapper]]));
      this.holders.add(holder);
    }
  }

  /** Refills the scan budget after a method has received a callback, because a large table may have used it up. */
  noteEnded(): void {
    if (!this.test.runsOnce) this.budget = Math.max(this.budget, BUDGETS.afterOperation);
  }

  /** Leaves the originals in place for the assertions that follow the run. */
  end(): void {
    const { runsOnce } = this.test;
    if (runsOnce) this.budget = BUDGETS.once;
    const stuck = this.locate(
      this.callbacks.storages.filter((each) => mayBeStored(each.use) || this.mayCompare(each)),
    );
    const remaining = this.replaceInFields(stuck);
    if (runsOnce) this.noteRemaining(remaining);
    for (const holder of this.changeable) replaceForGood(holder, this.originals);
    this.callbacks.retired = this.replaceable;
  }

  /** Returns the wrappers that are still stuck. Writing a private field is too slow to do at each turn of the body. */
  private replaceInFields(stuck: Storage[]): Storage[] {
    if (stuck.length === 0 || this.fields.length === 0) return stuck;
    for (const { owner, name, target } of this.fields)
      setPrivateField(owner, name, this.originals.get(target));
    this.budget = Math.max(this.budget, BUDGETS.search);
    const { fixed } = this.scanFakes(stuck);
    for (const { wrapper } of stuck) if (!fixed.has(wrapper)) this.replaceable.add(wrapper);
    return stuck.filter(({ wrapper }) => fixed.has(wrapper));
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
    const { holders, fields, found, fixed, isComplete } = this.scanFakes(storages);
    this.fields = fields;
    this.wasCutOff ||= !isComplete;
    const wasMissed = this.hasSkipped && [...holders].some((holder) => !this.holders.has(holder));
    const dropped = [...this.holders].filter((holder) => !holders.has(holder));
    this.holders = new Set([...dropped.slice(-DROPPED_MAX), ...holders]);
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
    for (const { wrapper, callback, use } of unsure)
      use.isComparable = ofBody[wasMissed ? "found" : "fixed"].has(wrapper) && ofBody.found.has(callback);
    return stuck;
  }

  private scanFakes(storages: Storage[]): Reach {
    return this.scan(
      storages.flatMap(({ roots }) => [...roots]),
      storages.map(({ wrapper }) => wrapper),
    );
  }

  private scan(roots: unknown[], targets: Method[], methods: string[] = []): Reach {
    const { isClosed, budget } = this;
    const reach = reachOf(targets.length > 0 ? roots : [], new Set(targets), isClosed, budget, methods);
    this.budget -= reach.work;
    return reach;
  }
}
