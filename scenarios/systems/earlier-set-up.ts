/**
 * Keeps old command lines working with a built-in scenario that has changed (docs/reference/compatibility.md). The choice
 * is made once for a command, so that all runs of a study have the same set-up.
 */

import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { earlierFileOf } from "../format/catalogue.ts";
import { ScenarioError } from "../format/problems.ts";
import { findNamed, settingsAlone, variantsOf } from "../format/variants.ts";
import { loadAny } from "./load.ts";

/** The options by which a command changes its scenario. */
export interface ScenarioChanges {
  readonly set?: readonly string[] | undefined;
  readonly variant?: string | readonly string[] | undefined;
  /** The fields that a sweep varies. */
  readonly over?: readonly { readonly path: string; readonly values: readonly string[] }[] | undefined;
  /** The operation or the metric that the command is about. */
  readonly op?: string | undefined;
  readonly metric?: string | undefined;
}

/** By file, the overrides, operations and metrics that load with the current set-up, but would not measure what they ask for. */
const UNMEASURED: Readonly<Record<string, RegExp>> = {
  // Only the readers write, so the log would stay empty.
  "logbook-read-latency.yaml": /^workload\.readers\.mix=(?!.*append)/s,
  // The writes, and reads that stop early, end during the warm-up.
  "paxos.yaml": /^(write\b|expect\b.*\bwrite\.|workload(=|\.\w+\.stop=))/s,
};

/** Returns `file`, or the file of its earlier set-up if the changes fit only that one. */
export function fittingFile(file: string, changes: ScenarioChanges, warn: (text: string) => void): string {
  const { set = [], over = [], op, metric } = changes;
  const asked = [...set, op, metric].filter((each) => each !== undefined);
  const earlier = earlierFileOf(file);
  if (earlier === undefined || asked.length + over.length === 0) return file;
  const isUnmeasured = asked.some((each) => UNMEASURED[basename(file)]?.test(each));
  if ((!isUnmeasured && fits(file, changes)) || !fits(earlier, changes)) return file;
  warn(
    `the options do not fit the current set-up of ${basename(file, ".yaml")}, so bokisim uses its earlier set-up, ${earlier}. Do not compare the results of the two.`,
  );
  return earlier;
}

function fits(file: string, { set = [], variant = [], over = [] }: ScenarioChanges): boolean {
  const text = readFileSync(file, "utf8");
  const wanted = [variant].flat();
  try {
    const all = variantsOf(loadAny(text, file, { set, ...(wanted.length === 1 && { variant: wanted[0]! }) }));
    const swept =
      wanted.length > 1 ? wanted.flatMap((name) => findNamed(all, (each) => each.name, name) ?? []) : all;
    for (const each of swept)
      for (const { path, values } of over)
        for (const value of values)
          loadAny(text, file, { set: [...set, ...settingsAlone(each), `${path}=${value}`] });
    return true;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}
