/** Notices whether a function has left behind a promise that it gave to a package which can race without `Promise.race`. */

import { promiseHooks } from "node:v8";
import { runningScope, type Scope } from "../../../models/async/scope.ts";
import {
  captureSite,
  outsideFilesOf,
  packageOf,
  type Site,
} from "../../../models/system/user-code/source-line.ts";

/** RxJS has many frames between its `race` and the handler that it adds to a promise. */
const FRAMES = 40;

const packageAt = (site: Site): string | undefined => packageOf(outsideFilesOf(site)[0] ?? "");

/** Matches the files of the RxJS operators that subscribe to several sources. */
const COMBINATOR = /\/rxjs\/.*\/(race|merge|switch|combineLatest|forkJoin|zip)\w*\.[jt]s$/;

/**
 * Whether a race has added a handler. Other code that continues after the first of several results has often forgotten to wait for the
 * rest. Examples are `onEmpty` of p-queue, and `firstValueFrom` of RxJS after `mergeMap`, even if that is a branch of a `race`.
 */
function isOfRace(site: Site): boolean {
  const name = packageAt(site);
  // p-any uses p-some.
  if (name !== "rxjs") return name === "effect" || name === "p-some";
  return outsideFilesOf(site).flatMap((file) => COMBINATOR.exec(file)?.[1] ?? [])[0] === "race";
}

export class RacePackages {
  /** The handlers that the function's code has added to promises, in order. */
  private readonly handlers: { readonly promise: object; readonly site: Site }[] = [];
  private readonly settled = new WeakSet<object>();
  /** For each pending promise that does not come from `then`, the stack trace of its creation. */
  private readonly creations = new Map<object, Site>();
  private stopHooks: (() => void) | undefined;

  watch(scope: Scope): void {
    this.stopHooks = promiseHooks.createHook({
      init: (promise, parent) => {
        if (runningScope() !== scope) return;
        if (parent === undefined) this.creations.set(promise, captureSite());
        else if (!this.settled.has(parent))
          this.handlers.push({ promise: parent, site: captureSite(FRAMES) });
      },
      settled: (promise) => {
        this.settled.add(promise);
        this.creations.delete(promise);
      },
    }) as () => void;
  }

  stop(): void {
    this.stopHooks?.();
  }

  /** The branches of races that have not ended. Branches are numbered in the order of their handlers, so two runs can be compared. */
  openBranches(): Set<number> {
    const isOpen = ({ promise }: { readonly promise: object }): boolean => !this.settled.has(promise);
    // Most functions have no race, and formatting the stack traces of all their handlers would be slow.
    if (!this.handlers.some((each) => isOpen(each) && isOfRace(each.site))) return new Set();
    const branches = this.handlers.filter(({ site }) => isOfRace(site));
    return new Set(branches.flatMap((each, number) => (isOpen(each) ? number : [])));
  }

  /** Effect adds the same handler inside and outside a race, so an effect that is still running looks like a loser too. */
  get havePendingEffect(): boolean {
    return this.creations.values().some((site) => packageAt(site) === "effect");
  }
}
