/** Scans for the places in which the fakes of one run have stored wrappers, and marks the wrappers that it cannot replace. */

import { implementationOf, type Method } from "../shapes.ts";
import { type Callbacks, mayBeStored, type Storage } from "./callbacks.ts";
import { immutableCopiesOf } from "./immutable-copies.ts";
import { connect, lacksInspector } from "./inspector.ts";
import { internalsOf } from "./internals.ts";
import { type Handling, mayAwaitArgument, operandsIn, sourceOf } from "./method-source.ts";
import type { Places } from "./places.ts";
import { entersPromise } from "./promises.ts";
import { marginAfter, memberOf, type Reach, reachOf, type View } from "./reach.ts";
import { type References, referencesIn } from "./references.ts";
import { replaceForGood } from "./replace.ts";
import { rootsInResult, scopesOf, signalsIn } from "./roots.ts";
import { Sharing } from "./sharing.ts";
import type { Reader, TestMemory } from "./verdict.ts";

/**
 * The work that a run may spend on finding wrappers, which keeps a test with a large library or a polling body within its
 * timeout. A search needs less, because it can always repeat a run with the originals.
 */
const BUDGETS = { once: 200_000, search: 10_000, afterOperation: 4_000, fromTest: 3_000 } as const;

interface Scan {
  readonly reach: Reach;
  /** Returns the roots for a further scan. They are new each time, because the copy of a scope does not follow its variables. */
  roots(): unknown[];
  /** Whether the wrappers outside holders must be replaced too. */
  readonly isThorough: boolean;
}

const hasVariable = (scopes: readonly object[], name: string, value: unknown): boolean =>
  scopes.some((scope) => memberOf(scope, name)?.value === value);

const wrappersOf = (storages: Storage[]): Set<Method> => new Set(storages.map(({ wrapper }) => wrapper));

export class Locator {
  private readonly callbacks: Callbacks;
  private readonly places: Places;
  private readonly view: View;
  /** Whether the run also replaces wrappers outside holders. A search repeats its run instead, which is faster. */
  private isThorough = false;
  /** The pairs of a callback's and a method's source texts that `watch` has considered. */
  private readonly considered = new Set<string>();
  /** The source texts of the callbacks that a method may store, and to which the test may have a reference. */
  private readonly watched = new Set<string>();
  /** The wrappers that scans have found only in places in which they can be replaced. */
  private readonly replaceable = new Set<object>();
  /** The wrappers that have stayed in some place while the body ran. */
  private readonly exposed = new Set<object>();
  /** The roots that `noteEnded` has found in results and arguments. */
  private readonly returned = new Set<unknown>();
  private body: object | undefined;
  private test: TestMemory = {};
  private knownSharing: Sharing | undefined;
  private budget = 0;
  /** Whether the body has run without a scan, for lack of budget. */
  private hasSkipped = false;
  /** Whether a scan has stopped before it had followed every reference. */
  private wasCutOff = false;
  private hasEnded = false;

  /** A scan never enters the objects in `own`, which belong to the simulator. */
  constructor(callbacks: Callbacks, places: Places, own: readonly object[]) {
    this.callbacks = callbacks;
    this.places = places;
    const closed = [callbacks, ...own];
    this.view = {
      // A callback leads to its context, and from there into the simulator.
      isClosed: (value) => closed.includes(value) || callbacks.has(value),
      variable: (closure, name, value) => places.constants.atNextCall(closure, name, value),
      promises: places.promises,
    };
  }

  /** `followsSearch` is true for a replay, whose body must see what it saw in the search. */
  begin(body: object, test: TestMemory, followsSearch: boolean): void {
    this.isThorough = test.runsOnce === true && !followsSearch;
    this.body = body;
    this.test = test;
    this.callbacks.firstRuns = test.firstRuns ??= new WeakMap();
    this.budget = test.runsOnce ? BUDGETS.once : BUDGETS.search;
  }

  /**
   * Whether a method should get the original callback, because it puts that into a promise or no scan can read its
   * closures. A callback that awaits a call on its argument still needs a wrapper, which makes that call an operation.
   */
  needsOriginal(callback: Method, method: Method, handling: Handling): boolean {
    const mayStore = (handling.keeps || !handling.calls) && !this.callbacks.isWrapped(callback);
    if (!this.isThorough || !mayStore || mayAwaitArgument(callback)) return false;
    return !connect() || entersPromise(method, handling);
  }

