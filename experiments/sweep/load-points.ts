/**
 * Chooses the points of a load sweep, which is a sweep without `--over`: from 10% to 100% of the scenario's
 * highest load, unless measurements name their own loads. If variants differ in load, as in the published
 * experiments, each point takes the other settings of the variant with the nearest load.
 */

import { isDeepStrictEqual } from "node:util";
import { measuredName } from "../../scenarios/format/measured/names.ts";
import { formatQuantity, parseQuantity, RATE, TIME } from "../../scenarios/format/quantity.ts";
import type {
  AnyScenario,
  MeasuredMetric,
  MeasuredValue,
  Measurement,
  VariantOf,
} from "../../scenarios/format/scenario.ts";
import { variantsOf, whichVariant } from "../../scenarios/format/variants.ts";
import { recordingHasNoRate } from "../capacity/load.ts";
import { separateLines, seriesOf } from "./lines.ts";

/** The load at one point of a load sweep. */
export interface PointLoad {
  /** The total rate of the workloads whose load is varied. */
  readonly offeredPerSecond: number;
  /** The variant that supplies the other settings. Absent if the scenario has no variants. */
  readonly variant?: string;
  /** Measurements of the real system at this load. */
  readonly measured: readonly Measurement[];
  /** The measurements other than percentiles and means. Absent if there are none. */
  readonly measuredValues?: readonly MeasuredValue[];
}

export interface LoadPoint {
  readonly load: PointLoad;
  /** The `--set` values that scale the variant's load. Empty at the variant's own load. */
  readonly settings: readonly string[];
}

export type LoadPoints =
  | { readonly ok: true; readonly points: readonly LoadPoint[] }
  | { readonly ok: false; readonly reason: string };

/** The loads to run, as fractions of the highest. */
const SHARES = [0.1, 0.25, 0.4, 0.55, 0.7, 0.85, 1];
/** A load is skipped if a variant's load is this close to it, as a fraction of the highest load. */
const NEAR_SHARE = 0.07;

/** A field that determines a workload's request rate. */
interface LoadField {
  readonly perSecond: number;
  /** Returns the `--set` value that produces the given rate. */
  setting(perSecond: number): string;
}

interface Loaded {
  readonly variant: VariantOf<AnyScenario>;
  readonly fields: readonly LoadField[];
  readonly perSecond: number;
}

/** Returns the points of a single line. That fails if two variants have the same load. */
export function loadPoints(scenario: AnyScenario): LoadPoints {
  const variants = variantsOf(scenario);
  const varied = variedWorkloads(variants);
  if (varied.size === 0) return { ok: false, reason: whichVariant(variants) };
  const loaded = byLoad(variants, varied);
  if (typeof loaded === "string") return { ok: false, reason: loaded };
  if (hasEqualLoads(loaded)) return { ok: false, reason: whichVariant(variants) };
  const loads = loadsFor(
    loaded,
    loaded.map(({ perSecond }) => perSecond),
  );
  return { ok: true, points: loads.map((each) => pointAt(loaded, each, scenario.variants.length > 0)) };
}

/** @internal */
export type LoadLines =
  | {
      readonly ok: true;
      readonly lines: readonly { readonly name: string; readonly points: readonly LoadPoint[] }[];
    }
  | { readonly ok: false; readonly reason: string };

/**
 * Returns one line if all variants differ in load and run the same system. Otherwise returns one line for each
 * series of variants that differ in load, and for each other variant. All lines have the same loads, so that
 * they can be compared.
 * @internal
 */
export function loadLines(scenario: AnyScenario): LoadLines {
  const single = loadPoints(scenario);
  const systems = new Set(scenario.variants.map((each) => each.scenario.written.system));
  if (single.ok && systems.size <= 1)
    return { ok: true, lines: [{ name: scenario.name, points: single.points }] };
  if (!single.ok && scenario.variants.length < 2) return single;
  const series = seriesOf(scenario.variants).flatMap((line) =>
    differInLoad(line.variants) ? [line] : separateLines(line.variants),
  );
  const varied = new Set(
    series.flatMap(({ variants }) => (variants.length > 1 ? [...variedWorkloads(variants)] : [])),
  );
  const lines: { readonly name: string; readonly loaded: readonly Loaded[] }[] = [];
  for (const { name, variants } of series) {
    const hasVaried = workloadsOf(variants[0]!).some((each) => varied.has(each.name));
    const loaded = byLoad(variants, hasVaried ? varied : variedWorkloads(variants));
    if (typeof loaded === "string") return { ok: false, reason: `in "${variants[0]!.name}", ${loaded}` };
    lines.push({ name, loaded });
  }
  const all = lines.flatMap(({ loaded }) => loaded);
  // Each line runs its own value of a load that differs only by rounding.
  const loads = loadsFor(all, distinctLoads(all.map(({ perSecond }) => perSecond)));
  return {
    ok: true,
    lines: lines.map(({ name, loaded }) => ({
      name,
      points: loads.map((load) => {
        const { perSecond } = nearest(loaded, load);
        return pointAt(loaded, loadValue(perSecond) === loadValue(load) ? perSecond : load, true);
      }),
    })),
  };
}

/** Formats a load as it appears in the values of a point. @internal */
export const loadValue = (perSecond: number): string =>
  formatQuantity(RATE, Number(perSecond.toPrecision(4)));

function differInLoad(variants: readonly VariantOf<AnyScenario>[]): boolean {
  const loaded = byLoad(variants, variedWorkloads(variants));
  return variants.length > 1 && typeof loaded !== "string" && !hasEqualLoads(loaded);
}

