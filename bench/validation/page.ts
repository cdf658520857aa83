/** Builds the generated tables of docs/results/validation.md. The text around them is written by hand. */

import { code, fillTables, table } from "../../build/docs/markdown.ts";
import { formatError } from "../../build/published/agreement.ts";
import type { MeasurementResult, ScenarioResult } from "../../experiments/result/result.ts";
import { isClose } from "../../reports/documents/run/measurements.ts";
import { MILLISECOND } from "../../sim/units.ts";
import { GROUPS, isAccurate, METRICS, type Point, type PointSet, SETS } from "./points.ts";
import { CLOSE_FACTOR, type ComparedClass, factorsOf } from "./scheduler.ts";
import { talksTable } from "./talks.ts";
import { thirdPartyTable } from "./third-parties.ts";
import { type Counted, withheldTable } from "./withheld.ts";

export function updatePage(
  page: string,
  points: readonly Point[],
  linux: readonly ComparedClass[],
  talks: readonly Counted[] = [],
  thirdParties: readonly ScenarioResult[] = [],
): string {
  const tables: Readonly<Record<string, () => string>> = {
    talks: () => talksTable(talks),
    withheld: () => withheldTable(talks),
    thirdParties: () => thirdPartyTable(thirdParties),
    summary: () => summaryTable(points),
    validation: () => pointTable(points, "validation"),
    calibration: () => pointTable(points, "calibration"),
    speedups: () => speedupTable(points),
    scheduler: () => schedulerTable(linux),
  };
  return fillTables(page, tables);
}

const countOf = <T>(all: readonly T[], holds: (each: T) => boolean): string =>
  `${all.filter(holds).length} of ${all.length}`;

export function summaryTable(points: readonly Point[]): string {
  const counts = (selected: readonly Point[]): string[] => {
    const latencies = selected.flatMap((point) => point.latencies);
    const byMetric = METRICS.map((metric) => latencies.filter((each) => each.metric === metric));
    return [countOf(selected, isAccurate), ...byMetric.map((each) => countOf(each, isClose))];
  };
  const rows = SETS.flatMap((set) => {
    const inSet = points.filter((point) => point.set === set);
    return [
      [set, "all", ...counts(inSet)].map((cell) => `**${cell}**`),
      ...GROUPS.map((group) => [set, group, ...counts(inSet.filter((point) => point.group === group))]),
    ];
  });
  return table(["set", "systems", "accurate points", "p50 within 10%", "p99 within 25%"], rows);
}

const milliseconds = (nanos: number): string => String(Number((nanos / MILLISECOND).toPrecision(3)));

function latencyCells(latency: MeasurementResult | undefined): string[] {
  if (latency === undefined) return ["", "", ""];
  const error = formatError(latency.difference);
  return [
    milliseconds(latency.measuredNanos),
    milliseconds(latency.simulatedNanos.mean),
    isClose(latency) ? error : `**${error}**`,
  ];
}

/** One row for each operation of each point. */
function pointTable(points: readonly Point[], set: PointSet): string {
  const rows = points
    .filter((point) => point.set === set)
    .flatMap(({ scenario, variant, utilisation, latencies }) =>
      [...new Set(latencies.map(({ operation }) => operation))].map((operation) => [
        code(scenario),
        variant,
        operation,
        // Rounded up, so that the column bounds the utilisations at which the model was checked.
        `${Math.ceil(100 * utilisation)}%`,
        ...METRICS.flatMap((metric) =>
          latencyCells(latencies.find((each) => each.operation === operation && each.metric === metric)),
        ),
      ]),
    );
  const latencyHeads = METRICS.flatMap((metric) => [`measured ${metric}`, `simulated ${metric}`, "error"]);
  return table(["scenario", "variant", "operation", "utilisation", ...latencyHeads], rows);
}

export function schedulerTable(classes: readonly ComparedClass[]): string {
  const rows = classes.map((each) => [
    code(each.workload),
    each.request,
    ...factorsOf(each).flatMap((factor, i) => {
      const simulated = milliseconds(each.simulatedNanos[i]!);
      return [milliseconds(each.linuxNanos[i]!), factor <= CLOSE_FACTOR ? simulated : `**${simulated}**`];
    }),
  ]);
  const heads = ["p50", "p90", "p99"].flatMap((metric) => [`Linux ${metric}`, `simulated ${metric}`]);
  const factors = classes.flatMap(factorsOf);
  const close = countOf(factors, (factor) => factor <= CLOSE_FACTOR);
  const summary = `**${close} percentiles are within a factor of ${CLOSE_FACTOR}**, and the largest factor is ${Math.max(...factors).toFixed(1)}.`;
  return `${summary}\n\n${table(["workload", "request", ...heads], rows)}`;
}

/** Each entry pairs the variants of a scenario whose names differ only in the system. */
const SPEEDUPS = [
  { scenario: "noop", system: "Nightcore, external", baseline: "OpenFaaS", operation: "request" },
  { scenario: "published-movie", system: "BokiFlow", baseline: "Beldi", operation: "request" },
  { scenario: "published-travel", system: "BokiFlow", baseline: "Beldi", operation: "request" },
  { scenario: "published-retwis", system: "BokiStore", baseline: "MongoDB", operation: "request list" },
  { scenario: "published-retwis", system: "BokiStore", baseline: "MongoDB", operation: "request login" },
  { scenario: "queues-compared", system: "BokiQueue", baseline: "Pulsar", operation: "delivery" },
  { scenario: "queues-compared", system: "BokiQueue", baseline: "SQS", operation: "delivery" },
] as const;

/** The baseline's median divided by the system's, as a range over the loads at which both were measured. */
function speedupTable(points: readonly Point[]): string {
  const rows = SPEEDUPS.map(({ scenario, system, baseline, operation }) => {
    const inScenario = points.filter((point) => point.scenario === scenario);
    const median = (variant: string): MeasurementResult | undefined =>
      inScenario
        .find((point) => point.variant === variant)
        ?.latencies.find((each) => each.operation === operation && each.metric === "p50");
    const pairs = inScenario
      .filter(({ variant }) => variant.startsWith(system))
      .flatMap(({ variant }) => {
        const [ours, theirs] = [median(variant), median(variant.replace(system, baseline))];
        return ours === undefined || theirs === undefined ? [] : [{ ours, theirs }];
      });
    if (pairs.length === 0) throw new Error(`${scenario} has no load with both ${system} and ${baseline}`);
    const range = (nanos: (latency: MeasurementResult) => number): string => {
      const ratios = pairs.map(({ ours, theirs }) => nanos(theirs) / nanos(ours));
      const ends = [Math.min(...ratios), Math.max(...ratios)].map((ratio) => ratio.toFixed(1));
      return [...new Set(ends)].join(" to ");
    };
    return [
      code(scenario),
      system,
      baseline,
      operation,
      range((latency) => latency.measuredNanos),
      range((latency) => latency.simulatedNanos.mean),
    ];
  });
  return table(
    ["scenario", "system", "baseline", "operation", "measured speedup", "simulated speedup"],
    rows,
  );
}
