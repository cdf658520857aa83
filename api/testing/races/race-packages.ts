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

/**
 * Other code that continues after the first of several results has often forgotten to wait for the rest. Examples are `onEmpty` of
 * p-queue, and `firstValueFrom` of RxJS after `mergeMap`.
 */
function isOfRace(site: Site): boolean {
  const files = outsideFilesOf(site);
  const name = packageOf(files[0] ?? "");
  if (name === "rxjs") return files.some((file) => packageOf(file) === name && /\/race\.[jt]s$/.test(file));
  // p-any uses p-some.
  return name === "effect" || name === "p-some";
}

export class RacePackages {
  /** For each pending promise that code waits for, the stack traces with which it has added handlers. */
  private readonly pending = new Map<object, Site[]>();
  private stopHooks: (() => void) | undefined;

  watch(scope: Scope): void {
    const settled = new WeakSet<object>();
    this.stopHooks = promiseHooks.createHook({
      init: (_, parent) => {
        if (parent !== undefined && runningScope() === scope && !settled.has(parent))
          this.pending.getOrInsert(parent, []).push(captureSite(FRAMES));
      },
      settled: (promise) => {
        settled.add(promise);
        this.pending.delete(promise);
      },
    }) as () => void;
  }

  stop(): void {
    this.stopHooks?.();
  }

  get haveLoser(): boolean {
    return this.pending.values().some((sites) => sites.some(isOfRace));
  }
}
