/** Finds and runs the scenarios that carry published measurements, and keeps their results on disk. */

import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { simulate } from "../../experiments/library.ts";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { catalogue } from "../../scenarios/format/catalogue.ts";
import { writeAtomically } from "../../scenarios/format/files/atomic-write.ts";
import { SETS, setOf } from "./points.ts";

/**
 * `published-queue` repeats measurements of `queues-compared` without the function runtime, so it would count
 * them twice. `logs-published` covers the uncalibrated logs, which docs/results/studies.md reports.
 */
const EXCLUDED = ["published-queue", "logs-published"];

/** The names of the catalogue's scenarios that have a `measured` field, validation points first. */
export function measuredScenarios(): string[] {
  const names = catalogue()
    .filter(({ name, file }) => !EXCLUDED.includes(name) && /\bmeasured:/.test(readFileSync(file, "utf8")))
    .map(({ name }) => name);
  return SETS.flatMap((set) => names.filter((name) => setOf(name) === set));
}

export interface RunOptions {
  /** Each result is written here as soon as its scenario has finished. */
  readonly directory: string;
  /**
   * Reads a result that is already in `directory` instead of simulating. Nothing checks that it is up to
   * date.
   */
  readonly reuse: boolean;
  readonly jobs: number;
}

export async function resultOf(
  scenario: string,
  { directory, reuse, jobs }: RunOptions,
): Promise<ScenarioResult> {
  const file = join(directory, `${scenario}.json`);
  if (reuse && existsSync(file)) return JSON.parse(readFileSync(file, "utf8")) as ScenarioResult;
  const result = await simulate(scenario, { jobs });
  mkdirSync(directory, { recursive: true });
  await writeAtomically(file, JSON.stringify(result));
  return result;
}
