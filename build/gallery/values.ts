/** Gives the generators of a page single values from runs of the built-in scenarios. */

import { readMetric } from "../../experiments/compare/comparison.ts";
import type { ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { savedRun } from "../../reports/figures/saved/of-run.ts";
import { type Simulation, simulationOf } from "../published/results.ts";

/** The name of a metric, such as `append.p50`, or a function for a value that has no name. */
export type Quantity = string | ((variant: VariantResult) => number | undefined);

/** Selects a quantity of a scenario. The returned function reads it for one variant, with overrides as for `--set`. */
export type Values = (scenario: string, quantity: Quantity) => (variant: string, ...set: string[]) => number;

/** Without overrides, all variants come from one run, which the figures of the gallery share. */
export function simulationFor(scenario: string, variant: string, set: readonly string[]): Simulation {
  if (set.length === 0) return simulationOf(scenario);
  const directory = `out/${[scenario, variant, ...set].join("-").replaceAll(/[^\w.]+/g, "-")}`;
  const overrides = set.flatMap((each) => ["--set", each]);
  return { args: ["run", scenario, "--variant", variant, ...overrides, "--out", directory], directory };
}

/** Reading a variant or a quantity that the result lacks throws an error. */
export function valuesFrom(resultOf: (simulation: Simulation) => ScenarioResult): Values {
  return (scenario, quantity) =>
    (variant, ...set) => {
      const { configurations } = savedRun(resultOf(simulationFor(scenario, variant, set)), scenario);
      const found = configurations.find(({ run }) => run!.variant.variant === variant);
      if (found === undefined) throw new Error(`${scenario} has no variant "${variant}"`);
      const value =
        typeof quantity === "string"
          ? found.metric(readMetric(quantity))?.mean
          : quantity(found.run!.variant);
      if (!Number.isFinite(value))
        throw new Error(`"${variant}" of ${scenario} has no value for ${quantity}`);
      return value!;
    };
}