/** Returns the variants by ascending load of the `varied` workloads, or a reason why the load cannot be varied. */
function byLoad(variants: readonly VariantOf<AnyScenario>[], varied: ReadonlySet<string>): Loaded[] | string {
  const loaded: Loaded[] = [];
  for (const variant of variants) {
    const found = loadFields(workloadsOf(variant).filter(({ name }) => varied.has(name)));
    if (typeof found === "string") return found;
    const perSecond = found.reduce((sum, each) => sum + each.perSecond, 0);
    loaded.push({ variant, fields: found, perSecond });
  }
  return loaded.sort((a, b) => a.perSecond - b.perSecond);
}

const hasEqualLoads = (ascending: readonly Loaded[]): boolean =>
  ascending.some(({ perSecond }, i) => perSecond === ascending[i - 1]?.perSecond);

/** Loads that differ only by rounding count as one. The last of them is kept. */
const distinctLoads = (loads: readonly number[]): number[] => [
  ...new Map(loads.map((each) => [loadValue(each), each])).values(),
];

/** Returns the variants' own loads and the measured ones, or else further ones between them, in ascending order. */
function loadsFor(loaded: readonly Loaded[], own: readonly number[]): number[] {
  const measured = loaded
    .flatMap(({ variant, perSecond }) =>
      (variant.scenario.measuredAnywhere?.extraPerSecond ?? []).map((extra) =>
        Number((perSecond + extra).toPrecision(10)),
      ),
    )
    .filter((perSecond) => perSecond > 0);
  if (measured.length > 0) return distinctLoads([...measured, ...own]).sort((a, b) => a - b);
  const highest = Math.max(...own);
  const between = SHARES.map((share) => Number((share * highest).toPrecision(2))).filter((perSecond) =>
    own.every((each) => Math.abs(each - perSecond) > NEAR_SHARE * highest),
  );
  return [...own, ...between].sort((a, b) => a - b);
}

function pointAt(loaded: readonly Loaded[], perSecond: number, hasVariants: boolean): LoadPoint {
  const { variant, fields, perSecond: own } = nearest(loaded, perSecond);
  const isOwn = own === perSecond;
  return {
    load: {
      offeredPerSecond: perSecond,
      ...(hasVariants && { variant: variant.name }),
      measured: isOwn ? variant.scenario.measurements : [],
    },
    settings: isOwn ? [] : fields.map((field) => field.setting((field.perSecond * perSecond) / own)),
  };
}

/**
 * Adds the measurements of the scenario that runs at a point. One that names no load belongs to the variant's own
 * load. @internal
 */
export function withMeasurements({ load, settings }: LoadPoint, scenario: AnyScenario): PointLoad {
  const applies = (each: MeasuredMetric): boolean =>
    settings.length === 0 || (scenario.measuredAnywhere?.atLoad ?? []).includes(measuredName(each));
  const values = (scenario.measuredValues ?? []).filter((each) => each.period === undefined && applies(each));
  return {
    ...load,
    measured: scenario.measurements.filter(applies),
    ...(values.length > 0 && { measuredValues: values }),
  };
}

const nearest = (loaded: readonly Loaded[], perSecond: number): Loaded =>
  loaded.reduce((best, each) =>
    Math.abs(each.perSecond - perSecond) < Math.abs(best.perSecond - perSecond) ? each : best,
  );

interface Workload {
  readonly name: string;
  readonly arrival: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** Returns the workloads with defaults filled in, so that equivalent ones compare equal. */
const workloadsOf = ({ scenario }: VariantOf<AnyScenario>): readonly Workload[] =>
  scenario.written.workload as readonly Workload[];

/**
 * Returns the workloads whose arrivals differ between variants, or all workloads if there is only one
 * variant.
 */
function variedWorkloads(variants: readonly VariantOf<AnyScenario>[]): ReadonlySet<string> {
  const [first, ...others] = variants.map(workloadsOf);
  const isVaried = ({ name, arrival }: Workload): boolean =>
    others.some((each) => !isDeepStrictEqual(each.find((other) => other.name === name)?.arrival, arrival));
  return new Set(first!.filter((each) => others.length === 0 || isVaried(each)).map(({ name }) => name));
}

/**
 * Returns the fields that set the load, or a reason why it cannot be varied. Closed-loop clients have no rate
 * and are skipped.
 */
function loadFields(workloads: readonly Workload[]): LoadField[] | string {
  const fields: LoadField[] = [];
  for (const { name, arrival } of workloads) {
    if ("file" in arrival) return recordingHasNoRate(name);
    const [[kind, { rate, clients, interval }]] = Object.entries(arrival) as [
      [string, Readonly<Record<string, unknown>>],
    ];
    const path = `workload.${name}.arrival.${kind}`;
    if (typeof rate === "string") {
      const setting = (perSecond: number) =>
        `${path}.rate=${formatQuantity(RATE, Number(perSecond.toPrecision(5)))}`;
      fields.push({ perSecond: numberOf(RATE, rate), setting });
    } else if (rate !== undefined) {
      return `the rate of workload "${name}" changes over time`;
    } else if (typeof interval === "string") {
      const perNano = Number(clients) * 1e9;
      const setting = (perSecond: number) =>
        `${path}.interval=${formatQuantity(TIME, Math.round(perNano / perSecond))}`;
      fields.push({ perSecond: perNano / numberOf(TIME, interval), setting });
    }
  }
  if (fields.length > 0) return fields;
  const example = `--over workload.${workloads[0]?.name ?? "NAME"}.arrival.closedLoop.clients=1,4,16`;
  return `all clients are closed-loop, so there is no rate to vary; to vary their number, use ${example}`;
}

/** Parses a field that has already been validated. */
function numberOf(kind: typeof RATE, text: string): number {
  const parsed = parseQuantity(kind, text);
  if (!parsed.ok) throw new Error(`${text} ${parsed.reason}`);
  return parsed.value;
}
