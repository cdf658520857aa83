/** Notices whether a function waits through a package that can race operations without `Promise.race`. */

import { promiseHooks } from "node:v8";
import { runningScope, type Scope } from "../../../models/async/scope.ts";
import { captureSite, outsideFilesOf, packageOf } from "../../../models/system/user-code/source-line.ts";

/**
 * Other code that continues after the first of several results has often forgotten to wait for the rest, as with `onEmpty` of p-queue.
 * p-any creates its promise with p-cancelable.
 */
const RACE_PACKAGES: readonly unknown[] = ["effect", "rxjs", "p-some", "p-cancelable"];
/** Formatting a stack trace for every promise of a long function would take seconds. */
const PROMISES_MAX = 5_000;

export class RacePackages {
  haveCreatedPromise = false;
  private stopHook: (() => void) | undefined;

  watch(scope: Scope): void {
    let count = 0;
    this.stopHook = promiseHooks.onInit((_, parent) => {
      if (parent === undefined && runningScope() === scope && count++ < PROMISES_MAX)
        this.haveCreatedPromise ||= RACE_PACKAGES.includes(packageOf(outsideFilesOf(captureSite())[0] ?? ""));
    }) as () => void;
  }

  stop(): void {
    this.stopHook?.();
  }
}
