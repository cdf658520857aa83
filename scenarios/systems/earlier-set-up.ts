/**
 * Keeps old command lines working with a built-in scenario that has changed (docs/reference/compatibility.md). The choice
 * is made once for a command, so that all runs of a study have the same set-up.
 */

import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { earlierFileOf } from "../format/catalogue.ts";
import { ScenarioError } from "../format/problems.ts";
import type { AnyScenario } from "../format/scenario.ts";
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

/** By file, whether changes that load with the current set-up would not measure what they ask for. */
const IS_UNMEASURED: Readonly<Record<string, (asked: readonly string[], scenario: AnyScenario) => boolean>> =
  {
    // Only the readers write, so the log would stay empty.
    "logbook-read-latency.yaml": (asked) =>
      asked.some((each) => /^workload\.readers\.mix=(?!.*append)/s.test(each)),
    // The warm-up contains the writes and the first reads. They may be the only reads that succeed.
    "paxos.yaml": (asked, { faults, warmupNanos }) =>
      asked.some((each) => /^(write\b|expect\b.*\bwrite\.|workload(=|\.\w+\.stop=))/s.test(each)) ||
      (!asked.some((each) => /^(warmup|expect)\b/.test(each)) &&
        faults.plan.timed.some(({ atNanos }) => PAXOS_READS_FROM_NANOS < atNanos && atNanos <= warmupNanos)),
  };

const PAXOS_READS_FROM_NANOS: Nanos = 50 * MILLISECOND;

/** Returns `file`, or the file of its earlier set-up if the changes fit only that one. */
export function fittingFile(file: string, changes: ScenarioChanges, warn: (text: string) => void): string {
  const { set = [], over = [], op, metric } = changes;
  const asked = [...set, op, metric].filter((each) => each !== undefined);
  const earlier = earlierFileOf(file);
  if (earlier === undefined || asked.length + over.length === 0) return file;
  const current = loadedWith(file, changes);
  const fits = current !== undefined && !IS_UNMEASURED[basename(file)]?.(asked, current);
  if (fits || loadedWith(earlier, changes) === undefined) return file;
  warn(
    `the options do not fit the current set-up of ${basename(file, ".yaml")}, so bokisim uses its earlier set-up, ${earlier}. Do not compare the results of the two.`,
  );
  return earlier;
}

/** Returns undefined if the file does not load with the changes, including every value of a sweep. */
function loadedWith(
  file: string,
  { set = [], variant = [], over = [] }: ScenarioChanges,
): AnyScenario | undefined {
  const text = readFileSync(file, "utf8");
  const wanted = [variant].flat();
  try {
    const scenario = loadAny(text, file, { set, ...(wanted.length === 1 && { variant: wanted[0]! }) });
    const all = variantsOf(scenario);
    const swept =
      wanted.length > 1 ? wanted.flatMap((name) => findNamed(all, (each) => each.name, name) ?? []) : all;
    for (const each of swept)
      for (const { path, values } of over)
        for (const value of values)
          loadAny(text, file, { set: [...set, ...settingsAlone(each), `${path}=${value}`] });
    return scenario;
  } catch (error) {
    if (error instanceof ScenarioError) return undefined;
    throw error;
  }
}
