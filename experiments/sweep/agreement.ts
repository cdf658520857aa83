/**
 * Going on with runs that another version of bokisim has made. Versions may simulate differently, so one of those runs is made again first: only
 * if its digest is the same does this version add runs of its own. What is the same in one run may still differ in another, so every run
 * says which version made it.
 */

import { type Finished, findRun, repetition } from "./journal.ts";
import type { FinishedRun, RunOf } from "./journal-lines.ts";

export interface Agreement {
  readonly agrees: boolean;
  /** The run that was made for this; undefined where the journal could tell. */
  readonly again?: FinishedRun;
}

/**
 * Whether code made runs that may have changed since, though the number of the version has not (`codeVersion`): there the old ones would pass for new.
 * Packages wrote the number alone.
 */
export function isOtherCode({ runs }: Finished, version: string): boolean {
  return [...runs.values()].some(
    ({ run: { bokisimVersion } }) =>
      bokisimVersion !== version && numberOf(bokisimVersion) === numberOf(version),
  );
}

const numberOf = (version: string): string => version.replace(/\+.*/, "");

export async function agreement(
  { byVersion, runs, repeated }: Finished,
  version: string,
  /** Whether nothing has changed that a run depends on, so that it can be made again. Asked of few, as it takes milliseconds. */
  isAsItWas: (finished: FinishedRun) => boolean,
  make: (one: RunOf) => Promise<FinishedRun>,
): Promise<Agreement> {
  const [first] = byVersion.keys();
  if (first === undefined || first === version) return { agrees: true };
  const known = repeated.find(({ repeatedBy }) => repeatedBy === version);
  if (known !== undefined) return { agrees: known.same };
  const before = [...runs.values()].sort((a, b) => operationsOf(a) - operationsOf(b)).find(isAsItWas);
  if (before === undefined) return { agrees: true };
  const again = await make(before);
  const found = repetition(before, again);
  repeated.push(found);
  return { agrees: found.same, again };
}

/** Those of fewer operations are repeated sooner; one in which nothing was done would show nothing. */
export const operationsOf = ({ run }: FinishedRun): number =>
  run.operations.reduce((sum, { count, failed, unknown }) => sum + count + failed + unknown, 0) ||
  Number.MAX_VALUE;

/** Programs may read anything: that what they depend on is as it was shows only when one of the runs is made again. */
export async function behavesOtherwise(
  { runs }: Finished,
  version: string,
  wanted: readonly RunOf[],
  make: (one: RunOf) => Promise<FinishedRun>,
): Promise<boolean> {
  const before = wanted
    .flatMap((one) => findRun(runs, one) ?? [])
    .find(({ run }) => run.bokisimVersion === version);
  return before !== undefined && (await make(before)).run.digest !== before.run.digest;
}
