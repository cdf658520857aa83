/** The counters of waits that occupy no station. Only the search for a bottleneck reads them, and results omit them. */

const PREFIX = "waits ";

export const isWaitCounter = (counter: string): boolean => counter.startsWith(PREFIX);

/** Counts the nanoseconds for which a method's programs backed off from a store. It is "" outside methods. */
export const backoffCounter = (method: string): string => `${PREFIX}backoff ${method}`;

/** Counts a program's synchronous calls, which the application's steps do not show. */
export const programCallCounter = (caller: string, callee: string): string =>
  `${PREFIX}call ${caller} ${callee}`;

const GENERATOR = `${PREFIX}generator `;

/** Counts the nanoseconds for which the average client of a workload waited for its own load generator. */
export const generatorCounter = (workload: number): string => `${GENERATOR}${workload}`;

/** Returns the highest count of any `generatorCounter`. */
export const generatorWaitNanos = (counters: Readonly<Record<string, number>>): number =>
  Math.max(
    0,
    ...Object.entries(counters).flatMap(([name, nanos]) => (name.startsWith(GENERATOR) ? nanos : [])),
  );
