/** Releases the locks and promises that crashed or unfinished calls have left in module variables, which outlive a simulated process. */

import type { Scope } from "../../../models/async/scope.ts";
import { inSandbox } from "../../../scenarios/sandbox/sandbox.ts";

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
 * their `catch` and `finally` blocks, so it is only the last resort for a run that is stuck.
 */
export const releaseAbandoned = (): Promise<void> =>
  inSandbox(() => {
    for (const scope of abandoned) scope.unwind();
    abandoned = [];
  });
