/** Releases the locks and promises that crashed or unfinished calls have left in module variables, which outlive a simulated process. */

import { type Scope, watchHandovers } from "../../../models/async/scope.ts";

/** Each abandoned call keeps the memory of its whole run alive. */
const ABANDONED_MAX = 32;

/** The latest calls that were still waiting for an operation when they crashed or their run ended. */
let abandoned: readonly Scope[] = [];

export function noteAbandoned(scopes: readonly Scope[]): void {
  abandoned = [...abandoned, ...scopes.filter(({ isWaiting }) => isWaiting)].slice(-ABANDONED_MAX);
}

export const hasAbandoned = (): boolean => abandoned.length > 0;

/**
 * Frees the slots of limiters and the mutexes that abandoned calls hold, as the end of a real process would. It runs
 * their `catch` and `finally` blocks, so it is only the last resort for a run that is stuck. Call it in the sandbox of that run,
 * before a concurrent test can release the same calls.
 *
 * Returns whether the stuck call was only waiting for the result of an abandoned call, such as a cached promise of a token. Such a call
 * now ends with the other call's error. A call that was waiting for a lock would start an operation instead.
 */
export function releaseAbandoned(scopesOfRun: readonly Scope[]): boolean {
  let hasEnded = false;
  watchHandovers(({ scope }) => (hasEnded ||= scope.isStuck && scopesOfRun.includes(scope)));
  const withOperations = abandoned.filter((scope) => scope.unwind());
  watchHandovers(undefined);
  abandoned = [];
  return hasEnded && !withOperations.some((scope) => scopesOfRun.includes(scope));
}