  /**
   * Prepares to replace a wrapper in variables, before a method gets it. The debugger slows a run down, so a search does without
   * it, and so does a callback to which the test has no reference, such as the anonymous body of a transaction.
   */
  watch(wrapper: Method, method: Method, handling: Handling): void {
    const { parameter, calls, keeps, assigns } = handling;
    const storage = this.test.runsOnce && (keeps || !calls) && this.callbacks.storageOf(wrapper);
    if (!storage) return;
    const { callback, use, roots } = storage;
    const pair = use.source + sourceOf(implementationOf(method));
    if (this.considered.has(pair)) return;
    this.considered.add(pair);
    const { body, test, view } = this;
    const isKnown =
      use.name !== "" ||
      assigns ||
      reachOf([body, ...test.handlers!], new Set([callback]), view, Infinity, ["run"]).found.size > 0;
    if (!isKnown) return;
    this.watched.add(use.source);
    this.places.variables.watch(reachOf([...roots], new Set(), view), parameter);
  }

  /**
   * Puts a wrapper back into lists that the body copied while they held the original, before a fake compares it. Returns false
   * if the original stays in a place that cannot change.
   */
  reclaim(wrapper: Method): boolean {
    const storage = this.replaceable.has(wrapper) && this.callbacks.storageOf(wrapper);
    if (!storage) return true;
    const { callback, roots } = storage;
    const { found, holders, fixed } = this.scan([...roots], [wrapper, callback]);
    if (found.has(wrapper)) return true;
    if (this.isThorough && holders.size === 0) return fixed.size === 0;
    for (const holder of holders) {
      replaceForGood(holder, new Map([[callback, wrapper]]));
      this.places.holders.add(holder);
    }
    return true;
  }

  /** Notes the end of a method that has got wrappers. `results` are the fake's own value and the caller's copy. */
  noteEnded(wrappers: readonly Method[], inputs: readonly unknown[], results: readonly unknown[]): void {
    const { callbacks, test } = this;
    // A large table may have used up the budget of a search.
    if (!test.runsOnce) this.budget = Math.max(this.budget, BUDGETS.afterOperation);
    for (const { roots } of wrappers.flatMap((each) => callbacks.storageOf(each) ?? []))
      for (const each of [...results.flatMap(rootsInResult), ...signalsIn(inputs)]) {
        if (callbacks.has(each)) continue;
        this.returned.add(each);
        if (test.runsOnce) roots.add(each);
      }
  }

  /** Whether a function of a fake has captured a wrapper, which it may compare with the stored ones. */
  hasCaptured(method: unknown): boolean {
    if (!this.returned.has(method) && !this.places.constants.closures.has(method as Method)) return false;
    // While the body runs, the original may stand in for the wrapper.
    const targets = this.callbacks.storages.flatMap(({ wrapper, callback }) => [wrapper, callback]);
    return reachOf([method], new Set(targets), this.view).fixed.size > 0;
  }

  referencesOf(reader: Reader): References {
    // The matchers of a body lead into a large library.
    const [roots, budget] =
      reader === "body" ? [[this.body], BUDGETS.fromTest] : [this.test.handlers!, Infinity];
    return referencesIn(reachOf([...roots], new Set(), this.view, budget, ["run"]));
  }

  get sharing(): Sharing {
    return (this.knownSharing ??= new Sharing(this.body, this.test.handlers!, this.view));
  }

  locateForBody(): void {
    this.locate(this.callbacks.storages.filter((each) => this.mayCompare(each)));
  }

  /** Finds the places of the wrappers in a promise's result. Returns each with whether it is in a place that cannot change. */
  locateIn(promise: object): Map<Storage, boolean> {
    const { storages } = this.callbacks;
    const { found, fixed } = reachOf([promise], wrappersOf(storages), this.view, BUDGETS.fromTest);
    const inResult = storages.filter(({ wrapper }) => found.has(wrapper));
    this.locate(inResult);
    return new Map(inResult.map((each) => [each, fixed.has(each.wrapper)]));
  }

  /** Returns the wrappers that cannot be replaced everywhere. */
  locateAtEnd(): Storage[] {
    this.hasEnded = true;
    this.isThorough = this.test.runsOnce === true;
    if (this.isThorough) this.budget = BUDGETS.once;
    const stuck = this.locate(
      this.callbacks.storages.filter((each) => mayBeStored(each.use) || this.mayCompare(each)),
    );
    this.callbacks.retired = this.replaceable;
    return stuck;
  }

