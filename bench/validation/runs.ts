/** Finds the scenarios that have calibration or validation points. */

import { readFileSync } from "node:fs";
import { catalogue } from "../../scenarios/format/catalogue.ts";
import { SETS, setOf } from "./points.ts";
import { THIRD_PARTY_SCENARIOS } from "./third-parties.ts";

/**
 * `published-queue` repeats measurements of `queues-compared` without the function runtime, so it would count
 * them twice. `logs-published` covers the uncalibrated logs, which docs/results/studies.md reports.
 * The measurements of third parties have their own table.
 */
const EXCLUDED = ["published-queue", "logs-published", ...THIRD_PARTY_SCENARIOS];

/** Its calibration points are printed on a slide, so they are in its `measuredFile`. */
const FROM_TALK = "noop";

/** The names of the catalogue's scenarios that have such points, validation points first. */
export function measuredScenarios(): string[] {
  const names = catalogue()
    .filter(({ name, file }) => name === FROM_TALK || /\bmeasured:/.test(readFileSync(file, "utf8")))
    .filter(({ name }) => !EXCLUDED.includes(name))
    .map(({ name }) => name);
  return SETS.flatMap((set) => names.filter((name) => setOf(name) === set));
}
