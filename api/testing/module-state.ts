/** Copes with the state that libraries keep in module variables, which outlives a simulated process and a run. */

import type { Scope } from "../../models/async/scope.ts";
import { inSandbox } from "../../scenarios/sandbox/sandbox.ts";

/** Each keeps the memory of its run alive. */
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

/**
 * Whether two lines of a trace differ only in words that look like random IDs. Libraries such as nanoid take them from a
 * pool that an earlier run has filled. A counter changes only digits or a few characters.
 */
export function differOnlyInIds(first: string, second: string): boolean {
  const [one, other] = [first, second].map((line) => line.replaceAll('"', "").split(/([\w-]+)/)) as [
    string[],
    string[],
  ];
  const isOtherId = (word: string, twin: string): boolean =>
    word.length === twin.length &&
    word.length >= 6 &&
    /[a-z]/i.test(word + twin) &&
    [...word].filter((each, i) => each !== twin[i]).length >= 4;
  return (
    one.length === other.length && one.every((word, i) => word === other[i] || isOtherId(word, other[i]!))
  );
}