  /** Marks the wrappers that a test may still see. Only `runOnce` needs this, because it avoids repeating its body. */
  noteRemaining(stuck: Storage[]): void {
    if (!this.test.runsOnce) return;
    const { storages } = this.callbacks;
    for (const { callback, wrapper, use } of storages)
      use.isReplaced =
        use.isLocated &&
        !(this.hasSkipped || this.wasCutOff || this.exposed.has(wrapper)) &&
        storages.filter((each) => each.callback === callback).length === 1;

    // The variables that `create` can see were declared outside the fake. It may also return a fake that already exists.
    const { fixed } = this.scan(
      [...stuck.map(({ create }) => create), ...(stuck.length > 0 ? this.scopesOfTest(stuck) : [])],
      stuck.map(({ wrapper }) => wrapper),
      stuck.flatMap(({ use }) => use.method.split(".").slice(-1)),
    );
    for (const { wrapper, use } of stuck) use.outlivesRun ||= fixed.has(wrapper);

    const lost = storages.filter(({ use, wrapper }) =>
      lacksInspector() ? !this.replaceable.has(wrapper) : this.wasCutOff && !use.isLocated,
    );
    const callbacksOfLost = lost.map(({ callback }) => callback);
    const { found } = this.scan([this.body], callbacksOfLost);
    // The test can also compare after the run. But the body of a transaction must not cause a warning.
    const isStored = ({ callback, use }: Storage): boolean =>
      (!use.wasCalled || use.isKept || !mayAwaitArgument(callback)) &&
      this.referencesOf("functions").named.has(callback);
    for (const each of lost) each.use.isLost = found.has(each.callback) || lacksInspector() || isStored(each);
  }

  /** Spares a search the work for the callbacks to which its body has no reference, such as those of transactions. */
  private mayCompare({ callback, use }: Storage): boolean {
    if (this.test.runsOnce) return true;
    const known = (this.test.isKnownToBody ??= new Map());
    if (!known.has(use.source))
      known.set(
        use.source,
        reachOf([this.body], new Set([callback]), this.view).found.size > 0 || lacksInspector(),
      );
    const isKnown = known.get(use.source)!;
    // A scan can miss the wrapper, so a search also repeats the run.
    use.mayBeKept ||= isKnown;
    return isKnown;
  }

  /** Finds the places of the wrappers, and returns the wrappers that cannot be replaced everywhere. */
  private locate(storages: Storage[]): Storage[] {
    const { places } = this;
    if (storages.length === 0) return [];
    for (const { wrapper, callback } of storages) places.originals.set(wrapper, callback);
    if (this.budget <= 0) {
      this.hasSkipped = true;
      return [];
    }
    const wrappers = storages.map(({ wrapper }) => wrapper);
    const scans = [...this.scansFor(storages), this.scanPromises(storages)];
    const found = new Set(scans.flatMap(({ reach }) => [...reach.found]));
    const deeper = scans.filter(({ reach, isThorough }) => isThorough && reach.fixed.size > 0);
    const knownOriginals = places.originals.size;
    const holders = new Set([
      ...scans.flatMap(({ reach }) => [...reach.holders]),
      ...deeper.flatMap((each) => [...this.trackFixed(each, storages)]),
    ]);
    const hasNewCopy = places.originals.size > knownOriginals;
    const wasMissed =
      this.hasSkipped && (hasNewCopy || [...holders].some((holder) => !places.holders.has(holder)));
    places.update(holders);
    // The following scans must find only the wrappers that the body would still see.
    const undo = deeper.length > 0 ? places.replaceForNow() : undefined;
    const fixedIn = ({ reach, roots, isThorough }: Scan): Set<object> => {
      if (!isThorough || reach.fixed.size === 0) return reach.fixed;
      const shown = roots().map((root) => places.originals.get(root as object) ?? root);
      return this.rescan(shown, new Set(wrappers), reach).fixed;
    };
    const fixed = new Set(scans.flatMap((each) => [...fixedIn(each)]));
    for (const { wrapper, use } of storages) use.isLocated ||= found.has(wrapper);
    for (const wrapper of found) this.replaceable.add(wrapper);
    for (const wrapper of fixed) this.replaceable.delete(wrapper);
    const stuck = storages.filter(({ wrapper }) => fixed.has(wrapper));
    const exposed = wasMissed ? storages : stuck;
    for (const { wrapper, use } of exposed) {
      use.isKept = true;
      this.exposed.add(wrapper);
    }
    const unsure = exposed.filter(({ use }) => !use.isComparable);
    // After a skipped scan, the body may have seen the wrappers in any place.
    if (wasMissed) undo?.();
    const ofBody = this.scan(
      [this.body],
      unsure.flatMap(({ wrapper, callback }) => [wrapper, callback]),
    );
    if (!wasMissed) undo?.();
    for (const { wrapper, callback, use } of unsure)
      use.isComparable = ofBody[wasMissed ? "found" : "fixed"].has(wrapper) && ofBody.found.has(callback);
    return stuck;
  }

