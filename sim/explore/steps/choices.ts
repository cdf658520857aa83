/** Runs a step once for each combination of the results of its `choose` calls. */

/** A step that draws until it likes the result has infinitely many executions. These limits end them. */
const CALLS_MAX = 64;
const EXECUTIONS_MAX = 4_096;

/** Thrown through a step that makes too many choices. That execution is dropped. */
export const ABANDONED: Error = new Error("the step makes too many choices");

export type Chooser = (options: number) => number;

/**
 * Calls `run` with every sequence of choices; `made` lists the choices of that call so far. A choice among
 * more than `optionsMax` options takes only the first and the last. Returns false if any were left out.
 */
export function forEachChoice(
  optionsMax: number,
  run: (choose: Chooser, made: readonly number[]) => void,
): boolean {
  let isComplete = true;
  const prefixes: number[][] = [[]];
  for (const [index, prefix] of prefixes.entries()) {
    if (index === EXECUTIONS_MAX) return false;
    const made: number[] = [];
    const choose: Chooser = (options) => {
      if (made.length === CALLS_MAX) throw ABANDONED;
      if (made.length >= prefix.length) {
        const isWide = options > Math.max(2, optionsMax);
        if (isWide) isComplete = false;
        for (let option = isWide ? Math.ceil(options) - 1 : 1; option < options; option++)
          if (prefixes.length <= EXECUTIONS_MAX) prefixes.push([...made, option]);
      }
      made.push(prefix[made.length] ?? 0);
      return made.at(-1)!;
    };
    try {
      run(choose, made);
    } catch (error) {
      if (error !== ABANDONED) throw error;
      isComplete = false;
    }
  }
  return isComplete;
}

/** Returns a chooser that repeats earlier choices. */
export function repeating(choices: readonly number[]): Chooser {
  let next = 0;
  return () => choices[next++]!;
}
