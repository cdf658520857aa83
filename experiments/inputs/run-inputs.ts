/** The parts of a scenario that affect its runs. A sweep's journal belongs to them. */

import { isHandler } from "../../models/system/run/operation-names.ts";
import { namedOperations } from "../../models/system/scenario.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";

/** Fields that do not affect a single run. Users often edit them after seeing the results. */
const NOT_RUN_INPUTS = new Set<string>([
  ...(["file", "source", "written", "summary", "remarks", "expectations", "measurements"] as const),
  "measuredValues",
  "measuredAnywhere",
  "replications",
  "inertSettings",
] satisfies (keyof AnyScenario)[]);

export function runInputs({ variants, ...scenario }: AnyScenario): unknown {
  const rest = Object.entries(scenario).filter(([name]) => !NOT_RUN_INPUTS.has(name));
  return {
    ...Object.fromEntries(rest),
    variants: variants.map((each) => ({ name: each.name, runs: runInputs(each.scenario) })),
  };
}

/** Returns the handlers whose latency is recorded: those named by an expectation or a measurement. */
export function measuredHandlers({ variants, ...scenario }: AnyScenario): readonly string[] {
  const all = [scenario, ...variants.map((each) => each.scenario)];
  return [...new Set(all.flatMap(namedOperations).filter(isHandler))].sort();
}