  /** Scans from the fakes. If their code is too deep for that, the test's variables may be closer to the wrappers. */
  private scansFor(storages: Storage[]): Scan[] {
    const wrappers = storages.map(({ wrapper }) => wrapper);
    const ofFakes = storages.flatMap((each) => [...each.roots]);
    const reach = this.scan(ofFakes, wrappers);
    this.wasCutOff ||= !reach.isComplete;
    // At the end, a wrapper that the first scan has found may also be in a second place.
    const mayBeMissed = ({ wrapper, use }: Storage): boolean =>
      this.watched.has(use.source) && (this.hasEnded || !reach.found.has(wrapper));
    const first = { reach, roots: () => ofFakes, isThorough: this.isThorough };
    if (!this.isThorough || reach.isComplete || !storages.some(mayBeMissed)) return [first];
    const roots = (): object[] => [...scopesOf(ofFakes), ...this.scopesOfTest(storages)];
    const fromTest = reachOf(roots(), new Set(wrappers), this.view, BUDGETS.fromTest);
    this.budget -= fromTest.work;
    return [first, { reach: fromTest, roots, isThorough: true }];
  }

  /** A promise of the test keeps the result of the first run, so even a search cannot correct it by a repetition. */
  private scanPromises(storages: Storage[]): Scan {
    const roots = [...this.places.promises.foreign];
    const reach = reachOf(roots, wrappersOf(storages), this.view, BUDGETS.fromTest);
    return { reach, roots: () => roots, isThorough: true };
  }

  /** Returns the scopes whose variables the test can read directly. */
  private scopesOfTest(storages: Storage[]): object[] {
    return scopesOf([this.body, ...this.test.handlers!, ...storages.map(({ create }) => create)]);
  }

  /** Tracks the variables that contain a wrapper or an immutable object with one, and returns the holders of such objects. */
  private trackFixed({ reach, roots }: Scan, storages: Storage[]): Set<object> {
    const { originals, variables, constants } = this.places;
    const copies = immutableCopiesOf(reach.visited, originals);
    for (const [immutable, copy] of copies) originals.set(immutable, copy);
    const targets = new Set([...reach.found, ...copies.keys()]);
    const outer = copies.size > 0 ? this.rescan(roots(), targets, reach) : reach;
    variables.update(outer);
    const scopes = this.scopesOfTest(storages);
    for (const [name, value] of scopes.flatMap(Object.entries)) if (targets.has(value)) variables.track(name);

    // A method that is still running could call its constant, and must find the wrapper there.
    if (!this.hasEnded && storages.some((each) => this.callbacks.isInUse(each))) return outer.holders;
    const undo = variables.replace(originals);
    // The test can read its own variables without a call, so a replacement at the next call would come too late.
    const remaining = outer.variables.filter(
      ({ closure, name, value }) =>
        targets.has(value as object) &&
        !hasVariable(scopes, name, value) &&
        (constants.closures.has(closure) ||
          hasVariable(
            internalsOf(closure).scopes.map(({ object }) => object),
            name,
            value,
          )),
    );
    undo();
    // A closure that only calls its constant cannot tell it from the original.
    if (remaining.some(({ closure, name }) => operandsIn(sourceOf(closure)).has(name)))
      for (const { closure, name, value } of remaining) constants.track(closure, name, value as object);
    return outer.holders;
  }

  /** Scans beyond the last find of an earlier scan, even without budget, because a shorter one would overlook a wrapper. */
  private rescan(roots: unknown[], targets: Set<object>, earlier: Reach): Reach {
    const reach = reachOf(roots, targets, this.view, marginAfter(earlier.workAtLastFind));
    this.budget -= reach.work;
    return reach;
  }

  private scan(roots: unknown[], targets: object[], methods: string[] = []): Reach {
    const reach = reachOf(targets.length > 0 ? roots : [], new Set(targets), this.view, this.budget, methods);
    this.budget -= reach.work;
    return reach;
  }
}
