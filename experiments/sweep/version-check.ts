/**
 * Decides whether a sweep may add to runs that another version of bokisim made. Versions may simulate
 * differently, so this version first repeats one of those runs and continues only if the digest is the same.
 * Other runs may still differ, so every run records its version.
 */

import { findRun, type JournalContents, repetition } from "./journal.ts";
import type { FinishedRun, RunKey } from "./journal-lines.ts";

export interface VersionCheck {
  readonly agrees: boolean;
  /** The repeated run. Absent if the journal already had the answer. */
  readonly again?: FinishedRun;
}

/**
 * Whether some runs come from different code with the same version number. They would pass for current runs.
 */
export function isOtherCode({ runs }: JournalContents, version: string): boolean {
  return [...runs.values()].some(
    ({ run: { bokisimVersion } }) =>
      bokisimVersion !== version && numberOf(bokisimVersion) === numberOf(version),
  );
}

const numberOf = (version: string): string => version.replace(/\+.*/, "");

export async function checkVersion(
  { byVersion, runs, repeated }: JournalContents,
  version: string,
  /** Whether a run's applications are unchanged, so that it can be repeated. Takes milliseconds per call. */
  isRepeatable: (finished: FinishedRun) => boolean,
  execute: (one: RunKey) => Promise<FinishedRun>,
): Promise<VersionCheck> {
  const [first] = byVersion.keys();
  if (first === undefined || first === version) return { agrees: true };
  const known = repeated.find(({ repeatedBy }) => repeatedBy === version);
  if (known !== undefined) return { agrees: known.same };
  const before = [...runs.values()].sort((a, b) => operationsOf(a) - operationsOf(b)).find(isRepeatable);
  if (before === undefined) return { agrees: true };
  const again = await execute(before);
  const found = repetition(before, again);
  repeated.push(found);
  return { agrees: found.same, again };
}

/** Estimates a run's cost. A run without operations sorts last, because repeating it would prove nothing. */
export const operationsOf = ({ run }: FinishedRun): number =>
  run.operations.reduce((sum, { count, failed, unknown }) => sum + count + failed + unknown, 0) ||
  Number.MAX_VALUE;

/**
 * Repeats one run of this version, to detect a change in the data or environment that a loaded program reads.
 */
export async function isBehaviourChanged(
  { runs }: JournalContents,
  version: string,
  wanted: readonly RunKey[],
  execute: (one: RunKey) => Promise<FinishedRun>,
): Promise<boolean> {
  const before = wanted
    .flatMap((one) => findRun(runs, one) ?? [])
    .find(({ run }) => run.bokisimVersion === version);
  return before !== undefined && (await execute(before)).run.digest !== before.run.digest;
}
