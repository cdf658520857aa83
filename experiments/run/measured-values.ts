/** Finds the simulated counterparts of the measurements that are not percentiles or means of a whole run. */

import type { MeasuredValue } from "../../scenarios/format/scenario.ts";
import type { Nanos } from "../../sim/units.ts";
import type { MeasuredValueResult, VariantResult } from "../result/result.ts";
import { evaluateExpectation } from "./expectations.ts";
import { latencyOf } from "./latency.ts";
import { periodValue } from "./period-values.ts";
import { cpuUse, internalCallShare } from "./runtime-metrics.ts";

/** `endNanos` is the planned end of the run, counted from the start of the warm-up. */
export const measuredValueResults = (
  values: readonly MeasuredValue[],
  variant: VariantResult,
  endNanos: Nanos,
): MeasuredValueResult[] =>
  values.map((each) => ({
    ...each,
    ...(each.period === undefined
      ? { simulated: simulatedValue(each, variant) ?? null }
      : periodValue(each, each.period, variant.series, endNanos)),
  }));

function simulatedValue(measured: MeasuredValue, variant: VariantResult): number | null | undefined {
  const { operation, metric } = measured;
  if (metric === "internalCalls") return internalCallShare(variant);
  if (metric === "cpuUse") return cpuUse(variant);
  if (metric === "concurrencyTarget") return undefined;
  const { operations, faults, instances } = variant;
  if (metric === "max") {
    const own = operations.find((each) => each.operation === operation);
    return own && latencyOf(own, metric)?.mean;
  }
  const asked = { ...measured, operation, metric, expression: "", comparison: "=" } as const;
  const result = evaluateExpectation(asked, operations, faults, instances, variant);
  // An outage that lasts to the end of the run has no known length.
  return result.notRecovered ? undefined : result.measured;
}
