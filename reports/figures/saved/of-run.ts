/** Reads the configurations of a `result.json`. */

import { serviceIn } from "../../../experiments/faults/service.ts";
import type {
  Estimate,
  InstanceFigures,
  ScenarioResult,
  VariantResult,
} from "../../../experiments/result/result.ts";
import { INSTANCE_FIGURES, measureFaults, measureOperation } from "../../../experiments/run/expectations.ts";
import { healthOf } from "../../../experiments/run/health.ts";
import { latencyOf } from "../../../experiments/run/latency.ts";
import { successOf, withoutFaults } from "../../../experiments/run/metrics.ts";
import { cpuUse, internalCallShare } from "../../../experiments/run/runtime-metrics.ts";
import { isFaultMetric, isLatencyMetric, type OperationMetric } from "../../../scenarios/format/metrics.ts";
import { INSTANCE_METRICS } from "../../../scenarios/format/scenario.ts";
import { comparisonsOf } from "../../documents/run/measurements.ts";
import { caveatOfRuns } from "./caveats.ts";
import { type Configuration, CPU, exactly, type SavedResult, totalsOf } from "./configuration.ts";
import { offeredLoad, settingsReader } from "./settings.ts";

export function savedRun(result: ScenarioResult, file: string): SavedResult {
  const settingsOf = settingsReader(result.source);
  const configurations = result.variants.map((variant): Configuration => {
    const written = settingsOf(variant.settings);
    const { operations, instances } = variant;
    const isUnnamed = variant.variant === "base" && result.variants.length === 1;
    return {
      parts: isUnnamed ? [] : variant.variant.split(", "),
      ...written,
      varied: variant.variedSettings,
      runs: [variant],
      metric: (wanted) => metricOf(variant, wanted),
      totals: totalsOf([
        ["load", offeredLoad(written.settings)],
        ["internalCalls", exactly(internalCallShare(variant))],
        ["cpuUse", exactly(cpuUse(variant))],
        ...(variant.cpuTime?.[0]?.kinds ?? []).map(
          ({ kind, nanosPerRequest }) => [`${CPU}.${kind}`, nanosPerRequest] as const,
        ),
        ...instanceTotals("instances", instances?.total),
        ...(instances?.functions ?? []).flatMap((each) => instanceTotals(`instances.${each.name}`, each)),
      ]),
      measured: comparisonsOf(variant),
      caveat: caveatOfRuns([{ ...healthOf(variant), operations }]),
      hasWarnings: variant.warnings.length > 0,
      run: { variant, warmupNanos: result.warmupNanos },
    };
  });
  const { scenario, bokisimVersion: version, stopped } = result;
  return { command: "run", file, scenario, version, isStopped: stopped !== undefined, configurations };
}

export const instanceTotals = (
  owner: string,
  figures: InstanceFigures | undefined,
): (readonly [string, Estimate | null | undefined])[] =>
  INSTANCE_METRICS.map((metric) => [`${owner}.${metric}`, figures?.[INSTANCE_FIGURES[metric]]]);

function metricOf(variant: VariantResult, wanted: OperationMetric): Estimate | undefined {
  const { operation, metric } = wanted;
  const found = variant.operations.find((each) => each.operation === operation);
  if (metric === "success") return exactly(successOf(variant, wanted));
  if (isFaultMetric(metric)) {
    // As in `compare`, a variant without faults has no outage.
    if (variant.faults === undefined) {
      const plain = withoutFaults(metric);
      if (typeof plain === "string") return metricOf(variant, { operation, metric: plain });
      return found?.count ? exactly(plain) : undefined;
    }
    const own = serviceIn(variant.faults).filter((each) => each.operation === operation);
    // An operation that did not recover has the time until the run ended, and its point is marked.
    if (metric === "recovery" && own.length > 0)
      return exactly(Math.max(...own.map((each) => each.recoveryNanos)));
    return exactly(measureFaults(variant.faults, metric, operation));
  }
  if (isLatencyMetric(metric)) return found && latencyOf(found, metric);
  if (found === undefined)
    return variant.failures?.some((each) => each.operation === operation) ? exactly(0) : undefined;
  return metric === "throughput" ? found.throughputPerSecond : exactly(measureOperation(found, metric));
}
