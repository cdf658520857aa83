/** Finds the simulated counterpart of each value of the talks in the saved results. */

import type { ScenarioResult } from "../../experiments/result/result.ts";
import { isNodeCores } from "../../experiments/run/runtime-metrics.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";
import { comparisonsOf, differenceOf, isClose } from "../../reports/documents/run/measurements.ts";
import { type Configuration, nameOf } from "../../reports/figures/saved/configuration.ts";
import { savedRun } from "../../reports/figures/saved/of-run.ts";
import { savedSweep } from "../../reports/figures/saved/of-sweep.ts";
import { isRowOf } from "../../scenarios/format/measured/entries.ts";
import { measuredName } from "../../scenarios/format/measured/names.ts";
import { parseMetric, withPlainMetric } from "../../scenarios/format/metrics.ts";
import { sum } from "../../sim/metrics/sum.ts";
import { MILLISECOND, SECOND } from "../../sim/units.ts";
import { type CurvePoint, peakRatios } from "./curves.ts";
import { isSwept, savedJson } from "./results.ts";
import type { TalkRow } from "./talk-rows.ts";

export interface ComparedRow extends TalkRow {
  /** In the unit of `value`. */
  readonly simulated: number;
  readonly difference: number;
  readonly isClose: boolean;
}

const read = new Map<string, readonly Configuration[]>();

export function configurationsOf(scenario: string): readonly Configuration[] {
  if (!read.has(scenario)) {
    const saved = isSwept(scenario)
      ? savedSweep(savedJson<SweepResult>(scenario, "sweep.json"), scenario)
      : savedRun(savedJson<ScenarioResult>(scenario), scenario);
    read.set(scenario, saved.configurations);
  }
  return read.get(scenario)!;
}

const unitOf = (value: string): number =>
  value.endsWith("ms") ? MILLISECOND : value.endsWith("%") ? 0.01 : 1;

/** Throws if the saved results lack the value, so that no miss can drop out of the counts. */
export function compared(row: TalkRow, all = configurationsOf(row.scenario)): ComparedRow {
  const simulated = (row.statistic === "" ? direct(row, all) : derived(row, all)) / unitOf(row.value);
  if (!Number.isFinite(simulated)) throw new Error(`no simulated value for ${JSON.stringify(row)}`);
  const value = Number.parseFloat(row.value);
  const difference = row.statistic === "above" && simulated > value ? 0 : differenceOf(simulated, value);
  const metric = withPlainMetric(row.metric).split(".").at(-1)!;
  return { ...row, simulated, difference, isClose: isClose({ metric, difference }) };
}

const named = (all: readonly Configuration[], variant: string): Configuration[] =>
  all.filter((each) => variant === "" || isRowOf(variant, nameOf(each)));

function hasLoad({ totals, settings }: Configuration, load: string): boolean {
  if (load.endsWith("/s")) return totals.get("load")?.mean === Number.parseFloat(load);
  const clients = [...settings].flatMap(([path, value]) => (path.endsWith(".clients") ? Number(value) : []));
  return load === "" || sum(clients) === Number(load);
}

function metricOf(configuration: Configuration | undefined, name: string): number {
  const wanted = parseMetric(name);
  return (wanted.ok ? configuration?.metric(wanted.value)?.mean : undefined) ?? Number.NaN;
}

/** A run has made the comparison itself, with any clock error. A sweep keeps only its metrics. */
function direct({ variant, load, metric, from }: TalkRow, all: readonly Configuration[]): number {
  const own = named(all, variant).find((each) => hasLoad(each, load));
  if (own?.run === undefined) return metricOf(own, metric);
  const fromNanos = from === "" ? undefined : Number.parseFloat(from) * SECOND;
  const found = comparisonsOf(own.run.variant).find(
    (each) => measuredName(each) === metric && each.period?.fromNanos === fromNanos,
  );
  return found?.simulated?.mean ?? Number.NaN;
}

/** Returns a series' p99 against its offered load or, for closed-loop clients, its throughput. */
export const curveOf = (all: readonly Configuration[], series: string): CurvePoint[] =>
  named(all, series).map((each) => ({
    perSecond: each.totals.get("load")?.mean ?? metricOf(each, "request.throughput"),
    p99Nanos: metricOf(each, "request.p99"),
  }));

function derived({ variant, baseline, metric, statistic }: TalkRow, all: readonly Configuration[]): number {
  const of = (name: string): number => metricOf(named(all, name)[0], metric);
  switch (statistic) {
    case "same":
    case "above":
      return of(variant);
    case "ratio":
      return of(variant) / of(baseline);
    case "reduction":
      return 1 - of(variant) / of(baseline);
    case "peak ratio":
      return peakRatios(curveOf(all, variant), curveOf(all, baseline))[
        metric.endsWith("p99") ? "p99" : "throughput"
      ];
    default:
      return cpuStatistic(named(all, variant)[0]!, statistic);
  }
}

/** The talk samples the CPU every second, and a run of a minute every 1.2 s. */
function cpuStatistic({ run }: Configuration, statistic: string): number {
  const { intervalNanos, stations } = run!.variant.series;
  const samples = stations.find(isNodeCores)!.utilisation.slice(Math.ceil(run!.warmupNanos / intervalNanos));
  const mean = sum(samples) / samples.length;
  const sd = Math.sqrt(sum(samples.map((each) => (each - mean) ** 2)) / (samples.length - 1));
  return { sd, min: Math.min(...samples), max: Math.max(...samples) }[statistic] ?? Number.NaN;
}
