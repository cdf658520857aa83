/** Reads the configurations of a `capacity.json`: the capacities, and the points of the latency curves. */

import type { CapacityResult, CapacityVariant, CurvePoint } from "../../../experiments/capacity/result.ts";
import { estimate } from "../../../sim/metrics/statistics.ts";
import { type Caveat, type Configuration, exactly, type SavedResult, totalsOf } from "./configuration.ts";

const CURVE_FIELDS: Readonly<Record<string, "completedPerSecond" | "p50Nanos" | "p99Nanos">> = {
  throughput: "completedPerSecond",
  p50: "p50Nanos",
  p99: "p99Nanos",
};

export function savedCapacity(result: CapacityResult, file: string): SavedResult {
  const partsOf = ({ variant }: CapacityVariant): string[] =>
    variant === "base" && result.variants.length === 1 ? [] : variant.split(", ");
  const configurations = result.variants.map(
    (variant): Configuration => ({
      parts: partsOf(variant),
      // The variants of a scenario's `sweep` have names such as `nodes=4`.
      settings: new Map(
        partsOf(variant).flatMap((part) => {
          const [, label, value] = /^([^=]+)=(.+)$/.exec(part) ?? [];
          return label === undefined ? [] : [[label, value] as const];
        }),
      ),
      varied: variant.variedSettings,
      runs: [],
      metric: () => undefined,
      totals: totalsOf([["capacity", variant.perSecond]]),
      measured: [],
      caveat: () => caveatOf(variant),
      hasWarnings: false,
    }),
  );
  const curve = result.variants.flatMap((variant) =>
    alikeLoads(variant.curve).map((points) => curvePoint(variant, partsOf(variant).join(", "), points)),
  );
  const { scenario, bokisimVersion: version, stopped = false } = result;
  return { command: "capacity", file, scenario, version, isStopped: stopped, configurations, curve };
}

function caveatOf({ violated = [], unsettled }: CapacityVariant): Caveat | undefined {
  return violated.length > 0 ? "violation" : unsettled && "unsettled";
}

/**
 * Groups the seeds' runs by their place on the curve. The search reuses its probes, so the loads of the seeds can
 * differ by a few percent of the capacity.
 */
function alikeLoads(curve: readonly CurvePoint[]): CurvePoint[][] {
  const ascending = curve.toSorted((a, b) => a.offeredPerSecond - b.offeredPerSecond);
  const seeds = [...Map.groupBy(ascending, ({ seed }) => seed).values()];
  if (seeds.some(({ length }) => length !== seeds[0]!.length))
    return [...Map.groupBy(ascending, ({ offeredPerSecond }) => offeredPerSecond).values()];
  return (seeds[0] ?? []).map((_, place) => seeds.map((own) => own[place]!));
}

function curvePoint(variant: CapacityVariant, name: string, points: readonly CurvePoint[]): Configuration {
  const load = estimate(points.map(({ offeredPerSecond }) => offeredPerSecond)).mean;
  const written = `${Number(load.toPrecision(6))}/s`;
  // The point at the capacity itself may be a probe that lies slightly above it.
  const isAbove = variant.perSecond !== null && load > CAPACITY_TOLERANCE * variant.perSecond.mean;
  return {
    parts: [...(name === "" ? [] : [name]), written],
    settings: new Map([["load", written]]),
    runs: points.map(({ operations }) => ({
      operations: operations.map((each) => ({ operation: each.operation, count: each.completedPerSecond })),
    })),
    metric({ operation, metric }) {
      const field = CURVE_FIELDS[metric];
      const values = points
        .flatMap(({ operations }) => operations)
        .filter(
          (each) => each.operation === operation && (metric === "throughput" || each.completedPerSecond > 0),
        )
        .flatMap((each) => (field === undefined ? [] : [each[field]]));
      return values.length === 0 ? undefined : estimate(values);
    },
    totals: totalsOf([["load", exactly(load)]]),
    measured: [],
    caveat: () => caveatOf(variant) ?? (isAbove ? "aboveCapacity" : undefined),
    hasWarnings: false,
  };
}

const CAPACITY_TOLERANCE = 1.025;
