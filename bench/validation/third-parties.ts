/** Compares the model with measurements of the real Boki by people other than its authors. */

import { code, table } from "../../build/docs/markdown.ts";
import { formatError } from "../../build/published/agreement.ts";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { comparisonsOf, formatMeasuredValue, isClose } from "../../reports/documents/run/measurements.ts";

export const THIRD_PARTY_SCENARIOS = ["third-party-counters", "third-party-read-write"];

export function thirdPartyTable(results: readonly ScenarioResult[]): string {
  const rows = results.flatMap(({ scenario, variants }) =>
    variants.flatMap((run) =>
      comparisonsOf(run).map(({ metric, value, simulated, difference }) => {
        if (simulated === undefined || difference === undefined)
          throw new Error(`${scenario} has no simulated ${metric} for ${run.variant}`);
        const error = formatError(difference);
        return [
          code(scenario),
          run.variant,
          metric,
          formatMeasuredValue(metric, value),
          formatMeasuredValue(metric, simulated.mean),
          isClose({ metric, difference }) ? error : `**${error}**`,
        ];
      }),
    ),
  );
  return table(["scenario", "variant", "metric", "measured", "simulated", "error"], rows);
}
