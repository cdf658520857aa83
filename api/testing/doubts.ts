/** Reports the signs that a test checks less than its author thinks. */

import { WatchedPromise } from "../../models/async/scope.ts";
import { captureSite, sourceLineOf } from "../../models/system/user-code/source-line.ts";
import { inTask } from "../../scenarios/sandbox/microtasks.ts";
import type { SearchOptions, TestOptions } from "./types.ts";

/** A correct test can show each of these signs, so they are errors only on request. */
export function reportDoubt(doubt: string, options: TestOptions | undefined): void {
  if (options?.strict) throw new Error(`${doubt} (This is an error because of the option strict.)`);
  console.warn(doubt);
}

/** Reports a sign that released tests with `strict` can show. It is an error only if the test also has `faults: "all"`. */
export const reportWarning = (doubt: string, options: SearchOptions | undefined): void =>
  reportDoubt(doubt, options?.faults === "all" ? options : undefined);

/** The tests that are running, and those that have ended without being awaited or reported. */
const watched = new Set<{ readonly isAwaited: boolean; isOver(): boolean; report(): void }>();

/** Code that awaits one test may await another afterwards, so nothing is reported until it has had that chance. */
function reportIgnored(): void {
  for (const each of watched) if (each.isOver()) watched.delete(each);
  if ([...watched].some(({ isAwaited }) => isAwaited)) return;
  const ignored = [...watched];
  watched.clear();
  for (const each of ignored) each.report();
}

/** If this runtime cannot run tasks, the test itself fails with that error. */
const reportLater = (): void => void inTask(() => {}).then(reportIgnored, () => {});

/** Starts a test, and reports it if nothing awaits the result. With `strict`, the report is an unhandled rejection. */
export function expectingAwait<Value>(
  who: string,
  options: TestOptions,
  start: () => Promise<Value>,
): Promise<Value> {
  const site = captureSite();
  let hasEnded = false;
  const test = {
    isAwaited: false,
    isOver: (): boolean => hasEnded && test.isAwaited,
    report: (): void =>
      reportDoubt(
        `Nothing awaits ${who}(...) in ${sourceLineOf(site) ?? "a test"}, so the test can pass while it is still in progress. Add "await" or "return".`,
        options,
      ),
  };
  watched.add(test);
  reportLater();
  return WatchedPromise.of<Value>(test, (resolve, reject) => {
    void start()
      .then(resolve, reject)
      .then(() => {
        hasEnded = true;
        if (test.isOver()) watched.delete(test);
        if (watched.size > 0) reportLater();
      });
  });
}
