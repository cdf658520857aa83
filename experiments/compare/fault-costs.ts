/** Chooses the operation and the metric with which a study under faults begins. */

import type { FaultMetric } from "../../scenarios/format/metrics.ts";
import { sum } from "../../sim/metrics/sum.ts";
import { CHANGE_MIN } from "../result/impact.ts";
import type { RunFigures, RunTimeline, ServiceResult, VariantResult } from "../result/result.ts";
import { lostNanosIn, MAIN_LOSS_MIN, slowdownFactorOf } from "../run/health.ts";
import { isStep, isWholeRequest } from "../run/operation-order.ts";

/** Whether a run had faults, and all such runs measured their costs. Runs before 0.34.0 did not. */
export function hasCosts(runs: readonly RunFigures[]): boolean {
  const service = runs.flatMap((run) => run.service ?? []);
  return service.length > 0 && service.every(({ costs }) => costs !== undefined);
}

export const serviceOf = (runs: readonly RunFigures[], operation: string): ServiceResult[] =>
  runs.flatMap(({ service = [] }) => service.filter((each) => each.operation === operation));

/** Returns `main`, unless the faults cost another of the clients' operations much more. */
export function costliestOperation(runs: readonly RunFigures[], main: string): string {
  const names = [
    ...new Set(runs.flatMap(({ service = [] }) => service.map(({ operation }) => operation))),
  ].filter((name) => serviceOf(runs, name).every(({ costs }) => costs?.baselineThroughputPerSecond));
  const peers = names.filter(names.some(isWholeRequest) ? isWholeRequest : isStep);
  const measures: ((each: ServiceResult) => number)[] = [
    lostNanosIn,
    ({ unserved = 0 }) => unserved,
    slowdownFactorOf,
  ];
  for (const measure of measures) {
    const costOf = (name: string): number => sum(serviceOf(runs, name).map(measure));
    const worst = [main, ...peers].sort((a, b) => costOf(b) - costOf(a))[0]!;
    if (costOf(worst) > 0) return costOf(main) >= MAIN_LOSS_MIN * costOf(worst) ? main : worst;
  }
  return main;
}

/** Returns the metric of the most severe kind of cost that any of the runs had. */
export function leadingMetric(service: readonly ServiceResult[]): FaultMetric {
  // A short gap at the start of a long partial outage does not describe it.
  const isOutage = (each: ServiceResult): boolean =>
    (each.outages?.totalNanos ?? 0) > CHANGE_MIN * lostNanosIn(each);
  if (service.some(isOutage)) return "outage";
  if (service.some(({ unserved }) => unserved)) return "faultFailures";
  const hasLostThroughput = ({ faults, costs }: ServiceResult): boolean =>
    costs?.faultP99Nanos === null || (faults.length > 0 && (costs?.throughputKept ?? 1) < 1 - CHANGE_MIN);
  return service.some(hasLostThroughput) ? "faultThroughput" : "faultP99";
}

/** Returns the time series of a variant's first replication, as a field of a study's result. */
export function timelineIn(
  { series: { bins }, faults, seeds }: VariantResult,
  warmupNanos: number,
): { readonly timeline?: RunTimeline } {
  const periods = faults?.periods.filter(({ replication }) => replication === 0) ?? [];
  return bins ? { timeline: { seed: seeds[0]!, warmupNanos, bins, periods } } : {};
}
