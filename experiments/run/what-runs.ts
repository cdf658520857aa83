/** What of a scenario its runs depend on. */

import { isHandler } from "../../models/system/run/operation-names.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";

/** What is only said or asked of the runs, which people add to once they have seen them, and how many runs there are otherwise. */
const BESIDE_RUNS = new Set<string>([
  ...(["file", "source", "written", "summary", "remarks", "expectations", "measurements"] as const),
  "replications",
] satisfies (keyof AnyScenario)[]);

export function whatRuns({ variants, ...scenario }: AnyScenario): unknown {
  const rest = Object.entries(scenario).filter(([name]) => !BESIDE_RUNS.has(name));
  return {
    ...Object.fromEntries(rest),
    variants: variants.map((each) => ({ name: each.name, runs: whatRuns(each.scenario) })),
  };
}

/** What handlers take is measured only where somebody expects or has measured something of it. */
export function measuredHandlers({ variants, ...scenario }: AnyScenario): readonly string[] {
  const all = [scenario, ...variants.map((each) => each.scenario)];
  const asked = all.flatMap(({ expectations, measurements }) => [...expectations, ...measurements]);
  return [...new Set(asked.flatMap(({ operation = "" }) => (isHandler(operation) ? operation : [])))].sort();
}
