/** Selects the measurements of the real system that apply to one variant at its load. */

import { sum } from "../../../sim/metrics/sum.ts";
import { ownOf } from "../../../sim/structures/own-property.ts";
import { SECOND } from "../../../sim/units.ts";
import type { NamedFiles } from "../files/named-files.ts";
import type { FieldFinding } from "../findings.ts";
import { isPercentile } from "../metrics.ts";
import { suggestion } from "../problems.ts";
import type { MeasuredLoad, MeasuredPart, MeasuredValue, Measurement } from "../scenario.ts";
import type { CommonFields } from "../schema-common.ts";
import { type Entry, fileEntries, inlineEntries, type Load } from "./entries.ts";
import { type Measurable, measuredName } from "./names.ts";

/** The fields that set a workload's load, in any system. */
interface Arrival
  extends Partial<Record<"poisson" | "constantRate" | "timetable", { readonly rate: unknown } | undefined>> {
  readonly closedLoop?: { readonly clients: number } | undefined;
  readonly paced?: { readonly clients: number; readonly interval: number } | undefined;
}

interface MeasuredFields
  extends Pick<CommonFields, "measured" | "measuredFile" | "measuredVariant" | "clockError"> {
  readonly workload: readonly { readonly arrival: Arrival }[];
}

interface MeasuredOrigin {
  readonly named: NamedFiles;
  readonly variant?: string | undefined;
  readonly skipsMeasurements?: boolean;
}

/** Rates count as equal within this fraction, because a sweep rounds the rates and intervals that it sets. */
const RATE_TOLERANCE = 0.001;

export function resolveMeasured(
  { measured, measuredFile, measuredVariant, clockError, workload }: MeasuredFields,
  { named, variant, skipsMeasurements }: MeasuredOrigin,
  measurable: Measurable,
): { readonly findings: readonly FieldFinding[]; readonly part: MeasuredPart } {
  const file =
    measuredFile === undefined
      ? undefined
      : fileEntries(measuredFile, named, measuredVariant ?? variant, measurable, skipsMeasurements);
  const inline = inlineEntries(measured, measurable);
  const entries = [...(file?.entries ?? []), ...inline.entries];
  const arrivals = workload.map(({ arrival }) => arrival);
  // The last entry of a metric wins, so `measured` overrides the file.
  const applying = new Map(
    entries
      .filter(({ load }) => load === undefined || hasLoad(arrivals, load))
      .map((entry) => [`${measuredName(entry)} ${JSON.stringify(entry.period)}`, entry]),
  );
  const measurements: Measurement[] = [];
  const measuredValues: MeasuredValue[] = [];
  for (const { load: _, ...each } of applying.values()) {
    const { operation = "", metric, value: nanos, period } = each;
    if (period === undefined && (isPercentile(metric) || metric === "mean")) {
      const clockErrorNanos = ownOf(clockError, operation);
      measurements.push({
        operation,
        metric,
        nanos,
        ...(clockErrorNanos !== undefined && { clockErrorNanos }),
      });
    } else measuredValues.push(each);
  }
  const isSelective = file !== undefined || entries.some(({ load }) => load !== undefined);
  return {
    findings: [...(file?.findings ?? []), ...inline.findings, ...clockErrors(clockError, measurable)],
    part: {
      measurements,
      ...(measuredValues.length > 0 && { measuredValues }),
      ...(isSelective && {
        measuredAnywhere: {
          operations: [...new Set(entries.flatMap(({ operation }) => operation ?? []))],
          variants: file?.variants ?? [],
          extraPerSecond: extraRates(entries, rateOf(arrivals)),
          atLoad: [...applying.values()].filter(({ load }) => load).map(measuredName),
          loads: measuredLoads(entries, arrivals),
          fileWarnings: file?.warnings ?? [],
        },
      }),
    },
  };
}

/** Returns NaN if a rate changes over time or comes from a recording. */
const rateOf = (arrivals: readonly Arrival[]): number =>
  sum(
    arrivals.map(({ closedLoop, paced, poisson, constantRate, timetable }) => {
      if (closedLoop !== undefined) return 0;
      if (paced !== undefined) return (paced.clients * SECOND) / paced.interval;
      const rate = (poisson ?? constantRate ?? timetable)?.rate;
      return typeof rate === "number" ? rate : Number.NaN;
    }),
  );

const clientsOf = (arrivals: readonly Arrival[]): number =>
  sum(arrivals.map(({ closedLoop }) => closedLoop?.clients ?? 0));

const hasLoad = (arrivals: readonly Arrival[], load: Load): boolean =>
  "clients" in load
    ? clientsOf(arrivals) === load.clients
    : Math.abs(rateOf(arrivals) / load.perSecond - 1) <= RATE_TOLERANCE;

/**
 * Returns each load of the entries, and whether it is of the wrong kind for these workloads. Another load of the right
 * kind is no mistake, because a sweep or an override can reach it.
 */
function measuredLoads(entries: readonly Entry[], arrivals: readonly Arrival[]): MeasuredLoad[] {
  const loads = new Map(entries.flatMap(({ load }) => (load ? [[JSON.stringify(load), load] as const] : [])));
  const isOfWrongKind = (load: Load): boolean =>
    "clients" in load
      ? clientsOf(arrivals) === 0 || hasLoad(arrivals, { perSecond: load.clients })
      : !(rateOf(arrivals) > 0);
  return [...loads.values()].map((load) => ({
    ...load,
    isOfWrongKind: !hasLoad(arrivals, load) && isOfWrongKind(load),
  }));
}

function extraRates(entries: readonly Entry[], ownPerSecond: number): number[] {
  if (Number.isNaN(ownPerSecond)) return [];
  const rates = entries.flatMap(({ load }) => (load && "perSecond" in load ? load.perSecond : []));
  return [...new Set(rates)].map((perSecond) => perSecond - ownPerSecond);
}

const clockErrors = (clockError: MeasuredFields["clockError"], { operations }: Measurable): FieldFinding[] =>
  Object.keys(clockError)
    .filter((operation) => !operations.includes(operation))
    .map((operation) => ({
      path: ["clockError", operation],
      at: "key",
      message: `there is no operation "${operation}"${suggestion(operation, operations, "there are")}`,
    }));
